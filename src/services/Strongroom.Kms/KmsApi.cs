using Strongroom.Kms.Access;
using Strongroom.Kms.Attestation;
using Strongroom.Kms.CustomKeyStores;
using Strongroom.Kms.Kmip;
using Strongroom.Kms.Throttling;
using Strongroom.Kms.Trail;
using Strongroom.Trail;

namespace Strongroom.Kms;

/// <summary>Runs the operations in <see cref="KmsOperations"/>, and logs every call.</summary>
internal sealed class KmsApi(
    Dictionary<string, Func<AwsCall, CancellationToken, Task<JsonObject>>> operations,
    RecordStore store,
    TimeProvider time,
    CallQuotas quotas,
    Recipients recipients,
    TrailLog trail
)
{
    private readonly TrailQueue _queue = new(trail);
    private volatile string? _trouble;

    // If a full disk has caused _trouble, free space clears it. Otherwise the next logged call clears it.
    private volatile bool _wasDiskFull;

    /// <summary>Why the newest call could not be logged; null if it was logged.</summary>
    public string? Trouble => _trouble is { } trouble && (!_wasDiskFull || trail.IsDiskFull) ? trouble : null;

    public required KmsForecast Forecast { get; init; }

    public required KmipApi Kmip { get; init; }

    public KmsState State => store.State;

    /// <inheritdoc cref="RecordStore.Sequence"/>
    public ulong Sequence => store.Sequence;

    /// <summary>Advice for the operator; null if there is nothing to do.</summary>
    public string? Advice => LoggedSecrets.Advise(store.State.Stores);

    /// <summary>Runs a call and logs it, or fails. A change begins only if the trail has room for its event.</summary>
    public Task<JsonObject> AnswerAsync(AwsCall call, CancellationToken cancel) =>
        AnswerAsync(call, store.IsShared ? RunWithRetryAsync : operations[call.Operation], cancel);

    public async Task<JsonObject> AnswerAsync(AwsCall call, Func<AwsCall, CancellationToken, Task<JsonObject>> operation, CancellationToken cancel)
    {
        JsonObject? answer;
        AwsException? refusal = null;
        using var reservedRoom = TrailEvent.IsReadOnly(call.Operation) ? null : ReserveRoomInTrail(call);
        try
        {
            quotas.Count(call);
            var recipient = recipients.FindRecipient(call);
            call = recipient is null ? call : call with { Proof = recipient.VerifyAttestation };
            await store.EnsureFreshAsync();
            answer = await operation(call, cancel);
            if (recipient is not null)
            {
                Recipients.EncryptAnswer(answer, recipient.Key);
            }
        }
        catch (AwsException refused)
        {
            answer = null;
            refusal = refused;
            NamedKeys.AddToResources(call, State);
        }

        try
        {
            var trailEvent = TrailEvent.Write(call, time.GetUtcNow(), answer, refusal);
            if (reservedRoom is null)
            {
                await _queue.AppendAsync(trailEvent.Span, Aws.Serving.Stages.ShouldYield);
            }
            else
            {
                reservedRoom.Append(trailEvent.Span);
            }
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException)
        {
            throw RecordTrailFailure(failed);
        }

        if (_trouble is not null)
        {
            _trouble = null;
        }

        refusal?.IsLogged = true;
        return answer ?? throw refusal!;
    }

    /// <summary>Logs a request that is not valid. The event has its keys, but none of the unchecked parameters.</summary>
    public async Task LogInvalidAsync(AwsCall call, AwsException refusal)
    {
        NamedKeys.AddToResources(call, State);
        try
        {
            var written = TrailEvent.Write(call with { Input = [] }, time.GetUtcNow(), answer: null, refusal);
            await _queue.AppendAsync(written.Span, Aws.Serving.Stages.ShouldYield);
            refusal.IsLogged = true;
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException)
        {
            // The call is refused anyway, and its own error says more.
        }
    }

    // Retries once with the newest records, because another server may just have created or enabled what is missing.
    private async Task<JsonObject> RunWithRetryAsync(AwsCall call, CancellationToken cancel)
    {
        try
        {
            return await operations[call.Operation](call, cancel);
        }
        catch (AwsException refusal) when (MayBeOutdated(refusal.Code, call.Operation))
        {
            await store.ReadNewestAsync();
        }

        return await operations[call.Operation](call, cancel);
    }

    // Whether a refusal may only mean that this server has not read another server's newest change.
    private static bool MayBeOutdated(string code, string operation) =>
        code is "NotFoundException" or "DisabledException" or "CustomKeyStoreInvalidStateException"
        || (code == "KMSInvalidStateException" && operation != "CreateKey");

    private TrailPlace ReserveRoomInTrail(AwsCall call)
    {
        try
        {
            var withoutOutcome = TrailEvent.Write(call, time.GetUtcNow(), answer: null, refusal: null);
            return trail.Reserve(withoutOutcome.Length + Aws.Logging.CallLog.MaxOutcomeLength);
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException)
        {
            throw RecordTrailFailure(failed);
        }
    }

    private AwsException RecordTrailFailure(Exception failed)
    {
        if (trail.IsClosed)
        {
            return KmsErrors.Internal(failed.Message); // The health checks detect a closed trail by themselves.
        }

        _wasDiskFull = trail.IsDiskFull;
        _trouble = $"the trail can't be written: {failed.Message}";
        return KmsErrors.Internal(_trouble);
    }
}
