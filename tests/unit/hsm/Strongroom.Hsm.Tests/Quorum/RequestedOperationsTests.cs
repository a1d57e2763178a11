using Strongroom.Audit;
using Strongroom.Files;
using Strongroom.Hsm.Authentication;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Quorum;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Settings;
using Strongroom.Hsm.Tests.Cluster;
using Strongroom.Hsm.Users;
using static Strongroom.Hsm.Tests.Cluster.TestHsm;

namespace Strongroom.Hsm.Tests.Quorum;

/// <summary>Every operation of admins can be a request, and the setting named-approvals leaves no other way.</summary>
public sealed class RequestedOperationsTests
{
    public static TheoryData<string> OfAdmins => [.. GatedOperations.All.Where(operation => operation.Value.IsAdmins).Select(operation => operation.Key)];

    [Theory]
    [MemberData(nameof(OfAdmins))]
    public async Task Operation_opens_a_request_that_only_its_requester_can_finish(string name)
    {
        await using QuorumWorld world = await StartAsync(hasAnchor: name != "register a trust anchor");
        Func<QuorumWorld, ValueTask<Outcome>> action = GatedOperations.All[name].Try;
        TestInstance requester = world.Admin;
        world.RepeatsName = true;

        Assert.Equal(Refusals.UnnamedToken, world.Module.Quorum.GenerateToken(requester.Caller, GatedOperations.All[name].Service, ObjectHandle.None).Cause);
        Cause refusal = (await action(world)).Cause!;
        RequestInfo request = await world.ApproveNewestAsync();
        Assert.Contains(OperationTexts.Code(request.Operations), refusal.Text, StringComparison.Ordinal);
        Assert.Matches("^(as admin |admin may )", request.Operations);

        world.Admin = world.OtherAdmin;
        Assert.False((await action(world)).IsOk);
        world.Admin = requester;
        Assert.Equal(Outcome.Ok, await action(world));
        Assert.DoesNotContain(world.Module.Approvals.Open, open => open.Id == request.Id);
    }

    [Theory]
    [InlineData("auto-join", "off")]
    [InlineData("wrap-with-trusted", "on")]
    public async Task Request_for_one_setting_permits_no_other(string name, string value)
    {
        await using QuorumWorld world = await StartAsync();
        await world.Module.Cluster.ChangeSettingsAsync(world.Admin.Caller, [("auto-join", "on")], Cancel);
        await world.ApproveNewestAsync();

        Assert.Equal(Rv.FunctionRejected, (await world.Module.Cluster.ChangeSettingsAsync(world.Admin.Caller, [(name, value)], Cancel)).Rv);
    }

    [Theory]
    [InlineData("as admin DeleteUser 2 alice", "alice")]
    [InlineData("as admin ChangePassword 2 alice, and remove the approval key", "alice")]
    [InlineData("as admin DeleteKeyOwner 2 alice bob", "alice")]
    [InlineData("as admin CreateUser 2 newcomer", null)]
    [InlineData("as admin RotateClusterKey 0 alice", null)]
    public async Task Search_by_user_finds_the_request_about_that_user(string action, string? user)
    {
        await using QuorumWorld world = await QuorumWorld.StartAsync(keepsLog: true);

        Assert.True((await world.Module.Approvals.OpenAsync(action, "", QuorumService.User, Cancel)).IsOk);

        Assert.Equal(user, (await world.Hsm.ReadLogAsync()).Last(entry => entry.Event.Operation == AuditOperation.OpenRequest).Event.Target?.Name);
    }

    [Fact]
    public async Task Operation_on_a_wrong_user_opens_no_request()
    {
        await using QuorumWorld world = await StartAsync();
        (Requests.UserRequests users, CallingInstance admin) = (world.Module.Users, world.Admin.Caller);
        Outcome[] refused =
        [
            await users.CreateAsync(admin, "alice:her-password", Role.CryptoUser, Bytes(UserPassword), Cancel),
            await users.CreateAsync(admin, "Alice", Role.CryptoUser, Bytes(UserPassword), Cancel),
            await users.DeleteAsync(admin, "her_password", Role.CryptoUser, Cancel),
            (await users.DeleteAsync(admin, "her_password", "bob", Cancel)).WithoutValue(),
            await users.ChangePasswordAsync(admin, "alice", Role.Admin, Bytes(UserPassword), Cancel),
            await users.ReplacePasswordAsync(admin, "her_password", Bytes(UserPassword), 60, Cancel),
        ];

        Assert.All(refused, one => Assert.Contains("no request was opened", one.Cause!.Text, StringComparison.Ordinal));
        Assert.Empty(world.Module.Approvals.Waiting);
    }

