using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Quorum;
using Strongroom.Hsm.Settings;
using Strongroom.Hsm.Users;

namespace Strongroom.Hsm.Tests.Authorization;

// The second check, in the commit of the change. MandateTests shows that each operation makes it.
public sealed partial class QuorumGateTests
{
    [Fact]
    public void Commit_is_refused_when_the_login_or_the_approvals_are_no_longer_valid()
    {
        (Action<PolicyWorld> Meanwhile, Cause? Expected)[] table =
        [
            (_ => { }, null),
            (world => world.Change("admin", user => user with { Generation = user.Generation + 1 }), Refusals.LoginEnded),
            (world => world.Change("admin2", user => user with { Approves = false }), Refusals.QuorumNeeded),
            (world => world.Quorum = TwoAdmins with { Cluster = 3 }, Refusals.QuorumNeeded),
            (world => world.Settings = ClusterSettings.Default with { NamedApprovals = true }, Refusals.QuorumNeeded),
        ];
        foreach ((Action<PolicyWorld> meanwhile, Cause? expected) in table)
        {
            using var world = new PolicyWorld { Quorum = TwoAdmins };
            ApproveAsAdmins(world);
            Mandate mandate = world.Gate.Admit(world["admin"], Permission.ChangeSettings).Value;
            meanwhile(world);
            Assert.Equal(expected, mandate.FindRefusal(new RecordingView()));
        }
    }

    [Fact]
    public void Commit_is_refused_when_approvals_were_turned_on_meanwhile()
    {
        using var world = new PolicyWorld();
        Mandate mandate = world.Gate.Admit(world["admin"], Permission.ChangeSettings).Value;
        world.Quorum = TwoAdmins;
        Assert.Equal(Refusals.QuorumNeeded, mandate.FindRefusal(new RecordingView()));
    }

    [Fact]
    public void Commit_of_a_key_needs_its_current_approvals_unless_its_record_is_deleted()
    {
        using var world = new PolicyWorld();
        HsmObject key = world.AddKey(ObjectClass.SecretKey, ObjectFlags.Sign);
        Mandate mandate = world.Gate.Admit(world["owner"], world["owner"].Login!, key).Value;
        world.Put(key with { ManageQuorum = 2 });
        Assert.Equal(Refusals.QuorumNeeded, mandate.FindRefusal(new RecordingView()));

        // The change itself then reports that the key is unknown.
        Assert.Null(mandate.FindRefusal(new RecordingView(deleted: ObjectRecord.PathOf(key.Handle))));
    }

    [Fact]
    public void Commit_depends_on_the_settings_only_if_its_operation_can_need_approvals()
    {
        using var world = new PolicyWorld();
        string admin = UserRecord.PathOf(Role.Admin, "admin");
        Assert.Equal([admin], DependenciesOf(Permission.SetQuorumTimeouts));
        Assert.Equal([admin, QuorumRecord.Path, ClusterSettings.Path], DependenciesOf(Permission.ChangeSettings));

        List<string> DependenciesOf(Permission permission)
        {
            var view = new RecordingView();
            Assert.Null(world.Gate.Admit(world["admin"], permission).Value.FindRefusal(view));
            return view.Paths;
        }
    }

    [Fact]
    public void Locked_user_cannot_commit_a_new_password()
    {
        using var world = new PolicyWorld();
        Mandate mandate = world.Gate.Admit(world["owner"], Permission.ChangeOwnPassword).Value;
        Assert.Null(mandate.FindRefusal(new RecordingView()));
        world.Change("owner", user => user with { Locked = true });
        Assert.Equal(Refusals.UserLocked, mandate.FindRefusal(new RecordingView()));
    }
}
