using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Clients.Approving;
using Strongroom.Deployment.Clients.Bundles;
using Strongroom.Files;
using Strongroom.Manage.Tests.Deployment.Clusters;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Clients.Approving;

public sealed class RequestApprovalTests
{
    private const string ClusterName = "cluster-aaaaaaaaaaa";

    [Fact]
    public void Question_counts_only_when_it_has_the_key_of_the_admitted_HSM()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP384);
        using var other = ECDsa.Create(ECCurve.NamedCurves.nistP384);
        var admit = OperationTexts.AdmitHsm("hsm-aaaaaaaaaaa", key.ExportSubjectPublicKeyInfo(), ClusterName);
        var request = Request($"another operation\n{admit}") with { Question = QuestionOf(key) };

        Assert.True(RequestApproval.HasMatchingCsr(request, ClusterName));
        Assert.False(RequestApproval.HasMatchingCsr(request, "cluster-bbbbbbbbbbb"));
        Assert.False(RequestApproval.HasMatchingCsr(request with { Question = QuestionOf(other) }, ClusterName));
        Assert.False(RequestApproval.HasMatchingCsr(request with { Question = "not a request" }, ClusterName));
        Assert.False(RequestApproval.HasMatchingCsr(request with { Acts = "another operation" }, ClusterName));
    }

    [Theory]
    [InlineData("add the machine b at 192.0.2.2 in zone b", "192.0.2.1:2223 192.0.2.2:2223")]
    [InlineData("add the machine a at 192.0.2.1 in zone a", "192.0.2.1:2223")]
    [InlineData("remove the machine b at 192.0.2.2", "192.0.2.1:2223")]
    public void Bundle_gets_the_address_of_a_machine_that_joins(string operations, string hsms)
    {
        var bundle = new Bundle(1, ClusterName, "", "", ["192.0.2.1:2223"]);
        Assert.Equal(hsms, string.Join(' ', RequestApproval.WithJoiningMachine(bundle, Request(operations)).Hsms));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void Bundle_grows_only_up_to_the_largest_cluster(int room)
    {
        var bundle = new Bundle(1, ClusterName, "", "", [.. Enumerable.Range(10, ClusterLimits.MaxHsms - room).Select(number => $"192.0.2.{number}:2223")]);

        var grown = RequestApproval.WithJoiningMachine(bundle, Request("add the machine b at 192.0.2.2 in zone b"));

        Assert.Equal(room, grown.Hsms.Length - bundle.Hsms.Length);
    }

    [Fact]
    public async Task Admin_signs_the_request_that_was_shown_or_its_rejection()
    {
        var cancel = TestContext.Current.CancellationToken;
        await using var site = new ScriptedServingHsm();
        using var pair = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var key = ApprovalKey.FromPkcs8(pair.ExportPkcs8PrivateKey());
        var request = Request("delete bob") with { Expires = 100 };
        var approval = OperationTexts.Digest(ClusterName, "id", 100, "delete bob");
        var rejection = OperationTexts.DigestOfRejection(ClusterName, "id");
        site.Note(
            (ApproveRequestRequest asked) => $"approve {asked.Id} {asked.User} {asked.Answer} {IsSigned(approval, asked.Signature)}",
            new ApproveRequestReply(request with { Missing = 0 })
        );
        site.Note((RejectRequestRequest asked) => $"reject {asked.Id} {asked.User} {IsSigned(rejection, asked.Signature)}", new RejectRequestReply());

        var approved = await RequestApproval.ApproveAsync(site.Admin, ClusterName, request, "alice", key, "answer", cancel);
        await RequestApproval.RejectAsync(site.Admin, ClusterName, request, "bob", key, cancel);

        Assert.Equal(0UL, approved.Missing);
        Assert.Equal("approve id alice answer True; reject id bob True", site.Calls);

        bool IsSigned(byte[] digest, ReadOnlyMemory<byte> signature) => pair.VerifyHash(digest, signature.ToArray(), DSASignatureFormat.Rfc3279DerSequence);
    }

    [Fact]
    public void Application_for_another_cluster_gets_no_certificates()
    {
        using var machine = new MachineFolder();
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);

        var refusal = Assert.Throws<RefusalException>(() =>
            RequestApproval.Certify(
                machine.Layout,
                machine.Cluster,
                new(ClusterName, "hsm-aaaaaaaaaaa", "127.0.0.2", QuestionOf(key), []),
                new(machine.PathOf("roots")),
                default
            )
        );

        Assert.Equal("The request to join is not valid: its cluster is wrong.", refusal.Message);
    }

    private static WirePendingRequest Request(string operations) => new(1, "id", 0, operations, "", "", "", 1, false);

    private static string QuestionOf(ECDsa key) => new CertificateRequest("CN=hsm", key, HashAlgorithmName.SHA384).CreateSigningRequestPem();
}
