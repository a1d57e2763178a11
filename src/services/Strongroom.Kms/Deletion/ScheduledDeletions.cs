using Strongroom.Files;
using Strongroom.Kms.HsmCalls;

namespace Strongroom.Kms.Deletion;

/// <summary>
/// Ensures that the HSMs know the same about deletions as the records. There can be differences for several reasons: a server was
/// killed before it informed the HSMs, HSMs could not be reached, or a message of another server arrived late.
/// </summary>
internal sealed class ScheduledDeletions(KmsState state, KeyChange changes, KeyFleet fleet, PassedTime passed, TimeProvider time)
{
    private static readonly TimeSpan CompareEvery = TimeSpan.FromHours(1);

    // For each key, the last decision about its deletion that the HSMs have confirmed to this process.
    private readonly Dictionary<KeyName, int> _told = [];
    private long? _compared;

    /// <summary>Informs the HSMs that a key will be deleted. Each call tries this again until the HSMs have confirmed it.</summary>
    public async Task TellAsync(KeyRecord key, CancellationToken cancel)
    {
        if (IsEnding(key) && !(_told.TryGetValue(key.Name, out var told) && told == key.Decisions))
        {
            await fleet.SetEndAsync(Guid.NewGuid().ToString(), key.Id, key.DeletionWait!.Value, key.Decisions, cancel);
            _told[key.Name] = key.Decisions;
        }
    }

    public Task CancelAsync(KeyRecord key, CancellationToken cancel) => KeyDeletion.CancelAsync(key, Guid.NewGuid().ToString(), state, changes, fleet, cancel);

    /// <summary>Compares the HSMs' knowledge with the records once an hour, and corrects it.</summary>
    /// <param name="isAsked">Whether to compare now, even if the hour is not over.</param>
    public async Task CompareAsync(bool isAsked, CancellationToken cancel)
    {
        if ((!isAsked && _compared is { } last && time.GetElapsedTime(last) < CompareEvery) || await fleet.ListEndsAsync(cancel) is not { } known)
        {
            return;
        }

        foreach (var key in state.Keys.Select(one => one.Record).Where(key => key.Store is null))
        {
            var isKnown = known.TryGetValue(key.Id, out var end);
            if (IsEnding(key) == (isKnown && end.IsEnding) || KeyDeletion.IsOver(key, passed))
            {
                continue;
            }

            // This counts as a new decision, but changes nothing else here. Its number is higher than that of the wrong decision, so the HSMs
            // accept it as newer.
            var told = await changes.ChangeAsync(
                key.Name,
                KeyNeed.None,
                old => old.Decisions == key.Decisions ? old with { Decisions = Math.Max(old.Decisions, (int)end.Version) + 1 } : old,
                cancel
            );
            try
            {
                if (IsEnding(told) == IsEnding(key))
                {
                    await fleet.SetEndAsync(Guid.NewGuid().ToString(), key.Id, IsEnding(told) ? told.DeletionWait!.Value : 0, told.Decisions, cancel);
                }
            }
            catch (AwsException ended) when (ended.Code == "KMSInvalidStateException")
            {
                // Older records list a key that the HSMs have deleted. The deletions of the other keys must still be corrected.
            }
        }

        _compared = time.GetTimestamp();
    }

    private bool IsEnding(KeyRecord key) => key is { DeletionWait: not null, IsUnmade: false } && KeyDeletion.IsLast(key, state);
}
