using Strongroom.Deployment.Hsms;

namespace Strongroom.Deployment.Machines.Clocks;

/// <summary>The clocks of the machines that answer. No single one is trusted, because any of them can be wrong.</summary>
/// <param name="Offsets">How far each clock is ahead of this machine's, by the machines' names.</param>
public sealed record MachineClocks(IReadOnlyDictionary<string, TimeSpan> Offsets)
{
    internal const string Own = "this machine";

    /// <summary>Well below the five minutes after which signed AWS requests are refused.</summary>
    public static readonly TimeSpan MaxSkew = TimeSpan.FromMinutes(2);

    /// <summary>The lower median of the offsets. Use it to decide that a time is over.</summary>
    public TimeSpan Earliest => Offsets.Values.Order().ElementAtOrDefault((Offsets.Count - 1) / 2);

    /// <summary>The upper median of the offsets. Use it to begin a period.</summary>
    public TimeSpan Latest => Offsets.Values.Order().ElementAtOrDefault(Offsets.Count / 2);

    /// <summary>Asks the machines for their time. Without a list of machines (null), the result is empty.</summary>
    public static async Task<MachineClocks> ReadAsync(MachineList? list, CancellationToken cancel)
    {
        var members = (list?.Known ?? []).Where(machine => machine.Stage == MachineStage.Member);
        var clocks = await Task.WhenAll(members.Select(async machine => (machine.Name, Offset: await FindOffsetAsync(machine))));
        return new(clocks.Where(clock => clock.Offset is not null).ToDictionary(clock => clock.Name, clock => clock.Offset!.Value));

        async Task<TimeSpan?> FindOffsetAsync(Machine machine) =>
            machine.Name == list!.Member.Name ? TimeSpan.Zero : await MachinePort.FindTimeAsync(machine, cancel) - DateTimeOffset.UtcNow;
    }

    /// <summary>For a cluster without a list of machines: one clock per zone of the other HSMs, and our own.</summary>
    internal static MachineClocks OfHsms(IEnumerable<HsmDescription> others)
    {
        var probed = others.Where(hsm => hsm.Probe is { Failure: "" });
        var offsets = probed.DistinctBy(hsm => hsm.Zone).ToDictionary(hsm => hsm.Hsm, hsm => hsm.Probe!.ClockOffset);
        offsets[Own] = TimeSpan.Zero;
        return new(offsets);
    }

    /// <summary>Says how a machine's clock differs from most others.</summary>
    /// <remarks>If there are only two machines and their clocks differ, both get a fault.</remarks>
    /// <returns>Null if the clock is right, or the machine has not answered.</returns>
    public string? DescribeFault(string machine)
    {
        if (!Offsets.TryGetValue(machine, out var ownOffset))
        {
            return null;
        }

        var differing = Offsets.Where(other => (other.Value - ownOffset).Duration() > MaxSkew).ToArray();
        var otherCount = Offsets.Count - 1;
        var differsFromMost = 2 * differing.Length > otherCount;
        if (!differsFromMost)
        {
            return null;
        }

        var (name, offset) = differing[0];
        return $"its clock is {(ownOffset - offset).Duration().TotalMinutes:0} minutes {(ownOffset > offset ? "ahead of" : "behind")} that of {name}";
    }

    /// <summary>Like <see cref="DescribeFault"/>, but only if most machines agree with each other.</summary>
    public string? DescribeCertainFault(string machine)
    {
        var rightClocks = Offsets.Keys.Count(other => DescribeFault(other) is null);
        return 2 * rightClocks > Offsets.Count ? DescribeFault(machine) : null;
    }
}
