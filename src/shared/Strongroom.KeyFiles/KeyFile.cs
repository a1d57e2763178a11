using System.Buffers.Text;
using System.Formats.Asn1;
using System.Security.Cryptography.Pkcs;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Files;

namespace Strongroom.KeyFiles;

/// <summary>Reads one file. It recognizes each part by its content, and either adds the part to <paramref name="found"/> or reports it.</summary>
internal sealed class KeyFile(string path, FilePassphrase passphrase, KeyFileReader found, Action<SkippedEntry> skip)
{
    private const string WholeFile = "file";

    private readonly string _label = Path.GetFileNameWithoutExtension(path);
    private readonly (int Keys, int Certificates) _countsBefore = (found.Keys.Count, found.Certificates.Count);
    private readonly List<(string Name, string What, string? PublicKey)> _otherParts = [];
    private bool _hasReported;

    // The command that writes the file with OpenSSL's default encryption.
    private string[] _conversionCommand = ["openssl", "pkcs8", "-topk8", "-provider", "default", "-provider", "legacy", "-in", path, "-out", "NEW.pem"];

    public void Read(byte[] bytes)
    {
        var text = SavedText.ToUtf8(bytes);
        var publicKeysBefore = found.PublicKeys.Count;
        ReadOrReport(WholeFile, path, () => ReadAny(bytes, text));
        CryptographicOperations.ZeroMemory(text);
        var newCertificates = found.Certificates[_countsBefore.Certificates..];
        var certificateKeys = newCertificates.Select(certificate => certificate.PublicKey.ExportSubjectPublicKeyInfo());
        CheckKeysWith([.. found.PublicKeys[publicKeysBefore..], .. certificateKeys]);
        NumberEqualLabels();
        var hasFoundNothing = _countsBefore == (found.Keys.Count, found.Certificates.Count);
        var hasAliases = _otherParts.Exists(other => other.Name != path); // The path names parts without an alias.
        if (hasFoundNothing && !hasAliases && !_hasReported)
        {
            var otherParts = string.Join(", ", _otherParts.Select(other => other.What).Distinct().Take(10));
            var advice = SavedText.FaultOf(bytes) is null ? "" : "; if it is text, save it as UTF-8";
            var content = _otherParts is [] ? $"in a known format{advice}" : $"but only: {otherParts}";
            skip(new(WholeFile, path, $"it contains no private key or certificate {content}"));
            return;
        }

        // A public key is not reported as skipped if the file also has its private key.
        var imported = found.Keys[_countsBefore.Keys..].Select(key => (string?)Convert.ToHexString(key.PublicKey)).ToHashSet();
        foreach (var (name, what, _) in _otherParts.Where(other => !imported.Contains(other.PublicKey)))
        {
            skip(new("entry", name, $"its {what} is neither a private key nor a certificate") { IsUnsupported = true });
        }
    }

    // Compares unchecked keys with the file's public keys. Any number is a valid secret, so only its public key can
    // show that a secret is damaged.
    private void CheckKeysWith(byte[][] publicKeys)
    {
        // A public key is identified by one coordinate of its point.
        var statedCoordinates = publicKeys.Select(PublicKeyDer.CoordinateOf).OfType<string>().ToHashSet();
        var derivedCoordinates = found.Keys[_countsBefore.Keys..].Select(key => PublicKeyDer.CoordinateOf(key.PublicKey));
        var unmatchedLengths = statedCoordinates.Except(derivedCoordinates).Select(x => x!.Length).ToHashSet();
        for (var index = _countsBefore.Keys; index < found.Keys.Count; index++)
        {
            if (found.Keys[index] is not { IsUnchecked: true } key || PublicKeyDer.CoordinateOf(key.PublicKey) is not { } coordinate)
            {
                continue;
            }

            if (statedCoordinates.Contains(coordinate))
            {
                found.Keys[index] = key with { IsUnchecked = false };
            }
            else if (unmatchedLengths.Contains(coordinate.Length)) // A public key of this size has no private key.
            {
                const string Mismatch =
                    "the private key does not match the file's certificate or public key, so it may be damaged. If they don't belong together, save it in its own file";
                found.Keys[index] = key with { Obstacle = Mismatch };
            }
        }
    }

    // Appends -2, -3 … to repeated labels. The user has no option to label each key of a file separately.
    private void NumberEqualLabels()
    {
        var taken = found.Keys.Skip(_countsBefore.Keys).Select(key => key.Label).ToHashSet();
        HashSet<string> seen = [];
        for (var index = _countsBefore.Keys; index < found.Keys.Count; index++)
        {
            var key = found.Keys[index];
            if (!seen.Add(key.Label))
            {
                found.Keys[index] = key with { Label = Enumerable.InfiniteSequence(2, 1).Select(number => $"{key.Label}-{number}").First(taken.Add) };
            }
        }
    }

