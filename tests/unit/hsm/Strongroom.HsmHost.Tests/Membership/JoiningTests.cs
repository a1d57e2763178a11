using Strongroom.Client;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Membership;

/// <summary>How HSMs join a cluster and leave it.</summary>
[SystemTest(Needs.Processes)]
public sealed class JoiningTests
{
    private static readonly WireMechanism HmacSha256 = new(0x251, 0, null, null, null, null, null, null, null);
    private static readonly WireAttribute Label = new(0x3, "shared"u8.ToArray(), null);
    private static readonly WireAttribute[] Secret =
    [
        new(0x0, BitConverter.GetBytes(4UL), null),
        new(0x100, BitConverter.GetBytes(0x10UL), null),
        new(0x1, new byte[] { 1 }, null),
        new(0x108, new byte[] { 1 }, null),
        new(0x11, new byte[32], null),
        Label,
    ];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Every_HSM_has_the_same_users_keys_handles_and_answers()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        await using var first = await cluster.UserAsync(cluster.Nodes[0]);
        await using var session = await first.OpenSessionAsync(readWrite: true, Cancel);
        var handle = await session.CreateObjectAsync(Secret, Cancel);
        var expected = (await session.SignAsync(HmacSha256, handle, "data"u8.ToArray(), Cancel)).ToArray();
        foreach (var node in cluster.Nodes)
        {
            // Another program, which knows the handle only.
            await using var other = await cluster.UserAsync(node);
            await using var its = await other.OpenSessionAsync(readWrite: false, Cancel);
            Assert.Equal(expected, (await its.SignAsync(HmacSha256, handle, "data"u8.ToArray(), Cancel)).ToArray());
            Assert.Equal([handle], await its.FindAsync([Label], Cancel));
        }

