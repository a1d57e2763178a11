using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Strongroom.AuditReceivers;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Findings;

namespace Strongroom.Deployment.Servers.Trail.Delivering;

/// <summary>Runs a forwarder for each receiver of the trail. One loop changes them, and any thread can read the findings.</summary>
internal sealed class TrailReceivers(Layout layout, ILogger log, TimeProvider time)
{
    private readonly ConcurrentDictionary<ForwardSettings, Forwarder> _running = [];

    public IEnumerable<ReportedFinding> Findings => _running.Values.OrderBy(forwarder => forwarder.Name, StringComparer.Ordinal).SelectMany(FindingsOf);

    /// <summary>Starts and stops forwarders, as the settings of this machine's HSMs ask.</summary>
    public async Task UpdateAsync(Func<string> machine)
    {
        var folder = new TrailFolders(layout).LocalLog;
        var receivers = DeploymentFile.Read(layout).Hsms.SelectMany(hsm => ForwardingFiles.ReadTrailReceivers(layout, hsm));
        var wanted = receivers.DistinctBy(settings => settings.Name).ToArray();
        await StopAsync(_running.Keys.Except(wanted));
        foreach (var settings in wanted.Except(_running.Keys))
        {
            var connection = settings.Connect(("strongroom", InstalledPrograms.Version));
            var trail = new ForwardedTrail(folder, machine(), new ForwardingFiles(folder, settings.Name, settings.To), time);
            var forwarder = new Forwarder(settings.Name, connection, trail, log.ForwardingCalls, TimeProvider.System);
            _running[settings] = forwarder;
            forwarder.Start();
        }
    }

    public Task StopAsync() => StopAsync(_running.Keys);

    private static IEnumerable<ReportedFinding> FindingsOf(Forwarder forwarder)
    {
        if (forwarder.Failure is { } cause)
        {
            yield return new(FindingKind.TrailJobFailing.Code, forwarder.Name, $"forwarding calls to {forwarder.Name} fails: {cause}");
        }

        if (forwarder.IsRejecting)
        {
            yield return new(FindingKind.ReceiverRejecting.Code, forwarder.Name, $"the receiver {forwarder.Name} has rejected records of the trail");
        }
    }

    private async Task StopAsync(IEnumerable<ForwardSettings> receivers)
    {
        foreach (var receiver in receivers)
        {
            await _running[receiver].DisposeAsync();
            _running.TryRemove(receiver, out _);
        }
    }
}
