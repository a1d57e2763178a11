using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;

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
        var ofMachine = local.Committed;
        var withoutIdentitiesAndKeys = ofMachine.WithIdentities(identities: null).WithOnly(SessionKey.Kind, []);
        var others = Setting.Write(withoutIdentitiesAndKeys, Setting.CommonIdentities, null);
        var missingInStore = RecordSet.Empty.WritesTo(others).Where(write => stored.ContentOf(write.Path) is null);
        var joined = JoinShared(stored, ofMachine, isUnused).Apply(missingInStore);
        foreach (var list in (string[])[Setting.EndpointNames, Setting.EndpointOrigins])
        {
            if (Setting.Read(stored, list) is { } inStore && Setting.Read(ofMachine, list) is { } onMachine)
            {
                var entries = $"{inStore},{onMachine}".Split(',', StringSplitOptions.RemoveEmptyEntries).Distinct();
                joined = Setting.Write(joined, list, string.Join(',', entries));
            }
        }

        return JoinSessionKeys(joined, stored, ofMachine, machine, now);
    }

    // The machine's session key stays valid until its sessions expire. It doesn't become the current key,
    // because all machines get that one.
    private static RecordSet JoinSessionKeys(RecordSet joined, RecordSet stored, RecordSet ofMachine, string machine, DateTimeOffset now)
    {
        bool HasSharedIdentities() => EarlierIdentities.FindLastSynchronized(ofMachine) is not null;
        var storedKey = stored.Find(SessionKey.Kind, SessionKey.Current);
        var machineKey = ofMachine.Find(SessionKey.Kind, SessionKey.Current);
        var storeHasEndedSessions = storedKey is { EndedOthers: true };
        if (machineKey is { EndedOthers: true } && !storeHasEndedSessions && HasSharedIdentities())
        {
            // An admin has ended all sessions while the import waited.
            return joined.WithOnly(SessionKey.Kind, [machineKey]);
        }

        joined = joined.With(SessionKey.Kind, storedKey ?? SessionKey.New());
        var keepsMachineKey = machineKey is not null && !storeHasEndedSessions && (storedKey is null || HasSharedIdentities());
        return keepsMachineKey ? joined.With(SessionKey.Kind, new SessionKey(machine, machineKey!.Key) { Expires = now + SessionKey.LongestSession }) : joined;
    }

    // Merges this machine's changes of the identities and of the CA into the store's records.
    private static RecordSet JoinShared(RecordSet stored, RecordSet own, bool isUnused)
    {
        var mergeBase = EarlierIdentities.FindLastSynchronized(own); // Null if the machine has shared no identities.
        var identities = (own.Identities(), stored.Identities()) switch
        {
            ({ } ours, { } theirs) => mergeBase is null && isUnused ? theirs : IdentityMerge.Join(mergeBase, ours, theirs),
            var (ours, theirs) => ours ?? theirs,
        };
        var authority = (Setting.Read(own, Setting.EndpointAuthority), Setting.Read(stored, Setting.EndpointAuthority)) switch
        {
            ({ } ours, { } theirs) => mergeBase is not null && AuthorityGeneration.Replaces(ours, theirs) ? ours : theirs,
            var (ours, theirs) => ours ?? theirs,
        };
        return Setting.Write(stored.WithIdentities(identities), Setting.EndpointAuthority, authority);
    }
}
