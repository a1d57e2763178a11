using System.Text.Json.Nodes;
using Strongroom.Aws.Clients;

namespace Strongroom.Deployment.Clusters.KeyRules;

/// <summary>Lists the KMS keys of one account in one region. It uses the KMS's API, so the caller's policies apply.</summary>
public static class KmsKeyList
{
    /// <summary>Returns all keys. A key that the caller may not describe has unknown facts and a <see cref="KeyFacts.Refusal"/>.</summary>
    /// <exception cref="KmsClientException">The KMS does not answer, or refuses ListKeys.</exception>
    public static async Task<IReadOnlyList<KeyFacts>> ReadAsync(KmsConnection kms, CancellationToken cancel)
    {
        var keys = new List<KeyFacts>();
        foreach (var listed in await kms.ListAsync("ListKeys", "Keys", [], cancel))
        {
            var arn = (string)listed["KeyArn"]!;
            var account = arn.Split(':')[4]; // arn:aws:kms:REGION:ACCOUNT:key/ID
            var key = new KeyFacts(account, (string)listed["KeyId"]!, arn);
            try
            {
                var metadata = (await kms.CallJsonAsync("DescribeKey", new() { ["KeyId"] = arn }, cancel))["KeyMetadata"]!;
                var spec = (string?)metadata["KeySpec"];
                var origin = (string?)metadata["Origin"];
                var canRotate = spec == "SYMMETRIC_DEFAULT" && (origin is "AWS_KMS" or "EXTERNAL");
                var rotations = canRotate ? await kms.ListAsync("ListKeyRotations", "Rotations", new() { ["KeyId"] = arn }, cancel) : [];
                keys.Add(FactsOf(metadata, rotations.Select(rotation => (double?)rotation["RotationDate"]).Max()));
            }
            catch (KmsClientException refused) when (refused.IsRefusal)
            {
                keys.Add(key with { Refusal = refused.Message });
            }
        }

        return keys;
    }

    /// <param name="lastRotation">The last rotation in seconds since 1970. Null if there was none.</param>
    public static KeyFacts FactsOf(JsonNode metadata, double? lastRotation) =>
        new((string)metadata["AWSAccountId"]!, (string)metadata["KeyId"]!, (string)metadata["Arn"]!)
        {
            Kind = (string?)metadata["KeySpec"],
            IsExtractable = (string?)metadata["Origin"] switch
            {
                "EXTERNAL_KEY_STORE" => null,
                "EXTERNAL" => true,
                _ => false,
            },
            IsRetired = (string?)metadata["KeyState"] is "Disabled" or "PendingDeletion" or "PendingReplicaDeletion",
            MaterialSince = DateTimeOffset.UnixEpoch.AddSeconds(lastRotation ?? (double)metadata["CreationDate"]!),
        };
}
