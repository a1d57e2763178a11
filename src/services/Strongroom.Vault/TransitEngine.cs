using Microsoft.AspNetCore.Http;
using Strongroom.Aws;

namespace Strongroom.Vault;

/// <summary>Vault's transit engine with KMS keys. Vault's context becomes the encryption context.</summary>
/// <remarks>A key's name is its alias, with or without alias/, its id or its ARN.</remarks>
internal sealed class TransitEngine(TransitKeys keys)
{
    public const string KeyType = "aes256-gcm96";

    // Vault's other paths below transit/, and below transit/keys/NAME/.
    private static readonly string[] OtherOperations =
    [
        "hmac",
        "cmac",
        "hash",
        "random",
        "backup",
        "restore",
        "byok-export",
        "wrapping_key",
        "cache-config",
        "config",
        "derivedkeys",
        "datakeys",
    ];
    private static readonly string[] OtherKeyOperations = ["trim", "import", "import_version", "csr", "set-certificate", "soft-delete-restore"];

    /// <summary>Answers POST and PUT.</summary>
    /// <param name="route">path after /v1/transit/; the name of a key can contain slashes</param>
    public async Task<VaultAnswer> ChangeAsync(string[] route, JsonObject request) =>
        route switch
        {
            ["datakey", "plaintext" or "wrapped", _, ..] => await GenerateDataKeyAsync(
                TransitKeyName.FromPath(route[2..]),
                request,
                reveal: route[1] == "plaintext"
            ),
            ["encrypt", _, ..] => await Batch.AnswerAsync(request, TransitRequest.Encrypt, item =>
                CreateAndEncryptAsync(TransitKeyName.FromPath(route[1..]), item)
            ),
            ["decrypt", _, ..] => await Batch.AnswerAsync(request, TransitRequest.Decrypt, item => DecryptAsync(TransitKeyName.FromPath(route[1..]), item)),
            ["rewrap", _, ..] => await Batch.AnswerAsync(request, TransitRequest.Rewrap, item => RewrapAsync(TransitKeyName.FromPath(route[1..]), item)),
            ["sign" or "verify", _, ..] => await TransitSigning.AnswerAsync(keys, route[1..], request, isVerify: route[0] == "verify"),

            // A new key's name can't contain slashes here, because its last segment could be an operation like /rotate.
            ["keys", var name] => await keys.CreateAsync(TransitKeyName.FromPath([name]), request),
            ["keys", _, .., "rotate"] => await keys.RotateAsync(TransitKeyName.FromPath(route[1..^1]), request),
            ["keys", _, .., "config"] => await keys.ConfigureAsync(TransitKeyName.FromPath(route[1..^1]), request),
            ["keys", _, .., var operation] when OtherKeyOperations.Contains(operation) => throw Unsupported($"keys/NAME/{operation}"),
            [var operation, ..] when OtherOperations.Contains(operation) => throw Unsupported(operation),
            _ => throw VaultRefusal.NotFound,
        };

    /// <summary>Answers GET and LIST.</summary>
    public async Task<JsonObject> ReadAsync(string[] route) =>
        route switch
        {
            ["keys"] => new JsonObject { ["keys"] = await keys.ListAsync() },
            ["keys", ..] => await keys.DescribeAsync(TransitKeyName.FromPath(route[1..])),
            ["export", "public-key", _, .., "1" or "latest"] => await keys.ExportPublicKeyAsync(TransitKeyName.FromPath(route[2..^1])),
            ["export", "public-key", _, ..] => await keys.ExportPublicKeyAsync(TransitKeyName.FromPath(route[2..])),
            ["export", ..] => throw Parameters.Invalid("key is not exportable: it never leaves the HSMs"),
            [var operation, ..] when OtherOperations.Contains(operation) => throw Unsupported(operation),
            _ => throw VaultRefusal.NotFound,
        };

    private async Task<VaultAnswer> GenerateDataKeyAsync(TransitKeyName key, JsonObject request, bool reveal)
    {
        TransitRequest.DataKey.Check(request);
        var bits = request.Number("bits") ?? 256;
        if (bits is not (128 or 256 or 512))
        {
            throw Parameters.Invalid("invalid bit length");
        }

        var context = ContextBinding.Of(request).Current;
        var input = new JsonObject { ["NumberOfBytes"] = bits / 8, ["EncryptionContext"] = context };
        var kmsAnswer = await keys.CallWithKeyAsync(key, reveal ? "GenerateDataKey" : "GenerateDataKeyWithoutPlaintext", input, request);
        var answer = ToCiphertextAnswer(kmsAnswer, value: null, request);
        if (reveal)
        {
            answer["plaintext"] = kmsAnswer["Plaintext"]!.DeepClone();
        }

        return new VaultAnswer(StatusCodes.Status200OK, answer);
    }

