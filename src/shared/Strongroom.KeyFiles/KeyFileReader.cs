using System.Formats.Asn1;
using System.Security.Cryptography.Pkcs;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Files;

namespace Strongroom.KeyFiles;

/// <summary>Collects the private keys and certificates of several files. It recognizes each format by the file's content.</summary>
/// <param name="askPassphrase">Gets a path, and returns the passphrase in UTF-8. It is called at most once for each file, and its result is cleared.</param>
/// <param name="skip">Gets each file or entry that can't be read.</param>
public sealed class KeyFileReader(Func<string, byte[]> askPassphrase, Action<SkippedEntry> skip) : IDisposable
{
    public const int MaxFileSize = 16 << 20;
    private const string FriendlyName = "1.2.840.113549.1.9.20";
    private const string OtherKey =
        "the passphrase is wrong, or the key is not of the types RSA, EC, Ed25519 and X25519; `cloudhsm-cli key import pkcs8` reads more types";

    // The passphrase of the file that is being read.
    private FilePassphrase? _passphrase;

    public List<FileKey> Keys { get; } = [];

    public List<X509Certificate2> Certificates { get; } = [];

    /// <param name="bytes">The content of the file. It is cleared.</param>
    public void Read(string path, byte[] bytes)
    {
        var text = SavedText.ToUtf8(bytes);
        try
        {
            if (JavaKeystore.Is(bytes))
            {
                ReadJks(path, new JavaKeystore(bytes));
            }
            else if (bytes is [0xCE, 0xCE, 0xCE, 0xCE, ..])
            {
                string[] convert = ["keytool", "-importkeystore", "-srckeystore", path, "-destkeystore", Path.ChangeExtension(path, "p12")];
                Refuse(path, "convert this JCEKS keystore first:", [.. convert, "-deststoretype", "PKCS12"]);
            }
            else if (OpenPgpFile.Is(bytes) || OpenPgpFile.Is(text))
            {
                ReadOpenPgp(path, OpenPgpFile.Is(bytes) ? bytes : text);
            }
            else if (bytes is [0x30, >= 0x80, ..])
            {
                ReadPkcs12(path, bytes);
            }
            else
            {
                ReadPem(path, bytes);
            }
        }
        catch (Exception damaged) when (damaged is CryptographicException or AsnContentException)
        {
            Refuse(path, $"it is damaged, or not PEM, PKCS#12, JKS or OpenPGP: {damaged.Message}");
        }
        finally
        {
            CryptographicOperations.ZeroMemory(bytes);
            CryptographicOperations.ZeroMemory(text);
            _passphrase?.Dispose();
            _passphrase = null;
        }
    }

    public void Dispose()
    {
        Keys.ForEach(key => key.Dispose());
        Certificates.ForEach(certificate => certificate.Dispose());
    }

    private void Refuse(string path, string reason, params string[] remedy) => skip(new("file", path, reason, remedy));

    private void ReadPem(string path, byte[] bytes)
    {
        using var pem = new PemFile(bytes);
        if (EncryptedPem.IsIn(pem.Text))
        {
            Refuse(path, "convert this older encryption first:", "openssl", "pkcs8", "-topk8", "-in", path, "-out", "new.key");
            return;
        }

        var isEmpty = true;
        foreach (var (kind, der) in pem.Blocks)
        {
            if (kind == "CERTIFICATE")
            {
                isEmpty = false;
                Certificates.Add(X509CertificateLoader.LoadCertificate(der));
            }
            else if (kind.EndsWith("PRIVATE KEY", StringComparison.Ordinal))
            {
                isEmpty = false;
                AddKey(path, null, der);
            }
            else if (!kind.EndsWith("PARAMETERS", StringComparison.Ordinal) && !kind.Contains("PUBLIC KEY", StringComparison.Ordinal))
            {
                skip(new("entry", path, $"its block {kind} is neither a private key nor a certificate") { IsUnsupported = true });
            }
        }

        if (isEmpty)
        {
            Refuse(
                path,
                pem.Text.Contains("BEGIN PGP", StringComparison.Ordinal)
                    ? "it contains no secret key; run: gpg --export-secret-keys"
                    : "it contains no private key or certificate in PEM"
            );
        }
        else if (pem.Text.Count("-----BEGIN ") > pem.Blocks.Count)
        {
            Refuse(path, "one of its PEM blocks is damaged");
        }
    }

