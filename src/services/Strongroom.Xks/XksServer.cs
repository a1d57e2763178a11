using System.Net;
using Microsoft.Extensions.Logging;
using Strongroom.Aws;
using Strongroom.Aws.Records;
using Strongroom.Aws.Serving;
using Strongroom.Aws.Tls;
using Strongroom.Client;

namespace Strongroom.Xks;

/// <summary>
/// The external key store proxy of a deployment. AWS KMS sends it requests to encrypt and decrypt with keys that never leave the customer's
/// cluster. It reads its settings from the file, and restarts when address, files or cluster change. A renewed certificate is read at the
/// next connection.
/// </summary>
/// <param name="file">what is served; there may be none yet</param>
/// <param name="hsms">how to reach a cluster</param>
/// <param name="time">for signatures</param>
/// <param name="calls">where calls are counted; null: nowhere</param>
public sealed class XksServer(
    XksFile file,
    DeploymentRecords records,
    Func<string, CancellationToken, Task<HsmClientOptions>> hsms,
    ILoggerFactory loggers,
    TimeProvider time,
    CallCounters? calls = null
)
{
    // AWS KMS waits at most 250 ms.
    private static readonly TimeSpan ReachWithin = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(5);
    private readonly ILogger _log = loggers.CreateLogger("xks");
    private readonly CallCounters _calls = calls ?? new CallCounters();

    // Null while the proxy does not serve.
    private volatile XksKeys? _keys;

    /// <summary>Null: calls are not logged.</summary>
    public Aws.Logging.CallLog? Calls { get; init; }

    /// <summary>Returns the path at which a file of the settings can be read.</summary>
    public Func<string, string> FindFile { get; init; } = path => path;

    /// <summary>Returns a fault of the machine that makes calls fail, such as an expired certificate.</summary>
    public Func<Trouble?> FindOutage { get; init; } = () => null;

    public ServingState State { get; } = new();

    /// <summary>The address in the settings. Null if there is nothing to serve.</summary>
    public IPAddress? Address => file.ReadServed() is { } record ? IPEndPoint.Parse(record.Listens).Address : null;

    /// <summary>Returns why keys can't be used through this proxy, or null if they can.</summary>
    public async Task<Trouble?> FindTroubleAsync(CancellationToken cancel)
    {
        if (_keys is not { } keys)
        {
            return State.Now is { } state ? new Trouble("the external key store proxy does not serve", state.Text) : Trouble.Absent;
        }

        try
        {
            await records.FollowAsync(needsKms: false, cancel);
            return await keys.FindTroubleAsync(cancel) is { } cause ? new Trouble("no key of the cluster can be used", cause) : null;
        }
        catch (AwsException unavailable)
        {
            return new Trouble("the key stores can't be read", unavailable.Message);
        }
        catch (OperationCanceledException)
        {
            return new Trouble("the cluster does not answer in time");
        }
        catch (ObjectDisposedException)
        {
            return new Trouble("the external key store proxy restarts");
        }
    }

    /// <summary>Serves until it is stopped, and restarts after a failure. Without settings, it waits.</summary>
    public Task RunAsync(CancellationToken stop) =>
        LastingServer.RunAsync(
            "external key stores",
            cancel => file.ReadServed() is { } record ? ServeAsync(record, cancel) : Task.FromResult(false),
            _log,
            stop,
            State
        );

    // Returns true when the server must restart: its settings, or the HSMs' addresses or identity, have changed.
    private async Task<bool> ServeAsync(XksRecord record, CancellationToken stop)
    {
        var options = await hsms(record.Cluster, stop) with
        {
            Application = "strongroom-xks",
            ReachWithin = ReachWithin,
            StopsWhenCertificateIsRefused = true,
            AnswerWithin = AnswerWithin,
            Connections = Math.Max(1, Environment.ProcessorCount / 4),
        };
        await using var login = XksLogin.Create(file, record, options);
        var certificate = new ServedCertificate(FindFile(record.Certificate), FindFile(record.CertificateKey), _log);
        _ = certificate.Current; // Fails now if the files can't be used.
        var keys = new XksKeys(login, record.User);

        // Log in now, because this takes longer than AWS KMS would wait for the first answer.
        await keys.TestEncryptionAsync(stop);
        if (keys.TrustFailure is { } untrustedHsms)
        {
            throw untrustedHsms;
        }

        var api = new XksApi(records, record.Cluster, keys, _log, time);
        var health = WatchedServer.CacheHealthCheck(async cancel => FindOutage() ?? await FindTroubleAsync(cancel), time);
        var watched = new WatchedServer("xks", _calls, health, api.AnswerAsync) { Log = Calls };
        var listens = IPEndPoint.Parse(record.Listens);
        var authority = record.ClientAuthority;
        var clientCheck = authority is null ? null : new ClientCheck(FindFile(authority), record.ClientName);
        var tls = new TlsServer(() => certificate.Current, clientCheck is null ? null : clientCheck.FindRefusalReason);
        await using var application = WebServer.Create(listens, tls, watched.AnswerAsync, loggers, load: _calls.AddListener(new("xks")));
        var addressLookup = Task.FromResult(false);
        _keys = keys;
        try
        {
            // Key stores and their credentials are read at each request. Any other change restarts this server.
            await LastingServer.ServeAsync(
                application,
                $"external key stores at https://{record.Listens}",
                () => keys.TrustFailure is null && file.Read() == record && !HaveHsmsMoved(),
                _log,
                stop,
                State
            );
        }
        finally
        {
            _keys = null;
        }

        return true;

        // A client learns new addresses only from an HSM that it reaches. This check does not wait: it uses the lookup that an earlier check started.
        bool HaveHsmsMoved()
        {
            if (addressLookup is { IsCompletedSuccessfully: true, Result: true })
            {
                return true;
            }

            if (addressLookup.IsCompleted && keys.TakeUnreachable())
            {
                addressLookup = HasNewAddressAsync(record.Cluster, options, stop);
            }

            return false;
        }
    }

    private async Task<bool> HasNewAddressAsync(string cluster, HsmClientOptions known, CancellationToken stop)
    {
        try
        {
            var current = await hsms(cluster, stop);
            return current.Hsms.Except(known.Hsms).Any();
        }
        catch (Exception)
        {
            // The health check already reports the outage, and the next failed call asks again.
            return false;
        }
    }
}
