using static Strongroom.Kmip.KmipTag;

namespace Strongroom.Kmip.Objects;

/// <summary>The changes that clients can make to attributes.</summary>
public static class ClientAttributes
{
    private const int MaxCount = 200;
    private const int MaxSize = 24 * 1024;
    private const int MaxNameLength = 512;

    /// <summary>Adds attributes to a new object. A single value replaces one from an earlier call, such as that of a template.</summary>
    public static void Include(this AttributeSet set, IEnumerable<KmipAttribute> given)
    {
        Dictionary<string, Ttlv> single = [];
        foreach (var one in given)
        {
            if (one.Rule is { IsMultiple: false } && !single.TryAdd(one.Name, one.Value) && !single[one.Name].IsSameAs(one.Value))
            {
                throw Refusals.Of(Reason.AttributeSingleValued, $"The attribute {one.Name} can have only one value.");
            }

            set.Remove(old => old.Name == one.Name && (one.Rule is { IsMultiple: false } || old.Value.IsSameAs(one.Value)));
            set.Add(one.Rule?.Settable == Settable.Never ? throw ReadOnly(one) : one);
            RequireCount(set);
        }

        Check(set);
    }

    /// <summary>Runs Add, Modify, Set or Delete Attribute.</summary>
    /// <returns>The new value, or the deleted one.</returns>
    public static KmipAttribute Change(this AttributeSet set, KmipRequest request, DateTimeOffset now)
    {
        var payload = request.Payload;
        var current = Inner(payload.Find(CurrentAttribute, ItemType.Structure));
        _ =
            request.Version < 20
                ? payload.Only(UniqueIdentifier, KmipTag.Attribute, AttributeName, AttributeIndex)
                : payload.Only(UniqueIdentifier, CurrentAttribute, NewAttribute, AttributeReference);
        if (request.Operation == Operation.DeleteAttribute)
        {
            var referenceTag = request.Version < 20 ? AttributeName : AttributeReference;
            var reference = current is null ? payload.Require(referenceTag, null) : payload.Find(referenceTag, null);
            var name = reference is null ? current!.Name : KmipAttribute.ReadName(reference);
            var gone = Find(set, name, request.Version < 20 ? payload.Count(AttributeIndex) ?? 0 : null, current);
            set.Remove(gone.Contains);
            if (gone is [])
            {
                throw NotFound(name);
            }

            if (gone[0].Rule is { Settable: not Settable.Always })
            {
                throw ReadOnly(gone[0]);
            }

            return gone[0];
        }

        var given =
            request.Version < 20 ? KmipAttribute.Read(payload.Require(KmipTag.Attribute, null)) : Inner(payload.Require(NewAttribute, ItemType.Structure))!;
        var isAdded = request.Operation == Operation.AddAttribute;
        var changed = Find(set, given.Name, isAdded || request.Version >= 20 ? null : given.Index, current) switch
        {
            _ when !IsSettable(set, given, now) => throw (
                given.Rule?.Settable == Settable.BeforeDate
                    ? Refusals.Of(Reason.WrongKeyLifecycleState, $"The object's state no longer allows a change of {given.Name}.")
                    : ReadOnly(given)
            ),
            [_, ..] when isAdded && given.Rule is { IsMultiple: false } => throw Refusals.Of(
                Reason.AttributeSingleValued,
                $"The object already has the attribute {given.Name}."
            ),
            _ when isAdded => set.Add(given),
            [var old] => set.Replace(old, given.Value),
            [] when request.Operation == Operation.SetAttribute || given.Rule?.Settable == Settable.Stricter => set.Add(given),
            [] => throw NotFound(given.Name),
            _ => throw Refusals.Invalid($"The attribute {given.Name} has several values. Name the one to change in CurrentAttribute."),
        };
        RequireCount(set);
        Check(set);
        return changed;
    }

    private static KmipAttribute[] Find(AttributeSet set, string name, int? index, KmipAttribute? current) =>
        [
            .. set.All.Where(one =>
                one.Name == name && one.Index == (index ?? one.Index) && (current is null || (current.Name == name && current.Value.IsSameAs(one.Value)))
            ),
        ];

    private static KmipAttribute? Inner(Ttlv? wrapper) =>
        wrapper switch
        {
            null => null,
            { Items: [var only] } => KmipAttribute.Read(only),
            _ => throw Refusals.Invalid($"{wrapper.Tag} must have exactly one attribute."),
        };

    private static bool IsSettable(AttributeSet set, KmipAttribute given, DateTimeOffset now) =>
        given.Rule?.Settable switch
        {
            null or Settable.Always => true,
            Settable.BeforeDate => set.StateAt(now) <= (given.Value.Tag == ActivationDate ? ObjectState.PreActive : ObjectState.Active)
                && !set.HasCome(given.Value.Tag, now),
            Settable.Stricter => given.Value.Number == (given.Value.Tag == Sensitive ? 1 : 0),
            _ => false,
        };

    // The other attributes are few and small, and the server adds most of them.
    private static bool IsOptional(KmipAttribute one) => one.Rule is null or { Settable: Settable.Always } or { IsOfCertificate: true };

    private static void RequireCount(AttributeSet set)
    {
        if (set.All.Count(IsOptional) > MaxCount)
        {
            throw Refusals.Of(Reason.ServerLimitExceeded, $"An object can have at most {MaxCount} attributes.");
        }
    }

    private static void Check(AttributeSet set)
    {
        if (set.All.Where(IsOptional).Sum(one => TtlvCodec.SizeOf(one.Store())) > MaxSize)
        {
            throw Refusals.Of(Reason.ServerLimitExceeded, $"The attributes of an object can have at most {MaxSize} bytes.");
        }

        var names = set.Names;
        if (Array.Exists(names, name => name.Length is 0 or > MaxNameLength) || names.Distinct().Count() < names.Length)
        {
            throw Refusals.Invalid($"The names of an object must differ, and have 1 to {MaxNameLength} characters.");
        }
    }

    private static AwsException ReadOnly(KmipAttribute one) =>
        Refusals.Of(Reason.AttributeReadOnly, $"A client can't make this change to the attribute {one.Name}.");

    private static AwsException NotFound(string name) => Refusals.Of(Reason.AttributeNotFound, $"The object has no such value of the attribute {name}.");
}