        var places = await first.CallAsync<ListHsmsRequest, ListHsmsReply>(new(), Cancel);
        Assert.Equal(
            cluster.Nodes.Select(node => (node.Hsm, node.EndPoint.Address.ToString())).Order(),
            places.Hsms.Select(place => (place.Hsm, place.Address))
        );
        Assert.Equal(["a", "b", "c"], places.Hsms.Select(place => place.Zone).Order());
    }

    [Fact]
    public async Task Joining_needs_the_approval_of_an_admin_unless_auto_join_is_on()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        await using (var admin = await cluster.AdminAsync(cluster.Nodes[0]))
        {
            await admin.ChangeSettingsAsync([new WireSetting("auto-join", "off")], Cancel);
        }

        await using (var control = cluster.Nodes[0].Control())
        {
            Assert.Contains(
                "an admin must allow",
                (await Assert.ThrowsAsync<HsmRefusedException>(() => control.LetHsmsJoinAsync(Cancel))).Message,
                StringComparison.Ordinal
            );
        }

        var joining = await cluster.MakeAsync();
        Assert.Contains(
            "different admin",
            (await Assert.ThrowsAsync<HsmRefusedException>(() => cluster.AdmitAsync(joining))).Message,
            StringComparison.Ordinal
        );
        await Assert.ThrowsAsync<HsmRefusedException>(() => cluster.AdmitAsync(joining, new WireAdminWord("admin", "a wrong password"u8.ToArray(), null)));
        await cluster.JoinAsync(joining, new WireAdminWord("admin", TestCluster.AdminPassword, null));
        await joining.Process!.WaitForAsync(joining.State, description => description.State == (ulong)HsmState.Active);
    }

    [Fact]
    public async Task An_HSM_of_another_ceremony_is_refused()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        using var stranger = new TestAuthority("owner root");
        var joining = await cluster.MakeAsync(stranger);
        Assert.Contains(
            "was not certified",
            (await Assert.ThrowsAsync<HsmRefusedException>(() => cluster.AdmitAsync(joining))).Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Interrupted_join_resumes_and_does_not_affect_other_HSMs()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        var joining = await cluster.MakeAsync();
        await cluster.AdmitAsync(joining);
        await cluster.StopAsync(joining);
        await using (var user = await cluster.UserAsync(cluster.Nodes[0]))
        {
            await using var session = await user.OpenSessionAsync(readWrite: true, Cancel);
            await session.CreateObjectAsync(Secret, Cancel);
        }

        await cluster.StartAsync(joining, HsmState.Blank);
        await cluster.JoinAsync(joining);
        await using var there = await cluster.UserAsync(joining);
        await using var its = await there.OpenSessionAsync(readWrite: false, Cancel);
        Assert.Single(await its.FindAsync([], Cancel));
    }

    [Fact]
    public async Task Erased_HSM_decrypts_nothing_and_cannot_rejoin()
    {
        await using var cluster = await TestCluster.StartAsync(2);
        var leaving = cluster.Nodes[1];
        await using var remaining = cluster.Nodes[0].Control();
        ReadOnlyMemory<byte> receipt;
        await using (var control = leaving.Control())
        {
            receipt = await control.EraseAsync(leaving.Hsm, Cancel);
        }

        Assert.False(File.Exists(Path.Combine(leaving.State, "root.key")));
        var forged = receipt.ToArray();
        forged[^1] ^= 1;
        await Assert.ThrowsAsync<HsmRefusedException>(() =>
            remaining.WithdrawHsmAsync(leaving.Hsm, forged, [new("admin", TestCluster.AdminPassword, null)], Cancel)
        );
        Assert.Equal(2UL, await remaining.WithdrawHsmAsync(leaving.Hsm, receipt, [new("admin", TestCluster.AdminPassword, null)], Cancel));
        Assert.Equal(2UL, await remaining.WithdrawHsmAsync(leaving.Hsm, receipt, [], Cancel)); // the answer to the first request may have been lost
        await using var user = await cluster.UserAsync(cluster.Nodes[0]);
        Assert.Single((await user.CallAsync<ListHsmsRequest, ListHsmsReply>(new(), Cancel)).Hsms);
    }

    [Fact]
    public async Task HSM_stays_in_the_cluster_when_it_cannot_write_its_erasure_receipt()
    {
        await using var cluster = await TestCluster.StartAsync(2);
        var (first, second) = (cluster.Nodes[0], cluster.Nodes[1]);
        Directory.CreateDirectory(Path.Combine(second.State, "erasing.receipt.new")); // in the way of the file
        await using (var control = second.Control())
        {
            var refused = await Assert.ThrowsAsync<HsmRefusedException>(() => control.EraseAsync(second.Hsm, Cancel));
            Assert.Contains("Nothing was erased, and this HSM serves as before", refused.Message, StringComparison.Ordinal);
        }

        // Another HSM may only leave if this one stays.
        await using (var control = first.Control())
        {
            await control.EraseAsync(first.Hsm, Cancel);
        }

        await using var user = await cluster.UserAsync(second);
    }

    [Fact]
    public async Task Interrupted_erasure_is_completed_at_the_next_start()
    {
        await using var cluster = await TestCluster.StartAsync(2);
        var leaving = cluster.Nodes[1];
        var root = Path.Combine(leaving.State, "root.key");
        var key = File.ReadAllBytes(root);
        ReadOnlyMemory<byte> receipt;
        await using (var control = leaving.Control())
        {
            receipt = await control.EraseAsync(leaving.Hsm, Cancel);
        }

        // As if the process had been killed when it had signed the receipt and destroyed nothing.
        await cluster.StopAsync(leaving);
        File.Move(Path.Combine(leaving.State, "erased.receipt"), Path.Combine(leaving.State, "erasing.receipt"));
        File.WriteAllBytes(root, key);
        File.SetUnixFileMode(root, UnixFileMode.UserRead | UnixFileMode.UserWrite);

        Assert.Contains("was erased", await cluster.StartAsync(leaving, HsmState.Failed), StringComparison.Ordinal);
        Assert.False(File.Exists(root));
        Assert.Equal(receipt.ToArray(), File.ReadAllBytes(Path.Combine(leaving.State, "erased.receipt")));
    }

    [Fact]
    public async Task Erased_HSM_leaves_without_approval_when_auto_join_is_on()
    {
        await using var cluster = await TestCluster.StartAsync(2);
        var leaving = cluster.Nodes[1];
        await using var remaining = cluster.Nodes[0].Control();
        await Assert.ThrowsAsync<HsmRefusedException>(() => remaining.WithdrawHsmAsync(leaving.Hsm, null, [], Cancel));
        await using var control = leaving.Control();
        var receipt = await control.EraseAsync(leaving.Hsm, Cancel);
        await using var admin = await cluster.AdminAsync(cluster.Nodes[0]);
        await admin.ChangeSettingsAsync([new WireSetting("auto-join", "off")], Cancel);
        await Assert.ThrowsAsync<HsmRefusedException>(() => remaining.WithdrawHsmAsync(leaving.Hsm, receipt, [], Cancel));
        await admin.ChangeSettingsAsync([new WireSetting("auto-join", "on")], Cancel);
        Assert.Equal(2UL, await remaining.WithdrawHsmAsync(leaving.Hsm, receipt, [], Cancel));
    }

    [Fact]
    public async Task New_epoch_key_reaches_an_HSM_that_was_offline_but_not_a_lost_HSM()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var (member, away, lost) = (cluster.Nodes[0], cluster.Nodes[1], cluster.Nodes[2]);
        var known = await RequestNextKeyAsync();
        await cluster.StopAsync(away);
        await cluster.StopAsync(lost);
        await using (var control = member.Control())
        {
            Assert.Equal(2UL, await control.WithdrawHsmAsync(lost.Hsm, null, [new("admin", TestCluster.AdminPassword, null)], Cancel));
        }

        Assert.NotEqual(known, await RequestNextKeyAsync());

        await using (var user = await cluster.UserAsync(member))
        {
            await using var session = await user.OpenSessionAsync(readWrite: true, Cancel);
            await session.CreateObjectAsync(Secret, Cancel);
        }

        await cluster.StartAsync(away);
        await using (var user = await cluster.UserAsync(away))
        {
            await using var session = await user.OpenSessionAsync(readWrite: false, Cancel);
            Assert.Single(await session.FindAsync([], Cancel));
        }

        lost.Process = await HsmProcess.RunAsync(lost.State);
        var description = await lost.Process.WaitForAsync(lost.State, description => description.State == (ulong)HsmState.Failed);
        Assert.Contains("was taken out of", description.Cause, StringComparison.Ordinal);
        Assert.Contains(
            "can't join again",
            (await Assert.ThrowsAsync<HsmRefusedException>(() => AdmitAgainAsync(cluster, lost))).Message,
            StringComparison.Ordinal
        );

        async Task<string> RequestNextKeyAsync()
        {
            await using var admin = await cluster.AdminAsync(member);
            return (await admin.CallAsync<RequestNextKeyRequest, RequestNextKeyReply>(new(), Cancel)).KeySha256;
        }
    }

    // The same hardware identity in a state directory that has no record of the cluster.
    private static async Task<ReadOnlyMemory<byte>> AdmitAgainAsync(TestCluster cluster, TestCluster.Node lost)
    {
        await cluster.StopAsync(lost);
        foreach (var file in (string[])["cluster.sealed", "cluster.crt", "customerCA.crt", "anchor"])
        {
            File.Delete(Path.Combine(lost.State, file));
        }

        await cluster.StartAsync(lost, HsmState.Blank);
        return await cluster.AdmitAsync(lost);
    }

    [Fact]
    public async Task New_certificate_and_key_reach_all_HSMs_including_those_that_were_down()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        await cluster.StopAsync(cluster.Nodes[2]);
        using var other = new TestAuthority("the customer's new CA");
        RequestNextKeyReply next;
        await using (var admin = await cluster.AdminAsync(cluster.Nodes[1]))
        {
            next = await admin.CallAsync<RequestNextKeyRequest, RequestNextKeyReply>(new(), Cancel);
        }

        await using (var admin = await cluster.AdminAsync(cluster.Nodes[0]))
        {
            Assert.Equal(next.KeySha256, (await admin.CallAsync<RequestNextKeyRequest, RequestNextKeyReply>(new(), Cancel)).KeySha256);
            await admin.CallAsync<InstallCertificateRequest, InstallCertificateReply>(new(other.Sign(next.Csr), other.Pem), Cancel);
        }

        // One HSM was down, and one restarts with the files that it has written meanwhile.
        await cluster.StartAsync(cluster.Nodes[2]);
        await cluster.StopAsync(cluster.Nodes[1]);
        await cluster.StartAsync(cluster.Nodes[1]);
        foreach (var node in cluster.Nodes)
        {
            await using var client = new HsmClient(
                new HsmClientOptions
                {
                    ClusterId = TestCluster.Id,
                    Hsms = [node.EndPoint],
                    FollowCluster = false,
                    Trust = TestHsm.Trust(other, next.KeySha256),
                    ReachWithin = TimeSpan.FromSeconds(60),
                }
            );
            await Waiting.UntilAsync(() => PresentsAsync(client), $"{node.Hsm} presents the new certificate");
        }

        static async Task<bool> PresentsAsync(HsmClient client)
        {
            try
            {
                await client.ListUsersAsync(Cancel);
                return true;
            }
            catch (HsmNotTrustedException)
            {
                return false;
            }
        }
    }

    [Fact]
    public async Task One_admin_accepts_a_rolled_back_store_for_all_HSMs()
    {
        await using var cluster = await TestCluster.StartAsync(2);
        foreach (var node in cluster.Nodes)
        {
            await cluster.StopAsync(node);
        }

        var yesterday = File.ReadAllBytes(cluster.Store);
        var wal = File.Exists(cluster.Store + "-wal") ? File.ReadAllBytes(cluster.Store + "-wal") : [];
        await cluster.StartAsync(cluster.Nodes[0]);
        await using (var user = await cluster.UserAsync(cluster.Nodes[0]))
        {
            await using var session = await user.OpenSessionAsync(readWrite: true, Cancel);
            await session.CreateObjectAsync(Secret, Cancel);
        }

        await cluster.StartAsync(cluster.Nodes[1]);
        foreach (var node in cluster.Nodes)
        {
            await cluster.StopAsync(node);
        }

        File.WriteAllBytes(cluster.Store, yesterday);
        File.WriteAllBytes(cluster.Store + "-wal", wal);
        await cluster.StartAsync(cluster.Nodes[0], HsmState.Unaccepted);
        await cluster.StartAsync(cluster.Nodes[1], HsmState.Unaccepted);
        await using (var control = cluster.Nodes[0].Control())
        {
            var accepted = await control.AcceptStoreAsync([new("admin", TestCluster.AdminPassword, null)], Cancel);
            Assert.Equal(2UL, accepted.NewEpoch);
        }

        await cluster.Nodes[1].Process!.WaitForAsync(cluster.Nodes[1].State, description => description.State == (ulong)HsmState.Active);
        await using var there = await cluster.UserAsync(cluster.Nodes[1]);
        await using var its = await there.OpenSessionAsync(readWrite: false, Cancel);
        Assert.Empty(await its.FindAsync([], Cancel));
    }
}
