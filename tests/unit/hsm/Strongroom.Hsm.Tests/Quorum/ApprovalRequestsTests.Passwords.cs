using Strongroom.Files;
using Strongroom.Hsm.Authentication;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Quorum;
using Strongroom.Hsm.Settings;
using Strongroom.Hsm.Tests.Cluster;
using Strongroom.Store.Sqlite;

namespace Strongroom.Hsm.Tests.Quorum;

// Admins who approve with their passwords.
public sealed partial class ApprovalRequestsTests
{
    [Fact]
    public async Task Too_few_passwords_open_a_request_that_permits_the_repeated_command()
    {
        AdminCredential[] one = [new("admin", TestHsm.Bytes(TestHsm.AdminPassword), default)];
        Assert.Equal(AdminRefusals.NameAdmin("admin", Refusals.PinWrong), await ChangeAsync([new("admin", TestHsm.Bytes("wrong-password"), default)]));
        Assert.NotNull(await ChangeAsync([]));
        Assert.Empty(Requests.Waiting);

        Assert.Contains(
            $"2 different admin(s) is needed: request 1 (code {OperationTexts.Code(Enrolment)})",
            (await ChangeAsync(one))?.Text,
            StringComparison.Ordinal
        );
        await ApproveAsync(Assert.Single(Requests.Waiting), "admin2", "admin3");
        Assert.Null(await ChangeAsync(one));

        async Task<Cause?> ChangeAsync(AdminCredential[] credentials) =>
            (await _world.Module.KmsServers.ChangeAsync(Server, ServerKey, credentials, TestHsm.Cancel)).Cause;
    }

    [Fact]
    public async Task Passwords_of_enough_different_admins_approve_one_use()
    {
        RequestInfo request = await OpenAsync(Creation);

        Assert.Equal(AdminRefusals.TooFew(2), await ApproveWithAsync(request));
        Assert.Equal(AdminRefusals.TooFew(2), await ApproveWithAsync(request, Right("admin"), Right("ADMIN")));
        Assert.Equal(Refusals.NoSuchAdmin, await ApproveWithAsync(request, Nameless));
        Assert.Equal(AdminRefusals.NameAdmin("admin2", Refusals.PinWrong), await ApproveWithAsync(request, Right("admin"), Wrong("admin2")));
        Assert.Equal(Refusals.PinWrong, await ApproveWithAsync(request, Right("admin"), new("alice", TestHsm.Bytes(TestHsm.UserPassword), default)));
        Assert.Equal(2, Assert.Single(Requests.Waiting).Missing);

        Assert.Null(await ApproveWithAsync(request, Right("admin"), Right("admin2")));
        Assert.Null(await CreateAsync("shop"));
        QuorumWorld.AssertNeedsApprovals(await CreateAsync("shop"));
    }

    [Fact]
    public async Task Password_and_key_of_one_admin_count_once_whichever_service_the_request_names()
    {
        await _world.ApproveAsync(_world.Admin, QuorumService.Quorum, ObjectHandle.None, "admin", "admin2");
        Assert.Equal(Outcome.Ok, await _world.Module.Quorum.SetValueAsync(_world.Admin.Caller, QuorumService.User, 1, TestHsm.Cancel));
        RequestInfo request = (await Requests.OpenAsync(Enrolment, "", QuorumService.User, TestHsm.Cancel)).Value;

        await ApproveAsync(request, "admin");
        Assert.Null(await ApproveWithAsync(request, Right("admin")));
        Assert.Null(Requests.Find(Enrolment, QuorumService.Cluster));

        Assert.NotNull(await ChangeServerAsync(ServerKey));
    }

    [Fact]
    public async Task Approval_by_password_ends_with_that_password()
    {
        Assert.Null(await ApproveWithAsync(await OpenAsync(Creation), Right("admin"), Right("admin2")));

        await ApproveAsync(await OpenAsync(OnUser(ApprovedOperation.ChangePassword, Role.Admin, "admin2")), "admin", "admin3");
        Assert.Null(
            (await _world.Module.Users.ChangePasswordAsync(_world.Admin.Caller, "admin2", Role.Admin, TestHsm.Bytes("another-password"), TestHsm.Cancel)).Cause
        );

        QuorumWorld.AssertNeedsApprovals(await CreateAsync("shop"));
    }

