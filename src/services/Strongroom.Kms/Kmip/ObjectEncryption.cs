using Strongroom.Crypto;
using Strongroom.Kmip;
using Strongroom.Kmip.Keys;
using Strongroom.Kmip.Objects;
using Strongroom.Kms.Access;
using Strongroom.Kms.BackgroundWork;
using Strongroom.Kms.CryptoOperations;
using Strongroom.Kms.CustomKeyStores;
using Strongroom.Kms.HsmCalls;

namespace Strongroom.Kms.Kmip;

/// <summary>Generates keys in the HSMs, and encrypts each object under its own data key. Nothing is cached, so a disabled KMS key stops the next call.</summary>
internal sealed class ObjectEncryption(KeyAccess access, KeyFleet fleet, SymmetricEncryption symmetric, LastUses uses)
{
    // A data key encrypts only one message.
    private static readonly byte[] Nonce = new byte[Aead.NonceSize];

    public static EncryptionContext ContextOf(KmipScope scope, string id) => EncryptionContext.Of(new() { ["kmip:scope"] = scope.Name, ["kmip:object"] = id });

    public async Task<ReadOnlyMemory<byte>> GenerateAsync(KmipCall call, string id, int length, CancellationToken cancel)
    {
        var (key, context) = RequireKey(call.Call, call.Client.FullScope, "GenerateDataKey", call.Client.Key, id);
        var (_, plaintext) = await symmetric.GenerateDataKeyAsync(key, context, length, reveal: true, cancel);
        return call.Request.Batch.ClearAfterResponse(plaintext); // The batch wipes it.
    }

    /// <returns>PKCS#8 and SubjectPublicKeyInfo.</returns>
    public async Task<(ReadOnlyMemory<byte> Private, ReadOnlyMemory<byte> Public)> GeneratePairAsync(
        KmipCall call,
        string id,
        string spec,
        CancellationToken cancel
    )
    {
        var (key, context) = RequireKey(call.Call, call.Client.FullScope, "GenerateDataKeyPair", call.Client.Key, id);
        if (key.Key.Store is not null)
        {
            // Custom key stores can't generate pairs. The KMS's own HSMs do it, and need a key to encrypt the result.
            // So give them a temporary key that is never stored.
            var temporary = await fleet.GenerateMaterialAsync(key.Call.RequestId, id, KeyKinds.Symmetric, KeyKinds.EncryptDecrypt, cancel);
            key = new KeyFleet.Sealed(key.Call, key.Key with { Id = id }, temporary);
        }

        var pair = await fleet.GenerateDataKeyPairAsync(key, context, spec, reveal: true, cancel);
        return (call.Request.Batch.ClearAfterResponse(pair.Plaintext), pair.PublicKey);
    }

    /// <summary>Returns the record of a new object, without attributes.</summary>
    public Task<KmipObject> SealAsync(KmipCall call, string id, Ttlv content, CancellationToken cancel) =>
        SealAsync(
            call.Call,
            new KmipObject(call.Client.FullScope, id, call.Now, call.Client.Key, DataKey: [], Content: []),
            content,
            call.Request.Batch,
            cancel
        );

    public Task<Ttlv> OpenAsync(KmipCall call, KmipObject stored, CancellationToken cancel) => OpenAsync(call.Call, stored, call.Request.Batch, cancel);

    /// <summary>Opens the key with which Get wraps an object, or with which Import unwraps one.</summary>
    public async Task<(AttributeSet Attributes, Ttlv Content)> OpenWrappingKeyAsync(KmipCall call, KmipIndex index, string id, CancellationToken cancel)
    {
        var wraps = call.Request.Operation == Operation.Get;
        call.Call.Input["wrappingKey"] = id;
        var key = KmipAccess.RequireObject(call, wraps ? Operation.Encrypt : Operation.Decrypt, id, index.Object(call.Client.FullScope, id));
        var attributes = AttributeSet.Deserialize(key.Attributes);
        attributes.RequireUse(wraps ? Usage.WrapKey : Usage.UnwrapKey, call.Now);
        return (attributes, await OpenAsync(call, key, cancel));
    }

