using Strongroom.Files;
using Strongroom.Hsm.Authentication;
using Strongroom.Hsm.Cluster;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Quorum;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Settings;
using Strongroom.Hsm.Tests.Cluster;

namespace Strongroom.Hsm.Tests.Quorum;

/// <summary>Requests that wait in the cluster. Two of the three admins must approve.</summary>
public sealed partial class ApprovalRequestsTests : IAsyncLifetime
{
    private const string Server = "kms-a";

    private static readonly AdminCredential[] Nameless = [new("", default, default)];
    private static readonly InstanceKey ServerKey = new TestInstance().Key;
    private static readonly string Enrolment = OperationTexts.EnrolKmsServer(Server, ServerKey.ToArray());
    private static readonly string Withdrawal = OperationTexts.WithdrawKmsServer(Server);
    private static readonly string Creation = OnUser(ApprovedOperation.CreateUser, Role.CryptoUser, "shop");

    private QuorumWorld _world = null!;

    private ApprovalRequests Requests => _world.Module.Approvals;

    public async ValueTask InitializeAsync()
    {
        _world = await QuorumWorld.StartAsync();
        await _world.TurnOnAsync();
    }

    public ValueTask DisposeAsync() => _world.DisposeAsync();

    [Fact]
    public async Task Nameless_credentials_open_a_request_that_needs_two_different_admins()
    {
        Assert.Contains(
            $"request 1 (code {OperationTexts.Code(Enrolment)}) waits for 2 more",
            (await ChangeServerAsync(ServerKey))?.Text,
            StringComparison.Ordinal
        );
        RequestInfo request = Assert.Single(Requests.Waiting);

        await ApproveAsync(request, "admin", "admin");
        Assert.Contains("waits for 1 more", (await ChangeServerAsync(ServerKey))?.Text, StringComparison.Ordinal);
        Assert.Equal(["admin"], Assert.Single(Requests.Waiting).Approvers);

        await ApproveAsync(request, "admin3");
        Assert.Empty(Requests.Waiting);
        Assert.Null(await ChangeServerAsync(ServerKey));
        Assert.Null(await ChangeServerAsync(ServerKey));
    }

    [Fact]
    public async Task Accepted_store_has_no_open_request()
    {
        await using KmsKeys.EpochCluster cluster = await KmsKeys.EpochCluster.StartAsync();
        var admin = new TestInstance();
        admin.Attach(cluster.Any);
        await cluster.Any.Logins.LoginAsync(admin.Caller, LoginType.SecurityOfficer, TestHsm.Bytes($"admin:{TestHsm.AdminPassword}"), TestHsm.Cancel);
        TestSigner signer = _world.Signer("admin");
        ReadOnlyMemory<byte> challenge = cluster.Any.Quorum.BeginKeyRegistration(admin.Caller).Value;
        await cluster.Any.Quorum.RegisterKeyAsync(admin.Caller, signer.PublicKey, challenge, signer.Approve(challenge), TestHsm.Cancel);
        RequestInfo before = (await cluster.Any.Approvals.OpenAsync(Enrolment, "", QuorumService.Cluster, TestHsm.Cancel)).Value;
        Assert.Single(cluster.Any.Approvals.Open);

        await cluster.StopAsync();
        await cluster.AcceptAsync(cluster.Members[0]);

        Assert.Empty(cluster.Any.Approvals.Open);
        Assert.NotEqual(before.Id, (await cluster.Any.Approvals.OpenAsync(Enrolment, "", QuorumService.Cluster, TestHsm.Cancel)).Value.Id);
    }

    [Fact]
    public async Task Rejected_request_loses_its_approvals()
    {
        RequestInfo request = await OpenAsync(Enrolment);
        await ApproveAsync(request, "admin", "admin2");
        Assert.Equal(request.Id, Assert.Single(Requests.Open).Id);
        Assert.Equal(Refusals.ApprovalWrong, (await Requests.RejectAsync(request.Id, "admin3", Sign("admin3", request), TestHsm.Cancel)).Cause);
        Assert.Equal(Refusals.ApproverWrong, await RejectAsync(request, "alice"));
        Assert.Null(await RejectAsync(request, "admin3"));

        Assert.Null(Requests.Find(Enrolment));
        Assert.Contains("request 2 ", (await ChangeServerAsync(ServerKey))?.Text, StringComparison.Ordinal);
        Assert.Empty(Assert.Single(Requests.Waiting).Approvers);
    }

