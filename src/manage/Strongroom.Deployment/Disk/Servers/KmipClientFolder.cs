using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Strongroom.Deployment.Disk.Servers;

/// <summary>The files that a KMIP client needs. They are written before the certificate is registered, and a key is never replaced.</summary>
internal sealed class KmipClientFolder(string path)
{
    private const string ClientAuthentication = "1.3.6.1.5.5.7.3.2";

    // What this object has created. Discard deletes nothing else.
    private bool _isFolderNew;
    private bool _isAuthorityNew;
    private bool _isKeyNew;

    public string Root { get; } = Path.GetFullPath(path, Environment.CurrentDirectory);

    public string Certificate => Path.Combine(Root, "client.crt");

    public string Key => Path.Combine(Root, "client.key");

    /// <summary>The certificate and its key. It is written first, so the other two files can be derived after an interruption.</summary>
    public string CombinedFile => Path.Combine(Root, "client.pem");

    public string Authority => Path.Combine(Root, "ca.crt");

    /// <summary>A suggested IAM policy. It is written only if the user needs one.</summary>
    public string Policy => Path.Combine(Root, "kmip-policy.json");

    /// <summary>Whether the certificate still waits for its registration. This distinguishes an interrupted command from a revoked certificate.</summary>
    internal bool IsPending => File.Exists(PendingFile);

    internal bool HasKey => File.Exists(CombinedFile);

    private string LockFile => Path.Combine(Root, ".lock");

    private string PendingFile => Path.Combine(Root, ".unregistered");

    internal static X509Certificate2 Read(string file)
    {
        try
        {
            var saved = SavedText.ReadBytes(file);
            var text = Encoding.UTF8.GetString(SavedText.ToUtf8(saved));
            return PemEncoding.TryFind(text, out _) ? X509Certificate2.CreateFromPem(text) : X509CertificateLoader.LoadCertificate(saved);
        }
        catch (CryptographicException unreadable)
        {
            throw new RefusalException($"{file} contains no X.509 certificate in PEM or DER.", "If it is PEM, save it as UTF-8.", inner: unreadable);
        }
    }

    /// <summary>Returns when a certificate was generated here. Its validity starts one day earlier.</summary>
    internal static DateTime CreationOf(X509Certificate2 generated) => generated.NotBefore.ToUniversalTime().AddDays(1);

    internal IDisposable Lock()
    {
        _isFolderNew = !Directory.Exists(Root);
        Directory.CreateDirectory(Root, PrivateFile.OwnerOnlyDirectory);
        DiskSync.DirectoryOf(Path.TrimEndingDirectorySeparator(Root));
        return FileLock.Take(LockFile);
    }

    /// <summary>Returns the folder's certificate. Generates it with its key if the folder has none.</summary>
    internal X509Certificate2 LoadOrGenerate(string name, int days, DateTimeOffset now)
    {
        if (!File.Exists(CombinedFile))
        {
            if (Array.Find([Key, Certificate], Path.Exists) is { } existing)
            {
                throw new RefusalException($"{existing} already exists, and is not overwritten.", "Name another folder with --out.");
            }

            PrivateFile.Write(PendingFile, "");
            PrivateFile.Write(CombinedFile, Generate(name, days, now));
            _isKeyNew = true;
        }

        if (IsPending)
        {
            var text = File.ReadAllText(CombinedFile);
            var endOfCertificate = PemEncoding.Find(text).Location.End;
            PrivateFile.Write(Certificate, text[..endOfCertificate] + "\n", PrivateFile.Everyone);
            PrivateFile.Write(Key, text[endOfCertificate..].TrimStart());
        }

        return Read(CombinedFile);
    }

    internal void WriteAuthority(string pem)
    {
        if (File.Exists(Authority) && File.ReadAllText(Authority) != pem)
        {
            throw new RefusalException($"{Authority} contains another CA, and is not overwritten.", "Name another folder with --out.");
        }

        _isAuthorityNew = !File.Exists(Authority);
        PrivateFile.Write(Authority, pem, PrivateFile.Everyone);
    }

    internal void WritePolicy(string policy) => PrivateFile.Write(Policy, policy + "\n", PrivateFile.Everyone);

    /// <summary>Deletes the files that this object has created. The key of an earlier run stays, because it may be registered. The caller has the lock.</summary>
    internal void Discard()
    {
        if (_isKeyNew)
        {
            // In this order, the next run can continue after an interruption.
            File.Delete(Key);
            File.Delete(Certificate);
            File.Delete(CombinedFile);
            File.Delete(PendingFile);
        }

        if (_isAuthorityNew)
        {
            File.Delete(Authority);
        }

        if (_isFolderNew && Directory.GetFileSystemEntries(Root).All(file => file == LockFile))
        {
            File.Delete(LockFile);
            Directory.Delete(Root);
        }
    }

    internal void MarkRegistered()
    {
        File.Delete(PendingFile);
        DiskSync.Directory(Root);
    }

    // Returns a self-signed certificate and its key in PEM. Some appliances accept only RSA-2048, and their clocks
    // can be wrong, so the certificate starts a day early.
    private static string Generate(string name, int days, DateTimeOffset now)
    {
        using var key = RSA.Create(2048);
        var subject = new X500DistinguishedNameBuilder();
        subject.AddCommonName(name);
        var request = new CertificateRequest(subject.Build(), key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForEndEntity());
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature | X509KeyUsageFlags.KeyEncipherment, critical: true));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid(ClientAuthentication)], critical: false));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        using var certificate = request.CreateSelfSigned(now.AddDays(-1), now.AddDays(days));
        return $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n";
    }
}
