using Strongroom.Crypto;
using Strongroom.Kmip;
using Strongroom.Kms.Access;
using Strongroom.Kms.Fleet;
using Strongroom.Kms.Stores;
using Strongroom.Kms.Use;
using Strongroom.Kms.Work;

namespace Strongroom.Kms.Kmip;

/// <summary>Generates keys in the HSMs, and encrypts each object under its own data key. Nothing is cached, so a disabled KMS key stops the next call.</summary>
internal sealed class ObjectEncryption(KeyAccess access, KeyFleet fleet, SymmetricEncryption symmetric, LastUses uses)
{
    // A data key encrypts only one message.
    private static readonly byte[] Nonce = new byte[Aead.NonceSize];

    public async Task<ReadOnlyMemory<byte>> GenerateAsync(KmipCall call, string id, int length, CancellationToken cancel)
    {
        var (key, context) = Require(call, "GenerateDataKey", call.Client.Key, id);
        return call.Request.Batch.Own((await symmetric.DrawAsync(key, context, length, reveal: true, cancel)).Plaintext);
    }

    /// <returns>PKCS#8 and SubjectPublicKeyInfo.</returns>
    public async Task<(ReadOnlyMemory<byte> Private, ReadOnlyMemory<byte> Public)> GeneratePairAsync(
        KmipCall call,
        string id,
        string spec,
        CancellationToken cancel
    )
    {
        var (key, context) = Require(call, "GenerateDataKeyPair", call.Client.Key, id);
        if (key.Key.Store is not null)
        {
            // Only the KMS's own HSMs generate pairs, and only under one of their keys. This key is used once and never stored.
            key = new(key.Call, key.Key with { Id = id }, await fleet.MakeAsync(key.Call.RequestId, id, KeyKinds.Symmetric, KeyKinds.EncryptDecrypt, cancel));
        }

        var made = await fleet.DrawPairAsync(key, context, spec, reveal: true, cancel);
        return (call.Request.Batch.Own(made.Plaintext), made.PublicKey);
    }

    /// <summary>Returns the record of a new object, without attributes.</summary>
    public async Task<KmipObject> SealAsync(KmipCall call, string id, Ttlv content, CancellationToken cancel)
    {
        var (key, context) = Require(call, "GenerateDataKey", call.Client.Key, id);
        var (encrypted, dataKey) = await symmetric.DrawAsync(key, context, Aead.KeySize, reveal: true, cancel);
        var (secrets, output) = (call.Request.Batch, new byte[TtlvCodec.SizeOf(content) + Aead.TagSize]);
        Aead.Seal(secrets.Own(dataKey).Span, Nonce, context, secrets.Own(TtlvCodec.WriteSecret(content)).Span, output);
        return new KmipObject(call.Client.Place, id, call.Now, key.Key.Id, encrypted.ToArray(), output);
    }

    public async Task<Ttlv> OpenAsync(KmipCall call, KmipObject stored, CancellationToken cancel)
    {
        var (key, context) = Require(call, "Decrypt", stored.Key, stored.Id);
        var needed = CiphertextName.Read(stored.DataKey)?.Material;
        var material = Array.Find(key.Key.Materials, one => one.Id == needed) ?? throw KmsErrors.Internal($"{key.Key.Arn} lacks the key material {needed}");
        var dataKey = call.Request.Batch.Own(await symmetric.DecryptAsync(key with { Material = material }, context, stored.DataKey, cancel));
        var content = call.Request.Batch.NewSecret(stored.Content.Length - Aead.TagSize);
        return Aead.TryOpen(dataKey.Span, Nonce, context, stored.Content, content)
            ? TtlvCodec.Read(content)
            : throw KmsErrors.Internal($"the object {stored.Id} is damaged");
    }

    private (KeyFleet.Sealed Key, byte[] Context) Require(KmipCall call, string operation, string keyId, string id)
    {
        var context = EncryptionContext.Read(
            new JsonObject
            {
                ["EncryptionContext"] = new JsonObject { ["kmip:scope"] = call.Client.Scope, ["kmip:object"] = id },
            }
        );
        var use = call.Call with { Operation = operation, Rights = call.Call.Rights.ForOtherResource() };
        var key = access.RequireForKmip(use, keyId, context);
        uses.Note(use, key);
        return (UseRequest.Current(use, key), context.Canonical);
    }
}
