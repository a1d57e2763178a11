using Strongroom.Crypto;
using static Strongroom.Kmip.KmipTag;

namespace Strongroom.Kmip.Keys;

/// <summary>An encryption or decryption with AES whose data can come in several requests. A connection has at most one unfinished one.</summary>
/// <param name="cipher">A <see cref="CipherStream"/> or an <see cref="AeadSealStream"/>.</param>
/// <param name="purpose">The operation and the object. Each part is authorised for them.</param>
internal sealed class CipherInParts(IDisposable cipher, (Operation, string) purpose, byte[] parameters, int tagSize) : IDisposable
{
    private const int RoomForPaddingAndTag = 48;

    private readonly byte[] _correlation = Guid.NewGuid().ToByteArray();

    public static Ttlv?[] Begin(KmipRequest request, Ttlv parameters, IDisposable cipher, int tagSize, Ttlv? iv)
    {
        request.Peer.EndCipher();
        var parts = new CipherInParts(cipher, (request.Operation, request.Id), TtlvCodec.Write(parameters), tagSize);
        request.Peer.Cipher = parts;
        var hasMoreParts = request.Payload.Flag(InitIndicator) && !request.Payload.Flag(FinalIndicator);
        return parts.ProcessPart(request, isLast: !hasMoreParts, iv);
    }

    public static Ttlv?[] Continue(KmipRequest request) =>
        request.Peer.Cipher is { } parts && parts.IsContinuedBy(request)
            ? parts.ProcessPart(request, request.Payload.Flag(FinalIndicator), iv: null)
            : throw Refusals.Invalid("This connection has no unfinished operation with this CorrelationValue, object and parameters.");

    public void Dispose() => cipher.Dispose();

    // Whether a request is a later part of this stream. Its parameters, if it repeats them, must be the same.
    private bool IsContinuedBy(KmipRequest request)
    {
        var payload = request.Payload;
        payload.Only(UniqueIdentifier, CryptographicParameters, Data, CorrelationValue, InitIndicator, FinalIndicator);
        return !payload.Flag(InitIndicator)
            && (request.Operation, request.Id) == purpose
            && payload.Require(CorrelationValue).Bytes.Span.SequenceEqual(_correlation)
            && (payload.Find(CryptographicParameters)?.IsSameAs(TtlvCodec.Read(parameters)) ?? true);
    }

    private Ttlv?[] ProcessPart(KmipRequest request, bool isLast, Ttlv? iv)
    {
        var isOnlyPart = isLast && request.Payload.All(CorrelationValue) is [];
        var field = isOnlyPart ? request.Payload.Require(Data, ItemType.ByteString) : request.Payload.Find(Data, ItemType.ByteString);
        var data = (field?.Bytes ?? default).Span;
        var output = request.Batch.NewSecret(data.Length + RoomForPaddingAndTag);
        var gcm = cipher as AeadSealStream; // Exactly one of gcm and block is set.
        var block = cipher as CipherStream;
        var lastBlockLength = 0;
        gcm?.Update(data, output.AsSpan(0, data.Length));
        var length = block?.Update(data, output) ?? data.Length;
        if (!isLast)
        {
            return [Ttlv.Of(Data, output.AsMemory(0, length)), iv, Ttlv.Of(CorrelationValue, _correlation)];
        }

        gcm?.Finish(output.AsSpan(length, tagSize));
        var isValid = block?.TryFinish(output.AsSpan(length), out lastBlockLength) ?? true;
        request.Peer.EndCipher();
        if (!isValid)
        {
            throw KmipCipher.Failure;
        }

        if (gcm is not null && request.Version >= 14)
        {
            return [Ttlv.Of(Data, output.AsMemory(0, length)), iv, Ttlv.Of(AuthenticatedEncryptionTag, output.AsMemory(length, tagSize))];
        }

        // Before KMIP 1.4, the tag follows the ciphertext.
        return [Ttlv.Of(Data, output.AsMemory(0, length + lastBlockLength + tagSize)), iv];
    }
}
