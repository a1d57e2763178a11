using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Setup.Ceremony;
using Strongroom.Manage.Tests.Deployment.Machines.Joining;

namespace Strongroom.Manage.Tests.Deployment.Disk.Setup;

public sealed class CeremonyRootsTests : EmptyDeployment
{
    private CeremonyRoots Roots => new(Layout.Ceremony);

    [Fact]
    public void Create_replaces_only_unfinished_roots()
    {
        Roots.Create("Example", [], Now);
        var id = IdentityCaId.OfFolder(Layout.Ceremony);
        Assert.True(Roots.Exist);
        Assert.False(Roots.AreEncrypted);
        Refused("already contains", () => Roots.Create("Example", [], Now));
        Assert.False(IdentityCaId.Differs(Layout.Ceremony, id));
        Put("ceremony/unfinished-roots", "incomplete");
        Assert.False(Roots.Exist);
        Refused("There is no owner", () => Roots.Check([]));

        Roots.Create("Example", [], Now);

        Assert.True(Roots.Exist);
        Refused("of another cluster", () => IdentityCaId.Require(Layout.Ceremony, id));
        Assert.False(IdentityCaId.Differs(Layout.Ceremony, null));
    }

    [Theory]
    [InlineData(8, 20)]
    [InlineData(10, 30)]
    public void RenewIfShort_extends_only_roots_that_end_too_soon(int years, int end)
    {
        Roots.Create("Example", [], Now);

        Roots.RenewIfExpiringSoon([], Now.AddYears(years));

        Assert.All(Enum.GetValues<RootKind>(), kind => Assert.Equal(Now.AddYears(end), CertificateDates.ParseLastExpiry(Roots.Certificate(kind))));
    }

    [Fact]
    public void Identity_lasts_ten_years_within_its_roots_and_needs_a_supported_key()
    {
        Roots.Create("Example", [], Now);
        var request = Applicant.SigningRequestOn(ECCurve.NamedCurves.nistP256);

        using var early = X509Certificate2.CreateFromPem(Roots.Certify(request, [], Now.AddYears(1)).Owner);
        using var late = X509Certificate2.CreateFromPem(Roots.Certify(request, [], Now.AddYears(19)).Manufacturer);

        Assert.Equal(Now.AddYears(1).AddMinutes(-5).UtcDateTime, early.NotBefore.ToUniversalTime());
        Assert.Equal((Now.AddYears(11).UtcDateTime, Now.AddYears(20).UtcDateTime), (early.NotAfter.ToUniversalTime(), late.NotAfter.ToUniversalTime()));
        Assert.Contains("owner root", early.Issuer);
        Assert.Contains("manufacturer root", late.Issuer);
        Refused("has expired", () => Roots.Certify(request, [], Now.AddYears(20)));
        var advice = $"`strongroom ceremony renew --ceremony {ShellWord.Quote(Layout.Ceremony)}`";
        Refused(advice, () => Roots.Certify(request, [], Now.AddYears(20)));
        Refused("is not valid", () => Roots.Certify("none", [], Now));
        Refused("not on P-256 or P-384", () => Roots.Certify(Applicant.SigningRequestOn(ECCurve.NamedCurves.nistP521), [], Now));
    }

