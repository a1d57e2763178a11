using Strongroom.Audit;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Trail.Archiving;
using Strongroom.Deployment.Servers.Trail.Reading;
using Strongroom.Trail;

namespace Strongroom.Manage.Tests.Deployment.Servers.Trail;

/// <summary>Logs reach the repository, and follow a change of the repository or its key.</summary>
public sealed class TrailArchivingTests : WrittenTrail
{
    [Theory]
    [InlineData("next", 0)]
    [InlineData("next", 1)]
    [InlineData("store", 1)]
    public async Task Former_repository_is_needed_until_both_logs_and_backups_are_copied(string place, byte key)
    {
        await WriteAsync();
        var (next, layout) = (Change(place, key), new Layout(Folder["a"]));
        var regions = new RegionFiles(layout);
        var region = Assert.Single(regions.RegionsWithRepository);
        Assert.Contains("logs", regions.ListUncopied(region));

        var former = new FormerLogs(layout, () => [next()]);
        await former.CopyAsync(CancellationToken.None);
        await former.CopyAsync(CancellationToken.None);
        Assert.Equal(place == "next" ? "backups" : null, regions.ListUncopied(region).SingleOrDefault());

        var backups = new FormerRepositoryFiles(layout, region);
        Array.ForEach(backups.Pending, file => backups.MarkCopied(file, Repository.Record, []));
        Assert.Empty(regions.ListUncopied(region));
    }

    [Theory]
    [InlineData("", false)]
    [InlineData("delete *-01.*", false)]
    [InlineData("delete *-01.*,delete *-02.*", true)]
    [InlineData("thin", true)]
    public async Task Loss_is_noted_if_a_part_goes_before_it_is_sent(string harms, bool isLost)
    {
        await WriteAsync();
        var (archive, limits) = (new LogArchive(Repository, Id, Clock), LoggingMachine.Limits with { Bytes = long.MaxValue });
        var early = LocalLogs.ListCallFiles(Own).TakeWhile(file => !Path.GetFileName(file.Item1).StartsWith("2026-03-03", StringComparison.Ordinal));
        await archive.SendAsync([.. early], limits, CancellationToken.None);
        Array.ForEach(harms.Split(','), harm => Harm(Own, harm));

        await archive.SendAsync(LocalLogs.ListCallFiles(Own), limits, CancellationToken.None);

        Assert.Equal(isLost, archive.Loss is not null);
    }

    [Theory]
    [InlineData("next", 0)]
    [InlineData("next", 1)]
    [InlineData("store", 1)]
    public async Task Logs_follow_a_change_of_the_repository_or_its_key(string place, byte key)
    {
        await WriteAsync();
        Harm(Own, "thin");
        var next = Change(place, key);
        await new LogShipper(next(), Id).RunAsync(LocalLogs.ListCallFiles(Own), _ => false, CancellationToken.None);
        var waiting = await TrailListing.FetchAsync(new(new Layout(Folder["a"])), next, Id, CancellationToken.None);
        Assert.NotNull(waiting.IncompleteReason);
        Assert.DoesNotContain(GapsOf(waiting.Logs[0]), gap => gap.Cause == GapCause.UsesDeleted);

        var former = new FormerLogs(new Layout(Folder["a"]), () => [next()]);
        await former.CopyAsync(CancellationToken.None);
        await former.CopyAsync(CancellationToken.None);

        var log = (await TrailListing.FetchAsync(new(new Layout(Folder["b"])), next, null, CancellationToken.None)).BranchesOf(Id)[^1];
        Assert.Equal(Calls, TrailSearch.All.Read(log).Count());
        Assert.Empty(GapsOf(log));
        Assert.Empty(next().Former);
    }

