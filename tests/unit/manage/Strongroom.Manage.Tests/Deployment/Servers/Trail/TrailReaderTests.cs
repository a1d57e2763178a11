using System.Text;
using Strongroom.Audit;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Trail.Archiving;
using Strongroom.Deployment.Servers.Trail.Reading;
using Strongroom.Trail;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Servers.Trail;

/// <summary>Each call is found, or is in a named gap.</summary>
public sealed class TrailReaderTests : WrittenTrail
{
    // The machine a has written the log, and b has only the repository.
    [Theory]
    [InlineData("a", "", "", null, true)]
    [InlineData("b", "", "", null, true)]
    [InlineData("a", "thin", "", null, true)]
    [InlineData("a", "delete *-02.*", "", null, true)]
    [InlineData("a", "", "unmount", null, true)]
    [InlineData("a", "thin", "damage *index*", null, true)]
    [InlineData("a", "damage *-02.0001.jsonl.gz", "", null, false)]
    [InlineData("a", "cut *-02.0001.jsonl.gz", "", null, false)]
    [InlineData("a", "cut *.jsonl", "", null, false)]
    [InlineData("a", "thin", "delete *.gz*", GapCause.UsesDeleted, true)]
    [InlineData("a", "thin", "unmount", GapCause.Unreachable, true)]
    [InlineData("a", "delete *-02.*", "unmount", GapCause.Unreachable, true)]
    [InlineData("a", "thin", "damage *-02.0001.jsonl.gz*", GapCause.Damaged, false)]
    [InlineData("a", "cut *-02.0001.jsonl.gz", "delete *.gz*", GapCause.Damaged, false)]
    [InlineData("a", "cut *.jsonl", "delete *.jsonl.folder", GapCause.Deleted, false)]
    [InlineData("b", "", "delete *-02.0001.jsonl.gz*", GapCause.Deleted, false)]
    [InlineData("b", "", "delete *-02.0001.*", GapCause.Deleted, false)]
    [InlineData("b", "", "delete *-02.0002.*", GapCause.Deleted, false)]
    [InlineData("b", "", "delete *-02.*", GapCause.Deleted, false)]
    [InlineData("b", "", "delete *-01.*", GapCause.Deleted, false)]
    public async Task Each_call_is_found_or_is_in_a_gap(string machine, string local, string stored, GapCause? cause, bool isIntact)
    {
        await WriteAsync();
        Harm(Own, local);
        Harm(Stored, stored);

        var log = (await ListAsync(machine)).BranchesOf(Id)[^1];
        var found = TrailSearch.All.Read(log).Select(DeploymentLogs.TimeOf).ToArray();
        var gaps = GapsOf(log);

        Assert.Equal(cause, gaps.SingleOrDefault()?.Cause);
        Assert.Equal(cause is null, found.Length == Calls);
        Assert.All(Written.Except(found), time => Assert.True(gaps[0].Overlaps(time, time.AddTicks(1))));
        Assert.Empty(log.FindGaps(Clock.Now.AddDays(1), DateTimeOffset.MaxValue, default));
        Assert.Equal(isIntact, TrailVerifier.Run(log, new([Signer])).Break is null);
    }

    [Fact]
    public async Task Expired_calls_are_a_gap_and_not_a_break()
    {
        await WriteAsync();
        Harm(Stored, "delete *-01.0001.*");
        Harm(Stored, "delete *-01.0002.jsonl*");
        var (log, expired) = ((await ListAsync("b")).Logs[1], Clock.Start.AddHours(20));

        Assert.Matches(
            """^\{"gap":\{"log":"trail-\w+","cause":"expired","since":null,"until":"2026-03-01T18:00:""",
            Assert.Single(GapsOf(log, expired)).ToJsonLine()
        );
        Assert.Null(TrailVerifier.Run(log, new([Signer]) { ExpiredBefore = expired }).Break);
    }

    [Fact]
    public async Task New_branch_reads_its_thinned_parts_from_the_earlier_one()
    {
        await WriteAsync();
        Harm(Own, "thin");
        await Repository.AddFolderAsync([$"{Id}.2"], isListed: false, CancellationToken.None);

        var log = (await ListAsync("a")).Logs[0];

        Assert.Equal(Calls, TrailSearch.All.Read(log).Count());
        Assert.Empty(GapsOf(log));
    }