    /// <summary>Returns the object with a new data key under another KMS key.</summary>
    public Task<KmipObject> MoveAsync(AwsCall call, KmipObject stored, string key, CancellationToken cancel) =>
        ResealAsync(call, stored, stored with { Key = key }, cancel);

    /// <summary>Encrypts the object again under a substitute record id. Its clients keep their identifier.</summary>
    public Task<KmipObject> SubstituteAsync(AwsCall call, KmipObject stored, CancellationToken cancel)
    {
        var substitute = stored with { Id = stored.Scope.SubstituteFor(stored.Identifier), Format = KmipObject.NewerFormat };
        return ResealAsync(call with { Region = stored.Scope.Region }, stored, substitute, cancel);
    }

    private async Task<KmipObject> ResealAsync(AwsCall call, KmipObject stored, KmipObject wanted, CancellationToken cancel)
    {
        using var secrets = new KmipBatch();
        var moved = await SealAsync(call, wanted, await OpenAsync(call, stored, secrets, cancel), secrets, cancel);

        // The result will replace the only readable copy. So first check that it can be decrypted.
        await OpenAsync(call, moved, secrets, cancel);
        return moved;
    }

    /// <summary>Checks that a KMS key works, by encrypting and decrypting an object that is never stored.</summary>
    public async Task CheckKeyAsync(AwsCall call, KmipScope scope, string key, string id, CancellationToken cancel)
    {
        using var secrets = new KmipBatch();
        var content = Ttlv.Of(KmipTag.OpaqueObject, Ttlv.Of(KmipTag.UniqueIdentifier, id));
        var sample = new KmipObject(scope, id, Created: default, key, DataKey: [], Content: []);
        var encrypted = await SealAsync(call, sample, content, secrets, cancel);
        await OpenAsync(call, encrypted, secrets, cancel);
    }

    private async Task<KmipObject> SealAsync(AwsCall call, KmipObject stored, Ttlv content, KmipBatch secrets, CancellationToken cancel)
    {
        var (key, context) = RequireKey(call, stored.Scope, "GenerateDataKey", stored.Key, stored.Id);
        var (encrypted, dataKey) = await symmetric.GenerateDataKeyAsync(key, context, Aead.KeySize, reveal: true, cancel);
        var output = new byte[TtlvCodec.SizeOf(content) + Aead.TagSize];
        Aead.Seal(secrets.ClearAfterResponse(dataKey).Span, Nonce, context, secrets.ClearAfterResponse(TtlvCodec.WriteSecret(content)).Span, output);

        return stored with
        {
            DataKey = encrypted.ToArray(),
            Content = output,
            Format = ObjectContent.IsWrapped(content) ? KmipObject.NewerFormat : stored.Format,
        };
    }

    private async Task<Ttlv> OpenAsync(AwsCall call, KmipObject stored, KmipBatch secrets, CancellationToken cancel)
    {
        var (key, context) = RequireKey(call, stored.Scope, "Decrypt", stored.Key, stored.Id);
        var materialId = CiphertextName.Read(stored.DataKey)?.Material;
        var material = Array.Find(key.Key.Materials, other => other.Id == materialId)
            ?? throw KmsErrors.Internal($"{key.Key.Arn} lacks the key material {materialId}");
        var dataKey = secrets.ClearAfterResponse(await symmetric.DecryptAsync(key with { Material = material }, context, stored.DataKey, cancel));
        var content = secrets.NewSecret(stored.Content.Length - Aead.TagSize);
        return Aead.TryOpen(dataKey.Span, Nonce, context, stored.Content, content)
            ? TtlvCodec.Read(content)
            : throw KmsErrors.Internal($"the object {stored.Id} is damaged");
    }

    private (KeyFleet.Sealed Key, byte[] Context) RequireKey(AwsCall call, KmipScope scope, string operation, string keyId, string id)
    {
        var context = ContextOf(scope, id);
        var kmsCall = call with { Operation = operation, Rights = call.Rights.ForOtherResource() };
        var key = access.RequireForKmip(kmsCall, keyId, context);
        uses.Add(kmsCall, key);
        return (UseRequest.CurrentMaterial(kmsCall, key), context.Canonical);
    }
}
