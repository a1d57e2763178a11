using System.Text;
using Strongroom.Faults;
using Strongroom.Store.Commits;
using Strongroom.Store.Etcd;

namespace Strongroom.Store.Tests.Etcd;

/// <summary>Several HSMs store their encrypted records in one etcd.</summary>
[SystemTest(Needs.Etcd)]
public sealed class EtcdClusterTests
{
    private const int Hsms = 3;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Writes_are_neither_lost_nor_repeated_when_the_leader_fails()
    {
        await using var etcd = await EtcdServers.StartAsync(3, SharedEtcd.RareElections);
        using var cluster = new TestCluster();
        var (kind, location) = (new EtcdStoreKind(), etcd.Location("cluster-test"));
        await SharedEtcd.CreateAsync(kind, location);
        await using (var empty = await kind.OpenAsync(location, Cancel))
        {
            await SealedStore.CreateAsync(empty, cluster.Keys, Cancel);
        }
        var records = Enumerable.Range(0, Hsms).Select(_ => new TestRecords()).ToList();
        var stores = new List<SealedStore>();
        for (var i = 0; i < Hsms; i++)
        {
            stores.Add(await cluster.OpenAsync(await kind.OpenAsync(location, Cancel), records[i], $"hsm-{i}"));
        }

        // Each HSM repeatedly appends its letter to the same text, and counts the acknowledged and the unknown changes.
        using var enough = new CancellationTokenSource();
        var writing = stores
            .Select(
                (store, hsm) =>
                    Task.Run(
                        async () =>
                        {
                            var (made, unknown) = (0, 0);
                            while (!enough.IsCancellationRequested)
                            {
                                try
                                {
                                    var result = await store.Committer.CommitAsync(
                                        _ =>
                                            Proposal.Write(
                                                0,
                                                Change.Put("log", Encoding.UTF8.GetBytes(records[hsm].Texts.GetValueOrDefault("log", "") + (char)('a' + hsm)))
                                            ),
                                        Cancel
                                    );
                                    (made, unknown) = result.Status == ChangeStatus.Committed ? (made + 1, unknown) : (made, unknown + 1);
                                }
                                catch (StoreAwayException)
                                {
                                    // The change was not made.
                                }
                            }
                            return (made, unknown);
                        },
                        Cancel
                    )
            )
            .ToList();

        await RealTime.PassAsync(500);
        var leader = await etcd.LeaderAsync();
        await etcd.KillAsync(leader);
        var before = stores[0].Position;
        await Waiting.UntilAsync(() => stores[0].Position.Sequence >= before.Sequence + 20, "commits after the leader's death");
        etcd.Start(leader);
        await enough.CancelAsync();
        var counts = await Task.WhenAll(writing);

        var newest = stores.Max(store => store.Position);
        foreach (var (store, hsm) in stores.Select((store, hsm) => (store, hsm)))
        {
            Assert.True(await store.CatchUpAsync(newest, TimeSpan.FromSeconds(30), Cancel));
            Assert.Equal(records[0].Texts["log"], records[hsm].Texts["log"]);
            Assert.InRange(records[0].Texts["log"].Count(letter => letter == 'a' + hsm), counts[hsm].made, counts[hsm].made + counts[hsm].unknown);
        }
        foreach (var store in stores)
        {
            await store.DisposeAsync();
        }
    }
}