    [Fact]
    public async Task Search_reads_the_stored_prefix_of_a_thinned_part()
    {
        await WriteAsync();
        const string Name = "2026-03-01.0001.jsonl";
        using var reader = new StreamReader(TrailPart.ListIn(Own)[0].Open());
        var text = await reader.ReadToEndAsync(CancellationToken.None);
        var prefix = Encoding.UTF8.GetBytes(text[..(text.TrimEnd().LastIndexOf('\n') + 1)]);
        await Repository.AddFolderAsync([Id, Name], isListed: false, CancellationToken.None);
        await Repository.PutAsync(Id, new(Name, 0, prefix.Length, 0), prefix, CancellationToken.None);
        Harm(Own, "thin");
        Harm(Stored, $"delete {Name}.gz*");

        var log = (await ListAsync("a")).Logs[0];

        Assert.Equal(Written, TrailSearch.All.Read(log).Select(DeploymentLogs.TimeOf));
        Assert.Equal(GapCause.UsesDeleted, Assert.Single(GapsOf(log)).Cause);
    }

    [Fact]
    public async Task Log_whose_new_marks_are_damaged_is_unreachable()
    {
        await WriteAsync();
        Assert.Null((await ListAsync("c")).FindFailure(Id));
        Array.ForEach(Directory.GetDirectories(Stored, "*.marks"), folder => Harm(folder, "damage *"));

        var listing = await ListAsync("b");

        Assert.Null(listing.Outage);
        Assert.Contains("is damaged", listing.FindFailure(Id), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("a")]
    [InlineData("b")]
    public async Task Newest_calls_are_listed_oldest_first(string machine)
    {
        await WriteAsync();
        var logs = await FetchAsync(machine, Id);

        Assert.Equal(Written.TakeLast(3), logs.ReadNewest(TrailSearch.All, _ => true, 3, CancellationToken.None).Select(DeploymentLogs.TimeOf));
        Assert.Equal(Written, logs.Read(TrailSearch.All).Select(DeploymentLogs.TimeOf));
        Assert.Empty(logs.PendingIn(DateTimeOffset.MinValue, DateTimeOffset.MaxValue, Clock.Now));
    }

    [Theory]
    [InlineData("unmount", true, false)]
    [InlineData("unmount", false, true)]
    [InlineData("", false, false)]
    public async Task Outage_of_the_repository_is_a_gap_unless_the_cluster_knows_only_this_log(string harm, bool isOwnAnchor, bool hasGap)
    {
        await WriteAsync();
        Harm(Stored, harm);

        var gaps = (await FetchAsync("a", isOwnAnchor ? Id : "trail-other")).GapsIn(DateTimeOffset.MinValue, DateTimeOffset.MaxValue, TimeSpan.FromDays(90));

        Assert.Equal(hasGap, gaps.Any(gap => gap.Text.StartsWith("Calls to the servers of other machines", StringComparison.Ordinal)));
    }

    // The last deleted call was 84 hours ago, and the clocks may differ by an hour.
    [Theory]
    [InlineData(84.5, GapCause.Expired)]
    [InlineData(85.5, GapCause.Deleted)]
    public async Task Missing_calls_count_as_expired_from_an_hour_before_their_retention_ends(double hours, GapCause cause)
    {
        await WriteAsync();
        Harm(Stored, "delete *-01.0001.*");
        Harm(Stored, "delete *-01.0002.jsonl*");
        var (logs, retention) = (await FetchAsync("b", Id), TimeSpan.FromHours(hours));

        Assert.Contains(logs.GapsIn(DateTimeOffset.MinValue, DateTimeOffset.MaxValue, retention), gap => gap.Cause == cause);
        Assert.Empty(logs.GapsIn(Clock.Start.AddDays(2), Clock.Start.AddDays(3), retention));
    }

    [Theory]
    [InlineData("a", 0, false)]
    [InlineData("b", 1, true)]
    public async Task Verification_compares_a_log_with_its_anchor_unless_it_is_a_copy_that_is_behind(string machine, int index, bool mayBeBehind)
    {
        await WriteAsync();
        var layout = new Layout(Folder[machine]);
        Directory.CreateDirectory(layout.Ceremony);
        await File.WriteAllTextAsync(Path.Combine(layout.Ceremony, "owner-root.crt"), Signer.ExportCertificatePem(), CancellationToken.None);
        var anchor = new WireTrailAnchor(Id, "a", "hsm-a", true, Head.Sequence, (ulong)Head.Time.ToUnixTimeSeconds(), Head.Chain.ToArray());

        Assert.True(await IsIntactAsync(anchor));
        Assert.False(await IsIntactAsync(anchor with { Chain = new byte[32] }));
        Assert.Equal(mayBeBehind, await IsIntactAsync(anchor with { Sequence = anchor.Sequence + 5, Chain = new byte[32] }));

        async Task<bool> IsIntactAsync(WireTrailAnchor known)
        {
            var logs = await DeploymentLogs.FetchAsync(layout, Repository, (new[] { known }, Array.Empty<WireFormerHsm>()), Clock, CancellationToken.None);
            return logs.Verify(logs.Logs[index], DateTimeOffset.MinValue, Clock.Now, TimeSpan.FromDays(90)).Break is null;
        }
    }

    [Fact]
    public async Task Calls_that_two_branches_share_are_listed_once()
    {
        await WriteAsync();
        await Repository.AddFolderAsync([$"{Id}.2"], isListed: false, CancellationToken.None);
        await new LogShipper(Repository, Id).RunAsync(LocalLogs.ListCallFiles(Own), _ => false, CancellationToken.None);

        var logs = await FetchAsync("b", Id);

        var newest = logs.ReadNewest(TrailSearch.All, _ => true, 3, CancellationToken.None);
        Assert.Equal(3, logs.Logs.Length);
        Assert.Equal(Written.TakeLast(3), newest.Select(DeploymentLogs.TimeOf));
        Assert.Equal(Written, logs.Read(TrailSearch.All).Select(DeploymentLogs.TimeOf));
    }

    [Fact]
    public async Task Missing_calls_count_as_expired_by_the_retention_of_the_deployment()
    {
        await WriteAsync();
        Harm(Stored, "delete *-01.0001.*");
        Harm(Stored, "delete *-01.0002.jsonl*");
        var kms = new KmsFiles(new Layout(Folder["b"]));
        Directory.CreateDirectory(kms.Folder);

        foreach (var (days, cause) in new[] { (3, GapCause.Expired), (4, GapCause.Deleted) })
        {
            kms.Write(new(1, TestHsm.Cluster, "kms-b") { TrailDays = days });
            var logs = await FetchAsync("b", Id);
            Assert.Contains(logs.GapsIn(DateTimeOffset.MinValue, DateTimeOffset.MaxValue), gap => gap.Cause == cause);
            var ofAlias = new KeySelection("alias/a").GapsInHistory(logs);
            Assert.Equal(cause == GapCause.Deleted, ofAlias.Any(gap => gap.Cause == cause));
        }
    }

    [Fact]
    public async Task Logs_of_a_former_repository_are_a_gap_until_they_are_copied()
    {
        var store = new LogRepository(Repository.Record, new byte[32], "cluster") { Former = [new(Folder["former"])] };
        var cluster = (Array.Empty<WireTrailAnchor>(), Array.Empty<WireFormerHsm>());
        var layout = new Layout(Folder["b"]);

        var logs = await DeploymentLogs.FetchAsync(layout, store, cluster, Clock, CancellationToken.None);

        var gaps = logs.GapsIn(DateTimeOffset.MinValue, DateTimeOffset.MaxValue, TimeSpan.FromDays(90));
        var gap = Assert.Single(gaps, found => found.Text.StartsWith("Calls may be", StringComparison.Ordinal));
        Assert.Equal(GapCause.Unreachable, gap.Cause);
        Assert.Contains("are not copied yet", gap.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Verification_accepts_missing_calls_only_when_they_have_expired_or_are_before_its_period()
    {
        await WriteAsync();
        Harm(Stored, "delete *-01.0001.*");
        Harm(Stored, "delete *-01.0002.jsonl*");
        var layout = new Layout(Folder["b"]);
        var root = Path.Combine(Directory.CreateDirectory(layout.Ceremony).FullName, "owner-root.crt");
        await File.WriteAllTextAsync(root, Signer.ExportCertificatePem(), CancellationToken.None);
        var logs = await FetchAsync("b", Id);

        Assert.NotNull(FindBreak(DateTimeOffset.MinValue, hours: 1000));
        Assert.Null(FindBreak(DateTimeOffset.MinValue, hours: 77));
        Assert.Null(FindBreak(Clock.Start.AddDays(2), hours: 1000));

        string? FindBreak(DateTimeOffset since, int hours) => logs.Verify(logs.Logs[1], since, Clock.Now, TimeSpan.FromHours(hours)).Break;
    }

    [Fact]
    public async Task Damaged_part_can_hide_a_change_of_an_alias()
    {
        await WriteAsync();
        Harm(Own, "thin");
        Harm(Stored, "damage *-02.0001.jsonl.gz*");
        var logs = await FetchAsync("a", Id);

        Assert.NotEqual(Calls, logs.Read(TrailSearch.All).Count());
        Assert.Contains(new KeySelection("alias/a").GapsInHistory(logs), gap => gap.Cause == GapCause.Damaged);
    }

    private Task<DeploymentLogs> FetchAsync(string machine, string anchored)
    {
        WireTrailAnchor[] anchors = [new(anchored, "a", "hsm-a", true, Head.Sequence, (ulong)Head.Time.ToUnixTimeSeconds(), Head.Chain.ToArray())];
        return DeploymentLogs.FetchAsync(new Layout(Folder[machine]), Repository, (anchors, Array.Empty<WireFormerHsm>()), Clock, CancellationToken.None);
    }
}
