using Strongroom.Files;
using Strongroom.Kmip;
using Strongroom.Kmip.Objects;

namespace Strongroom.Kms.Kmip;

/// <summary>Writes objects. The writes of one scope run one after the other, because changes in the same commit would not see each other's names.</summary>
internal sealed class ObjectWrites(RecordStore records, MissingObjects missing, PassedTime passed)
{
    private const int MaxObjectsOfScope = 1_000_000;

    /// <summary>Changes the attributes of the request's object.</summary>
    public Task ChangeAsync(KmipCall call, Action<AttributeSet> change, CancellationToken cancel) =>
        WriteAsync(call, target => [Change(target!, change, call.Now)], cancel);

    /// <param name="write">Gets the newest version of the request's object, and returns the records. It can run several times.</param>
    public async Task WriteAsync(KmipCall call, Func<KmipObject?, KmipObject[]> write, CancellationToken cancel)
    {
        KmipObject[] Write(ChangeSet set)
        {
            var all = write(KmipAccess.Confirm(call, set));
            foreach (var made in all.Where(one => one.Id != call.Target?.Id))
            {
                RequireNew(set, made, set.KmipClient(call.Client.Path)!.Key);
            }

            return all;
        }

        foreach (var written in await WriteAsync(call.Client.Place, Write, cancel))
        {
            call.Call.IsAbout(written.Arn);
        }
    }

    public async Task<KmipObject[]> WriteAsync(KmipScope scope, Func<ChangeSet, KmipObject[]> write, CancellationToken cancel)
    {
        // A waiting period may begin.
        passed.Look();
        return await records.ChangeUnderLockAsync(
            scope.Arn,
            set =>
            {
                var written = write(set);
                foreach (var one in written)
                {
                    Check(set, one, written);
                    set.Put(one);
                }

                return written;
            },
            cancel
        );
    }

    public static KmipObject Change(KmipObject old, Action<AttributeSet> change, DateTimeOffset now)
    {
        var attributes = AttributeSet.Read(old.Attributes);
        change(attributes);
        attributes.Set(Ttlv.Of(KmipTag.LastChangeDate, now));
        return old.With(attributes, now);
    }

    private void RequireNew(ChangeSet set, KmipObject made, string keyOfScope)
    {
        missing.RequireNot(made.Scope, made.Identifier);
        if (set.KmipObject(made.Id) is { } other && other.Scope != made.Scope)
        {
            throw Refusals.Of(Reason.GeneralFailure, "Another import of this identifier ran at the same time. Repeat the request.");
        }

        if ((set.KmipObject(made.Id) ?? set.State.Kmip.Object(made.Scope, made.Identifier)) is not null)
        {
            throw Refusals.Of(
                Reason.ObjectAlreadyExists,
                "An object has this identifier. It is never replaced, even if it is destroyed, because data may need it."
            );
        }

        if (made.Key != keyOfScope)
        {
            throw Refusals.Of(Reason.GeneralFailure, "The scope has just moved to another KMS key. Repeat the request.");
        }
    }

    // Objects that are written together can share a name, like the halves of a pair.
    private void Check(ChangeSet set, KmipObject one, KmipObject[] written)
    {
        var index = set.State.Kmip;
        var old = set.KmipObject(one.Id);
        if (one.Format > (old?.Format ?? RecordJson.Format))
        {
            records.RequireUpgradedServers();
        }

        if (old?.Key != one.Key)
        {
            KeyStates.Require(set.Key(new KeyName(one.Scope.Region, one.Key)) ?? throw KmsErrors.NoKey(one.Key), KeyNeed.NotEnding);
        }

        if (old is null && index.CountsIn(one.Scope).Values.Sum() >= MaxObjectsOfScope)
        {
            throw Refusals.Of(Reason.ServerLimitExceeded, $"A scope can have at most {MaxObjectsOfScope} objects, including destroyed ones.");
        }

        foreach (var name in one.Deletion is null ? one.Names.Except(old is { Deletion: null } ? old.Names : []).Where(KmipIndex.IsUnique) : [])
        {
            if (index.RivalsOf(one, name).FirstOrDefault(other => !Array.Exists(written, own => own.Id == other.Id)) is { } owner)
            {
                throw Refusals.Of(Reason.NonUniqueNameAttribute, $"The object {owner.Id} already has the name {name}.");
            }

            missing.RequireNone(one.Scope);
        }
    }
}
