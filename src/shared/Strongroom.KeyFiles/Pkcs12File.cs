using System.Formats.Asn1;
using Org.BouncyCastle.Crypto.Generators;
using Org.BouncyCastle.Crypto.Parameters;
using Org.BouncyCastle.Security;

namespace Strongroom.KeyFiles;

/// <summary>Opens a PKCS#12 file (RFC 7292). .NET's classes lack PBMAC1, RC4 and a limit on iterations, and don't tell a wrong passphrase from other faults.</summary>
internal sealed class Pkcs12File(FilePassphrase passphrase)
{
    private const string Data = "1.2.840.113549.1.7.1";
    private const string EncryptedData = "1.2.840.113549.1.7.6";
    private const string Pbmac1 = "1.2.840.113549.1.5.14";
    private const string FriendlyName = "1.2.840.113549.1.9.20";
    private const string Bags = "1.2.840.113549.1.12.10.1.";

    private static readonly Asn1Tag Content = new(TagClass.ContextSpecific, 0);

    /// <summary>Whether the file's MAC has confirmed the passphrase.</summary>
    public bool IsVerified { get; private set; }

    /// <summary>Returns the entries. An entry's bytes may be cleared as soon as the next entry is requested.</summary>
    public IEnumerable<StoredEntry> Read(ReadOnlyMemory<byte> file)
    {
        var fields = OpenSequence(file);
        fields.ReadInteger(); // the version
        var safes = ReadContent(fields.ReadSequence());
        byte[]? safe = null;
        try
        {
            var hasMac = fields.HasData;
            if (hasMac && !VerifyMac(fields.ReadSequence(), safes))
            {
                throw KeyFileException.NotOpened();
            }

            IsVerified = hasMac;
            var safeList = OpenSequence(safes);
            while (safeList.HasData)
            {
                safe = ReadContent(safeList.ReadSequence());
                var bags = OpenSequence(safe);
                while (bags.HasData)
                {
                    yield return ReadBag(bags.ReadSequence());
                }

                CryptographicOperations.ZeroMemory(safe);
            }
        }
        finally
        {
            CryptographicOperations.ZeroMemory(safe);
            CryptographicOperations.ZeroMemory(safes);
        }
    }

    private static AsnReader OpenSequence(ReadOnlyMemory<byte> sequence) => new AsnReader(sequence, AsnEncodingRules.BER).ReadSequence();

    private static StoredEntry ReadBag(AsnReader bag)
    {
        var type = bag.ReadObjectIdentifier();
        var value = bag.ReadSequence(Content).ReadEncodedValue();
        string? alias = null;
        var attributes = bag.HasData ? bag.ReadSetOf() : null;
        while (attributes is { HasData: true })
        {
            var attribute = attributes.ReadSequence();
            if (attribute.ReadObjectIdentifier() == FriendlyName)
            {
                // Tools write surrogates into this BMPString, which .NET would refuse.
                var name = attribute.ReadSetOf().PeekContentBytes().Span;
                var text = System.Text.Encoding.BigEndianUnicode.GetString(name).TrimEnd('\0');
                alias = text.Length > 0 ? text : null;
            }
        }

        return type switch
        {
            Bags + "1" or Bags + "2" => new(StoredEntry.PrivateKey, alias, value), // plain or encrypted
            Bags + "3" when ReadX509(value) is { } certificate => new(StoredEntry.Certificate, alias, certificate),
            Bags + "4" => new("CRL", alias, default),
            Bags + "5" => new(StoredEntry.SecretKey, alias, default),
            _ => new($"bag of the type {KeyFileException.NameOf(type)}", alias, default),
        };
    }

    // Returns null for another type of certificate.
    private static byte[]? ReadX509(ReadOnlyMemory<byte> certificateBag)
    {
        var fields = OpenSequence(certificateBag);
        return fields.ReadObjectIdentifier() == "1.2.840.113549.1.9.22.1" ? fields.ReadSequence(Content).ReadOctetString() : null;
    }

    // Returns the plaintext of a ContentInfo, which may be encrypted. The caller must clear it.
    private byte[] ReadContent(AsnReader info)
    {
        var type = info.ReadObjectIdentifier();
        var content = info.ReadSequence(Content);
        if (type != EncryptedData)
        {
            return type == Data
                ? content.ReadOctetString()
                : throw new KeyFileException($"it contains {KeyFileException.NameOf(type)}, which is not supported");
        }

        var encryptedData = content.ReadSequence();
        encryptedData.ReadInteger(); // the version
        var encrypted = encryptedData.ReadSequence();
        encrypted.ReadObjectIdentifier(); // the type of the plaintext
        return PasswordEncryption.Decrypt(encrypted.ReadSequence(), encrypted.ReadOctetString(Content), passphrase)
            ?? throw new KeyFileException(IsVerified ? "its content has another passphrase than its MAC" : KeyFileException.WrongPassphrase);
    }

    private bool VerifyMac(AsnReader fields, byte[] safes)
    {
        var digest = fields.ReadSequence();
        var algorithm = digest.ReadSequence();
        var expected = digest.ReadOctetString();
        string hash;
        var algorithmCopy = algorithm.Clone();
        if (algorithmCopy.ReadObjectIdentifier() == Pbmac1)
        {
            // PBMAC1 (RFC 9579). OpenSSL encodes the passphrase in UTF-8, and other tools in UTF-16, so try both.
            var parameters = algorithmCopy.ReadSequence();
            var derivation = KeyDerivation.Read(parameters.ReadSequence(), passphrase);
            hash = KeyDerivation.ReadHashName(parameters.ReadSequence());
            return (passphrase.TryUtf8(VerifyDerived) ?? passphrase.TryPkcs12(VerifyDerived)) is not null;

            byte[]? VerifyDerived(byte[] encoded) => Verify(derivation.Derive(encoded, derivation.KeySize ?? 32));
        }

        hash = KeyDerivation.ReadHashName(algorithm);
        var salt = fields.ReadOctetString();
        var iterations = passphrase.CountIterations(fields.HasData ? fields.ReadInteger() : 1);
        var hashFunction = DigestUtilities.GetDigest(hash);
        byte[] DeriveKey(byte[] encoded) =>
            KeyDerivation.Run(new Pkcs12ParametersGenerator(hashFunction), encoded, salt, iterations, hashFunction.GetDigestSize());
        return passphrase.TryPkcs12(encoded => Verify(DeriveKey(encoded))) is not null;

        // Returns null for a wrong key, which makes TryUtf8 and TryPkcs12 try the passphrase's next encoding.
        byte[]? Verify(byte[] key) =>
            CryptographicOperations.FixedTimeEquals(MacUtilities.CalculateMac($"HMAC-{hash}", new KeyParameter(key), safes), expected) ? expected : null;
    }
}
