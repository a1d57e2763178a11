using System.Runtime.CompilerServices;
using Strongroom.Client;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Kms.HsmCalls;

/// <summary>A client of the HSMs whose identity can be replaced while calls are under way.</summary>
internal sealed class FleetClient(HsmClient first) : IAsyncDisposable
{
    // Written by one switch at a time, read by every call.
    private volatile HsmClient _current = first;

    // Stays open until the next switch, because calls may still be using it.
    private HsmClient? _replaced;

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<TReply> CallAsync<TRequest, TReply>(TRequest request, CancellationToken cancel)
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : IWireFields<TReply>
    {
        var client = _current;
        try
        {
            return await client.CallAsync<TRequest, TReply>(request, cancel);
        }
        catch (HsmRefusedException refusal) when (refusal.Rv == Ckr.UserNotLoggedIn && client != _current)
        {
            return await _current.CallAsync<TRequest, TReply>(request, cancel); // The identity was switched meanwhile.
        }
    }

    /// <summary>Uses a new identity once the HSMs accept it. If that fails, the current identity stays.</summary>
    public async Task SwitchAsync(HsmClientOptions options, CancellationToken cancel)
    {
        var next = new HsmClient(options);
        var toDispose = next; // On failure, the new client. On success, the client that the previous switch replaced.
        try
        {
            // This call changes nothing. Once it succeeds, every HSM that answers knows the new identity's enrolment.
            await next.CallAsync<KeepTokensFromRequest, KeepTokensFromReply>(new(Epoch: 0), cancel);
            toDispose = _replaced;
            _replaced = _current;
            _current = next;
        }
        finally
        {
            await (toDispose?.DisposeAsync() ?? ValueTask.CompletedTask);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await (_replaced?.DisposeAsync() ?? ValueTask.CompletedTask);
        await _current.DisposeAsync();
    }
}