    // As in Vault, the first encryption creates a missing key if the user may create keys.
    // If the request has a context, the new key is "derived": it then requires a context for every use.
    private async Task<JsonObject> CreateAndEncryptAsync(TransitKeyName key, JsonObject item)
    {
        var plaintext = item["plaintext"] is null ? throw Parameters.Invalid("missing plaintext to encrypt") : item.Base64("plaintext") ?? [];
        if (plaintext.Length > VaultBody.MaxValueLength)
        {
            throw Parameters.Invalid($"plaintext has more than {VaultBody.MaxValueLength >> 20} MiB");
        }

        try
        {
            return await EncryptAsync(key, item, plaintext);
        }
        catch (AwsException missing) when (missing.Code == TransitKeys.NotFound && !key.IsAliasOrArn)
        {
            if (!await keys.TryCreateAsync(key, ContextBinding.HasContext(item)))
            {
                throw;
            }
        }

        return await EncryptAsync(key, item, plaintext);
    }

    private async Task<JsonObject> EncryptAsync(TransitKeyName key, JsonObject item, byte[] plaintext)
    {
        var context = ContextBinding.Of(item).Current;
        if (plaintext.Length is > 0 and <= SealedValue.MaxDirectLength)
        {
            var input = new JsonObject { ["Plaintext"] = Convert.ToBase64String(plaintext), ["EncryptionContext"] = context };
            return ToCiphertextAnswer(await keys.CallWithKeyAsync(key, "Encrypt", input, item), value: null, item);
        }

        // The KMS can't encrypt an empty or large value directly, so a data key encrypts it.
        var request = new JsonObject { ["KeySpec"] = "AES_256", ["EncryptionContext"] = context };
        var dataKey = await keys.CallWithKeyAsync(key, "GenerateDataKey", request, item);
        var value = SealedValue.Seal(dataKey.Blob("CiphertextBlob")!, dataKey.Blob("Plaintext")!, plaintext);
        return ToCiphertextAnswer(dataKey, value, item);
    }

    private async Task<JsonObject> DecryptAsync(TransitKeyName key, JsonObject item)
    {
        var ciphertext = TransitCiphertext.Read(item);
        var opened = await OpenWithEitherContextAsync(item, context =>
        {
            var input = new JsonObject { ["CiphertextBlob"] = Convert.ToBase64String(ciphertext.OfKms), ["EncryptionContext"] = context };
            return keys.CallWithKeyAsync(key, "Decrypt", input, item);
        });
        CheckVersion(ciphertext);
        // For a sealed value, the KMS has decrypted only its data key.
        var plaintext = ciphertext.Value is { } value ? Convert.ToBase64String(value.Open(opened.Blob("Plaintext")!)) : opened["Plaintext"]!.DeepClone();
        return new JsonObject { ["plaintext"] = plaintext };
    }

    private async Task<JsonObject> RewrapAsync(TransitKeyName key, JsonObject item)
    {
        var ciphertext = TransitCiphertext.Read(item);
        var rewrapped = await OpenWithEitherContextAsync(item, context =>
        {
            var input = new JsonObject
            {
                ["CiphertextBlob"] = Convert.ToBase64String(ciphertext.OfKms),
                ["SourceEncryptionContext"] = context,
                ["DestinationEncryptionContext"] = ContextBinding.Of(item).Current,
            };
            return keys.CallWithKeyAsync(key, "ReEncrypt", input, item);
        });
        CheckVersion(ciphertext);
        return ToCiphertextAnswer(rewrapped, ciphertext.Value, item);
    }

    // Tries the current encryption context, then that of earlier releases. If both fail, throws the first refusal.
    private static async Task<JsonObject> OpenWithEitherContextAsync(JsonObject item, Func<JsonObject?, Task<JsonObject>> open)
    {
        var (current, earlier) = ContextBinding.Of(item);
        try
        {
            return await open(current);
        }
        catch (AwsException refusal) when (refusal.Code == "InvalidCiphertextException" && earlier is not null)
        {
            try
            {
                return await open(earlier);
            }
            catch (AwsException)
            {
                throw refusal;
            }
        }
    }

    // The KMS always encrypts with the latest key version, and a rotation can happen at any time.
    // So a requested version is compared with the version in the ciphertext.
    private JsonObject ToCiphertextAnswer(JsonObject kmsAnswer, SealedValue? value, JsonObject request)
    {
        var kmsCiphertext = kmsAnswer.Blob("CiphertextBlob")!;
        var version = keys.VersionOf(kmsCiphertext) ?? 1;
        var wanted = request.Number(TransitRequest.KeyVersion) ?? 0; // 0 is the latest.
        if (wanted > version)
        {
            throw Parameters.Invalid("requested version for encryption is higher than the latest key version");
        }

        if (wanted != 0 && wanted < version)
        {
            throw Parameters.Invalid("requested version for encryption is less than the minimum encryption key version");
        }

        return new TransitCiphertext(version, kmsCiphertext, value).ToAnswer();
    }

    // Version 1 is not checked, because earlier releases labelled every ciphertext with it.
    private void CheckVersion(TransitCiphertext ciphertext)
    {
        if (ciphertext.Version != 1 && keys.VersionOf(ciphertext.OfKms) is { } version && ciphertext.Version != version)
        {
            throw Parameters.Invalid($"invalid ciphertext: it was not encrypted with version {ciphertext.Version} of the key");
        }
    }

    private static VaultRefusal Unsupported(string operation) =>
        new(StatusCodes.Status404NotFound, $"unsupported path: transit/{operation} is not supported here");
}
