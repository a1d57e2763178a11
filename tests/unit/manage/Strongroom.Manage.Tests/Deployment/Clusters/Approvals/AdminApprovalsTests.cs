using System.Text;
using System.Text.Json.Nodes;
using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Clusters.Approvals;

public sealed class AdminApprovalsTests : IAsyncDisposable
{
    private readonly ScriptedServingHsm _site = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private string TokenFile => _site.Folder.PathOf("token.json");

    [Theory]
    [InlineData(QuorumService.User, 2, "user-management")]
    [InlineData(QuorumService.Cluster, 4, "cluster-management")]
    public async Task Token_names_the_operation_and_its_key(QuorumService service, int count, string name)
    {
        var approvals = new AdminApprovals(_site.Admin, service);
        var change = new ApprovedChange(ApprovedOperation.EnrolKmsServer, "west", Role.Admin) { Key = new byte[32] };
        _site.Hsm.On((GetQuorumSettingsRequest _) => new GetQuorumSettingsReply(2, 3, 4, 0, 0));
        Assert.Equal(count, await approvals.ReadQuorumAsync(Cancel));

        _site.Hsm.On<GenerateOperationTokenRequest, GenerateOperationTokenReply>(asked =>
            new(Bytes($"{(ApprovedOperation)asked.Operation} {asked.Target} {(Role?)asked.Role}"))
        );
        _site.Hsm.On<GenerateEnrolmentTokenRequest, GenerateEnrolmentTokenReply>(asked =>
            new(Bytes($"{(ApprovedOperation)asked.Operation} {asked.Target} {asked.PublicKey.Length}"))
        );
        Assert.Equal("EnrolKmsServer west 32", await RequestAsync(approvals, change));
        Assert.Equal("EnrolKmsServer west Admin", await RequestAsync(approvals, change with { Key = default }));
        Assert.Equal(name, (string?)QuorumTokenFile.Read(TokenFile)["service"]);
    }

    [Fact]
    public async Task Token_of_an_interrupted_command_is_replaced_and_those_of_other_admins_stay()
    {
        _site.Note((DeleteQuorumTokensRequest request) => request.All ? "delete all" : "delete own", new DeleteQuorumTokensReply());
        _site.Note((ApproveQuorumTokenRequest request) => $"show {Encoding.UTF8.GetString(request.ApprovalData.Span)}", new ApproveQuorumTokenReply());
        _site.Hsm.On<GenerateOperationTokenRequest, GenerateOperationTokenReply>(_ =>
            _site.Calls is "" ? throw new HsmRefusedException("", Ckr.ActionProhibited, "has a token") : new(Bytes("new"))
        );
        var approvals = new AdminApprovals(_site.Admin, QuorumService.User);

        await approvals.RequestAsync(TokenFile, new(ApprovedOperation.DeleteUser, "bob", Role.Admin), Cancel);
        await approvals.SubmitAsync(TokenFile, Cancel);

        Assert.Equal("delete own; show new", _site.Calls);
    }

    [Fact]
    public void Operation_has_user_names_in_lower_case_and_other_names_unchanged()
    {
        Assert.Equal("as alice DeleteUser 2 bob", new ApprovedChange(ApprovedOperation.DeleteUser, "Bob", Role.CryptoUser).OperationTextOf("Alice"));
        Assert.Equal(
            "as alice EnrolKmsServer 0 West with the key ab",
            new ApprovedChange(ApprovedOperation.EnrolKmsServer, "West") { Key = new byte[] { 0xab } }.OperationTextOf("Alice")
        );
    }

