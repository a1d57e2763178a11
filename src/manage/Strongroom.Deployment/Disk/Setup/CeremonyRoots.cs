using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Deployment.Setup.Ceremony;

namespace Strongroom.Deployment.Disk.Setup;

/// <summary>
/// The two root CAs, and the certificates that they sign. People create the roots once, on a machine of their choice. After that, the roots' keys are only
/// needed to certify HSMs. The keys are on P-384, and the certificates are X.509 v3 (RFC 5280). Roots are valid for 20 years and can certify one level of CAs.
/// A hardware identity is valid for 10 years and can sign only certificates of its own HSM.
/// </summary>
public sealed class CeremonyRoots(string folder)
{
    private const int RootYears = 20;
    private const int IdentityYears = 10;

    public static string RootCertificateFile(string folder, RootKind kind) => Path.Combine(folder, $"{NameOf(kind)}-root.crt");

    private string CertificateFile(RootKind kind) => RootCertificateFile(folder, kind);

    internal string KeyFile(RootKind kind) => Path.Combine(folder, $"{NameOf(kind)}-root.key");

    /// <exception cref="RefusalException">This user has no access to the folder.</exception>
    public bool Exist => !UnfinishedRoots.AreIn(folder) && Enum.GetValues<RootKind>().All(kind => HasFile(CertificateFile(kind)) && HasFile(KeyFile(kind)));

    public bool AreEncrypted => Enum.GetValues<RootKind>().Any(kind => File.Exists(KeyFile(kind)) && AuthorityKeyFile.IsEncrypted(ReadKey(kind)));

    /// <exception cref="RefusalException">The passphrase does not open both roots.</exception>
    public void Check(ReadOnlySpan<byte> passphrase)
    {
        foreach (var kind in Enum.GetValues<RootKind>())
        {
            OpenRoot(kind, passphrase).Dispose();
        }
    }

    /// <summary>Creates both roots. Refuses to replace existing roots, except incomplete ones that an interrupted run has left.</summary>
    /// <param name="passphrase">Encrypts the key files (PKCS #8, PBKDF2). If it is empty, the files are not encrypted. Use that only for development.</param>
    public void Create(string organisation, ReadOnlySpan<byte> passphrase, DateTimeOffset now)
    {
        Directory.CreateDirectory(folder, PrivateFile.OwnerOnlyDirectory);
        var kinds = Enum.GetValues<RootKind>();
        RefuseToReplace();
        string[] files = [.. kinds.SelectMany(kind => new[] { CertificateFile(kind), KeyFile(kind) })];
        using var unfinished = UnfinishedRoots.Begin(folder, [.. files.Select(file => Path.GetFileName(file))]);
        RefuseToReplace(); // another command may have created them meanwhile
        unfinished.Mark();
        foreach (var kind in kinds)
        {
            using var key = ECDsa.Create(ECCurve.NamedCurves.nistP384);
            var name = new X500DistinguishedNameBuilder();
            name.AddCommonName($"Strongroom {NameOf(kind)} root");
            name.AddOrganizationName(organisation);
            var request = new CertificateRequest(name.Build(), key, HashAlgorithmName.SHA384);
            AddCaExtensions(request, pathLength: 1);
            using var certificate = request.CreateSelfSigned(now.AddMinutes(-5), now.AddYears(RootYears));
            PrivateFile.Write(KeyFile(kind), AuthorityKeyFile.Export(key, passphrase));
            PrivateFile.Write(CertificateFile(kind), certificate.ExportCertificatePem() + "\n", PrivateFile.Everyone);
        }

        unfinished.Finish();
    }

    /// <summary>Extends both roots. Their keys and names stay the same, so the certificates that they have signed stay valid.</summary>
    /// <param name="passphrase">The passphrase of the key files; empty if they are not encrypted.</param>
    public void Renew(ReadOnlySpan<byte> passphrase, DateTimeOffset now)
    {
        foreach (var kind in Enum.GetValues<RootKind>())
        {
            using var root = OpenRoot(kind, passphrase);
            PrivateFile.Write(CertificateFile(kind), RootRenewal.Extend(root, now.AddYears(RootYears)), PrivateFile.Everyone);
        }
    }

    /// <summary>Returns a root's certificate in PEM.</summary>
    public string Certificate(RootKind kind) => File.ReadAllText(CertificateFile(kind));

