using System.Formats.Cbor;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Quorum;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Settings;
using Strongroom.Hsm.Tests.Authorization;

namespace Strongroom.Hsm.Tests.Quorum;

/// <summary>What happens to an approval token while an operation uses it, and afterwards.</summary>
public sealed class QuorumTokensTests
{
    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(10);

    [Fact]
    public void Token_in_use_is_unavailable_until_its_operation_is_refused()
    {
        using var world = new PolicyWorld();
        Issue(world);
        TakenApproval approval = Take(world)!;
        Assert.Null(Take(world));
        approval.End(Refusals.UserExists);
        Assert.NotNull(Take(world));
        Assert.Null(Take(world));
    }

    [Fact]
    public void Token_is_used_up_when_its_operation_was_done_or_may_have_been_done()
    {
        using var world = new PolicyWorld();
        foreach (Cause? cause in (Cause?[])[null, Refusals.CommitUnknown])
        {
            Issue(world);
            Take(world)!.End(cause);
            Assert.Null(Take(world));
            Assert.Empty(world.Tokens.List());
        }
    }

    [Fact]
    public void Token_that_was_deleted_while_in_use_is_not_restored()
    {
        using var world = new PolicyWorld();
        Issue(world);
        TakenApproval approval = Take(world)!;
        world.Tokens.Delete(null);
        approval.End(Refusals.UserExists);
        Assert.Empty(world.Tokens.List());
    }

    [Fact]
    public void Token_allows_five_attempts()
    {
        using var world = new PolicyWorld();
        Issue(world);
        for (int i = 0; i < QuorumTokens.MaxTries; i++)
        {
            Take(world)!.End(Refusals.UserExists);
        }

        Assert.Equal(5, QuorumTokens.MaxTries);
        Assert.Null(Take(world));
    }

    [Fact]
    public void Token_is_accepted_only_when_approved_and_unexpired_for_its_service_key_and_login()
    {
        using var world = new PolicyWorld();
        (CallingInstance owner, CallingInstance shared, ObjectHandle key) = (world["owner"], world["shared"], new ObjectHandle(1));
        QuorumToken token = world.Tokens.Issue(owner, owner.Login!, QuorumService.KeyUsage, key, Lifetime).Value;
        world.Tokens.SetSigners(token, [(new UserId(3), default)], isEnough: false, Lifetime);
        Assert.False(Take(owner, owner.Login, QuorumService.KeyUsage, key, isGood: true));
        world.Tokens.SetSigners(token, [(new UserId(3), default)], isEnough: true, Lifetime);
        Assert.False(Take(owner, owner.Login, QuorumService.KeyUsage, key, isGood: false));
        Assert.False(Take(owner, owner.Login, QuorumService.KeyManagement, key, isGood: true));
        Assert.False(Take(owner, owner.Login, QuorumService.KeyUsage, new ObjectHandle(2), isGood: true));
        Assert.False(Take(shared, owner.Login, QuorumService.KeyUsage, key, isGood: true));
        Assert.False(Take(owner, shared.Login, QuorumService.KeyUsage, key, isGood: true));
        Assert.False(Take(owner, null, QuorumService.KeyUsage, key, isGood: true));
        Assert.NotNull(world.Tokens.Find(owner, owner.Login!, token.ApprovalData));
        Assert.Null(world.Tokens.Find(shared, owner.Login!, token.ApprovalData));
        Assert.Null(world.Tokens.Find(owner, shared.Login!, token.ApprovalData));
        Assert.True(Take(owner, owner.Login, QuorumService.KeyUsage, key, isGood: true));

        bool Take(CallingInstance caller, Login? login, QuorumService service, ObjectHandle handle, bool isGood) =>
            world.Tokens.TryTake(caller, login, service, handle, _ => isGood, judgeOnly: false, out TakenApproval? _);
    }