    [Fact]
    public async Task Former_repository_that_is_away_is_reported_and_remembered()
    {
        await WriteAsync();
        var next = Change("next", 1);
        Harm(Stored, "unmount");
        var former = new FormerLogs(new Layout(Folder["a"]), () => [next()]);
        await former.CopyAsync(CancellationToken.None);

        var failure = await Assert.ThrowsAsync<IOException>(() => former.CopyAsync(CancellationToken.None));

        Assert.Contains(Assert.Single(next().Former).Folder, failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", 1)]
    [InlineData("cut *.marks", 2)]
    public async Task New_key_begins_a_branch_only_when_the_disk_went_back(string harm, int branch)
    {
        await WriteAsync();
        string[] files = [.. LocalLogs.ListCallFiles(Own).Select(file => file.Item1)];
        Harm(Own, harm);

        Assert.Equal(branch, (await LogBranch.ChooseAsync(Change("store", 1)(), Id, files, CancellationToken.None)).Number);
    }

    [Fact]
    public async Task Log_keeps_its_branch_in_a_new_repository()
    {
        await WriteAsync();
        await Repository.AddFolderAsync([$"{Id}.2"], isListed: false, CancellationToken.None);

        Assert.Equal(2, (await LogBranch.ChooseAsync(Change("next", 0)(), Id, [], CancellationToken.None)).Number);
    }

    [Fact]
    public async Task Transfer_keeps_the_former_repository_when_the_new_one_has_an_earlier_branch()
    {
        await Repository.AddFolderAsync(["hsm-a.2"], isListed: false, CancellationToken.None);
        await Repository.AddFolderAsync(["hsm-b.2"], isListed: false, CancellationToken.None);
        var next = Change("next", 0)();
        await next.AddFolderAsync(["hsm-a"], isListed: false, CancellationToken.None);

        var failure = await Assert.ThrowsAsync<IOException>(() => new LogTransfer(Repository, next).RunAsync(CancellationToken.None));

        Assert.StartsWith("hsm-a can have different records", failure.Message, StringComparison.Ordinal);
        Assert.Equal("hsm-a hsm-b.2", string.Join(' ', (await next.ListSourcesAsync(CancellationToken.None)).Order(StringComparer.Ordinal)));
    }

    [Fact]
    public async Task Audit_archive_is_incomplete_until_the_former_logs_are_copied()
    {
        var (before, after) = (new Strongroom.Audit.Reading.AuditArchive(), new Strongroom.Audit.Reading.AuditArchive());

        await ArchivedAuditLogs.AddRepositoryCopiesAsync(before, Repository, CancellationToken.None);
        await ArchivedAuditLogs.AddRepositoryCopiesAsync(after, Change("next", 0)(), CancellationToken.None);

        Assert.Null(before.Unreachable);
        Assert.Contains("is incomplete", after.Unreachable, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Logs_of_each_cluster_are_copied_at_the_second_look()
    {
        string[] clusters = ["one", "two"];
        var next = Change("next", 0)();
        foreach (var cluster in clusters)
        {
            var old = new LogRepository(Repository.Record, new byte[32], cluster);
            await old.AddFolderAsync(["hsm-a"], isListed: false, CancellationToken.None);
        }

        var present = Array.ConvertAll(clusters, cluster => new LogRepository(next.Record, new byte[32], cluster) { Former = next.Former });
        var former = new FormerLogs(new Layout(Folder["a"]), () => present);

        foreach (var expected in (string[])["", "hsm-a"])
        {
            await former.CopyAsync(CancellationToken.None);
            foreach (var repository in present)
            {
                Assert.Equal(expected, string.Join(' ', await repository.ListSourcesAsync(CancellationToken.None)));
            }
        }
    }

    [Fact]
    public async Task New_records_do_not_wait_for_a_former_repository_that_is_away()
    {
        var next = Change("next", 0)();
        Directory.Delete(Folder["store"], recursive: true);

        Assert.Equal(1, (await LogBranch.ChooseAsync(next, "hsm-a", [], CancellationToken.None)).Number);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Compressed_part_is_sent_only_when_it_has_the_lines_that_are_already_stored(bool isRewritten)
    {
        await WriteAsync();
        var part = TrailPart.ListIn(Own)[0];
        var (name, start) = ($"{part.Name}.jsonl", new byte[20]);
        await using (var lines = part.Open())
        {
            await lines.ReadExactlyAsync(start.AsMemory(), CancellationToken.None);
        }

        Harm(Stored, $"delete {name}.gz*");
        await Repository.AddFolderAsync([Id, name], isListed: false, CancellationToken.None);
        await Repository.PutAsync(Id, new(name, 0, 20, 0), isRewritten ? new byte[20] : start, CancellationToken.None);
        var shipper = new LogShipper(Repository, Id);

        await shipper.RunAsync(LocalLogs.ListCallFiles(Own), _ => false, CancellationToken.None);

        Assert.Equal(isRewritten, shipper.Differs(part.File));
        Assert.Equal(isRewritten, Directory.GetFiles(Stored, $"{name}.gz~*") is []);

        Harm(Own, "thin");
        await shipper.RunAsync(LocalLogs.ListCallFiles(Own), _ => false, CancellationToken.None);
        Assert.Empty(Directory.GetFiles(Stored, $"{part.Name}.changes.gz~*"));
    }

    [Fact]
    public async Task Former_repository_with_a_damaged_key_does_not_hold_up_the_others()
    {
        await Repository.AddFolderAsync(["hsm-a"], isListed: false, CancellationToken.None);
        Change("next", 0);
        var present = Change("third", 0);
        var damaged = present().Former[0];
        await File.WriteAllTextAsync(Path.Combine(damaged.Folder, "region.key"), "damaged", CancellationToken.None);
        var former = new FormerLogs(new Layout(Folder["a"]), () => [present()]);
        await former.CopyAsync(CancellationToken.None);

        var failure = await Assert.ThrowsAsync<IOException>(() => former.CopyAsync(CancellationToken.None));

        Assert.EndsWith($"delete {damaged.Folder}", failure.Message, StringComparison.Ordinal);
        Assert.Equal(damaged, Assert.Single(present().Former));
    }

    [Fact]
    public async Task Changed_file_does_not_replace_a_piece_that_has_the_former_key()
    {
        var none = CancellationToken.None;
        var (first, second) = (Folder["segment-00000001.log.gz"], Folder["segment-00000002.log.gz"]);
        await File.WriteAllBytesAsync(first, new byte[1], none);
        await File.WriteAllBytesAsync(second, new byte[1], none);
        await new LogShipper(Repository, "hsm-a").RunAsync([(first, null), (second, null)], _ => false, none);
        await File.WriteAllTextAsync(first, "x", none);
        var next = Change("store", 1)();
        var shipper = new LogShipper(next, "hsm-a");
        await shipper.RunAsync([(first, null), (second, null)], _ => false, none);

        Assert.False(await shipper.ReadBackAsync(first, none));

        Assert.Equal(new byte[1], await next.GetAsync("hsm-a", new(Path.GetFileName(first), 0, 1, 1), none));
    }

    // Gives the machine a another repository or key. The result opens it.
    private Func<LogRepository> Change(string place, byte fill)
    {
        const string Region = "xx-west-1";
        var (layout, record, key) = (new Layout(Folder["a"]), Repository.Record with { Store = Folder[place] }, Enumerable.Repeat(fill, 32).ToArray());
        FolderRepository.Mark(record.Store);
        new RegionFiles(layout).Replace(Region, Repository.Record, new string('0', 64));
        new RegionFiles(layout).Replace(Region, record, Convert.ToHexString(key));
        return () => new(record, key, "cluster") { Former = FormerLogFiles.ListComplete(layout, Region) };
    }
}
