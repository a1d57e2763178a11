using System.Buffers;

namespace Strongroom.Hsm.Keys;

/// <summary>An AES key, a triple DES key or a generic secret.</summary>
/// <param name="type">CKK_AES, CKK_DES3, CKK_GENERIC_SECRET or one of the HMAC types.</param>
/// <param name="value">The value of the key. This object takes ownership of it.</param>
public sealed class SecretKey(KeyType type, SecretBuffer value) : KeyMaterial
{
    /// <summary>The longest generic secret in bytes. This is CloudHSM's limit.</summary>
    public const int MaxLength = 800;

    public override ObjectClass Class => ObjectClass.SecretKey;

    public override KeyType Type => type;

    public override int Bits => 8 * value.Length;

    /// <summary>Length of the key, in bytes.</summary>
    public int Length => value.Length;

    /// <summary>The value of the key. Valid while the caller has a reference.</summary>
    internal ReadOnlySpan<byte> Value => value.Span;

    /// <summary>Whether a key of this type can have this length in bytes.</summary>
    public static bool IsLengthValid(KeyType type, int length) =>
        type switch
        {
            KeyType.Aes => length is 16 or 24 or 32,
            KeyType.Des3 => length == 24,
            _ => length is >= 1 and <= MaxLength,
        };

    public override SecretBuffer Encode() => KeyEncoding.Write(Class, type, curve: 0, value);

    public override Outcome<SecretBuffer> EncodeForWrapping() => SecretBuffer.CopyOf(value.Span);

    public override RawAttribute[] PublicAttributes() => type == KeyType.Des3 ? [] : [NumberAttribute(AttributeType.ValueLen, value.Length)];

    public override Outcome Read(AttributeType type, IBufferWriter<byte> output)
    {
        if (type != AttributeType.Value)
        {
            return KeyRefusals.NoSuchComponent.On(type);
        }

        output.Write(value.Span);
        return Outcome.Ok;
    }

    /// <summary>For AES and triple DES: the first 3 bytes of an encrypted block of zeros (PKCS#11 3.2, 4.10.2).</summary>
    public override byte[]? CheckValue()
    {
        // A FIPS provider does not encrypt with triple DES.
        bool canEncrypt = type == KeyType.Aes || (type == KeyType.Des3 && FipsModule.Loaded is null);
        if (!canEncrypt)
        {
            return null;
        }

        var cipher = type == KeyType.Aes ? CipherAlgorithm.AesEcb : CipherAlgorithm.Des3Ecb;
        Span<byte> output = stackalloc byte[48]; // Encrypt needs two blocks more than its input
        Span<byte> zeros = stackalloc byte[cipher.BlockSize];
        BlockCipher.Encrypt(cipher, value.Span, iv: default, padding: false, zeros, output);
        return output[..3].ToArray();
    }

    protected override void Clear() => value.Dispose();
}
