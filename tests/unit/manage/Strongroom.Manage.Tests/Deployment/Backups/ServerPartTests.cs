using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Deployment.Backups.Contents;
using Strongroom.Deployment.Clusters.Certificates;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Deployment.Servers.XksServing;
using Strongroom.Xks;

namespace Strongroom.Manage.Tests.Deployment.Backups;

public sealed class ServerPartTests : IDisposable
{
    private readonly Layout _layout = new(Directory.CreateTempSubdirectory("sr-parts-").FullName);

    public void Dispose() => Directory.Delete(_layout.Root, recursive: true);

    [Theory]
    [InlineData("kms/identity.sealed", true, false)]
    [InlineData("xks/proxy.pem", true, false)]
    [InlineData("vault/vault.json", true, false)]
    [InlineData("kmip/server.crt", true, false)]
    [InlineData("endpoint/server.key", true, false)]
    [InlineData("endpoint/env", false, false)]
    [InlineData("endpoint/identities.sealed.imported", false, false)]
    [InlineData("kms/root.key.lock", false, false)]
    [InlineData("xks/proxy.p12", false, true)]
    [InlineData("vault/env", false, true)]
    public void File_of_a_server_is_kept_or_declared_or_named_by_doctor(string name, bool isKept, bool isNamed)
    {
        var file = Path.Combine(_layout.Root, name);
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        File.WriteAllText(file, "");

        Assert.Equal(isKept, ServerPart.All.SelectMany(part => part.ListBackedUpFiles(_layout)).Contains(file));
        Assert.Equal(isNamed, ServerPart.FindOmitted(_layout).Any(finding => finding.Text.Contains(file, StringComparison.Ordinal)));
    }

    [Fact]
    public void Each_certificate_of_the_KMS_is_watched_as_its_kind()
    {
        var files = new KmsFiles(_layout);
        var certificates = ServerPart.All.Single(part => part.Folder == "kms").Certificates;
        Directory.CreateDirectory(files.Folder);
        var record = new KmsRecord(KmsRecord.CurrentFormat, BackupSite.Cluster, "kms-1");
        files.Write(record with { ProxyAuthorities = "" });
        Assert.Empty(certificates(_layout));

        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var (begins, ends) = (BackupSite.Now, BackupSite.Now.AddDays(1));
        using var certificate = new CertificateRequest("CN=any", key, HashAlgorithmName.SHA256).CreateSelfSigned(begins, ends);
        string[] paths = [.. "abcd".Select(name => Path.Combine(_layout.Root, $"{name}.crt"))];
        Array.ForEach(paths, path => File.WriteAllText(path, certificate.ExportCertificatePem()));
        files.Write(
            record with
            {
                ProxyClientCertificate = paths[0],
                ClusterClientCertificate = paths[1],
                ProxyAuthorities = paths[2],
                AttestationAuthorities = paths[3],
            }
        );

        DatedCertificate[] expected =
        [
            new(CertificateKind.KmsClient, "KMS", paths[0], ends) { Begins = begins },
            new(CertificateKind.KmsClient, "KMS", paths[1], ends) { Begins = begins },
            new(CertificateKind.KmsProxyCa, "KMS", paths[2], ends),
            new(CertificateKind.KmsAttestationCa, "KMS", paths[3], ends),
        ];
        Assert.Equal(expected, certificates(_layout).ToArray());
    }

    [Theory]
    [InlineData("kms", "identity.next rotation went-back undecided check-keys unusable-keys kmip-certificates kmip-scopes seed.json.result")]
    [InlineData("xks", "password-refused")]
    [InlineData("endpoint", "common-settings authority.shared identities.frozen endpoint.removed server.key.new a.sock records.sealed.damaged")]
    public void Doctor_names_only_the_unknown_file_among_those_that_a_server_creates_again(string folder, string names)
    {
        var path = Directory.CreateDirectory(Path.Combine(_layout.Root, folder)).FullName;
        Array.ForEach($"{names} unknown".Split(' '), name => File.WriteAllText(Path.Combine(path, name), ""));

        Assert.Equal($"backups don't contain {path}/unknown", Assert.Single(ServerPart.FindOmitted(_layout)).Text);
    }

    [Fact]
    public void Certificates_of_the_endpoint_and_the_XKS_proxy_are_watched_as_their_kinds()
    {
        var endpoint = new EndpointFiles(_layout);
        var parts = Array.FindAll(ServerPart.All, part => part.Folder is "xks" or "endpoint");
        Assert.Empty(parts.SelectMany(part => part.Certificates(_layout)));

        _layout.Create();
        endpoint.CreateFolder();
        Directory.CreateDirectory(Path.Combine(_layout.Root, "xks"));
        using var authority = new TestAuthority("any");
        string[] paths = [Path.Combine(_layout.Root, "a.crt"), Path.Combine(_layout.Root, "b.crt"), endpoint.Certificate, endpoint.Authority];
        Array.ForEach(paths, path => File.WriteAllText(path, authority.Pem));
        File.WriteAllText(endpoint.RecordFile, "{}");
        var proxy = new XksRecord(XksRecord.CurrentFormat, BackupSite.Cluster, "127.0.0.1:1", paths[0], "key", "user", "password");
        XksSetup.FileOf(_layout).Change(_ => proxy with { ClientAuthority = paths[1] });

        (CertificateKind, string, string)[] expected =
        [
            (CertificateKind.Xks, "XKS proxy", paths[0]),
            (CertificateKind.XksClientCa, "XKS proxy", paths[1]),
            (CertificateKind.Endpoint, "endpoint", paths[2]),
            (CertificateKind.EndpointCa, "endpoint", paths[3]),
        ];
        Assert.Equal(expected, parts.SelectMany(part => part.Certificates(_layout)).Select(found => (found.Kind, found.Of, found.Source)).ToArray());
    }
}
