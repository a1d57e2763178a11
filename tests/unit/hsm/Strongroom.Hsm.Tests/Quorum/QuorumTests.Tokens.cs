using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Quorum;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Settings;
using Strongroom.Hsm.Tests.Cluster;

namespace Strongroom.Hsm.Tests.Quorum;

// How many quorum tokens there can be, and how long they are valid.
public sealed partial class QuorumTests
{
    [Fact]
    public async Task Token_ends_with_its_login()
    {
        await using QuorumWorld world = await QuorumWorld.StartAsync();
        await world.TurnOnAsync();
        await world.ApproveAsync(world.Admin, QuorumService.User, ObjectHandle.None, "admin", "admin2");
        Assert.Equal(Outcome.Ok, world.Module.Logins.Logout(world.Admin.Caller));
        Assert.True(
            (
                await world.Module.Logins.LoginAsync(
                    world.Admin.Caller,
                    LoginType.SecurityOfficer,
                    TestHsm.Bytes($"admin:{TestHsm.AdminPassword}"),
                    TestHsm.Cancel
                )
            ).IsOk
        );
        Assert.Empty(world.Module.Quorum.ListTokens(world.Admin.Caller).Value);
        QuorumWorld.AssertNeedsApprovals(
            (await world.Module.Users.CreateAsync(world.Admin.Caller, "eve", Role.CryptoUser, "password-1"u8.ToArray(), TestHsm.Cancel)).Cause
        );
    }

    [Fact]
    public async Task Tokens_are_listed_limited_to_one_for_each_service_and_deleted()
    {
        await using QuorumWorld world = await QuorumWorld.StartAsync();
        Assert.Equal(Refusals.QuorumOff, world.Module.Quorum.GenerateToken(world.Admin.Caller, QuorumService.User, ObjectHandle.None).Cause);
        Assert.Equal(Refusals.QuorumOff, world.Module.Quorum.GenerateToken(world.Alice.Caller, QuorumService.KeyUsage, world.FreeKey).Cause);
        await world.TurnOnAsync();
        ReadOnlyMemory<byte> token = world.Token(world.Admin, QuorumService.User, ObjectHandle.None);
        Assert.Equal(Refusals.QuorumTokenThere, world.Module.Quorum.GenerateToken(world.Admin.Caller, QuorumService.User, ObjectHandle.None).Cause);
        Assert.Equal(Refusals.RoleMayNot, world.Module.Quorum.GenerateToken(world.Alice.Caller, QuorumService.User, ObjectHandle.None).Cause);
        Assert.Equal(Refusals.RoleMayNot, world.Module.Quorum.GenerateToken(world.Admin.Caller, QuorumService.KeyUsage, world.Key).Cause);
        TestInstance carol = await world.Hsm.UserAsync("carol");
        Assert.Equal(Refusals.ObjectUnknown, world.Module.Quorum.GenerateToken(carol.Caller, QuorumService.KeyUsage, world.Key).Cause);
        world.Show(world.Admin, token, world.Signature("admin", token));
        world.Token(world.Bob, QuorumService.KeyUsage, world.Key);
        QuorumTokenInfo[] listed = [.. world.Module.Quorum.ListTokens(world.Alice.Caller).Value.OrderBy(one => one.Service)];
        Assert.Equal(new QuorumTokenInfo("admin", Role.Admin, QuorumService.User, ObjectHandle.None, 2, 1, TenMinutes), listed[0]);
        Assert.Equal(("bob", world.Key, 2), (listed[1].User, listed[1].Key, listed[1].Required));
        Assert.Equal(Refusals.NotLoggedIn, world.Module.Quorum.ListTokens(world.Hsm.Nobody().Caller).Cause);

        Assert.Equal(Refusals.RoleMayNot, world.Module.Quorum.DeleteTokens(world.Alice.Caller, all: true).Cause);
        Assert.Equal(Outcome.Ok, world.Module.Quorum.DeleteTokens(world.Admin.Caller, all: false));
        Assert.Equal("bob", Assert.Single(world.Module.Quorum.ListTokens(world.Admin.Caller).Value).User);
        for (int i = 1; i < 1024; i++)
        {
            world.Token(world.Alice, QuorumService.KeyUsage, world.Key);
        }

        Assert.Equal(Refusals.TooManyQuorumTokens, world.Module.Quorum.GenerateToken(world.Alice.Caller, QuorumService.KeyUsage, world.Key).Cause);
        Assert.Equal(Outcome.Ok, world.Module.Quorum.DeleteTokens(world.Admin.Caller, all: true));
        Assert.Empty(world.Module.Quorum.ListTokens(world.Admin.Caller).Value);
        token = world.Token(world.Alice, QuorumService.KeyUsage, world.Key);
        Assert.Equal(Outcome.Ok, await world.Hsm.DestroyAsync(world.Alice, world.Key));
        Assert.Equal(Refusals.KeyUnknown, world.Show(world.Alice, token, world.Signature("alice", token), world.Signature("bob", token)));
    }

