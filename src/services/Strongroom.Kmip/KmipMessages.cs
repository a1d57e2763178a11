using Strongroom.Aws.Serving;
using static Strongroom.Kmip.KmipTag;

namespace Strongroom.Kmip;

/// <summary>Answers a message in its own version: reads the header, and runs the items of the batch.</summary>
public sealed class KmipMessages(IKmipService service, UserCalls users, CallCounters calls, TimeProvider time)
{
    private const int MaxBatch = 100;
    private const int Undo = 3;
    private const int Success = 0;
    private const int Failure = 1;
    private const int MaxResponseSize = TtlvCodec.MaxResponseSize;
    private const int MaxEchoLength = 256;

    /// <returns>The response, which the caller must clear.</returns>
    public async Task<byte[]> AnswerAsync(ReadOnlyMemory<byte> bytes, KmipPeer peer, CancellationToken cancel)
    {
        using var batch = new KmipBatch();
        var header = ReadHeader(bytes);
        List<Ttlv> answers = [];
        var room = header.MaxSize - TtlvCodec.SizeOf(CreateResponse(header, []));
        foreach (var item in header.Items)
        {
            // The operation and payload are placeholders until AnswerAsync reads them from the item.
            var request = new KmipRequest(Operation.Unknown, header.Version, Ttlv.Of(RequestPayload), peer, batch, room) { Fault = header.Fault };
            var (answer, hasSucceeded) = await AnswerAsync(item, request, cancel);
            answers.Add(answer);
            room -= TtlvCodec.SizeOf(answer);
            if (!hasSucceeded && (!header.Continues || peer.IsRefused))
            {
                break;
            }
        }

        return TtlvCodec.WriteSecret(CreateResponse(header, answers));
    }

    // If the message is invalid, returns the refusal in Fault, with the fields that were read until then.
    private static Header ReadHeader(ReadOnlyMemory<byte> bytes)
    {
        // A response needs a version and an item. Until they are read, assume the oldest version and one empty item.
        var header = new Header(Versions.All[^1], [Ttlv.Of(BatchItem)]);
        try
        {
            TtlvCodec.SizeOfRequest(bytes.Length < TtlvCodec.HeadSize ? [] : bytes.Span); // Checks the head.
            var message = TtlvCodec.Read(bytes);
            var fields = message.Require(RequestHeader, ItemType.Structure);
            var items = message.All(BatchItem);
            header = items is [] ? header : header with { Items = items };
            var version = Versions.Read(fields.Require(ProtocolVersion, ItemType.Structure))
                ?? throw Refusals.Of(Reason.InvalidMessage, $"This server speaks KMIP {string.Join(", ", Versions.All.Select(Versions.Show))}.");
            header = header with { Version = version };
            message.Only(RequestHeader, BatchItem);

            // The field Authentication is ignored, because the certificate identifies the client. The other unread
            // fields only permit something, or describe the client.
            fields.Only(
                ProtocolVersion,
                MaximumResponseSize,
                ClientCorrelationValue,
                ServerCorrelationValue,
                AsynchronousIndicator,
                AttestationCapableIndicator,
                AttestationType,
                Authentication,
                BatchErrorContinuationOption,
                BatchOrderOption,
                TimeStamp,
                BatchCount
            );
            if (items.Length is 0 or > MaxBatch || fields.FindNonNegative(BatchCount) != items.Length)
            {
                throw Refusals.Of(Reason.InvalidMessage, $"A message has 1 to {MaxBatch} items, and its BatchCount is their number.");
            }

            if (fields.Find(AsynchronousIndicator) is { Type: ItemType.Enumeration, Number: 1 }) // Mandatory
            {
                throw Refusals.Of(Reason.FeatureNotSupported, "Asynchronous responses are not supported.");
            }

            var maxSize = fields.FindNonNegative(MaximumResponseSize) ?? 0;
            var continues = items.Length > 1 && ContinuesAfterError(fields, items);
            return header with { MaxSize = maxSize is > 0 and < MaxResponseSize ? maxSize : MaxResponseSize, Continues = continues };
        }
        catch (AwsException fault)
        {
            return header with { Fault = fault };
        }
    }

