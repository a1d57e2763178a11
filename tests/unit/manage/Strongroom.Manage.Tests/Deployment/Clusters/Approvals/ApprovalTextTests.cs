using System.Formats.Cbor;
using Strongroom.Client;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Clusters.Approvals;

public sealed class ApprovalTextTests
{
    [Theory]
    [InlineData("CreateUser 1 bob", "create the admin bob")]
    [InlineData("CreateUser 6 bob", "create the auditor bob")]
    [InlineData("DeleteUser 2 bob", "delete the crypto-user bob")]
    [InlineData("DeleteKeyOwner 2 bob carl", "delete the crypto-user bob and give its keys to the crypto-user carl")]
    [InlineData("ChangePassword 1 bob", "set a new password for the admin bob")]
    [InlineData("ReplacePassword 2 bob 7200", "set a new password for the crypto-user bob, and keep the present one for 2 h")]
    [InlineData("ReplacePassword 2 bob 7260", "set a new password for the crypto-user bob, and keep the present one for 7260 s")]
    [InlineData("EndLogins 0 c", "replace the cluster key of c, and log everybody out")]
    [InlineData("RotateClusterKey 0 c", "replace the cluster key of c")]
    [InlineData("ScheduleClusterRotation 0 0", "end the schedule that replaces the cluster key")]
    [InlineData("ScheduleClusterRotation 0 30", "let the HSMs replace the cluster key every 30 days")]
    [InlineData("ScheduleKmsRotation 0 0", "end the schedule that replaces the KMS's metadata key and identities")]
    [InlineData("ScheduleKmsRotation 0 30", "let the KMS servers replace their identities and the metadata key every 30 days")]
    [InlineData("EnrolKmsServer 0 west", "let the KMS server west with ANY key make and use KMS keys")]
    [InlineData("EnrolKmsServer 0 west with the key 01", "let the KMS server west with the key 01 make and use KMS keys")]
    [InlineData("RotateKmsKey 0 west", "replace the KMS's metadata key, and enrol a new identity of the KMS server west with ANY key")]
    [InlineData("EnrolKeyPartner 0 west", "let multi-Region KMS keys be sent to the deployment west with ANY key and taken from it")]
    [InlineData("WithdrawKmsServer 0 west", "cut off the KMS server west")]
    [InlineData("WithdrawKeyPartner 0 west", "send no more multi-Region KMS keys to the deployment west, and take none from it")]
    public void OfOperation_says_what_the_approver_allows(string operation, string text) =>
        Assert.Equal($"alice may {text}", ApprovalText.DescribeOperation($"as alice {operation}"));

    [Theory]
    [InlineData("[]", ". An empty list of callers means ALL callers")]
    [InlineData("[\"arn\"]", "")]
    public void OfOperation_explains_an_empty_list_of_callers(string callers, string note)
    {
        var operation = $"let the external key store /a use the keys [] for the callers {callers}";

        Assert.Equal(operation + note, ApprovalText.DescribeOperation(operation));
    }

    [Theory]
    [InlineData("delete\rkeep", "delete?keep")]
    [InlineData("as alice Un\rknown 0 bob", "as alice Un?known 0 bob")]
    [InlineData("as al\rice CreateUser 1 b\rob", "al?ice may create the admin b?ob")]
    public void OfOperation_replaces_control_characters(string operation, string text) => Assert.Equal(text, ApprovalText.DescribeOperation(operation));

    [Theory]
    [InlineData("as alice Unknown 0 bob")]
    [InlineData("as alice 999 0 bob")]
    [InlineData("as alice CreateUser 3 bob")]
    public void OfOperation_shows_an_unknown_operation_unchanged(string operation) => Assert.Equal(operation, ApprovalText.DescribeOperation(operation));

    [Theory]
    [InlineData(QuorumService.User, "ANY one change of users")]
    [InlineData(QuorumService.Quorum, "ANY one change of how many admins")]
    [InlineData(QuorumService.Cluster, "ANY one change of the cluster")]
    [InlineData(QuorumService.KeyUsage, "one use of the key 0x00000000000000ff")]
    [InlineData(QuorumService.KeyManagement, "one change of the key 0x00000000000000ff")]
    public void Of_describes_a_token_for_a_whole_service(QuorumService service, string text) =>
        Assert.StartsWith(text, ApprovalText.Describe(RequestFor(service)), StringComparison.Ordinal);

    [Theory]
    [InlineData(ApprovedOperation.CreateUser, Role.Admin, "create the admin bob")]
    [InlineData(ApprovedOperation.CreateUser, Role.CryptoUser, "create the crypto-user bob")]
    [InlineData(ApprovedOperation.DeleteUser, Role.Auditor, "delete the auditor bob")]
    [InlineData(ApprovedOperation.ChangePassword, Role.CryptoUser, "set a new password for the crypto-user bob")]
    public void Of_names_the_role_of_the_user_that_a_token_changes(ApprovedOperation operation, Role role, string text)
    {
        const int FormatWithOperation = 2;
        var token = new CborWriter(CborConformanceMode.Canonical);
        token.WriteStartArray(11);
        token.WriteInt32(FormatWithOperation);
        token.WriteTextString("cluster-aaaaaaaaaaa");
        token.WriteTextString("hsm-aaaaaaaaaaa");
        token.WriteInt32((int)QuorumService.User);
        token.WriteInt32((int)Role.Admin);
        token.WriteTextString("alice");
        token.WriteUInt64(0); // no key
        token.WriteByteString(new byte[16]);
        token.WriteInt32((int)operation);
        token.WriteTextString("bob");
        token.WriteInt32((int)role);
        token.WriteEndArray();

        Assert.Equal(text, ApprovalText.Describe(ApprovalRequest.Read(token.Encode())));
    }

    [Fact]
    public void Of_refuses_an_unknown_service() => Assert.Throws<InvalidDataException>(() => ApprovalText.Describe(RequestFor((QuorumService)99)));

    private static ApprovalRequest RequestFor(QuorumService service) => new("cluster-aaaaaaaaaaa", "hsm-aaaaaaaaaaa", service, Role.Admin, "alice", 255);
}
