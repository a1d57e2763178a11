using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Backups.Retention;
using Strongroom.Deployment.Backups.Uploads;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.CloudHsmApi.Tests.Backups;

/// <summary>Two deployments share a store. The first has made an old backup, a complete one, and a newest one without the KMS.</summary>
public sealed class LostBackupsTests : IAsyncLifetime, IProgress<ProgressReport>
{
    private const double Day = 24 * 60;

    private readonly BackupWorld _first = new();
    private readonly BackupWorld _second = new();
    private readonly Dictionary<string, string> _ids = [];
    private string _reported = "";

    private LostBackups Lost => new(_second.Layout, BackupWorld.Region);

    private string Stored => string.Join(' ', _ids.Keys.Where(name => File.Exists(InStore(name, ".backup"))));

    private string Remedies => string.Concat(UnexpiringBackups.Find(_second.Layout, _second.Clock.Now).Select(finding => finding.Remedy));

    public async ValueTask InitializeAsync()
    {
        await _first.SetRepositoryAsync("store");
        foreach (var name in new[] { "old", "complete", "newest" })
        {
            _ids[name] = _first.Make(hasKms: name != "newest");
            await _first.SettleAsync();
        }

        File.Copy(_first.PathOf("region.key"), _second.PathOf("region.key"));
        await _second.SetRepositoryAsync(new RegionRecord(RegionRecord.CurrentFormat, _first.PathOf("store")));
        await _second.SettleAsync(Day);
    }

    [Theory]
    [InlineData("nothing", false, "complete newest")]
    [InlineData("nothing", true, "")]
    [InlineData("restored", false, "")]
    [InlineData("restored without the KMS", false, "complete")]
    [InlineData("the newest file is gone", false, "old complete")]
    [InlineData("the newest file is gone", true, "")]
    [InlineData("marked", true, "old")]
    [InlineData("interrupted", true, "")]
    [InlineData("cancelled", true, "old complete newest")]
    [InlineData("cancelled while the store is away", true, "old complete newest")]
    [InlineData("the first runs", true, "old complete newest")]
    [InlineData("the first runs an earlier release", true, "old complete newest")]
    [InlineData("another machine of the cluster runs", true, "")]
    public async Task Requested_backups_expire_unless_they_are_needed(string meanwhile, bool includesLast, string left)
    {
        await _second.SettleAsync(2 * Day);
        await RequestAsync(0, includesLast);
        Assert.Contains(includesLast ? "keys are then lost" : "stays as long as", _reported, StringComparison.Ordinal);
        await _second.SettleAsync(6 * Day);
        Assert.Equal("old complete newest", Stored);
        switch (meanwhile)
        {
            case "restored" or "restored without the KMS":
                _second.Make(meanwhile == "restored", backup => backup with { Content = _first.Cluster.Cluster });
                break;
            case "marked":
                _second.Records.Change(record => record.With(record.Backups.Single(backup => backup.Backup == _ids["old"]) with { NeverExpires = true }));
                break;
            case "interrupted":
                File.Delete(InStore("old", ".json"));
                break;
            case "the newest file is gone":
                File.Delete(InStore("newest", ".backup"));
                break;
            case "cancelled":
                await Lost.CancelAsync(_first.Cluster.Cluster, TestContext.Current.CancellationToken);
                break;
            case "cancelled while the store is away":
                Directory.Move(_first.PathOf("store"), _first.PathOf("away"));
                await Assert.ThrowsAnyAsync<IOException>(() => Lost.CancelAsync(_first.Cluster.Cluster, TestContext.Current.CancellationToken));
                Directory.Move(_first.PathOf("away"), _first.PathOf("store"));
                break;
            case "the first runs":
                await _first.SettleAsync();
                break;
            case "the first runs an earlier release" or "another machine of the cluster runs":
                string[] others = meanwhile == "another machine of the cluster runs" ? [] : ["hsm-aaaaaaaaaaa"];
                _first.Make(change: backup => backup with { Created = _second.Clock.Now, Hsm = "hsm-bbbbbbbbbbb", Hsms = others });
                await _first.SettleAsync();
                _ids.Keys.ToList().ForEach(name => File.WriteAllText(InStore(name, ".expiring"), ""));
                break;
        }

        await _second.SettleAsync(2 * Day);
        await _second.SettleAsync();
        Assert.Equal(left, Stored);
        Assert.True(left.Length > 0 || Directory.GetFiles(_first.PathOf("store"), "*.expiring").Length == 0);
    }

    [Fact]
    public async Task Backups_stay_until_a_confirmed_request_is_due()
    {
        Assert.Empty(Remedies);
        await Assert.ThrowsAsync<RefusalException>(() => RequestAsync(0, includesLast: true));
        Assert.Contains("may still run", _reported, StringComparison.Ordinal);

        await _second.SettleAsync(2 * Day);
        await Assert.ThrowsAsync<RefusalException>(() => RequestAsync(-1, includesLast: true));
        await Assert.ThrowsAsync<RefusalException>(() => RequestAsync(0, includesLast: true, isConfirmed: false));
        await _second.SettleAsync(200 * Day);
        Assert.Contains("backup repository expire", Remedies, StringComparison.Ordinal);

        await RequestAsync(300, includesLast: false);
        await _second.SettleAsync(96 * Day);
        Assert.Equal("old complete newest", Stored);
        await _second.SettleAsync(2 * Day);
        Assert.Equal("complete newest", Stored);
        Assert.Contains("--including-last", Remedies, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Doctor_names_own_backups_that_outlive_their_retention()
    {
        File.Copy(InStore("old", ".backup"), Path.Combine(Directory.CreateDirectory(_first.Layout.Backups).FullName, "manual.backup"));
        Assert.Empty(UnexpiringBackups.Find(_first.Layout, _first.Clock.Now));
        await _first.SettleAsync(92 * Day);
        Assert.Collection(
            UnexpiringBackups.Find(_first.Layout, _first.Clock.Now),
            listed => Assert.Contains(_ids["complete"], listed.Text, StringComparison.Ordinal),
            manual => Assert.EndsWith("manual.backup", manual.Text, StringComparison.Ordinal)
        );
    }

    public ValueTask DisposeAsync()
    {
        _first.Dispose();
        _second.Dispose();
        return ValueTask.CompletedTask;
    }

    void IProgress<ProgressReport>.Report(ProgressReport value) => _reported += value.Text;

    private string InStore(string name, string ending) => Path.Combine(_first.PathOf("store"), _ids[name] + ending);

    private Task RequestAsync(int days, bool includesLast, bool isConfirmed = true) =>
        Lost.RequestAsync(_first.Cluster.Cluster, days, includesLast, () => isConfirmed, this, _second.Clock, TestContext.Current.CancellationToken);
}