    /// <summary>Copies the roots' certificates into an HSM's folder, so that their dates are known while the roots are offline.</summary>
    public void CopyCertificatesTo(string hsmFolder) => WriteCertificates(hsmFolder, Certificate);

    internal static void WriteCertificates(string hsmFolder, Func<RootKind, string> read)
    {
        foreach (var kind in Enum.GetValues<RootKind>())
        {
            PrivateFile.Write(RootCertificateFile(hsmFolder, kind), read(kind));
        }
    }

    private void RefuseToReplace()
    {
        foreach (var kind in Enum.GetValues<RootKind>())
        {
            if (!UnfinishedRoots.AreIn(folder) && (File.Exists(CertificateFile(kind)) || File.Exists(KeyFile(kind))))
            {
                throw new RefusalException($"{folder} already contains the {NameOf(kind)} identity CA; HSMs may be certified under it.", Problem.RootExists);
            }
        }
    }

    // Unlike File.Exists, this reports a missing permission instead of returning false.
    private bool HasFile(string file)
    {
        try
        {
            File.GetAttributes(file);
            return true;
        }
        catch (Exception missing) when (missing is FileNotFoundException or DirectoryNotFoundException)
        {
            return false;
        }
        catch (UnauthorizedAccessException denied)
        {
            throw ToPermissionRefusal(denied);
        }
    }

    private string ReadKey(RootKind kind)
    {
        try
        {
            return File.ReadAllText(KeyFile(kind));
        }
        catch (UnauthorizedAccessException denied)
        {
            throw ToPermissionRefusal(denied);
        }
    }

    // Running as root would not help, because the command switches to the user who owns the deployment.
    private RefusalException ToPermissionRefusal(UnauthorizedAccessException denied) =>
        new(
            $"Cannot read the identity CAs in {folder}: permission denied for user {Environment.UserName}. Give this user access to the folder and its files while the command runs.",
            inner: denied
        );

    /// <summary>Certifies the identity key in <paramref name="requestPem"/> under both roots.</summary>
    /// <param name="requestPem">The request (PKCS #10), signed by an EC key on P-256 or P-384. Only its name and key are used.</param>
    /// <param name="passphrase">The passphrase of the key files; empty if they are not encrypted.</param>
    /// <exception cref="RefusalException">The request is malformed, is not signed by its own key, or has another kind of key. Or the roots can't be
    /// opened.</exception>
    public IdentityCertificates Certify(string requestPem, ReadOnlySpan<byte> passphrase, DateTimeOffset now) =>
        Certify(ReadRequest(requestPem), passphrase, now);

    /// <summary>Like <see cref="Certify(string, ReadOnlySpan{byte}, DateTimeOffset)"/>, for the name and key of a certificate that the caller has checked.</summary>
    internal IdentityCertificates CertifyAgain(string certificatePem, ReadOnlySpan<byte> passphrase, DateTimeOffset now)
    {
        using var certificate = X509Certificate2.CreateFromPem(certificatePem);
        return Certify(new CertificateRequest(certificate.SubjectName, certificate.PublicKey, HashAlgorithmName.SHA384), passphrase, now);
    }

    /// <summary>Extends the roots unless they outlive an identity certified now by at least a year.</summary>
    internal void RenewIfExpiringSoon(ReadOnlySpan<byte> passphrase, DateTimeOffset now)
    {
        using var owner = X509Certificate2.CreateFromPem(Certificate(RootKind.Owner));
        using var manufacturer = X509Certificate2.CreateFromPem(Certificate(RootKind.Manufacturer));
        if (Earlier(owner.NotAfter, manufacturer.NotAfter) < now.AddYears(IdentityYears + 1))
        {
            Renew(passphrase, now);
        }
    }

    private IdentityCertificates Certify(CertificateRequest request, ReadOnlySpan<byte> passphrase, DateTimeOffset now) =>
        new(Issue(RootKind.Owner, request, passphrase, now), Issue(RootKind.Manufacturer, request, passphrase, now));

    /// <summary>Returns the checked passphrase, which the caller clears. Empty if the keys are not encrypted.</summary>
    /// <param name="ask">Returns the forms of the passphrase. Only called if the keys are encrypted.</param>
    public byte[] ReadPassphrase(Func<byte[][]> ask)
    {
        var passphrase = AreEncrypted ? ChoosePassphrase(ask()) : [];
        try
        {
            Check(passphrase);
            return passphrase;
        }
        catch
        {
            CryptographicOperations.ZeroMemory(passphrase);
            throw;
        }
    }

