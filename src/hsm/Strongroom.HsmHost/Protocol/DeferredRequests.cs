using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Strongroom.Hsm.Cluster;
using Strongroom.Hsm.Requests;
using Strongroom.HsmHost.Connections;

namespace Strongroom.HsmHost.Protocol;

/// <summary>
/// The requests of a connection that write to the store, take long, or wait until this HSM has read the store. Each runs outside the
/// reading loop, on a copy of its frame, and replies when it is done. Their number is limited (<see cref="ConnectionLimits"/>).
/// </summary>
internal sealed class DeferredRequests(
    ClientSocket connection,
    ServingHsm hsm,
    Peer peer,
    Replies replies,
    ConnectionMemory memory,
    ILogger logger,
    CancellationToken stopping
)
{
    private readonly Outstanding _outstanding = new(hsm.Limits);

    /// <summary>Completes when one of the requests has ended, or at once if there are none.</summary>
    public Task WaitForAnyAsync() => _outstanding.WaitForReleaseAsync();

    public Task WaitForAllAsync() => _outstanding.WaitUntilIdleAsync();

    /// <summary>Starts to serve a copy of the request.</summary>
    /// <param name="replyBytes">The maximum length of the reply in bytes.</param>
    /// <param name="slowKey">The key, if the request only needs the <see cref="ComputePool"/>.</param>
    /// <returns>False if the limit on running requests is reached. Then the frame is served later.</returns>
    public bool TryStart(ServedFunction function, ReadOnlySpan<byte> frame, int replyBytes, ulong? slowKey = null)
    {
        // No deferred function is allowed before Attach.
        if (peer.Caller is null)
        {
            throw new WireFormatException($"{function.Function} before Attach");
        }

        var units = _outstanding.UnitsOf(frame.Length);
        if (!_outstanding.TryTake(units))
        {
            return false;
        }

        var copy = GC.AllocateUninitializedArray<byte>(frame.Length, pinned: true);
        frame.CopyTo(copy);
        // A request with a slow key needs no Task.Run, because it moves to the compute pool by itself.
        _ = slowKey is null
            ? Task.Run(() => ServeAsync(function, copy, units, replyBytes, slowKey: null), CancellationToken.None)
            : ServeAsync(function, copy, units, replyBytes, slowKey);
        return true;
    }

    // Serves one request outside the reading loop and sends its reply. Then it wipes the buffers and returns the quota.
    private async Task ServeAsync(ServedFunction function, byte[] frame, int units, int replyBytes, ulong? slowKey)
    {
        if (await memory.ReserveForReplyAsync(replyBytes) is not { } quota)
        {
            _outstanding.Release(units);
            return;
        }

        var reply = new FrameBuffer();
        var exchange = new Exchange(peer, reply);
        var reportsAuditEvents = true;
        try
        {
            if (slowKey is null && await IsFirstAttemptAsync(function, frame, exchange))
            {
                await CatchUpAndServeAsync(function, frame, exchange);
            }

            // Serving the request above may have found that its key is slow, and left the work to the compute pool.
            if ((slowKey ?? exchange.SlowKey) is { } key)
            {
                await ComputePool.Shared.WaitForTurn(exchange.Caller, key);
                reportsAuditEvents = await ComputeAsync(function, frame, exchange);
            }
        }
        catch (WireFormatException e)
        {
            hsm.Counters.CountMalformed();
            Log.ConnectionClosed(logger, peer.Address, e.Message);
            connection.Abort();
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            // The request gets no answer. The connection ends soon, and the client continues with another HSM as after any lost answer.
            reply.Wipe();
        }
        catch (Exception e)
        {
            Log.RequestFailed(logger, peer.Address, exchange.Head.Id, exchange.Head.Function, e);
            reply.Wipe();
            exchange.RefuseAfterFailure();
            if (e is SelfTestException)
            {
                // A generated key pair was inconsistent (FIPS 140-3 IG 10.3.A). This must stop the whole HSM, not only this request.
                hsm.Fail(e);
            }
        }

        Repeats.End(exchange);
        await replies.SendDeferredAsync(reply, reportsAuditEvents);
        CryptographicOperations.ZeroMemory(frame);
        exchange.Scratch.Wipe();
        reply.Wipe();
        memory.ReleaseQuota(quota);
        _outstanding.Release(units);
    }

    // Registers the request. If it is a repetition, this answers it and returns false.
    // Call this before reading the store, so that GetLostReply also finds a request that waits for the store.
    private async ValueTask<bool> IsFirstAttemptAsync(ServedFunction function, byte[] frame, Exchange exchange)
    {
        exchange.Start(frame);
        var keeping = function.IsDeferred ? function.KeepingOf(exchange) : null;
        return keeping is null || await Repeats.BeginAsync(exchange, keeping.Value, stopping);
    }

    private async ValueTask CatchUpAndServeAsync(ServedFunction function, byte[] frame, Exchange exchange)
    {
        exchange.Start(frame);
        var generatesRsa = function.GeneratesRsa(exchange);
        if (generatesRsa)
        {
            await ComputePool.KeyPairs.WaitForTurn(exchange.Caller, key: 0);
            stopping.ThrowIfCancellationRequested();
        }

        exchange.Start(frame); // GeneratesRsa may have read the fields, so start again.
        exchange.HasCaughtUp = true;
        var clientPosition = new Position(exchange.Head.Epoch, exchange.Head.Sequence);
        var catchUp = hsm.Module.CatchUpAsync(clientPosition, stopping);

        // RSA generation must stay on its thread of the pool, so it blocks instead of awaiting.
        var hasCaughtUp = generatesRsa ? catchUp.AsTask().GetAwaiter().GetResult() : await catchUp;
        var mayServe = hasCaughtUp || function.WorksWithoutStore || (function.IsListing && hsm.Module.IsCurrent(clientPosition));
        if (!mayServe)
        {
            exchange.Refuse(Redirection.Behind);
            return;
        }

        await function.ServeAsync(exchange, stopping);
    }

    // Runs on a thread of the pool. Returns whether the reply may report events other than uses of keys.
    private async ValueTask<bool> ComputeAsync(ServedFunction function, byte[] frame, Exchange exchange)
    {
        // A client that has given up repeats the request elsewhere. Computing it here too would add to the overload.
        if (connection.Closed.IsCancellationRequested)
        {
            return false;
        }

        exchange.Start(frame);
        exchange.HasCaughtUp = true;
        exchange.MayCompute = true;

        // The HSM's view of the cluster may have become too old while the request waited.
        if (!hsm.Module.IsCurrent(new Position(exchange.Head.Epoch, exchange.Head.Sequence)))
        {
            await CatchUpAndServeAsync(function, frame, exchange);
            return true;
        }

        var auditMarkBefore = AuditRequests.MarkOfThread;
        await function.ServeAsync(exchange, stopping);
        return AuditRequests.MarkOfThread != auditMarkBefore;
    }
}
