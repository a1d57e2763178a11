using System.Security.Cryptography;

namespace Strongroom.Crypto;

/// <summary>
/// A parameter set of ML-DSA or ML-KEM, with the sizes and encodings of its keys. A private key is stored either as a seed or in the
/// expanded form. The methods report invalid bytes by their return value, not by an exception.
/// </summary>
public abstract class PostQuantumParameterSet
{
    private protected PostQuantumParameterSet(byte number, string name, string oid, int publicKeySize, int privateKeySize)
    {
        Number = number;
        Name = name;
        Oid = Convert.FromHexString(oid);
        PublicKeySize = publicKeySize;
        PrivateKeySize = privateKeySize;
    }

    /// <summary>The number in PKCS#11 (CKP_…) and in our own key encodings.</summary>
    public byte Number { get; }

    /// <summary>The name in the standard.</summary>
    public string Name { get; }

    /// <summary>The object identifier in DER.</summary>
    public byte[] Oid { get; }

    /// <summary>Length of the public (encapsulation) key, in bytes.</summary>
    public int PublicKeySize { get; }

    /// <summary>Length of the expanded private (decapsulation) key, in bytes.</summary>
    public int PrivateKeySize { get; }

    /// <summary>Length of the seed from which a key pair is generated, in bytes.</summary>
    public abstract int SeedSize { get; }

    /// <summary>Computes the public key of a private key.</summary>
    /// <param name="secret">The seed or the expanded key. It is checked.</param>
    /// <returns>Null if the input is neither.</returns>
    public abstract byte[]? PublicKeyOf(ReadOnlySpan<byte> secret);

    /// <summary>Whether the bytes are a valid public key. For ML-KEM each coefficient must be reduced (FIPS 203 7.2).</summary>
    public abstract bool IsPublicKey(ReadOnlySpan<byte> key);

    /// <summary>Returns the expanded private key.</summary>
    /// <param name="secret">The seed or the expanded key itself.</param>
    /// <exception cref="CryptoException">The input is neither.</exception>
    public SecretBuffer Expand(ReadOnlySpan<byte> secret)
    {
        using var native = NativePostQuantumKey.TryOpen(this, secret);
        var expanded = native?.ReadPrivate() ?? ExpandInBouncyCastle(secret) ?? throw Malformed();
        using var locked = SecretBuffer.CopyOf(expanded);
        CryptographicOperations.ZeroMemory(expanded);
        return locked.Move();
    }

    public sealed override string ToString() => Name;

    internal static CryptoException Malformed() => new("The stored form of a key is malformed.");

    private protected abstract byte[]? ExpandInBouncyCastle(ReadOnlySpan<byte> secret);

    private protected byte[]? NativePublicKeyOf(ReadOnlySpan<byte> secret)
    {
        using var native = NativePostQuantumKey.TryOpen(this, secret);
        return native?.ReadPublic();
    }

    private protected bool IsNativePublicKey(ReadOnlySpan<byte> key)
    {
        using var native = NativePostQuantumKey.TryOpenPublic(this, key);
        return native is not null;
    }

    // Opens a seed or an expanded key. Null if it is malformed, or if a FIPS module must be used.
    private protected TKey? OpenInBouncyCastle<TSet, TKey>(
        ReadOnlySpan<byte> secret,
        TSet set,
        Func<TSet, byte[], TKey> fromSeed,
        Func<TSet, byte[], TKey> decode
    )
        where TKey : class
    {
        using var copy = new PinnedCopy(secret);
        if (!NativePostQuantumKey.MayFallBack)
        {
            return null;
        }

        if (secret.Length == SeedSize)
        {
            return fromSeed(set, copy.Bytes);
        }

        return secret.Length == PrivateKeySize ? TryDecode(copy.Bytes, bytes => decode(set, bytes)) : null;
    }

    // BouncyCastle throws an exception if the bytes are not a key.
    private protected static T? TryDecode<T>(byte[] bytes, Func<byte[], T> open)
        where T : class
    {
        try
        {
            return open(bytes);
        }
        catch (ArgumentException)
        {
            return null;
        }
    }
}
