using Strongroom.Kms.Access;

namespace Strongroom.Kms.ImportAndRotation;

/// <summary>Rotates symmetric keys; multi-Region keys at their primary. Old material still decrypts.</summary>
internal sealed class RotationOperations(KmsState state, KeyAccess access, KeyChange changes, Rotating rotating, TimeProvider time)
{
    private const int DefaultDays = 365;
    private const int MaxOnDemand = 25;
    private static readonly TimeSpan MinTimeToScheduled = TimeSpan.FromMinutes(20);

    public Task<JsonObject> EnableAsync(AwsCall call, CancellationToken cancel)
    {
        var days = call.Input.Number("RotationPeriodInDays"); // AWS's model in Aws/ApiModels limits the range.
        return ChangeAsync(call, key => WithPeriod(key, days ?? key.RotationDays ?? DefaultDays), cancel);

        KeyRecord WithPeriod(KeyRecord key, int period) =>
            period == key.RotationDays ? key : key with { RotationDays = period, NextRotation = time.GetUtcNow().AddDays(period) };
    }

    public Task<JsonObject> DisableAsync(AwsCall call, CancellationToken cancel) =>
        ChangeAsync(call, key => key with { RotationDays = null, NextRotation = null }, cancel);

    public Task<JsonObject> GetStatusAsync(AwsCall call, CancellationToken cancel)
    {
        // Keys that can't rotate have a status too, because Terraform asks for it after it has created any key.
        var key = access.Require(call).Record;
        if (key.Store is not null)
        {
            throw KmsErrors.WrongOrigin(key.Arn, key.Origin);
        }

        var answer = new JsonObject
        {
            ["KeyId"] = key.Arn,
            ["KeyRotationEnabled"] = key.RotationDays is not null && key.DeletionWait is null,
            ["RotationPeriodInDays"] = key.RotationDays,
            ["NextRotationDate"] = key.NextRotation is { } next ? Members.Seconds(next) : null,
        };
        return Task.FromResult(Members.Compact(answer));
    }

    public async Task<JsonObject> RotateAsync(AwsCall call, CancellationToken cancel)
    {
        var key = RequireRotatable(call, allowsImported: true);
        if (key.Materials.Count(material => material.IsOnDemand) >= MaxOnDemand)
        {
            throw KmsErrors.LimitExceeded(
                $"The on-demand rotations limit has been reached for the given keyId. No more on-demand rotations can be performed for this key: {key.Arn}"
            );
        }

        var pending = Array.Find(key.Materials, material => material.IsPending);
        if (key.Origin == KeyRecord.Imported && (pending is null || !IsInAllRegions(key, pending)))
        {
            throw KmsErrors.NothingToRotateTo(key.Arn);
        }

        if (key.NextRotation - time.GetUtcNow() < MinTimeToScheduled)
        {
            throw new AwsException("ConflictException", $"An automatic rotation of {key.Arn} begins within {MinTimeToScheduled.TotalMinutes:0} minutes.");
        }

        await rotating.RotateAsync(key, call.RequestId, isOnDemand: true, cancel);
        return new JsonObject { ["KeyId"] = key.Arn };
    }

    public Task<JsonObject> ListAsync(AwsCall call, CancellationToken cancel)
    {
        var key = RequireRotatable(call, allowsImported: true);
        var includesAll = call.Input.OptionalText("IncludeKeyMaterial") == "ALL_KEY_MATERIAL";
        IEnumerable<(int Index, Material Material)> numbered = key.Materials.Index();
        var shown = numbered.Where(entry => includesAll || entry.Material.Rotated is not null);
        var page = Paging.CreatePage(call, "Rotations", defaultLimit: 100, shown, entry => $"{entry.Index:D4}", entry => DescribeMaterial(key, entry.Material));
        return Task.FromResult(page);
    }

    // A multi-Region key can rotate only when each of its regions has the new material.
    private bool IsInAllRegions(KeyRecord key, Material material)
    {
        var regions = key.IsMultiRegion ? KeyChange.RegionsOf(key) : [];
        var copies = regions.Select(region => state.Key(key.Name with { Region = region })).OfType<KnownKey>();
        return copies.All(HasMaterial);

        bool HasMaterial(KnownKey copy) => copy.Record.Materials.Any(other => other.Id == material.Id && other.HasToken);
    }

    // The origin is checked before the state. So an imported key without material gets the error about its origin.
    private async Task<JsonObject> ChangeAsync(AwsCall call, Func<KeyRecord, KeyRecord> change, CancellationToken cancel)
    {
        await changes.ChangeAsync(RequireRotatable(call, allowsImported: false).Name, KeyNeed.Usable, change, cancel);
        return [];
    }

    private JsonObject DescribeMaterial(KeyRecord key, Material material)
    {
        var isImported = key.Origin == KeyRecord.Imported;
        var importState = material.HasToken ? "IMPORTED" : "PENDING_IMPORT";
        var expiration = material.ValidTo is null ? "KEY_MATERIAL_DOES_NOT_EXPIRE" : "KEY_MATERIAL_EXPIRES";
        var rotationType = material.IsOnDemand ? "ON_DEMAND" : "AUTOMATIC";
        var shown = new JsonObject
        {
            ["KeyId"] = key.Arn,
            ["KeyMaterialId"] = material.Id,
            ["KeyMaterialDescription"] = material.Description,
            ["ImportState"] = isImported ? importState : null,
            ["KeyMaterialState"] = StateOf(key, material),
            ["ExpirationModel"] = isImported ? expiration : null,
            ["ValidTo"] = material.ValidTo is { } end ? Members.Seconds(end) : null,
            ["RotationDate"] = material.Rotated is { } rotated ? Members.Seconds(rotated) : null,
            ["RotationType"] = material.Rotated is null ? null : rotationType,
        };
        return Members.Compact(shown);
    }

    private string StateOf(KeyRecord key, Material material)
    {
        if (material.IsPending)
        {
            return IsInAllRegions(key, material) ? "PENDING_ROTATION" : "PENDING_MULTI_REGION_IMPORT_AND_ROTATION";
        }

        return material == key.Current ? "CURRENT" : "NON_CURRENT";
    }

    private KeyRecord RequireRotatable(AwsCall call, bool allowsImported)
    {
        var key = access.Require(call).Record;
        if (key.Spec != KeyKinds.Symmetric)
        {
            throw KmsErrors.Unsupported(message: "");
        }

        var hasAllowedOrigin = key.Origin == KeyRecord.FromKms || (allowsImported && key.Origin == KeyRecord.Imported);
        if (!hasAllowedOrigin)
        {
            throw KmsErrors.WrongOrigin(key.Arn, key.Origin);
        }

        var changesKey = call.Operation != "ListKeyRotations";
        if (changesKey && key.Service is not null)
        {
            throw KmsErrors.ManagedByService(key.Arn);
        }

        if (changesKey && key is { IsMultiRegion: true, IsPrimary: false })
        {
            throw KmsErrors.NotPrimary(key.Arn);
        }

        return key;
    }
}