    private void ReadPkcs12(string path, byte[] bytes)
    {
        var file = Pkcs12Info.Decode(bytes, out _, skipCopy: true);
        var hasMac = file.IntegrityMode == Pkcs12IntegrityMode.Password;
        if (hasMac && file.VerifyMac(""))
        {
            _passphrase = new([]);
        }
        else if (hasMac && !file.VerifyMac(Passphrase(path)))
        {
            Refuse(path, "the passphrase is wrong");
            return;
        }

        foreach (var safe in file.AuthenticatedSafe)
        {
            if (safe.ConfidentialityMode == Pkcs12ConfidentialityMode.Password)
            {
                safe.Decrypt(Passphrase(path));
            }

            foreach (var bag in safe.GetBags())
            {
                ReadBag(path, bag);
            }
        }
    }

    private void ReadBag(string path, Pkcs12SafeBag bag)
    {
        var name = bag.Attributes.Cast<CryptographicAttributeObject>().FirstOrDefault(attribute => attribute.Oid.Value == FriendlyName)
            is { Values.Count: > 0 } named
            ? AsnDecoder.ReadCharacterString(named.Values[0].RawData, AsnEncodingRules.BER, UniversalTagNumber.BMPString, out _)
            : null;
        switch (bag)
        {
            case Pkcs12CertBag { IsX509Certificate: true } certificate:
                Certificates.Add(certificate.GetCertificate());
                break;
            case Pkcs12ShroudedKeyBag encrypted:
                AddKey(path, name, encrypted.EncryptedPkcs8PrivateKey);
                break;
            case Pkcs12KeyBag plain:
                AddKey(path, name, plain.Pkcs8PrivateKey);
                break;
            default:
                skip(new("entry", name ?? path, "it is neither a private key nor a certificate") { IsUnsupported = true });
                break;
        }
    }

    private void ReadJks(string path, JavaKeystore keystore)
    {
        if (!keystore.HasPassphrase(Passphrase(path)))
        {
            Refuse(path, "the passphrase is wrong, or the file was changed");
            return;
        }

        Certificates.AddRange(keystore.Certificates.Select(certificate => X509CertificateLoader.LoadCertificate(certificate.Span)));
        foreach (var (alias, encrypted) in keystore.Keys)
        {
            if (JavaKeystore.Decrypt(encrypted, Passphrase(path)) is { } pkcs8)
            {
                AddKey(path, alias, pkcs8);
                CryptographicOperations.ZeroMemory(pkcs8);
            }
            else
            {
                string[] change = ["keytool", "-keypasswd", "-keystore", path, "-alias", alias];
                skip(new("private key", alias, "it has its own passphrase; give it that of the keystore:", change));
            }
        }
    }

    private void ReadOpenPgp(string path, byte[] bytes)
    {
        foreach (var packet in OpenPgpFile.Packets(bytes) is [_, ..] packets ? packets : throw new CryptographicException("it contains no secret key"))
        {
            var label = $"{Path.GetFileNameWithoutExtension(path)}-{OpenPgpFile.IdOf(packet)}";
            if (OpenPgpFile.ObstacleOf(packet) is { } obstacle)
            {
                skip(new("OpenPGP key", label, obstacle) { IsUnsupported = true });
                continue;
            }

            if (OpenPgpFile.Open(label, packet, OpenPgpFile.IsEncrypted(packet) ? Passphrase(path) : []) is { } key)
            {
                Keys.Add(key);
            }
            else
            {
                skip(new("OpenPGP key", label, "the passphrase is wrong"));
            }
        }
    }

    private void AddKey(string path, string? label, ReadOnlyMemory<byte> der)
    {
        if (FileKey.FromDer(label ?? Path.GetFileNameWithoutExtension(path), der, () => Passphrase(path)) is { } key)
        {
            Keys.Add(key);
        }
        else
        {
            Refuse(path, OtherKey);
        }
    }

    private char[] Passphrase(string path) => (_passphrase ??= new(askPassphrase(path))).Text;
}
