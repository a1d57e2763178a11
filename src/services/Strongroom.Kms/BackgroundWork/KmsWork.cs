using Microsoft.Extensions.Logging;
using Strongroom.Files;
using Strongroom.Kms.CustomKeyStores;
using Strongroom.Kms.Databases;
using Strongroom.Kms.Deletion;
using Strongroom.Kms.ImportAndRotation;
using Strongroom.Kms.Kmip;
using Strongroom.Kms.Maintenance;
using Strongroom.Kms.Trail;

namespace Strongroom.Kms.BackgroundWork;

/// <summary>
/// Does the work that is due by the clock: rotations, the expiry of imported material, deletions, and old files of the trail.
/// If some work fails, the records still show that it is due. It is tried again a minute later.
/// </summary>
internal sealed class KmsWork(
    RecordStore records,
    KmsState state,
    KeyChange changes,
    Rotating rotating,
    KeyStoreConnections connections,
    LastUses uses,
    ScheduledDeletions ends,
    KeyTokenRenewal renewal,
    KeyCheck check,
    OwnEvents events,
    PassedTime passed,
    TimeProvider time,
    ILogger log
)
{
    // The maximum number of grants of a deleted key that are deleted in one commit.
    private const int Together = 100;
    private static readonly TimeSpan Every = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan LookForRequest = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan RetryRequest = TimeSpan.FromSeconds(5);

    // A server that shares its records needs an HSM to write them, and the HSMs may have stopped first.
    private static readonly TimeSpan MaxLastWrite = TimeSpan.FromSeconds(3);

    private readonly Lock _starting = new();
    private Task _newestRun = Task.CompletedTask;

    public int Keys => state.Keys.Count();

    /// <inheritdoc cref="KeyTokenRenewal.Trouble"/>
    public string? Trouble => renewal.Trouble;

    public async Task RunAsync(CancellationToken stop)
    {
        await Background.RepeatAsync(Every, time, DoDueAsync, stop);
        using var deadline = new CancellationTokenSource(records.IsShared ? MaxLastWrite : Timeout.InfiniteTimeSpan);
        await TryAsync("last uses", () => uses.WriteAsync(records, deadline.Token));
    }

    public Task AnswerRequestsAsync(CancellationToken stop) => Background.RepeatAfterPauseAsync(LookForRequest, TimeProvider.System, AnswerRequestAsync, stop);

    /// <summary>Runs after all earlier calls have ended. Two runs at once would compress the same file of the trail.</summary>
    public Task DoDueAsync(CancellationToken cancel)
    {
        lock (_starting)
        {
            var earlier = _newestRun;
            return _newestRun = Task.Run(() => DoDueAfterAsync(earlier, cancel), CancellationToken.None);
        }
    }

    private async Task AnswerRequestAsync(CancellationToken cancel)
    {
        if (check.IsAsked)
        {
            await DoDueAsync(cancel);
            await Background
                .PauseAsync(check.IsAsked ? RetryRequest : TimeSpan.Zero, TimeProvider.System, cancel)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task DoDueAfterAsync(Task earlier, CancellationToken cancel)
    {
        await earlier.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        passed.Look();
        var isAsked = check.IsAsked;
        await TryAsync("deletions that the HSMs know of", () => ends.CompareAsync(isAsked, cancel));
        var now = time.GetUtcNow();
        foreach (var key in state.Keys.Select(known => known.Record))
        {
            if (key.DeletionWait is not null)
            {
                await TryAsync(key.Arn, () => EndAsync(key, cancel));
            }
            else if (key.Materials.FirstOrDefault(material => material.ValidTo is { } end && passed.IsOver(end, ImportOperations.MaxValidity)) is { } expired)
            {
                await TryAsync(key.Arn, () => events.RunAsync("DeleteExpiredKeyMaterial", key, () => ExpireAsync(key, expired, cancel)));
            }
            else if (key.NextRotation <= now && KeyStates.Of(key) == KeyState.Enabled && (key.IsPrimary || !key.IsMultiRegion))
            {
                await TryAsync(key.Arn, () => rotating.RotateAsync(key, Guid.NewGuid().ToString(), isOnDemand: false, cancel));
            }
        }

        foreach (
            var due in state.Kmip.Objects.Where(one =>
                !cancel.IsCancellationRequested && one.Deletion is { } end && end <= now && passed.IsOver(end, KmipObject.WaitingPeriod)
            )
        )
        {
            await TryAsync(due.Arn, () => events.RunAsync("DeleteKmipObject", due, () => records.ChangeAsync(set => Delete(set, due), cancel)));
        }

        await TryAsync("new domain key of the HSMs", () => renewal.RunAsync(isAsked, cancel));
        await TryAsync("last uses", () => uses.WriteAsync(records, cancel));
    }

    // Returns null if the object was restored meanwhile.
    private static JsonObject? Delete(ChangeSet set, KmipObject due)
    {
        if (set.KmipObject(due.Id)?.Deletion != due.Deletion)
        {
            return null;
        }

        set.Delete(due.Path);
        return [];
    }

    // Returns the details for the log. Returns null if the material was deleted or imported again meanwhile.
    private async Task<JsonObject?> ExpireAsync(KeyRecord key, Material expired, CancellationToken cancel)
    {
        var isThere = false;
        await changes.ChangeAsync(
            key.Name,
            KeyNeed.None,
            old =>
            {
                isThere = old.Materials.Any(material => material.Id == expired.Id && material.ValidTo == expired.ValidTo);
                return isThere ? old.Without(expired.Id) : old;
            },
            cancel
        );
        return isThere ? new JsonObject { ["keyMaterialId"] = expired.Id } : null;
    }

    private async Task EndAsync(KeyRecord key, CancellationToken cancel)
    {
        if (NeededKeys.IsEndingTooEarly(state, key) && !KeyDeletion.IsOver(key, passed))
        {
            await events.RunAsync("CancelKeyDeletion", key, async () =>
            {
                await ends.CancelAsync(key, cancel);
                return [];
            });
            return;
        }

        await ends.TellAsync(key, cancel);
        if (KeyDeletion.IsOver(key, passed))
        {
            if (key.Store is not null && state.IsAvailable(key))
            {
                await records.RequirePermission(cancel);
                await (await connections.OfAsync(key, cancel)).EndKeyAsync(key, cancel);
            }
            else if (key.IsUnmade && state.Store(new KeyName(key.Region, key.Store!)) is not null)
            {
                // The key was never finished, but may be in the cluster. It is deleted when the key store is connected again.
                return;
            }

            await events.RunAsync("DeleteKey", key, async () => await DeleteAsync(key, cancel) ? [] : null);
            log.KeyDeleted(key.Arn);
        }
    }

    // The key is deleted last. If this process stops before that, the next process finds the key and continues. A multi-Region key can
    // return to this region. Then it must not find its old grants.
    private async Task<bool> DeleteAsync(KeyRecord key, CancellationToken cancel)
    {
        foreach (var some in state.GrantsOf(key.Name).ById.Values.Chunk(Together))
        {
            await records.ChangeAsync(
                set =>
                {
                    foreach (var grant in set.Key(key.Name) is { DeletionWait: not null } ? some : [])
                    {
                        set.Delete(grant.Path);
                    }

                    return true;
                },
                cancel
            );
        }

        return await records.ChangeAsync(
            set =>
            {
                if (set.Key(key.Name) is not { DeletionWait: not null } old || old.Deletion != key.Deletion)
                {
                    return false;
                }

                set.Delete(old.Name.Path);
                set.Delete(LastUse.PathOf(old.Name));
                foreach (var alias in set.State.AliasesOf(old.Name))
                {
                    set.Delete(AliasRecord.PathOf(old.Region, old.Account, alias));
                }

                foreach (
                    var other in old.IsMultiRegion
                        ? KeyChange
                            .RegionsOf(old)
                            .Where(region => region != old.Region)
                            .Select(region => set.Key(old.Name with { Region = region }))
                            .OfType<KeyRecord>()
                        : []
                )
                {
                    set.Put(WithoutRegion(other, old.Region, time.GetUtcNow()));
                }

                return true;
            },
            cancel
        );
    }

    // If a primary has waited for the deletion of its last replica, its own waiting period begins now.
    private static KeyRecord WithoutRegion(KeyRecord key, string region, DateTimeOffset now)
    {
        string[] left = [.. key.ReplicaRegions.Where(name => name != region)];
        return key with
        {
            ReplicaRegions = left,
            Deletion = key is { IsPrimary: true, DeletionWait: { } days } && left.Length == 0 ? now.AddDays(days) : key.Deletion,
        };
    }

    private async Task TryAsync(string subject, Func<Task> work)
    {
        try
        {
            await work();
        }
        catch (Exception failed) when (failed is AwsException or IOException or UnauthorizedAccessException)
        {
            log.WorkFailed(subject, failed.Message);
        }
        catch (OperationCanceledException)
        {
            // The next process does this work.
        }
    }
}
