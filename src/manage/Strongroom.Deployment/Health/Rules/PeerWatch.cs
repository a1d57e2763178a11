using System.Security.Cryptography;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Clocks;

namespace Strongroom.Deployment.Health.Rules;

/// <summary>
/// Asks the other machines what only they can see: whether this machine's clock is wrong, and whether its ports are closed. <c>ready</c> and the health
/// URLs read the last answer, so they never wait for the network.
/// </summary>
public sealed class PeerWatch(Layout layout)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    // RefreshAsync replaces the array while other threads read it.
    private volatile Finding[] _findings = [];

    public Finding[] Findings => _findings;

    public Task RunAsync(CancellationToken stop) => Background.RepeatAsync(Interval, TimeProvider.System, RefreshAsync, stop);

    /// <summary>Returns findings for a wrong clock, and for ports that other machines can't reach.</summary>
    /// <param name="answers">For each other machine, the ports of this one that it can't connect to. Empty if it has not answered.</param>
    internal static IEnumerable<Finding> Diagnose(string? clockFault, (string Machine, int[] Closed)[] answers)
    {
        if (clockFault is not null)
        {
            yield return new(FindingKind.ClockWrong, "clock", $"this machine's clock is wrong: {clockFault}");
        }

        var machinesByPort = answers
            .SelectMany(answer => answer.Closed, (answer, port) => (answer.Machine, Port: port))
            .ToLookup(closed => closed.Port, closed => closed.Machine);
        var portsByKind = machinesByPort.GroupBy(blocked => KindOf(port: blocked.Key, isClosedForAll: blocked.Count() == answers.Length));
        foreach (var ports in portsByKind.Where(group => group.Key is not null))
        {
            var portNumbers = string.Join(" and ", ports.Select(port => port.Key));
            var machines = string.Join(" and ", ports.First());
            yield return new(ports.Key!, "firewall", $"this machine listens on port {portNumbers}, but {machines} can't connect there");
        }
    }

    // Returns the finding for a port that other machines can't reach.
    // If some machines still reach the port, only the HSM's port gets a finding. Other ports get null.
    private static FindingKind? KindOf(int port, bool isClosedForAll)
    {
        if (port == HsmAddress.Port)
        {
            return isClosedForAll ? FindingKind.HsmPortClosed : FindingKind.HsmPortFiltered;
        }

        if (!isClosedForAll)
        {
            return null;
        }

        return MachinePort.AllPorts.Contains(port) ? FindingKind.MachinePortClosed : FindingKind.ClientPortClosed;
    }

    // Returns the ports on which this machine listens, but which other machines can't reach.
    // This machine tests each reported port itself, and drops it from the suspects if it can't connect either.
    private static async Task<(string Machine, int[] Closed)[]> FindClosedPortsAsync(MachineList list, CancellationToken cancel)
    {
        var others = list.OtherMembers;
        var suspects = (await AskOthersAsync()).SelectMany(answer => answer.Closed).ToHashSet();
        await DropIfClosedAsync(list.Member.Address, suspects);

        // A firewall may admit only the load balancer to the ports for clients. All machines then close them to each other.
        foreach (var other in others)
        {
            await DropIfClosedAsync(other.Address, suspects.Except(MachinePort.AllPorts));
        }

        if (suspects.Count == 0)
        {
            return [];
        }

        // Ask again, because lost packets or a restart must not take this machine out of service.
        // Then check that this machine still listens.
        var answers = await AskOthersAsync();
        await DropIfClosedAsync(list.Member.Address, suspects);
        return [.. answers.Select(answer => (answer.Machine, Array.FindAll(answer.Closed, suspects.Contains)))];

        Task<(string Machine, int[] Closed)[]> AskOthersAsync() =>
            Task.WhenAll(others.Select(async other => (other.Name, await MachinePort.AskForClosedPortsAsync(other, list.Member.Name, cancel) ?? [])));

        async Task DropIfClosedAsync(string address, IEnumerable<int> ports) =>
            suspects.ExceptWith(await MachinePort.FindClosedPortsAsync(address, ports, cancel));
    }

    internal async Task RefreshAsync(CancellationToken cancel)
    {
        try
        {
            if (MachineList.Find(layout) is not { } list)
            {
                var otherHsms = await new StatusReader(layout).ReadElsewhereAsync(cancel);
                var clockFault = MachineClocks.OfHsms(otherHsms).DescribeCertainFault(MachineClocks.Own);
                _findings = [.. Diagnose(clockFault, answers: [])];
                return;
            }

            var clocksTask = MachineClocks.ReadAsync(list, cancel);
            var answers = await FindClosedPortsAsync(list, cancel);
            _findings = [.. Diagnose((await clocksTask).DescribeCertainFault(list.Member.Name), answers)];
        }
        catch (Exception unread) when (FileChecks.IsUnreadable(unread) || unread is CryptographicException)
        {
            _findings = []; // Another finding names the file.
        }
    }
}
