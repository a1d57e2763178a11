using Strongroom.Kms.Access;
using Strongroom.Kms.Attestation;
using Strongroom.Kms.CustomKeyStores;
using Strongroom.Kms.Kmip;
using Strongroom.Kms.Throttling;
using Strongroom.Kms.Trail;
using Strongroom.Trail;

namespace Strongroom.Kms;

/// <summary>Runs the operations in <see cref="KmsOperations"/>, and logs every call.</summary>
internal sealed class KmsApi
{
    private readonly Dictionary<string, Func<AwsCall, CancellationToken, Task<JsonObject>>> _operations;
    private readonly CallQuotas _quotas;
    private readonly Recipients _recipients;
    private readonly TrailLog _log;
    private readonly TrailQueue _trail;
    private readonly TimeProvider _time;
    private readonly RecordStore _store;
    private volatile string? _trouble;

    // If a full disk has caused _trouble, free space clears it. Otherwise the next logged call clears it.
    private volatile bool _wasDiskFull;

    public KmsApi(
        Dictionary<string, Func<AwsCall, CancellationToken, Task<JsonObject>>> operations,
        RecordStore store,
        TimeProvider time,
        CallQuotas quotas,
        Recipients recipients,
        TrailLog trail
    )
    {
        _quotas = quotas;
        _recipients = recipients;
        _log = trail;
        _trail = new TrailQueue(trail);
        _time = time;
        _store = store;
        _operations = operations;
    }

    /// <summary>Why the newest call could not be logged; null if it was logged.</summary>
    public string? Trouble => _trouble is { } trouble && !(_wasDiskFull && !_log.IsDiskFull) ? trouble : null;

    public required KmsForecast Forecast { get; init; }

    public required KmipApi Kmip { get; init; }

    public KmsState State => _store.State;

    /// <inheritdoc cref="RecordStore.Sequence"/>
    public ulong Sequence => _store.Sequence;

    /// <summary>Advice for the operator; null if there is nothing to do.</summary>
    public string? Advice => LoggedSecrets.Advise(_store.State.Stores);

    /// <summary>
    /// Answers a call. The call is logged before its caller gets the answer. If it can't be logged, it fails. A call that changes
    /// something does not even begin then.
    /// </summary>
    public Task<JsonObject> AnswerAsync(AwsCall call, CancellationToken cancel) =>
        AnswerAsync(call, _store.IsShared ? DoTwiceAsync : _operations[call.Operation], cancel);

    public async Task<JsonObject> AnswerAsync(AwsCall call, Func<AwsCall, CancellationToken, Task<JsonObject>> operation, CancellationToken cancel)
    {
        JsonObject? answer;
        AwsException? refusal = null;
        using var place = TrailEvent.IsReadOnly(call.Operation) ? null : FindPlace(call);
        try
        {
            _quotas.Count(call);
            var recipient = _recipients.Of(call);
            call = recipient is null ? call : call with { Proof = recipient.Prove };
            await _store.FollowAsync();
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
            var written = TrailEvent.Write(call, _time.GetUtcNow(), answer, refusal);
            if (place is null)
            {
                await _trail.AppendAsync(written.Span, Aws.Serving.Stages.ShouldYield);
            }
            else
            {
                place.Append(written.Span);
            }
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException)
        {
            throw Fail(failed);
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
            var written = TrailEvent.Write(call with { Input = [] }, _time.GetUtcNow(), null, refusal);
            await _trail.AppendAsync(written.Span, Aws.Serving.Stages.ShouldYield);
            refusal.IsLogged = true;
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException)
        {
            // The call is refused anyway, and its own error says more.
        }
    }

    // If something is not found or not ready, another server may have created it or made it ready a moment ago. So this reads the newest
    // records and tries again.
    private async Task<JsonObject> DoTwiceAsync(AwsCall call, CancellationToken cancel)
    {
        try
        {
            return await _operations[call.Operation](call, cancel);
        }
        catch (AwsException refusal)
            when (refusal.Code is "NotFoundException" or "DisabledException" or "CustomKeyStoreInvalidStateException"
                || (refusal.Code == "KMSInvalidStateException" && call.Operation != "CreateKey")
            )
        {
            await _store.LookAsync();
        }

        return await _operations[call.Operation](call, cancel);
    }

    private TrailPlace FindPlace(AwsCall call)
    {
        try
        {
            return _log.Promise(TrailEvent.Write(call, _time.GetUtcNow(), null, null).Length + Aws.Logging.CallLog.MaxOutcomeLength);
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException)
        {
            throw Fail(failed);
        }
    }

    private AwsException Fail(Exception failed)
    {
        if (_log.IsClosed)
        {
            return KmsErrors.Internal(failed.Message); // The health checks know this cause, and its end.
        }

        _wasDiskFull = _log.IsDiskFull;
        _trouble = $"the trail can't be written: {failed.Message}";
        return KmsErrors.Internal(_trouble);
    }
}
