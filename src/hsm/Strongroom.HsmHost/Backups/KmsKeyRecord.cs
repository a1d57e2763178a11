using System.Text.Json;
using System.Text.Json.Serialization;
using Strongroom.Hsm.Identifiers;

namespace Strongroom.HsmHost.Backups;

/// <summary>The fields of the KMS's KeyRecord that an HSM needs to verify a backup.</summary>
/// <param name="DeletionWait">Null unless the key is scheduled for deletion.</param>
internal sealed partial record KmsKeyRecord(string Id, string? Origin = null, int? DeletionWait = null, KmsKeyRecord.Material[]? Materials = null)
{
    /// <param name="Token">Empty if imported material was deleted.</param>
    internal sealed record Material(byte[] Token);

    /// <summary>
    /// Whether all tokens of a key can be decrypted. Records that are not keys pass without a check. So do keys that are
    /// scheduled for deletion, and keys in a customer's cluster (they have a label instead of a token).
    /// </summary>
    /// <exception cref="JsonException">The record has another format.</exception>
    public static bool IsUsable(string path, byte[] content, Func<KmsKeyId, ReadOnlyMemory<byte>, bool> opens)
    {
        var key = path.StartsWith("keys/", StringComparison.Ordinal) ? JsonSerializer.Deserialize(content, Json.Default.KmsKeyRecord) : null;
        if (key?.Materials is not { } materials || key.DeletionWait is not null || key.Origin == "AWS_CLOUDHSM")
        {
            return true;
        }

        var tokens = materials.Select(material => material.Token).Where(token => token is not []);
        return tokens.All(token => KmsKeyId.TryParse(key.Id, out var id) && opens(id, token));
    }

    [JsonSourceGenerationOptions(
        PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true
    )]
    [JsonSerializable(typeof(KmsKeyRecord))]
    private sealed partial class Json : JsonSerializerContext;
}
