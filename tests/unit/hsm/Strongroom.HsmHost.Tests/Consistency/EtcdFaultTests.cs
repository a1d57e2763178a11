using System.Diagnostics;
using Strongroom.Client;
using Strongroom.Faults;
using Strongroom.HsmHost.Membership;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Consistency;

/// <summary>What happens to the etcd under two running HSMs: compaction, a used-up quota, yesterday's snapshot. Each test leaves the HSMs running.</summary>
[SystemTest(Needs.Etcd)]
public sealed class EtcdFaultTests(EtcdFaultTests.Etcd fixture) : IClassFixture<EtcdFaultTests.Etcd>
{
    private const ulong DeviceMemory = 0x31;
    private static readonly WireMechanism HmacSha256 = new(0x251, 0, null, null, null, null, null, null, null);
    private static readonly WireAttribute[] Secret =
    [
        new(0x0, BitConverter.GetBytes(4UL), null),
        new(0x100, BitConverter.GetBytes(0x10UL), null),
        new(0x1, new byte[] { 1 }, null),
        new(0x108, new byte[] { 1 }, null),
        new(0x11, new byte[32], null),
    ];
    private static readonly TimeSpan RevocationWithin = TimeSpan.FromSeconds(1);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private EtcdServers Servers => fixture.Servers;

    private TestCluster Cluster => fixture.Cluster;

    [Fact]
    public async Task HSM_catches_up_on_commits_that_etcd_has_compacted()
    {
        var (running, stopped) = (Cluster.Nodes[0], Cluster.Nodes[1]);
        await using var user = await Cluster.UserAsync(running);
        await using var later = await Cluster.UserAsync(stopped);
        var (session, its) = (await user.OpenSessionAsync(readWrite: true, Cancel), await later.OpenSessionAsync(readWrite: false, Cancel));
        var deleted = await session.CreateObjectAsync(Secret, Cancel);
        await its.SignAsync(HmacSha256, deleted, default, Cancel);

        stopped.Process!.Signal("STOP");
        await Servers.KillAsync(0); // or the stopped HSM would find the commits in its open connection
        Servers.Start(0);
        await Servers.HealthyAsync();
        await session.DestroyObjectAsync(deleted, Cancel);
        var made = await session.CreateObjectAsync(Secret, Cancel);
        await Servers.CompactAsync();
        stopped.Process.Signal("CONT");

        await its.SignAsync(HmacSha256, made, default, Cancel);
        await Assert.ThrowsAsync<HsmRefusedException>(() => its.SignAsync(HmacSha256, deleted, default, Cancel));
    }

    [Fact]
    public async Task Exhausted_quota_refuses_changes_with_the_reason_until_there_is_space()
    {
        await using var user = await Cluster.UserAsync(Cluster.Nodes[0]);
        var session = await user.OpenSessionAsync(readWrite: true, Cancel);
        var key = await session.CreateObjectAsync(Secret, Cancel);
        await Servers.FillAsync();

        var refused = await Assert.ThrowsAsync<HsmRefusedException>(() => session.CreateObjectAsync(Secret, Cancel));
        Assert.Equal(DeviceMemory, refused.Rv);
        Assert.Contains("the store is full", refused.Cause, StringComparison.Ordinal);
        await session.SignAsync(HmacSha256, key, default, Cancel);

        await Servers.MakeRoomAsync();
        await session.DestroyObjectAsync(await session.CreateObjectAsync(Secret, Cancel), Cancel);
    }

    [Fact]
    public async Task HSM_keeps_serving_but_refuses_backups_and_withdrawals_while_etcd_is_down()
    {
        var hsm = Cluster.Nodes[0];
        await using var user = await Cluster.UserAsync(hsm);
        await using var session = await user.OpenSessionAsync(readWrite: true, Cancel);
        var key = await session.CreateObjectAsync(Secret, Cancel);
        var backup = Servers.File("backup");
        await using var control = hsm.Control();
        await Servers.KillAsync(0);

        Assert.Contains(
            "does not answer",
            (await Assert.ThrowsAsync<HsmRefusedException>(() => control.BackupAsync(backup, Cancel))).Cause,
            StringComparison.Ordinal
        );
        await Assert.ThrowsAsync<HsmRefusedException>(() =>
            control.WithdrawHsmAsync(Cluster.Nodes[1].Hsm, null, [new("admin", TestCluster.AdminPassword, null)], Cancel)
        );

        Servers.Start(0);
        await Servers.HealthyAsync();
        await session.SignAsync(HmacSha256, key, default, Cancel);
        await control.BackupAsync(backup, Cancel);
    }

