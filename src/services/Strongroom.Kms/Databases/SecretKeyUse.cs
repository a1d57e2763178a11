using System.Buffers.Text;
using Strongroom.Aws.Records;
using Strongroom.Kms.CryptoOperations;

namespace Strongroom.Kms.Databases;

/// <summary>A secret of Vault's API, with the KMS key that has encrypted it. The alias that the secret was added with may name another key now.</summary>
public sealed record SecretKeyUse(VaultSecret Secret, string KeyId, string Material)
{
    /// <summary>The key in each region that Vault's API serves. Usually, all machines serve the same one.</summary>
    internal KeyName[] Keys { get; private init; } = [];

    internal string Name => $"the Vault secret {Secret.Path}";

    internal string Advice =>
        $"If no data needs the secret, run `strongroom vault secret rename {Secret.Id} --mount {Secret.Mount} --new-mount {VaultSecret.RetiredMount} --new-id {Secret.Mount}-{Secret.Id}`";

    /// <summary>Returns null if the secret has no data key yet.</summary>
    public static SecretKeyUse? Of(VaultSecret secret)
    {
        var isBase64 = secret.Ciphertext is { } text && Base64.IsValid(text);
        var name = isBase64 ? CiphertextName.Read(Convert.FromBase64String(secret.Ciphertext!)) : null;
        return name is null ? null : new SecretKeyUse(secret, name.Key, name.Material);
    }

    /// <summary>Returns the secrets that have a data key and are not retired, each with its KMS key.</summary>
    internal static IEnumerable<SecretKeyUse> ListActive(RecordSet records)
    {
        var vaultSettings = records.All(ServiceSettings.Kind).Where(entry => entry.Service == ServiceSettings.Vault);
        string[] regions = [.. vaultSettings.Select(entry => entry.Region!).Distinct()];
        return records
            .All(VaultSecret.Kind)
            .Where(secret => secret.Mount != VaultSecret.RetiredMount)
            .Select(Of)
            .OfType<SecretKeyUse>() // Skips secrets without a data key.
            .Select(use => use with { Keys = Array.ConvertAll(regions, region => new KeyName(region, use.KeyId)) });
    }
}
