using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Trail.Archiving;
using Strongroom.Deployment.Servers.Trail.Reading;
using Strongroom.Trail;

namespace Strongroom.Manage.Tests.Deployment.Servers.Trail;

/// <summary>A machine's cache of the logs of other machines.</summary>
public sealed class TrailCacheTests : WrittenTrail
{
    [Fact]
    public async Task Search_caches_only_the_growing_part()
    {
        await WriteAsync();

        Assert.Equal(Calls, TrailSearch.All.Read((await ListAsync("b")).Logs[1]).Count());
        Assert.Equal("2026-03-04.0002", Assert.Single(TrailPart.ListIn(Cache)).Name);
    }

    [Fact]
    public async Task Cache_frees_only_parts_that_the_repository_returns_whole()
    {
        await WriteAsync();
        await new LogFetcher(Repository, Folder["b/other-logs"]).FetchAsync(Id, CancellationToken.None);
        Harm(Stored, "damage *-02.0001.jsonl.gz*");
        Harm(Stored, "delete *-03.0001.marks*");

        (await ListAsync("b")).Trim(maxBytes: 1);

        var log = (await ListAsync("b")).Logs[1];
        Assert.Equal(["2026-03-02.0001", "2026-03-03.0001", "2026-03-04.0002"], TrailPart.ListIn(Cache).Select(part => part.Name));
        Assert.Equal(Calls, TrailVerifier.Run(log, new([Signer])).Calls);
        Assert.Empty(GapsOf(log));
    }

    [Fact]
    public async Task Cache_keeps_the_last_whole_copy_of_a_part()
    {
        await WriteAsync();
        await new LogFetcher(Repository, Folder["b/other-logs"]).FetchAsync(Id, CancellationToken.None);
        Harm(Own, "thin");
        Harm(Stored, "delete *.jsonl.gz*");
        await new LogShipper(Repository, Id).RunAsync(LocalLogs.ListCallFiles(Own), _ => false, CancellationToken.None);
        File.Copy(Path.Combine(Own, "2026-03-02.0001.changes.gz"), Path.Combine(Cache, "2026-03-02.0001.changes.gz"));

        (await ListAsync("b")).Trim(maxBytes: 1);

        Assert.Equal(Calls, TrailSearch.All.Read((await ListAsync("b")).Logs[1]).Count());
    }

    [Fact]
    public async Task Cache_has_neither_the_own_log_nor_audit_logs()
    {
        await WriteAsync();
        await Repository.AddFolderAsync(["hsm-a"], isListed: false, CancellationToken.None);

        var listing = await ListAsync("a");
        listing.Trim(maxBytes: 1);

        Assert.Equal(Own, Assert.Single(listing.Logs).Folder);
        Assert.False(Directory.Exists(Folder["a/other-logs"]));
    }
}
