namespace Strongroom.WebConsole.Clusters;

/// <summary>A change in a cluster that may need approvals. The HSM checks them. The console only collects the signatures.</summary>
/// <param name="Text">The change in words, as an imperative.</param>
/// <param name="Needed">The number of approvals. 1 or less: the change needs none.</param>
/// <param name="Request">Asks the HSM for a quorum token, and returns its approval data.</param>
/// <param name="Run">Makes the change in the requester's login.</param>
internal sealed record ClusterChange(string Text, ulong Needed, Func<Task<ReadOnlyMemory<byte>>> Request, Func<Task> Run)
{
    /// <summary>Refuses input that the HSM would refuse after the approvals. See <see cref="RequestChecks"/>.</summary>
    public Func<Task> Check { get; init; } = () => Task.CompletedTask;

    /// <summary>A new password. It is overwritten when the change is done or given up.</summary>
    public byte[] Secret { get; init; } = [];
}