    [Fact]
    public async Task Request_cannot_be_rejected_after_its_first_operation()
    {
        RequestInfo request = await OpenAsync($"{Enrolment}\n{Withdrawal}");
        await ApproveAsync(request, "admin", "admin2");
        Assert.Null(await ChangeServerAsync(ServerKey));
        Assert.Empty(Requests.Open);
        Assert.Equal(Rv.ActionProhibited, (await RejectAsync(request, "admin3"))?.Rv);
    }

    [Fact]
    public async Task Request_needs_one_signature_when_the_quorum_is_off()
    {
        await _world.ApproveAsync(_world.Admin, QuorumService.Quorum, ObjectHandle.None, "admin", "admin2");
        Assert.Equal(Outcome.Ok, await _world.Module.Quorum.SetValueAsync(_world.Admin.Caller, QuorumService.Cluster, 1, TestHsm.Cancel));
        RequestInfo request = await OpenAsync(Enrolment);
        Assert.NotNull(await ChangeServerAsync(ServerKey));
        await ApproveAsync(request, "admin2");
        Assert.Null(await ChangeServerAsync(ServerKey));
    }

    [Fact]
    public async Task Approval_is_refused_unless_an_admin_has_signed_exactly_this_request()
    {
        RequestInfo request = await OpenAsync(Enrolment);
        (string User, byte[] Signature, Cause Refusal)[] attempts =
        [
            ("admin2", Sign("admin3", request), Refusals.ApprovalWrong),
            ("admin2", Sign("erin", request), Refusals.ApprovalWrong),
            ("admin2", [], Refusals.ApprovalWrong),
            ("admin2", Sign("admin2", request with { Operations = Withdrawal }), Refusals.ApprovalWrong),
            ("admin2", Sign("admin2", request with { Id = new string('0', 32) }), Refusals.ApprovalWrong),
            ("admin2", Sign("admin2", request with { Expires = request.Expires + 1 }), Refusals.ApprovalWrong),
            ("admin2", Sign("admin2", request, "cluster-otherothero"), Refusals.ApprovalWrong),
            ("alice", Sign("alice", request), Refusals.ApproverWrong),
            ("nobody", Sign("admin2", request), Refusals.ApproverWrong),
            ("", Sign("admin2", request), Refusals.ApproverWrong),
        ];
        foreach ((string user, byte[] signature, Cause refusal) in attempts)
        {
            Assert.Equal(refusal, (await Requests.ApproveAsync(request.Id, user, signature, "", TestHsm.Cancel)).Cause);
        }

        Assert.Equal(2, Assert.Single(Requests.Waiting).Missing);
    }

    [Fact]
    public async Task Approved_request_permits_only_its_own_operations()
    {
        await ApproveAsync(await OpenAsync($"{Enrolment}\n{Creation}"), "admin", "admin2");

        Assert.NotNull(await ChangeServerAsync(new TestInstance().Key));
        Assert.NotNull(await ChangeServerAsync(ServerKey, "kms-b"));
        QuorumWorld.AssertNeedsApprovals(await CreateAsync("other"));
        QuorumWorld.AssertNeedsApprovals(await CreateAsync("shop", Role.Admin));
        QuorumWorld.AssertNeedsApprovals(await CreateAsync("shop", by: _world.OtherAdmin));
        Assert.Equal(Rv.UserNotLoggedIn, (await CreateAsync("shop", by: _world.Alice))?.Rv);
        Assert.Null(await CreateAsync("shop"));
        Assert.Null(await ChangeServerAsync(ServerKey));
    }

