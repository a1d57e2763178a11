using Microsoft.Extensions.Logging;
using Strongroom.Files;
using Strongroom.Kms.Fleet;
using Strongroom.Kms.Keys;
using Strongroom.Kms.Records;
using Strongroom.Wire;

namespace Strongroom.Kms.Work;

/// <summary>
/// After a KMS key was deleted, the HSMs begin a new epoch with a new epoch key. Then this class has them seal all other keys again with the new epoch
/// key, and reports that the KMS no longer needs the old epoch. Now the HSMs can destroy the old epoch key, which could still open the deleted key.
/// </summary>
internal sealed class KeyTokenRenewal(RecordStore records, KmsState state, KeyFleet fleet, PassedTime passed, TimeProvider time, ILogger log)
{
    // The maximum size and number of tokens in one request. Most tokens have 200 bytes; those of large RSA keys have 2,500.
    private const int Together = 256 << 10,
        TokensTogether = 100;
    private static readonly TimeSpan TryAgain = TimeSpan.FromHours(1);

    // The newest epoch for which all keys were renewed. The KMS asks the HSMs again after each start. This is cheap, because they return
    // tokens that are new enough without changes.
    private ulong _done;

    // The epoch for which some keys could not be renewed, and the time of that attempt.
    private (ulong Epoch, long When) _failed;

    public async Task RunAsync(CancellationToken cancel)
    {
        var epoch = await fleet.KeepFromAsync(0, cancel).ConfigureAwait(false);
        if (epoch == _done || (epoch == _failed.Epoch && time.GetElapsedTime(_failed.When) < TryAgain))
        {
            return;
        }

        // From now on, no older material is written. After this reading, the state includes all material that was written before.
        records.OldestEpoch = epoch;
        await records.LookAsync().ConfigureAwait(false);
        var failed = 0;
        foreach (var keys in Portions(state.Keys.Select(known => known.Record).Where(HasTokens)))
        {
            failed += await RenewAsync(keys, cancel).ConfigureAwait(false);
        }

        if (failed > 0)
        {
            _failed = (epoch, time.GetTimestamp());
            return;
        }

        await fleet.KeepFromAsync(epoch, cancel).ConfigureAwait(false);
        _done = epoch;
    }

    // A key in a customer's cluster has no token. Its label is stored instead.
    private static bool HasTokens(KeyRecord key) => key.Origin != KeyRecord.InCluster && key.Materials.Any(material => material.IsThere);

    private static IEnumerable<List<KeyRecord>> Portions(IEnumerable<KeyRecord> keys)
    {
        var portion = new List<KeyRecord>();
        var (bytes, tokens) = (0, 0);
        foreach (var key in keys)
        {
            var (more, count) = (key.Materials.Sum(material => material.Token.Length), key.Materials.Length);
            if (portion.Count > 0 && (bytes + more > Together || tokens + count > TokensTogether))
            {
                yield return portion;
                (portion, bytes, tokens) = ([], 0, 0);
            }

            portion.Add(key);
            (bytes, tokens) = (bytes + more, tokens + count);
        }

        if (portion.Count > 0)
        {
            yield return portion;
        }
    }

    // Returns the number of tokens that could not be renewed.
    private async Task<int> RenewAsync(List<KeyRecord> keys, CancellationToken cancel)
    {
        (KeyRecord Key, Material Material)[] old =
        [
            .. keys.SelectMany(key => key.Materials.Where(material => material.IsThere).Select(material => (key, material))),
        ];
        var renewed = new Dictionary<(KeyName, string), byte[]>();
        var failed = 0;
        foreach (var some in old.Chunk(TokensTogether))
        {
            var tokens = await fleet.RenewAsync([.. some.Select(one => new WireKeyToken(one.Key.Id, one.Material.Token))], cancel).ConfigureAwait(false);
            foreach (var ((key, material), token) in some.Zip(tokens))
            {
                if (!token.Token.IsEmpty)
                {
                    renewed[(key.Name, material.Id)] = token.Token.ToArray();
                }
                else if (state.Key(key.Name)?.Record is { } now && !KeyDeletion.IsOver(now, passed))
                {
                    failed++;
                    log.NotRenewed(key.Arn, token.Cause);
                }
            }
        }

        await records
            .ChangeAsync(
                set =>
                {
                    foreach (var key in keys)
                    {
                        if (
                            set.Key(key.Name) is { } now
                            && Array.ConvertAll(now.Materials, material => Renewed(key, material)) is var materials
                            && !materials.SequenceEqual(now.Materials)
                        )
                        {
                            set.Put(now with { Materials = materials });
                        }
                    }

                    return true;
                },
                cancel
            )
            .ConfigureAwait(false);
        return failed;

        // Material that was replaced meanwhile is already sealed in the newest epoch.
        Material Renewed(KeyRecord key, Material material) =>
            renewed.TryGetValue((key.Name, material.Id), out var token)
            && !token.AsSpan().SequenceEqual(material.Token)
            && Array.Find(key.Materials, before => before.Id == material.Id) is { } before
            && before.Token.AsSpan().SequenceEqual(material.Token)
                ? material with
                {
                    Token = token,
                }
                : material;
    }
}
