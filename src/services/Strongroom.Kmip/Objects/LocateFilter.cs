using static Strongroom.Kmip.KmipTag;

namespace Strongroom.Kmip.Objects;

/// <summary>The conditions of Locate (KMIP 1.4, section 4.9). A condition that it does not understand is refused.</summary>
public sealed class LocateFilter
{
    private const int MaxConditions = 64;
    private const int Online = 1;
    private const int Destroyed = 4;

    private readonly ILookup<string, Ttlv> _conditions;
    private readonly int _storageMask;

    public LocateFilter(Ttlv request)
    {
        // FortiGate puts its conditions into a TemplateAttribute.
        var direct = request.All(KmipTag.Attribute);
        var inTemplate = request.Find(TemplateAttribute, ItemType.Structure)?.Only(KmipTag.Attribute).Items ?? [];
        var inAttributes = request.Find(Attributes, ItemType.Structure)?.Items ?? [];
        Ttlv[] onlyFresh = request.Choice<GroupMember>(ObjectGroupMember) is null ? [] : [Ttlv.Of(Fresh, flag: true)];
        Ttlv[] conditions = [.. direct, .. inTemplate, .. inAttributes, .. onlyFresh];
        _conditions = conditions.Select(KmipAttribute.Read).ToLookup(entry => entry.Name, entry => entry.Value);
        var mask = request.FindNonNegative(StorageStatusMask) ?? 0;
        _storageMask = mask > 0 ? mask : Online;
        var hasUnknownStorage = _storageMask >= 2 * Destroyed; // Destroyed is the mask's highest bit.
        if (conditions.Length > MaxConditions || hasUnknownStorage || _conditions.Contains("Usage Limits"))
        {
            throw Refusals.Of(
                Reason.FeatureNotSupported,
                $"Locate takes at most {MaxConditions} attributes, no Usage Limits, and only the standard's StorageStatusMask."
            );
        }

        Name = _conditions["Name"].FirstOrDefault()?.Find(NameValue, ItemType.TextString)?.Text;
        Id = _conditions["Unique Identifier"].FirstOrDefault()?.Text;
    }

    private enum GroupMember
    {
        Fresh = 1,
    }

    /// <summary>A name that every match has, for the index. Null if there is none.</summary>
    public string? Name { get; }

    public string? Id { get; }

    /// <summary>Texts that every match has, for the index.</summary>
    public IEnumerable<string> Texts => _conditions.SelectMany(values => values).SelectMany(TextsIn);

    /// <summary>The conditions, for the log. It gets only the values that identify an object, because clients can put secrets into others.</summary>
    public string Summary => Refusals.Shorten(string.Join(", ", _conditions.Select(Describe)));

    /// <summary>Returns the texts in attributes, except for names and identifiers, which have their own indexes.</summary>
    public static IEnumerable<string> TextsIn(Ttlv item)
    {
        if (item.Tag is AttributeName or VendorIdentification or NameValue or UniqueIdentifier)
        {
            return [];
        }

        return item.Type == ItemType.TextString ? [item.Text] : item.Items.SelectMany(TextsIn);
    }

    public bool Matches(byte[] attributes, bool isDestroyed, DateTimeOffset now)
    {
        var isInWantedStorage = (_storageMask & (isDestroyed ? Destroyed : Online)) != 0;
        return isInWantedStorage && (_conditions.Count == 0 || MeetsAllConditions(new ShownAttributes(attributes, now)));
    }

    private string Describe(IGrouping<string, Ttlv> condition) =>
        condition.Key switch
        {
            "Name" => $"Name={Name}",
            "Unique Identifier" or "Object Group" => $"{condition.Key}={condition.First().Text}",
            _ => condition.Key,
        };

    private bool MeetsAllConditions(ShownAttributes shown) =>
        _conditions.All(condition => Matches(values: [.. shown.Named(condition.Key).Select(entry => entry.Value)], wanted: [.. condition]));

    private static bool Matches(Ttlv[] values, Ttlv[] wanted)
    {
        // Two dates are a range.
        if (wanted is [{ Type: ItemType.DateTime } first, { Type: ItemType.DateTime } second])
        {
            var since = Math.Min(first.Number, second.Number);
            var until = Math.Max(first.Number, second.Number);
            return Array.Exists(values, value => value.Type == ItemType.DateTime && value.Number >= since && value.Number <= until);
        }

        return Array.TrueForAll(wanted, condition => Array.Exists(values, value => MeetsCondition(value, condition)));
    }

    // A usage mask matches if it has at least the wanted bits.
    private static bool MeetsCondition(Ttlv value, Ttlv wanted) =>
        wanted.Tag == CryptographicUsageMask ? (wanted.Number & ~value.Number) == 0 : value.Includes(wanted);
}
