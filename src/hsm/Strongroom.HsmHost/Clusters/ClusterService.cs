using Microsoft.Extensions.Logging;
using Strongroom.Files;
using Strongroom.HsmHost.AuditForwarding;
using Strongroom.HsmHost.Connections;
using Strongroom.HsmHost.Membership;
using Strongroom.HsmHost.Protocol;

namespace Strongroom.HsmHost.Clusters;

/// <summary>Serves applications, forwards audit events, and follows changes of members and certificate.</summary>
internal sealed class ClusterService : IAsyncDisposable
{
    private readonly OpenCluster _cluster;
    private readonly ILoggerFactory _loggers;
    private readonly ILogger _logger;
    private readonly Action<Exception> _fail;
    private readonly SemaphoreSlim _stopping = new(1);
    private volatile DataListener? _listener;
    private volatile HeadComparison? _heads;

    /// <param name="cluster">The cluster. The caller must dispose it after this object.</param>
    public ClusterService(OpenCluster cluster, StateDirectory state, ILoggerFactory loggers, ILogger logger, Action<Exception> fail)
    {
        _cluster = cluster;
        _loggers = loggers;
        _logger = logger;
        _fail = fail;
        Receivers = new Receivers(state, cluster.AuditFolder, cluster.Module, loggers);
        _ = FailOnModuleFaultAsync();
        cluster.Module.Membership.Changed += () => _ = Task.Run(FollowMembership);
        cluster.Module.Cluster.SettingsChanged += FailWithoutRequiredFips;
        FailWithoutRequiredFips();
    }

    public Receivers Receivers { get; }

    public bool IsListening => _listener is not null;

    public void Listen(ServingHsm hsm, System.Net.IPEndPoint endPoint, TimeProvider clock)
    {
        _heads = hsm.Heads;
        _listener = new DataListener(endPoint, _cluster.Identity.LoadTlsCertificate(), _cluster.Identity.ReadIntermediates(), hsm, _loggers, clock);
    }

    /// <summary>Presents the cluster's current certificate to new connections.</summary>
    public void PresentCertificate() => _listener?.Present(_cluster.Identity.LoadTlsCertificate(), _cluster.Identity.ReadIntermediates());

    /// <summary>
    /// Stops serving applications, and stops comparing heads with other HSMs. A failing HSM calls this twice: at the
    /// failure and at exit. The second call waits for the first.
    /// </summary>
    /// <param name="extraTime">How much longer than usual the running requests may take.</param>
    public async Task StopListeningAsync(TimeSpan extraTime = default)
    {
        await _stopping.WaitAsync();
        using var releasedOnExit = new EnteredSemaphore(_stopping);
        if (_listener is { } listener)
        {
            await listener.StopAsync(extraTime);
            _listener = null;
        }

        if (_heads is { } heads)
        {
            await heads.DisposeAsync();
            _heads = null;
        }
    }

    /// <summary>Stops forwarding events. Applications must no longer be served at this point.</summary>
    public async ValueTask DisposeAsync()
    {
        await Receivers.DisposeAsync();
        _stopping.Dispose();
    }

    private async Task FailOnModuleFaultAsync() => _fail(await _cluster.Module.Fault);

    private void FailWithoutRequiredFips()
    {
        if (_cluster.Module.Cluster.LacksFipsProvider)
        {
            _ = Task.Run(() => _fail(new StateException(ClusterOpener.LacksFipsProvider)));
        }
    }

    // Applies changed members and certificates. It writes files, so it must not run on the thread that applies commits.
    private void FollowMembership()
    {
        try
        {
            if (_cluster.FollowMembership())
            {
                PresentCertificate();
                Log.CertificateTaken(_logger, _cluster.Identity.Cluster.Value);
            }
        }
        catch (StateException e) when (e.IsFullDisk)
        {
            Log.MembershipNotKept(_logger, e.Message);
        }
        catch (Exception e)
        {
            // Nothing awaits this method. An HSM that can't follow changes of its members and certificate must fail visibly.
            _fail(e);
        }
    }
}
