using System.Diagnostics;
using System.Net;
using System.Text;
using Google.Protobuf;
using Strongroom.Faults;
using Strongroom.Store.Etcd;

namespace Strongroom.Store.Tests.Etcd;

/// <summary>Members of etcd fail, return, or are replaced by others.</summary>
[SystemTest(Needs.Etcd)]
public sealed class EtcdOutageTests(SharedEtcd shared)
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Store_continues_after_failures_of_its_member_the_leader_and_all_members()
    {
        await using var etcd = await EtcdServers.StartAsync(3);
        await using var store = await NewStoreAsync(etcd);
        await using var watch = store.Watch("", await PutAsync(store, "a", "0"));

        await etcd.KillAsync(0); // the member that the store has used so far
        await PutAsync(store, "a", "1");
        Assert.Equal("1", await OnlyChangeAsync(watch));
        etcd.Start(0);
        await etcd.HealthyAsync();

        var leader = await etcd.LeaderAsync();
        await etcd.KillAsync(leader);
        await PutAsync(store, "a", "2");
        Assert.Equal("2", await OnlyChangeAsync(watch));

        await etcd.KillAsync((leader + 1) % 3);
        await etcd.KillAsync((leader + 2) % 3);
        var away = await Assert.ThrowsAsync<StoreAwayException>(() => PutAsync(store, "a", "3"));
        Assert.False(away.Fatal);
        Assert.All(etcd.Addresses, address => Assert.Contains($"{address}: Connection refused", away.Message, StringComparison.Ordinal));
        var waiting = watch.WaitAsync(Cancel).AsTask();
        for (var i = 0; i < 3; i++)
        {
            etcd.Start(i);
        }
        await etcd.HealthyAsync();
        await PutAsync(store, "a", "4");
        await waiting.WaitAsync(TimeSpan.FromSeconds(60), Cancel);
        Assert.Equal("4", await OnlyChangeAsync(watch));
    }

    [Fact]
    public async Task Store_continues_when_its_connection_breaks_as_a_watch_begins()
    {
        await using var etcd = await EtcdServers.StartAsync(1, "--unsafe-no-fsync");
        using var watches = new BrokenWatches(etcd.Addresses[0]);
        await using var store = await NewStoreAsync(etcd);
        watches.BreakNext();
        var first = await PutAsync(store, "a", "0");
        await using var watch = store.Watch("", first);
        var waiting = watch.WaitAsync(Cancel).AsTask();
        await Waiting.UntilAsync(() => watches.Broken == 1);
        await PutAsync(store, "a", "1");
        await waiting.WaitAsync(Waiting.Limit, Cancel);
        Assert.Equal("1", await OnlyChangeAsync(watch));

        // After a conflict, a writer stays in the queue until it releases the lock. The writer behind it watches the queue, and must not skip it.
        await using var other = await SharedEtcd.OpenAsync(etcd.Location("cluster-test"), maxLockTime: Waiting.Limit);
        await using var writeLock = await store.TakeWriteLockAsync(Cancel);
        Assert.Equal(CommitStatus.Conflict, (await writeLock.CommitAsync(new([new("a", first)], [StoreOperation.Put("a", "2"u8.ToArray())]), Cancel)).Status);
        watches.BreakNext();
        await PutAsync(other, "b", "0");
        Assert.Equal(2, watches.Broken);
    }

    /// <summary>The configuration names one member, as if the others had been replaced since it was written.</summary>
    [Fact]
    public async Task Store_uses_discovered_members_when_the_configured_members_are_lost()
    {
        await using var etcd = await EtcdServers.StartAsync(3);
        var (kind, location) = (new EtcdStoreKind(etcd.File("members.json")), etcd.Location("cluster-test", [etcd.Addresses[0]]));
        await SharedEtcd.CreateAsync(kind, location);
        await using (var store = await kind.OpenAsync(location, Cancel))
        {
            await Waiting.UntilAsync(() => store.Members.Count == 3 && store.Members.All(member => member.Trouble is null));
            await etcd.KillAsync(0);
            await PutAsync(store, "a", "1");
            await Waiting.UntilAsync(() => store.Members.Where(member => member.Trouble is not null).Select(member => member.Name).SequenceEqual(["m0"]));
        }

        await using var restarted = await kind.OpenAsync(location, Cancel);
        Assert.Equal("a", Assert.Single((await restarted.ReadAsync(new(""), Cancel)).Records!).Path);
    }

    [Fact]
    public async Task Members_with_a_certificate_of_another_CA_are_refused_by_both_sides()
    {
        var etcd = await shared.Servers;
        using var folder = new TestFolder();
        var others = new EtcdCertificates(folder.File("others"), IPAddress.Loopback);
        var untrusted = await Assert.ThrowsAsync<StoreAwayException>(async () =>
            await new EtcdStoreKind().ExistsAsync(etcd.Location("a", ca: others.Ca), Cancel)
        );
        Assert.Contains($"its certificate does not fit {others.Ca}", untrusted.Message, StringComparison.Ordinal);
        var refused = await Assert.ThrowsAsync<StoreAwayException>(async () =>
            await new EtcdStoreKind().ExistsAsync(etcd.Location("a", client: others), Cancel)
        );
        Assert.Contains($"it refuses the certificate {others.Client.Certificate}", refused.Message, StringComparison.Ordinal);
        var missing = await Assert.ThrowsAsync<StoreAwayException>(async () =>
            await new EtcdStoreKind().ExistsAsync(etcd.Location("a", ca: folder.File("none.crt")), Cancel)
        );
        Assert.Contains("none.crt", missing.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Refused_certificate_is_replaced_without_a_restart()
    {
        var etcd = await shared.Servers;
        using var folder = new TestFolder();
        var (mine, right) = (new EtcdCertificates(folder.File("mine"), IPAddress.Loopback), etcd.Certificates.Client);
        using var members = new EtcdMembers(EtcdLocation.Parse(etcd.Location("a", client: mine)), TimeProvider.System);
        await Assert.ThrowsAsync<StoreAwayException>(ReadAsync);
        File.Copy(right.Certificate, mine.Client.Certificate, overwrite: true);
        File.Copy(right.Key, mine.Client.Key, overwrite: true);
        await ReadAsync();

        Task ReadAsync() => members.ReadAsync((records, options) => records.RangeAsync(new() { Key = ByteString.CopyFromUtf8("a") }, options), Cancel);
    }

    [Fact]
    public async Task Restored_etcd_snapshot_is_detected_by_a_running_store()
    {
        await using var etcd = await EtcdServers.StartAsync(1);
        await using var store = await NewStoreAsync(etcd);
        await PutAsync(store, "a", "old");
        await etcd.EtcdctlAsync("snapshot", "save", etcd.File("snapshot"));
        await using var watch = store.Watch("", await PutAsync(store, "a", "new"));
        var waiting = watch.WaitAsync(Cancel).AsTask();

        await etcd.KillAsync(0);
        await etcd.RestoreAsync(etcd.File("snapshot"));
        etcd.Start(0);

        var damage = await Assert.ThrowsAsync<StoreDamagedException>(() => waiting.WaitAsync(TimeSpan.FromSeconds(60), Cancel));
        Assert.Contains("put back to an older state", damage.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<StoreDamagedException>(() => PutAsync(store, "a", "newer"));
        await Assert.ThrowsAsync<StoreDamagedException>(async () => await store.ReadAsync(new(""), Cancel));
    }

    [Fact]
    public async Task Lost_commit_is_detected_after_other_writers_have_raised_the_revision()
    {
        await using var etcd = await EtcdServers.StartAsync(1);
        await using var store = await NewStoreAsync(etcd);
        await PutAsync(store, "a", "old");
        await etcd.EtcdctlAsync("snapshot", "save", etcd.File("snapshot"));
        var lost = await PutAsync(store, "a", "new");

        await etcd.KillAsync(0);
        await etcd.RestoreAsync(etcd.File("snapshot"));
        etcd.Start(0);
        for (var write = 0; write < 3; write++)
        {
            await etcd.EtcdctlAsync("--dial-timeout", "60s", "--command-timeout", "60s", "put", "other", "value");
        }

        await using var watch = store.Watch("", lost);
        var waiting = watch.WaitAsync(Cancel).AsTask().WaitAsync(TimeSpan.FromSeconds(60), Cancel);
        var damage = await Assert.ThrowsAsync<StoreDamagedException>(() => waiting);
        Assert.Contains($"after one at {lost.Value}", damage.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<StoreDamagedException>(() => PutAsync(store, "a", "newer"));
    }

    /// <summary>Uses the commands in docs/operate/etcd.md.</summary>
    [Fact]
    public async Task Full_quota_refuses_writes_until_there_is_space()
    {
        await using var etcd = await EtcdServers.StartAsync(1, "--quota-backend-bytes", "4000000");
        await using var store = await NewStoreAsync(etcd);
        var full = await Assert.ThrowsAsync<StoreFullException>(async () =>
        {
            for (var i = 0; i < 100; i++)
            {
                await store.CommitAsync(new([], [StoreOperation.Put("a", new byte[500_000])]), Cancel);
            }
        });
        Assert.Contains("quota", full.Message, StringComparison.Ordinal);
        var page = await store.ReadAsync(new(""), Cancel);
        Assert.Equal("a", Assert.Single(page.Records!).Path);

        await store.CompactAsync(page.At, Cancel);
        await etcd.EtcdctlAsync("defrag");
        await etcd.EtcdctlAsync("alarm", "disarm");
        await PutAsync(store, "b", "2");
    }

    private static async Task<IStore> NewStoreAsync(EtcdServers etcd)
    {
        var kind = new EtcdStoreKind();
        await SharedEtcd.CreateAsync(kind, etcd.Location("cluster-test"));
        return await kind.OpenAsync(etcd.Location("cluster-test"), Cancel);
    }

    // While a new leader is elected, a reply may be missing. Writing the same value again is harmless here.
    private static async Task<Revision> PutAsync(IStore store, string path, string value)
    {
        for (var began = Stopwatch.GetTimestamp(); ; )
        {
            var outcome = await store.CommitAsync(new([], [StoreOperation.Put(path, Encoding.UTF8.GetBytes(value))]), Cancel);
            if (outcome.Status == CommitStatus.Committed)
            {
                return outcome.Revision;
            }
            Assert.Equal(CommitStatus.Unknown, outcome.Status);
            Assert.True(Stopwatch.GetElapsedTime(began) < TimeSpan.FromSeconds(60));
        }
    }

    // The same value may have been written twice; see above.
    private static async Task<string> OnlyChangeAsync(IStoreWatch watch) =>
        Assert.Single((await watch.CatchUpAsync(Cancel)).Changes!.Select(change => Encoding.UTF8.GetString(change.Value!.Value.Span)).Distinct());
}