    [Fact]
    public async Task Outdated_snapshot_stops_every_running_HSM_within_a_second_and_no_deleted_key_signs()
    {
        await using var user = await Cluster.UserAsync(Cluster.Nodes[0]);
        var session = await user.OpenSessionAsync(readWrite: true, Cancel);
        var (kept, deleted) = (await session.CreateObjectAsync(Secret, Cancel), await session.CreateObjectAsync(Secret, Cancel));
        await Servers.EtcdctlAsync("snapshot", "save", Servers.File("yesterday"));
        await session.DestroyObjectAsync(deleted, Cancel);
        for (var change = 0; change < 5; change++) // a day has more than one
        {
            await session.DestroyObjectAsync(await session.CreateObjectAsync(Secret, Cancel), Cancel);
        }

        var connections = await Task.WhenAll(Cluster.Nodes.Select(hsm => SigningConnection.OpenAsync(hsm, kept)));
        await Servers.KillAsync(0);
        await Servers.RestoreAsync(Servers.File("yesterday"));
        Servers.Start(0);
        var restored = Stopwatch.GetTimestamp();
        await Task.WhenAll(Cluster.Nodes.Zip(connections, FailsAsync));

        foreach (var hsm in Cluster.Nodes)
        {
            await Cluster.StopAsync(hsm);
            await Cluster.StartAsync(hsm, HsmState.Unaccepted);
        }

        await using var control = Cluster.Nodes[0].Control();
        await control.AcceptStoreAsync([new("admin", TestCluster.AdminPassword, null)], Cancel);
        foreach (var hsm in Cluster.Nodes)
        {
            await hsm.Process!.WaitForAsync(hsm.State, description => description.State == (ulong)HsmState.Active);
        }

        // An HSM that has failed ends after a few seconds, so the test checks both at the same time.
        async Task FailsAsync(TestCluster.Node hsm, SigningConnection connection)
        {
            await SignUntilItEndsAsync(connection, kept, deleted, restored);
            var failed = await hsm.Process!.WaitForAsync(hsm.State, description => description.State == (ulong)HsmState.Failed);
            Assert.Contains("put back to an older state", failed.Cause, StringComparison.Ordinal);
        }
    }

    // An HSM that has found the older state ends its connections.
    private static async Task SignUntilItEndsAsync(SigningConnection hsm, ulong kept, ulong deleted, long restored)
    {
        using (hsm)
        {
            try
            {
                while (true)
                {
                    Assert.NotEqual(0UL, await hsm.SignAsync(deleted));
                    var since = Stopwatch.GetElapsedTime(restored);
                    Assert.True(await hsm.SignAsync(kept) != 0 || since < RevocationWithin, $"a signature that was asked for {since} after the restore");
                }
            }
            catch (IOException) { }
        }
    }

    /// <summary>Two HSMs over an etcd of one member with a small quota.</summary>
    public sealed class Etcd : IAsyncLifetime
    {
        private EtcdServers? _servers;
        private TestCluster? _cluster;

        internal EtcdServers Servers => _servers!;

        internal TestCluster Cluster => _cluster!;

        public async ValueTask InitializeAsync()
        {
            _servers = await EtcdServers.StartAsync(1, "--quota-backend-bytes", "8000000", "--unsafe-no-fsync");
            _cluster = await TestCluster.StartAsync(2, _servers.Location(TestCluster.Id));
        }

        public async ValueTask DisposeAsync()
        {
            await (_cluster?.DisposeAsync() ?? default);
            await (_servers?.DisposeAsync() ?? default);
        }
    }
}
