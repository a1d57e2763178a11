using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Clients.Approving;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Setup;

namespace Strongroom.Manage.Tests.Deployment.Clients;

public sealed class RenewalRequestTests : IDisposable
{
    private static readonly DateTimeOffset Then = DateTimeOffset.UtcNow.AddYears(-9),
        Now = DateTimeOffset.UtcNow;

    private readonly string _folder = Directory.CreateTempSubdirectory("strongroom-").FullName;
    private readonly CeremonyRoots _roots;
    private readonly CustomerAuthority _customer;
    private readonly string _cluster;

    public RenewalRequestTests()
    {
        (_roots, _customer) = (new(Path.Combine(_folder, "roots")), new(Path.Combine(_folder, "ca")));
        _roots.Create("Example", default, Then);
        _customer.CreateMissing(Then, "Example CA");
        _cluster = _customer.SignCluster(RequestOf("cluster"), default, Then);
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void One_request_renews_seven_hsms_and_the_cluster()
    {
        string[] hsms = [.. "abcdefg".Select(letter => $"hsm-{new string(letter, 11)}")];
        var request = new RenewalRequest(hsms, WithCluster: true);

        var arguments = request.ToArguments(Answer(request, [.. hsms.Select(IdentityOf), _cluster]));

        Assert.All([arguments["cluster"], arguments["customer_ca"], arguments["identities"]![hsms[6]]![1]], pem =>
            Assert.True(Parse((string)pem!).NotAfter > Now.AddYears(9))
        );
        Assert.Equal(ClusterTrust.KeySha256(Parse(_cluster)), ClusterTrust.KeySha256(Parse((string)arguments["cluster"]!)));
    }

    [Theory]
    [InlineData("another HSM", "has not signed the present certificate of hsm-")]
    [InlineData("another CA", "has not signed the present certificate of hsm-")]
    [InlineData("another server", "another key than the cluster's")]
    [InlineData("too few", "does not have the certificates")]
    public void Cas_sign_nothing_that_the_request_does_not_name(string forgery, string cause)
    {
        const string Hsm = "hsm-aaaaaaaaaaa";
        string[] present = forgery switch
        {
            "another HSM" => [IdentityOf("hsm-bbbbbbbbbbb"), _cluster],
            "another CA" => [_customer.SignCluster(RequestOf(Hsm), default, Then), _cluster],
            "another server" => [IdentityOf(Hsm), _customer.SignCluster(RequestOf("cluster"), default, Then)],
            _ => [_cluster],
        };

        Assert.Contains(cause, Assert.Throws<RefusalException>(() => Answer(new([Hsm], WithCluster: true), present)).Message, StringComparison.Ordinal);
    }

    private static X509Certificate2 Parse(string pem) => X509Certificate2.CreateFromPem(pem);

    private static string RequestOf(string name)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP384);
        return new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA384).CreateSigningRequestPem();
    }

    private string IdentityOf(string hsm) => _roots.Certify(RequestOf(hsm), default, Then).Owner;

    private string Answer(RenewalRequest request, string[] present) =>
        request.Answer(RenewalRequest.QuestionOf(present), ClusterTrust.KeySha256(Parse(_cluster)), _roots, _customer, default, Now);
}
