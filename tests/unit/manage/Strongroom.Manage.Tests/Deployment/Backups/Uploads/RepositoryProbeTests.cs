using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Uploads;
using static Strongroom.Manage.Tests.Deployment.Backups.BackupSite;

namespace Strongroom.Manage.Tests.Deployment.Backups.Uploads;

public sealed class RepositoryProbeTests : IDisposable
{
    private readonly BackupSite _site = new();

    public void Dispose() => _site.Dispose();

    [Theory]
    [InlineData(true, "The key in")]
    [InlineData(false, "does not exist, and a new key")]
    public async Task Key_must_open_one_of_the_backups(bool hasKeyFile, string subject)
    {
        var keyFile = _site.Regions.KeyFile(Region) + (hasKeyFile ? "" : ".new");
        var settings = _site.Settings with { IsMarked = true };
        _site.Put(Entry('b', 2), key: OtherKey);
        _site.Put(Entry('c', 1), key: OtherKey);
        _site.Write(IdOf('d') + ".json", [1], Now);

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => RepositoryProbe.RunAsync(settings, RegionKey, keyFile, Cancel));

        Assert.Contains(subject, refusal.Message, StringComparison.Ordinal);
        Assert.Contains($"such as {IdOf('c')}", refusal.Message, StringComparison.Ordinal);
        Assert.Empty(Directory.GetDirectories(settings.Store));

        _site.Put(Entry('a', 3));
        await RepositoryProbe.RunAsync(settings, RegionKey, keyFile, Cancel);

        Assert.Single(Directory.GetDirectories(settings.Store));
        Assert.Empty(Directory.GetFiles(settings.Store, "probe-*"));
    }

    [Fact]
    public async Task Any_key_fits_damaged_manifests_and_backups_with_a_passphrase()
    {
        _site.Write(IdOf('a') + ".json", BackupManifest.Of(Entry('a'), null, OtherKey).ToJson(), Now);
        _site.Write(IdOf('b') + ".json", [1], Now);

        Assert.Null(await Record.ExceptionAsync(() => RepositoryProbe.RunAsync(_site.Settings, RegionKey, "region.key", Cancel)));
    }

    [Fact]
    public async Task Folder_that_is_gone_is_refused()
    {
        Directory.Delete(_site.Settings.Store);

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => RepositoryProbe.RunAsync(_site.Settings, RegionKey, "region.key", Cancel));

        Assert.StartsWith("The backup repository can't be used", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Key_fits_when_a_backup_with_a_passphrase_names_it_and_an_unmarked_folder_gets_no_mark()
    {
        _site.Put(Entry('a'), key: OtherKey);
        _site.Write(IdOf('b') + ".json", BackupManifest.Of(Entry('b'), null, RegionKey).ToJson(), Now.AddDays(-1));

        await RepositoryProbe.RunAsync(_site.Settings, RegionKey, "region.key", Cancel);

        Assert.Empty(Directory.GetDirectories(_site.Settings.Store));
    }

    [Theory]
    [InlineData("damages", false, "was damaged")]
    [InlineData("", true, "AccessDenied")]
    public async Task Repository_is_refused_when_it_damages_the_probe_or_withholds_a_manifest(string fault, bool withholds, string cause)
    {
        _site.Put(Entry('a'));
        var bucket = BucketServer.CopyOf(_site.Settings);
        bucket.Fault = fault;
        bucket.Withheld = withholds ? $"p/{IdOf('a')}.json" : null;
        await using var server = await BucketServer.StartAsync(bucket.AnswerAsync);

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => RepositoryProbe.RunAsync(server.Settings, RegionKey, "region.key", Cancel));

        Assert.Contains(cause, refusal.Message, StringComparison.Ordinal);
        Assert.Equal(2, bucket.Objects.Count);
    }
}
