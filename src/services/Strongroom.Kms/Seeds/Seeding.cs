using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Strongroom.Files;
using Strongroom.Kms.Fleet;

namespace Strongroom.Kms.Seeds;

/// <summary>Creates the keys of a seed file. This happens once each time the file is written.</summary>
internal sealed class Seeding(RecordStore records, KmsState state, KeyFleet fleet, TimeProvider time, SeedPlan plan, ILogger log)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan TryAgainAfter = TimeSpan.FromMinutes(1);

    public async Task RunAsync(CancellationToken stop)
    {
        // A file that was seeded before this start is not seeded again, because its aliases and keys may have been changed since.
        var result = SeedPlan.ResultOf(plan.File);
        var writtenAtStart = File.GetLastWriteTimeUtc(plan.File); // read first, because the file may be replaced while the result is read
        var isDone = File.Exists(result) && await File.ReadAllTextAsync(result, stop) == SeedPlan.Done;
        var (done, again) = (isDone ? writtenAtStart : DateTime.MinValue, long.MaxValue);
        await Background.RepeatAsync(Interval, TimeProvider.System, SeedIfDueAsync, stop);

        async Task SeedIfDueAsync(CancellationToken cancel)
        {
            var written = File.GetLastWriteTimeUtc(plan.File);
            if ((written != done || Environment.TickCount64 >= again) && File.Exists(plan.File))
            {
                done = written;
                again = await SeedAsync(cancel) ? long.MaxValue : Environment.TickCount64 + (long)TryAgainAfter.TotalMilliseconds;
            }
        }
    }

    private async Task<bool> SeedAsync(CancellationToken cancel)
    {
        var (result, place) = (SeedPlan.Done, "");
        try
        {
            foreach (var key in SeedFile.Parse(await File.ReadAllTextAsync(plan.File, cancel)).Keys)
            {
                place = $"key '{key.Id}': ";
                await SeedAsync(key, cancel);
            }
        }
        catch (Exception failed) when (failed is AwsException or FormatException or IOException or CryptographicException)
        {
            result = place + failed.Message;
            log.WorkFailed(plan.File, result);
        }

        DurableFile.Replace(SeedPlan.ResultOf(plan.File), System.Text.Encoding.UTF8.GetBytes(result), UnixFileMode.UserRead | UnixFileMode.UserWrite);
        return result == SeedPlan.Done;
    }

    private async Task SeedAsync(SeedKey seed, CancellationToken cancel)
    {
        var now = time.GetUtcNow();
        var (key, request) = (seed.ToRecord(plan, now), Guid.NewGuid().ToString());
        var isNew = state.Key(key.Name) is null;
        if (isNew && await fleet.KnowsEndAsync(key.Id, cancel))
        {
            throw KmsErrors.Invalid("This id belonged to a deleted key. Use another id, or a new deployment.");
        }

        List<Material> materials = [];
        foreach (var material in seed.Read())
        {
            materials.Add(await fleet.SeedAsync(request, key, material, cancel));
        }

        var given = materials.ConvertAll(material => material.Id);
        if (isNew && materials is [] && key.Origin == KeyRecord.FromKms)
        {
            materials.Add(await fleet.MakeAsync(request, key.Id, key.Spec, key.Usage, cancel));
        }

        key = key with
        {
            Materials = [.. materials.Where((one, at) => given.LastIndexOf(one.Id) <= at).Select((one, at) => one with { Rotated = at > 0 ? now : null })],
        };
        await records.ChangeInTurnAsync(key.Id, Put, cancel);

        bool Put(ChangeSet set)
        {
            if (set.Key(key.Name) is not { } old)
            {
                set.Put(isNew ? key : throw KmsErrors.Invalid("This key has just been deleted."));
            }
            else if ((old.Account, old.Spec, old.Usage) != (key.Account, key.Spec, key.Usage) || given.Except(old.Materials.Select(one => one.Id)).Any())
            {
                throw KmsErrors.Invalid("The KMS has this id with another account, spec, usage or material. Use another id, or a new deployment.");
            }

            foreach (var alias in (seed.Aliases ?? []).Distinct().Where(alias => set.Alias(key.Region, key.Account, alias)?.Key != key.Id))
            {
                set.Put(new AliasRecord(key.Account, key.Region, alias, key.Id, now, now));
            }

            return true;
        }
    }
}