    [Fact]
    public async Task Password_of_an_admin_with_a_second_factor_is_tested_only_with_a_signature_for_this_request()
    {
        TestSigner signer = _world.Signer("admin2");
        byte[] challenge = _world.Module.Users.BeginMfaRegistration(_world.OtherAdmin.Caller, "admin2", Role.Admin).Value.ToArray();
        await _world.ApproveAsync(_world.OtherAdmin, QuorumService.User, ObjectHandle.None, "admin", "admin3");
        MfaChange change = new(signer.PublicKey, challenge, signer.Sign(challenge), false, null);
        Assert.Null((await _world.Module.Users.ChangeMfaAsync(_world.OtherAdmin.Caller, "admin2", Role.Admin, change, TestHsm.Cancel)).Cause);
        RequestInfo request = await OpenAsync(Creation);

        Assert.Null(await CheckAsync(Wrong("admin2")));
        Assert.Null(await CheckStoredAsync(Right("admin"), Wrong("admin2")));
        string statement = (await ApproveWithAsync(request, Right("admin"), Right("admin2")))!.Text.Split('\'')[1];
        AdminCredential signed = Right("admin2") with { Signature = signer.Approve(TestHsm.Bytes(statement)) };
        Assert.Equal(AdminRefusals.NameAdmin("admin2", Refusals.PinWrong), await ApproveWithAsync(await OpenAsync(Enrolment), Right("admin"), signed));
        Assert.Null(await ApproveWithAsync(request, Right("admin"), signed));
    }

    [Fact]
    public async Task Check_of_passwords_opens_no_request_and_locks_after_five_wrong_ones()
    {
        Assert.Null(await CheckAsync(Right("admin2")));
        for (int attempt = 0; attempt < 5; attempt++)
        {
            Assert.NotNull(await CheckAsync(Right("admin"), Wrong("admin2")));
        }

        Assert.Equal(AdminRefusals.NameAdmin("admin2", Refusals.UserLocked), await CheckAsync(Right("admin2")));
        Assert.Equal(AdminRefusals.WrongAdmin(1), await CheckStoredAsync(Right("admin"), Right("admin2")));
        Assert.Empty(Requests.Open);
    }

    [Fact]
    public async Task Check_against_a_store_refuses_wrong_or_too_few_passwords()
    {
        Assert.Equal(AdminRefusals.TooFewToAccept(2), await CheckStoredAsync(Right("admin"), Right("ADMIN")));
        Assert.Equal(AdminRefusals.WrongAdmin(1), await CheckStoredAsync(Right("admin"), Wrong("admin2")));
        Assert.Equal(AdminRefusals.WrongAdmin(1), await CheckStoredAsync(Right("admin"), Right("adm")));
        Assert.Null(await CheckStoredAsync(Right("admin"), Right("admin2")));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Passwords_end_the_request_for_the_same_operation(bool isApproved)
    {
        await ApproveAsync(await OpenAsync(Enrolment), isApproved ? ["admin", "admin2"] : []);
        RequestInfo other = await OpenAsync(Creation);

        Assert.Null((await _world.Module.KmsServers.ChangeAsync(Server, ServerKey, [Right("admin"), Right("admin2")], TestHsm.Cancel)).Cause);

        Assert.Equal(other.Id, Assert.Single(Requests.Open).Id);
    }

    [Fact]
    public async Task Approval_by_password_ends_when_its_admin_is_locked()
    {
        RequestInfo request = await OpenAsync(Creation);
        Assert.Null(await ApproveWithAsync(request, Right("admin"), Right("admin2")));
        for (int attempt = 0; attempt < 5; attempt++)
        {
            await ApproveWithAsync(request, Wrong("admin2"));
        }

        Assert.Equal(Rv.PinLocked, (await ApproveWithAsync(request, Right("admin"), Right("admin2")))?.Rv);
        QuorumWorld.AssertNeedsApprovals(await CreateAsync("shop"));
    }

    private static AdminCredential Wrong(string admin) => new(admin, TestHsm.Bytes("wrong-password"), default);

    private async Task<Cause?> ApproveWithAsync(RequestInfo request, params AdminCredential[] admins) =>
        (await _world.Module.AdminPasswords.ApproveAsync(request.Id, admins, "", TestHsm.Cancel)).Cause;

    private async Task<Cause?> CheckAsync(params AdminCredential[] admins) => (await _world.Module.AdminPasswords.CheckAsync(admins, TestHsm.Cancel)).Cause;

    private async Task<Cause?> CheckStoredAsync(params AdminCredential[] admins)
    {
        await using SqliteStore store = await SqliteStore.OpenAsync(_world.Hsm.Database, new(), TestHsm.Cancel);
        return (await StoredAdmins.CheckAsync(store, _world.Hsm.Keys, admins, TestHsm.Cancel)).Cause;
    }
}
