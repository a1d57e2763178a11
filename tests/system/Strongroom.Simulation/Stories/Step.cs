using System.Globalization;
using CsCheck;
using Strongroom.Simulation.Acts;

namespace Strongroom.Simulation.Stories;

/// <summary>One line of a story, such as <c>remove-hsm 1 PowerLoss 37</c>. Any sequence of steps is a story, because impossible acts are left out.</summary>
/// <param name="Number">Chooses a key, an HSM or a duration.</param>
/// <param name="Write">The write at which the fault begins.</param>
internal sealed record Step(Act Act, int Number, Fault Fault = Fault.None, int Write = 0)
{
    /// <summary>Chooses the machine among those that serve, such as <c>@2</c> at the end of a line. Null in a story with one machine.</summary>
    public int? Machine { get; init; }

    /// <summary>Generates an endless story. An even seed gives everyday life. An odd seed gives few uses of keys, and makes a third of the other acts frequent.</summary>
    public static IEnumerable<Step> Generate(uint seed, bool hasMachines)
    {
        var machines = new PCG(seed + 1, seed);
        return Generate(seed).Select(step => hasMachines ? step with { Machine = (int)machines.Next(MachineActs.MaxHosts) } : step);
    }

    /// <summary>Reads a story. <c>#</c> begins a comment.</summary>
    public static Step[] Read(string file) =>
        [
            .. File.ReadLines(file)
                .Select(line => line.Split('#')[0].Split(' ', StringSplitOptions.RemoveEmptyEntries))
                .Where(words => words.Length > 0)
                .Select(Parse),
        ];

    public override string ToString() =>
        $"{Act.Name} {Number}{(Fault == Fault.None ? "" : $" {Fault}")}{(Write == 0 ? "" : $" {Write}")}{(Machine is null ? "" : $" @{Machine}")}";

    private static IEnumerable<Step> Generate(uint seed)
    {
        var random = new PCG(seed, seed);
        var any = Any([
            .. Act.All.Select(act =>
                (
                    seed % 2 == 0 ? act.Weight
                    : act.Weight > 25 ? 6
                    : random.Next(3) == 0 ? Math.Min(8 * act.Weight, 40)
                    : act.Weight,
                    act
                )
            ),
        ]);
        foreach (
            var name in (string[])
                ["create-key", "use-key", "create-kms-key", "use-kms-key", "create-kms-key", "create-kmip-client", "register-object", "copy-disk"]
        )
        {
            yield return Parse([name]);
        }

        while (true)
        {
            var step = any.Generate(random, null, out _);
            yield return step;
            if (step is { Fault: Fault.TogetherWithNext, Act.RunsAlone: false } && random.Next(2) == 0)
            {
                yield return new Step(step.Act, step.Number + (int)random.Next(2));
            }
        }
    }

    // Acts with many writes are rare, and have the most ways to fail. So more of them get a fault.
    private static Gen<Step> Any((int Weight, Act Act)[] acts) =>
        from act in Gen.Frequency(acts)
        from number in Gen.Int.Uniform.Select(any => (int)((uint)any % 36))
        from fault in Gen.Frequency(
            (act.Writes > 30 ? 16 : 40 + (3 * act.Weight), Fault.None),
            (2, Fault.Kill),
            (3, Fault.PowerLoss),
            (1, Fault.CtrlC),
            (2, Fault.FullDisk),
            (1, Fault.StoreFails),
            (3, Fault.TogetherWithNext),
            (act.RunsAlone ? 0 : 1, Fault.WrongClock)
        )
        from isUnapproved in Gen.Frequency((1, act.NeedsApprovals), (5, false))
        from write in Gen.Int.Uniform.Select(any => 1 + (int)((uint)any % Math.Max(1, act.Writes)))
        select isUnapproved ? new Step(act, number, Fault.TooFewAdmins)
        : act.Writes == 0 || fault == Fault.None ? new Step(act, number)
        : new Step(act, number, fault, fault > Fault.StoreFails ? 0 : write);

    private static Step Parse(string[] words) =>
        words is [.. var act, ['@', .. var machine]] ? Parse(act) with { Machine = int.Parse(machine, CultureInfo.InvariantCulture) }
        : words is [_, _, var fault] && Enum.Parse<Fault>(fault) <= Fault.StoreFails ? throw new FormatException($"{fault} needs the number of a write.")
        : new(
            Act.All.FirstOrDefault(act => act.Name == words[0]) ?? throw new FormatException($"There is no act {words[0]}."),
            int.Parse(words.ElementAtOrDefault(1) ?? "0", CultureInfo.InvariantCulture),
            Enum.Parse<Fault>(words.ElementAtOrDefault(2) ?? nameof(Fault.None)),
            int.Parse(words.ElementAtOrDefault(3) ?? "0", CultureInfo.InvariantCulture)
        );
}
