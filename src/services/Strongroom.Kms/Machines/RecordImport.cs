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
        var others = Setting.Write(own.WithIdentities(null).WithOnly(SessionKey.Kind, []), Setting.CommonIdentities, null);
        var joined = JoinShared(stored, own, isUnused).Apply(RecordSet.Empty.WritesTo(others).Where(write => stored.ContentOf(write.Path) is null));
        foreach (var list in (string[])[Setting.EndpointNames, Setting.EndpointOrigins])
        {
            string?[] both = [Setting.Read(stored, list), Setting.Read(own, list)];
            joined = both is [{ } first, { } second]
                ? Setting.Write(joined, list, string.Join(',', $"{first},{second}".Split(',', StringSplitOptions.RemoveEmptyEntries).Distinct()))
                : joined;
        }

        // The machine's key stays valid until its sessions have expired. Every machine has a copy of the current key, so that one is new.
        var current = stored.Find(SessionKey.Kind, SessionKey.Current);
        if (
            own.Find(SessionKey.Kind, SessionKey.Current) is { EndedOthers: true } ending
            && current is not { EndedOthers: true }
            && EarlierIdentities.CommonOf(own) is not null
        )
        {
            // An admin has ended all sessions while the import waited.
            return joined.WithOnly(SessionKey.Kind, [ending]);
        }

        return
            own.Find(SessionKey.Kind, SessionKey.Current) is { } key
            && current is not { EndedOthers: true }
            && (current is null || EarlierIdentities.CommonOf(own) is not null)
            ? joined
                .With(SessionKey.Kind, current ?? SessionKey.New())
                .With(SessionKey.Kind, new SessionKey(machine, key.Key) { Expires = now + SessionKey.LongestSession })
            : joined.With(SessionKey.Kind, current ?? SessionKey.New());
    }

    /// <summary>Returns the store's records with the machine's own changes of the identities and of the CA.</summary>
    public static RecordSet JoinShared(RecordSet stored, RecordSet own, bool isUnused)
    {
        var common = EarlierIdentities.CommonOf(own);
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
