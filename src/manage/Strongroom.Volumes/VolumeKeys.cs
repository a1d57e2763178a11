using System.Buffers;
using System.Buffers.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Strongroom.Aws.Clients;
using Strongroom.Files;

namespace Strongroom.Volumes;

/// <summary>Creates, decrypts and shares the data keys of volumes. Each of these requests to the KMS can safely run twice.</summary>
public sealed class VolumeKeys(KmsAccess access, TimeProvider time, KmsRetries? retries = null) : IDisposable
{
    private readonly KmsConnection _kms = new(access, time, retries ?? KmsRetries.Transient);

    /// <summary>Generates a data key. Returns the KMS key's ARN and the encrypted data key, without plaintext.</summary>
    internal async Task<(string Key, byte[] Encrypted)> GenerateAsync(string key, int length, string volumeId, CancellationToken cancel)
    {
        var input = new JsonObject
        {
            ["KeyId"] = key,
            ["NumberOfBytes"] = length,
            ["EncryptionContext"] = EncryptionContextOf(volumeId),
        };
        return await AskForDataKeyAsync("GenerateDataKeyWithoutPlaintext", input, cancel);
    }

    /// <returns>the plaintext; clear it after use</returns>
    internal async Task<byte[]> DecryptAsync(VolumeHeader volume, CancellationToken cancel)
    {
        var input = new JsonObject
        {
            ["KeyId"] = volume.Key,
            ["CiphertextBlob"] = Convert.ToBase64String(volume.DataKey),
            ["EncryptionContext"] = EncryptionContextOf(volume.Id),
        };
        var answer = await _kms.CallAsync("Decrypt", input, cancel);
        using var clearedOnExit = new ClearedBytes(answer);
        return ParsePlaintext(answer);
    }

    /// <summary>Encrypts a volume's data key for a copy of the volume. The plaintext does not leave the KMS.</summary>
    internal async Task<(string Key, byte[] Encrypted)> ReEncryptAsync(VolumeHeader volume, string copyId, string key, CancellationToken cancel)
    {
        var input = new JsonObject
        {
            ["CiphertextBlob"] = Convert.ToBase64String(volume.DataKey),
            ["SourceKeyId"] = volume.Key,
            ["SourceEncryptionContext"] = EncryptionContextOf(volume.Id),
            ["DestinationKeyId"] = key,
            ["DestinationEncryptionContext"] = EncryptionContextOf(copyId),
        };
        return await AskForDataKeyAsync("ReEncrypt", input, cancel);
    }

    private async Task<(string Key, byte[] Encrypted)> AskForDataKeyAsync(string operation, JsonObject input, CancellationToken cancel)
    {
        var answer = await _kms.CallJsonAsync(operation, input, cancel);
        return (answer["KeyId"]!.GetValue<string>(), Convert.FromBase64String(answer["CiphertextBlob"]!.GetValue<string>()));
    }

    /// <summary>Creates a grant to decrypt the data key of this volume only, and returns its id.</summary>
    internal async Task<string> GrantAsync(VolumeHeader volume, string grantee, CancellationToken cancel)
    {
        var input = new JsonObject
        {
            ["KeyId"] = volume.Key,
            ["Name"] = volume.Id, // a repeated request with a name creates no second grant
            ["GranteePrincipal"] = grantee,
            ["Operations"] = new JsonArray("Decrypt"),
            ["Constraints"] = new JsonObject { ["EncryptionContextEquals"] = EncryptionContextOf(volume.Id) },
        };
        return (await _kms.CallJsonAsync("CreateGrant", input, cancel))["GrantId"]!.GetValue<string>();
    }

    public void Dispose() => _kms.Dispose();

    // The same encryption context as for EBS, so that existing policies and grants for EBS also work.
    private static JsonObject EncryptionContextOf(string volume) => new() { ["aws:ebs:id"] = volume };

    // Decodes the member Plaintext of a JSON answer. It avoids strings, because they can't be cleared.
    internal static byte[] ParsePlaintext(ReadOnlySpan<byte> answer)
    {
        var reader = new Utf8JsonReader(answer);
        while (reader.Read())
        {
            if (reader.TokenType == JsonTokenType.PropertyName && reader.ValueTextEquals("Plaintext"u8) && reader.Read())
            {
                var text = GC.AllocateArray<byte>(reader.ValueSpan.Length, pinned: true);
                using var clearedOnExit = new ClearedBytes(text);

                // Some servers write + as \u002B.
                var written = reader.CopyString(text);
                return Base64.DecodeFromUtf8InPlace(text.AsSpan(0, written), out var length) == OperationStatus.Done
                    ? PinnedCopy(text.AsSpan(0, length))
                    : throw new VolumeException("The KMS's answer has no valid plaintext.");
            }
        }

        throw new VolumeException("The KMS's answer has no plaintext.");
    }

    private static byte[] PinnedCopy(ReadOnlySpan<byte> bytes)
    {
        var copy = GC.AllocateArray<byte>(bytes.Length, pinned: true);
        bytes.CopyTo(copy);
        return copy;
    }
}
