using System.Net;
using Microsoft.Extensions.Logging;
using Strongroom.Aws;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Serving;
using Strongroom.Aws.Tls;

namespace Strongroom.Vault;

/// <summary>Lets programs use the KMS that support HashiCorp Vault but not AWS's KMS. It is off until an admin turns it on.</summary>
/// <param name="file">the settings, which may not exist yet</param>
/// <param name="endpoint">the folder with the server's certificate</param>
/// <param name="kms">the KMS that processes the requests</param>
/// <param name="time">the wall clock</param>
/// <param name="calls">where calls are counted; null: nowhere</param>
public sealed class VaultServer(VaultFile file, string endpoint, IAwsApi kms, ILoggerFactory loggers, TimeProvider time, CallCounters? calls = null)
{
    private readonly ILogger _log = loggers.CreateLogger("vault");

    /// <summary>The versions of the KMS's keys.</summary>
    public required IKeyVersions Versions { get; init; }

    /// <summary>Whether it is serving now.</summary>
    public ServingState State { get; } = new();

    /// <summary>Looks whether its clients can use keys.</summary>
    /// <returns>null: they can</returns>
    public async Task<Trouble?> FindTroubleAsync(CancellationToken cancel) =>
        State.Now switch
        {
            null => Trouble.Absent,
            (false, var cause) => new Trouble("the server for Vault's clients does not serve", cause),
            _ => await kms.FindTroubleAsync(cancel),
        };

    /// <summary>Serves until it is told to stop; its own failures don't end it.</summary>
    public Task RunAsync(CancellationToken stop) =>
        LastingServer.RunAsync("Vault's clients", cancel => file.Read() is { } record ? ServeAsync(record, cancel) : Task.FromResult(false), _log, stop, State);

    private async Task<bool> ServeAsync(VaultRecord record, CancellationToken stop)
    {
        using var identities = new IdentityStore(endpoint);
        var certificate = new ServedCertificate(Path.Combine(endpoint, "server.crt"), Path.Combine(endpoint, "server.key"), _log);
        var health = WatchedServer.Check(FindTroubleAsync, time);
        var api = new VaultApi(file, new UserCalls(identities, kms, time), Versions, health, _log);
        var watched = new WatchedServer("vault", calls ?? new CallCounters(), health, api.AnswerAsync);
        await using var application = WebServer.Create(
            IPEndPoint.Parse(record.Listens),
            new TlsServer(() => certificate.Current),
            watched.AnswerAsync,
            loggers
        );
        await LastingServer.ServeAsync(application, $"Vault's clients at https://{record.Listens}", IsSame, _log, stop, State);
        return true;

        bool IsSame() => file.Read()?.Listens == record.Listens;
    }
}
