using System.Buffers.Binary;
using System.Formats.Asn1;
using System.Text;
using Org.BouncyCastle.Crypto.Digests;

namespace Strongroom.KeyFiles;

/// <summary>
/// Reads a keystore of the type JKS or JCEKS, as OpenJDK's classes JavaKeyStore, JceKeyStore and KeyProtector write it. Bouncy Castle's JksStore returns
/// private keys only as objects whose memory can't be cleared.
/// </summary>
internal sealed class JavaKeystore
{
    private const int PrivateKeyTag = 1;
    private const int CertificateTag = 2;
    private const int SecretKeyTag = 3;
    private const int HashSize = SHA1.HashSizeInBytes;

    private readonly byte[] _file;
    private ReadOnlyMemory<byte> _rest;

    /// <exception cref="CryptographicException">The file is damaged.</exception>
    public JavaKeystore(byte[] file)
    {
        _file = file;
        _rest = file;
        ReadBytes(4); // the magic number
        var version = ReadInt32();
        var hasCertificateTypes = version > 1;
        for (var entriesLeft = ReadInt32(); entriesLeft > 0; entriesLeft--)
        {
            var tag = ReadInt32();
            var alias = ReadText();
            ReadBytes(8); // the date
            if (tag == PrivateKeyTag)
            {
                Entries.Add(new(StoredEntry.PrivateKey, alias, ReadBytes(ReadInt32())));
            }
            else if (tag == SecretKeyTag)
            {
                SkipSealedObject();
                Entries.Add(new(StoredEntry.SecretKey, alias, default));
                continue;
            }
            else if (tag != CertificateTag)
            {
                throw new CryptographicException($"it has an entry of the unknown kind {tag}");
            }

            var certificateCount = tag == PrivateKeyTag ? ReadInt32() : 1; // A private key is followed by its chain.
            for (var index = 0; index < certificateCount; index++)
            {
                if (hasCertificateTypes)
                {
                    ReadText(); // skips the type
                }

                Entries.Add(new(StoredEntry.Certificate, alias, ReadBytes(ReadInt32())));
            }
        }

        if (_rest.Length != HashSize)
        {
            throw new CryptographicException("it does not end with its checksum");
        }
    }

    public List<StoredEntry> Entries { get; } = [];

    /// <summary>Whether the bytes begin with the magic number of JKS or JCEKS.</summary>
    public static bool HasMagicNumber(ReadOnlySpan<byte> bytes) => bytes is [0xFE, 0xED, 0xFE, 0xED, ..] or [0xCE, 0xCE, 0xCE, 0xCE, ..];

    /// <summary>Returns the key and the IV of Java's PBEWithMD5AndTripleDES. Each half of the salt gives one half of the result.</summary>
    public static byte[] DeriveJceksKey(byte[] passphrase, byte[] salt, int iterations)
    {
        var hash = new MD5Digest(); // BouncyCastle's, because a host's OpenSSL in FIPS mode has no MD5.
        var derived = new byte[2 * hash.GetDigestSize()];
        for (var half = 0; half < 2; half++)
        {
            var block = derived.AsSpan(half * hash.GetDigestSize(), hash.GetDigestSize());
            for (var round = 0; round < iterations; round++)
            {
                hash.BlockUpdate(round == 0 ? salt.AsSpan(4 * half, 4) : block);
                hash.BlockUpdate(passphrase);
                hash.DoFinal(block);
            }
        }

        return derived;
    }

    /// <summary>Returns a key of JKS in PKCS#8, which the caller must clear. Returns null if the key has another passphrase.</summary>
    /// <exception cref="AsnContentException">The key is damaged.</exception>
    public static byte[]? Decrypt(byte[] content, ReadOnlySpan<char> passphrase)
    {
        // The content is a salt, the key XORed with a mask, and a checksum.
        // Each mask block is the hash of the passphrase and the previous block. The salt precedes the first block.
        if (content.Length <= 2 * HashSize)
        {
            throw new AsnContentException("a key is too short");
        }

        var mask = content[..HashSize];
        var key = content[HashSize..^HashSize];
        for (var index = 0; index < key.Length; index++)
        {
            if (index % HashSize == 0)
            {
                Hash(passphrase, data: mask, result: mask);
            }

            key[index] ^= mask[index % HashSize];
        }

        var checksum = mask; // reuses the buffer
        Hash(passphrase, key, checksum);
        return CryptographicOperations.FixedTimeEquals(checksum, content.AsSpan(^HashSize)) ? key : null;
    }

    /// <summary>Checks the passphrase against the file's checksum. A damaged file also gives false.</summary>
    public bool HasPassphrase(ReadOnlySpan<char> passphrase)
    {
        Span<byte> checksum = stackalloc byte[HashSize];
        // Java's format puts this fixed text in front of the content.
        Hash(passphrase, [.. "Mighty Aphrodite"u8, .. _file.AsSpan(..^HashSize)], checksum);
        return CryptographicOperations.FixedTimeEquals(checksum, _rest.Span);
    }

    private static void Hash(ReadOnlySpan<char> passphrase, ReadOnlySpan<byte> data, Span<byte> result)
    {
        var encoded = new byte[2 * passphrase.Length];
        Encoding.BigEndianUnicode.GetBytes(passphrase, encoded);
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA1);
        hash.AppendData(encoded);
        CryptographicOperations.ZeroMemory(encoded);
        hash.AppendData(data);
        hash.GetHashAndReset(result);
    }

    // A serialized Java object does not state its length. A SealedObject ends with its cipher's name, written twice.
    // Java may replace the second name with a 5-byte reference to the first.
    private void SkipSealedObject()
    {
        var cipher = "t\0\u0016PBEWithMD5AndTripleDES"u8;
        ReadBytes(_rest.Span.IndexOf(cipher));
        ReadBytes(cipher.Length);
        ReadBytes(_rest.Span.StartsWith(cipher) ? cipher.Length : 5);
    }

    private int ReadInt32() => BinaryPrimitives.ReadInt32BigEndian(ReadBytes(4).Span);

    private string ReadText()
    {
        var length = BinaryPrimitives.ReadUInt16BigEndian(ReadBytes(2).Span);
        return Encoding.UTF8.GetString(ReadBytes(length).Span);
    }

    private ReadOnlyMemory<byte> ReadBytes(int length)
    {
        if (length < 0 || length > _rest.Length)
        {
            throw new CryptographicException("it ends too early");
        }

        var taken = _rest[..length];
        _rest = _rest[length..];
        return taken;
    }
}
