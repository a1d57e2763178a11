using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Aws.Serving;
using Strongroom.Files;

namespace Strongroom.Kmip;

/// <summary>Listens for KMIP clients. It is off until an admin turns it on.</summary>
/// <param name="records">The IAM users. Their folder has the server's certificate.</param>
/// <param name="address">Returns where to listen; null while the server is off.</param>
public sealed class KmipServer(DeploymentRecords records, Func<IPEndPoint?> address, IKmipService kms, CallCounters calls, ILogger log, TimeProvider time)
{
    /// <summary>The file with a second certificate and its key, for appliances that accept only RSA.</summary>
    public const string RsaFile = "server-rsa.pem";

    /// <inheritdoc cref="KmipConnections.Calls"/>
    public Aws.Logging.CallLog? Calls { get; init; }

    public ServingState State { get; } = new();

    /// <summary>The address at which it has last begun to listen.</summary>
    public IPEndPoint? Listens { get; private set; }

    /// <summary>Null until the server has started.</summary>
    public UserCalls? Users { get; private set; }

    /// <returns>Null if the server and the KMS work.</returns>
    public async Task<Trouble?> FindTroubleAsync(CancellationToken cancel) =>
        State.Now switch
        {
            null => Trouble.Absent,
            (false, var cause) => new Trouble("the KMIP server does not serve", cause),
            _ => await kms.FindTroubleAsync(cancel),
        };

    /// <summary>Serves until it is told to stop. Its own failures don't end it.</summary>
    public Task RunAsync(CancellationToken stop)
    {
        Task<bool> ServeIfEnabledAsync(CancellationToken cancel) => address() is { } endPoint ? ServeAsync(endPoint, cancel) : Task.FromResult(false);
        return LastingServer.RunAsync("KMIP clients", ServeIfEnabledAsync, log, stop, State);
    }

    private async Task<bool> ServeAsync(IPEndPoint listens, CancellationToken stop)
    {
        var identities = new IdentityStore(records);
        var folder = records.Folder;
        var certificate = new ServedCertificate(Path.Combine(folder, "server.crt"), Path.Combine(folder, "server.key"), log);
        _ = certificate.Current; // Fails now if the files can't be used.
        var rsaFile = Path.Combine(folder, RsaFile);
        Users = new UserCalls(identities, kms, time);
        var rsaCertificate = new ServedCertificate(certificate: rsaFile, key: rsaFile, log);
        var connections = new KmipConnections(certificate, rsaCertificate, kms, new KmipMessages(kms, Users, calls, time), calls, log)
        {
            Calls = Calls,
            Proxies = new(identities.Records, log),
        };
        using var listener = new TcpListener(listens);
        listener.Start();
        Listens = listens;
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var serving = AcceptLoop.ServeAsync(listener.AcceptSocketAsync, connections.ServeAsync, KmipConnections.MaxSockets, log.Failed, ending.Token);
        try
        {
            await LastingServer.WatchAsync($"KMIP clients at {listens}", () => listens.Equals(address()), log, State, stop);
            return true;
        }
        finally
        {
            await ending.CancelAsync();
            await serving;
        }
    }
}
