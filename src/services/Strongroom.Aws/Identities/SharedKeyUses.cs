using Strongroom.Aws.Records;
using Strongroom.Files;

namespace Strongroom.Aws.Identities;

/// <summary>
/// The newest use of each access key and Vault token at any machine. With several machines, each server copies its
/// <see cref="AccessKeyUses"/> to the deployment's records.
/// </summary>
public sealed class SharedKeyUses(DeploymentRecords records)
{
    internal const string Folder = "key-uses";

    // Each write makes all machines rewrite their copy of the records. AWS also records one use in 15 minutes.
    private static readonly TimeSpan Precision = TimeSpan.FromMinutes(15);

    private static readonly RecordKind<Entry> Kind = new(Folder, IdentityJson.Default.Entry, use => use.AccessKeyId);

    internal sealed record Entry(string AccessKeyId, AccessKeyUse Use);

    /// <summary>Returns the last uses by access key id. Those from other machines can be 15 minutes behind.</summary>
    /// <exception cref="IdentityException">The records can't be read.</exception>
    public IReadOnlyDictionary<string, AccessKeyUse> Read()
    {
        var uses = new Dictionary<string, AccessKeyUse>(AccessKeyUses.Read(records.Folder));
        foreach (var (id, shared) in records.Read().All(Kind))
        {
            if (!uses.TryGetValue(id, out var local) || local.Time < shared.Time)
            {
                uses[id] = shared;
            }
        }

        return uses;
    }

    /// <summary>Shares this machine's uses of access keys once a minute.</summary>
    /// <param name="canShare">Whether the KMS is serving. While it is not, nothing is shared.</param>
    public Task RunAsync(Func<bool> canShare, TimeProvider time, CancellationToken stop) =>
        Background.RepeatAsync(
            TimeSpan.FromMinutes(1),
            time,
            cancel => canShare() ? Task.Run(Share, cancel) : Task.CompletedTask,
            // These failures are ignored here, because other checks report missing or unchangeable records.
            failed => failed is IdentityException or IOException or UnauthorizedAccessException,
            _ => { },
            stop
        );

    /// <summary>Stores this machine's newer uses, and deletes those of deleted access keys.</summary>
    internal void Share()
    {
        if (records.Local.Home != RecordHome.SharedKms)
        {
            return;
        }

        var local = AccessKeyUses.Read(records.Folder);
        records.ChangeIfNeeded(all => Merge(all, local));
    }

    /// <summary>Forgets deleted keys and tokens. Stores each local use that is new, or 15 minutes newer.</summary>
    internal static RecordSet Merge(RecordSet all, IReadOnlyDictionary<string, AccessKeyUse> local)
    {
        var users = all.Identities()?.Users ?? [];
        var existingIds = users.SelectMany(user => user.Keys).Select(key => key.Id).ToHashSet();
        existingIds.UnionWith(all.All(VaultToken.Kind).Select(token => token.UseId));
        var merged = all.Without(Kind, entry => !existingIds.Contains(entry.AccessKeyId));
        foreach (var (id, use) in local.Where(entry => existingIds.Contains(entry.Key)))
        {
            if (all.Find(Kind, id) is not { } stored || use.Time - stored.Use.Time >= Precision)
            {
                merged = merged.With(Kind, new Entry(id, use));
            }
        }

        return merged;
    }
}