    [Fact]
    public async Task Operation_needs_the_quorum_of_its_own_service_whichever_the_request_names()
    {
        await _world.ApproveAsync(_world.Admin, QuorumService.Quorum, ObjectHandle.None, "admin", "admin2");
        Assert.Equal(Outcome.Ok, await _world.Module.Quorum.SetValueAsync(_world.Admin.Caller, QuorumService.User, 1, TestHsm.Cancel));
        await ApproveAsync((await Requests.OpenAsync(Enrolment, "", QuorumService.User, TestHsm.Cancel)).Value, "admin");
        Assert.NotNull(await ChangeServerAsync(ServerKey));
    }

    [Fact]
    public async Task Each_operation_is_usable_once_even_after_a_restart()
    {
        RequestInfo first = await OpenAsync($"{Enrolment}\n{Withdrawal}");
        await ApproveAsync(first, "admin", "admin2");
        Assert.Null(await ChangeServerAsync(ServerKey));
        await _world.Hsm.RestartAsync();
        Assert.Null(await ChangeServerAsync(null));
        await _world.Hsm.RestartAsync();

        await ApproveAsync(first, "admin3");
        Assert.NotNull(await ChangeServerAsync(ServerKey));
        RequestInfo second = await OpenAsync(first.Operations);
        Assert.Equal(Refusals.ApprovalWrong, (await Requests.ApproveAsync(second.Id, "admin", Sign("admin", first), "", TestHsm.Cancel)).Cause);
    }

    [Fact]
    public async Task Only_one_of_several_concurrent_uses_succeeds()
    {
        await ApproveAsync(await OpenAsync(OnUser(ApprovedOperation.ReplacePassword, Role.CryptoUser, "carol 60")), "admin", "admin2");
        QuorumWorld.AssertNeedsApprovals(
            (await _world.Module.Users.ReplacePasswordAsync(_world.Admin.Caller, "carol", TestHsm.Bytes("longer-overlap"), 61, TestHsm.Cancel)).Cause
        );
        Outcome[] changes = await Task.WhenAll(
            Enumerable
                .Range(0, 8)
                .Select(at =>
                    _world.Module.Users.ReplacePasswordAsync(_world.Admin.Caller, "carol", TestHsm.Bytes($"password-{at}"), 60, TestHsm.Cancel).AsTask()
                )
        );
        Assert.Single(changes, change => change.IsOk);
    }

    [Fact]
    public async Task Failed_operation_does_not_use_the_request_up()
    {
        await ApproveAsync(await OpenAsync(Creation), "admin", "admin2");
        _world.Hsm.DiskIsFull = true;
        Assert.Equal(Refusals.StoreFull, await CreateAsync("shop"));
        _world.Hsm.DiskIsFull = false;
        Assert.Null(await CreateAsync("shop"));
    }

