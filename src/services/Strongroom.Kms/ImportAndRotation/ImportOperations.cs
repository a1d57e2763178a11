using Strongroom.Files;
using Strongroom.Kms.Access;
using Strongroom.Kms.HsmCalls;

namespace Strongroom.Kms.ImportAndRotation;

/// <summary>GetParametersForImport, ImportKeyMaterial and DeleteImportedKeyMaterial. The HSM unwraps keys.</summary>
internal sealed class ImportOperations(KeyAccess access, KeyChange changes, KeyFleet fleet, PassedTime passed, TimeProvider time)
{
    /// <summary>The maximum time until imported key material expires. Material can also be imported without an expiry date.</summary>
    public static readonly TimeSpan MaxValidity = TimeSpan.FromDays(365);

    public async Task<JsonObject> BeginAsync(AwsCall call, CancellationToken cancel)
    {
        var key = RequireImportedKey(call);
        var algorithm = call.Input.Text("WrappingAlgorithm");
        var spec = call.Input.Text("WrappingKeySpec");
        if (!ImportToken.Supports(algorithm) || spec == "SM2")
        {
            throw KmsErrors.Unsupported($"Wrapping algorithm {algorithm} with wrapping key spec {spec} is not supported.");
        }

        var wrapsWithRsaOnly = algorithm.StartsWith("RSAES", StringComparison.Ordinal);
        if (wrapsWithRsaOnly && key.Spec.StartsWith("RSA_", StringComparison.Ordinal))
        {
            throw KmsErrors.Invalid($"Wrapping algorithm {algorithm} can't wrap a private key of spec {key.Spec}: use RSA_AES_KEY_WRAP_SHA_256.");
        }

        if (wrapsWithRsaOnly && (key.Spec, spec) == ("ECC_NIST_P521", "RSA_2048"))
        {
            throw KmsErrors.Invalid(
                $"A private key of spec {key.Spec} is too long for wrapping algorithm {algorithm} with wrapping key spec {spec}: use RSA_3072, RSA_4096 or RSA_AES_KEY_WRAP_SHA_256."
            );
        }

        var parameters = await fleet.BeginImportAsync(call.RequestId, key.Id, spec, cancel);
        return new JsonObject
        {
            ["KeyId"] = key.Arn,
            ["ImportToken"] = Convert.ToBase64String(ImportToken.Write(algorithm, parameters.ImportToken)),
            ["PublicKey"] = Convert.ToBase64String(parameters.PublicKey.Span),
            ["ParametersValidTo"] = parameters.Until,
        };
    }

    public async Task<JsonObject> ImportAsync(AwsCall call, CancellationToken cancel)
    {
        var key = RequireImportedKey(call);
        var validTo = ReadValidTo(call);
        var (algorithm, sealedKey) = ImportToken.Read(call.Input.Blob("ImportToken")!);
        var material = await fleet.FinishImportAsync(call.RequestId, key, sealedKey, algorithm, call.Input.Blob("EncryptedKeyMaterial")!, cancel) with
        {
            ValidTo = validTo,
            Description = call.Input.OptionalText("KeyMaterialDescription"),
        };
        if (call.Input.OptionalText("KeyMaterialId") is { } expectedId && expectedId != material.Id)
        {
            throw WrongMaterial();
        }

        var isNew = call.Input.OptionalText("ImportType") == "NEW_KEY_MATERIAL";
        await changes.ChangeAsync(key.Name, KeyNeed.NotEnding, old => WithMaterial(old, material, isNew), cancel);
        return new JsonObject { ["KeyId"] = key.Arn, ["KeyMaterialId"] = material.Id };
    }

    public async Task<JsonObject> DeleteAsync(AwsCall call, CancellationToken cancel)
    {
        var key = RequireImportedKey(call);
        var id = call.Input.OptionalText("KeyMaterialId") ?? key.Current?.Id;
        if (id is not null && key.Materials.All(material => material.Id != id))
        {
            throw KmsErrors.NotFound($"Key material {id} of key {key.Arn} does not exist.");
        }

        await changes.ChangeAsync(key.Name, KeyNeed.None, old => old.WithoutMaterial(id), cancel);
        return Members.Compact(new JsonObject { ["KeyId"] = key.Arn, ["KeyMaterialId"] = id });
    }

    // Adds imported material to a key. It is a reimport, the key's first material, or material for the next rotation.
    private static KeyRecord WithMaterial(KeyRecord key, Material material, bool isNew)
    {
        if (Array.Find(key.Materials, old => old.Id == material.Id) is { } earlier)
        {
            var reimported = material with
            {
                IsPending = earlier.IsPending,
                Rotated = earlier.Rotated,
                IsOnDemand = earlier.IsOnDemand,
                Description = material.Description ?? earlier.Description,
            };
            return key with { Materials = [.. key.Materials.Select(old => old == earlier ? reimported : old)] };
        }

        if (key.Materials.Length == 0)
        {
            return key with { Materials = [material] };
        }

        if (isNew && key is { IsMultiRegion: true, IsPrimary: false })
        {
            throw KmsErrors.NotPrimary(key.Arn);
        }

        // Only a symmetric key can get more material, which is used from the next rotation on.
        if (!isNew || key.Spec != KeyKinds.Symmetric)
        {
            throw WrongMaterial();
        }

        if (Array.Find(key.Materials, old => old.IsPending) is { } pending)
        {
            throw KmsErrors.InvalidState(
                $"New key material (id: {material.Id}) cannot be imported into KMS key {key.Arn}, because another key material (id: {pending.Id}) is pending rotation."
            );
        }

        var awaitingRotation = material with { IsPending = true };
        return key with { Materials = [.. key.Materials, awaitingRotation] };
    }

    private DateTimeOffset? ReadValidTo(AwsCall call)
    {
        var expires = call.Input.OptionalText("ExpirationModel") is null or "KEY_MATERIAL_EXPIRES";
        if (call.Input["ValidTo"]?.GetValue<double>() is not { } seconds)
        {
            return expires ? throw KmsErrors.Invalid("A validTo date must be set if the ExpirationModel is KEY_MATERIAL_EXPIRES") : null;
        }

        passed.Look(); // The validity period starts now, so record the clocks.
        var now = time.GetUtcNow();
        if (!expires)
        {
            throw KmsErrors.Invalid("A validTo date must not be set if the ExpirationModel is KEY_MATERIAL_DOES_NOT_EXPIRE");
        }

        var isInRange = seconds > now.ToUnixTimeSeconds() && seconds <= (now + MaxValidity).ToUnixTimeSeconds();
        return isInRange
            ? DateTimeOffset.FromUnixTimeMilliseconds((long)(seconds * 1000))
            : throw KmsErrors.Invalid("ValidTo must be in the future, and within 365 days.");
    }

    private KeyRecord RequireImportedKey(AwsCall call)
    {
        var key = access.Require(call).Record;
        return key.Origin == KeyRecord.Imported ? key : throw KmsErrors.WrongOrigin(key.Arn, key.Origin);
    }

    private static AwsException WrongMaterial() =>
        new("IncorrectKeyMaterialException", "The key material in the request is not the key material that was previously imported into this KMS key.");
}
