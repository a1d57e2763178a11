using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Aws.Upgrades;

namespace Strongroom.Kms.Machines;

/// <summary>
/// Decides what the store gets from the records that a machine had on its own: as a new endpoint, or in the files of release 0.1. Importing the same
/// records again changes nothing. The names of secrets contain their machine, so no secret replaces another one.
/// </summary>
internal static class RecordImport
{
    /// <summary>Returns the store's records together with those of a machine.</summary>
    public static RecordSet Join(RecordSet stored, LocalRecords local, string machine, bool isUnused, DateTimeOffset now)
    {
        var own = local.Committed;
        var withoutIdentitiesAndKeys = own.WithIdentities(identities: null).WithOnly(SessionKey.Kind, []);
        var others = Setting.Write(withoutIdentitiesAndKeys, Setting.CommonIdentities, null);
        var missingInStore = RecordSet.Empty.WritesTo(others).Where(write => stored.ContentOf(write.Path) is null);
        var joined = JoinShared(stored, own, isUnused).Apply(missingInStore);
        foreach (var list in (string[])[Setting.EndpointNames, Setting.EndpointOrigins])
        {
            if (Setting.Read(stored, list) is { } first && Setting.Read(own, list) is { } second)
            {
                var entries = $"{first},{second}".Split(',', StringSplitOptions.RemoveEmptyEntries).Distinct();
                joined = Setting.Write(joined, list, string.Join(',', entries));
            }
        }

        // The machine's session key stays valid until its sessions expire. It doesn't become the current key,
        // because all machines get that one.
        var current = stored.Find(SessionKey.Kind, SessionKey.Current);
        var ownKey = own.Find(SessionKey.Kind, SessionKey.Current);
        var storeHasEndedSessions = current is { EndedOthers: true };
        if (ownKey is { EndedOthers: true } && !storeHasEndedSessions && EarlierIdentities.CommonOf(own) is not null)
        {
            // An admin has ended all sessions while the import waited.
            return joined.WithOnly(SessionKey.Kind, [ownKey]);
        }

        joined = joined.With(SessionKey.Kind, current ?? SessionKey.New());
        var keepsOwnKey = ownKey is not null && !storeHasEndedSessions && (current is null || EarlierIdentities.CommonOf(own) is not null);
        return keepsOwnKey ? joined.With(SessionKey.Kind, new SessionKey(machine, ownKey!.Key) { Expires = now + SessionKey.LongestSession }) : joined;
    }

    /// <summary>Returns the store's records with the machine's own changes of the identities and of the CA.</summary>
    public static RecordSet JoinShared(RecordSet stored, RecordSet own, bool isUnused)
    {
        var common = EarlierIdentities.CommonOf(own); // The identities that were last shared, or null.
        var identities = (own.Identities(), stored.Identities()) switch
        {
            ({ } ours, { } theirs) => common is null && isUnused ? theirs : IdentityMerge.Join(common, ours, theirs),
            var (ours, theirs) => ours ?? theirs,
        };
        var authority = (Setting.Read(own, Setting.EndpointAuthority), Setting.Read(stored, Setting.EndpointAuthority)) switch
        {
            ({ } ours, { } theirs) => common is not null && AuthorityGeneration.Replaces(ours, theirs) ? ours : theirs,
            var (ours, theirs) => ours ?? theirs,
        };
        return Setting.Write(stored.WithIdentities(identities), Setting.EndpointAuthority, authority);
    }
}
