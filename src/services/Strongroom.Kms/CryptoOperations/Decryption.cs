using Strongroom.Kms.Access;
using Strongroom.Kms.HsmCalls;

namespace Strongroom.Kms.CryptoOperations;

/// <summary>A ciphertext and the key that decrypts it. Decrypt and ReEncrypt begin with this.</summary>
/// <param name="Material">The key's material; null for an asymmetric key.</param>
/// <param name="Algorithm">The algorithm with which the data was encrypted. Empty if the caller only checks its permissions. Then nothing is decrypted.</param>
internal sealed record Decryption(KnownKey Key, Material? Material, string Algorithm, EncryptionContext Context, byte[] Ciphertext)
{
    private const string UnknownKeyMessage =
        "The ciphertext refers to a customer master key that does not exist, does not exist in this region, or you are not allowed to access.";

    /// <summary>The materials to try if <see cref="Material"/> does not decrypt the ciphertext.</summary>
    private Material[] OtherMaterials { get; init; } = [];

    /// <summary>Decrypts with each possible material until one fits. Returns that material too.</summary>
    public async Task<(ReadOnlyMemory<byte> Result, Material? Material)> TryEachMaterialAsync(Func<Decryption, Task<ReadOnlyMemory<byte>>> decrypt)
    {
        var attempt = this;
        while (true)
        {
            try
            {
                return (await decrypt(attempt), attempt.Material);
            }
            catch (AwsException refused) when (attempt.OtherMaterials.Length > 0 && refused.Code == KmsErrors.InvalidCiphertext.Code)
            {
                attempt = attempt with { Material = attempt.OtherMaterials[0], OtherMaterials = attempt.OtherMaterials[1..] };
            }
        }
    }

    public KeyFleet.Sealed ToSealedKey(AwsCall call) => new(call, Key.Record, Material ?? Key.Record.Current!);

    /// <summary>Returns the key with which a request decrypts, for conditions that compare keys; null if the key can't be found.</summary>
    /// <param name="prefix">The prefix of the request's field names: "" for Decrypt, "Source" for ReEncrypt.</param>
    public static KnownKey? FindKey(KeyAccess access, KmsState state, AwsCall call, string prefix)
    {
        if (call.Input.OptionalText($"{prefix}KeyId") is { } keyId)
        {
            return access.Find(call, keyId);
        }

        var name = call.Input.Blob("CiphertextBlob") is { } ciphertext ? CiphertextName.Read(ciphertext) : null;
        return name is null ? null : state.Key(new KeyName(call.Region, name.Key));
    }

    /// <summary>Finds the key and checks that the caller can decrypt with it.</summary>
    /// <param name="operation">Decrypt or ReEncryptFrom.</param>
    /// <param name="prefix">The prefix of the request's field names: "" for Decrypt, "Source" for ReEncrypt.</param>
    public static Decryption Authorise(KeyAccess access, KmsState state, AwsCall call, string operation, string prefix)
    {
        var context = EncryptionContext.Read(call.Input, $"{prefix}EncryptionContext");
        var keyId = call.Input.OptionalText($"{prefix}KeyId");
        if (call.Input.Flag("DryRun") && call.Input.Texts("DryRunModifiers").Contains("IGNORE_CIPHERTEXT"))
        {
            keyId ??= FindKey(access, state, call, prefix)?.Arn ?? throw KmsErrors.Invalid($"{prefix}KeyId is required if the ciphertext is ignored.");
            return new Decryption(access.Require(call, operation, keyId, context), Material: null, Algorithm: "", context, []);
        }

        var ciphertext = call.Input.Blob("CiphertextBlob")
            ?? throw KmsErrors.Invalid("1 validation error detected: Value null at 'ciphertextBlob' failed to satisfy constraint: Member must not be null");

        var algorithm = call.Input.OptionalText($"{prefix}EncryptionAlgorithm") ?? KeyKinds.Symmetric;
        if (algorithm != KeyKinds.Symmetric)
        {
            var requiredId = keyId ?? throw KmsErrors.Invalid("KeyId is required for asymmetric algorithms.");
            var asymmetric = access.Require(call, operation, requiredId, context);
            if (context.Entries.Count > 0)
            {
                throw KmsErrors.Invalid("EncryptionContext is not supported with asymmetric algorithms.");
            }

            algorithm = UseRequest.RequireAlgorithm(call, asymmetric, $"{prefix}EncryptionAlgorithm");
            return new Decryption(asymmetric, Material: null, algorithm, context, ciphertext);
        }

        var header = CiphertextName.Read(ciphertext);
        if (header is null && keyId is null)
        {
            throw KmsErrors.InvalidCiphertext;
        }

        keyId ??= state.Key(new KeyName(call.Region, header!.Key))?.Arn ?? throw new AwsException("AccessDeniedException", UnknownKeyMessage);
        var key = access.Require(call, operation, keyId, context, header?.Key);
        _ = UseRequest.RequireAlgorithm(call, key, $"{prefix}EncryptionAlgorithm"); // Refuses an asymmetric key.
        if (Array.Find(key.Record.Materials, material => material.Id == header?.Material) is { } namedMaterial)
        {
            return new Decryption(key, namedMaterial, algorithm, context, ciphertext);
        }

        // Material ids differ between clusters. An imported or test key may get another deployment's ciphertext,
        // so try all its usable materials.
        var mayBeFromOtherDeployment = header is not null && key.Record.Store is null && (key.Record.Origin == KeyRecord.Imported || access.IsForTests);
        var candidates = mayBeFromOtherDeployment ? Array.FindAll(key.Record.Materials, material => material is { HasToken: true, IsPending: false }) : [];
        return candidates is [var first, .. var others]
            ? new Decryption(key, first, algorithm, context, ciphertext) { OtherMaterials = others }
            : throw KmsErrors.InvalidCiphertext;
    }
}
