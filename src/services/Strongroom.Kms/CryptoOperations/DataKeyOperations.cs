using Strongroom.Kms.Access;
using Strongroom.Kms.BackgroundWork;
using Strongroom.Kms.CustomKeyStores;
using Strongroom.Kms.HsmCalls;

namespace Strongroom.Kms.CryptoOperations;

/// <summary>GenerateDataKey and its variants, and GenerateRandom.</summary>
internal sealed class DataKeyOperations(
    KmsState state,
    KeyAccess access,
    KeyFleet fleet,
    SymmetricEncryption symmetric,
    KeyStoreConnections connections,
    LastUses uses
)
{
    public async Task<JsonObject> GenerateRandomAsync(AwsCall call, CancellationToken cancel)
    {
        call.Rights.Require("kms:GenerateRandom", "*");
        call.Proof?.Invoke(); // Verifies the recipient's attestation document, if there is one.
        var length = call.Input.Number("NumberOfBytes") ?? throw KmsErrors.Invalid("NumberOfBytes is required.");
        var generation = call.Input.OptionalText("CustomKeyStoreId") is { } id
            ? GenerateInStoreAsync(KeyStoreOperations.RequireInAccount(state, call, id), length, cancel)
            : fleet.GenerateRandomAsync(length, cancel);
        return new JsonObject { ["Plaintext"] = Plaintexts.MoveToJson(await generation) };
    }

    private async Task<ReadOnlyMemory<byte>> GenerateInStoreAsync(KeyStoreRecord store, int length, CancellationToken cancel)
    {
        KeyStoreOperations.RequireConnected(store);
        var keyStore = await connections.GetOrOpenAsync(store.Place, store.Id, cancel);
        return await keyStore.GenerateRandomAsync(length, cancel);
    }

    public async Task<JsonObject> GenerateAsync(AwsCall call, CancellationToken cancel)
    {
        var reveal = call.Operation == "GenerateDataKey";
        var (key, context) = RequireSymmetric(call);
        var length = (call.Input.OptionalText("KeySpec"), call.Input.Number("NumberOfBytes")) switch
        {
            ("AES_256", null) => 32,
            ("AES_128", null) => 16,
            (null, { } bytes) => bytes,
            _ => throw KmsErrors.Invalid("Please specify either number of bytes or key spec."),
        };
        UseRequest.ThrowIfDryRun(call);
        var (ciphertext, plaintext) = await symmetric.GenerateDataKeyAsync(UseRequest.CurrentMaterial(call, key), context.Canonical, length, reveal, cancel);
        uses.Add(call, key);
        var answer = new JsonObject
        {
            ["CiphertextBlob"] = Convert.ToBase64String(ciphertext.Span),
            ["Plaintext"] = reveal ? Plaintexts.MoveToJson(plaintext) : null,
            ["KeyId"] = key.Arn,
            ["KeyMaterialId"] = key.Record.ShownId(key.Record.Current),
        };
        return Members.Compact(answer);
    }

    public async Task<JsonObject> GeneratePairAsync(AwsCall call, CancellationToken cancel)
    {
        var reveal = call.Operation == "GenerateDataKeyPair";
        var (key, context) = RequireSymmetric(call);
        var spec = call.Input.Text("KeyPairSpec");
        if (key.Record.Store is not null)
        {
            throw KmsErrors.WrongOrigin(key.Arn, key.Record.Origin);
        }

        if (spec == "SM2")
        {
            throw KmsErrors.Unsupported("KeyPairSpec SM2 is not supported in this region.");
        }

        UseRequest.ThrowIfDryRun(call);
        var pair = await fleet.GenerateDataKeyPairAsync(UseRequest.CurrentMaterial(call, key), context.Canonical, spec, reveal, cancel);
        uses.Add(call, key);
        var answer = new JsonObject
        {
            ["PrivateKeyCiphertextBlob"] = Convert.ToBase64String(pair.Ciphertext.Span),
            ["PrivateKeyPlaintext"] = reveal ? Plaintexts.MoveToJson(pair.Plaintext) : null,
            ["PublicKey"] = Convert.ToBase64String(pair.PublicKey.Span),
            ["KeyId"] = key.Arn,
            ["KeyPairSpec"] = spec,
            ["KeyMaterialId"] = key.Record.ShownId(key.Record.Current),
        };
        return Members.Compact(answer);
    }

    private (KnownKey Key, EncryptionContext Context) RequireSymmetric(AwsCall call)
    {
        var context = EncryptionContext.Read(call.Input);
        var key = access.Require(call, context);
        return key.Record.Spec == KeyKinds.Symmetric ? (key, context) : throw KmsErrors.WrongAlgorithm(KeyKinds.Symmetric, key.Record.Spec);
    }
}
