using System.Security.Cryptography;
using System.Text;
using Strongroom.Files;

namespace Strongroom.Aws.Identities;

/// <summary>
/// The root key of the API server, which encrypts everything that the server stores. It consists of 32 random bytes in root.key, which only
/// the file's owner can read. It protects copies of the encrypted files, but not the machine itself.
/// Each encryption uses its own AES-256-GCM key, derived (HKDF-SHA-256, RFC 5869) with a random 128-bit salt. So nonces need not be counted
/// (SP 800-38D 8.3).
/// </summary>
public sealed class ServerRoot : IDisposable
{
    private const byte Version = 1;
    public const int KeySize = 32;
    private const int SaltSize = 16;
    private const int NonceSize = 12;
    private const int TagSize = 16;
    internal const int HeaderSize = 1 + SaltSize + NonceSize;
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private readonly byte[] _key;

    /// <param name="key">This object clears it when it is disposed.</param>
    internal ServerRoot(byte[] key) => _key = key;

    /// <summary>Identifies the key, and reveals nothing about it.</summary>
    public string Id => Convert.ToHexStringLower(HKDF.DeriveKey(HashAlgorithmName.SHA256, _key, 6, info: "strongroom machine id"u8.ToArray()));

    public static ServerRoot OpenOrCreate(string file)
    {
        if (!File.Exists(file))
        {
            // If the first two commands run at the same time, one must not replace the key that the other has already used.
            using var fileLock = FileLock.Take(file + ".lock");
            if (!File.Exists(file))
            {
                DurableFile.Replace(file, RandomNumberGenerator.GetBytes(KeySize), OwnerOnly);
            }
        }

        return Open(file);
    }

    /// <exception cref="IdentityException">The key is missing or incomplete, or other users can read it.</exception>
    public static ServerRoot Open(string file)
    {
        try
        {
            // A shared file may have group bits: with its ACL, they apply only to the users that the ACL names.
            var mode = File.GetUnixFileMode(file);
            var groupBits = SharedFolder.IsShared(file) ? UnixFileMode.GroupRead | UnixFileMode.GroupWrite : 0;
            var allowedBits = OwnerOnly | groupBits;
            if ((mode & ~allowedBits) != 0)
            {
                throw new IdentityException(
                    $"Other users than its owner can read {file}. Run chmod 600 on it, and replace every access key, because others may know them."
                );
            }

            var key = File.ReadAllBytes(file);
            return key.Length == KeySize ? new ServerRoot(key) : throw new IdentityException($"{file} has {key.Length} bytes, not {KeySize}.");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new IdentityException($"{file} can't be read: {error.Message}", error);
        }
    }

    /// <summary>Encrypts data. Returns version, salt, nonce, ciphertext and tag.</summary>
    /// <param name="purpose">Describes the data. The same value is needed to decrypt it.</param>
    public byte[] Seal(string purpose, ReadOnlySpan<byte> plaintext)
    {
        var content = new byte[HeaderSize + plaintext.Length + TagSize];
        content[0] = Version;
        RandomNumberGenerator.Fill(content.AsSpan(1, SaltSize + NonceSize));
        using var cipher = DeriveCipher(purpose, content.AsSpan(1, SaltSize));
        var nonce = content.AsSpan(1 + SaltSize, NonceSize);
        var tag = content.AsSpan(HeaderSize + plaintext.Length);
        cipher.Encrypt(nonce, plaintext, content.AsSpan(HeaderSize, plaintext.Length), tag);
        return content;
    }

    /// <returns>The data. Null if it was changed, or was not encrypted under this key for this purpose.</returns>
    public byte[]? Open(string purpose, ReadOnlySpan<byte> content)
    {
        if (content.Length < HeaderSize + TagSize || content[0] != Version)
        {
            return null;
        }

        var plaintext = new byte[content.Length - HeaderSize - TagSize];
        try
        {
            using var cipher = DeriveCipher(purpose, content.Slice(1, SaltSize));
            cipher.Decrypt(content.Slice(1 + SaltSize, NonceSize), content[HeaderSize..^TagSize], content[^TagSize..], plaintext);
            return plaintext;
        }
        catch (AuthenticationTagMismatchException)
        {
            return null;
        }
    }

    public void Dispose() => CryptographicOperations.ZeroMemory(_key);

    private AesGcm DeriveCipher(string purpose, ReadOnlySpan<byte> salt)
    {
        Span<byte> key = stackalloc byte[KeySize];
        HKDF.DeriveKey(HashAlgorithmName.SHA256, _key, key, salt, Encoding.UTF8.GetBytes("strongroom api v1\0" + purpose));
        var cipher = new AesGcm(key, TagSize);
        CryptographicOperations.ZeroMemory(key);
        return cipher;
    }
}
