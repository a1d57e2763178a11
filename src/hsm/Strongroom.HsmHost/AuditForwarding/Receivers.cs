using Microsoft.Extensions.Logging;
using Strongroom.Hsm;
using Strongroom.Metrics;

namespace Strongroom.HsmHost.AuditForwarding;

/// <summary>All receivers of an HSM's audit log. A slow receiver does not delay the others.</summary>
internal sealed class Receivers : IAsyncDisposable
{
    private readonly IReadOnlyList<Forwarder> _forwarders;

    /// <summary>Starts forwarding to every receiver in the settings.</summary>
    public Receivers(StateDirectory state, string folder, Module module, ILoggerFactory loggers)
    {
        var logger = loggers.CreateLogger("Strongroom.Forwarding");
        _forwarders =
        [
            .. state.Hsm.Audit.Forward.Select(settings => new Forwarder(
                settings,
                settings.Connect(("strongroom-hsm", Product.Version)),
                new LocalFeed(module, folder),
                () => module.Audit.LastEvent,
                ForwardPosition.FileOf(state, settings),
                logger
            )),
        ];
    }

    /// <summary>Returns the metrics of all receivers.</summary>
    public IEnumerable<Counter> Read() => _forwarders.SelectMany(forwarder => forwarder.Read());

    /// <summary>One metric for each receiver that has not accepted the last events.</summary>
    public IEnumerable<Counter> Failing => _forwarders.Select(forwarder => forwarder.Failing).Where(counter => counter.Value == 1);

    public async ValueTask DisposeAsync()
    {
        foreach (var forwarder in _forwarders)
        {
            await forwarder.DisposeAsync();
        }
    }
}