    // The option is Continue, Stop or Undo. Undo is not supported, so Choice throws for it.
    // But if the batch only reads, there is nothing to undo, and Undo means Stop.
    private static bool ContinuesAfterError(Ttlv fields, Ttlv[] items)
    {
        var asksForUndo = fields.Find(BatchErrorContinuationOption, ItemType.Enumeration)?.Number == Undo;
        var hasNothingToUndo = asksForUndo && Array.TrueForAll(items, IsReadOnly);
        return !hasNothingToUndo && fields.Choice<Continuation>(BatchErrorContinuationOption) == Continuation.Continue;
    }

    private static bool IsReadOnly(Ttlv item) => Operations.IsReadOnly(item.Require(KmipTag.Operation).Choice<Operation>());

    // Adds a batch item's operation and payload to the request. An invalid item sets Fault instead of throwing.
    private static KmipRequest ReadItem(Ttlv item, KmipRequest request)
    {
        try
        {
            var operation = unchecked((Operation)item.Require(KmipTag.Operation, ItemType.Enumeration).Number);
            request = request with { Operation = Enum.IsDefined(operation) ? operation : Operation.Unknown };
            item.Only(KmipTag.Operation, Ephemeral, UniqueBatchItemId, RequestPayload, MessageExtension);
            if (item.Flag(Ephemeral) || Array.Exists(item.All(MessageExtension), extension => extension.Flag(CriticalityIndicator)))
            {
                throw Refusals.Of(Reason.FeatureNotSupported, "Ephemeral items and critical extensions are not supported.");
            }

            if (item.Find(UniqueBatchItemId, ItemType.ByteString)?.Bytes.Length > MaxEchoLength)
            {
                throw Refusals.Invalid($"UniqueBatchItemId has more than {MaxEchoLength} bytes.");
            }

            return request with
            {
                Payload = item.Require(RequestPayload, ItemType.Structure),
            };
        }
        catch (AwsException fault)
        {
            return request with { Fault = request.Fault ?? fault };
        }
    }

    private async Task<(Ttlv Answer, bool HasSucceeded)> AnswerAsync(Ttlv item, KmipRequest request, CancellationToken cancel)
    {
        Ttlv[] echoed = [.. item.All(KmipTag.Operation).Take(1), .. item.All(UniqueBatchItemId).Take(1)];
        Ttlv Answer(int status, params Ttlv[] rest) => Ttlv.Of(BatchItem, [.. echoed, Ttlv.Of(ResultStatus, ItemType.Enumeration, status), .. rest]);

        var roomForPayload = request.Room - TtlvCodec.SizeOf(Answer(Success));
        request = ReadItem(item, request with { Room = roomForPayload });
        var call = new ServedCall("kmip") { Operation = request.Operation == Operation.Unknown ? ServedCall.Unknown : request.Operation.ToString() };
        try
        {
            var payload = await Refusals.GuardAsync(() => service.AnswerAsync(request, users, cancel));
            request.Batch.UpdateIdPlaceholder(request.Operation, payload);
            calls.Count(call, isOwnFault: false);
            return (Answer(Success, payload), true);
        }
        catch (AwsException refusal)
        {
            var reason = Refusals.ReasonOf(refusal, request.Version);
            request.Batch.UpdateIdPlaceholder(request.Operation, response: null);
            request.Peer.EndCipher();
            request.Peer.IsRefused |= reason == Reason.AuthenticationNotSuccessful;
            call.Error = refusal.Code;
            calls.Count(call, isOwnFault: reason == Reason.GeneralFailure);
            var message = refusal.Message.Length > 0 ? refusal.Message : refusal.Code;
            return (Answer(Failure, Ttlv.Of(ResultReason, reason), Ttlv.Of(ResultMessage, message)), false);
        }
    }

    private Ttlv CreateResponse(Header header, List<Ttlv> answers) =>
        Ttlv.Of(
            ResponseMessage,
            [Ttlv.Of(ResponseHeader, Versions.Write(header.Version), Ttlv.Of(TimeStamp, time.GetUtcNow()), Ttlv.Of(BatchCount, answers.Count)), .. answers]
        );

    private sealed record Header(int Version, Ttlv[] Items, int MaxSize = MaxResponseSize, bool Continues = false, AwsException? Fault = null);
}
