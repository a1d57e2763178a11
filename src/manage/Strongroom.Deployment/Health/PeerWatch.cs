using System.Security.Cryptography;
using Strongroom.Deployment.Findings;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Status;

namespace Strongroom.Deployment.Health;

/// <summary>
/// Asks the other machines what only they can see: whether this machine's clock is wrong, and whether its HSM's port is closed. <c>ready</c> and the health
/// URLs read the last answer, so they never wait for the network.
/// </summary>
public sealed class PeerWatch(Layout layout)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    // The loop replaces it.
    private volatile Finding[] _findings = [];

    public Finding[] Findings => _findings;

    public Task RunAsync(CancellationToken stop) => Background.RepeatAsync(Interval, TimeProvider.System, LookAsync, stop);

    /// <param name="answers">Whether each other machine reaches this one's HSM. One that has not answered counts as true.</param>
    internal static IEnumerable<Finding> Diagnose(string? clockFault, (string Machine, bool Reaches)[] answers)
    {
        if (clockFault is not null)
        {
            yield return new(FindingKind.ClockWrong, "clock", $"this machine's clock is wrong: {clockFault}");
        }

        if (answers.Where(one => !one.Reaches).Select(one => one.Machine).ToArray() is [_, ..] blocked)
        {
            var kind = blocked.Length == answers.Length ? FindingKind.HsmPortClosed : FindingKind.HsmPortFiltered;
            yield return new(
                kind,
                "firewall",
                $"this machine's HSM listens on port {HsmAddress.Port}, but {string.Join(" and ", blocked)} can't connect to it"
            );
        }
    }

    // The answers count only if the HSM has listened before and after them.
    private static async Task<(string Machine, bool Reaches)[]> AskToReachAsync(MachineList list, CancellationToken cancel)
    {
        var others = Array.FindAll(list.Known, machine => machine.Stage == MachineStage.Member && machine.Name != list.Member.Name);
        if (others is [] || !await ListensAsync())
        {
            return [];
        }

        var asked = await Task.WhenAll(others.Select(async other => (other.Name, Reaches: await MachinePort.AskToReachAsync(other, list.Member.Name, cancel))));
        return await ListensAsync() ? [.. asked.Select(one => (one.Name, one.Reaches ?? true))] : [];

        async Task<bool> ListensAsync() => await MachinePort.KnockAsync(list.Member.Address, HsmAddress.Port, cancel) == PortState.Open;
    }

    private async Task LookAsync(CancellationToken cancel)
    {
        try
        {
            if (MachineList.Find(layout) is not { } list)
            {
                _findings =
                [
                    .. Diagnose(MachineClocks.OfHsms(await new StatusReader(layout).ReadElsewhereAsync(cancel)).CertainFaultOf(MachineClocks.Own), []),
                ];
                return;
            }

            var (clocks, answers) = (MachineClocks.ReadAsync(list, cancel), await AskToReachAsync(list, cancel));

            // Two lost packets must not take this machine out of service.
            answers = answers.All(one => one.Reaches) ? answers : await AskToReachAsync(list, cancel);
            _findings = [.. Diagnose((await clocks).CertainFaultOf(list.Member.Name), answers)];
        }
        catch (Exception unread) when (FileChecks.IsUnreadable(unread) || unread is RefusalException or CryptographicException)
        {
            _findings = []; // Another finding names the file.
        }
    }
}
