using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Nodes;
using Strongroom.Aws;
using Strongroom.Client;
using Strongroom.Files;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Xks;

/// <summary>Carries out the requests of AWS KMS with the keys of a cluster.</summary>
/// <param name="hsms">the connection, which is logged in as the user</param>
internal sealed class XksKeys(StandingLogin hsms, string user)
{
    /// <summary>In bytes. The specification allows only AES-256.</summary>
    public const int KeySize = 32;

    private const ulong GcmShape = 2;
    private const ulong TagBits = 128;
    private const int IvSize = 12;
    private const int TagSize = 16;
    private const int MaxMetadataLength = 20;
    private static readonly byte[] No = [0];
    private static readonly byte[] Yes = [1];

    private volatile HsmNotTrustedException? _trustFailure;

    // Whether the newest use of a key failed by the cluster's fault.
    private volatile bool _hasFailed;

    // 1 if a call has reached no HSM since the last TakeUnreachable.
    private int _unreachable;

    /// <summary>Set when the HSMs fail to prove the cluster's identity, as after a change of its TLS key.</summary>
    public HsmNotTrustedException? TrustFailure => _trustFailure;

    /// <summary>Returns whether a call has failed to reach an HSM, and resets that flag.</summary>
    public bool TakeUnreachable() => Interlocked.Exchange(ref _unreachable, 0) == 1;

    public async Task<JsonObject> DescribeAsync(string key, CancellationToken cancel)
    {
        var handle = await MapErrorsAsync(hsms.FindOneAsync(key, cancel)) ?? throw KeyNotFound(key);
        ulong[] types = [Cka.KeyType, Cka.ValueLen, Cka.Encrypt, Cka.Decrypt];
        var reading = hsms.AskAsync(session => session.GetAttributesAsync(handle, types, cancel), cancel);
        var attributes = await MapErrorsAsync(reading);
        ulong? Read(ulong type) => ReadNumber(attributes[Array.IndexOf(types, type)]);
        var isAes256 = Read(Cka.KeyType) == Ckk.Aes && Read(Cka.ValueLen) == KeySize;
        if (!isAes256)
        {
            throw new XksRefusal(400, "InvalidKeyUsageException", $"{key} is not an AES-256 key.");
        }

        string?[] usages = [Read(Cka.Encrypt) == 1 ? "ENCRYPT" : null, Read(Cka.Decrypt) == 1 ? "DECRYPT" : null];
        return new JsonObject
        {
            ["keySpec"] = "AES_256",
            ["keyUsage"] = Members.TextArray(usages.OfType<string>()),
            ["keyStatus"] = "ENABLED",
        };
    }

    public async Task<byte[]> EncryptAsync(string key, XksRequest request, CancellationToken cancel)
    {
        CheckAlgorithm(request);
        using var plaintext = new ClearedBytes(request.Bytes("plaintext", isRequired: true));
        var associated = request.Bytes("additionalAuthenticatedData", isRequired: false);
        var encrypted = await RunGcmAsync(request, Use.Encrypt, key, EncodeAssociatedData(associated, []), plaintext.Bytes, cancel);
        (string, ReadOnlyMemory<byte>)[] answer =
        [
            ("ciphertext", encrypted[IvSize..^TagSize]),
            ("initializationVector", encrypted[..IvSize]),
            ("authenticationTag", encrypted[^TagSize..]),
        ];
        if (request.Text("ciphertextDataIntegrityValueAlgorithm") is not { } integrityAlgorithm)
        {
            return JsonText.Bytes(answer, WriteBlobs);
        }

        if (integrityAlgorithm != "SHA_256")
        {
            throw XksRefusal.Invalid("ciphertextDataIntegrityValueAlgorithm must be SHA_256.");
        }

        // The integrity value promises AWS KMS that the ciphertext can be decrypted. So test that before answering.
        answer = [.. answer, ("ciphertextDataIntegrityValue", SHA256.HashData([.. associated, .. encrypted.Span]))];
        using var decrypted = new ClearedBytes(await RunGcmAsync(request, Use.Decrypt, key, EncodeAssociatedData(associated, []), encrypted, cancel));
        return decrypted.Bytes.Span.SequenceEqual(plaintext.Bytes.Span)
            ? JsonText.Bytes(answer, WriteBlobs)
            : throw XksRefusal.Internal("Decrypting the new ciphertext did not return the original data.");
    }

    /// <returns>The answer's JSON, which the caller must clear.</returns>
    public async Task<byte[]> DecryptAsync(string key, XksRequest request, CancellationToken cancel)
    {
        CheckAlgorithm(request);
        var ciphertext = request.Bytes("ciphertext", isRequired: true);
        var iv = request.Bytes("initializationVector", isRequired: true);
        var tag = request.Bytes("authenticationTag", isRequired: true);
        var associated = request.Bytes("additionalAuthenticatedData", isRequired: false);
        var metadata = request.Bytes("ciphertextMetadata", isRequired: false);
        if (iv.Length != IvSize || tag.Length != TagSize || metadata.Length > MaxMetadataLength)
        {
            throw new XksRefusal(400, "InvalidCiphertextException", "The ciphertext was not made by this key store.");
        }

        byte[] encrypted = [.. iv, .. ciphertext, .. tag];
        using var plaintext = new ClearedBytes(await RunGcmAsync(request, Use.Decrypt, key, EncodeAssociatedData(associated, metadata), encrypted, cancel));
        return JsonText.Bytes(new[] { ("plaintext", plaintext.Bytes) }, WriteBlobs);
    }

