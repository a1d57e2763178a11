using Microsoft.Extensions.Logging;
using Strongroom.AuditReceivers;
using Strongroom.Files;
using Strongroom.Hsm;
using Strongroom.Metrics;

namespace Strongroom.HsmHost.AuditForwarding;

/// <summary>All receivers of an HSM's audit log. A slow receiver does not delay the others.</summary>
internal sealed class Receivers : IAsyncDisposable
{
    private static readonly TimeSpan LastEventsWithin = TimeSpan.FromSeconds(5);

    private readonly StateDirectory _state;
    private readonly string _folder;
    private readonly Module _module;
    private readonly ILogger _logger;

    // Only steps replace the array. Requests for metrics read it at any time.
    private volatile (Forwarder Forwarder, ForwardedAuditLog Log)[] _all = [];

    public Receivers(StateDirectory state, string folder, Module module, ILoggerFactory loggers)
    {
        _state = state;
        _folder = folder;
        _module = module;
        _logger = loggers.CreateLogger("Strongroom.Forwarding");
        foreach (var settings in state.Hsm.Audit.Forward)
        {
            Start(settings);
        }
    }

    /// <summary>One metric for each receiver that fails now, and for each that has rejected a record within the last day.</summary>
    public IEnumerable<Counter> Failing => _all.SelectMany(receiver => FailureGaugesOf(receiver.Forwarder)).Where(counter => counter.Value == 1);

    public string[] NamesOf(Func<Forwarder, bool> matches) => [.. from receiver in _all where matches(receiver.Forwarder) select receiver.Forwarder.Name];

    public void Start(ForwardSettings settings)
    {
        var feed = new LocalFeed(_module, _folder);
        var log = new ForwardedAuditLog(feed, ForwardPosition.FileOf(_state, settings), settings.To);
        var destination = settings.Connect(("strongroom-hsm", Product.Version));
        var forwarder = new Forwarder(settings.Name, destination, log, text => Log.Forwarding(_logger, text), TimeProvider.System)
        {
            Interval = TimeSpan.FromMilliseconds(200),
        };
        _all = [.. _all, (forwarder, log)];
        forwarder.Start();
    }

    /// <summary>Stops a receiver. First waits a limited time for it to get the events so far, including its deletion.</summary>
    public async Task StopAsync(ForwardSettings settings)
    {
        var (forwarder, log) = Array.Find(_all, receiver => receiver.Forwarder.Name == settings.Name);
        var lastEvent = _module.Audit.LastEvent;
        var timer = new PollTimer(LastEventsWithin);
        while (log.Reached < lastEvent && forwarder.Failure is null && !timer.IsOver)
        {
            await timer.PauseAsync(CancellationToken.None);
        }

        _all = Array.FindAll(_all, receiver => receiver.Forwarder != forwarder);
        await forwarder.DisposeAsync();

        // A later receiver with this name must get the whole log.
        File.Delete(ForwardPosition.FileOf(_state, settings));
    }

    public IEnumerable<Counter> ReadMetrics() => _all.SelectMany(receiver => MetricsOf(receiver.Forwarder, receiver.Log, _module.Audit.LastEvent));

    public async ValueTask DisposeAsync()
    {
        foreach (var (forwarder, _) in _all)
        {
            await forwarder.DisposeAsync();
        }
    }

    private static Counter[] MetricsOf(Forwarder forwarder, ForwardedAuditLog log, ulong lastEvent) =>
        [
            new($"strongroom_audit_forward_lag_events{{receiver=\"{forwarder.Name}\"}}", lastEvent - Math.Min(lastEvent, log.Reached), IsGauge: true),
            new($"strongroom_audit_forwarded_total{{receiver=\"{forwarder.Name}\"}}", log.Sent),
            new($"strongroom_audit_forward_failures_total{{receiver=\"{forwarder.Name}\"}}", forwarder.Failures),
            new($"strongroom_audit_forward_rejected_total{{receiver=\"{forwarder.Name}\"}}", forwarder.Rejected),
            .. FailureGaugesOf(forwarder),
        ];

    private static Counter[] FailureGaugesOf(Forwarder forwarder) =>
        [
            new($"strongroom_audit_forward_failing{{receiver=\"{forwarder.Name}\"}}", forwarder.Failure is null ? 0 : 1ul, IsGauge: true),
            new($"strongroom_audit_forward_rejecting{{receiver=\"{forwarder.Name}\"}}", forwarder.IsRejecting ? 1ul : 0, IsGauge: true),
        ];
}
