using System.Buffers.Text;
using Strongroom.Aws.Records;
using Strongroom.Kms.CryptoOperations;

namespace Strongroom.Kms.Databases;

/// <summary>A secret of Vault's API, with the KMS key that has encrypted it. The alias that the secret was added with may name another key now.</summary>
/// <param name="Material">The id of the key material.</param>
public sealed record SecretKeyUse(VaultSecret Secret, string KeyId, string Material)
{
    /// <summary>The key in each region that Vault's API serves. Usually, all machines serve the same one.</summary>
    internal KeyName[] Keys { get; private init; } = [];

    internal string Name => $"the Vault secret {Secret.Path}";

    internal string Advice =>
        $"If no data needs the secret, run `strongroom vault rename-secret --mount {Secret.Mount} --id {Secret.Id} --new-mount {VaultSecret.RetiredMount} --new-id {Secret.Mount}-{Secret.Id}`";

    /// <summary>Returns null if the secret has no data key yet.</summary>
    public static SecretKeyUse? Of(VaultSecret secret) =>
        secret.Ciphertext is { } text && Base64.IsValid(text) && CiphertextName.Read(Convert.FromBase64String(text)) is { } name
            ? new(secret, name.Key, name.Material)
            : null;

    /// <summary>Returns the secrets that data may need.</summary>
    internal static IEnumerable<SecretKeyUse> In(RecordSet records)
    {
        string[] regions = [.. records.All(ServiceSettings.Kind).Where(one => one.Service == ServiceSettings.Vault).Select(one => one.Region!).Distinct()];
        return records
            .All(VaultSecret.Kind)
            .Where(secret => secret.Mount != VaultSecret.RetiredMount)
            .Select(Of)
            .OfType<SecretKeyUse>()
            .Select(use => use with { Keys = Array.ConvertAll(regions, region => new KeyName(region, use.KeyId)) });
    }
}
