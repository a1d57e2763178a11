using System.Diagnostics;
using System.Security.Cryptography;
using Strongroom.Files;
using Strongroom.Kms.CryptoOperations;
using Strongroom.Kms.HsmCalls;

namespace Strongroom.Kms.CustomKeyStores;

/// <summary>
/// Keys that never leave an external key manager, which is behind an external key store proxy. Data is encrypted twice: first with a
/// key of the KMS's own HSMs, and then with the external key. So neither side can read it without the other.
/// </summary>
internal sealed class ProxyKeyStore(XksProxy proxy, KeyFleet fleet) : IKeyStore
{
    private const int TagSize = 16;

    // An IV has 12 or 16 bytes, and the metadata have at most 20 bytes. So one byte is enough for each length.
    private const int MaxMetadataSize = 20;

    // This is also the lifetime of a connection. Afterwards the certificates are read again for the next connection, because they may have been renewed.
    private static readonly TimeSpan Lifetime = TimeSpan.FromHours(1);
    private readonly long _opened = Stopwatch.GetTimestamp();
    private volatile bool _isRefused;

    public bool IsLost => _isRefused || Stopwatch.GetElapsedTime(_opened) > Lifetime;

    public async Task<Material> PrepareKeyAsync(string request, string caller, KeyRecord key, CancellationToken cancel)
    {
        JsonObject metadata;
        try
        {
            var body = new JsonObject { ["requestMetadata"] = RequestMetadata(request, caller, "CreateKey", key: null) };
            metadata = await proxy.AskAsync(key.ExternalKey!, "metadata", body, cancel);
            if (metadata["keySpec"] is null || metadata["keyUsage"] is not JsonArray || metadata["keyStatus"] is null)
            {
                throw new ProxyRefusal(ProxyRefusal.Malformed, "the key's metadata lack members");
            }
        }
        catch (ProxyRefusal refusal)
        {
            throw new AwsException(refusal.ForClients.Creation, refusal.ForClients.Text);
        }

        string[] usages = [.. metadata["keyUsage"]!.AsArray().Select(usage => usage?.ToString() ?? "")];
        var hasBothUsages = usages.Contains("ENCRYPT") && usages.Contains("DECRYPT");
        if (metadata["keySpec"]?.ToString() != "AES_256" || !hasBothUsages || metadata["keyStatus"]?.ToString() != "ENABLED")
        {
            throw new AwsException(
                "XksKeyInvalidConfigurationException",
                $"The external key {key.ExternalKey} must be an enabled AES_256 key for encryption and decryption."
            );
        }

        return await fleet.GenerateMaterialAsync(request, key.Id, key.Spec, key.Usage, cancel);
    }

    public async Task<ReadOnlyMemory<byte>> EncryptAsync(KeyFleet.Sealed key, byte[] context, ReadOnlyMemory<byte> data, CancellationToken cancel)
    {
        var innerCiphertext = await fleet.EncryptAsync(key, context, data, cancel);
        var request = new JsonObject { ["plaintext"] = Convert.ToBase64String(innerCiphertext.Span), ["ciphertextDataIntegrityValueAlgorithm"] = "SHA_256" };
        var answer = await AskAsync(key, "encrypt", context, request, cancel);
        var ciphertext = ReadBase64(key, answer, "ciphertext");
        var iv = ReadBase64(key, answer, "initializationVector");
        var tag = ReadBase64(key, answer, "authenticationTag");
        var metadata = answer["ciphertextMetadata"] is not null ? ReadBase64(key, answer, "ciphertextMetadata") : [];
        var integrity = SHA256.HashData([.. context, .. metadata, .. iv, .. ciphertext, .. tag]);
        var hasRightLengths =
            iv.Length is 12 or 16 && ciphertext.Length == innerCiphertext.Length && tag.Length == TagSize && metadata.Length <= MaxMetadataSize;
        if (!hasRightLengths || !CryptographicOperations.FixedTimeEquals(integrity, ReadBase64(key, answer, "ciphertextDataIntegrityValue")))
        {
            throw ToAwsError(key, new ProxyRefusal(ProxyRefusal.Malformed, "a part of the ciphertext has a wrong length, or its integrity value is wrong"));
        }

        var header = CiphertextName.Write(CiphertextName.BehindProxy, key.Key.Id, key.Material.Id);
        return (byte[])[.. header, (byte)iv.Length, .. iv, (byte)metadata.Length, .. metadata, .. tag, .. ciphertext];
    }

