using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;

namespace Strongroom.HsmHost.Protocol;

/// <summary>
/// Limits the number of connections before TLS begins, so that a flood of connections uses few resources. One limit applies to all
/// connections, another to unfinished handshakes.
/// </summary>
internal sealed class Admission(ConnectionLimits limits, ListenerCounters counters, ILogger logger)
{
    private int _connections;
    private int _halfOpen;

    // When a refusal was last logged, in milliseconds. Refusals are logged at most once a second, so that a flood does not fill the disk.
    private long _lastLogged = long.MinValue / 2;

    /// <summary>Serves the connection if the limits allow it.</summary>
    public async Task AdmitAsync(Socket connection, Func<Place, Task> serve)
    {
        var place = new Place(this);
        var connections = Interlocked.Increment(ref _connections);
        var halfOpen = Interlocked.Increment(ref _halfOpen);
        try
        {
            if (connections > limits.Connections || halfOpen > limits.Handshakes)
            {
                Refuse(
                    connection.RemoteEndPoint,
                    connections > limits.Connections ? $"there are {limits.Connections} connections" : $"{limits.Handshakes} handshakes are under way"
                );
                return;
            }

            await serve(place);
        }
        finally
        {
            place.Opened();
            Interlocked.Decrement(ref _connections);
        }
    }

    private void Refuse(EndPoint? from, string cause)
    {
        counters.CountTurnedAway();
        var now = Environment.TickCount64;
        var last = Interlocked.Read(ref _lastLogged);
        if (now - last > 1000 && Interlocked.CompareExchange(ref _lastLogged, now, last) == last)
        {
            Log.TurnedAway(logger, from?.ToString() ?? "unknown", cause);
        }
    }

    /// <summary>An unfinished handshake that counts towards the limit.</summary>
    internal sealed class Place(Admission admission)
    {
        private int _opened;

        /// <summary>Stops counting the handshake, because it is complete or the connection has ended.</summary>
        public void Opened()
        {
            if (Interlocked.Exchange(ref _opened, 1) == 0)
            {
                Interlocked.Decrement(ref admission._halfOpen);
            }
        }
    }
}
