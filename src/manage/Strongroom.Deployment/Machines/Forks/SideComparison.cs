namespace Strongroom.Deployment.Machines.Forks;

/// <summary>Compares the two sides of a fork. It needs no key, because the paths of records are not encrypted.</summary>
internal sealed class SideComparison
{
    // The first row that matches names a record. Records without a row are bookkeeping, such as the heads of the logs.
    private static readonly (bool IsOfKms, string Prefix, string One, string Many)[] Kinds =
    [
        (false, "objects/", "HSM key", "HSM keys"),
        (false, "users/", "HSM user", "HSM users"),
        (false, "members/", "HSM", "HSMs"),
        (false, "anchors/", "trust anchor", "trust anchors"),
        (false, "quorum", "setting", "settings"),
        (false, "mtls", "setting", "settings"),
        (false, "settings", "setting", "settings"),
        (false, "shared/shared-settings/", "setting", "settings"),
        (true, "keys/", "KMS key", "KMS keys"),
        (true, "aliases/", "alias", "aliases"),
        (true, "grants/", "grant", "grants"),
        (true, "stores/", "custom key store", "custom key stores"),
        (true, "kmip-objects/", "KMIP object", "KMIP objects"),
        (true, "kmip-clients/", "KMIP client", "KMIP clients"),
        (true, "deployment/users/", "IAM user", "IAM users"),
        (true, "deployment/roles/", "IAM role", "IAM roles"),
        (true, "deployment/groups/", "IAM group", "IAM groups"),
        (true, "deployment/managed-policies/", "IAM policy", "IAM policies"),
        (true, "deployment/vault-secrets/", "Vault secret", "Vault secrets"),
        (true, "deployment/vault-tokens/", "Vault token", "Vault tokens"),
        (true, "deployment/", "setting", "settings"),
    ];

    private readonly Item[] _onlyOnMachine;
    private readonly Item[] _onlyInStore;
    private readonly Item[] _changed;

    private SideComparison(Dictionary<Item, ulong> machine, Dictionary<Item, ulong> store)
    {
        _onlyOnMachine = [.. machine.Keys.Except(store.Keys)];
        _onlyInStore = [.. store.Keys.Except(machine.Keys)];
        _changed = [.. machine.Keys.Intersect(store.Keys).Where(item => machine[item] != store[item])];
    }

    private readonly record struct Item(int Kind, string Name);

    public ForkDifference Counts => new(Summarize(_onlyOnMachine), Summarize(_onlyInStore), Summarize(_changed));

    public static async Task<SideComparison> RunAsync(StorePair ownSide, StorePair store, CancellationToken cancel) =>
        new(await ReadRecordHashesAsync(ownSide, cancel), await ReadRecordHashesAsync(store, cancel));

    /// <summary>Returns a checksum of one side's records. It ignores internal records, such as the head.</summary>
    public static async Task<uint> FingerprintAsync(StorePair side, CancellationToken cancel)
    {
        var hashes = await ReadRecordHashesAsync(side, cancel);
        return hashes.Values.Aggregate(0u, (fingerprint, hash) => fingerprint ^ unchecked((uint)hash));
    }

    /// <summary>Returns a line for each difference. An HSM key is named by its reference.</summary>
    public string FormatDifferences(string machine) =>
        string.Concat([
            .. FormatLines($"only on {machine}", _onlyOnMachine),
            .. FormatLines("only in the cluster's store", _onlyInStore),
            .. FormatLines("different", _changed),
        ]);

    private static IEnumerable<string> FormatLines(string place, Item[] items) => items.Select(item => $"{place}: {Kinds[item.Kind].One} {item.Name}\n");

    private static string Summarize(Item[] items)
    {
        var counts = items.OrderBy(item => item.Kind).CountBy(item => (Kinds[item.Kind].One, Kinds[item.Kind].Many));
        return string.Join(", ", counts.Select(kind => Plural.Of(kind.Value, kind.Key.One, kind.Key.Many)));
    }

    // Returns a record's name for people: an HSM key's reference in hex, or else the path without its folder.
    private static string NameOf(string path, string prefix) =>
        prefix switch
        {
            "objects/" => "0x" + path[prefix.Length..],
            [.., '/'] => path[prefix.Length..],
            _ => path,
        };

    private static async Task<Dictionary<Item, ulong>> ReadRecordHashesAsync(StorePair side, CancellationToken cancel)
    {
        Dictionary<Item, ulong> hashes = [];
        foreach (var (location, isOfKms) in new[] { (side.Cluster, false), (side.Kms, true) })
        {
            foreach (var (path, record) in await StorePair.ListAsync(location, cancel))
            {
                var kind = Array.FindIndex(Kinds, row => row.IsOfKms == isOfKms && path.StartsWith(row.Prefix, StringComparison.Ordinal));
                if (kind >= 0)
                {
                    hashes[new(kind, NameOf(path, Kinds[kind].Prefix))] = record.Hash;
                }
            }
        }

        return hashes;
    }
}
