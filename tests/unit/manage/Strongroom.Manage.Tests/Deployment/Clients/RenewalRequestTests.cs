using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Clients.Approving;
using Strongroom.Deployment.Clusters.Certificates;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Hsms.Adding;
using Strongroom.Deployment.Setup.Ceremony;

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
        string[] present = [.. hsms.Select(IdentityOf), _cluster];

        var arguments = request.ToArguments(RenewalRequest.BuildQuestion(present), Answer(request, present));

        Assert.All([arguments["cluster"], arguments["customer_ca"], arguments["identities"]![hsms[6]]![1]], pem =>
            Assert.True(Parse((string)pem!).NotAfter > Now.AddYears(9))
        );
        Assert.Equal(ClusterTrust.KeySha256(Parse(_cluster)), ClusterTrust.KeySha256(Parse((string)arguments["cluster"]!)));
        Assert.Equal(Parse(_cluster).GetCertHashString(HashAlgorithmName.SHA256), (string?)arguments["replaces"]);
    }

    [Theory]
    [InlineData("another HSM", "has not signed the present certificate of hsm-")]
    [InlineData("another CA", "has not signed the present certificate of hsm-")]
    [InlineData("damaged", "The CA in --ceremony has not signed the present certificate of hsm-")]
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
            "damaged" => [PemEncoding.WriteString("CERTIFICATE", [0x30, 0]), _cluster],
            _ => [_cluster],
        };

        Assert.Contains(cause, Assert.Throws<RefusalException>(() => Answer(new([Hsm], WithCluster: true), present)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Request_without_the_cluster_gives_each_hsm_a_certificate_of_each_root()
    {
        string[] hsms = ["hsm-aaaaaaaaaaa", "hsm-bbbbbbbbbbb"];
        var request = new RenewalRequest(hsms, WithCluster: false);
        string[] present = [.. hsms.Select(IdentityOf)];

        var arguments = request.ToArguments(RenewalRequest.BuildQuestion(present), Answer(request, present));

        var identity = arguments["identities"]![hsms[1]]!;
        Assert.True(HsmCertificates.IsIssuer((string)arguments["owner_root"]!, (string)identity[0]!));
        Assert.True(HsmCertificates.IsIssuer((string)arguments["manufacturer_root"]!, (string)identity[1]!));
        Assert.True(HsmCertificates.IsIssuer(_roots.Certificate(RootKind.Owner), (string)identity[0]!));
        Assert.Equal(ClusterTrust.KeySha256(Parse(present[1])), ClusterTrust.KeySha256(Parse((string)identity[0]!)));
        Assert.Null(arguments["cluster"] ?? arguments["customer_ca"] ?? arguments["replaces"]);
        Assert.Equal((true, false), (request.IsFor(arguments), (request with { WithCluster = true }).IsFor(arguments)));
        Assert.True((request with { Hsms = [hsms[1]] }).IsFor(arguments));
        Assert.False((request with { Hsms = [hsms[1], "hsm-ccccccccccc"] }).IsFor(arguments));
    }

    [Fact]
    public void Cluster_is_renewed_only_by_its_own_ca_and_short_roots_are_extended()
    {
        var request = new RenewalRequest([], WithCluster: true);
        var (question, key) = (RenewalRequest.BuildQuestion([_cluster]), ClusterTrust.KeySha256(Parse(_cluster)));
        var other = new CustomerAuthority(Path.Combine(_folder, "other"));
        Assert.StartsWith("This request also needs your CA", RefusalOf(null));
        Assert.StartsWith("This request also needs your CA", RefusalOf(other));
        other.CreateMissing(Then, "Other CA");
        Assert.StartsWith("The CA in --ca-folder has not signed the present certificate of the cluster.", RefusalOf(other));

        var answer = request.Answer(question, key, _roots, _customer, default, Now.AddMonths(1));

        var arguments = request.ToArguments(question, answer);
        Assert.True(Parse((string)arguments["owner_root"]!).NotAfter > Now.AddYears(19));
        Assert.Equal(_customer.ReadCertificate().Trim(), ((string)arguments["customer_ca"]!).Trim());
        Assert.Throws<RefusalException>(() => PackedCertificates.Unpack(answer, 3));
        Assert.Throws<RefusalException>(() => PackedCertificates.Unpack(answer, 99));
        Assert.Throws<RefusalException>(() => PackedCertificates.Unpack("certificates not Base64!", 1));
        Assert.Throws<RefusalException>(() => PackedCertificates.Unpack("certificates ////", 1));

        string RefusalOf(CustomerAuthority? customer) =>
            Assert.Throws<RefusalException>(() => request.Answer(question, key, _roots, customer, default, Now)).Message;
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Request_is_found_only_by_its_exact_text(bool withCluster)
    {
        var text = new RenewalRequest(["hsm-aaaaaaaaaaa", "hsm-bbbbbbbbbbb"], withCluster).OperationText;

        var found = RenewalRequest.Find(new(1, "id", 0, text, "", "", "", 1, false))!;

        Assert.Equal(("hsm-aaaaaaaaaaa hsm-bbbbbbbbbbb", withCluster), (string.Join(' ', found.Hsms), found.WithCluster));
        Assert.Null(RenewalRequest.Find(new(1, "id", 0, text + "\ndelete bob", "", "", "", 1, false)));
    }

    [Fact]
    public void Request_has_at_most_six_sorted_hsms_and_a_limited_question()
    {
        var requests = RenewalRequest.ForGroups("gfedcba".Select(letter => $"{letter}"), withCluster: true);
        var large = PemEncoding.WriteString("CERTIFICATE", RandomNumberGenerator.GetBytes(3100));

        Assert.Equal("abcdef g", string.Join(' ', requests.Select(request => string.Concat(request.Hsms))));
        Assert.True(requests[0].WithCluster);
        Assert.Contains("too large", Assert.Throws<RefusalException>(() => RenewalRequest.BuildQuestion([large])).Message);
    }

    [Fact]
    public void Certificate_of_each_hsm_is_checked()
    {
        var request = new RenewalRequest(["hsm-aaaaaaaaaaa", "hsm-bbbbbbbbbbb"], WithCluster: false);

        var refusal = Assert.Throws<RefusalException>(() => Answer(request, [IdentityOf(request.Hsms[0]), _cluster]));

        Assert.Contains("certificate of hsm-bbbbbbbbbbb", refusal.Message, StringComparison.Ordinal);
        Assert.Equal("Name the right folder with --ceremony.", refusal.Remedy);
    }

    [Fact]
    public void Passphrase_opens_all_cas()
    {
        var request = new RenewalRequest(["hsm-aaaaaaaaaaa"], WithCluster: true);
        var question = RenewalRequest.BuildQuestion([IdentityOf(request.Hsms[0]), _cluster]);
        var protection = new PbeParameters(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, 1);
        foreach (var file in Enum.GetValues<RootKind>().Select(_roots.KeyFile).Append(_customer.KeyFile))
        {
            using var key = ECDsa.Create();
            key.ImportFromPem(File.ReadAllText(file));
            File.WriteAllText(file, key.ExportEncryptedPkcs8PrivateKeyPem("phrase"u8, protection));
        }

        var clusterKey = ClusterTrust.KeySha256(Parse(_cluster));
        var answer = request.Answer(question, clusterKey, _roots, _customer, "phrase"u8, Now.AddMonths(1));

        Assert.All(PackedCertificates.Unpack(answer, 6), pem => Assert.True(Parse(pem).NotAfter > Now.AddYears(9)));
    }

    private static X509Certificate2 Parse(string pem) => X509Certificate2.CreateFromPem(pem);

    private static string RequestOf(string name)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP384);
        return new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA384).CreateSigningRequestPem();
    }

    private string IdentityOf(string hsm) => _roots.Certify(RequestOf(hsm), default, Then).Owner;

    private string Answer(RenewalRequest request, string[] present) =>
        request.Answer(RenewalRequest.BuildQuestion(present), ClusterTrust.KeySha256(Parse(_cluster)), _roots, _customer, default, Now);
}