    [Fact]
    public async Task Deleted_token_is_unusable_and_the_other_tokens_stay()
    {
        await using QuorumWorld world = await QuorumWorld.StartAsync();
        await world.TurnOnAsync();
        var (quorum, admin) = (world.Module.Quorum, world.Admin.Caller);
        ReadOnlyMemory<byte> token = world.Token(world.Admin, QuorumService.User, ObjectHandle.None);
        ReadOnlyMemory<byte> ofBob = world.Token(world.Bob, QuorumService.KeyUsage, world.Key);
        world.Token(world.Admin, QuorumService.Quorum, ObjectHandle.None);
        ApprovalSignature[] signatures = [world.Signature("admin", token), world.Signature("admin2", token)];
        Assert.Equal(Outcome.Ok, quorum.ApproveToken(admin, token, signatures));

        Assert.Equal(Outcome.Ok, quorum.DeleteToken(admin, token));
        Assert.Equal(Outcome.Ok, quorum.DeleteToken(admin, token));
        Assert.Equal(Outcome.Ok, quorum.DeleteToken(admin, ofBob));

        var left = quorum.ListTokens(admin).Value.Select(listed => listed.Service).Order();
        Assert.Equal([QuorumService.Quorum, QuorumService.KeyUsage], left);
        Assert.False(quorum.ApproveToken(admin, token, signatures).IsOk);
        byte[] password = TestHsm.Bytes("password-1");
        var created = await world.Module.Users.CreateAsync(admin, "eve", Role.CryptoUser, password, TestHsm.Cancel);
        QuorumWorld.AssertNeedsApprovals(created.Cause);
    }

    [Fact]
    public async Task Admins_can_set_how_long_tokens_are_valid()
    {
        await using QuorumWorld world = await QuorumWorld.StartAsync();
        Assert.Equal(Refusals.RoleMayNot, (await SetAsync(world.Alice, TenMinutes, null)).Cause);
        Assert.Equal(Refusals.QuorumTimeout, (await SetAsync(world.Admin, TimeSpan.Zero, null)).Cause);
        Assert.Equal(Refusals.QuorumTimeout, (await SetAsync(world.Admin, null, TimeSpan.FromDays(2))).Cause);
        Assert.Equal(Refusals.QuorumTimeout, (await SetAsync(world.Admin, null, null)).Cause);
        Assert.Equal(Outcome.Ok, await SetAsync(world.Admin, TimeSpan.FromSeconds(900), null));
        Assert.Equal((900.0, 600.0), (world.Module.Quorum.Settings.GeneratedFor.TotalSeconds, world.Module.Quorum.Settings.ApprovedFor.TotalSeconds));
        ReadOnlyMemory<byte> token = world.Token(world.Alice, QuorumService.KeyUsage, world.Key);
        world.Hsm.BootClock.Uptime += TenMinutes;
        Assert.Null(world.Show(world.Alice, token, world.Signature("alice", token), world.Signature("bob", token)));

        ValueTask<Outcome> SetAsync(TestInstance who, TimeSpan? generated, TimeSpan? approved) =>
            world.Module.Quorum.SetTimeoutsAsync(who.Caller, generated, approved, TestHsm.Cancel);
    }
}
