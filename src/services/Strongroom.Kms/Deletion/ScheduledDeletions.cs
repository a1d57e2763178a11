using Strongroom.Files;
using Strongroom.Kms.HsmCalls;

namespace Strongroom.Kms.Deletion;

/// <summary>
/// Keeps the HSMs' deletions equal to the records. They can differ if a server was killed before it informed the HSMs,
/// if the HSMs could not be reached, or if another server's message arrived late.
/// </summary>
internal sealed class ScheduledDeletions(KmsState state, KeyChange changes, KeyFleet fleet, PassedTime passed, TimeProvider time)
{
    private static readonly TimeSpan CompareEvery = TimeSpan.FromHours(1);

    // For each key, the last decision about its deletion that the HSMs have confirmed to this process.
    private readonly Dictionary<KeyName, int> _confirmed = [];
    private long? _lastComparison;

    /// <summary>Informs the HSMs that a key will be deleted, unless they have already confirmed it.</summary>
    public async Task InformHsmsAsync(KeyRecord key, CancellationToken cancel)
    {
        var isConfirmed = _confirmed.TryGetValue(key.Name, out var decision) && decision == key.Decisions;
        if (MustHsmsDelete(key) && !isConfirmed)
        {
            await fleet.SetDeletionAsync(Guid.NewGuid().ToString(), key.Id, key.DeletionWait!.Value, key.Decisions, cancel);
            _confirmed[key.Name] = key.Decisions;
        }
    }

    public Task CancelAsync(KeyRecord key, CancellationToken cancel) => KeyDeletion.CancelAsync(key, Guid.NewGuid().ToString(), state, changes, fleet, cancel);

    /// <summary>Once an hour, checks that the HSMs know each key's deletion state, and corrects them if not.</summary>
    /// <param name="isAsked">Whether to compare now, even if the hour is not over.</param>
    public async Task CompareAsync(bool isAsked, CancellationToken cancel)
    {
        var isDue = isAsked || _lastComparison is not { } last || time.GetElapsedTime(last) >= CompareEvery;
        if (!isDue)
        {
            return;
        }

        var endsInHsms = await fleet.ListDeletionsAsync(cancel);
        foreach (var key in state.Keys.Select(entry => entry.Record).Where(key => key.Store is null))
        {
            var isEndingInHsms = endsInHsms.TryGetValue(key.Id, out var end) && end.IsEnding;
            if (MustHsmsDelete(key) == isEndingInHsms || KeyDeletion.IsWaitOver(key, passed))
            {
                continue;
            }

            // Each decision to schedule or cancel a deletion has a number, and the HSMs accept only a higher one.
            // So raise the number above theirs, unless the record has a newer decision, and send the state again.
            KeyRecord Renumber(KeyRecord old) => old.Decisions == key.Decisions ? old with { Decisions = Math.Max(old.Decisions, (int)end.Version) + 1 } : old;
            var renumbered = await changes.ChangeAsync(key.Name, KeyNeed.None, Renumber, cancel);
            try
            {
                if (MustHsmsDelete(renumbered) == MustHsmsDelete(key)) // Otherwise, somebody has just made a newer decision.
                {
                    var wait = MustHsmsDelete(renumbered) ? renumbered.DeletionWait!.Value : 0; // 0 cancels the deletion.
                    await fleet.SetDeletionAsync(Guid.NewGuid().ToString(), key.Id, wait, renumbered.Decisions, cancel);
                }
            }
            catch (AwsException ended) when (ended.Code == "KMSInvalidStateException")
            {
                // The HSMs have already deleted this key, so the records are outdated. Continue with the other keys.
            }
        }

        _lastComparison = time.GetTimestamp();
    }

    // Whether the HSMs must count down to this key's deletion. They do so only for a key's last region.
    private bool MustHsmsDelete(KeyRecord key) => key is { DeletionWait: not null, IsBeingCreated: false } && KeyDeletion.IsLastRegion(key, state);
}
