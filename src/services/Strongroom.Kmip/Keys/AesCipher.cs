using Strongroom.Crypto;
using static Strongroom.Kmip.KmipTag;

namespace Strongroom.Kmip.Keys;

/// <summary>Reads the parameters of AES, and runs one request. A whole message is the first and the last part at once.</summary>
internal static class AesCipher
{
    private const int MinTagSize = 12;

    public static Ttlv?[] Run(KmipRequest request, Ttlv parameters, ReadOnlySpan<byte> key)
    {
        var payload = request.Payload;
        var encrypts = request.Operation == Operation.Encrypt;
        if (payload.Find(CorrelationValue, ItemType.ByteString) is not null)
        {
            return CipherInParts.Continue(request);
        }

        var mode = parameters.Require(BlockCipherMode).Choice<BlockMode>();
        var padding = parameters.Choice<Padding>(PaddingMethod) ?? Padding.None;
        var takesPadding = padding == Padding.Pkcs5 && mode is (BlockMode.Cbc or BlockMode.Ecb);
        if (padding != Padding.None && !takesPadding)
        {
            throw Refusals.Invalid($"The mode {mode} does not take the padding {padding}.");
        }

        var algorithm = mode switch
        {
            BlockMode.Cbc => CipherAlgorithm.AesCbc,
            BlockMode.Ecb => CipherAlgorithm.AesEcb,
            BlockMode.Ctr => CipherAlgorithm.AesCtr,
            _ => CipherAlgorithm.AesGcm,
        };
        var iv = ReadIv(payload, parameters, algorithm, encrypts);
        var isIvGenerated = payload.All(IvCounterNonce) is [] && !iv.IsEmpty;
        var generatedIv = isIvGenerated ? Ttlv.Of(IvCounterNonce, iv) : null;
        if (mode != BlockMode.Gcm)
        {
            payload.Only(UniqueIdentifier, CryptographicParameters, Data, IvCounterNonce, InitIndicator, FinalIndicator);
            if (parameters.FindNonNegative(TagLength) > 0)
            {
                throw Refusals.Invalid("Only GCM has a TagLength.");
            }

            var cipher = new CipherStream(algorithm, encrypts, key, iv.Span, padding == Padding.Pkcs5);
            return CipherInParts.Begin(request, parameters, cipher, tagSize: 0, generatedIv);
        }

        return RunGcm(request, parameters, key, iv, generatedIv);
    }

    private static Ttlv?[] RunGcm(KmipRequest request, Ttlv parameters, ReadOnlySpan<byte> key, ReadOnlyMemory<byte> iv, Ttlv? generatedIv)
    {
        var payload = request.Payload;
        var associated = payload.Find(AuthenticatedEncryptionAdditionalData, ItemType.ByteString)?.Bytes ?? default;
        var tag = payload.Find(AuthenticatedEncryptionTag, ItemType.ByteString)?.Bytes;
        var tagSize = parameters.FindNonNegative(TagLength) ?? tag?.Length ?? Aead.TagSize;
        if (tagSize is < MinTagSize or > Aead.TagSize)
        {
            // OASIS's test cases expect this reason.
            throw Refusals.Of(Reason.GeneralFailure, $"A tag has {MinTagSize} to {Aead.TagSize} bytes.");
        }

        if (request.Operation == Operation.Encrypt)
        {
            return CipherInParts.Begin(request, parameters, new AeadSealStream(key, iv.Span, associated.Span), tagSize, generatedIv);
        }

        if (payload.Flag(InitIndicator) && !payload.Flag(FinalIndicator))
        {
            throw Refusals.Of(Reason.FeatureNotSupported, "GCM does not decrypt in parts, because these would not be authenticated.");
        }

        byte[] withTag = [.. payload.Require(Data, ItemType.ByteString).Bytes.Span, .. tag.GetValueOrDefault().Span];
        var hasWrongTagSize = tag is { } given && given.Length != tagSize;
        if (withTag.Length < tagSize || hasWrongTagSize)
        {
            throw KmipCipher.Failure;
        }

        var output = request.Batch.NewSecret(withTag.Length - tagSize);
        return Aead.TryOpen(key, iv.Span, associated.Span, withTag, output) ? [Ttlv.Of(Data, output)] : throw KmipCipher.Failure;
    }

    // Returns the request's IV. If there is none, encryption generates one unless RandomIv is false.
    // EDB's client relies on that.
    private static ReadOnlyMemory<byte> ReadIv(Ttlv payload, Ttlv parameters, CipherAlgorithm algorithm, bool encrypts)
    {
        var given = payload.Find(IvCounterNonce, ItemType.ByteString)?.Bytes;
        bool? randomIv = parameters.Find(RandomIv, ItemType.Boolean) is { } flag ? flag.Number == 1 : null;
        var ivBits = parameters.FindNonNegative(IvLength);
        var size = given?.Length ?? (ivBits / 8) ?? algorithm.IvSize;
        var minGcmSize = given is null ? Aead.NonceSize : 1;
        var fitsMode = algorithm == CipherAlgorithm.AesGcm ? size >= minGcmSize && size <= Aead.MaxNonceSize : size == algorithm.IvSize;
        var fitsIvLength = ivBits is null || ivBits == size * 8 || ivBits == size; // some clients give the length in bytes
        if (!fitsMode || !fitsIvLength)
        {
            throw Refusals.Invalid($"An IV of {size} bytes does not fit the mode or IvLength.");
        }

        if (given is not null && encrypts && randomIv == true)
        {
            throw Refusals.Invalid("The request has an IV, but RandomIv asks the server for one.");
        }

        var mayGenerate = size == 0 || (encrypts && randomIv != false);
        if (given is null && !mayGenerate)
        {
            throw Refusals.Of(Reason.InvalidMessage, "This mode needs IvCounterNonce.");
        }

        return given ?? System.Security.Cryptography.RandomNumberGenerator.GetBytes(size);
    }
}