    [Theory]
    [InlineData(ApprovedOperation.WithdrawKmsServer, "West", null, null)]
    [InlineData(ApprovedOperation.WithdrawKmsServer, "East", null, "There is no KMS server East.")]
    [InlineData(ApprovedOperation.WithdrawKeyPartner, "East", null, null)]
    [InlineData(ApprovedOperation.WithdrawKeyPartner, "West", null, "There is no partner West.")]
    [InlineData(ApprovedOperation.CreateUser, "alice", Role.CryptoUser, null)]
    [InlineData(ApprovedOperation.CreateUser, "Bob", Role.CryptoUser, "The crypto-user bob already exists.")]
    [InlineData(ApprovedOperation.DeleteUser, "alice", Role.CryptoUser, "There is no crypto-user alice.")]
    [InlineData(ApprovedOperation.ChangePassword, "Bob, and remove the approval key", Role.CryptoUser, null)]
    [InlineData(ApprovedOperation.DeleteKeyOwner, "bob Carl", Role.CryptoUser, null)]
    [InlineData(ApprovedOperation.DeleteKeyOwner, "bob alice", Role.CryptoUser, "There is no crypto-user alice.")]
    [InlineData(ApprovedOperation.DeleteKeyOwner, "dora carl", Role.CryptoUser, "There is no crypto-user dora.")]
    public async Task Wrong_target_is_refused(ApprovedOperation operation, string target, Role? role, string? refusal)
    {
        _site.AddUser("alice", Role.Admin);
        _site.AddUser("bob");
        _site.AddUser("carl");
        var key = new byte[32];
        _site.Hsm.On((ListKmsServersRequest _) => new ListKmsServersReply([new("West", key)]));
        _site.Hsm.On((ListKeyPartnersRequest _) => new ListKeyPartnersReply(key, [new("East", key)]));
        var approvals = new AdminApprovals(_site.Admin, QuorumService.User);
        var change = new ApprovedChange(operation, target, role);

        var failure = await Record.ExceptionAsync(() => approvals.CheckTargetAsync(change, Cancel));

        Assert.Equal(refusal, failure?.Message);
        if (failure is RefusalException { Remedy: { } remedy })
        {
            var list = operation switch
            {
                ApprovedOperation.WithdrawKmsServer => "kms server",
                ApprovedOperation.WithdrawKeyPartner => "kms partner",
                _ => "user",
            };
            Assert.Equal($"`strongroom {list} list` shows the names.", remedy);
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(32)]
    public async Task Other_refusal_deletes_no_token_and_does_not_lead_to_a_less_exact_one(int keyLength)
    {
        _site.Note((DeleteQuorumTokensRequest _) => "delete", new DeleteQuorumTokensReply());
        _site.Note((GenerateQuorumTokenRequest _) => "service", new GenerateQuorumTokenReply(Bytes("token")));
        _site.Note((GenerateOperationTokenRequest _) => "operation", new GenerateOperationTokenReply(Bytes("token")));
        var exact = keyLength == 0 ? Function.GenerateOperationToken : Function.GenerateEnrolmentToken;
        _site.Hsm.Refuse(exact, Ckr.ArgumentsBad, "no");
        var approvals = new AdminApprovals(_site.Admin, QuorumService.Cluster);
        var change = new ApprovedChange(ApprovedOperation.EnrolKmsServer, "west") { Key = new byte[keyLength] };

        await Assert.ThrowsAsync<HsmRefusedException>(() => approvals.RequestAsync(TokenFile, change, Cancel));

        Assert.Equal("", _site.Calls);
    }

    [Fact]
    public async Task HSM_gets_the_signatures_of_the_token_file()
    {
        _site.Note((ApproveQuorumTokenRequest request) => string.Join(',', request.Approvals.Select(one => one.User)), new ApproveQuorumTokenReply());
        var token = QuorumTokenFile.New("user-management", Bytes("token"));
        token["signatures"] = JsonNode.Parse("""[{"username": "bob", "role": "admin", "signature": "AAAA"}]""");
        await QuorumTokenFile.WriteAsync(TokenFile, token, Cancel);

        await new AdminApprovals(_site.Admin, QuorumService.User).SubmitAsync(TokenFile, Cancel);

        Assert.Equal("bob", _site.Calls);
    }

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    private static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    private async Task<string> RequestAsync(AdminApprovals approvals, ApprovedChange change)
    {
        await approvals.RequestAsync(TokenFile, change, Cancel);
        return Encoding.UTF8.GetString(QuorumTokenFile.ReadApproved(TokenFile).ApprovalData.Span);
    }
}
