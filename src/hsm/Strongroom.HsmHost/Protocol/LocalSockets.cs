namespace Strongroom.HsmHost.Protocol;

/// <summary>The two functions that move a connection from TLS to a Unix socket. The connection keeps its instance and its client certificate.</summary>
internal static class LocalSockets
{
    public static readonly Cause Forbidden = new(Rv.FunctionRejected, "the cluster forbids local sockets (setting local-socket)");

    private const int SecretSize = 32;
    private static readonly Cause NotSameNamespace = new(Rv.FunctionRejected, "the client is not connected directly from this HSM's network namespace");
    private static readonly Cause AskedBefore = new(Rv.FunctionRejected, "this connection has already asked for a local socket");
    private static readonly Cause Unreachable = new(Rv.FunctionFailed, "the HSM can't connect to the client's local socket");
    private static readonly Cause NotConnected = new(Rv.FunctionRejected, "ConnectLocalSocket has not succeeded, or the connection has already moved");

    public static Outcome<ConnectLocalSocketReply> Connect(Exchange exchange, ConnectLocalSocketRequest request)
    {
        if (!exchange.Module.Cluster.AllowsLocalSocket)
        {
            return Forbidden;
        }

        if (exchange.Module.Logins.MayUseLocalSocket(exchange.Caller) is { IsOk: false } refused)
        {
            return refused.Cause;
        }

        var peer = exchange.Peer;
        if (peer.HasAskedForLocalSocket)
        {
            return AskedBefore;
        }

        peer.HasAskedForLocalSocket = true;
        if (request.Place != peer.Socket.Place)
        {
            return NotSameNamespace;
        }

        var secret = new byte[SecretSize];
        RandomSource.FillSecret(secret);
        return peer.Socket.TryConnectLocally(request.Name.Span, secret) ? new ConnectLocalSocketReply(secret, LocalSocket.OwnUser()) : Unreachable;
    }

    public static Outcome<MoveToLocalSocketReply> Move(Exchange exchange, MoveToLocalSocketRequest request)
    {
        exchange.RequireAttached();
        if (!exchange.Peer.Socket.TryMoveAfterWrite())
        {
            return NotConnected;
        }

        // Admins may forbid local sockets at this very moment. The barrier ensures that either the check below sees
        // the new setting, or ClientTrust sees HasMoved and ends the connection.
        exchange.Peer.HasMoved = true;
        Interlocked.MemoryBarrier();
        if (!exchange.Module.Cluster.AllowsLocalSocket)
        {
            exchange.Peer.EndReason = Forbidden.Text;
        }

        exchange.Peer.Hsm.Counters.CountMoved();
        return new MoveToLocalSocketReply();
    }
}
