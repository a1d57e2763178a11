using System.Net.Sockets;
using Strongroom.Deployment.Machines.Etcd.Configuration;
using Strongroom.Deployment.Processes;
using Strongroom.Store.Etcd.Gate;

namespace Strongroom.Deployment.Servers.ControlPlane;

/// <summary>Gives servers with a user of their own the KMS's records in etcd, and nothing else there. Thread-safe.</summary>
/// <param name="servers">The id of the servers' user.</param>
public sealed class KmsGate(Layout layout, uint servers) : IDisposable
{
    private const int MaxConnections = 128;

    // Guards changes of _gate.
    private readonly Lock _lock = new();
    private volatile EtcdGate? _gate;

    /// <summary>Serves until it is stopped. Callers can connect as soon as this method has returned a task.</summary>
    public async Task ServeAsync(Action<Exception> failed, CancellationToken stop)
    {
        using var server = new UnixSocketServer(layout.EtcdGateSocket, backlog: int.MaxValue);
        await server.ServeAsync(AnswerAsync, MaxConnections, failed, stop);
    }

    public void Dispose() => _gate?.Dispose();

    /// <summary>Lets the servers use a cluster's KMS records from now on. Returns the socket's path.</summary>
    internal string Open(DeployedCluster cluster, string location)
    {
        // If someone has renamed the store in hsm.json, location points to the HSMs' own records.
        // The servers must never reach those.
        if (!location.Contains($"/{cluster.Cluster}-kms?", StringComparison.Ordinal))
        {
            throw new RefusalException($"The KMS has no store of its own in etcd. In hsm.json, the store must be in etcd and have the name {cluster.Cluster}.");
        }

        lock (_lock)
        {
            if (_gate?.Location != location)
            {
                using var earlier = _gate; // It is disposed of after the new gate has replaced it.
                _gate = new(location, cluster.Member is null ? null : MemberProgram.KmsQuotaBytes);
            }
        }

        return layout.EtcdGateSocket;
    }

    private Task AnswerAsync(Socket connection, CancellationToken stop)
    {
        UnixUser.RequirePeer(connection, servers);
        return _gate is { } gate ? Task.Run(() => gate.AnswerAsync(connection, stop), stop) : Task.CompletedTask;
    }
}
