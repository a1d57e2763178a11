namespace Strongroom.Hsm.Keys;

/// <summary>A private or public key in libcrypto.</summary>
/// <param name="evp">The key. This object takes ownership of it.</param>
public abstract class AsymmetricKey(ObjectClass objectClass, EvpKey evp) : KeyMaterial
{
    public override ObjectClass Class => objectClass;

    public override int Bits => evp.Bits;

    public bool IsPrivate => objectClass == ObjectClass.PrivateKey;

    internal EvpKey Evp => evp;

    public override Outcome<SecretBuffer> EncodeForWrapping() => IsPrivate ? evp.ToPkcs8() : KeyRefusals.NotWrappable;

    /// <summary>
    /// As in CloudHSM: the first 3 bytes of a SHA-1 of the public key. It uses SubjectPublicKeyInfo, so that both keys of a pair have the
    /// same value.
    /// </summary>
    public override byte[]? CheckValue() => CheckValueOf(evp.SubjectPublicKeyInfo());

    internal static byte[] CheckValueOf(ReadOnlySpan<byte> publicKeyInfo)
    {
        Span<byte> digest = stackalloc byte[DigestAlgorithm.Sha1.Size];
        Digest.Compute(DigestAlgorithm.Sha1, publicKeyInfo, digest);
        return digest[..3].ToArray(); // CKA_CHECK_VALUE has 3 bytes
    }

    protected override void Clear() => evp.Dispose();

    /// <summary>Returns a number of the key in the encoding of PKCS#11: big-endian, without leading zeros unless a length is given.</summary>
    /// <param name="name">The name in libcrypto.</param>
    /// <param name="length">Length of the result, in bytes. 0: as long as the number needs.</param>
    protected SecretBuffer ReadBigEndian(string name, int length = 0)
    {
        var number = evp.ReadNumber(name, length);
        number.Span.Reverse();
        return number;
    }

    protected RawAttribute ReadPublicNumber(AttributeType type, string name)
    {
        using var number = ReadBigEndian(name);
        return new RawAttribute(type, number.Span.ToArray());
    }
}
