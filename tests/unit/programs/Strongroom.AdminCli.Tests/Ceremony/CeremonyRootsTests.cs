using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Strongroom.AdminCli.Ceremony;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Setup.Ceremony;

namespace Strongroom.AdminCli.Tests.Ceremony;

public sealed class CeremonyRootsTests : IDisposable
{
    private static readonly DateTimeOffset Now = TimeProvider.System.GetUtcNow();
    private const uint Nobody = 65534;
    private readonly TemporaryDirectory _folder = new();

    [Fact]
    public void OpenSSL_verifies_a_certificate_of_the_HSM_through_either_chain()
    {
        var roots = new CeremonyRoots(_folder.Path);
        roots.Create("Test", [], Now);
        using var identity = ECDsa.Create(ECCurve.NamedCurves.nistP384);
        var issued = roots.Certify(Request(identity), [], Now);
        File.WriteAllText(_folder["hsm.crt"], CertificateOfTheHsm(identity, issued.Owner));

        foreach (var (root, hardware) in new[] { (RootKind.Owner, issued.Owner), (RootKind.Manufacturer, issued.Manufacturer) })
        {
            File.WriteAllText(_folder["hardware.crt"], hardware);
            Assert.Equal(
                0,
                OpenSsl(
                    "verify",
                    "-x509_strict",
                    "-CAfile",
                    CeremonyRoots.RootCertificateFile(_folder.Path, root),
                    "-untrusted",
                    _folder["hardware.crt"],
                    _folder["hsm.crt"]
                )
            );
        }
    }

    [Fact]
    public void A_certificate_is_not_valid_under_the_other_root()
    {
        var roots = new CeremonyRoots(_folder.Path);
        roots.Create("Test", [], Now);
        using var identity = ECDsa.Create(ECCurve.NamedCurves.nistP384);
        File.WriteAllText(_folder["hardware.crt"], roots.Certify(Request(identity), [], Now).Owner);

        Assert.NotEqual(0, OpenSsl("verify", "-CAfile", CeremonyRoots.RootCertificateFile(_folder.Path, RootKind.Manufacturer), _folder["hardware.crt"]));
    }

    [Fact]
    public void Roots_are_never_replaced()
    {
        var roots = new CeremonyRoots(_folder.Path);
        roots.Create("Test", [], Now);
        var before = File.ReadAllText(_folder["owner-root.key"]);

        Assert.Contains("already", Assert.Throws<RefusalException>(() => roots.Create("Test", [], Now)).Message, StringComparison.Ordinal);
        Assert.Equal(before, File.ReadAllText(_folder["owner-root.key"]));
    }

    [Theory]
    [InlineData("owner-root.key")]
    [InlineData("owner-root.key", "owner-root.crt", "manufacturer-root.key.123.new")]
    [InlineData("owner-root.key", "owner-root.crt", "manufacturer-root.key", "manufacturer-root.crt")]
    public void Interrupted_creation_is_repeated_from_the_start(params string[] left)
    {
        Array.ForEach(left, name => File.WriteAllText(_folder[name], "left"));
        File.WriteAllText(_folder["notes"], "mine");
        File.WriteAllText(_folder["unfinished-roots"], "left");
        var roots = new CeremonyRoots(_folder.Path);
        Assert.False(roots.Exist);
        Assert.Throws<RefusalException>(() => roots.Check([]));

        roots.Create("Test", [], Now);

        roots.Check([]);
        Assert.True(roots.Exist);
        Assert.Equal(
            ["manufacturer-root.crt", "manufacturer-root.key", "notes", "owner-root.crt", "owner-root.key"],
            Directory.GetFiles(_folder.Path).Select(file => Path.GetFileName(file)).Order(StringComparer.Ordinal)
        );
    }

    [Fact]
    public void Only_one_command_at_a_time_creates_roots()
    {
        using var other = new FileStream(_folder["unfinished-roots"], FileMode.CreateNew, FileAccess.ReadWrite, FileShare.None);

        Assert.Contains(
            "Another command",
            Assert.Throws<RefusalException>(() => new CeremonyRoots(_folder.Path).Create("Test", [], Now)).Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Only_the_owner_can_read_the_keys()
    {
        new CeremonyRoots(_folder.Path).Create("Test", [], Now);

        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(_folder["owner-root.key"]));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(_folder["manufacturer-root.key"]));
    }