    [Fact]
    public async Task Token_from_before_the_setting_is_refused()
    {
        await using QuorumWorld world = await QuorumWorld.StartAsync();
        await world.TurnOnAsync();
        await world.ApproveAsync(world.OtherAdmin, QuorumService.Cluster, ObjectHandle.None, "admin", "admin3");
        await world.SetAsync("named-approvals", "on");

        Assert.Equal(Rv.FunctionRejected, (await world.Module.Cluster.ChangeSettingsAsync(world.OtherAdmin.Caller, [("named-approvals", "off")], Cancel)).Rv);
    }

    [Theory]
    [InlineData("nothing")]
    [InlineData("replace")]
    [InlineData("share")]
    [InlineData("rename")]
    [InlineData("allow")]
    public async Task Key_becomes_trusted_only_as_the_approvers_saw_it(string change)
    {
        await using QuorumWorld world = await StartAsync();
        RawAttribute[] escrow = [AttributeType.Token.Is(true), AttributeType.Label.Is("escrow"), AttributeType.Decrypt.Is(false)];
        ObjectHandle key = await world.Hsm.AesAsync(world.Alice, escrow);
        await world.Hsm.SetAsync(world.Admin, key, AttributeType.Trusted.Is(true));
        Assert.Contains($"0x{key.Value:x16} \"escrow\" of alice (fingerprint ", (await world.ApproveNewestAsync()).Operations, StringComparison.Ordinal);

        Assert.Equal(
            Outcome.Ok,
            change switch
            {
                "replace" => await world.Hsm.DestroyAsync(world.Alice, key),
                "share" => await world.Module.Keys.ShareAsync(world.Alice.Caller, key, "bob", Cancel),
                "rename" => await world.Hsm.SetAsync(world.Alice, key, AttributeType.Label.Is("other")),
                "allow" => await world.Hsm.SetAsync(world.Alice, key, AttributeType.Decrypt.Is(true)),
                _ => Outcome.Ok,
            }
        );
        key = change == "replace" ? await world.Hsm.AesAsync(world.Alice, escrow) : key;

        Assert.Equal(change == "nothing", (await world.Hsm.SetAsync(world.Admin, key, AttributeType.Trusted.Is(true))).IsOk);
    }

    [Fact]
    public async Task Key_that_another_HSM_changes_during_the_commit_does_not_become_trusted()
    {
        await using QuorumWorld world = await StartAsync();
        await world.Hsm.SetAsync(world.Admin, world.FreeKey, AttributeType.Trusted.Is(true));
        await world.ApproveNewestAsync();
        Assert.True(world.Module.Parts.State.Objects.TryGet(world.FreeKey, out HsmObject? seen));
        HsmObject shared = seen with { SharedWith = [world.Module.Parts.State.Users.Find(Role.CryptoUser, "bob")!.Id] };
        world.Hsm.Meanwhile = () => world.Hsm.WriteElsewhereAsync(Store.Commits.Change.Put(ObjectRecord.PathOf(seen.Handle), ObjectRecord.Write(shared)));

        Assert.Equal(Refusals.KeyChangedMeanwhile, (await world.Hsm.SetAsync(world.Admin, world.FreeKey, AttributeType.Trusted.Is(true))).Cause);
    }