    /// <summary>Test-encrypts with a temporary key, so no real key is used. Returns the failure, or null.</summary>
    public async Task<string?> TestEncryptionAsync(CancellationToken cancel)
    {
        try
        {
            var encrypting = hsms.AskAsync(session => TryEncryptAsync(session, cancel), cancel);
            var hasRightLength = await MapErrorsAsync(encrypting);
            return hasRightLength ? null : "The ciphertext has the wrong length.";
        }
        catch (XksRefusal refusal)
        {
            return refusal.Message;
        }
    }

    /// <summary>Returns why the user's keys can't be used, or null if they can.</summary>
    public async Task<string?> FindTroubleAsync(CancellationToken cancel)
    {
        try
        {
            await MapErrorsAsync(hsms.GetSettingsAsync(cancel));
            // A test encryption appears in the audit log, so it runs only after a use of a key has failed.
            if (!_hasFailed)
            {
                return null;
            }

            var failure = await TestEncryptionAsync(cancel);
            _hasFailed = failure is not null;
            return failure;
        }
        catch (XksRefusal refusal)
        {
            return refusal.Message;
        }
    }

    /// <summary>A ciphertext's associated data: both parts with their lengths, so that no bytes can move from one part to the other.</summary>
    internal static byte[] EncodeAssociatedData(byte[] associated, byte[] metadata)
    {
        var length = new byte[2];
        BinaryPrimitives.WriteUInt16BigEndian(length, (ushort)associated.Length);
        return [.. length, .. associated, (byte)metadata.Length, .. metadata];
    }

    private static async Task<bool> TryEncryptAsync(HsmSession session, CancellationToken cancel)
    {
        WireAttribute[] template = [new(Cka.Token, No), new(Cka.ValueLen, BitConverter.GetBytes((ulong)KeySize)), new(Cka.Encrypt, Yes)];
        var key = await session.GenerateKeyAsync(new WireMechanism(Ckm.AesKeyGen, Shape: 0), template, cancel);
        var gcm = new WireMechanism(Ckm.CloudhsmAesGcm, GcmShape, Bits: TagBits);
        var plaintext = new byte[KeySize];
        var encrypted = await session.PerformAsync(Use.Encrypt, gcm, key, plaintext, cancel);
        await session.DestroyObjectAsync(key, cancel);
        return encrypted.Data.Length == IvSize + plaintext.Length + TagSize;
    }

    // The HSM logs the request's id only if it is a UUID, as AWS's ids are. The trail logs any id.
    private async Task<ReadOnlyMemory<byte>> RunGcmAsync(
        XksRequest request,
        Use use,
        string key,
        byte[] associatedData,
        ReadOnlyMemory<byte> data,
        CancellationToken cancel
    )
    {
        Guid? id = Guid.TryParseExact(request.Id, "D", out var parsed) ? parsed : null;
        try
        {
            var mechanism = new WireMechanism(Ckm.CloudhsmAesGcm, GcmShape, Aad: associatedData, Bits: TagBits);
            var reply = await MapErrorsAsync(hsms.PerformAsync(id, use, mechanism, key, data, cancel));
            return (reply ?? throw KeyNotFound(key)).Data;
        }
        catch (XksRefusal refusal) when (refusal.Status >= 500)
        {
            _hasFailed = true;
            throw;
        }
    }

    private XksRefusal KeyNotFound(string key) => XksRefusal.NoKey($"{user} has no key {key} in the cluster.");

    private async Task<T> MapErrorsAsync<T>(Task<T> answer)
    {
        try
        {
            return await answer;
        }
        catch (HsmRefusedException refusal)
        {
            throw refusal.Rv switch
            {
                Ckr.EncryptedDataInvalid or Ckr.EncryptedDataLenRange => new XksRefusal(
                    400,
                    "InvalidCiphertextException",
                    "The ciphertext can't be decrypted with this key and this additional data."
                ),
                Ckr.KeyFunctionNotPermitted or Ckr.KeyTypeInconsistent or Ckr.KeySizeRange => new XksRefusal(400, "InvalidKeyUsageException", refusal.Cause),
                Ckr.PinIncorrect or Ckr.PinLocked => XksRefusal.Internal(
                    $"{user} can't log in to the cluster any more: {refusal.Cause}. Run `strongroom xks enable` with the new password."
                ),
                Ckr.TemplateInconsistent => new XksRefusal(400, "InvalidStateException", refusal.Cause),
                _ => XksRefusal.Internal(refusal.Cause),
            };
        }
        catch (HsmNotTrustedException untrusted)
        {
            _trustFailure = untrusted;
            throw XksRefusal.Internal(untrusted.Message);
        }
        catch (HsmUnreachableException unreachable)
        {
            Volatile.Write(ref _unreachable, 1);
            throw XksRefusal.TimedOut(unreachable.Message);
        }
    }

    private static void CheckAlgorithm(XksRequest request)
    {
        if (request.Text("encryptionAlgorithm") != "AES_GCM")
        {
            throw XksRefusal.Invalid("encryptionAlgorithm must be AES_GCM.");
        }
    }

    private static ulong? ReadNumber(WireAttributeResult attribute) =>
        attribute.Value switch
        {
            { Length: 8 } value => BitConverter.ToUInt64(value.Span),
            { Length: 1 } value => value.Span[0],
            _ => null,
        };

    private static void WriteBlobs(Utf8JsonWriter json, (string Name, ReadOnlyMemory<byte> Bytes)[] members)
    {
        json.WriteStartObject();
        foreach (var (name, bytes) in members)
        {
            json.WriteBase64String(name, bytes.Span);
        }

        json.WriteEndObject();
    }
}
