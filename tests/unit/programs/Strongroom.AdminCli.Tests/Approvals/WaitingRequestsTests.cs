using Strongroom.AdminCli.Approvals;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Terminal;
using Strongroom.Client;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Files;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Tests.Approvals;

/// <summary>Which requests an admin is shown, and what the admin reads before signing.</summary>
[Collection(typeof(AloneInProcess))]
public sealed class WaitingRequestsTests
{
    private static readonly WirePendingRequest Request = new(7, "id", 1, "first\e\nsecond", "", "", "", 1, false);

    [Theory]
    [InlineData("ann, bobby", 1, "", "", false, true)]
    [InlineData("ann", 0, "", "", true, false)]
    [InlineData("ann", 0, "question", "", false, true)]
    [InlineData("ann", 0, "question", "answer", true, false)]
    [InlineData("ann, bob", 1, "", "", true, false)]
    [InlineData("ann, bob", 0, "question", "", true, true)]
    [InlineData("ann, bob", 1, "question", "", false, false)]
    public void Request_waits_for_an_admin_who_can_add_an_approval_or_certificates(
        string approvers,
        int missing,
        string question,
        string answer,
        bool canCertify,
        bool waits
    )
    {
        using var requests = new WaitingRequests(RealCommands.Parse("approve", "--key", "bob.key"), "bob", () => throw new InvalidOperationException());
        var request = Request with { Approvers = approvers, Missing = (ulong)missing, Question = question, Answer = answer };

        Assert.Equal(waits, requests.WaitsForThisAdmin(request, canCertify));
    }

    [Theory]
    [InlineData("", "")]
    [InlineData("ann\e", ", approved by ann?")]
    public void Description_has_all_operations_without_control_characters(string approvers, string shown) =>
        Assert.Equal(
            $"Request 7 in cluster-a, code {OperationTexts.Code(Request.Acts)}{shown}:|  first?|  second",
            string.Join('|', WaitingRequests.Describe(Request with { Approvers = approvers }, "cluster-a"))
        );

    [Fact]
    public async Task Token_file_is_shown_as_what_its_signature_permits()
    {
        using var folder = new TemporaryDirectory();
        var challenge = new byte[32];
        var value = System.Security.Cryptography.SHA256.HashData(challenge);
        var operation = new ApprovalRequest("cluster-a\e", "hsm-a\e", QuorumService.KeyUsage, Role.CryptoUser, "ann\e", 5);

        Assert.Equal(
            $"bob approves the request with the code {OperationTexts.Code(Request.Acts)} in cluster-a:\nfirst?\nsecond",
            await ShowAsync(RequestFile.Of("cluster-a", Request).Format())
        );
        Assert.Equal(
            "This registers a key with which bob will sign approvals and logins.",
            await ShowAsync(QuorumTokenFile.Format(QuorumTokenFile.Unsigned(value, challenge)))
        );
        Assert.StartsWith(
            "This is a login of bob with a second factor, or the registration of one.\n2> The file does not say who logs in.",
            await ShowAsync(QuorumTokenFile.Format(QuorumTokenFile.Unsigned(value))),
            StringComparison.Ordinal
        );
        Assert.Equal(
            "bob approves one operation:\noperation one use of the key 0x0000000000000005\nrequested by crypto-user ann?\ncluster cluster-a?, on hsm-a?",
            (await Printed.OfAsync(() => new SigningRequest("file", value, operation, isRegistration: false).Show("bob"))).Text
        );

        async Task<string> ShowAsync(byte[] file)
        {
            await File.WriteAllBytesAsync(folder["token"], file, TestContext.Current.CancellationToken);
            return (await Printed.OfAsync(() => SigningRequest.Read(folder["token"]).Show("bob"))).Text;
        }
    }
}
