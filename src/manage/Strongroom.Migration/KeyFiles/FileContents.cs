using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.Pkcs;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Strongroom.Aws.Identities;
using Strongroom.Deployment;
using Strongroom.Files;

namespace Strongroom.Migration.KeyFiles;

/// <summary>The private keys and certificates of several files. What can't be read goes into the report.</summary>
internal sealed class FileContents(Func<string, byte[]> askPassphrase, MigrationReport report) : IDisposable
{
    private const int Largest = 16 << 20;
    private const string FriendlyName = "1.2.840.113549.1.9.20";
    private const string OtherKey =
        "the passphrase is wrong, or the key is not of the types RSA, EC, Ed25519 and X25519; `cloudhsm-cli key import pkcs8` reads more types";

    // The passphrase of the file that is being read.
    private char[]? _passphrase;

    public List<FileKey> Keys { get; } = [];

    public List<X509Certificate2> Certificates { get; } = [];

    public void Read(string path)
    {
        if (new FileInfo(path) is not { Exists: true, Length: <= Largest })
        {
            throw new RefusalException(File.Exists(path) ? $"{path} is too large for a file of keys." : $"There is no file {path}.");
        }

        var bytes = File.ReadAllBytes(path);
        var text = SavedText.ToUtf8(bytes);
        try
        {
            if (JavaKeystore.Is(bytes))
            {
                ReadJks(path, new JavaKeystore(bytes));
            }
            else if (bytes is [0xCE, 0xCE, 0xCE, 0xCE, ..])
            {
                var (from, to) = (ShellEnvironment.Quote(path), ShellEnvironment.Quote(Path.ChangeExtension(path, "p12")));
                Refuse(path, $"convert this JCEKS keystore first: keytool -importkeystore -srckeystore {from} -destkeystore {to} -deststoretype PKCS12");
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
                ReadPem(path, SavedText.ReadPemFile(path));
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
            _passphrase.AsSpan().Clear();
            _passphrase = null;
        }
    }

    public void Dispose()
    {
        Keys.ForEach(key => key.Dispose());
        Certificates.ForEach(certificate => certificate.Dispose());
    }

    private void Refuse(string path, string reason) => report.Add("file", path, MoveResult.Failed(reason));

    private void ReadPem(string path, string text)
    {
        if (text.Contains("Proc-Type: 4,ENCRYPTED", StringComparison.Ordinal))
        {
            Refuse(path, $"convert this older encryption first: openssl pkcs8 -topk8 -in {ShellEnvironment.Quote(path)} -out new.key");
            return;
        }

        var (isEmpty, blocks) = (true, 0);
        for (var rest = text.AsSpan(); PemEncoding.TryFind(rest, out var fields); rest = rest[fields.Location.End..])
        {
            blocks++;
            var (kind, block) = (rest[fields.Label].ToString(), rest[fields.Location].ToString());
            if (kind == "CERTIFICATE")
            {
                isEmpty = false;
                Certificates.Add(X509Certificate2.CreateFromPem(block));
            }
            else if (kind.EndsWith("PRIVATE KEY", StringComparison.Ordinal))
            {
                isEmpty = false;
                var isEncrypted = kind.StartsWith("ENCRYPTED", StringComparison.Ordinal);
                var der = Convert.FromBase64String(rest[fields.Base64Data].ToString());
                AddKey(path, null, isEncrypted ? key => key.ImportFromEncryptedPem(block, Passphrase(path)) : key => key.ImportFromPem(block), () =>
                    isEncrypted ? Pkcs8PrivateKeyInfo.DecryptAndDecode(Passphrase(path), der, out _) : Pkcs8PrivateKeyInfo.Decode(der, out _, skipCopy: true)
                );
                CryptographicOperations.ZeroMemory(der);
            }
            else if (!kind.EndsWith("PARAMETERS", StringComparison.Ordinal) && !kind.Contains("PUBLIC KEY", StringComparison.Ordinal))
            {
                report.Add("entry", path, MoveResult.Stays($"its block {kind} is neither a private key nor a certificate"));
            }
        }

        if (isEmpty)
        {
            Refuse(
                path,
                text.Contains("BEGIN PGP", StringComparison.Ordinal)
                    ? "it contains no secret key; run: gpg --export-secret-keys"
                    : "it contains no private key or certificate in PEM"
            );
        }
        else if (text.AsSpan().Count("-----BEGIN ") > blocks)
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
            _passphrase = [];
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
                safe.Decrypt(_passphrase is [] ? "" : Passphrase(path));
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
                AddKey(
                    path,
                    name,
                    key => key.ImportEncryptedPkcs8PrivateKey(_passphrase is [] ? "" : Passphrase(path), encrypted.EncryptedPkcs8PrivateKey.Span, out _),
                    () => Pkcs8PrivateKeyInfo.DecryptAndDecode(_passphrase is [] ? "" : Passphrase(path), encrypted.EncryptedPkcs8PrivateKey, out _)
                );
                break;
            case Pkcs12KeyBag plain:
                AddKey(path, name, plain.Pkcs8PrivateKey);
                break;
            default:
                report.Add("entry", name ?? path, MoveResult.Stays("it is neither a private key nor a certificate"));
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
                var change = $"keytool -keypasswd -keystore {ShellEnvironment.Quote(path)} -alias {ShellEnvironment.Quote(alias)}";
                report.Add("private key", alias, MoveResult.Failed($"it has its own passphrase; give it that of the keystore: {change}"));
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
                report.Add("OpenPGP key", label, MoveResult.Stays(obstacle));
                continue;
            }

            _ = OpenPgpFile.IsEncrypted(packet) ? Passphrase(path) : default;
            if (OpenPgpFile.Open(label, packet, _passphrase ?? []) is { } key)
            {
                Keys.Add(key);
            }
            else
            {
                report.Add("OpenPGP key", label, MoveResult.Failed("the passphrase is wrong"));
            }
        }
    }

    private void AddKey(string path, string? label, ReadOnlyMemory<byte> pkcs8) =>
        AddKey(path, label, key => key.ImportPkcs8PrivateKey(pkcs8.Span, out _), () => Pkcs8PrivateKeyInfo.Decode(pkcs8, out _, skipCopy: true));

    private void AddKey(string path, string? label, Action<AsymmetricAlgorithm> import, Func<Pkcs8PrivateKeyInfo> decode)
    {
        label ??= Path.GetFileNameWithoutExtension(path);
        if ((Try(() => Import(RSA.Create())) ?? Try(() => Import(ECDsa.Create())) ?? Try(() => FileKey.Find25519(label, decode()))) is { } found)
        {
            Keys.Add(found);
        }
        else
        {
            Refuse(path, OtherKey);
        }

        FileKey Import(AsymmetricAlgorithm key)
        {
            using (key)
            {
                import(key);
                return FileKey.Of(label, key);
            }
        }

        static FileKey? Try(Func<FileKey?> read)
        {
            try
            {
                return read();
            }
            catch (Exception other) when (other is CryptographicException or ArgumentException or PlatformNotSupportedException)
            {
                return null;
            }
        }
    }

    private ReadOnlySpan<char> Passphrase(string path)
    {
        if (_passphrase is null)
        {
            var bytes = askPassphrase(path);
            _passphrase = Encoding.UTF8.GetChars(bytes);
            CryptographicOperations.ZeroMemory(bytes);
        }

        return _passphrase;
    }
}
