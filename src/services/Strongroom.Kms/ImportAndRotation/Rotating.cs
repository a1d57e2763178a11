using Strongroom.Kms.HsmCalls;
using Strongroom.Kms.Trail;

namespace Strongroom.Kms.ImportAndRotation;

/// <summary>Gives a key new material, on request or by schedule.</summary>
internal sealed class Rotating(KeyChange changes, KeyFleet fleet, OwnEvents events, TimeProvider time)
{
    /// <summary>Rotates a key to new material from the HSMs, or an imported key to its pending material.</summary>
    public async Task RotateAsync(KeyRecord key, string request, bool isOnDemand, CancellationToken cancel)
    {
        try
        {
            await events.RunAsync("RotateKey", key, () => ReplaceMaterialAsync(key, request, isOnDemand, cancel));
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException)
        {
            throw KmsErrors.Internal($"the trail can't be written: {failed.Message}");
        }
    }

    // Returns the details for the log, or null if the key has not changed.
    private async Task<JsonObject?> ReplaceMaterialAsync(KeyRecord key, string request, bool isOnDemand, CancellationToken cancel)
    {
        JsonObject? details = null;
        var generated = key.Origin == KeyRecord.FromKms ? await fleet.GenerateMaterialAsync(request, key.Id, key.Spec, key.Usage, cancel) : null;
        var now = time.GetUtcNow();
        await changes.ChangeAsync(key.Name, KeyNeed.Usable, Rotate, cancel);
        return details;

        KeyRecord Rotate(KeyRecord old)
        {
            details = null; // This function can run several times.

            // Another server may already have done this scheduled rotation.
            if (!isOnDemand && old.NextRotation != key.NextRotation)
            {
                return old;
            }

            // An imported key rotates to the material that was imported for this purpose.
            var next = generated ?? Array.Find(old.Materials, material => material.IsPending) ?? throw KmsErrors.NothingToRotateTo(old.Arn);
            next = next with { IsPending = false, Rotated = now, IsOnDemand = isOnDemand };
            details = new JsonObject
            {
                ["rotationType"] = isOnDemand ? "ON_DEMAND" : "AUTOMATIC",
                ["keyOrigin"] = old.Origin,
                ["previousKeyMaterialId"] = old.Current?.Id,
                ["currentKeyMaterialId"] = next.Id,
            };
            return old with
            {
                Materials = [.. old.Materials.Where(material => !material.IsPending), next],
                NextRotation = !isOnDemand && old.RotationDays is { } days ? now.AddDays(days) : old.NextRotation,
            };
        }
    }
}
