using Org.BouncyCastle.Bcpg;
using Org.BouncyCastle.Bcpg.OpenPgp;

namespace Strongroom.KeyFiles;

/// <summary>
/// Reads the output of `gpg --export-secret-keys`: keys of version 4 (RFC 9580, 5.5.3). Only the packet classes of BouncyCastle are used,
/// because its key classes would compile all its algorithms into the program.
/// </summary>
internal static class OpenPgpFile
{
    private const string Ed25519 = "1.3.6.1.4.1.11591.15.1";
    private const string X25519 = "1.3.6.1.4.1.3029.1.5.1";

    private const int MaxKeys = 1000;

    private static ReadOnlySpan<byte> Armor => "-----BEGIN PGP PRIVATE KEY BLOCK"u8;

    /// <summary>Whether the bytes begin like a secret key: with armor, or with the packet's tag in the old or new format.</summary>
    public static bool IsSecretKeyFile(ReadOnlySpan<byte> bytes) => bytes is [0x94 or 0x95 or 0xC5, ..] || bytes.IndexOf(Armor) >= 0;

    /// <summary>Returns the primary keys and subkeys.</summary>
    /// <exception cref="CryptographicException">The file is damaged.</exception>
    public static List<SecretKeyPacket> ReadSecretKeys(byte[] bytes)
    {
        try
        {
            List<SecretKeyPacket> keys = [];
            if (bytes[0] is 0x94 or 0x95 or 0xC5) // the tag of a secret-key packet, so the file is binary
            {
                AddSecretKeys(new MemoryStream(bytes), keys);
                return keys;
            }

            // A file can have several blocks, and BouncyCastle stops after one.
            var searchFrom = 0;
            while (bytes.AsSpan(searchFrom).IndexOf(Armor) is int distance and >= 0)
            {
                var blockStart = searchFrom + distance;
                var block = new MemoryStream(bytes, blockStart, bytes.Length - blockStart);
                AddSecretKeys(new ArmoredInputStream(block), keys);
                searchFrom = blockStart + Armor.Length;
            }

            return keys;
        }
        catch (Exception damaged)
            when (damaged is IOException or ArgumentException or UnsupportedPacketVersionException or InvalidOperationException or IndexOutOfRangeException)
        {
            throw new CryptographicException(damaged.Message, damaged);
        }
    }

    /// <summary>Returns the key id as gpg prints it with --keyid-format long.</summary>
    public static string IdOf(SecretKeyPacket key)
    {
        // The id is the last 8 bytes of the fingerprint: the SHA-1 of 0x99, the length and the public key.
        var content = key.PublicKeyPacket.GetEncodedContents();
        var fingerprint = CryptographicOperations.HashData(HashAlgorithmName.SHA1, [0x99, (byte)(content.Length >> 8), (byte)content.Length, .. content]);
        return Convert.ToHexString(fingerprint[^8..]);
    }

    /// <summary>Returns why a key can't be imported, or null.</summary>
    public static string? ObstacleOf(SecretKeyPacket key)
    {
        if (key.PublicKeyPacket.Version != 4)
        {
            return $"it has version {key.PublicKeyPacket.Version}, and only version 4 can be read";
        }

        if (key.S2k?.Type == S2k.GnuDummyS2K)
        {
            return "its secret is on a smart card, or was not exported";
        }

        if (key.PublicKeyPacket.Key is not (RsaPublicBcpgKey or ECPublicBcpgKey))
        {
            return "the HSM does not have its algorithm";
        }

        var isAesCfb =
            key.S2kUsage == SecretKeyPacket.UsageSha1
            && key.EncAlgorithm is SymmetricKeyAlgorithmTag.Aes128 or SymmetricKeyAlgorithmTag.Aes192 or SymmetricKeyAlgorithmTag.Aes256;
        return IsEncrypted(key) && !isAesCfb ? "it is not encrypted with AES-CFB; import it into GnuPG 2.2 or 2.4, and export it again" : null;
    }

    public static bool IsEncrypted(SecretKeyPacket key) => key.S2kUsage != SecretKeyPacket.UsageNone;

