using Microsoft.Extensions.Logging;
using Strongroom.Aws;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Serving;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Servers.ControlPlane;
using Strongroom.Deployment.Servers.Endpoint;
using Strongroom.Deployment.Servers.Trail.Remote;
using Strongroom.ServiceHost.Development;

namespace Strongroom.ServiceHost;

/// <summary>Serves the endpoint as soon as the deployment has one.</summary>
/// <param name="apis">The APIs that are served in addition to STS and the CloudHSM API.</param>
/// <param name="time">The clock for signatures and for the pause between two attempts.</param>
/// <param name="calls">Counts the calls; null if they are not counted.</param>
internal sealed class EndpointService(
    Layout layout,
    ControlPlaneClient control,
    IReadOnlyList<IAwsApi> apis,
    ILoggerFactory loggers,
    TimeProvider time,
    CallCounters? calls = null
) : IDisposable
{
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(5);

    // The endpoint's first account changes when the KMS joins other servers.
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);
    private readonly EndpointFiles _files = new(layout);
    private readonly ILogger _log = loggers.CreateLogger(ChildReport.EndpointName);

    // Released when the deployment's files may have changed.
    private readonly SemaphoreSlim _reloaded = new(0);

    // Written by the loop, and read by all callers that ask for reports.
    private volatile ChildReport? _report;

    // Written by the loop, and read by the console's calls.
    private volatile IAwsApi? _clusterApi;

    /// <summary>Null except in development mode, which has a listener of its own.</summary>
    internal DevelopmentRun? Development { get; init; }

    /// <summary>Null: only the KMS logs its calls.</summary>
    public Aws.Logging.CallLog? Calls { get; init; }

    /// <summary>Null until the endpoint has served.</summary>
    public Aws.Identities.AccessKeyUses? Uses { get; private set; }

    /// <summary>Development mode asks an issuer only after its first token, because offline tests often register real issuers.</summary>
    public Aws.WebIdentity.IssuerKeys Issuers { get; } = new(new EndpointFiles(layout).Identities, time);

    /// <summary>Returns a fault of the machine that makes calls fail, such as an expired certificate.</summary>
    public Func<Trouble?> FindOutage { get; init; } = () => null;

    /// <summary>The APIs that are served now, without STS.</summary>
    public IEnumerable<IAwsApi> Apis => _clusterApi is { } clusters ? [clusters, .. apis] : apis;

    /// <summary>The endpoint's state. Null without an endpoint, and until the first attempt to serve it.</summary>
    public ChildReport? Report => _report;

    public void Reload() => _reloaded.Release();

    /// <summary>Runs until it is stopped. Its own failures don't end it.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        var starts = 1;
        while (!stop.IsCancellationRequested)
        {
            try
            {
                _clusterApi = null;
                if (_files.Read() is { } endpoint)
                {
                    await ServeAsync(endpoint, starts, stop);
                    starts++;
                }
                else
                {
                    _report = null;
                    await WaitForChangeAsync(() => _files.Exist, stop);
                }
            }
            catch (OperationCanceledException) when (stop.IsCancellationRequested)
            {
                return;
            }
            catch (Exception error)
            {
                // Whatever prevents the endpoint from serving, the other servers continue, and `strongroom status` shows the cause.
                _report = new(ChildReport.EndpointName, ChildState.Waiting, Pid: 0, starts++, error.Message);
                _log.EndpointFailed(error.Message, RetryAfter.TotalSeconds);
                await ((Task)_reloaded.WaitAsync(RetryAfter, stop)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    public void Dispose() => _reloaded.Dispose();

    // Returns when the endpoint or its first account has changed.
    private async Task ServeAsync(EndpointRecord endpoint, int starts, CancellationToken stop)
    {
        var identities = _files.Identities;
        var owner = identities.Read().Record.Accounts[0];
        var certificate = endpoint.PlainHttp ? null : new ServedCertificate(_files.Certificate, _files.Key, _log);
        await control.AskAsync(ControlRequests.OpenClusterApi, stop);
        var clusters = new ForwardedClusterApi(control, FindOutage);
        var readers = new ReaderRelay(control, time);
        IAwsApi[] all = [clusters, .. apis];

        // Development mode has its own web server, which needs only a handler.
        using var handler = Development?.CreateHandler(unknown => new(identities, all, loggers, time, calls, ReadOrigins, unknown, Calls, Issuers, readers));
        await using var server = handler is not null
            ? null
            : ApiServer.Start(endpoint.Listens, certificate, identities, all, loggers, time, calls, ReadOrigins, Calls, Issuers, readers);
        Uses = handler?.Uses ?? server!.Uses;
        _report = new ChildReport(ChildReport.EndpointName, ChildState.Running, Pid: 0, starts, Cause: "");
        _log.EndpointServes(endpoint.Url);
        _clusterApi = clusters;
        await WaitForChangeAsync(() => HasChanged(IsOutdated), stop);

        bool IsOutdated() => _files.Read() is not { } current || NeedsRestart(current) || identities.Read().Record.Accounts[0] != owner;

        // Changes of Origins, Names and AwaitsCertificate need no restart.
        bool NeedsRestart(EndpointRecord current) =>
            current with { Origins = endpoint.Origins, Names = endpoint.Names, AwaitsCertificate = endpoint.AwaitsCertificate } != endpoint;
    }

    private async Task WaitForChangeAsync(Func<bool> hasChanged, CancellationToken stop)
    {
        while (!hasChanged())
        {
            await _reloaded.WaitAsync(Interval, stop);
        }
    }

    // An unreadable file counts as unchanged, so a typo does not stop the endpoint. `strongroom status` names the file.
    internal static bool HasChanged(Func<bool> isChanged)
    {
        try
        {
            return isChanged();
        }
        catch (Exception unreadable) when (unreadable is RefusalException or IdentityException or IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    // The CORS origins are read for each request, so that a change applies when its command returns. The file is small.
    private IReadOnlyList<string> ReadOrigins()
    {
        try
        {
            return _files.Read()?.AllOrigins ?? [];
        }
        catch (Exception unreadable) when (unreadable is RefusalException or IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