    [Theory]
    [InlineData("on")]
    [InlineData("off")]
    public async Task Destruction_needs_the_approvals_of_the_key_only_under_the_setting(string setting)
    {
        await using QuorumWorld world = await QuorumWorld.StartAsync();
        await world.SetAsync("named-approvals", setting);
        Assert.Equal(Outcome.Ok, await world.Hsm.DestroyAsync(world.Alice, world.FreeKey));
        if (setting == "on")
        {
            Assert.Equal(Refusals.QuorumNeededToDestroy, (await world.Hsm.DestroyAsync(world.Alice, world.Key)).Cause);
            await world.ApproveAsync(world.Alice, QuorumService.KeyManagement, world.Key, "alice", "bob");
        }

        Assert.Equal(Outcome.Ok, await world.Hsm.DestroyAsync(world.Alice, world.Key));
    }

    [Fact]
    public async Task Passwords_neither_approve_nor_register_a_key_if_the_setting_is_off()
    {
        await using QuorumWorld world = await StartAsync();
        await world.SetAsync("password-approvals", "off");
        AdminCredential[] two = [new("admin", Bytes(AdminPassword), default), new("admin2", Bytes(AdminPassword), default)];

        Assert.Equal(Rv.FunctionRejected, (await world.Module.KmsServers.ChangeAsync("kms", new InstanceKey(new byte[32]), two, Cancel)).Rv);
        Assert.Equal(
            Refusals.PasswordsDontApprove,
            (await world.Module.AdminPasswords.ApproveAsync(world.Module.Approvals.Waiting.Single().Id, two, "", Cancel)).Cause
        );
        Assert.Equal(Rv.FunctionRejected, (await RegisterAsync(world, world.Admin, new TestSigner(TestSigner.Ed))).Rv);
    }

    [Theory]
    [InlineData("admin", "admin2", false)]
    [InlineData("admin", "admin3", false)]
    [InlineData("admin2", "admin", false)]
    [InlineData("bob", "alice", false)]
    [InlineData("bob", "admin3", false)]
    [InlineData("bob", "bob", true)]
    public async Task Approval_key_belongs_to_one_user(string user, string owner, bool isAccepted)
    {
        await using QuorumWorld world = await QuorumWorld.StartAsync();
        TestInstance who = user switch
        {
            "admin" => world.Admin,
            "admin2" => world.OtherAdmin,
            _ => world.Bob,
        };

        Assert.Equal(isAccepted ? null : Refusals.ApprovalKeyInUse, (await RegisterAsync(world, who, world.Signer(owner))).Cause);
    }

    [Fact]
    public async Task Counters_name_the_users_of_an_earlier_release_who_share_a_key()
    {
        await using QuorumWorld world = await QuorumWorld.StartAsync();
        byte[] plain = world.Signer("admin2").PublicKey;
        byte[] compressed = [0x30, 0x39, .. plain[2..23], 0x03, 0x22, 0x00, (byte)(2 + (plain[^1] & 1)), .. plain[27..59]];
        UserRecord twin = world.Module.Parts.State.Users.Find(Role.Admin, "admin3")! with { TokenKey = compressed };
        await world.Hsm.WriteElsewhereAsync(Store.Commits.Change.Put(twin.Path, twin.Write()));
        await world.Hsm.RestartAsync();

        Assert.Equal(
            ["admin2", "admin3"],
            world
                .Module.ReadCounters()
                .Where(counter => counter.Name.StartsWith("strongroom_shared_approval_key", StringComparison.Ordinal))
                .Select(counter => counter.Name.Split('"')[1])
                .Order()
        );
    }

    private static async Task<QuorumWorld> StartAsync(bool hasAnchor = true)
    {
        QuorumWorld world = await QuorumWorld.StartAsync();
        if (hasAnchor)
        {
            await world.Module.Mtls.RegisterAnchorAsync(world.Admin.Caller, () => "an anchor", pem => pem, Cancel);
        }

        await world.SetAsync("named-approvals", "on");
        Assert.Equal(Outcome.Ok, await world.Module.Quorum.SetValueAsync(world.Admin.Caller, QuorumService.OfAdmins, 2, Cancel));
        return world;
    }

    private static ValueTask<Outcome> RegisterAsync(QuorumWorld world, TestInstance who, TestSigner signer)
    {
        ReadOnlyMemory<byte> challenge = world.Module.Quorum.BeginKeyRegistration(who.Caller).Value;
        return world.Module.Quorum.RegisterKeyAsync(who.Caller, signer.PublicKey, challenge, signer.Approve(challenge), Cancel);
    }
}