    /// <summary>Decrypts and reads a key. Returns null if the passphrase is wrong.</summary>
    /// <exception cref="CryptographicException">The key is damaged, or on an unknown curve.</exception>
    public static FileKey? Open(string label, SecretKeyPacket key, char[] passphrase)
    {
        using var secrets = new SecretNumbers();
        try
        {
            var plain = IsEncrypted(key) ? Decrypt(key, passphrase, secrets) : secrets.Keep(key.GetSecretKeyData());
            if (plain is null)
            {
                return null;
            }

            if (key.PublicKeyPacket.Key is RsaPublicBcpgKey rsa)
            {
                return CreateRsaKey(label, rsa, plain, secrets);
            }

            return CreateEcKey(label, (ECPublicBcpgKey)key.PublicKeyPacket.Key, plain, secrets);
        }
        catch (Exception damaged) when (damaged is IOException or ArgumentException or ArithmeticException or PlatformNotSupportedException or PgpException)
        {
            throw new CryptographicException(damaged.Message, damaged);
        }
    }

    private static void AddSecretKeys(Stream content, List<SecretKeyPacket> keys)
    {
        using var packets = new BcpgInputStream(content);
        while (packets.ReadPacket() is { } packet)
        {
            if (packet is SecretKeyPacket key)
            {
                keys.Add(key);
            }

            if (keys.Count > MaxKeys || packet is InputStreamPacket)
            {
                throw new CryptographicException($"it contains a message, or more than {MaxKeys} keys");
            }
        }
    }

    // The plaintext is the key followed by its SHA-1. Returns null if they don't match: the passphrase is wrong.
    private static byte[]? Decrypt(SecretKeyPacket key, char[] passphrase, SecretNumbers secrets)
    {
        const int Block = 16;
        var data = key.GetSecretKeyData();
        using var aes = Aes.Create();
        aes.SetKey(secrets.Keep(PgpUtilities.MakeKeyFromPassPhraseUtf8(key.EncAlgorithm, key.S2k, passphrase).GetKey()));
        byte[] wholeBlocks = [.. data, .. new byte[Block - (data.Length % Block)]]; // padded with zeros
        var plain = secrets.Create(wholeBlocks.Length);
        aes.DecryptCfb(wholeBlocks, key.GetIV(), plain, PaddingMode.None, feedbackSizeInBits: 8 * Block);
        var keyEnd = data.Length - SHA1.HashSizeInBytes;
        byte[] HashKey() => CryptographicOperations.HashData(HashAlgorithmName.SHA1, plain.AsSpan(0, keyEnd));
        var isIntact = keyEnd > 0 && HashKey().AsSpan().SequenceEqual(plain.AsSpan(keyEnd..data.Length));
        return isIntact ? plain : null;
    }

    private static FileKey CreateRsaKey(string label, RsaPublicBcpgKey publicKey, ReadOnlySpan<byte> numbers, SecretNumbers secrets)
    {
        var modulus = publicKey.Modulus.ToByteArrayUnsigned();
        var half = (modulus.Length + 1) / 2;

        // OpenPGP stores the inverse of its first prime, and PKCS#1 that of its second. So the primes change places.
        var d = secrets.Read(ref numbers, modulus.Length);
        var q = secrets.Read(ref numbers, half);
        var p = secrets.Read(ref numbers, half);
        using var key = RSA.Create(
            new RSAParameters
            {
                Modulus = modulus,
                Exponent = publicKey.PublicExponent.ToByteArrayUnsigned(),
                D = d,
                P = p,
                Q = q,
                DP = secrets.ReduceExponent(d, p),
                DQ = secrets.ReduceExponent(d, q),
                InverseQ = secrets.Read(ref numbers, half),
            }
        );
        return FileKey.Of(label, key);
    }

    private static FileKey CreateEcKey(string label, ECPublicBcpgKey publicKey, ReadOnlySpan<byte> numbers, SecretNumbers secrets)
    {
        var curve = publicKey.CurveOid.Id;
        var point = publicKey.EncodedPoint.ToByteArrayUnsigned();
        if (curve is Ed25519 or X25519)
        {
            var seed = secrets.Read(ref numbers, 32);
            if (curve == X25519)
            {
                Array.Reverse(seed); // OpenPGP stores an X25519 key with its bytes in reverse order.
            }

            // The point is the prefix byte 0x40 and the 32 bytes of the public key.
            var fileKey = FileKey.Of25519(label, curve == Ed25519, seed);
            if (point.Length == 33 && fileKey.PublicKey.AsSpan().EndsWith(point.AsSpan(1)))
            {
                return fileKey;
            }

            fileKey.Dispose();
            throw new CryptographicException("its secret does not match its public key");
        }

        var size = point.Length / 2; // The point is a prefix byte, X and Y.
        using var key = ECDsa.Create(
            new ECParameters
            {
                Curve = ECCurve.CreateFromValue(curve),
                D = secrets.Read(ref numbers, size),
                Q = new ECPoint { X = point[1..(1 + size)], Y = point[(1 + size)..] },
            }
        );
        return FileKey.Of(label, key);
    }
}
