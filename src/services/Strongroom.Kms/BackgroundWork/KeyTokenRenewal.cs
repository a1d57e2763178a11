using Microsoft.Extensions.Logging;
using Strongroom.Files;
using Strongroom.Kms.Deletion;
using Strongroom.Kms.HsmCalls;
using Strongroom.Kms.Maintenance;
using Strongroom.Store.Sealing;
using Strongroom.Wire;

namespace Strongroom.Kms.BackgroundWork;

/// <summary>
/// After a KMS key was deleted, the HSMs create a new domain key. Then this class has them seal all other keys again under it,
/// and reports that the KMS no longer needs the old one. Now the HSMs can destroy the old domain key, which could still open the deleted key.
/// The report always names the oldest epoch that the records contain. So it goes back if the records were replaced by an older copy.
/// </summary>
internal sealed class KeyTokenRenewal(
    RecordStore records,
    KmsState state,
    KeyFleet fleet,
    MetadataKeyRotation rotation,
    KeyCheck check,
    SetAsideRecords setAside,
    PassedTime passed,
    TimeProvider time,
    ILogger log
)
{
    // The maximum size and number of tokens in one request. Most tokens have 200 bytes; those of large RSA keys have 2,500.
    private const int MaxBatchBytes = 256 << 10;
    private const int MaxBatchTokens = 100;
    private static readonly TimeSpan RetryAfter = TimeSpan.FromHours(1);

    // The epoch and the time of the last attempt to renew all keys. The KMS makes one after each start, to find unusable keys.
    private (ulong Epoch, long When) _lastAttempt;

    // The tokens that the HSMs refused in that attempt. Replaced as a whole, and read by every thread.
    private volatile Refused[] _refused = [];

    private sealed record Refused(KeyRecord Key, byte[] Token, string Cause);

    /// <summary>Describes the keys that the HSMs can't use; null if there are none. Keys that are scheduled for deletion do not count.</summary>
    public string? Trouble => UnusableKeys() is { Length: > 0 } keys ? $"the HSMs can't use {keys.Length} of its keys, which {check.ResultFile} lists" : null;

    /// <summary>Has the HSMs seal all tokens again if that is due, and reports the oldest epoch still in use.</summary>
    /// <param name="isAsked">Whether a command waits for a check of all keys.</param>
    public async Task RunAsync(bool isAsked, CancellationToken cancel)
    {
        var newestEpoch = await fleet.KeepEpochsFromAsync(0, cancel); // 0 only asks for the newest epoch.
        await rotation.DoDueAsync(cancel);

        // Refuse material of older epochs from now on. Then read all material that was written until now.
        records.OldestEpoch = newestEpoch;
        await records.ReadNewestAsync();
        var oldestEpoch = await ReportOldestEpochAsync(newestEpoch, cancel);
        var isRetryDue = (oldestEpoch < newestEpoch || _refused.Length > 0) && time.GetElapsedTime(_lastAttempt.When) >= RetryAfter;
        if (isAsked || newestEpoch != _lastAttempt.Epoch || isRetryDue)
        {
            var refused = new List<Refused>();
            foreach (var keys in SplitIntoBatches(KeysWithTokens()))
            {
                await RenewAsync(keys, refused, cancel);
            }

            _lastAttempt = (newestEpoch, time.GetTimestamp());
            _refused = [.. refused];
            if (oldestEpoch < newestEpoch)
            {
                await ReportOldestEpochAsync(newestEpoch, cancel);
            }

            check.Answer(UnusableKeys(), isAsked);
        }
    }

    // Tells the HSMs the oldest epoch that a record needs, and returns it.
    private async Task<ulong> ReportOldestEpochAsync(ulong newest, CancellationToken cancel)
    {
        var keys = KeysWithTokens().Where(key => !KeyDeletion.IsWaitOver(key, passed));
        var materials = keys.SelectMany(key => key.Materials).Where(material => material.HasToken);
        var oldestOfKeys = materials.Select(material => Sealer.EpochOf(material.Token)).Append(newest).Min();
        var oldest = Math.Min(oldestOfKeys, rotation.OldestNeeded);

        // A key record that was set aside as damaged may be restored, and its epoch is unknown.
        // So skip the report in that case. The HSMs then keep all epochs that the previous report needed.
        if (!setAside.HasKeyRecord(() => state.Deployment.Records))
        {
            await fleet.KeepEpochsFromAsync(oldest, cancel);
        }

        return oldest;
    }

    // Lists "ARN: cause" for each key that still has a refused token and is not scheduled for deletion.
    private string[] UnusableKeys()
    {
        var refusals = _refused.Where(IsStillNeeded).DistinctBy(refusal => refusal.Key.Name);
        return [.. refusals.Select(refusal => $"{refusal.Key.Arn}: {refusal.Cause}")];

        bool IsStillNeeded(Refused refusal) =>
            state.Key(refusal.Key.Name)?.Record is { DeletionWait: null } key
            && Array.Exists(key.Materials, material => material.Token.AsSpan().SequenceEqual(refusal.Token));
    }

    private IEnumerable<KeyRecord> KeysWithTokens() => state.Keys.Select(key => key.Record).Where(HasTokens);

    // A key in a customer's cluster has no token. Its label is stored instead.
    private static bool HasTokens(KeyRecord key) => key.Origin != KeyRecord.InCluster && Array.Exists(key.Materials, material => material.HasToken);

    private static IEnumerable<List<KeyRecord>> SplitIntoBatches(IEnumerable<KeyRecord> keys)
    {
        var batch = new List<KeyRecord>();
        var bytes = 0;
        var tokens = 0;
        foreach (var key in keys)
        {
            var keyBytes = key.Materials.Sum(material => material.Token.Length);
            var keyTokens = key.Materials.Length;
            if (batch.Count > 0 && (bytes + keyBytes > MaxBatchBytes || tokens + keyTokens > MaxBatchTokens))
            {
                yield return batch;
                batch = [];
                bytes = 0;
                tokens = 0;
            }

            batch.Add(key);
            bytes += keyBytes;
            tokens += keyTokens;
        }

        if (batch.Count > 0)
        {
            yield return batch;
        }
    }

    // Asks the HSMs to seal the tokens in the newest epoch, and stores the results. A refused token comes back empty.
    private async Task RenewAsync(List<KeyRecord> keys, List<Refused> refused, CancellationToken cancel)
    {
        var withTokens = keys.SelectMany(key => key.Materials, (key, material) => (Key: key, Material: material)).Where(entry => entry.Material.HasToken);
        var newTokens = new Dictionary<(KeyName, string), byte[]>();
        foreach (var batch in withTokens.Chunk(MaxBatchTokens))
        {
            var replies = await fleet.RenewAsync([.. batch.Select(entry => new WireKeyToken(entry.Key.Id, entry.Material.Token))], cancel);
            foreach (var ((key, material), reply) in batch.Zip(replies))
            {
                if (reply.Token.Span.SequenceEqual(material.Token))
                {
                    continue; // It was already in the newest epoch.
                }

                if (!reply.Token.IsEmpty)
                {
                    newTokens[(key.Name, material.Id)] = reply.Token.ToArray();
                }
                else if (state.Key(key.Name)?.Record is { } current && !KeyDeletion.IsWaitOver(current, passed))
                {
                    refused.Add(new Refused(key, material.Token, reply.Cause));
                    log.NotRenewed(key.Arn, reply.Cause);
                }
            }
        }

        if (newTokens.Count > 0)
        {
            await records.ChangeAsync(PutRenewed, cancel);
        }

        void PutRenewed(ChangeSet set)
        {
            foreach (var key in keys)
            {
                if (set.Key(key.Name) is not { } current)
                {
                    continue;
                }

                var materials = Array.ConvertAll(current.Materials, material => WithRenewedToken(key, material));
                if (!materials.SequenceEqual(current.Materials))
                {
                    set.Put(current with { Materials = materials });
                }
            }
        }

        // Material that was replaced meanwhile is already sealed in the newest epoch.
        Material WithRenewedToken(KeyRecord key, Material material)
        {
            var before = Array.Find(key.Materials, earlier => earlier.Id == material.Id);
            var isUnchanged = before is not null && before.Token.AsSpan().SequenceEqual(material.Token);
            return isUnchanged && newTokens.TryGetValue((key.Name, material.Id), out var token) ? material with { Token = token } : material;
        }
    }
}
