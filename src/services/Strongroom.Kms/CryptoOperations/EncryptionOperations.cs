using Strongroom.Files;
using Strongroom.Kms.Access;
using Strongroom.Kms.BackgroundWork;
using Strongroom.Kms.CustomKeyStores;
using Strongroom.Kms.HsmCalls;

namespace Strongroom.Kms.CryptoOperations;

/// <summary>Encrypt, Decrypt and ReEncrypt.</summary>
internal sealed class EncryptionOperations(KmsState state, KeyAccess access, KeyFleet fleet, SymmetricEncryption symmetric, LastUses uses)
{
    public async Task<JsonObject> EncryptAsync(AwsCall call, CancellationToken cancel)
    {
        var context = EncryptionContext.Read(call.Input);
        var key = access.Require(call, context);
        var algorithm = UseRequest.RequireAlgorithm(call, key, "EncryptionAlgorithm");
        var plaintext = call.Input.Blob("Plaintext")!;
        CheckLength(key, algorithm, plaintext.Length, context);
        UseRequest.ThrowIfDryRun(call);
        var ciphertext = await EncryptAsync(call, key, algorithm, context, plaintext, cancel);
        uses.Add(call, key);
        return new JsonObject
        {
            ["CiphertextBlob"] = Convert.ToBase64String(ciphertext.Span),
            ["KeyId"] = key.Arn,
            ["EncryptionAlgorithm"] = algorithm,
        };
    }

    public async Task<JsonObject> DecryptAsync(AwsCall call, CancellationToken cancel)
    {
        var source = Decryption.Authorise(access, state, call, call.Operation, prefix: "");
        EndIfOnlyPermissionCheck(source);
        var (plaintext, material) = await source.TryEachMaterialAsync(attempt => DecryptAsync(call, attempt, cancel));
        using var clearedOnExit = new ClearedBytes(plaintext);
        UseRequest.ThrowIfDryRun(call);
        uses.Add(call, source.Key);
        var answer = new JsonObject
        {
            ["KeyId"] = source.Key.Arn,
            ["Plaintext"] = Plaintexts.MoveToJson(plaintext),
            ["EncryptionAlgorithm"] = source.Algorithm,
            ["KeyMaterialId"] = source.Key.Record.ShownId(material),
        };
        return Members.Compact(answer);
    }

    public async Task<JsonObject> ReEncryptAsync(AwsCall call, CancellationToken cancel)
    {
        var sourceKey = Decryption.FindKey(access, state, call, "Source");
        var isSameKey = sourceKey is not null && sourceKey.Arn == access.Find(call, call.Input.Text("DestinationKeyId"))?.Arn;
        call.Rights.Context["kms:ReEncryptOnSameKey"] = [isSameKey ? "true" : "false"];
        var source = Decryption.Authorise(access, state, call, "ReEncryptFrom", "Source");
        var context = EncryptionContext.Read(call.Input, "DestinationEncryptionContext");
        var destination = access.Require(call, "ReEncryptTo", call.Input.Text("DestinationKeyId"), context);
        var algorithm = UseRequest.RequireAlgorithm(call, destination, "DestinationEncryptionAlgorithm");
        EndIfOnlyPermissionCheck(source);
        var (ciphertext, sourceMaterial) = await source.TryEachMaterialAsync(attempt => ReEncryptAsync(call, attempt, destination, algorithm, context, cancel));
        UseRequest.ThrowIfDryRun(call);
        uses.Add(call, source.Key);
        uses.Add(call, destination);
        var answer = new JsonObject
        {
            ["CiphertextBlob"] = Convert.ToBase64String(ciphertext.Span),
            ["SourceKeyId"] = source.Key.Arn,
            ["KeyId"] = destination.Arn,
            ["SourceEncryptionAlgorithm"] = source.Algorithm,
            ["DestinationEncryptionAlgorithm"] = algorithm,
            ["SourceKeyMaterialId"] = source.Key.Record.ShownId(sourceMaterial),
            ["DestinationKeyMaterialId"] = algorithm == KeyKinds.Symmetric ? destination.Record.ShownId(destination.Record.Current) : null,
        };
        return Members.Compact(answer);
    }

    private static void EndIfOnlyPermissionCheck(Decryption source)
    {
        if (source.Algorithm.Length == 0) // A dry run that ignores the ciphertext.
        {
            throw KmsErrors.DryRun;
        }
    }

    private async Task<ReadOnlyMemory<byte>> ReEncryptAsync(
        AwsCall call,
        Decryption source,
        KnownKey key,
        string algorithm,
        EncryptionContext context,
        CancellationToken cancel
    )
    {
        if (source.Algorithm == KeyKinds.Symmetric && algorithm == KeyKinds.Symmetric)
        {
            var destination = UseRequest.CurrentMaterial(call, key);
            return await symmetric.ReEncryptAsync(
                source.ToSealedKey(call),
                source.Context.Canonical,
                source.Ciphertext,
                destination,
                context.Canonical,
                cancel
            );
        }

        using var plaintext = new ClearedBytes(await DecryptAsync(call, source, cancel));
        CheckLength(key, algorithm, plaintext.Bytes.Length, context);
        return await EncryptAsync(call, key, algorithm, context, plaintext.Bytes, cancel);
    }

    private Task<ReadOnlyMemory<byte>> EncryptAsync(
        AwsCall call,
        KnownKey key,
        string algorithm,
        EncryptionContext context,
        ReadOnlyMemory<byte> plaintext,
        CancellationToken cancel
    )
    {
        if (algorithm != KeyKinds.Symmetric)
        {
            return fleet.UseAsync(UseRequest.CurrentMaterial(call, key), Wire.Use.Encrypt, algorithm, isDigest: false, plaintext, cancel);
        }

        // `symmetric` handles both cases, but calling the fleet directly saves a task in the most frequent one.
        return key.Record.Store is null
            ? fleet.EncryptAsync(UseRequest.CurrentMaterial(call, key), context.Canonical, plaintext, cancel)
            : symmetric.EncryptAsync(UseRequest.CurrentMaterial(call, key), context.Canonical, plaintext, cancel);
    }

    private Task<ReadOnlyMemory<byte>> DecryptAsync(AwsCall call, Decryption source, CancellationToken cancel) =>
        source.Algorithm == KeyKinds.Symmetric
            ? symmetric.DecryptAsync(source.ToSealedKey(call), source.Context.Canonical, source.Ciphertext, cancel)
            : fleet.UseAsync(source.ToSealedKey(call), Wire.Use.Decrypt, source.Algorithm, isDigest: false, source.Ciphertext, cancel);

    // RFC 8017, 7.1.1: The maximum length for OAEP is the length of the modulus, minus twice the length of the hash, minus 2 bytes.
    private static void CheckLength(KnownKey key, string algorithm, int length, EncryptionContext context)
    {
        if (algorithm == KeyKinds.Symmetric)
        {
            return;
        }

        if (context.Entries.Count > 0)
        {
            throw KmsErrors.Invalid("EncryptionContext is not supported with asymmetric algorithms.");
        }

        var modulusLength = int.Parse(key.Record.Spec["RSA_".Length..], System.Globalization.CultureInfo.InvariantCulture) / 8;
        var hashLength = algorithm == "RSAES_OAEP_SHA_1" ? 20 : 32;
        var longest = modulusLength - (2 * hashLength) - 2;
        if (length > longest)
        {
            throw KmsErrors.Invalid($"Algorithm {algorithm} and key spec {key.Record.Spec} cannot encrypt data larger than {longest} bytes.");
        }
    }
}
