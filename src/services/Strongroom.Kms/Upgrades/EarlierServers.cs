using System.Text;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Aws.Upgrades;
using Strongroom.Kms.Machines;
using Strongroom.Store;

namespace Strongroom.Kms.Upgrades;

/// <summary>
/// Serves beside servers of release 0.1, which stop at a record that they don't know. Until all are upgraded, identities and the CA stay in the
/// <see cref="IdentitiesRecord"/>, and the other records stay on each machine. This class is the only entrance to its folder.
/// </summary>
internal sealed class EarlierServers(RecordStore store, DeploymentRecords records, IMachine? machine)
{
    // The record contains the identities in Base64.
    private const int MaxIdentityBytes = (StoreLimits.TransactionBytes - 20_000) / 4 * 3;

    /// <summary>The reason why the import waits; null if it can begin. Only <see cref="PrepareAsync"/> changes this.</summary>
    public string? WaitsFor
    {
        get => Volatile.Read(ref field);
        private set => Volatile.Write(ref field, value);
    } = machine is null ? null : "a backup";

    /// <summary>Returns the identities, the CA and the awaited imports in release 0.1's shared record.</summary>
    public static RecordSet RecordsOf(IdentitiesRecord shared)
    {
        var identities = RecordSet.Empty.WithIdentities(EarlierIdentities.Read(shared.Content));
        var withCa = Setting.Write(identities, Setting.EndpointAuthority, shared.Authority);
        var awaited = (shared.Upgraded ?? []).Select(server => new Receipt(server, default));
        return withCa.WithOnly(Receipt.AwaitedImports, [.. awaited]);
    }

    /// <summary>Makes a backup, and announces that this server is upgraded. Sets <see cref="WaitsFor"/>.</summary>
    /// <remarks>This takes as long as a backup.</remarks>
    public async Task PrepareAsync(CancellationToken cancel)
    {
        if (machine is null)
        {
            return;
        }

        if (await machine.BackUpAsync(cancel) is { } cause)
        {
            WaitsFor = $"a backup, which has failed: {cause}";
            return;
        }

        if (!store.IsShared || store.State.Deployment.Identities is null)
        {
            WaitsFor = null;
            return;
        }

        var upgraded = store.State.Deployment.Identities?.Upgraded ?? [];
        if (!upgraded.Contains(machine.Server))
        {
            upgraded = await store.ChangeAsync(Announce, cancel);
        }

        var servers = await machine.ListServersAsync(cancel); // Null if no HSM answers.
        WaitsFor = servers?.Except(upgraded).ToArray() switch
        {
            null => "an HSM of this machine, which lists the other servers",
            [] => null,
            var notUpgraded =>
                $"{string.Join(", ", notUpgraded)}. Upgrade and start each of these servers, or withdraw it with `strongroom kms server delete`. Only its own backups then have its Vault secrets",
        };

        string[] Announce(ChangeSet changes)
        {
            if (changes.Deployment() is not { Head: null, Identities: { } shared })
            {
                return [];
            }

            string[] all = [.. (shared.Upgraded ?? []).Union([machine.Server])];
            changes.Put(shared with { Upgraded = all });
            return all;
        }
    }

    /// <summary>Takes the changes of the other servers into this machine's file. Needs no HSM.</summary>
    public LocalRecords Receive(IdentitiesRecord? shared, RecordHome home) =>
        records.Update(local =>
        {
            var merged = shared is null ? local.WithQueue() : Receive(local.WithQueue(), shared);
            var updated = local with { Home = store.IsShared ? home : RecordHome.File, IsWithdrawn = false };
            var isUnchanged = local.Queue is [] && local.Committed.WritesTo(merged) is [];
            return isUnchanged ? updated : updated with { Committed = merged, Queue = [] };
        });

    /// <summary>Commits a change locally. It first shares any unshared changes of identities or the CA.</summary>
    /// <returns>False if another commit came first.</returns>
    public async Task<bool> SendAsync(StoredDeployment basis, LocalRecords local, RecordWrite[] writes, CancellationToken cancel)
    {
        var changed = local.Committed.Apply(writes);
        if (store.IsShared && basis.Identities is { } shared && HasUnsharedChanges(changed, shared))
        {
            var content = EarlierIdentities.Write(changed.Identities()!);
            var next = shared with { Content = content, Authority = Setting.Read(changed, Setting.EndpointAuthority) };
            if (next.Content.Length <= MaxIdentityBytes)
            {
                if (!await store.ChangeAsync(changes => PutIfUnchanged(changes, shared, next), cancel))
                {
                    return false;
                }

                changed = Setting.Write(changed, Setting.CommonIdentities, Encoding.UTF8.GetString(next.Content));
            }
            else if (!changed.SharesIdentities(local.Committed))
            {
                throw KmsErrors.LimitExceeded("Release 0.1 can't share this many users and policies. Upgrade all KMS servers first.");
            }
        }

        records.Update(current => current with { Committed = current.Committed.Apply(local.Committed.WritesTo(changed)) });
        return true;
    }

    private static bool HasUnsharedChanges(RecordSet own, IdentitiesRecord shared)
    {
        var stored = RecordsOf(shared);
        var joined = RecordImport.JoinShared(stored, own, isUnused: false);
        return stored.WritesTo(joined) is not [];
    }

    private static bool PutIfUnchanged(ChangeSet changes, IdentitiesRecord expected, IdentitiesRecord next)
    {
        if (changes.Deployment() is not { Head: null } current || current.Identities != expected)
        {
            return false;
        }

        changes.Put(next);
        return true;
    }

    // Merges the shared identities and CA into this machine's records, and remembers the shared version.
    private RecordSet Receive(RecordSet own, IdentitiesRecord shared)
    {
        var joined = RecordImport.JoinShared(RecordsOf(shared), own, machine?.IsUnused(own) == true);
        var withIdentities = own.WithIdentities(joined.Identities());
        var withCa = Setting.Write(withIdentities, Setting.EndpointAuthority, Setting.Read(joined, Setting.EndpointAuthority));
        return Setting.Write(withCa, Setting.CommonIdentities, Encoding.UTF8.GetString(shared.Content));
    }
}