    private void ReadAny(byte[] bytes, byte[] asUtf8)
    {
        if (JavaKeystore.HasMagicNumber(bytes))
        {
            var keystore = new JavaKeystore(bytes);
            if (passphrase.TryText(form => keystore.HasPassphrase(form) ? keystore : null) is null)
            {
                throw KeyFileException.NotOpened();
            }

            foreach (var entry in keystore.Entries)
            {
                string[] remedy = ["keytool", "-keypasswd", "-keystore", path, "-alias", entry.Alias!];
                ReadEntry(entry, "it has its own passphrase; give it that of the keystore:", remedy);
            }
        }
        else if (OpenPgpFile.IsSecretKeyFile(bytes) || OpenPgpFile.IsSecretKeyFile(asUtf8))
        {
            ReadOpenPgp(OpenPgpFile.IsSecretKeyFile(bytes) ? bytes : asUtf8);
        }
        else if (bytes is [0x1E, 0xF1, 0xB5, 0xB0, ..] or [7, 2, 0, 0, ..]) // the headers of PVK and PRIVATEKEYBLOB
        {
            var format = bytes[0] == 7 ? "PRIVATEKEYBLOB" : "PVK";
            throw new KeyFileException($"Windows' format {format} is not supported") { IsConvertible = true };
        }
        else if (DerFormats.IsBinary(bytes))
        {
            ReadAllDer(bytes);
        }
        else if (asUtf8 is [(byte)'M', ..] && Base64.IsValid(asUtf8)) // DER in Base64 begins with M
        {
            Base64.DecodeFromUtf8InPlace(asUtf8, out var size);
            ReadAllDer(asUtf8.AsMemory(0, size));
        }
        else
        {
            ReadText(bytes);
        }
    }

    private void ReadText(byte[] bytes)
    {
        using var pem = new PemFile(bytes);
        if (SshKeyFile.IsPutty(pem.Text))
        {
            _conversionCommand = [];
            found.Keys.Add(SshKeyFile.ReadPutty(_label, pem.Text, passphrase));
            return;
        }

        var encrypted = EncryptedPem.FindBlocks(pem.Text).FindAll(block => !block.Contains('\\')); // The others are reported below.
        foreach (var block in encrypted)
        {
            ReadOrReport(WholeFile, path, () => AddDecrypted(_label, EncryptedPem.Decrypt(block, passphrase)));
        }

        // EC PARAMETERS blocks are skipped, because a key names its curve itself.
        foreach (var (label, der) in pem.Blocks.Where(block => block.Label != "EC PARAMETERS"))
        {
            var kind = label.EndsWith("CERTIFICATE", StringComparison.Ordinal) ? StoredEntry.Certificate : WholeFile;
            ReadOrReport(kind, path, () => ReadBlock($"block {label}", der));
        }

        var hasUnreadBlock = pem.Text.Count("-----BEGIN ") > pem.Blocks.Count + encrypted.Count;
        if (hasUnreadBlock)
        {
            var isPgp = pem.Text.Contains("BEGIN PGP", StringComparison.Ordinal);
            var advice = pem.Text.Contains('\\') ? ", or has other escapes than those of JSON; save it with real line breaks" : "";
            var reason = isPgp ? "it contains no secret key; run: gpg --export-secret-keys" : $"one of its PEM blocks is damaged{advice}";
            throw new KeyFileException(reason) { IsDamage = !isPgp };
        }
    }

    private static bool HasCrls(ReadOnlyMemory<byte> pkcs7)
    {
        var signedData = new AsnReader(DerFormats.ReadFields(pkcs7)[1], AsnEncodingRules.BER).PeekContentBytes();
        // The CRLs are in the field with the tag 0xA1. The byte after the tag is 0 if the field is empty.
        return DerFormats.ReadFields(signedData).Exists(part => part.Span is [0xA1, not 0, ..]);
    }

    private void ReadAllDer(ReadOnlyMemory<byte> rest)
    {
        while (DerFormats.IsBinary(rest.Span))
        {
            var value = new AsnReader(rest, AsnEncodingRules.BER).PeekEncodedValue();
            ReadBlock("DER structure", value);
            rest = rest[value.Length..];
        }

        if (rest.Span.ContainsAnyExcept("\0\r\n "u8))
        {
            _otherParts.Add((path, $"remainder of {rest.Length} bytes", null));
        }
    }

