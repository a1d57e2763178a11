using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Servers.Trail.Archiving;
using Strongroom.Manage.Tests.Deployment.Backups;

namespace Strongroom.Manage.Tests.Deployment.Servers.Trail.Archiving;

/// <summary>Three logs have a segment from day 0 and one from day 100. Notices announce both, and the command keeps logs for 50 days.</summary>
public sealed class AnnouncedLogExpiryTests : IAsyncLifetime, IProgress<ProgressReport>
{
    private const string Old = "segment-00000001.log";
    private const string Young = "segment-00000002.log";

    private static readonly DateTime Start = new(2030, 1, 1, 0, 0, 0, DateTimeKind.Utc);
    private static readonly (string Cluster, string Source)[] Logs = [("one", "hsm-a"), ("one", "hsm-b"), ("two", "hsm-a")];

    private readonly TemporaryDirectory _folder = new();
    private readonly List<string> _lines = [];
    private string? _protected;
    private int _warnings;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private RegionRecord Repository => new(1, _folder.Path);

    public async ValueTask InitializeAsync()
    {
        foreach (var (cluster, source) in Logs)
        {
            Directory.CreateDirectory(_folder[$"logs/{cluster}/{source}"]);
            Write($"logs/{cluster}/{source}/{Old}.gz~0~1~1", day: 0);
            Write($"logs/{cluster}/{source}/{Young}.gz~0~1~1", day: 100);
            await new LogNotice(cluster, source, Young).WriteAsync(Repository, Cancel);
        }
    }

    public ValueTask DisposeAsync()
    {
        _folder.Dispose();
        return ValueTask.CompletedTask;
    }

    void IProgress<ProgressReport>.Report(ProgressReport value)
    {
        if (value.Kind != ProgressKind.Warning)
        {
            _lines.Add(value.Text);
            return;
        }

        // A log's warning comes between its listing and its deletion. Even root can't delete a folder as a file.
        _warnings++;
        if (_protected is not null && value.Text.Contains("hsm-b", StringComparison.Ordinal))
        {
            File.Delete(_protected);
            Directory.CreateDirectory(_protected);
        }
    }

    [Theory]
    [InlineData(50, 50, false, 3, 3, 3)]
    [InlineData(49, 150, false, 6, 3, 3)]
    [InlineData(150, 49, false, 6, 3, 3)]
    [InlineData(150, 150, false, 0, 0, 0)]
    [InlineData(150, 150, true, 6, 3, 0)]
    public async Task Parts_of_each_log_go_when_they_are_old_by_both_clocks(int ownDay, int repositoryDay, bool isDryRun, int parts, int notices, int warnings)
    {
        Assert.Equal(0, await RunAsync(ownDay, repositoryDay, isDryRun));

        Assert.Equal((parts, notices, warnings), (CountParts(), (await LogNotice.ListAsync(Repository, Cancel)).Length, _warnings));
    }

    [Fact]
    public async Task Refused_deletion_is_counted_and_does_not_stop_the_other_logs()
    {
        _protected = _folder[$"logs/one/hsm-b/{Old}.gz~0~1~1"];

        Assert.Equal(1, await RunAsync(100, 100, isDryRun: false));

        Assert.Equal(2, _lines.Count(line => line == $"The log hsm-a is deleted up to {Old}."));
        Assert.Single(_lines, line => line.StartsWith("A file of the log hsm-b stays: ", StringComparison.Ordinal));
        Assert.Equal(3, CountParts());
    }

    [Fact]
    public async Task Repository_that_is_not_mounted_is_a_refusal()
    {
        var expiry = new AnnouncedLogExpiry(Repository with { IsMarked = true }, 50, this, new TestClock());

        await Assert.ThrowsAsync<RefusalException>(() => expiry.RunAsync(isDryRun: false, Cancel));

        Assert.Equal(6, CountParts());
    }

    [Fact]
    public async Task Object_lock_is_named_but_is_not_counted_as_a_refusal()
    {
        var bucket = new TestBucket();
        await using var server = await BucketServer.StartAsync(bucket.AnswerAsync);
        await new LogNotice("one", "hsm-a", Old).WriteAsync(server.Settings, Cancel);
        bucket.Fault = "locks";
        var expiry = new AnnouncedLogExpiry(server.Settings, 50, this, new TestClock());

        Assert.Equal(0, await expiry.RunAsync(isDryRun: false, Cancel));

        Assert.Equal("A file of the log hsm-a stays until its object lock ends.", Assert.Single(_lines));
    }

    private Task<int> RunAsync(int ownDay, int repositoryDay, bool isDryRun)
    {
        Write("backup", repositoryDay);
        return new AnnouncedLogExpiry(Repository, 50, this, new TestClock(new DateTimeOffset(Start.AddDays(ownDay)))).RunAsync(isDryRun, Cancel);
    }

    private int CountParts() => Directory.GetFiles(_folder.Path, "*.gz~*", SearchOption.AllDirectories).Length;

    private void Write(string name, int day)
    {
        File.WriteAllText(_folder[name], "");
        File.SetLastWriteTimeUtc(_folder[name], Start.AddDays(day));
    }
}