    [Fact]
    public void Renewed_identity_keeps_its_key_and_names_its_roots_and_can_issue_no_ca()
    {
        Roots.Create("Example", [], Now);
        var first = Roots.Certify(Applicant.SigningRequestOn(ECCurve.NamedCurves.nistP384), [], Now).Owner;
        Deploy(Second, First);
        Put($"hsms/{HsmA}/cluster.sealed");

        Put($"hsms/{HsmA}/owner-hardware.crt", Roots.CertifyAgain(first, [], Now.AddDays(-1)).Owner);
        Roots.CopyCertificatesTo(At($"hsms/{HsmA}"));

        using var root = X509Certificate2.CreateFromPem(Text($"hsms/{HsmA}/owner-root.crt"));
        using var before = X509Certificate2.CreateFromPem(first);
        using var renewed = X509Certificate2.CreateFromPem(Text($"hsms/{HsmA}/owner-hardware.crt"));
        Assert.Equal((before.Subject, before.GetPublicKeyString()), (renewed.Subject, renewed.GetPublicKeyString()));
        Assert.Equal((root.Subject, root.NotBefore), (renewed.Issuer, renewed.NotBefore));
        Assert.NotEqual(before.SerialNumber, renewed.SerialNumber);
        Assert.Equal(Now.AddMinutes(-5).UtcDateTime, root.NotBefore.ToUniversalTime());
        using var rootKey = root.GetECDsaPublicKey()!;
        Assert.Equal(384, rootKey.KeySize);
        var usage = root.Extensions.OfType<X509KeyUsageExtension>().Single();
        Assert.Equal(X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign, usage.KeyUsages);
        Assert.Contains("O=Example", root.Subject, StringComparison.Ordinal);
        Assert.Equal(((true, true, 1), (true, true, 0)), (Constraints(root), Constraints(renewed)));
        Assert.Equal(Text("ceremony/manufacturer-root.crt"), Text($"hsms/{HsmA}/manufacturer-root.crt"));
        Assert.Equal(PrivateFile.OwnerOnly, File.GetUnixFileMode(At("ceremony/owner-root.key")));
        Assert.Equal(IdentityCaId.OfFolder(Layout.Ceremony) ?? "missing", IdentityCaId.OfCluster(Layout, ClusterA));
        Assert.Null(IdentityCaId.OfCluster(Layout, ClusterB) ?? IdentityCaId.OfHsm(Layout, "other") ?? IdentityCaId.OfHsm(Layout, HsmB));
        Assert.False(IdentityCaId.Differs(At("missing"), "id"));

        static (bool, bool, int) Constraints(X509Certificate2 certificate)
        {
            var found = certificate.Extensions.OfType<X509BasicConstraintsExtension>().Single();
            return (found.CertificateAuthority, found.HasPathLengthConstraint, found.PathLengthConstraint);
        }
    }

    [Theory]
    [InlineData("owner-root.crt")]
    [InlineData("owner-root.key")]
    [InlineData("manufacturer-root.crt")]
    [InlineData("manufacturer-root.key")]
    public void Any_single_file_is_protected_but_is_not_enough(string name)
    {
        Put($"ceremony/{name}", "BEGIN ENCRYPTED PRIVATE KEY");

        Assert.Equal((false, name.EndsWith(".key", StringComparison.Ordinal)), (Roots.Exist, Roots.AreEncrypted));
        Refused("already contains", () => Roots.Create("Example", [], Now));
        Refused("There is no owner", () => Roots.Check([]));
        Assert.Equal(name, Names("ceremony"));
    }

    [Fact]
    public void Choose_takes_the_last_passphrase_only_when_no_other_opens_both_roots_and_clears_the_rest()
    {
        Roots.Create("Example", [], Now);
        byte[][] passphrases = ["first"u8.ToArray(), "last"u8.ToArray()];
        Assert.Same(passphrases[0], Roots.ChoosePassphrase(passphrases));
        Assert.Equal("first"u8.ToArray(), passphrases[0]);
        Assert.Equal(new byte[4], passphrases[1]);

        Put("ceremony/manufacturer-root.key", Text("ceremony/owner-root.key"));
        Assert.Same(passphrases[1], Roots.ChoosePassphrase(passphrases));
        Assert.Equal(new byte[5], passphrases[0]);
        Refused("can't be opened", () => Roots.Check([]));

        File.Delete(At("ceremony/manufacturer-root.key"));
        Assert.False(Roots.Exist);
    }

    [Theory]
    [InlineData("ceremony/owner-root.crt")]
    [InlineData("ceremony/manufacturer-root.crt")]
    public void RenewIfShort_extends_both_roots_when_one_has_less_than_eleven_years_left(string file)
    {
        var later = Now.AddYears(9).AddDays(1);
        Roots.Create("Example", [], Now);
        Assert.Equal(PrivateFile.Everyone, File.GetUnixFileMode(At(file)));
        var first = Text(file);
        Roots.Renew([], Now.AddYears(5));
        Put(file, first);

        Roots.RenewIfExpiringSoon([], later);

        Assert.Equal(later.AddYears(20), CertificateDates.ReadChainExpiry(At("ceremony/owner-root.crt")));
        Assert.Equal(later.AddYears(20), CertificateDates.ReadChainExpiry(At("ceremony/manufacturer-root.crt")));
        Assert.Equal(PrivateFile.Everyone, File.GetUnixFileMode(At(file)));
    }

