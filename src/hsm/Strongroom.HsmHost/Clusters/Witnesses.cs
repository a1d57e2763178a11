using Strongroom.Hsm.Membership;
using Strongroom.HsmHost.Backups;
using Strongroom.HsmHost.Membership;
using Strongroom.Store;
using Strongroom.Store.Anchors;
using Strongroom.Store.Heads;

namespace Strongroom.HsmHost.Clusters;

/// <summary>
/// Collects the heads that a store must contain besides this HSM's anchor: those of the other members and of the newest backups. They never enter the
/// anchor, which may be the only proof of a lost commit.
/// </summary>
internal sealed class Witnesses(StateDirectory state, RootKey root, HardwareIdentity hardware, ClusterIdentity identity)
{
    private readonly ForkFiles _files = new(state.Path);

    /// <summary>Returns the heads of others that have stopped this HSM before.</summary>
    public WitnessedHead[] RememberedHeads => Array.FindAll(_files.Missing, missing => !missing.IsOwn && CanStopCluster(missing));

    /// <summary>Returns the last commits (heads) of members and backups. The store must contain them.</summary>
    /// <param name="ownHead">Is sent to the members. A member stops if its store lacks this commit.</param>
    public async Task<WitnessedHead[]> CollectAsync(IStore store, HeadId ownHead, ReportedBackups backups, CancellationToken cancel)
    {
        // A restored backup needs an acceptance anyway, and a restore drill must not contact production HSMs.
        var isRestoredBackup = ownHead.Position.Sequence == ulong.MaxValue;
        if (isRestoredBackup)
        {
            return [];
        }

        await backups.WaitAsync(cancel);
        var stored = await StoredMembership.ReadAsync(store, identity.Keys, cancel);
        var members = new KnownMembers(state, root).FindTrusted(identity.Cluster.Value, hardware.PublicKey, stored.Members).Values;
        var answers = await AskForHeadsAsync(members, stored.Certificate, ownHead, cancel);
        return
        [
            .. RememberedHeads,
            .. answers.Select(answer => new WitnessedHead(answer.From, answer.Head)).Where(CanStopCluster),
            .. backups.VerifyLaterEpochs(identity, members),
            .. backups.Open(identity.Keys).Select(backup => backup.Cluster),
        ];
    }

    /// <summary>
    /// Asks the members whether an undecryptable store is forked, and records a fork on disk. A fork looks like damage
    /// if both sides have replaced the cluster key, so only the other members can detect it.
    /// </summary>
    public async Task DetectAndRecordForkAsync(HeadId ownHead, CancellationToken cancel)
    {
        var members = new LastMembers(state, root).ReadIfNewer(default) ?? [];
        var certificate = new ClusterCertificate(SealedKey: default, identity.Certificate, identity.Anchor);
        var answers = await AskForHeadsAsync(members, certificate, ownHead, cancel);
        if (answers.Any(answer => answer.LacksOther))
        {
            _files.SaveMissing([new WitnessedHead(WitnessedHead.Own, ownHead)]);
        }
    }

    private bool CanStopCluster(WitnessedHead witnessed) => ForkGuard.CanStopCluster(witnessed, identity.Keys.CurrentEpoch);

    private async Task<SeenHead[]> AskForHeadsAsync(IEnumerable<Member> members, ClusterCertificate? certificate, HeadId ownHead, CancellationToken cancel)
    {
        if (certificate is not { Certificate.Length: > 0 })
        {
            return [];
        }

        var question = new HeadQuestion(state.Hsm.Hsm, hardware, identity);
        var others = members.Where(member => member.Hsm != state.Hsm.Hsm);
        // Send no placeholder head, because no other store could contain it.
        var headToCompare = ownHead.IsRealCommit ? ownHead : default;
        var answers = await Task.WhenAll(others.Select(other => question.AskAsync(other, certificate, headToCompare, cancel)));
        return [.. answers.OfType<SeenHead>()];
    }
}
