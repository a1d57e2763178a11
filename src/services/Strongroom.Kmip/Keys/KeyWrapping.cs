using Strongroom.Crypto;
using static Strongroom.Kmip.KmipTag;

namespace Strongroom.Kmip.Keys;

/// <summary>Wraps and unwraps a Key Value (KMIP 1.4, sections 2.1.5 and 2.1.6) with AES, as in RFC 3394 or RFC 5649.</summary>
public sealed class KeyWrapping
{
    private const int HalfBlock = 8;

    private readonly Ttlv _description;
    private readonly Ttlv _key;
    private readonly bool _isEncoded;

    /// <param name="description">A KeyWrappingSpecification or KeyWrappingData.</param>
    public KeyWrapping(Ttlv description)
    {
        _description = description.Only(WrappingMethod, EncryptionKeyInformation, EncodingOption);
        description.Require(WrappingMethod).Choice<Method>(); // Refuses an unsupported method.
        _key = description.Require(EncryptionKeyInformation).Only(UniqueIdentifier, CryptographicParameters);
        _isEncoded = description.Choice<ValueEncoding>(EncodingOption) != ValueEncoding.NoEncoding;
    }

    private enum Method
    {
        Encrypt = 1,
    }

    private enum ValueEncoding
    {
        NoEncoding = 1,
        TtlvEncoding = 2,
    }

    private enum Mode
    {
        AesKeyWrapPadding = 0x0C,
        NistKeyWrap = 0x0D,
    }

    /// <summary>The identifier of the wrapping key.</summary>
    public string KeyId => Refusals.Shorten(_key.Require(UniqueIdentifier, ItemType.TextString).Text);

    public Ttlv Wrap(Ttlv content, AttributeSet keyAttributes, Ttlv key, KmipBatch secrets)
    {
        var value = ObjectContent.IsWrapped(content) ? throw ObjectContent.StoredWrappedError : content.Require(KeyBlock).Require(KeyValue);
        var cipher = CipherOf(keyAttributes);
        var plain = _isEncoded ? secrets.ClearAfterResponse(TtlvCodec.WriteSecret(value)) : value.Require(KeyMaterial, ItemType.ByteString).Bytes;
        if (plain.IsEmpty || (cipher == CipherAlgorithm.AesWrap && !HasWholeBlocks(plain, minCount: 2)))
        {
            throw Refusals.Invalid($"This mode can't wrap {plain.Length} bytes. Use the TTLV encoding.");
        }

        var output = new byte[plain.Length + (4 * HalfBlock)]; // Room for the padding and the integrity check value.
        var length = BlockCipher.Encrypt(cipher, RequireAesKeyBytes(keyAttributes, key), default, padding: false, plain.Span, output);
        return WithKeyValue(content, Ttlv.Of(KeyValue, output.AsMemory(0, length)), _description.WithTag(KeyWrappingData));
    }

    public Ttlv Unwrap(Ttlv content, AttributeSet keyAttributes, Ttlv key, KmipBatch secrets)
    {
        // PyKMIP puts the wrapped bytes into a KeyMaterial.
        var value = content.Require(KeyBlock).Require(KeyValue);
        var cipher = CipherOf(keyAttributes);
        var wrapped = (value.Find(KeyMaterial) ?? value).Expect(ItemType.ByteString).Bytes;
        var output = secrets.NewSecret(wrapped.Length + (2 * HalfBlock));
        var minBlocks = cipher == CipherAlgorithm.AesWrap ? 3 : 2;
        if (
            !HasWholeBlocks(wrapped, minBlocks)
            || !BlockCipher.TryDecrypt(cipher, RequireAesKeyBytes(keyAttributes, key), default, padding: false, wrapped.Span, output, out var length)
        )
        {
            throw KmipCipher.Failure;
        }

        var plain = output.AsMemory(0, length);
        var keyValue = _isEncoded ? TtlvCodec.Read(plain) : Ttlv.Of(KeyValue, Ttlv.Of(KeyMaterial, plain));
        var unwrapped = WithKeyValue(content, keyValue, wrapping: null);

        // Encode and decode the object once, to check now that it is within the codec's limits.
        return TtlvCodec.Read(secrets.ClearAfterResponse(TtlvCodec.WriteSecret(unwrapped)));
    }

    private static bool HasWholeBlocks(ReadOnlyMemory<byte> bytes, int minCount) => bytes.Length >= minCount * HalfBlock && bytes.Length % HalfBlock == 0;

    // Copies an object with another Key Value and Key Wrapping Data. Null removes the wrapping data.
    private static Ttlv WithKeyValue(Ttlv content, Ttlv value, Ttlv? wrapping)
    {
        var keptFields = content.Require(KeyBlock).Items.Where(field => field.Tag != KeyWrappingData);
        var block = Ttlv.Of(KeyBlock, [.. keptFields.Select(field => field.Tag == KeyValue ? value : field), wrapping]);
        return Ttlv.Of(content.Tag, content.Items.Select(field => field.Tag == KeyBlock ? block : field));
    }

    private static ReadOnlySpan<byte> RequireAesKeyBytes(AttributeSet keyAttributes, Ttlv key) =>
        keyAttributes.Type == ObjectType.SymmetricKey
        && keyAttributes[CryptographicAlgorithm]?.Number == (int)Algorithm.Aes
        && keyAttributes[UsageLimits] is null
        && ObjectContent.MaterialOf(key) is (KeyFormat.Raw, { Length: 16 or 24 or 32 } bytes)
            ? bytes.Span
            : throw Refusals.Of(Reason.FeatureNotSupported, "The wrapping key must be an AES key without Usage Limits.");

    private CipherAlgorithm CipherOf(AttributeSet keyAttributes)
    {
        var parameters = _key.Find(CryptographicParameters) ?? keyAttributes.Require(CryptographicParameters);
        var mode = parameters.Only(AttributeRule.CipherFields).Require(BlockCipherMode).Choice<Mode>();
        return mode == Mode.NistKeyWrap ? CipherAlgorithm.AesWrap : CipherAlgorithm.AesWrapPad;
    }
}
