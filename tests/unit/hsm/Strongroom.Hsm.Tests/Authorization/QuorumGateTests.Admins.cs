using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Quorum;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Settings;
using Strongroom.Hsm.Tests.Cluster;
using Strongroom.Hsm.Tests.Quorum;
using Strongroom.Hsm.Users;

namespace Strongroom.Hsm.Tests.Authorization;

// The admins' services, and the setting named-approvals.
public sealed partial class QuorumGateTests
{
    private static readonly QuorumSettings TwoAdmins = QuorumSettings.Initial with { User = 2, Quorum = 2, Cluster = 2 };

    [Fact]
    public void Operation_on_the_cluster_needs_the_approvals_of_the_cluster_service()
    {
        using var world = new PolicyWorld();
        Permission[] permissions = [Permission.ZeroizeHsm, Permission.ManageKmsServers, Permission.Replicate];
        world.Quorum = TwoAdmins with { Cluster = 1 };
        Assert.All(permissions, permission => Assert.Null(world.Gate.Admit(world["admin"], permission).Cause));
        world.Quorum = QuorumSettings.Initial with { Cluster = 2 };
        Assert.All(permissions, permission => Assert.Equal(Refusals.QuorumNeeded, world.Gate.Admit(world["admin"], permission).Cause));
    }

    [Theory]
    [InlineData(null, false)]
    [InlineData(ApprovedOperation.EnrolKmsServer, false)] // It names no public key.
    [InlineData(ApprovedOperation.WithdrawKmsServer, true)]
    public void Named_approvals_accept_only_tokens_that_name_the_whole_operation(ApprovedOperation? operation, bool isAccepted)
    {
        using var world = new PolicyWorld { Quorum = TwoAdmins };
        NamedOperation? named = operation is null ? null : new NamedOperation(operation.Value, "kms", Role.None);
        ApproveAsAdmins(world, named);
        world.Settings = ClusterSettings.Default with { NamedApprovals = true };
        Assert.Equal(isAccepted ? null : Refusals.QuorumNeeded, world.Gate.Admit(world["admin"], Permission.ManageKmsServers, named).Cause);
        Assert.Equal(isAccepted ? null : Refusals.UnnamedToken, world.Gate.GenerateToken(world["admin2"], QuorumService.Cluster, null, named).Cause);
    }

    [Fact]
    public void Named_approvals_accept_the_tokens_of_keys()
    {
        using var world = new PolicyWorld { Settings = ClusterSettings.Default with { NamedApprovals = true } };
        HsmObject key = Key(world);
        Assert.Null(Approve(world, Register(world, "owner", "shared"), key, "owner", "shared"));
        Assert.True(Use(world, key));
    }

    [Fact]
    public async Task Operation_on_a_wrong_user_is_refused_with_the_reason()
    {
        using var world = new PolicyWorld { Quorum = TwoAdmins };
        (Permission Permission, ApprovedOperation Operation, string Name, Cause Fault)[] table =
        [
            (Permission.CreateUsers, ApprovedOperation.CreateUser, "name:password", UserNames.Normalize("name:password").Cause!),
            (Permission.CreateUsers, ApprovedOperation.CreateUser, "owner", Refusals.UserExists),
            (Permission.DeleteUsers, ApprovedOperation.DeleteUser, "stranger", Refusals.UserUnknown),
        ];
        foreach ((Permission permission, ApprovedOperation operation, string name, Cause fault) in table)
        {
            var named = NamedOperation.OnUser(operation, name, Role.CryptoUser);
            Assert.Equal(AdminRefusals.NotRequested(fault), (await world.Gate.AdmitAsync(world["admin"], permission, named, null)).Cause);
        }
    }

    // The gate reads the login twice. A request must not be opened in the name of the first one if only the second one is an admin's.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task No_request_is_opened_when_an_admin_logs_in_during_the_check(bool isReplication)
    {
        using var world = new PolicyWorld { Quorum = TwoAdmins };
        CallingInstance caller = world["owner"];
        Login admin = world["admin"].Login!;
        world.Change("owner", user => user with { Generation = user.Generation + 1 });
        world.AfterLoginEnded = () => Logins.TryLogIn(caller, admin);

        Outcome<Mandate> admitted = isReplication
            ? await world.Gate.AdmitOrRequestAsync(caller, Permission.Replicate, "send a key", isFinal: true, TestHsm.Cancel)
            : await world.Gate.AdmitAsync(caller, Permission.ChangeSettings, null, "change a setting");

        Assert.Equal(Refusals.QuorumNeeded, admitted.Cause);
    }

    // Gives "admin" an approved token of the cluster service.
    private static void ApproveAsAdmins(PolicyWorld world, NamedOperation? operation = null)
    {
        Dictionary<string, TestSigner> signers = Register(world, "admin", "admin2");
        ReadOnlyMemory<byte> token = world.Gate.GenerateToken(world["admin"], QuorumService.Cluster, null, operation).Value;
        ApprovalSignature[] signatures = [.. signers.Select(one => new ApprovalSignature(one.Key, Role.Admin, one.Value.Approve(token)))];
        Assert.Null(world.Gate.Approve(world["admin"], token, signatures).Cause);
    }
}
