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
    private const int Together = 256 << 10;
    private const int TokensTogether = 100;
    private static readonly TimeSpan TryAgain = TimeSpan.FromHours(1);

    // The epoch and the time of the last attempt to renew all keys. The KMS makes one after each start, to find unusable keys.
    private (ulong Epoch, long When) _tried;

    // The tokens that the HSMs refused in that attempt. Replaced as a whole, and read by every thread.
    private volatile Refused[] _refused = [];

    private sealed record Refused(KeyRecord Key, byte[] Token, string Cause);

    /// <summary>Describes the keys that the HSMs can't use; null if there are none. Keys that are scheduled for deletion do not count.</summary>
    public string? Trouble => Unusable() is { Length: > 0 } keys ? $"the HSMs can't use {keys.Length} of its keys, which {check.ResultFile} lists" : null;

    /// <param name="isAsked">Whether a command waits for a check of all keys.</param>
    public async Task RunAsync(bool isAsked, CancellationToken cancel)
    {
        var epoch = await fleet.KeepFromAsync(0, cancel);
        if (epoch == 0)
        {
            check.Answer([], isAsked);
            return;
        }

        await rotation.DoDueAsync(cancel);

        // From now on, no older material is written. After this reading, the state includes all material that was written before.
        records.OldestEpoch = epoch;
        await records.LookAsync();
        var oldest = await ReportAsync(epoch, cancel);
        if (isAsked || epoch != _tried.Epoch || ((oldest < epoch || _refused.Length > 0) && time.GetElapsedTime(_tried.When) >= TryAgain))
        {
            var refused = new List<Refused>();
            foreach (var keys in Portions(state.Keys.Select(known => known.Record).Where(HasTokens)))
            {
                await RenewAsync(keys, refused, cancel);
            }

            _tried = (epoch, time.GetTimestamp());
            _refused = [.. refused];
            await ReportAsync(epoch, cancel);
            check.Answer(Unusable(), isAsked);
        }
    }

    // Tells the HSMs the oldest epoch that a record needs, and returns it.
    private async Task<ulong> ReportAsync(ulong newest, CancellationToken cancel)
    {
        var oldest = state
            .Keys.Select(known => known.Record)
            .Where(key => HasTokens(key) && !KeyDeletion.IsOver(key, passed))
            .SelectMany(key => key.Materials.Where(material => material.IsThere))
            .Select(material => Sealer.EpochOf(material.Token))
            .Append(newest)
            .Append(rotation.OldestNeeded)
            .Min();

        // A key that was set aside may be restored, and its epoch is unknown. Without a new report, the HSMs keep what the last one needed.
        if (!setAside.HasKey(() => state.Deployment.Records))
        {
            await fleet.KeepFromAsync(oldest, cancel);
        }

        return oldest;
    }

    private string[] Unusable() =>
        [
            .. _refused
                .Where(one =>
                    state.Key(one.Key.Name)?.Record is { DeletionWait: null } now
                    && Array.Exists(now.Materials, material => material.Token.AsSpan().SequenceEqual(one.Token))
                )
                .DistinctBy(one => one.Key.Name)
                .Select(one => $"{one.Key.Arn}: {one.Cause}"),
        ];

    // A key in a customer's cluster has no token. Its label is stored instead.
    private static bool HasTokens(KeyRecord key) => key.Origin != KeyRecord.InCluster && key.Materials.Any(material => material.IsThere);

    private static IEnumerable<List<KeyRecord>> Portions(IEnumerable<KeyRecord> keys)
    {
        var portion = new List<KeyRecord>();
        var bytes = 0;
        var tokens = 0;
        foreach (var key in keys)
        {
            var more = key.Materials.Sum(material => material.Token.Length);
            var count = key.Materials.Length;
            if (portion.Count > 0 && (bytes + more > Together || tokens + count > TokensTogether))
            {
                yield return portion;
                portion = [];
                bytes = 0;
                tokens = 0;
            }

            portion.Add(key);
            bytes += more;
            tokens += count;
        }

        if (portion.Count > 0)
        {
            yield return portion;
        }
    }

    private async Task RenewAsync(List<KeyRecord> keys, List<Refused> refused, CancellationToken cancel)
    {
        (KeyRecord Key, Material Material)[] old =
        [
            .. keys.SelectMany(key => key.Materials.Where(material => material.IsThere).Select(material => (key, material))),
        ];
        var renewed = new Dictionary<(KeyName, string), byte[]>();
        foreach (var some in old.Chunk(TokensTogether))
        {
            var tokens = await fleet.RenewAsync([.. some.Select(one => new WireKeyToken(one.Key.Id, one.Material.Token))], cancel);
            foreach (var ((key, material), token) in some.Zip(tokens))
            {
                if (token.Token.Span.SequenceEqual(material.Token))
                {
                    continue;
                }

                if (!token.Token.IsEmpty)
                {
                    renewed[(key.Name, material.Id)] = token.Token.ToArray();
                }
                else if (state.Key(key.Name)?.Record is { } now && !KeyDeletion.IsOver(now, passed))
                {
                    refused.Add(new(key, material.Token, token.Cause));
                    log.NotRenewed(key.Arn, token.Cause);
                }
            }
        }

        if (renewed.Count == 0)
        {
            return;
        }

        await records.ChangeAsync(
            set =>
            {
                foreach (var key in keys)
                {
                    if (set.Key(key.Name) is not { } now)
                    {
                        continue;
                    }

                    var materials = Array.ConvertAll(now.Materials, material => Renewed(key, material));
                    if (!materials.SequenceEqual(now.Materials))
                    {
                        set.Put(now with { Materials = materials });
                    }
                }

                return true;
            },
            cancel
        );

        // Material that was replaced meanwhile is already sealed in the newest epoch.
        Material Renewed(KeyRecord key, Material material) =>
            renewed.TryGetValue((key.Name, material.Id), out var token)
            && Array.Find(key.Materials, before => before.Id == material.Id) is { } before
            && before.Token.AsSpan().SequenceEqual(material.Token)
                ? material with
                {
                    Token = token,
                }
                : material;
    }
}
