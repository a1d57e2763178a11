using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Quorum;
using Strongroom.Hsm.Settings;
using Strongroom.Hsm.Tests.Quorum;

namespace Strongroom.Hsm.Tests.Authorization;

/// <summary>The users whose approvals count for a key. This is checked when approvals are submitted and again when an operation uses them.</summary>
public sealed partial class QuorumGateTests
{
    [Fact]
    public void Only_the_keys_owner_and_users_it_is_shared_with_can_approve()
    {
        using var world = new PolicyWorld();
        Dictionary<string, TestSigner> signers = Register(world, "admin", "owner", "shared", "other");
        HsmObject key = Key(world);
        Assert.Null(Approve(world, signers, key, "owner", "shared"));
        Assert.Equal(Refusals.TooFewApprovals, Approve(world, signers, key, "owner"));
        Assert.Equal(Refusals.ApproverWrong, Approve(world, signers, key, "owner", "other"));
        Assert.Equal(Refusals.ApproverWrong, Approve(world, signers, key, "owner", "admin"));
        Assert.Equal(Refusals.ApprovalWrong, Approve(world, new(signers) { ["shared"] = signers["other"] }, key, "owner", "shared"));

        // A user who registered a key for multi-factor logins only can't approve.
        world.Change("shared", user => user with { Approves = false, MultiFactor = true });
        Assert.Equal(Refusals.ApproverWrong, Approve(world, signers, key, "owner", "shared"));
    }

    [Fact]
    public void Approval_does_not_count_when_the_approver_lost_the_share_or_changed_the_key()
    {
        using var world = new PolicyWorld();
        foreach (
            Action<HsmObject> loss in (Action<HsmObject>[])
                [
                    key => world.Put(key with { SharedWith = [] }),
                    _ => world.Change("shared", user => user with { Approves = false }),
                    _ => world.Change("shared", user => user with { TokenKey = new TestSigner(TestSigner.P256).PublicKey }),
                ]
        )
        {
            Dictionary<string, TestSigner> signers = Register(world, "owner", "shared");
            HsmObject key = Key(world);
            Assert.Null(Approve(world, signers, key, "owner", "shared"));
            Assert.True(Use(world, key));
            Assert.Null(Approve(world, signers, key, "owner", "shared"));
            loss(key);
            Assert.False(Use(world, key));
        }
    }

    [Fact]
    public void Token_needs_a_login_a_role_and_a_key_with_approvals()
    {
        using var world = new PolicyWorld();
        HsmObject key = Key(world);
        Assert.Equal(Refusals.NotLoggedIn, world.Gate.GenerateToken(world["nobody"], QuorumService.KeyUsage, key).Cause);
        Assert.Equal(Refusals.RoleMayNot, world.Gate.GenerateToken(world["admin"], QuorumService.KeyUsage, key).Cause);
        Assert.Equal(Refusals.RoleMayNot, world.Gate.GenerateToken(world["owner"], QuorumService.User, null).Cause);
        Assert.Equal(Refusals.QuorumOff, world.Gate.GenerateToken(world["owner"], QuorumService.KeyManagement, key with { UseQuorum = 0 }).Cause);
        Assert.Equal(Refusals.NotLoggedIn, world.Gate.Approve(world["nobody"], default, []).Cause);
        ReadOnlyMemory<byte> token = world.Gate.GenerateToken(world["owner"], QuorumService.KeyUsage, key).Value;
        Assert.Equal(Refusals.QuorumTokenUnknown, world.Gate.Approve(world["shared"], token, []).Cause);
        world.Destroy(key);
        Assert.Equal(Refusals.KeyUnknown, world.Gate.Approve(world["owner"], token, []).Cause);
    }

    [Theory]
    [InlineData(0, 2, true)]
    [InlineData(2, 0, true)]
    [InlineData(2, 3, false)]
    [InlineData(3, 2, false)]
    public void Export_and_change_need_the_higher_quorum_value(int manage, int use, bool areTwoEnough)
    {
        using var world = new PolicyWorld();
        Dictionary<string, TestSigner> signers = Register(world, "owner", "shared");
        HsmObject key = world.Put(world.AddKey(ObjectClass.PrivateKey, ObjectFlags.Extractable) with { ManageQuorum = manage, UseQuorum = use });
        Assert.Equal(Refusals.QuorumNeeded, world.Ring.LeaseForExport(key.Handle, world.AddKey(ObjectClass.SecretKey, ObjectFlags.Wrap), world["owner"]).Cause);
        Assert.Equal(Refusals.QuorumNeeded, world.Ring.AdmitChange(key, world["owner"]).Cause);

        ReadOnlyMemory<byte> token = world.Gate.GenerateToken(world["owner"], QuorumService.KeyManagement, key).Value;
        world.Gate.Approve(world["owner"], token, [.. signers.Select(one => new ApprovalSignature(one.Key, Role.CryptoUser, one.Value.Approve(token)))]);
        Assert.Equal(areTwoEnough, world.Ring.AdmitChange(key, world["owner"]).IsOk);
    }

    private static HsmObject Key(PolicyWorld world) => world.Put(world.AddKey(ObjectClass.SecretKey, ObjectFlags.Sign) with { UseQuorum = 2 });

    private static Dictionary<string, TestSigner> Register(PolicyWorld world, params string[] names)
    {
        var signers = names.ToDictionary(name => name, _ => new TestSigner(TestSigner.P256));
        foreach ((string name, TestSigner signer) in signers)
        {
            world.Change(name, user => user with { TokenKey = signer.PublicKey, Approves = true, MultiFactor = false });
        }

        return signers;
    }

    private static Cause? Approve(PolicyWorld world, Dictionary<string, TestSigner> signers, HsmObject key, params string[] names)
    {
        ReadOnlyMemory<byte> token = world.Gate.GenerateToken(world["owner"], QuorumService.KeyUsage, key).Value;
        return world
            .Gate.Approve(world["owner"], token, [.. names.Select(name => new ApprovalSignature(name, world[name].Login!.Role, signers[name].Approve(token)))])
            .Cause;
    }

    private static bool Use(PolicyWorld world, HsmObject key)
    {
        Outcome<Hsm.Authorization.KeyLease> lease = world.Ring.Use(key.Handle, Hsm.Mechanisms.Use.Sign, world["owner"], 1);
        if (lease.IsOk)
        {
            lease.Value.Dispose();
        }

        return lease.IsOk;
    }
}
