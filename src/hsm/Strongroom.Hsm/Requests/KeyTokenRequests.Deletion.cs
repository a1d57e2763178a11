using System.Buffers;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.KmsState;
using Strongroom.Hsm.Sessions;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Requests;

// Scheduling and cancelling the deletion of KMS keys.
public sealed partial class KeyTokenRequests
{
    private const int MinWait = 7;
    private const int MaxWait = 30;

    /// <summary>
    /// Schedules or cancels the deletion of a key. While it is scheduled, the key's tokens are refused; after the given days they are
    /// refused permanently. If several messages arrive in any order, the one with the highest version takes effect.
    /// </summary>
    /// <param name="caller">A KMS server.</param>
    /// <param name="days">The waiting period in days; 0 cancels the deletion.</param>
    /// <param name="version">Version of the message; null for the functions ScheduleKeyEnd and CancelKeyEnd, which have none.</param>
    public async ValueTask<Outcome> SetDeletionAsync(CallingInstance caller, KmsCall call, int days, ulong? version, CancellationToken cancel)
    {
        bool isValidWait = days is 0 or (>= MinWait and <= MaxWait);
        Outcome done = isValidWait ? _ring.AdmitKmsServer(caller) : Refusals.KmsWait;
        if (done.IsOk)
        {
            done = await _committer.TryAsync(view => ProposeDeletion(view, call.Key, days, version), cancel);
        }

        _journal.LogManagement(caller, days == 0 ? Events.CancelKeyEnd : Events.ScheduleKeyEnd, call.ToString(), done.Rv);
        return done;
    }

    /// <summary>Schedules the deletion of a key without a version. A second call changes nothing.</summary>
    /// <returns>When the key is deleted.</returns>
    public async ValueTask<Outcome<DateTimeOffset>> ScheduleDeletionAsync(CallingInstance caller, KmsCall call, int days, CancellationToken cancel)
    {
        // SetDeletionAsync takes 0 days as a cancellation. Pass -1 instead, which it refuses and logs as invalid.
        Outcome done = await SetDeletionAsync(caller, call, days == 0 ? -1 : days, version: null, cancel);
        return done.IsOk ? _ring.FindDeletionTime(call.Key) ?? _clock.Wall : done.Cause;
    }

    /// <summary>Cancels the deletion of a key without a version.</summary>
    public ValueTask<Outcome> CancelDeletionAsync(CallingInstance caller, KmsCall call, CancellationToken cancel) =>
        SetDeletionAsync(caller, call, days: 0, version: null, cancel);

    /// <summary>Returns the newest message about each key whose deletion was requested, ordered by key id.</summary>
    /// <param name="caller">A KMS server.</param>
    /// <param name="after">The last key of the previous page.</param>
    public Outcome<IReadOnlyList<(string Key, bool IsEnding, ulong Version)>> ListDeletions(CallingInstance caller, string after, int most)
    {
        Outcome permitted = _ring.AdmitKmsServer(caller);
        if (!permitted.IsOk)
        {
            return permitted.Cause;
        }

        var later = _state.Kms.Deletions.Values.Where(deletion => string.CompareOrdinal(deletion.Key, after) > 0);
        var page = later.OrderBy(deletion => deletion.Key, StringComparer.Ordinal).Take(most);
        return page.Select(deletion => (deletion.Key, !deletion.IsCancelled, deletion.Version)).ToArray();
    }

    // Schedules a deletion, or cancels it if days is 0. A repeated or outdated message succeeds without a change.
    private Proposal<Outcome> ProposeDeletion(ISealedView view, KmsKeyId key, int days, ulong? version)
    {
        string path = KmsRecords.PathOfDeletion(key.ToString());
        ScheduledDeletion? scheduled = view.Version(path) is null ? null : _state.Kms.Deletions.GetValueOrDefault(key.ToString());
        bool cancels = days == 0;
        bool isScheduled = scheduled is { IsCancelled: false };
        bool changesNothing = cancels ? !isScheduled : isScheduled;
        bool isOutdated = scheduled is not null && version <= scheduled.Version;
        bool isKnownOrOutdated = version is null ? changesNothing : isOutdated;
        if (isKnownOrOutdated)
        {
            return Proposal.Refuse(Outcome.Ok);
        }

        if (isScheduled && _ring.IsDeleted(key)) // the waiting period is over, so it is too late to cancel
        {
            return Proposal.Refuse<Outcome>(cancels ? Refusals.KmsKeyEnded : Outcome.Ok);
        }

        DateTimeOffset end = _ring.DeletionTimeAfter(TimeSpan.FromDays(days));
        var deletion = new ScheduledDeletion(key.ToString(), end, version ?? scheduled?.Version ?? 0, cancels);
        return Proposal.Write(Outcome.Ok, Change.Put(path, KmsRecords.Write(deletion)));
    }
}