    [Fact]
    public void ReadPassphrase_asks_only_for_encrypted_roots_and_clears_a_wrong_passphrase()
    {
        Roots.Create("Example", [], Now);
        Assert.Empty(Roots.ReadPassphrase(() => throw new InvalidOperationException("asked")));
        using var key = ECDsa.Create();
        key.ImportFromPem(Text("ceremony/manufacturer-root.key"));
        var protection = new PbeParameters(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, 1000);
        Put("ceremony/manufacturer-root.key", key.ExportEncryptedPkcs8PrivateKeyPem("right"u8, protection));
        var right = "right"u8.ToArray();
        var wrong = "wrong"u8.ToArray();

        Refused("can't be opened", () => Roots.ReadPassphrase(() => [wrong]));

        Assert.Equal(new byte[5], wrong);
        Assert.Equal("right"u8.ToArray(), Roots.ReadPassphrase(() => [right]));
    }

    [Fact]
    public void Create_can_be_repeated_when_it_has_failed_halfway()
    {
        var obstacle = Directory.CreateDirectory(At("ceremony/manufacturer-root.crt"));
        Assert.NotNull(Record.Exception(() => Roots.Create("Example", [], Now)));
        obstacle.Delete();
        Assert.True(Has("ceremony/owner-root.key"));
        Refused("There is no owner", () => Roots.Check([]));

        Roots.Create("Example", [], Now);

        Assert.True(Roots.Exist);
    }

    [Fact]
    public void Create_makes_a_private_folder_and_refusals_name_their_problem()
    {
        var roots = new CeremonyRoots(At("medium"));
        Assert.False(roots.Exist);
        var missing = Assert.Throws<RefusalException>(() => roots.Check([]));
        Assert.Equal((Problem.NoRoots, At("medium")), (missing.Problem, missing.Subject));

        roots.Create("Example", [], Now);

        Assert.Equal(PrivateFile.OwnerOnlyDirectory, File.GetUnixFileMode(At("medium")));
        var existing = Assert.Throws<RefusalException>(() => roots.Create("Example", [], Now));
        Assert.Equal(Problem.RootExists, existing.Problem);
        File.Delete(At("medium/manufacturer-root.crt"));
        Assert.False(roots.Exist);
        Refused("There is no manufacturer", () => roots.Check([]));
    }

    [Fact]
    public void Encrypted_roots_certify_and_renew_with_the_right_form_of_their_passphrase()
    {
        Roots.Create("Example", [], Now);
        var protection = new PbeParameters(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, 1000);
        foreach (var file in Directory.GetFiles(Layout.Ceremony, "*.key"))
        {
            using var key = ECDsa.Create();
            key.ImportFromPem(Text(file));
            Put(file, key.ExportEncryptedPkcs8PrivateKeyPem("right"u8, protection));
        }

        var passphrase = Roots.ReadPassphrase(() => ["first"u8.ToArray(), "right"u8.ToArray(), "last"u8.ToArray()]);
        var first = Roots.Certify(Applicant.SigningRequestOn(ECCurve.NamedCurves.nistP256), passphrase, Now);
        Roots.RenewIfExpiringSoon(passphrase, Now.AddYears(15));
        var renewed = Roots.CertifyAgain(first.Owner, passphrase, Now.AddYears(15));

        using var identity = X509Certificate2.CreateFromPem(renewed.Manufacturer);
        Assert.Equal(Now.AddYears(25).UtcDateTime, identity.NotAfter.ToUniversalTime());
    }

    [Fact]
    public void Id_is_unknown_when_the_certificate_is_damaged_or_unreadable()
    {
        Put("damaged/owner-root.crt", "damaged");
        Directory.CreateDirectory(At("unreadable/owner-root.crt"));

        Assert.Null(IdentityCaId.OfFolder(At("damaged")));
        Assert.Null(IdentityCaId.OfFolder(At("unreadable")));
    }
}