    [Theory]
    [InlineData((24 * 3600) - 1, true)]
    [InlineData(24 * 3600, false)]
    [InlineData(-3600, true)]
    [InlineData(-3601, false)]
    public async Task Request_is_valid_for_a_day_and_a_slow_clock_adds_at_most_an_hour(int seconds, bool isValid)
    {
        RequestInfo request = await OpenAsync(Enrolment);
        await ApproveAsync(request, "admin", "admin2");
        _world.Hsm.Clock.Jump(TimeSpan.FromSeconds(seconds));
        Assert.Equal(isValid, (await Requests.ApproveAsync(request.Id, "admin3", Sign("admin3", request), "", TestHsm.Cancel)).IsOk);
        Assert.Equal(isValid, await ChangeServerAsync(ServerKey) is null);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Approval_stops_counting_when_its_admin_is_deleted_or_registers_another_key(bool isDeleted)
    {
        await ApproveAsync(await OpenAsync(Enrolment), "admin", "admin2");
        if (isDeleted)
        {
            await ApproveAsync(await OpenAsync(OnUser(ApprovedOperation.DeleteUser, Role.Admin, "admin2")), "admin", "admin3");
            Assert.Equal(Outcome.Ok, await _world.Module.Users.DeleteAsync(_world.Admin.Caller, "admin2", Role.Admin, TestHsm.Cancel));
        }
        else
        {
            await _world.RegisterAsync("admin2", _world.OtherAdmin, TestSigner.P256);
        }

        Assert.NotNull(await ChangeServerAsync(ServerKey));
        Assert.Equal(["admin"], Assert.Single(Requests.Waiting).Approvers);
    }

    [Fact]
    public async Task Request_of_another_hsm_can_be_approved_at_once()
    {
        long expires = _world.Hsm.Clock.Now.ToUnixTimeSeconds() + 60;
        var stored = new RequestRecord(new string('a', 32), 7, expires, QuorumService.Cluster, "", "", [Enrolment], [0], []);
        await _world.Hsm.WriteElsewhereAsync(stored.Put());
        await ApproveAsync(new(7, stored.Id, expires, Enrolment, "", "", [], 2, false), "admin", "admin2");
        Assert.Null(await ChangeServerAsync(ServerKey));
    }

    [Fact]
    public async Task Operation_is_refused_when_another_hsm_uses_it_meanwhile()
    {
        RequestInfo request = await OpenAsync(Creation);
        await ApproveAsync(request, "admin", "admin2");
        RequestRecord stored = RequestRecord.Read(_world.Module.Parts.State.ModuleRecords[RequestRecord.Prefix + request.Id])!;
        _world.Hsm.Meanwhile = () => _world.Hsm.WriteElsewhereAsync((stored with { Uses = [2] }).Put());
        QuorumWorld.AssertNeedsApprovals(await CreateAsync("shop"));
    }

    [Fact]
    public async Task Concurrent_requests_for_the_same_operations_are_one_request()
    {
        RequestInfo[] opened = await Task.WhenAll(Enumerable.Range(0, 16).Select(at => OpenAsync($"act {at % 4}")));
        Assert.Equal(4, opened.DistinctBy(request => request.Id).Count());
        Assert.Equal([1ul, 2ul, 3ul, 4ul], Requests.Waiting.Select(request => request.Number));
    }

    [Fact]
    public async Task At_most_32_requests_wait_and_expired_ones_are_deleted()
    {
        Outcome<RequestInfo>[] opened = await Task.WhenAll(
            Enumerable.Range(0, 40).Select(at => Requests.OpenAsync($"act {at}", "", QuorumService.Cluster, TestHsm.Cancel).AsTask())
        );
        Assert.Equal((32, 8), (opened.Count(one => one.IsOk), opened.Count(one => one.Rv == Rv.DeviceMemory)));

        _world.Hsm.Clock.Jump(TimeSpan.FromHours(26));
        Assert.Equal(33ul, (await OpenAsync(Enrolment)).Number);
        Assert.Single(_world.Module.Parts.State.ModuleRecords.Keys, name => name.StartsWith(RequestRecord.Prefix, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Open_refuses_empty_repeated_or_too_many_operations_and_other_services()
    {
        (string Operations, QuorumService Service)[] attempts =
        [
            ("", QuorumService.Cluster),
            ("a\n", QuorumService.Cluster),
            ("a\na", QuorumService.Cluster),
            (string.Join('\n', Enumerable.Range(0, 33)), QuorumService.Cluster),
            ("a", QuorumService.None),
            ("a", QuorumService.OfAdmins),
            ("a", QuorumService.KeyUsage),
        ];
        foreach ((string operations, QuorumService service) in attempts)
        {
            Assert.Equal(Rv.ArgumentsBad, (await Requests.OpenAsync(operations, "", service, TestHsm.Cancel)).Rv);
        }
    }

    [Fact]
    public async Task Request_with_a_question_waits_for_its_answer_and_keeps_it()
    {
        RequestInfo request = (await Requests.OpenAsync(Enrolment, "question", QuorumService.Cluster, TestHsm.Cancel)).Value;
        await ApproveAsync(request, "admin", "admin2");
        Assert.Equal(0, Assert.Single(Requests.Waiting).Missing);

        Assert.True((await Requests.ApproveAsync(request.Id, "admin", Sign("admin", request), "answer", TestHsm.Cancel)).IsOk);
        await ApproveAsync(request, "admin3");
        Assert.Empty(Requests.Waiting);
        Assert.Equal("answer", Requests.Find(Enrolment)?.Answer);
    }

    [Fact]
    public async Task Shared_settings_neither_show_nor_change_requests()
    {
        ulong version = _world.Module.SharedRecords.Read().Version;
        RequestInfo request = await OpenAsync(Enrolment);
        Assert.Equal("cluster/quorum", Assert.Single(_world.Module.SharedRecords.Read().Records).Name);
        Assert.Equal(version, _world.Module.SharedRecords.Read().Version);

        var namesake = new SharedRecord(RequestRecord.Prefix + request.Id, new byte[] { 1 });
        Assert.True((await _world.Module.SharedRecords.WriteAsync(version, namesake, TestHsm.Cancel)).IsOk);
        Assert.Equal(request.Id, Assert.Single(Requests.Waiting).Id);
    }

    [Fact]
    public async Task Removal_cannot_be_rejected_after_its_hsm_was_released()
    {
        const string Other = "hsm-otherothero";
        var member = KmsKeys.KmsHsm.Member(Other);
        Assert.Equal(Outcome.Ok, await _world.Module.Membership.AdmitAsync(member, [Right("admin"), Right("admin2")], TestHsm.Cancel));
        string removal = OperationTexts.WithdrawHsm(Other, TestHsm.ClusterName);
        await ApproveAsync(await OpenAsync(removal), "admin", "admin2");
        Assert.Null(await RejectAsync(await OpenAsync(removal), "admin3"));

        await ApproveAsync(await OpenAsync(removal), "admin", "admin2");
        Assert.Equal(Outcome.Ok, await _world.Module.Membership.ReleaseAsync(Other, Nameless, TestHsm.Cancel));

        Assert.Equal(Rv.ActionProhibited, (await RejectAsync(await OpenAsync(removal), "admin3"))?.Rv);
    }

    private static AdminCredential Right(string admin) => new(admin, TestHsm.Bytes(TestHsm.AdminPassword), default);

    private static string OnUser(ApprovedOperation operation, Role role, string name) =>
        OperationTexts.Operation("admin", operation.ToString(), (int)role, name);

    private byte[] Sign(string user, RequestInfo request, string cluster = TestHsm.ClusterName) =>
        _world.Signer(user).Sign(OperationTexts.Digest(cluster, request.Id, request.Expires, request.Operations));

    private async Task<RequestInfo> OpenAsync(string operations)
    {
        Outcome<RequestInfo> opened = await Requests.OpenAsync(operations, "", QuorumService.Cluster, TestHsm.Cancel);
        Assert.Null(opened.Cause);
        return opened.Value;
    }

    private async Task ApproveAsync(RequestInfo request, params string[] admins)
    {
        foreach (string admin in admins)
        {
            Assert.Null((await Requests.ApproveAsync(request.Id, admin, Sign(admin, request), "", TestHsm.Cancel)).Cause);
        }
    }

    private async Task<Cause?> RejectAsync(RequestInfo request, string user) =>
        (
            await Requests.RejectAsync(
                request.Id,
                user,
                _world.Signer(user).Sign(OperationTexts.DigestOfRejection(TestHsm.ClusterName, request.Id)),
                TestHsm.Cancel
            )
        ).Cause;

    private async Task<Cause?> ChangeServerAsync(InstanceKey? key, string name = Server) =>
        (await _world.Module.KmsServers.ChangeAsync(name, key, Nameless, TestHsm.Cancel)).Cause;

    private async Task<Cause?> CreateAsync(string name, Role role = Role.CryptoUser, TestInstance? by = null) =>
        (await _world.Module.Users.CreateAsync((by ?? _world.Admin).Caller, name, role, TestHsm.Bytes(TestHsm.UserPassword), TestHsm.Cancel)).Cause;
}
