using Strongroom.Hsm;
using Strongroom.Store;
using Strongroom.Store.Anchors;

namespace Strongroom.HsmHost.Membership;

/// <summary>Stops a serving HSM, also after its restarts, when a member or a backup has a commit that its store lacks.</summary>
internal sealed class ForkGuard(StateDirectory state, Module module, Action<Exception> fail)
{
    /// <summary>
    /// Whether a store that lacks this commit (head) must stop its HSM. Commits of earlier epochs are ignored.
    /// Accepting a store or removing an HSM begins a new epoch, so abandoned commits can't stop the cluster.
    /// </summary>
    public static bool CanStopCluster(WitnessedHead witnessed, ulong epoch) => witnessed.Head.Position.Epoch >= epoch;

    /// <summary>Stops the HSM if its store lacks a witnessed commit of the current or a later epoch.</summary>
    /// <remarks>Read the store first. Otherwise an HSM that is only behind would stop too.</remarks>
    public void StopIfHeadIsMissing(WitnessedHead witnessed)
    {
        if (!CanStopCluster(witnessed, module.Position.Epoch) || !module.Lacks(witnessed))
        {
            return;
        }

        var relation = witnessed.IsOfBackup ? "is from" : "uses";
        Stop(
            witnessed,
            $"The cluster's store is forked: {witnessed.Witness} {relation} another copy of it, with a commit at {witnessed.Head.Position} that this one lacks. Run: strongroom status"
        );
    }

    /// <summary>Records the missing commit, for later starts, and stops the HSM even if that write fails.</summary>
    public void Stop(WitnessedHead witnessed, string cause)
    {
        try
        {
            var files = new ForkFiles(state.Path);
            files.SaveMissing([.. files.Missing, witnessed]);
        }
        finally
        {
            fail(new StoreException(cause));
        }
    }
}
