namespace Strongroom.Simulation.Acts;

/// <summary>One kind of step in a story.</summary>
/// <param name="Weight">How often stories contain it, relative to the others.</param>
/// <param name="Writes">About how many writes it makes, so that a fault can strike at each. 0: it gets no fault.</param>
/// <param name="Plan">Takes the step's number, which chooses a key, an HSM or a duration. Returns null if the act is not possible now.</param>
internal sealed record Act(string Name, int Weight, int Writes, Func<Site, int, Plan?> Plan)
{
    public static IReadOnlyList<Act> All { get; } =
    [
        .. ClusterKeyActs.All,
        .. KmsKeyActs.All,
        .. KmipActs.All,
        .. UserActs.All,
        .. HsmActs.All,
        .. TrustActs.All,
        .. BackupActs.All,
        .. RestoreActs.All,
        .. MachineActs.All,
        .. SessionActs.All,
        .. VaultActs.All,
        .. MtlsActs.All,
        .. ThiefActs.All,
        .. OldCopyActs.All.Concat(TimeActs.All).Select(act => act with { RunsAlone = true }),
    ];

    public bool NeedsApprovals { get; init; }

    /// <summary>Whether it never runs together with another act. Only such acts have <see cref="Plan.BeforeAsync"/>.</summary>
    public bool RunsAlone { get; init; } = Writes == 0;

    /// <summary>Plans an act on one of several things, if there are any.</summary>
    public static Plan? On<T>(IEnumerable<T> things, int number, Func<T, Plan?> plan) =>
        things.ToArray() is { Length: > 0 } all ? plan(all[number % all.Length]) : null;
}
