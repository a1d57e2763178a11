using Strongroom.Hsm.Settings;
using Strongroom.Hsm.Users;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Quorum;

/// <summary>
/// Changes the quorum settings. A value can't be greater than the number of admins who can approve, nor greater than the value of the
/// service "quorum", which protects these settings.
/// </summary>
internal sealed class QuorumKeeper(ClusterView state, Committer committer)
{
    private const int MaxValue = 8;
    private static readonly TimeSpan MinTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxTimeout = TimeSpan.FromHours(24);

    /// <summary>Returns why a service can't have this value, or null. It first reads what other HSMs have committed.</summary>
    public async ValueTask<Cause?> RefuseValueAsync(QuorumService service, int value, CancellationToken cancel) =>
        (await committer.TryCatchUpAsync(cancel)).Cause ?? RefuseValue(service, value);

    private Cause? RefuseValue(QuorumService service, int value)
    {
        if (service is not (QuorumService.User or QuorumService.Quorum or QuorumService.Cluster or QuorumService.OfAdmins))
        {
            return Refusals.QuorumServiceWrong;
        }

        if (value is < 1 or > MaxValue)
        {
            return Refusals.QuorumServiceValue;
        }

        if (value > 1 && state.Users.All.Count(user => user is { Role: Role.Admin, Approves: true }) < value)
        {
            return Refusals.TooFewApprovers;
        }

        // Changing these values needs the approvals of the service Quorum. So no other service may need more approvals.
        QuorumSettings changed = state.Quorum.With(service, value);
        return Math.Max(changed.User, changed.Cluster) > changed.Quorum ? Refusals.QuorumAboveItsGuard : null;
    }

    /// <summary>Sets how many approvals a service needs; 1: none.</summary>
    public ValueTask<Outcome> SetValueAsync(Mandate mandate, QuorumService service, int value, CancellationToken cancel) =>
        committer.TryAsync(
            mandate,
            view =>
            {
                view.DependOnAll(UserRecord.Prefix);
                return RefuseValue(service, value) is { } refusal ? Proposal.Refuse<Outcome>(refusal) : ProposeSettings(state.Quorum.With(service, value));
            },
            cancel
        );

    /// <summary>Sets the time limits of quorum tokens; null means no change.</summary>
    public ValueTask<Outcome> SetTimeoutsAsync(Mandate mandate, TimeSpan? generated, TimeSpan? approved, CancellationToken cancel) =>
        IsOutOfRange(generated) || IsOutOfRange(approved) || (generated, approved) == (null, null)
            ? ValueTask.FromResult<Outcome>(Refusals.QuorumTimeout)
            : committer.TryAsync(
                mandate,
                _ =>
                    ProposeSettings(
                        state.Quorum with
                        {
                            GeneratedFor = generated ?? state.Quorum.GeneratedFor,
                            ApprovedFor = approved ?? state.Quorum.ApprovedFor,
                        }
                    ),
                cancel
            );

    private static bool IsOutOfRange(TimeSpan? timeout) => timeout is { } given && (given < MinTimeout || given > MaxTimeout);

    private static Proposal<Outcome> ProposeSettings(QuorumSettings settings) =>
        Proposal.Write(Outcome.Ok, Change.Put(QuorumRecord.Path, QuorumRecord.Write(settings)));
}
