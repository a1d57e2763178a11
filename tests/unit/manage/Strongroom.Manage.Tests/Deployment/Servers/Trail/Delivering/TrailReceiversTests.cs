using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Aws.Logging;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Servers.Trail.Delivering;

namespace Strongroom.Manage.Tests.Deployment.Servers.Trail.Delivering;

public sealed class TrailReceiversTests
{
    [Fact]
    public async Task Receiver_runs_once_and_is_reported_until_it_is_removed()
    {
        // The socket keeps its port, and refuses connections because it does not listen.
        using var closed = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        using var machine = new MachineFolder();
        var json = $$"""{"audit":{"forward":[{"name":"siem","to":"{{closed.LocalEndPoint}}","calls":true}] } }""";
        var other = json.Replace("siem", "archive", StringComparison.Ordinal);
        var hsms = new[] { machine.AddHsm(json: json), machine.AddHsm(json: json), machine.AddHsm(json: other) };
        using var calls = new CallLog(() => new TrailFolders(machine.Layout).LocalLog, TimeProvider.System);
        calls.Append(CallLog.CreateInternalEvent("Strongroom", "AwsServiceEvent", "Call", [], DateTimeOffset.UtcNow));
        var receivers = new TrailReceivers(machine.Layout, NullLogger.Instance, TimeProvider.System);
        try
        {
            await receivers.UpdateAsync(() => "a");
            await receivers.UpdateAsync(() => throw new InvalidOperationException("The receiver was started again."));
            await Waiting.UntilAsync(() => receivers.Findings.Count() > 1);
            Assert.Equal(["archive", "siem"], receivers.Findings.Select(found => found.Subject));
            var finding = receivers.Findings.Last();
            Assert.Equal((FindingKind.TrailJobFailing.Code, "siem"), (finding.Code, finding.Subject));

            Array.ForEach(hsms, hsm => File.WriteAllText(machine.Layout.HsmSettings(hsm.Id), "{}"));
            await receivers.UpdateAsync(() => "a");

            Assert.Empty(receivers.Findings);
        }
        finally
        {
            await receivers.StopAsync();
        }
    }

    [Fact]
    public async Task Delivery_reports_a_failing_receiver_and_stops_it_at_its_end()
    {
        using var closed = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        using var machine = new MachineFolder();
        var json = $$"""{"audit":{"forward":[{"name":"siem","to":"{{closed.LocalEndPoint}}","calls":true}] } }""";
        machine.AddHsm(json: json);
        using var calls = new CallLog(() => new TrailFolders(machine.Layout).LocalLog, TimeProvider.System);
        calls.Append(CallLog.CreateInternalEvent("Strongroom", "AwsServiceEvent", "Call", [], DateTimeOffset.UtcNow));
        var delivery = new TrailDelivery(machine.Layout, NullLogger.Instance, TimeProvider.System);
        using var stop = new CancellationTokenSource();

        var forwarding = delivery.Loops.Single(loop => loop.Name == "forwarding calls").Run(stop.Token);
        await Waiting.UntilAsync(() => delivery.Failures.Any(found => found.Subject == "siem"));
        await stop.CancelAsync();
        await forwarding;

        Assert.Empty(delivery.Failures);
    }
}