    [Theory]
    [InlineData(".")]
    [InlineData("owner-root.key")]
    public void Unreadable_roots_are_not_reported_as_missing(string denied)
    {
        var roots = new CeremonyRoots(_folder.Path);
        roots.Create("Test", [], Now);
        File.SetUnixFileMode(_folder.Path, (UnixFileMode)0b111_101_101);
        File.SetUnixFileMode(_folder[denied], UnixFileMode.None);

        var refusal = AsAnotherUser(() => Assert.Throws<RefusalException>(() => _ = roots.Exist && roots.AreEncrypted));

        File.SetUnixFileMode(_folder.Path, PrivateFile.OwnerOnlyDirectory);
        Assert.Contains("permission denied for user", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Folder_of_the_roots_of_a_cluster_is_remembered()
    {
        var layout = new Layout(_folder["deployment"]);
        layout.Create();
        var media = _folder["media"];
        new CeremonyRoots(media).Create("Test", [], Now);
        DeploymentFile.Change(layout, deployment =>
            deployment with
            {
                Hsms =
                [
                    new HsmRecord("hsm-a", "cluster-a", "127.0.0.1", "file", "a"),
                    new HsmRecord("hsm-b", "cluster-b", "127.0.0.2", "file", "a") { Ceremony = media },
                ],
            }
        );
        Assert.Equal(media, RootsOption.FindRecordedFolder(layout, "cluster-b"));
        Assert.Equal(media, RootsOption.FindRecordedFolder(layout, null));

        // Another cluster's roots.
        new CeremonyRoots(layout.Ceremony).Create("Test", [], Now);
        Assert.Equal(media, RootsOption.FindRecordedFolder(layout, "cluster-b"));
        Assert.Null(RootsOption.FindRecordedFolder(layout, "cluster-a"));
        Assert.Null(RootsOption.FindRecordedFolder(layout, null));

        // The medium is not mounted.
        Directory.Delete(media, recursive: true);
        Assert.Null(RootsOption.FindRecordedFolder(layout, "cluster-b"));
    }

    [Fact]
    public void Unmounted_folder_of_the_named_cluster_comes_before_that_of_another_cluster()
    {
        var layout = new Layout(_folder["deployment"]);
        layout.Create();
        HsmRecord[] hsms =
        [
            new("hsm-a", "cluster-a", "127.0.0.1", "file", "a") { Ceremony = _folder["first"] },
            new("hsm-b", "cluster-b", "127.0.0.2", "file", "a") { Ceremony = _folder["second"] },
        ];
        DeploymentFile.Change(layout, deployment => deployment with { Hsms = hsms });

        Assert.Equal(_folder["second"], RootsOption.FindRecordedFolder(layout, "cluster-b"));
    }

    [Fact]
    [SystemTest(Needs.Computing)]
    public void A_passphrase_is_needed_again_to_certify()
    {
        var roots = new CeremonyRoots(_folder.Path);
        roots.Create("Test", "right"u8, Now);
        using var identity = ECDsa.Create(ECCurve.NamedCurves.nistP384);

        Assert.Contains(
            "can't be opened",
            Assert.Throws<RefusalException>(() => roots.Certify(Request(identity), "wrong"u8, Now)).Message,
            StringComparison.Ordinal
        );
        Assert.NotEmpty(roots.Certify(Request(identity), "right"u8, Now).Owner);
    }

    [Fact]
    public void A_request_that_its_own_key_did_not_sign_is_refused()
    {
        var roots = new CeremonyRoots(_folder.Path);
        roots.Create("Test", [], Now);
        using var identity = ECDsa.Create(ECCurve.NamedCurves.nistP384);
        var pem = Request(identity);
        var request = Convert.FromBase64String(pem[PemEncoding.Find(pem).Base64Data]);
        request[^1] ^= 1;

        Assert.Contains(
            "is not valid",
            Assert.Throws<RefusalException>(() => roots.Certify(PemEncoding.WriteString("CERTIFICATE REQUEST", request), [], Now)).Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void A_request_for_another_kind_of_key_is_refused()
    {
        var roots = new CeremonyRoots(_folder.Path);
        roots.Create("Test", [], Now);
        using var rsa = RSA.Create(2048);
        var request = new CertificateRequest("CN=hsm-test", rsa, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1).CreateSigningRequestPem();

        Assert.Contains("P-256 or P-384", Assert.Throws<RefusalException>(() => roots.Certify(request, [], Now)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Certificate_takes_only_the_name_and_key_from_the_request()
    {
        var roots = new CeremonyRoots(_folder.Path);
        roots.Create("Test", [], Now);
        using var identity = ECDsa.Create(ECCurve.NamedCurves.nistP384);
        var greedy = new CertificateRequest("CN=hsm-test", identity, HashAlgorithmName.SHA384);
        greedy.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, true, 7, true));

        using var issued = X509Certificate2.CreateFromPem(roots.Certify(greedy.CreateSigningRequestPem(), [], Now).Owner);

        Assert.Equal(0, Assert.Single(issued.Extensions.OfType<X509BasicConstraintsExtension>()).PathLengthConstraint);
        Assert.Equal("CN=hsm-test", issued.Subject);
    }

    public void Dispose() => _folder.Dispose();

    // Root may read everything. The file system checks this thread's access as another user until that is reset.
    private static T AsAnotherUser<T>(Func<T> read)
    {
        var self = setfsuid(Nobody);
        try
        {
            return read();
        }
        finally
        {
            _ = setfsuid((uint)self);
        }
    }

    [DllImport("libc")]
    private static extern int setfsuid(uint user);

    private static string Request(ECDsa key) => new CertificateRequest("CN=hsm-test", key, HashAlgorithmName.SHA384).CreateSigningRequestPem();

    private static string CertificateOfTheHsm(ECDsa identity, string identityPem)
    {
        using var issuer = X509Certificate2.CreateFromPem(identityPem).CopyWithPrivateKey(identity);
        using var cluster = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=cluster", cluster, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromCertificate(issuer, true, false));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, false));
        using var certificate = request.Create(issuer, Now.AddMinutes(-1), Now.AddYears(1), Encoding.ASCII.GetBytes("serial"));
        return certificate.ExportCertificatePem();
    }

    private static int OpenSsl(params string[] arguments)
    {
        using var process = Process.Start(new ProcessStartInfo("openssl", arguments) { RedirectStandardOutput = true, RedirectStandardError = true })!;
        process.WaitForExit();
        return process.ExitCode;
    }
}
