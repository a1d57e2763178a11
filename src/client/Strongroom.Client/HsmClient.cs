using System.ComponentModel;
using System.Net;
using Microsoft.Extensions.Logging;
using Strongroom.Client.Connections;
using Strongroom.Pkcs11;

namespace Strongroom.Client;

/// <summary>
/// One instance of a .NET application at a cluster. It has its own Ed25519 key, a few shared connections, and one login.
/// Single calls with token keys are spread over the HSMs. All other calls go to one HSM, its home. If the home fails, another HSM takes
/// over, and the ticket keeps the login. Session objects and multi-part operations are lost with their HSM. Other HSMs refuse their handles.
/// Thread-safe. Calls fail with <see cref="HsmRefusedException"/> (the HSM refuses), <see cref="HsmUnreachableException"/> (no answer) or
/// <see cref="HsmNotTrustedException"/> (the server is not part of this cluster).
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial class HsmClient : IAsyncDisposable
{
    private readonly HsmClientOptions _options;
    private readonly ConnectionPool _pool;

    /// <summary>Creates an instance. Nothing is sent before the first call.</summary>
    public HsmClient(HsmClientOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        _options = options;
        _pool = new ConnectionPool(options);
    }

    private HsmClient(HsmClientOptions options, HsmClient sibling)
    {
        _options = options;
        _pool = new ConnectionPool(options, sibling._pool);
    }

    /// <summary>Id of the home HSM. Empty if no HSM was reached yet.</summary>
    internal string Home => _pool.Home;

    internal TimeSpan ReachWithin => _options.ReachWithin;

    internal bool BelongsToKeyStore => _options.HasOwnThreads;

    internal ILogger Logger => _pool.Connector.Logger;

    /// <summary>The open connections to all HSMs.</summary>
    internal IEnumerable<Connection> Connections => _pool.Connections;

    /// <summary>
    /// Returns a client that uses only one HSM of the cluster. It shares this client's instance key and login, so it needs no password.
    /// Dispose it before this client.
    /// </summary>
    /// <param name="hsm">The HSM's address.</param>
    /// <param name="within">How long to try to connect, and the same again for each reply.</param>
    public HsmClient At(IPEndPoint hsm, TimeSpan within) =>
        new(_options with { Hsms = [hsm], FollowCluster = false, Connections = 1, ReachWithin = within, AnswerWithin = within }, this);

    /// <summary>Sends any request of the protocol. Renews the login's ticket first if that is due.</summary>
    /// <typeparam name="TRequest">The type of the request.</typeparam>
    /// <typeparam name="TReply">The type of its reply.</typeparam>
    public Task<TReply> CallAsync<TRequest, TReply>(TRequest request, CancellationToken cancel = default)
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : IWireFields<TReply> =>
        Login.Ticket is { IsDueForRenewal: true } ? RenewAndSendAsync<TRequest, TReply>(request, cancel) : SendAsync<TRequest, TReply>(request, cancel);

    /// <summary>Makes another HSM home, as if this one had failed.</summary>
    internal void LeaveHome() => _pool.LeaveHome(_pool.Moves);

    /// <summary>Closes the connections. The HSM then closes everything that the instance had open. Calls that wait for a connection fail.</summary>
    public ValueTask DisposeAsync() => _pool.DisposeAsync();

    // Sends a request until it is answered. Every catch that neither throws nor returns repeats it with the same id.
    private async Task<TReply> SendAsync<TRequest, TReply>(TRequest request, CancellationToken cancel, ulong? requestId = null)
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : IWireFields<TReply>
    {
        var giveUp = new Deadline(_options.ReachWithin);
        var id = requestId ?? _pool.Connector.NextId();
        var isRepeated = false;
        var behindReplies = 0;
        Deadline? catchUpDeadline = null;
        while (true)
        {
            var movesBefore = _pool.Moves;
            try
            {
                return await _pool.CallAsync<TRequest, TReply>(id, request, giveUp, cancel).InContext();
            }
            catch (HsmUnreachableException e) when (e.MayHaveTakenEffect && !isRepeated && _options.TriesAgain && LostReplies.MayRepeat(TRequest.Function))
            {
                // The reply was lost, perhaps after a long wait. So restart the time limit once, unless all HSMs
                // have stopped answering.
                // Repeating the creation of a key is safe, because the HSM recognises the creation's number.
                giveUp = e.InnerException is OutageException ? giveUp : new Deadline(_options.ReachWithin);
                isRepeated = true;
            }
            catch (HsmUnreachableException e) when (MayTryAgain(e) && !giveUp.IsOver)
            {
                // The next round looks for an HSM that answers.
            }
            catch (HsmUnreachableException e) when (isRepeated && !e.MayHaveTakenEffect)
            {
                // This attempt had no effect, but the first one may have had.
                throw new HsmUnreachableException(e.Message, mayHaveTakenEffect: true, e) { IsCertificateRefused = e.IsCertificateRefused };
            }
            catch (HsmRefusedException refusal) when (isRepeated && request is LoginRequest && refusal.Rv == Ckr.UserAlreadyLoggedIn && Login.Ticket is null)
            {
                // The first attempt has logged in, but its reply with the ticket was lost.
                return (TReply)(object)await FetchLostTicketAsync(cancel).InContext();
            }
            catch (HsmRefusedException refusal) when (isRepeated && request is InitPinRequest)
            {
                // Another HSM does not know the first attempt, which may have used up the approvals.
                throw new HsmUnreachableException($"The reply was lost, and the repetition was refused. {refusal.Message}", mayHaveTakenEffect: true, refusal);
            }
            catch (HsmBehindException e)
            {
                catchUpDeadline ??= _options.CatchUpWithin is { } within ? new Deadline(within) : giveUp;
                if (giveUp.IsOver || catchUpDeadline.Value.IsOver)
                {
                    throw new HsmUnreachableException(e.Message, mayHaveTakenEffect: isRepeated, e);
                }

                // React only to every second such reply, because the home usually catches up within milliseconds.
                behindReplies++;
                if (behindReplies % 2 == 0)
                {
                    _pool.HandleLaggingHome(movesBefore);
                }

                await OwnThreads.DelayAsync(HomeSearch.FirstPause.Length, cancel).InContext();
            }
        }

        bool MayTryAgain(HsmUnreachableException failure) =>
            _options.TriesAgain && !failure.IsCertificateRefused && (!failure.MayHaveTakenEffect || LostReplies.MayRepeat(TRequest.Function));
    }
}
