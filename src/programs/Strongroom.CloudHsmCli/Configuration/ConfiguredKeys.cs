namespace Strongroom.CloudHsmCli.Configuration;

/// <summary>
/// The keys that a configuration accepts from its cluster, each as the SHA-256 of a SubjectPublicKeyInfo in hexadecimal. There are two keys
/// only while the cluster's key is being replaced.
/// </summary>
internal sealed record ConfiguredKeys(string? PresentKey, string? NextKey)
{
    public const string PresentSetting = "cluster_key_sha256";
    public const string NextSetting = "next_cluster_key_sha256";

    private const int HexDigits = 64;

    public static ConfiguredKeys Of(JsonObject cluster) => new((string?)cluster[PresentSetting], (string?)cluster[NextSetting]);

    /// <summary>Whether a server with this key may be the cluster. If no key is configured, every key is accepted.</summary>
    public bool Accepts(string key) =>
        PresentKey is null
        || string.Equals(PresentKey, key, StringComparison.OrdinalIgnoreCase)
        || string.Equals(NextKey, key, StringComparison.OrdinalIgnoreCase);

    /// <summary>Pins the key that the cluster presented. If it was the next key, clears that setting.</summary>
    public static void Pin(JsonObject cluster, string key)
    {
        if (string.Equals((string?)cluster[NextSetting], key, StringComparison.OrdinalIgnoreCase))
        {
            cluster.Remove(NextSetting);
        }

        cluster[PresentSetting] = key;
    }

    public static void AcceptNext(JsonObject cluster, string key)
    {
        if (cluster[PresentSetting] is null)
        {
            throw new CommandRefusedException(
                $"No key of the cluster is configured yet, so a next key can't be added. First run the command with {ConfigureOptions.Addresses.Name} ADDRESS"
            );
        }

        if (key.Length != HexDigits || !key.All(char.IsAsciiHexDigit))
        {
            throw new CommandRefusedException($"{ConfigureOptions.NextKey.Name}: {key} is not {HexDigits} hexadecimal digits");
        }

        cluster[NextSetting] = key.ToLowerInvariant();
    }

    public override string ToString() => NextKey is null ? $"{PresentKey}" : $"{PresentKey} or {NextKey}";
}
