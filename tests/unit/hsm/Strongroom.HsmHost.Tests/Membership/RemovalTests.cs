using System.Text;
using Strongroom.Client;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Membership;

/// <summary>However many removals run at once, one HSM keeps the cluster's keys.</summary>
[SystemTest(Needs.Processes)]
public sealed class RemovalTests
{
    private static readonly WireAdminWord[] Admin = [new("admin", TestCluster.AdminPassword, null)];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Receipt_is_refused_when_the_machine_was_marked_as_stolen_meanwhile()
    {
        await using var cluster = await TestCluster.StartAsync(2);
        var hsm = cluster.Nodes[1].Hsm;
        await using var staying = cluster.Nodes[0].Control();
        await using var leaving = cluster.Nodes[1].Control();
        var receipt = await leaving.EraseAsync(hsm, Cancel);
        var machine = $$"""{"name":"b","zone":"b","address":"","certificate":"","store":"etcd","stage":"Member","is_stolen":true,"hsms":["{{hsm}}"]}""";
        var version = (await staying.ReadSharedRecordsAsync(0, "", Cancel)).Version;
        Assert.NotEqual(0UL, await staying.WriteSharedRecordAsync(version, new("machines/b", Encoding.UTF8.GetBytes(machine)), Cancel));

        var refusal = await Assert.ThrowsAsync<HsmRefusedException>(() => staying.WithdrawHsmAsync(hsm, receipt, Admin, Cancel));

        Assert.Contains("marked as stolen", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(2UL, await staying.WithdrawHsmAsync(hsm, null, Admin, Cancel));
    }

    [Fact]
    public async Task Two_removals_at_once_leave_one_HSM_that_serves()
    {
        await using var cluster = await TestCluster.StartAsync(2);
        var (one, other) = (cluster.Nodes[0], cluster.Nodes[1]);
        var released = await Task.WhenAll(
            TryAsync(one, control => control.ReleaseHsmAsync(other.Hsm, Admin, Cancel)),
            TryAsync(other, control => control.ReleaseHsmAsync(one.Hsm, Admin, Cancel))
        );
        Assert.Contains(null, released);

        var erased = await Task.WhenAll(
            TryAsync(one, control => control.EraseAsync(one.Hsm, Cancel)),
            TryAsync(other, control => control.EraseAsync(other.Hsm, Cancel))
        );
        var refusal = Assert.Single(erased, refusal => refusal is not null);
        Assert.Equal((ulong)Status.LastHsm, refusal!.Rv);
        var (staying, leaving) = erased[0] is null ? (other, one) : (one, other);
        await using var user = await cluster.UserAsync(staying);
        await using var control = staying.Control();
        Assert.Equal(
            2UL,
            await control.WithdrawHsmAsync(leaving.Hsm, await File.ReadAllBytesAsync(Path.Combine(leaving.State, "erased.receipt"), Cancel), Admin, Cancel)
        );
        Assert.Equal((ulong)Status.LastHsm, (await Assert.ThrowsAsync<HsmRefusedException>(() => control.EraseAsync(staying.Hsm, Cancel))).Rv);
        Assert.Single((await user.CallAsync<ListHsmsRequest, ListHsmsReply>(new(), Cancel)).Hsms);
        await user.LogoutAsync(Cancel);
        await user.LoginAsync(UserType.So, "admin", "adminpassword"u8.ToArray(), Cancel);
        Assert.Equal(leaving.Hsm, Assert.Single((await user.CallAsync<ListFormerHsmsRequest, ListFormerHsmsReply>(new(""), Cancel)).Hsms).Hsm);
    }

    [Fact]
    public async Task Admitted_HSM_stays_blank_and_is_admitted_again_when_a_removal_has_begun_an_epoch()
    {
        await using var cluster = await TestCluster.StartAsync(2);
        var joining = await cluster.MakeAsync();
        var admission = await cluster.AdmitAsync(joining);
        await using (var leaving = cluster.Nodes[1].Control())
        await using (var staying = cluster.Nodes[0].Control())
        {
            await staying.WithdrawHsmAsync(cluster.Nodes[1].Hsm, await leaving.EraseAsync(cluster.Nodes[1].Hsm, Cancel), Admin, Cancel);
        }

        Assert.Contains("Admit it again", (await TryAsync(joining, control => control.JoinAsync(admission, Cancel)))!.Cause, StringComparison.Ordinal);
        await cluster.JoinAsync(joining);
        await using var user = await cluster.UserAsync(joining);
    }

    [Fact]
    public async Task HSM_keeps_its_keys_while_no_other_HSM_answers_and_then_removes_the_lost_one()
    {
        await using var cluster = await TestCluster.StartAsync(2);
        var (staying, lost) = (cluster.Nodes[0], cluster.Nodes[1]);
        await using (var control = lost.Control())
        {
            await control.ReleaseHsmAsync(staying.Hsm, Admin, Cancel);
        }

        await cluster.StopAsync(lost);
        await using var remaining = staying.Control();
        var refusal = await Assert.ThrowsAsync<HsmRefusedException>(() => remaining.EraseAsync(staying.Hsm, Cancel));
        Assert.Equal((ulong)Status.LastHsm, refusal.Rv);
        Assert.Contains("nothing was erased", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(2UL, await remaining.WithdrawHsmAsync(lost.Hsm, null, Admin, Cancel));
        await using var user = await cluster.UserAsync(staying);
    }

    [Fact]
    public async Task Admitted_HSM_does_not_count_as_a_key_holder_until_it_has_joined()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        await cluster.AdmitAsync(await cluster.MakeAsync());
        await using var control = cluster.Nodes[0].Control();
        Assert.Equal((ulong)Status.LastHsm, (await Assert.ThrowsAsync<HsmRefusedException>(() => control.EraseAsync(cluster.Nodes[0].Hsm, Cancel))).Rv);
        await using var user = await cluster.UserAsync(cluster.Nodes[0]);
    }

    [Fact]
    public async Task Removing_an_HSM_needs_the_approval_of_admins()
    {
        await using var cluster = await TestCluster.StartAsync(2);
        await using (var admin = await cluster.AdminAsync(cluster.Nodes[0]))
        {
            await admin.ChangeSettingsAsync([new WireSetting("auto-join", "off")], Cancel);
        }

        await using var control = cluster.Nodes[0].Control();
        Assert.Contains(
            "different admin",
            (await Assert.ThrowsAsync<HsmRefusedException>(() => control.ReleaseHsmAsync(cluster.Nodes[1].Hsm, [], Cancel))).Message,
            StringComparison.Ordinal
        );
        await Assert.ThrowsAsync<HsmRefusedException>(() =>
            control.ReleaseHsmAsync(cluster.Nodes[1].Hsm, [new("admin", "a wrong password"u8.ToArray(), null)], Cancel)
        );
        await control.ReleaseHsmAsync(cluster.Nodes[1].Hsm, Admin, Cancel);
        await control.ReleaseHsmAsync(cluster.Nodes[1].Hsm, Admin, Cancel);
    }

    [Fact]
    public async Task Returning_HSM_trusts_a_new_HSM_whose_sponsor_has_left_the_cluster()
    {
        await using var cluster = await TestCluster.StartAsync(2);
        var (sponsor, away) = (cluster.Nodes[0], cluster.Nodes[1]);
        await cluster.StopAsync(away);
        var admitted = await cluster.MakeAsync();
        await cluster.JoinAsync(admitted);
        await cluster.StopAsync(sponsor);
        await using (var control = admitted.Control())
        {
            Assert.Equal(2UL, await control.WithdrawHsmAsync(sponsor.Hsm, null, Admin, Cancel));
        }

        await cluster.StartAsync(away);
        await using var user = await cluster.UserAsync(away);
    }

    [Fact]
    public async Task HSM_cannot_apply_with_the_id_of_another_HSM()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        var other = await cluster.MakeAsync(certifiedAs: "hsm-aaaaaaaaaaa");
        Assert.Contains(
            "its hardware certificate is for",
            (await Assert.ThrowsAsync<HsmRefusedException>(() => cluster.AdmitAsync(other))).Message,
            StringComparison.Ordinal
        );
    }

    private static async Task<HsmRefusedException?> TryAsync(TestCluster.Node node, Func<ControlClient, Task> step)
    {
        await using var control = node.Control();
        try
        {
            await step(control);
            return null;
        }
        catch (HsmRefusedException refusal)
        {
            return refusal;
        }
    }
}
