using System.Buffers;

namespace Strongroom.Hsm.Keys;

/// <summary>
/// An open key. Its bytes are in locked memory or in libcrypto's own key object. It is thread-safe.
/// The key counts its references. The creator has the first reference and releases it with <see cref="Dispose"/>. Other code that keeps the
/// key gets a reference with <see cref="TryRetain"/> and releases it with <see cref="Release"/>. So the cache can remove a key that an
/// operation still uses.
/// </summary>
public abstract class KeyMaterial : IDisposable
{
    private int _references = 1;

    public abstract ObjectClass Class { get; }

    public abstract KeyType Type { get; }

    /// <summary>Length of the value, the modulus or the curve's order, in bits.</summary>
    public abstract int Bits { get; }

    /// <summary>Returns the encoding that is encrypted and stored. <see cref="KeyEncoding.Open"/> reads it.</summary>
    public abstract SecretBuffer Encode();

    /// <summary>Returns the plaintext for wrapping: the value itself, or PKCS#8 for a private key.</summary>
    /// <returns>CKR_KEY_NOT_WRAPPABLE for a public key.</returns>
    public abstract Outcome<SecretBuffer> EncodeForWrapping();

    /// <summary>
    /// Returns the attributes that are computed from the key and are not secret (CKA_MODULUS, CKA_EC_POINT, CKA_VALUE_LEN,
    /// CKA_PUBLIC_KEY_INFO …), in the encoding of PKCS#11. For a private key these are the attributes of its public key.
    /// </summary>
    public abstract RawAttribute[] PublicAttributes();

    /// <summary>For a private key: returns the attributes from which <see cref="KeyImport"/> creates its public key.</summary>
    public virtual RawAttribute[] ComponentsOfPublicKey() => PublicAttributes();

    /// <summary>Reads one component, including secret ones. The caller must have checked that it may be read.</summary>
    /// <param name="type">CKA_VALUE, CKA_PRIVATE_EXPONENT and so on.</param>
    /// <returns>CKR_ATTRIBUTE_TYPE_INVALID if a key of this type does not have this component.</returns>
    public abstract Outcome Read(AttributeType type, IBufferWriter<byte> output);

    /// <summary>Returns CKA_CHECK_VALUE, 3 bytes; null if CloudHSM does not define one (generic secrets).</summary>
    public abstract byte[]? CheckValue();

    /// <summary>Adds a reference. Returns false if the key is already closed; the caller must open it again.</summary>
    public bool TryRetain()
    {
        var count = Volatile.Read(ref _references);
        while (count > 0)
        {
            var actual = Interlocked.CompareExchange(ref _references, count + 1, count);
            if (actual == count)
            {
                return true;
            }

            count = actual;
        }

        return false;
    }

    /// <summary>Releases a reference. The last one clears the key.</summary>
    public void Release()
    {
        if (Interlocked.Decrement(ref _references) == 0)
        {
            Clear();
        }
    }

    /// <summary>Releases the creator's reference.</summary>
    public void Dispose()
    {
        Release();
        GC.SuppressFinalize(this);
    }

    /// <summary>Clears and frees the key. Called only once.</summary>
    protected abstract void Clear();

    /// <summary>Encodes a CK_ULONG as PKCS#11 does.</summary>
    protected static RawAttribute NumberAttribute(AttributeType type, int value) => new(type, BitConverter.GetBytes((ulong)value));
}
