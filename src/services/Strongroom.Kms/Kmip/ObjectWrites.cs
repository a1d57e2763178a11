using Strongroom.Files;
using Strongroom.Kmip;
using Strongroom.Kmip.Objects;

namespace Strongroom.Kms.Kmip;

/// <summary>Writes objects. The writes of one scope run one after the other, because changes in the same commit would not see each other's names.</summary>
internal sealed class ObjectWrites(RecordStore records, MissingObjects missing, PassedTime passed)
{
    private const int MaxObjectsOfScope = 1_000_000;

    public Task ChangeAsync(KmipCall call, Action<AttributeSet> change, CancellationToken cancel) =>
        WriteAsync(call, target => [Change(target!, change, call.Now)], cancel);

    /// <param name="write">Gets the newest version of the request's object, and returns the records. It can run several times.</param>
    public async Task WriteAsync(KmipCall call, Func<KmipObject?, KmipObject[]> write, CancellationToken cancel)
    {
        KmipObject[] Write(ChangeSet set)
        {
            var objects = write(KmipAccess.Reauthorise(call, set));
            foreach (var created in objects.Where(stored => stored.Id != call.Target?.Id))
            {
                RequireNew(set, created, set.KmipClient(call.Client.Path)!.Key);
            }

            return objects;
        }

        foreach (var written in await WriteAsync(call.Client.FullScope, Write, cancel))
        {
            call.Call.AddResource(written.Arn);
        }
    }

    public async Task<KmipObject[]> WriteAsync(KmipScope scope, Func<ChangeSet, KmipObject[]> write, CancellationToken cancel)
    {
        passed.Look(); // Records the clocks, because Destroy starts a waiting period.
        return await records.ChangeUnderLockAsync(scope.Arn, CheckAndPut, cancel);

        KmipObject[] CheckAndPut(ChangeSet set)
        {
            var written = write(set);
            foreach (var changed in written)
            {
                Check(set, changed, written);
                set.Put(changed);
            }

            return written;
        }
    }

    public static KmipObject Change(KmipObject old, Action<AttributeSet> change, DateTimeOffset now)
    {
        var attributes = AttributeSet.Deserialize(old.Attributes);
        change(attributes);
        attributes.Set(Ttlv.Of(KmipTag.LastChangeDate, now));
        return old.WithAttributes(attributes, now);
    }

    private void RequireNew(ChangeSet set, KmipObject created, string currentScopeKey)
    {
        missing.RequireNotMissing(created.Scope, created.Identifier);
        if (set.KmipObject(created.Id) is { } other && other.Scope != created.Scope)
        {
            throw Refusals.Of(Reason.GeneralFailure, "Another import of this identifier ran at the same time. Repeat the request.");
        }

        if ((set.KmipObject(created.Id) ?? set.State.Kmip.Object(created.Scope, created.Identifier)) is not null)
        {
            throw Refusals.Of(
                Reason.ObjectAlreadyExists,
                "An object has this identifier. It is never replaced, even if it is destroyed, because data may need it."
            );
        }

        if (created.Key != currentScopeKey)
        {
            throw Refusals.Of(Reason.GeneralFailure, "The scope has just moved to another KMS key. Repeat the request.");
        }
    }

    // Checks an object's key, limit and names. Objects written together, like a pair, can share a name.
    private void Check(ChangeSet set, KmipObject changed, KmipObject[] written)
    {
        var index = set.State.Kmip;
        var old = set.KmipObject(changed.Id);
        if (old?.Key != changed.Key)
        {
            var key = set.Key(new KeyName(changed.Scope.Region, changed.Key)) ?? throw KmsErrors.NoKey(changed.Key);
            KeyStates.Require(key, KeyNeed.NotEnding);
        }

        if (old is null && index.CountsIn(changed.Scope).Values.Sum() >= MaxObjectsOfScope)
        {
            throw Refusals.Of(Reason.ServerLimitExceeded, $"A scope can have at most {MaxObjectsOfScope} objects, including destroyed ones.");
        }

        var earlierNames = old is { Deletion: null } ? old.Names : [];
        var newNames = changed.Deletion is null ? changed.Names.Except(earlierNames).Where(KmipIndex.IsUnique) : [];
        foreach (var name in newNames)
        {
            var owner = index.OtherOwnersOfName(changed, name).FirstOrDefault(other => !IsBeingWritten(other.Id));
            if (owner is not null)
            {
                throw Refusals.Of(Reason.NonUniqueNameAttribute, $"The object {owner.Id} already has the name {name}.");
            }

            missing.RequireNoneMissing(changed.Scope); // An object that is set aside as damaged might have the name.
        }

        bool IsBeingWritten(string id) => Array.Exists(written, sibling => sibling.Id == id);
    }
}