    [Fact]
    public void Token_that_names_an_operation_is_accepted_only_for_that_operation()
    {
        using var world = new PolicyWorld();
        CallingInstance admin = world["admin"];
        var named = new NamedOperation(ApprovedOperation.DeleteUser, "owner", Role.CryptoUser);
        world.Tokens.SetSigners(
            world.Tokens.Issue(admin, admin.Login!, QuorumService.User, ObjectHandle.None, Lifetime, named).Value,
            [],
            isEnough: true,
            Lifetime
        );
        Assert.False(Accepts(null));
        Assert.False(Accepts(named with { Operation = ApprovedOperation.ChangePassword }));
        Assert.False(Accepts(named with { Target = "other" }));
        Assert.False(Accepts(named with { Role = Role.Admin }));
        Assert.True(Accepts(named));

        bool Accepts(NamedOperation? operation) =>
            world.Tokens.TryTake(admin, admin.Login, QuorumService.User, ObjectHandle.None, _ => true, judgeOnly: true, out TakenApproval? _, operation);
    }

    [Fact]
    public void Approval_data_ends_with_the_named_operation()
    {
        using var world = new PolicyWorld();
        var named = new NamedOperation(ApprovedOperation.DeleteUser, "owner", Role.CryptoUser);
        QuorumToken token = world.Tokens.Issue(world["admin"], world["admin"].Login!, QuorumService.User, ObjectHandle.None, Lifetime, named).Value;
        var reader = new CborReader(token.ApprovalData);
        Assert.Equal(11, reader.ReadStartArray());
        for (int i = 0; i < 8; i++)
        {
            reader.SkipValue();
        }

        Assert.Equal(named, new NamedOperation((ApprovedOperation)reader.ReadInt32(), reader.ReadTextString(), (Role)reader.ReadInt32()));
    }

    [Fact]
    public void Admin_has_one_token_for_each_service()
    {
        using var world = new PolicyWorld();
        Assert.Null(Issue("admin", QuorumService.User));
        Assert.Equal(Refusals.QuorumTokenThere, Issue("admin", QuorumService.User));
        Assert.Null(Issue("admin", QuorumService.Cluster));
        Assert.Null(Issue("owner", QuorumService.User));
        Assert.Null(Issue("owner", QuorumService.KeyUsage));
        Assert.Null(Issue("owner", QuorumService.KeyUsage));
        world.Tokens.Delete(world["owner"].Login!.User);
        Assert.Equal([QuorumService.User, QuorumService.Cluster], world.Tokens.List().Select(one => one.Token.Service).Order());
        world.Tokens.Delete(null);
        Assert.Empty(world.Tokens.List());

        Cause? Issue(string name, QuorumService service) => world.Tokens.Issue(world[name], world[name].Login!, service, ObjectHandle.None, Lifetime).Cause;
    }

    [Fact]
    public void Time_limit_of_a_token_starts_with_its_last_approval_and_is_not_extended()
    {
        using var world = new PolicyWorld();
        Issue(world);
        QuorumToken token = Assert.Single(world.Tokens.List()).Token;
        world.BootClock.Uptime += Lifetime - TimeSpan.FromSeconds(1);
        world.Tokens.SetSigners(token, [], isEnough: true, Lifetime);
        Assert.Single(world.Tokens.List());
        world.BootClock.Uptime += TimeSpan.FromSeconds(1);
        Assert.Empty(world.Tokens.List());
    }

    [Fact]
    public void Token_ends_with_its_login_and_with_changed_credentials()
    {
        using var world = new PolicyWorld();
        Issue(world);
        Login login = world["admin"].Login!;
        Assert.True(Logins.TryLogIn(world["admin"], login with { PasswordGiven = default }, before: login));
        Assert.Empty(world.Tokens.List());
        Issue(world);
        world.Change("admin", user => user with { Generation = user.Generation + 1 });
        Assert.Empty(world.Tokens.List());
    }

    private static void Issue(PolicyWorld world)
    {
        CallingInstance admin = world["admin"];
        world.Tokens.SetSigners(world.Tokens.Issue(admin, admin.Login!, QuorumService.User, ObjectHandle.None, Lifetime).Value, [], isEnough: true, Lifetime);
    }

    private static TakenApproval? Take(PolicyWorld world)
    {
        world.Tokens.TryTake(
            world["admin"],
            world["admin"].Login!,
            QuorumService.User,
            ObjectHandle.None,
            _ => true,
            judgeOnly: false,
            out TakenApproval? approval
        );
        return approval;
    }
}
