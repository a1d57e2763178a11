using System.Buffers.Binary;
using System.Formats.Asn1;
using System.Globalization;
using System.Numerics;
using System.Text;
using Renci.SshNet;
using Renci.SshNet.Common;
using Renci.SshNet.Security;

namespace Strongroom.KeyFiles;

/// <summary>Reads the key files of OpenSSH and PuTTY with SSH.NET. That library keeps the key and the passphrase in strings, which can't be cleared.</summary>
internal static class SshKeyFile
{
    // About as many iterations of PBKDF2 take as long as one round of bcrypt. ssh-keygen uses 16 or 24 rounds, and guides recommend 100.
    private const int CostOfRound = 5000;
    private const int MaxArgon2KiB = 1 << 20;
    private const int MaxFileSize = 16 << 10;

    private static ReadOnlySpan<byte> Magic => "openssh-key-v1\0"u8;

    public static bool IsOpenSsh(ReadOnlySpan<byte> block) => block.StartsWith(Magic);

    public static bool IsPutty(ReadOnlySpan<char> text) => text.TrimStart().StartsWith("PuTTY-User-Key-File-", StringComparison.Ordinal);

    /// <summary>Reads a key in OpenSSH's format (see its PROTOCOL.key).</summary>
    public static FileKey ReadOpenSsh(string label, ReadOnlyMemory<byte> block, FilePassphrase passphrase)
    {
        var rest = block[Magic.Length..];
        var cipher = TakeField(ref rest);
        TakeField(ref rest); // the name of the key derivation
        var options = TakeField(ref rest); // bcrypt's salt, then its number of rounds
        var cost = options.IsEmpty ? 1 : (long)CostOfRound * BinaryPrimitives.ReadUInt32BigEndian(options.Span[^4..]);
        passphrase.CountIterations(cost);
        rest = rest[4..]; // the number of keys
        var publicKey = TakeField(ref rest);
        var text = PemEncoding.WriteString("OPENSSH PRIVATE KEY", block.Span);
        var algorithm = Encoding.ASCII.GetString(TakeField(ref publicKey).Span);
        var isEncrypted = !cipher.Span.SequenceEqual("none"u8);
        var key = ReadWithSshNet(label, text, algorithm, isEncrypted ? passphrase : null);

        // The file has no checksum, so compare its public key with the parsed key's. Their encodings differ, but
        // both contain the last 32 bytes of the point or modulus.
        if (key.PublicKey.AsSpan().IndexOf(publicKey.Span[^32..]) < 0)
        {
            key.Dispose();
            throw new CryptographicException(PrivateKeyDer.PublicKeyMismatch);
        }

        return key;
    }

    /// <summary>Reads a key in PuTTY's format (appendix C of its manual).</summary>
    public static FileKey ReadPutty(string label, ReadOnlySpan<char> file, FilePassphrase passphrase)
    {
        if (file.Contains('\uFFFD'))
        {
            throw new KeyFileException("its comment is not UTF-8; give the key a comment in ASCII with PuTTYgen");
        }

        // The MAC covers spaces at the end of the comment. So lines are trimmed only if an editor has padded them.
        var lines = file.Trim().ToString().ReplaceLineEndings("\n").Split('\n');
        var isPadded = char.IsWhiteSpace(lines[0][^1]);
        var text = string.Join('\n', isPadded ? lines.Select(line => line.TrimEnd()) : lines);
        var memory = NumberOrOne("Argon2-Memory");
        if (memory > MaxArgon2KiB)
        {
            throw new KeyFileException("its passphrase needs more than 1 GiB of memory");
        }

        passphrase.CountIterations((long)memory * NumberOrOne("Argon2-Passes"));
        var algorithm = Header("PuTTY-User-Key-File-") ?? "";
        var isEncrypted = Header("Encryption") != "none";
        return ReadWithSshNet(label, text, algorithm, isEncrypted ? passphrase : null);

        string? Header(string name)
        {
            var header = text.Split('\n').SingleOrDefault(line => line.StartsWith(name, StringComparison.Ordinal));
            return header?.Split(' ')[^1];
        }

        int NumberOrOne(string name) => int.Parse(Header(name) ?? "1", CultureInfo.InvariantCulture);
    }

    // Reads a field that begins with its length in 4 bytes, and advances `rest` past it.
    private static ReadOnlyMemory<byte> TakeField(ref ReadOnlyMemory<byte> rest)
    {
        var taken = rest.Slice(4, BinaryPrimitives.ReadInt32BigEndian(rest.Span));
        rest = rest[(4 + taken.Length)..];
        return taken;
    }

    private static FileKey ReadWithSshNet(string label, string text, string algorithm, FilePassphrase? passphrase)
    {
        if (algorithm is not ("ssh-rsa" or "ssh-ed25519" or "ecdsa-sha2-nistp256" or "ecdsa-sha2-nistp384" or "ecdsa-sha2-nistp521"))
        {
            throw PrivateKeyDer.UnsupportedAlgorithm(algorithm);
        }

        if (text.Length > MaxFileSize)
        {
            throw new CryptographicException("it is too long for an SSH key");
        }

        PrivateKeyFile? OpenWith(char[] secret) => secret is [] ? null : Open(text, new string(secret));
        using var file = passphrase is null ? Open(text, passphrase: null) : passphrase.TryText(OpenWith);
        return file?.Key switch
        {
            RsaKey rsa => CreateRsaKey(label, [0, rsa.Modulus, rsa.Exponent, rsa.D, rsa.P, rsa.Q, rsa.DP, rsa.DQ, rsa.InverseQ]),
            EcdsaKey { Ecdsa: { } ec } => FileKey.Of(label, ec),
            ED25519Key edwards => FilePassphrase.UseAndWipe(edwards.PrivateKey, secret => FileKey.Of25519(label, isEdwards: true, secret.AsSpan(0, 32))),
            _ => throw KeyFileException.NotOpened(),
        };
    }

    // Returns null for a wrong passphrase. The library reports that only by naming the failed check in its message.
    private static PrivateKeyFile? Open(string text, string? passphrase)
    {
        try
        {
            using var stream = new MemoryStream(Encoding.UTF8.GetBytes(text + "\n"));
            return new(stream, passphrase);
        }
        catch (Exception wrong) when (passphrase is not null && NamesFailedCheck(wrong.Message))
        {
            return null;
        }
        catch (Exception damaged) when (damaged is SshException or IOException or IndexOutOfRangeException or Org.BouncyCastle.Crypto.CryptoException)
        {
            throw new CryptographicException(damaged.Message, damaged);
        }

        static bool NamesFailedCheck(string message) =>
            message.Contains("random check bytes", StringComparison.Ordinal) || message.Contains("MAC", StringComparison.Ordinal);
    }

    private static FileKey CreateRsaKey(string label, BigInteger[] pkcs1Fields)
    {
        var writer = new AsnWriter(AsnEncodingRules.DER);
        using (writer.PushSequence())
        {
            Array.ForEach(pkcs1Fields, number => writer.WriteInteger(number));
        }

        return FilePassphrase.UseAndWipe(writer.Encode(), der => PrivateKeyDer.Read(label, der));
    }
}
