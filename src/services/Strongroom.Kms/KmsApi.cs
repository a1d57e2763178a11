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
    public string? Trouble => _trouble is { } trouble && !(_wasDiskFull && !trail.IsDiskFull) ? trouble : null;

    public required KmsForecast Forecast { get; init; }

    public required KmipApi Kmip { get; init; }

    public KmsState State => store.State;

    /// <inheritdoc cref="RecordStore.Sequence"/>
    public ulong Sequence => store.Sequence;

    /// <summary>Advice for the operator; null if there is nothing to do.</summary>
    public string? Advice => LoggedSecrets.Advise(store.State.Stores);

    /// <summary>
    /// Answers a call. The call is logged before its caller gets the answer. If it can't be logged, it fails. A call that changes
    /// something does not even begin then.
    /// </summary>
    public Task<JsonObject> AnswerAsync(AwsCall call, CancellationToken cancel) =>
        AnswerAsync(call, store.IsShared ? RunWithRetryAsync : operations[call.Operation], cancel);

    public async Task<JsonObject> AnswerAsync(AwsCall call, Func<AwsCall, CancellationToken, Task<JsonObject>> operation, CancellationToken cancel)
    {
        JsonObject? answer;
        AwsException? refusal = null;
        using var reserved = TrailEvent.IsReadOnly(call.Operation) ? null : ReserveRoomInTrail(call);
        try
        {
            quotas.Count(call);
            var recipient = recipients.Of(call);
            call = recipient is null ? call : call with { Proof = recipient.Prove };
            await store.FollowAsync();
            answer = await operation(call, cancel);
            if (recipient is not null)
            {
                Recipients.Seal(answer, recipient.Key);
            }
        }
        catch (AwsException refused)
        {
            answer = null;
            refusal = refused;
            NamedKeys.Note(call, State);
        }

        try
        {
            var written = TrailEvent.Write(call, time.GetUtcNow(), answer, refusal);
            if (reserved is null)
            {
                await _queue.AppendAsync(written.Span, Aws.Serving.Stages.ShouldYield);
            }
            else
            {
                reserved.Append(written.Span);
            }
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException)
        {
            throw NoteTrailFailure(failed);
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
        NamedKeys.Note(call, State);
        try
        {
            var written = TrailEvent.Write(call with { Input = [] }, time.GetUtcNow(), null, refusal);
            await _queue.AppendAsync(written.Span, Aws.Serving.Stages.ShouldYield);
            refusal.IsLogged = true;
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException)
        {
            // The call is refused anyway, and its own error says more.
        }
    }

    // If something is not found or not ready, another server may have created it or made it ready a moment ago. So this reads the newest
    // records and tries again.
    private async Task<JsonObject> RunWithRetryAsync(AwsCall call, CancellationToken cancel)
    {
        try
        {
            return await operations[call.Operation](call, cancel);
        }
        catch (AwsException refusal) when (MayBeOutdated(refusal.Code, call.Operation))
        {
            await store.LookAsync();
        }

        return await operations[call.Operation](call, cancel);
    }

    private static bool MayBeOutdated(string code, string operation) =>
        code is "NotFoundException" or "DisabledException" or "CustomKeyStoreInvalidStateException"
        || (code == "KMSInvalidStateException" && operation != "CreateKey");

    private TrailPlace ReserveRoomInTrail(AwsCall call)
    {
        try
        {
            return trail.Promise(TrailEvent.Write(call, time.GetUtcNow(), null, null).Length + Aws.Logging.CallLog.MaxOutcomeLength);
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException)
        {
            throw NoteTrailFailure(failed);
        }
    }

    private AwsException NoteTrailFailure(Exception failed)
    {
        if (trail.IsClosed)
        {
            return KmsErrors.Internal(failed.Message); // The health checks know this cause, and its end.
        }

        _wasDiskFull = trail.IsDiskFull;
        _trouble = $"the trail can't be written: {failed.Message}";
        return KmsErrors.Internal(_trouble);
    }
}
