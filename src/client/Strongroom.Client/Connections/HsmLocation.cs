using System.Net;
using System.Net.Sockets;

namespace Strongroom.Client.Connections;

/// <summary>Where an HSM listens. If the HSM has a DNS name, each new connection resolves it again.</summary>
internal sealed class HsmLocation(IPEndPoint first)
{
    // A silent name server must not delay the connections to an HSM that has kept its address.
    private static readonly TimeSpan ShortWait = TimeSpan.FromSeconds(1);

    // The resolver waits 5 s for each silent name server (resolv.conf(5)).
    private static readonly TimeSpan LongWait = TimeSpan.FromSeconds(12);

    private readonly NamedEndPoint? _named = first as NamedEndPoint;

    // Guards the look-up and its deadline. Connections that are opened at the same time share one look-up.
    private readonly Lock _lock = new();
    private volatile Task _lookUp = Task.CompletedTask;
    private Deadline _shortWait;
    private volatile IPEndPoint _last = first;
    private volatile IPEndPoint _tried = first;

    /// <summary>The last known address.</summary>
    public IPEndPoint Last => _last;

    /// <summary>Returns the address for a new connection. If the look-up fails or takes too long, this is the last known address.</summary>
    /// <param name="isDown">Whether the last known address has failed.</param>
    public async ValueTask<IPEndPoint> ResolveAsync(bool isDown, CancellationToken cancel)
    {
        if (_named is { } named)
        {
            TimeSpan waitLeft;
            lock (_lock)
            {
                if (_lookUp.IsCompleted)
                {
                    _lookUp = LookUpAsync(named, isDown);
                    _shortWait = new Deadline(ShortWait);
                }

                waitLeft = _shortWait.Left;
            }

            await _lookUp.WaitAsync(waitLeft > TimeSpan.Zero ? waitLeft : TimeSpan.Zero, OwnThreads.Time, cancel).InContextQuietly();
        }

        return _tried = _last; // HasNewAddressAsync compares with _tried.
    }

    /// <summary>Waits for the running DNS look-up. Returns whether the address has changed since its use.</summary>
    public async Task<bool> HasNewAddressAsync(CancellationToken cancel)
    {
        var lastTried = _tried;
        await _lookUp.WaitAsync(LongWait, OwnThreads.Time, cancel).InContextQuietly();
        return !lastTried.Equals(Last);
    }

    // A name can have several addresses. Keep the last one while it works, and else try the next one.
    private async Task LookUpAsync(NamedEndPoint named, bool isDown)
    {
        try
        {
            // On Linux, the asynchronous look-up blocks a thread of the pool. A silent name server would then delay the calls on open connections.
            var addresses = await Task
                .Factory.StartNew(() => named.LookUp(named.Host), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)
                .InContext();
            var lastIndex = Array.IndexOf(addresses, _last.Address);
            var needsOtherAddress = lastIndex < 0 || isDown;
            if (addresses.Length > 0 && needsOtherAddress)
            {
                _last = new IPEndPoint(addresses[(lastIndex + 1) % addresses.Length], _last.Port);
            }
        }
        catch (SocketException)
        {
            // Kubernetes removes the name of a pod while the pod restarts.
        }
    }
}
