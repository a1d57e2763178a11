using System.Buffers;
using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Nodes;
using Strongroom.Aws.Clients;
using Strongroom.Files;

namespace Strongroom.Volumes;

/// <summary>Sends the requests that a volume needs to a KMS, which can be ours or AWS's.</summary>
public sealed class KmsCaller(KmsAccess access) : IDisposable
{
    // As in the standard retry mode of AWS's SDKs.
    private const int Attempts = 3;
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(20);
    private readonly KmsConnection _kms = new(access);

    /// <summary>The longest pause before the second attempt. It doubles for each further attempt.</summary>
    public TimeSpan FirstPause { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Generates a data key. Its plaintext is not returned.</summary>
    /// <returns>ARN of the KMS key, and the data key that is encrypted with it</returns>
    internal async Task<(string Key, byte[] Encrypted)> DrawAsync(string key, int length, string volume, CancellationToken cancel)
    {
        var answer = Parse(
            await CallAsync(
                "GenerateDataKeyWithoutPlaintext",
                new JsonObject
                {
                    ["KeyId"] = key,
                    ["NumberOfBytes"] = length,
                    ["EncryptionContext"] = Context(volume),
                },
                cancel
            )
        );
        return (answer["KeyId"]!.GetValue<string>(), Convert.FromBase64String(answer["CiphertextBlob"]!.GetValue<string>()));
    }

    /// <summary>Decrypts a volume's data key.</summary>
    /// <returns>the plaintext; clear it after use</returns>
    internal async Task<byte[]> DecryptAsync(VolumeHeader volume, CancellationToken cancel)
    {
        var answer = await CallAsync(
            "Decrypt",
            new JsonObject
            {
                ["KeyId"] = volume.Key,
                ["CiphertextBlob"] = Convert.ToBase64String(volume.DataKey),
                ["EncryptionContext"] = Context(volume.Id),
            },
            cancel
        );
        try
        {
            return Plaintext(answer);
        }
        finally
        {
            CryptographicOperations.ZeroMemory(answer);
        }
    }

    /// <summary>Encrypts a volume's data key for a copy of the volume. The plaintext does not leave the KMS.</summary>
    internal async Task<(string Key, byte[] Encrypted)> ReEncryptAsync(VolumeHeader volume, string copy, string key, CancellationToken cancel)
    {
        var input = new JsonObject
        {
            ["CiphertextBlob"] = Convert.ToBase64String(volume.DataKey),
            ["SourceKeyId"] = volume.Key,
            ["SourceEncryptionContext"] = Context(volume.Id),
            ["DestinationKeyId"] = key,
            ["DestinationEncryptionContext"] = Context(copy),
        };
        var answer = Parse(await CallAsync("ReEncrypt", input, cancel));
        return (answer["KeyId"]!.GetValue<string>(), Convert.FromBase64String(answer["CiphertextBlob"]!.GetValue<string>()));
    }

    /// <summary>Creates a grant to decrypt the data key of this volume only.</summary>
    /// <returns>id of the grant</returns>
    internal async Task<string> GrantAsync(VolumeHeader volume, string grantee, CancellationToken cancel)
    {
        var input = new JsonObject
        {
            ["KeyId"] = volume.Key,
            ["Name"] = volume.Id, // a repeated request with a name creates no second grant
            ["GranteePrincipal"] = grantee,
            ["Operations"] = new JsonArray("Decrypt"),
            ["Constraints"] = new JsonObject { ["EncryptionContextEquals"] = Context(volume.Id) },
        };
        return Parse(await CallAsync("CreateGrant", input, cancel))["GrantId"]!.GetValue<string>();
    }

    public void Dispose() => _kms.Dispose();

    // All requests of this class can be repeated safely. The pauses are random, so that machines that start together do not retry together.
    private async Task<byte[]> CallAsync(string operation, JsonObject input, CancellationToken cancel)
    {
        for (var (attempt, pause) = (1, new RetryPause(FirstPause, LongestPause)); ; attempt++, pause = pause.Next)
        {
            try
            {
                return await _kms.CallAsync(operation, input, cancel);
            }
            catch (KmsClientException failed) when (failed.IsTransient && attempt < Attempts)
            {
                await Task.Delay(pause.Length * (RandomNumberGenerator.GetInt32(50, 101) / 100.0), cancel);
            }
        }
    }

    // The same encryption context as for EBS, so that existing policies and grants for EBS also work.
    private static JsonObject Context(string volume) => new() { ["aws:ebs:id"] = volume };

    // The plaintext is never stored in a string, because strings can't be cleared.
    internal static byte[] Plaintext(ReadOnlySpan<byte> answer)
    {
        var reader = new Utf8JsonReader(answer);
        while (reader.Read())
        {
            if (reader.TokenType == JsonTokenType.PropertyName && reader.ValueTextEquals("Plaintext"u8) && reader.Read())
            {
                var text = GC.AllocateArray<byte>(reader.ValueSpan.Length, pinned: true);
                try
                {
                    // Some servers write + as \u002B.
                    var written = reader.CopyString(text);
                    return Base64.DecodeFromUtf8InPlace(text.AsSpan(0, written), out var length) == OperationStatus.Done
                        ? Copy(text.AsSpan(0, length))
                        : throw new VolumeException("The KMS's answer has no valid plaintext.");
                }
                finally
                {
                    CryptographicOperations.ZeroMemory(text);
                }
            }
        }

        throw new VolumeException("The KMS's answer has no plaintext.");
    }

    private static byte[] Copy(ReadOnlySpan<byte> bytes)
    {
        var copy = GC.AllocateArray<byte>(bytes.Length, pinned: true);
        bytes.CopyTo(copy);
        return copy;
    }

    private static JsonObject Parse(byte[] answer) => JsonNode.Parse(answer)!.AsObject();
}
