using Strongroom.Aws.Records;

namespace Strongroom.Aws.Identities;

/// <summary>Reads and changes the accounts, users, roles and groups in the deployment's records.</summary>
public sealed class IdentityStore(DeploymentRecords records)
{
    // Readers need no lock, because the value is replaced as a whole. If two readers build it at the same time, both results are right.
    private volatile Cached? _cached;

    private sealed record Cached(RecordSet Source, KnownIdentities Identities);

    /// <summary>Uses the records in a folder, without a KMS.</summary>
    public IdentityStore(string folder)
        : this(new DeploymentRecords(folder)) { }

    public DeploymentRecords Records => records;

    /// <summary>Ends all sessions on all servers, by replacing the key that encrypts session tokens.</summary>
    /// <remarks>Afterwards, the key in an old copy of the records can't create valid tokens.</remarks>
    public void EndSessions() => records.Change(SessionKey.EndAll);

    /// <inheritdoc cref="DeploymentRecords.Read"/>
    public KnownIdentities Read()
    {
        var all = records.Read();
        var cached = _cached;
        if (cached?.Source != all)
        {
            // Parsing is slow, so the identities are reused if only other records have changed.
            var reusable = cached is not null && all.SharesIdentities(cached.Source) ? cached.Identities : null;
            var identities = reusable ?? new KnownIdentities(all.Identities() ?? throw NoIdentitiesError());
            cached = new Cached(all, identities);
            _cached = cached;
        }

        return cached.Identities;
    }

    /// <summary>Changes the identities, as <see cref="DeploymentRecords.Change"/> does. The first change starts with one new account.</summary>
    public IdentityRecord Change(Func<IdentityRecord, IdentityRecord> change) => Change(change, check: (_, changed) => changed);

    /// <param name="check">Gets the records before and after the change, in the same transaction. Returns the latter, or throws.</param>
    internal IdentityRecord Change(Func<IdentityRecord, IdentityRecord> change, Func<RecordSet, RecordSet, RecordSet> check)
    {
        var committed = records.Change(all =>
        {
            var before = all.Identities() ?? new IdentityRecord(IdentityRecord.CurrentFormat, [UniqueId.NewAccountId()], Users: []);
            var changed = check(all, all.WithIdentities(change(before)));
            var hasSessionKey = changed.Find(SessionKey.Kind, SessionKey.Current) is not null;
            return hasSessionKey ? changed : changed.With(SessionKey.Kind, SessionKey.New());
        });
        return committed.Identities()!;
    }

    private IdentityException NoIdentitiesError() =>
        new($"{records.Folder} has no copy of the accounts and users. If the deployment has a KMS, it writes the copy when it serves.");
}
