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
        Dictionary<string, Ttlv> singleValues = [];
        foreach (var attribute in given)
        {
            var isSingle = attribute.Rule is { IsMultiple: false };
            var isRepeated = isSingle && !singleValues.TryAdd(attribute.Name, attribute.Value);
            if (isRepeated && !singleValues[attribute.Name].IsSameAs(attribute.Value))
            {
                throw Refusals.Of(Reason.AttributeSingleValued, $"The attribute {attribute.Name} can have only one value.");
            }

            set.Remove(old => old.Name == attribute.Name && (isSingle || old.Value.IsSameAs(attribute.Value)));
            if (attribute.Rule?.Settable == Settable.Never)
            {
                throw ReadOnlyError(attribute);
            }

            set.Add(attribute);
            CheckCountLimit(set);
        }

        CheckSizeAndNames(set);
    }

    /// <summary>Runs Add, Modify, Set or Delete Attribute. Returns the new value, or the deleted one.</summary>
    public static KmipAttribute Change(this AttributeSet set, KmipRequest request, DateTimeOffset now)
    {
        var payload = request.Payload;
        var current = ReadSingleAttribute(payload.Find(CurrentAttribute, ItemType.Structure));
        var isV1 = request.Version < Versions.V2_0;
        KmipTag[] allowedFields = isV1
            ? [UniqueIdentifier, KmipTag.Attribute, AttributeName, AttributeIndex]
            : [UniqueIdentifier, CurrentAttribute, NewAttribute, AttributeReference];
        payload.Only(allowedFields);
        if (request.Operation == Operation.DeleteAttribute)
        {
            return Delete(set, request, current);
        }

        var given = isV1 ? KmipAttribute.Read(payload.Require(KmipTag.Attribute)) : ReadSingleAttribute(payload.Require(NewAttribute, ItemType.Structure))!;
        var isAdd = request.Operation == Operation.AddAttribute;
        if (!IsSettable(set, given, now))
        {
            throw given.Rule?.Settable == Settable.BeforeDate
                ? Refusals.Of(Reason.WrongKeyLifecycleState, $"The object's state no longer allows a change of {given.Name}.")
                : ReadOnlyError(given);
        }

        int? index = isV1 && !isAdd ? given.Index : null;
        var existing = Find(set, given.Name, index, current);
        var changed = existing switch
        {
            [_, ..] when isAdd && given.Rule is { IsMultiple: false } => throw Refusals.Of(
                Reason.AttributeSingleValued,
                $"The object already has the attribute {given.Name}."
            ),
            _ when isAdd => set.Add(given),
            [var old] => set.Replace(old, given.Value),
            [] when request.Operation == Operation.SetAttribute || given.Rule?.Settable == Settable.Stricter => set.Add(given),
            [] => throw NotFound(given.Name),
            _ => throw Refusals.Invalid($"The attribute {given.Name} has several values. Name the one to change in CurrentAttribute."),
        };
        CheckCountLimit(set);
        CheckSizeAndNames(set);
        return changed;
    }

    private static KmipAttribute Delete(AttributeSet set, KmipRequest request, KmipAttribute? current)
    {
        var payload = request.Payload;
        var isV1 = request.Version < Versions.V2_0; // 1.x names a value by index, 2.x by CurrentAttribute.
        var referenceTag = isV1 ? AttributeName : AttributeReference;
        var reference = current is null ? payload.Require(referenceTag) : payload.Find(referenceTag);
        var name = reference is null ? current!.Name : KmipAttribute.ReadName(reference);
        int? index = isV1 ? payload.FindNonNegative(AttributeIndex) ?? 0 : null;
        var deleted = Find(set, name, index, current);
        set.Remove(deleted.Contains);
        if (deleted is [])
        {
            throw NotFound(name);
        }

        var isDeletable = deleted[0].Rule is null or { Settable: Settable.Always };
        return isDeletable ? deleted[0] : throw ReadOnlyError(deleted[0]);
    }

    // A null index or current value matches every value of the attribute.
    private static KmipAttribute[] Find(AttributeSet set, string name, int? index, KmipAttribute? current)
    {
        bool HasIndex(KmipAttribute old) => index is null || old.Index == index;
        bool IsCurrent(KmipAttribute old) => current is null || (current.Name == name && current.Value.IsSameAs(old.Value));
        return [.. set.All.Where(old => old.Name == name && HasIndex(old) && IsCurrent(old))];
    }

    private static KmipAttribute? ReadSingleAttribute(Ttlv? wrapper) =>
        wrapper switch
        {
            null => null,
            { Items: [var only] } => KmipAttribute.Read(only),
            _ => throw Refusals.Invalid($"{wrapper.Tag} must have exactly one attribute."),
        };

    private static bool IsSettable(AttributeSet set, KmipAttribute given, DateTimeOffset now)
    {
        var tag = given.Value.Tag;
        var lastChangeableState = tag == ActivationDate ? ObjectState.PreActive : ObjectState.Active;
        var stricterValue = tag == Sensitive ? 1 : 0; // Sensitive = true, or Extractable = false
        return given.Rule?.Settable switch
        {
            null or Settable.Always => true, // A custom attribute has no rule.
            Settable.BeforeDate => set.StateAt(now) <= lastChangeableState && !set.IsDateReached(tag, now),
            Settable.Stricter => given.Value.Number == stricterValue,
            _ => false,
        };
    }

    // All other attributes are few and small, and the server sets most of them.
    private static bool CountsTowardsLimits(KmipAttribute attribute) => attribute.Rule is null or { Settable: Settable.Always } or { IsOfCertificate: true };

    private static void CheckCountLimit(AttributeSet set)
    {
        if (set.All.Count(CountsTowardsLimits) > MaxCount)
        {
            throw Refusals.Of(Reason.ServerLimitExceeded, $"An object can have at most {MaxCount} attributes.");
        }
    }

    private static void CheckSizeAndNames(AttributeSet set)
    {
        if (set.All.Where(CountsTowardsLimits).Sum(attribute => TtlvCodec.SizeOf(attribute.ToStoredForm())) > MaxSize)
        {
            throw Refusals.Of(Reason.ServerLimitExceeded, $"The attributes of an object can have at most {MaxSize} bytes.");
        }

        var names = set.Names;
        if (Array.Exists(names, name => name.Length is 0 or > MaxNameLength) || names.Distinct().Count() < names.Length)
        {
            throw Refusals.Invalid($"The names of an object must differ, and have 1 to {MaxNameLength} characters.");
        }
    }

    private static AwsException ReadOnlyError(KmipAttribute attribute) =>
        Refusals.Of(Reason.AttributeReadOnly, $"A client can't make this change to the attribute {attribute.Name}.");

    private static AwsException NotFound(string name) => Refusals.Of(Reason.AttributeNotFound, $"The object has no such value of the attribute {name}.");
}
