using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Strongroom.HsmHost.Backups;

/// <summary>
/// Encrypts a backup. Each backup has a random key, which is encrypted under the root of trust of the HSM that makes the backup. The items
/// are encrypted under keys that are derived from the backup's key. So the file can be opened only with the root of trust.
/// Pages are encrypted with AES-256-GCM under another derived key. The nonce is the page's number (SP 800-38D 8.2.1), and the page's type
/// is authenticated too. So no page can be removed, moved, or taken from another backup.
/// </summary>
internal sealed class BackupSeal : IDisposable
{
    public const byte Page = 1;

    public const byte End = 2;

    public const byte KmsPage = 3;

    /// <summary>A file of the KMS, or the next part of a file.</summary>
    public const byte FilePart = 4;

    private const string KeyItem = "backup";
    private readonly RootKey _root;
    private readonly SecretBuffer _pages;
    private readonly string _binding;

    private BackupSeal(SecretBuffer key, BackupHeader header, byte[] opener)
    {
        _binding = Convert.ToHexString(SHA256.HashData([.. header.Encode(), .. opener]));
        _root = new RootKey(key.Move(), header.Hsm);
        try
        {
            _pages = _root.Derive($"backup pages {_binding}");
        }
        catch
        {
            _root.Dispose();
            throw;
        }
    }

    /// <summary>Generates the key of a new backup.</summary>
    /// <param name="opener">The data from which the root of trust can be opened on another machine with its passphrase or key file.</param>
    /// <param name="sealedKey">The encrypted key of the backup, which must be written into the file.</param>
    public static BackupSeal Generate(RootKey root, BackupHeader header, byte[] opener, out byte[] sealedKey)
    {
        using var key = SecretBuffer.Random(Aead.KeySize);
        sealedKey = root.Seal(KeyItem, key.Span);
        return new BackupSeal(key, header, opener);
    }

    /// <summary>Opens the key of a backup. Returns null if the backup was made with another root of trust.</summary>
    public static BackupSeal? TryOpen(RootKey root, BackupHeader header, byte[] opener, ReadOnlySpan<byte> sealedKey)
    {
        using var key = root.TryOpen(KeyItem, sealedKey);
        return key is { Length: Aead.KeySize } ? new BackupSeal(key, header, opener) : null;
    }

    public byte[] SealItem(string item, ReadOnlySpan<byte> plaintext) => _root.Seal(BoundName(item), plaintext);

    /// <summary>Decrypts an item. Returns null if it was changed. The caller must dispose it.</summary>
    public SecretBuffer? TryOpenItem(string item, ReadOnlySpan<byte> sealedItem) => _root.TryOpen(BoundName(item), sealedItem);

    /// <summary>Encrypts a page of records. The records themselves are already encrypted.</summary>
    public byte[] SealPage(byte kind, ulong number, ReadOnlySpan<byte> plaintext)
    {
        var output = new byte[plaintext.Length + Aead.TagSize];
        Aead.Seal(_pages.Span, WriteNonce(number, stackalloc byte[Aead.NonceSize]), [kind], plaintext, output);
        return output;
    }

    /// <summary>Decrypts a page. Returns null if it was changed or moved.</summary>
    public byte[]? TryOpenPage(byte kind, ulong number, ReadOnlySpan<byte> sealedPage)
    {
        if (sealedPage.Length < Aead.TagSize)
        {
            return null;
        }

        var output = new byte[sealedPage.Length - Aead.TagSize];
        return Aead.TryOpen(_pages.Span, WriteNonce(number, stackalloc byte[Aead.NonceSize]), [kind], sealedPage, output) ? output : null;
    }

    public void Dispose()
    {
        _pages.Dispose();
        _root.Dispose();
    }

    private string BoundName(string item) => $"backup {item} {_binding}";

    private static Span<byte> WriteNonce(ulong number, Span<byte> nonce)
    {
        nonce.Clear();
        BinaryPrimitives.WriteUInt64BigEndian(nonce[4..], number);
        return nonce;
    }
}