    public async Task<ReadOnlyMemory<byte>> DecryptAsync(KeyFleet.Sealed key, byte[] context, ReadOnlyMemory<byte> ciphertext, CancellationToken cancel)
    {
        var rest = ciphertext[CiphertextName.Size..];
        if (TakeLengthPrefixed(ref rest) is not { } iv || TakeLengthPrefixed(ref rest) is not { } metadata || TakeBytes(ref rest, TagSize) is not { } tag)
        {
            throw KmsErrors.InvalidCiphertext;
        }

        var request = new JsonObject
        {
            ["ciphertext"] = Convert.ToBase64String(rest.Span),
            ["initializationVector"] = Convert.ToBase64String(iv.Span),
            ["authenticationTag"] = Convert.ToBase64String(tag.Span),
        };
        if (metadata.Length > 0)
        {
            request["ciphertextMetadata"] = Convert.ToBase64String(metadata.Span);
        }

        var innerCiphertext = ReadBase64(key, await AskAsync(key, "decrypt", context, request, cancel), "plaintext");
        return innerCiphertext.Length == rest.Length
            ? await fleet.DecryptAsync(key, context, innerCiphertext, cancel)
            : throw ToAwsError(key, new ProxyRefusal(ProxyRefusal.Malformed, "the plaintext does not have the length of the ciphertext"));
    }

    public Task<ReadOnlyMemory<byte>> GenerateRandomAsync(int length, CancellationToken cancel) =>
        throw KmsErrors.Unsupported("An external key store can't generate random bytes.");

    /// <summary>Does nothing, because the external key belongs to its owner.</summary>
    public Task DeleteKeyAsync(KeyRecord key, CancellationToken cancel) => Task.CompletedTask;

    /// <exception cref="ProxyRefusal">The proxy is not healthy.</exception>
    public async Task CheckHealthAsync(CancellationToken cancel)
    {
        try
        {
            await proxy.CheckHealthAsync(Guid.NewGuid().ToString(), "KmsHealthCheck", cancel);
        }
        catch (ProxyRefusal)
        {
            _isRefused = true;
            throw;
        }
    }

    public ValueTask DisposeAsync()
    {
        proxy.Dispose();
        return ValueTask.CompletedTask;
    }

    private async Task<JsonObject> AskAsync(KeyFleet.Sealed key, string operation, byte[] context, JsonObject request, CancellationToken cancel)
    {
        request["requestMetadata"] = RequestMetadata(key.Call.RequestId, key.Call.Caller.PrincipalArn, key.Call.Operation, key.Key.Arn);
        request["encryptionAlgorithm"] = "AES_GCM";
        if (context.Length > 0)
        {
            request["additionalAuthenticatedData"] = Convert.ToBase64String(context);
        }

        try
        {
            return await proxy.AskAsync(key.Key.ExternalKey!, operation, request, cancel);
        }
        catch (ProxyRefusal refusal)
        {
            throw ToAwsError(key, refusal);
        }
    }

    private static JsonObject RequestMetadata(string request, string caller, string operation, string? key) =>
        Members.Compact(
            new JsonObject
            {
                ["awsPrincipalArn"] = caller,
                ["kmsOperation"] = operation,
                ["kmsRequestId"] = request,
                ["kmsKeyArn"] = key,
            }
        );

    private static byte[] ReadBase64(KeyFleet.Sealed key, JsonObject answer, string member)
    {
        try
        {
            return answer[member] is JsonValue value && value.TryGetValue(out string? text) ? TypedBase64.Decode(text) : throw new FormatException();
        }
        catch (FormatException)
        {
            throw ToAwsError(key, new ProxyRefusal(ProxyRefusal.Malformed, $"{member} is missing or not base64"));
        }
    }

    private static AwsException ToAwsError(KeyFleet.Sealed key, ProxyRefusal refusal) =>
        KmsErrors.InvalidState($"{key.Key.Arn} can't be used: {refusal.ForClients.Text}");

    // Removes a length byte and that many bytes from the front of `rest`. Returns null if too few bytes are left.
    private static ReadOnlyMemory<byte>? TakeLengthPrefixed(ref ReadOnlyMemory<byte> rest) =>
        TakeBytes(ref rest, 1) is { } length ? TakeBytes(ref rest, length.Span[0]) : null;

    // Returns null if fewer bytes are left.
    private static ReadOnlyMemory<byte>? TakeBytes(ref ReadOnlyMemory<byte> rest, int length)
    {
        if (length > rest.Length)
        {
            return null;
        }

        var taken = rest[..length];
        rest = rest[length..];
        return taken;
    }
}
