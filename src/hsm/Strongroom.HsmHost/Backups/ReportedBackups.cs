using Strongroom.Hsm.Membership;
using Strongroom.Store.Anchors;
using Strongroom.Store.Sealing;

namespace Strongroom.HsmHost.Backups;

/// <summary>The newest backups in the repository. The HSM has no access to it, so the control plane reports them after each start. Thread-safe.</summary>
internal sealed class ReportedBackups(StateDirectory state, TimeProvider clock)
{
    // Counted from the start of this process. An unreachable repository must not stop the cluster.
    private static readonly TimeSpan ArriveWithin = TimeSpan.FromSeconds(10);

    private readonly long _started = clock.GetTimestamp();
    private readonly TaskCompletionSource _arrived = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile WireBackupProof[] _proofs = [];

    public void SetProofs(IEnumerable<WireBackupProof> proofs)
    {
        _proofs = [.. proofs.Select(reported => reported with { Proof = reported.Proof.ToArray() })];
        _arrived.TrySetResult();
    }

    /// <summary>If backups have a repository, waits for the first report of them, until ten seconds after the start.</summary>
    public async Task WaitAsync(CancellationToken cancel)
    {
        var left = ArriveWithin - clock.GetElapsedTime(_started);
        if (left > TimeSpan.Zero && state.Has(ForkFiles.BackupCheckName))
        {
            await _arrived.Task.WaitAsync(left, clock, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancel.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Returns the heads of the authentic backups of the present epoch.</summary>
    public (WitnessedHead Cluster, WitnessedHead Kms)[] Open(ClusterKeys keys) =>
        [
            .. from reported in _proofs
            let proof = BackupProof.Open(keys, reported.Proof)
            where proof is not null
            select (new WitnessedHead(reported.Backup, proof.Cluster), new WitnessedHead(reported.Backup, proof.Kms)),
        ];

    /// <summary>
    /// Returns the backups' heads that are from a later epoch than this HSM's. Only the signatures of members count, so a
    /// removed HSM can't stop the cluster with a forged head.
    /// </summary>
    public WitnessedHead[] VerifyLaterEpochs(ClusterIdentity identity, IEnumerable<Member> members) =>
        [
            .. from reported in _proofs
            let head = SignedBackupHead.Verify(reported.Proof, identity.Cluster.Value, members)
            where head?.Position.Epoch > identity.Keys.CurrentEpoch
            select new WitnessedHead(reported.Backup, head.Value),
        ];
}
