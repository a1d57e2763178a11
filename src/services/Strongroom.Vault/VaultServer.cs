using System.Net;
using Microsoft.Extensions.Logging;
using Strongroom.Aws;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Aws.Serving;
using Strongroom.Aws.Tls;

namespace Strongroom.Vault;

/// <summary>Lets programs use the KMS that support HashiCorp Vault but not AWS's KMS. It is off until an admin turns it on.</summary>
/// <param name="records">the settings, tokens and secrets. Their folder has the server's certificate</param>
/// <param name="address">returns the endpoint's address; null if there is no endpoint with a certificate</param>
/// <param name="calls">where calls are counted; null: nowhere</param>
public sealed class VaultServer(
    DeploymentRecords records,
    Func<IPAddress?> address,
    IAwsApi kms,
    ILoggerFactory loggers,
    TimeProvider time,
    CallCounters? calls = null
)
{
    private readonly ILogger _log = loggers.CreateLogger("vault");

    public required IKeyVersions Versions { get; init; }

    /// <summary>Null: requests are not logged. The KMS logs the calls that they cause in any case.</summary>
    public Aws.Logging.CallLog? Calls { get; init; }

    /// <summary>Returns a fault of the machine that makes calls fail, such as an expired certificate.</summary>
    public Func<Trouble?> FindOutage { get; init; } = () => null;

    /// <summary>Gets the token and the region of each request.</summary>
    public Action<VaultToken, string> NoteUse { get; init; } = (_, _) => { };

    public ServingState State { get; } = new();

    /// <summary>Null until it has served.</summary>
    public UserCalls? Users { get; private set; }

    /// <summary>Returns why Vault's clients can't use keys, or null if they can.</summary>
    public async Task<Trouble?> FindTroubleAsync(CancellationToken cancel) =>
        State.Now switch
        {
            null => Trouble.Absent,
            (IsServing: false, var cause) => new Trouble("the server for Vault's clients does not serve", cause),
            _ => await kms.FindTroubleAsync(cancel),
        };

    /// <summary>Serves until it is stopped, and restarts after a failure. Without settings, it waits.</summary>
    public Task RunAsync(CancellationToken stop) =>
        LastingServer.RunAsync(
            "Vault's clients",
            cancel => ReadSettings() is { } settings ? ServeAsync(settings, cancel) : Task.FromResult(false),
            _log,
            stop,
            State
        );

    /// <summary>Reports conflicting secrets, or returns null.</summary>
    /// <remarks>Load balancers must not see this trouble, because each client still gets its own secret.</remarks>
    public Trouble? FindTroubleOfSecrets() =>
        VaultSecret.FindConflictingPaths(records.Read()) is [_, ..] paths
            ? new Trouble("several machines had different secrets at one path", $"{string.Join(", ", paths)}. Run: strongroom vault secret rename")
            : null;

    private (IPEndPoint Listens, string Region)? ReadSettings() =>
        address() is { } endpointAddress && ServiceSettings.Find(records, ServiceSettings.Vault) is { } settings
            ? (new IPEndPoint(endpointAddress, settings.Port), settings.Region!)
            : null;

    private async Task<bool> ServeAsync((IPEndPoint Listens, string Region) settings, CancellationToken stop)
    {
        var folder = records.Folder;
        var certificate = new ServedCertificate(Path.Combine(folder, "server.crt"), Path.Combine(folder, "server.key"), _log);
        var health = WatchedServer.CacheHealthCheck(async cancel => FindOutage() ?? await FindTroubleAsync(cancel), time);
        Users = new UserCalls(new IdentityStore(records), kms, time);
        var api = new VaultApi(records, settings.Region, Users, Versions, health, _log) { NoteUse = NoteUse };
        var watched = new WatchedServer("vault", calls ?? new CallCounters(), health, api.AnswerAsync) { Log = Calls };
        await using var application = WebServer.Create(
            settings.Listens,
            new TlsServer(() => certificate.Current),
            watched.AnswerAsync,
            loggers,
            connections: new ListedProxies(records, _log).ServeAsync,
            load: calls?.AddListener(new("vault"))
        );
        await LastingServer.ServeAsync(application, $"Vault's clients at https://{settings.Listens}", HasSameSettings, _log, stop, State);
        return true;

        bool HasSameSettings() => ReadSettings().Equals(settings);
    }
}