    private void ReadBlock(string what, ReadOnlyMemory<byte> block)
    {
        var isSequence = block.Span is [0x30, ..];
        var format = isSequence ? DerFormats.Recognize(block) : DerFormat.Other;
        switch (format)
        {
            case DerFormat.Other when SshKeyFile.IsOpenSsh(block.Span):
                _conversionCommand = [];
                found.Keys.Add(SshKeyFile.ReadOpenSsh(_label, block, passphrase));
                break;
            case DerFormat.Other:
                _otherParts.Add((path, what, null));
                break;
            case DerFormat.PublicKey or DerFormat.Pkcs1PublicKey:
                found.PublicKeys.Add(format == DerFormat.PublicKey ? block.ToArray() : PublicKeyDer.FromPkcs1(block.Span));
                _otherParts.Add((path, "public key", Convert.ToHexString(found.PublicKeys[^1])));
                break;
            case DerFormat.Certificate:
                // OpenSSL's TRUSTED CERTIFICATE has its settings behind the certificate.
                found.Certificates.Add(X509CertificateLoader.LoadCertificate(new AsnReader(block, AsnEncodingRules.BER).PeekEncodedValue().Span));
                break;
            case DerFormat.Pkcs7:
                var bundle = new SignedCms();
                bundle.Decode(block.Span);
                found.Certificates.AddRange(bundle.Certificates);
                if (HasCrls(block))
                {
                    _otherParts.Add((path, "CRL", null));
                }

                break;
            case DerFormat.Pkcs12:
                _conversionCommand = ["openssl", "pkcs12", "-legacy", "-in", path, "-out", "NEW.pem"];
                var file = new Pkcs12File(passphrase);
                foreach (var entry in file.Read(block))
                {
                    ReadEntry(entry, file.IsVerified ? "it has another passphrase than its file" : KeyFileException.WrongPassphrase);
                }

                break;
            case DerFormat.EncryptedPkcs8:
                AddDecrypted(_label, EncryptedPkcs8.Decrypt(block, passphrase));
                break;
            default:
                found.Keys.Add(PrivateKeyDer.Read(_label, block));
                break;
        }
    }

    private void ReadEntry(StoredEntry entry, string reasonIfLocked, params string[] remedy) => ReadOrReport(entry.Kind, entry.Alias ?? path, () =>
        {
            if (entry.Kind == StoredEntry.Certificate)
            {
                found.Certificates.Add(X509CertificateLoader.LoadCertificate(entry.Der.Span));
            }
            else if (entry.Kind != StoredEntry.PrivateKey)
            {
                _otherParts.Add((entry.Alias ?? path, entry.Kind, null));
            }
            else if (DerFormats.Recognize(entry.Der) != DerFormat.EncryptedPkcs8)
            {
                found.Keys.Add(PrivateKeyDer.Read(entry.Alias ?? _label, entry.Der));
            }
            else if (EncryptedPkcs8.Decrypt(entry.Der, passphrase) is { } decrypted)
            {
                AddDecrypted(entry.Alias ?? _label, decrypted);
            }
            else
            {
                Report(new(entry.Kind, entry.Alias ?? path, reasonIfLocked, remedy));
            }
        });

    private void ReadOpenPgp(byte[] bytes)
    {
        var packets = OpenPgpFile.ReadSecretKeys(bytes);
        if (packets is [])
        {
            throw new CryptographicException("it contains no secret key");
        }

        foreach (var packet in packets)
        {
            var label = $"{_label}-{OpenPgpFile.IdOf(packet)}";
            if (OpenPgpFile.ObstacleOf(packet) is { } obstacle)
            {
                Report(new("OpenPGP key", label, obstacle) { IsUnsupported = true });
                continue;
            }

            ReadOrReport("OpenPGP key", label, () => found.Keys.Add(ReadOpenPgpKey(label, packet)));
        }
    }

    private FileKey ReadOpenPgpKey(string label, Org.BouncyCastle.Bcpg.SecretKeyPacket packet)
    {
        if (!OpenPgpFile.IsEncrypted(packet))
        {
            return OpenPgpFile.Open(label, packet, []) ?? throw new KeyFileException("it is damaged");
        }

        var key = passphrase.TryText(form => form is [] ? null : OpenPgpFile.Open(label, packet, form));
        return key ?? throw new KeyFileException(KeyFileException.WrongPassphrase);
    }

    // Adds the key, and clears der. A null der means that the decryption has failed.
    private void AddDecrypted(string label, byte[]? der)
    {
        var decrypted = der ?? throw KeyFileException.NotOpened();
        found.Keys.Add(FilePassphrase.UseAndWipe(decrypted, plain => PrivateKeyDer.Read(label, plain)));
    }

    // Runs read, and reports its failure as a skipped entry, so that the other parts are still read.
    private void ReadOrReport(string kind, string name, Action read)
    {
        try
        {
            read();
        }
        catch (KeyFileException refused) when (refused.IsConvertible && _conversionCommand is not [])
        {
            Report(new(kind, name, $"{refused.Message}; convert it:", _conversionCommand));
        }
        catch (KeyFileException refused)
        {
            Report(new(kind, name, refused.Message) { IsDamaged = refused.IsDamage });
        }
        catch (Exception damaged) when (KeyFileReader.IsDamage(damaged))
        {
            Report(new(kind, name, $"it is damaged: {damaged.Message}") { IsDamaged = true });
        }
    }

    private void Report(SkippedEntry entry)
    {
        _hasReported = true;
        skip(entry);
    }
}
