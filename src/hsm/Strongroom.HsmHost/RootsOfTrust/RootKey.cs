using System.Security.Cryptography;
using System.Text;

namespace Strongroom.HsmHost.RootsOfTrust;

/// <summary>
/// The key under which an HSM's state directory is encrypted. Each encryption uses its own AES-256-GCM key, which is derived with a random
/// 128-bit salt (HKDF-SHA-256, RFC 5869). So no count of nonces (SP 800-38D 8.3) has to be stored across restarts.
/// The associated data contains the HSM and the item, so that an item can't be used as another item or on another HSM.
/// </summary>
internal sealed class RootKey(SecretBuffer key, string hsm) : IDisposable
{
    private const byte FormatVersion = 1;
    private const int HeaderSize = 1 + SaltSize + Aead.NonceSize;
    private const int SaltSize = 16;

    /// <summary>The key itself. Use it only to store it under a root of trust.</summary>
    public ReadOnlySpan<byte> Bytes => key.Span;

    public static RootKey Generate(string hsm) => new(SecretBuffer.Random(Aead.KeySize), hsm);

    /// <summary>Changes this key for all its users. Only a step that holds <see cref="StateDirectory.SealingLock"/> may call it.</summary>
    public void OverwriteWith(RootKey next) => next.Bytes.CopyTo(key.Span);

    public bool IsSameAs(RootKey other) => CryptographicOperations.FixedTimeEquals(Bytes, other.Bytes);

    /// <summary>Encrypts an item. Returns version, salt, nonce, ciphertext and tag.</summary>
    public byte[] Seal(string item, ReadOnlySpan<byte> plaintext)
    {
        var sealedItem = new byte[HeaderSize + plaintext.Length + Aead.TagSize];
        sealedItem[0] = FormatVersion;
        var saltAndNonce = sealedItem.AsSpan(1, SaltSize + Aead.NonceSize);
        RandomSource.Fill(saltAndNonce);
        using var itemKey = DeriveItemKey(item, salt: saltAndNonce[..SaltSize]);
        var nonce = saltAndNonce[SaltSize..];
        Aead.Seal(itemKey.Span, nonce, AssociatedData(item), plaintext, sealedItem.AsSpan(HeaderSize));
        return sealedItem;
    }

    /// <exception cref="StateException">The item was not encrypted with this root of trust, for this HSM and under this name.</exception>
    public SecretBuffer Open(string item, ReadOnlySpan<byte> sealedItem) =>
        TryOpen(item, sealedItem) ?? throw new StateException($"{item} was changed, or was not sealed by this HSM's root of trust");

    public SecretBuffer? TryOpen(string item, ReadOnlySpan<byte> sealedItem)
    {
        if (sealedItem.Length < HeaderSize + Aead.TagSize || sealedItem[0] != FormatVersion)
        {
            return null;
        }

        using var itemKey = DeriveItemKey(item, sealedItem.Slice(1, SaltSize));
        using var plaintext = SecretBuffer.Allocate(sealedItem.Length - HeaderSize - Aead.TagSize);
        var nonce = sealedItem.Slice(1 + SaltSize, Aead.NonceSize);
        var isAuthentic = Aead.TryOpen(itemKey.Span, nonce, AssociatedData(item), sealedItem[HeaderSize..], plaintext.Span);
        return isAuthentic ? plaintext.Move() : null;
    }

    /// <summary>Derives a key for a file that has its own encryption, such as the anchor. The caller must dispose it.</summary>
    public SecretBuffer Derive(string purpose) => DeriveItemKey(purpose, salt: default);

    public void Dispose() => key.Dispose();

    private SecretBuffer DeriveItemKey(string item, ReadOnlySpan<byte> salt) => Hkdf.DeriveKey(key.Span, salt, AssociatedData(item), Aead.KeySize);

    private byte[] AssociatedData(string item) => Encoding.UTF8.GetBytes($"strongroom state v1\0{hsm}\0{item}");
}
