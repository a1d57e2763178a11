using System.Net;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Strongroom.Aws.Serving;
using Strongroom.Deployment.Backups.Checks;
using Strongroom.Deployment.Clusters.Certificates;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Servers.ControlPlane;
using Strongroom.Deployment.Servers.Endpoint;
using Strongroom.Files;
using Strongroom.Metrics;

namespace Strongroom.ServiceHost.Monitoring;

/// <summary>
/// Serves GET /metrics for all servers of this process, as each HSM does for itself. It has its own port and uses Prometheus' text format (version 0.0.4).
/// Everyone who can reach the port can read the metrics, so they contain no names of users or keys.
/// /healthz/xks is for load balancers that have no client certificate for the XKS proxy. There are also /healthz/kms, /healthz/kmip and /healthz/vault.
/// </summary>
/// <param name="address">Returns the address at which clients reach the servers. Returns null if there is none yet.</param>
internal sealed class MetricsServer(
    Func<IPAddress?> address,
    CallCounters calls,
    ServersHealth health,
    ControlPlaneClient control,
    ILoggerFactory loggers,
    TimeProvider time
)
{
    public const string CertificateMetric = "strongroom_certificate_expiry_timestamp_seconds";
    private const string HealthPrefix = WatchedServer.HealthPath + "/";
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly string Version = typeof(MetricsServer).Assembly.GetName().Version?.ToString(3) ?? "0.0.0";

    private readonly CachedCheck<Counter[]> _certificates = new(
        cancel => control.AskAsync(ControlRequests.ReadCertificateMetrics, cancel),
        TimeSpan.FromSeconds(5),
        [],
        time
    );

    // Only Prometheus and load balancers connect here.
    private readonly ListenerLoad _load = calls.AddListener(new("metrics", 4096));

    /// <summary>Serves until it is cancelled. Its own failures do not end it.</summary>
    public Task RunAsync(CancellationToken stop) => LastingServer.RunAsync("metrics of the servers", ServeAsync, loggers.CreateLogger("metrics"), stop);

    // Returns true when the address has changed, and false at once if there is none.
    private async Task<bool> ServeAsync(CancellationToken cancel)
    {
        if (address() is not { } served)
        {
            return false;
        }

        await using var server = LazyWebServer.Start(new IPEndPoint(served, EndpointRecord.MetricsPort), tls: null, AnswerAsync, loggers, load: _load);
        while (IsStillAt(served))
        {
            await Background.PauseAsync(Interval, time, cancel);
        }

        return true;
    }

    internal async Task AnswerAsync(HttpContext http)
    {
        var path = http.Request.Path.Value ?? "";
        if (!HttpMethods.IsGet(http.Request.Method) && !HttpMethods.IsHead(http.Request.Method))
        {
            http.Response.StatusCode = StatusCodes.Status405MethodNotAllowed;
        }
        else if (path == "/metrics")
        {
            var text = Encoding.UTF8.GetBytes(await RenderMetricsAsync());
            await http.Response.WriteBodyAsync("text/plain; version=0.0.4; charset=utf-8", text, http.RequestAborted);
        }
        else if (path.StartsWith(HealthPrefix, StringComparison.Ordinal) && health.Checks.TryGetValue(path[HealthPrefix.Length..], out var check))
        {
            await WatchedServer.WriteHealthAsync(http, await check.GetResultAsync());
        }
        else
        {
            http.Response.StatusCode = StatusCodes.Status404NotFound;
        }
    }

    // If the settings can't be read for a moment, continue to serve at the known address.
    private bool IsStillAt(IPAddress served)
    {
        try
        {
            return served.Equals(address());
        }
        catch (Exception broken) when (broken is RefusalException or IOException or UnauthorizedAccessException)
        {
            return true;
        }
    }

    /// <summary>Returns the expiry times as metrics. An unreadable certificate gets 0, to raise the alert.</summary>
    /// <remarks>It asks no HSM. The HSMs' own metrics cover the trust anchors for clients.</remarks>
    public static async Task<Counter[]> ReadCertificatesAsync(CertificateTable table, CancellationToken cancel) =>
        [
            .. from cert in await table.ReadAsync([], cancel)
            let isKmipClient = cert.Kind == CertificateKind.KmipClient || cert.Kind == CertificateKind.OldKmipClient
            let owner = isKmipClient ? "kmip" : cert.Of // A KMIP client's name could reveal a user's name.
            let expiry = cert.Expires?.ToUnixTimeSeconds() ?? 0
            group expiry by (cert.Kind.Name, Of: ToLabelValue(owner)) into expiries
            let labels = $"certificate=\"{expiries.Key.Name}\",of=\"{expiries.Key.Of}\""
            select new Counter($"{CertificateMetric}{{{labels}}}", (ulong)Math.Max(0, expiries.Min()), IsGauge: true),
        ];

    internal static string ToLabelValue(string text) => text.Replace('"', '_').Replace('\\', '_').Replace('\n', '_');

    internal static IEnumerable<Counter> ToBackupMetrics(BackupStatus[] clusters) =>
        [
            .. clusters.Select(item => new Counter($"strongroom_backup_failing{{cluster=\"{item.Cluster}\"}}", item.IsFailing ? 1UL : 0UL, IsGauge: true)),
            .. clusters.Select(status => new Counter(
                $"strongroom_complete_backup_timestamp_seconds{{cluster=\"{status.Cluster}\"}}",
                (ulong)(status.Last?.ToUnixTimeSeconds() ?? 0),
                IsGauge: true
            )),
        ];

    private async Task<string> RenderMetricsAsync()
    {
        var findings = control.AskAsync(ControlRequests.ReadFindingMetrics, CancellationToken.None);
        var servers = await Task.WhenAll(health.Checks.Select(async check => (Name: check.Key, Trouble: await check.Value.GetResultAsync())));
        var failingStores = await health.FailingStores.GetResultAsync();
        Counter[] stores = failingStores is { } failing ? [new("strongroom_key_stores_failing", (ulong)failing, IsGauge: true)] : [];
        var serverStates = servers
            .Where(server => server.Trouble != Trouble.Absent)
            .OrderBy(server => server.Name, StringComparer.Ordinal)
            .Select(server => new Counter($"strongroom_server_up{{server=\"{server.Name}\"}}", server.Trouble is null ? 1UL : 0UL, IsGauge: true));
        return MetricsText.Render(
            [
                new Counter($"strongroom_servers_info{{version=\"{Version}\"}}", 1, IsGauge: true),
                .. serverStates,
                .. stores,
                .. await control.AskAsync(ControlRequests.ReadBackupMetrics, CancellationToken.None),
                .. await _certificates.GetResultAsync(),
                .. await findings,
                .. calls.Read(),
                .. calls.Listeners.SelectMany(listener => listener.Read()),
                .. await ReadLimitsAsync(),
            ],
            calls.ReadLatencies(),
            ServersHelp.Of
        );

        async Task<IEnumerable<Counter>> ReadLimitsAsync()
        {
            var state = await control.AskAsync(ControlRequests.DescribeState, CancellationToken.None);
            return (state.Limits ?? []).SelectMany(limit => limit.ToCounters());
        }
    }
}