    /// <summary>Returns the first passphrase that opens the roots, and clears the others.</summary>
    /// <param name="passphrases">At least one. If no earlier one fits, the last is returned without a test.</param>
    public byte[] ChoosePassphrase(byte[][] passphrases)
    {
        byte[]? chosen = null;
        try
        {
            chosen = passphrases[..^1].FirstOrDefault(CanOpenWith) ?? passphrases[^1];
            return chosen;
        }
        finally
        {
            TypedText.ClearForms(passphrases, except: chosen);
        }
    }

    private bool CanOpenWith(byte[] passphrase)
    {
        try
        {
            Check(passphrase);
            return true;
        }
        catch (RefusalException)
        {
            return false;
        }
    }

    private string Issue(RootKind kind, CertificateRequest csr, ReadOnlySpan<byte> passphrase, DateTimeOffset now)
    {
        using var root = OpenRoot(kind, passphrase);
        if (root.NotAfter <= now)
        {
            throw new RefusalException(
                $"The {NameOf(kind)} identity CA in {folder} has expired. Run `strongroom ceremony renew --ceremony {ShellWord.Quote(folder)}`, then repeat this command."
            );
        }

        var request = new CertificateRequest(csr.SubjectName, csr.PublicKey, HashAlgorithmName.SHA384);
        AddCaExtensions(request, pathLength: 0);
        request.CertificateExtensions.Add(
            X509AuthorityKeyIdentifierExtension.CreateFromCertificate(root, includeKeyIdentifier: true, includeIssuerAndSerial: false)
        );
        var start = now.AddMinutes(-5) > root.NotBefore ? now.AddMinutes(-5) : root.NotBefore;
        using var issued = request.Create(root, start, Earlier(now.AddYears(IdentityYears), root.NotAfter), CertificateSerial.Generate());
        return issued.ExportCertificatePem() + "\n";
    }

    private X509Certificate2 OpenRoot(RootKind kind, ReadOnlySpan<byte> passphrase)
    {
        if (UnfinishedRoots.AreIn(folder) || !HasFile(CertificateFile(kind)) || !HasFile(KeyFile(kind)))
        {
            throw new RefusalException($"There is no {NameOf(kind)} identity CA in {folder}.", Problem.NoRoots, folder);
        }

        var keyPem = ReadKey(kind);
        try
        {
            using var certificate = X509CertificateLoader.LoadCertificateFromFile(CertificateFile(kind));
            using var ec = ECDsa.Create();
            AuthorityKeyFile.Import(ec, keyPem, passphrase);
            return certificate.CopyWithPrivateKey(ec);
        }
        catch (Exception error) when (error is CryptographicException or ArgumentException)
        {
            throw new RefusalException($"The {NameOf(kind)} identity CA in {folder} can't be opened: {error.Message}", inner: error);
        }
    }

    private static CertificateRequest ReadRequest(string pem)
    {
        CertificateRequest request;
        try
        {
            // The request's own signature proves that the sender has the private key. The request's extensions are ignored.
            request = CertificateRequest.LoadSigningRequestPem(pem, HashAlgorithmName.SHA384);
        }
        catch (Exception error) when (error is CryptographicException or ArgumentException)
        {
            throw new RefusalException($"The identity request is not valid: {error.Message}", inner: error);
        }

        using var key = request.PublicKey.GetECDsaPublicKey();
        if (key?.KeySize is not (256 or 384))
        {
            throw new RefusalException(
                $"The identity request has a key that is not on P-256 or P-384 (algorithm {request.PublicKey.Oid.Value}, {key?.KeySize ?? 0} bits)."
            );
        }

        return request;
    }

    /// <summary>Adds the extensions of a CA. Without a path length, it may certify any number of levels of CAs.</summary>
    internal static void AddCaExtensions(CertificateRequest request, int? pathLength)
    {
        request.CertificateExtensions.Add(
            new X509BasicConstraintsExtension(certificateAuthority: true, pathLength is not null, pathLength ?? 0, critical: true)
        );
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign, critical: true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
    }

    private static DateTimeOffset Earlier(DateTimeOffset one, DateTime other) => one < other ? one : other;

    private static string NameOf(RootKind kind) => kind == RootKind.Owner ? "owner" : "manufacturer";
}
