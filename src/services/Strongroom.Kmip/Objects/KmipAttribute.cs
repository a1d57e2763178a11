using static Strongroom.Kmip.KmipTag;

namespace Strongroom.Kmip.Objects;

/// <summary>One value of an attribute, in the same form for all versions.</summary>
/// <param name="Name">The name in KMIP 1.x. Attributes of other vendors than x exist only in 2.x, and have a line feed between vendor and name.</param>
/// <param name="Value">It has the attribute's own tag, or AttributeValue if the attribute is a custom one.</param>
public sealed record KmipAttribute(string Name, Ttlv Value, int Index = 0)
{
    private const int MaxNameLength = 256;
    private const int MaxValueSize = 8192;

    // Records store a certificate's attributes as custom attributes of this vendor.
    private const string OwnVendor = "Strongroom";

    /// <summary>Null for a custom attribute.</summary>
    internal AttributeRule? Rule => AttributeRule.ByTag.GetValueOrDefault(Value.Tag);

    public bool IsSetByServer => Rule?.Settable == Settable.Never;

    public bool IsOfCertificate => Rule?.IsOfCertificate == true;

    /// <summary>Reads an attribute in the form of any version.</summary>
    public static KmipAttribute Read(Ttlv item)
    {
        if (item.Tag != KmipTag.Attribute)
        {
            var name = AttributeRule.ByTag.GetValueOrDefault(item.Tag)?.Name ?? Ttlv.NameOf(item.Tag);
            return Of(name, item, index: 0);
        }

        item.Only(VendorIdentification, AttributeName, AttributeIndex, AttributeValue);
        return Of(ReadFullName(item), item.Require(AttributeValue), item.FindNonNegative(AttributeIndex) ?? 0);
    }

    /// <summary>Reads an AttributeName or an AttributeReference.</summary>
    public static string ReadName(Ttlv item) =>
        item.Type switch
        {
            ItemType.Enumeration => AttributeRule.ByTag.GetValueOrDefault(unchecked((KmipTag)item.Number))?.Name ?? $"0x{item.Number:X}",
            ItemType.Structure => ReadFullName(item.Only(VendorIdentification, AttributeName)),
            _ => ReadNamePart(item),
        };

    public bool ExistsInVersion(int version)
    {
        var hasVendor = Name.Contains('\n'); // "vendor\nname"
        var needsVersion2 = hasVendor || Value.Tag == KeyFormatType;
        return Versions.HasTag(version, Value.Tag) && (version >= Versions.V2_0 || !needsVersion2);
    }

    public Ttlv Write(int version)
    {
        var omitsFormat = Value.Tag == Digest && version == 10; // KMIP 1.0 has no format in a Digest.
        bool IsInVersion(Ttlv field) => Versions.HasTag(version, field.Tag) && !(omitsFormat && field.Tag == KeyFormatType);
        var isStandardStructure = Rule is not null && Value.Items is not [];
        var value = isStandardStructure ? Ttlv.Of(Value.Tag, Value.Items.Where(IsInVersion)) : Value;
        if (version < Versions.V2_0)
        {
            return Wrap([Ttlv.Of(AttributeName, Name)], Index, value);
        }

        return Rule is null ? Wrap(VendorAndName(), index: 0, value) : value;
    }

    public Ttlv WriteName(int version)
    {
        if (version < Versions.V2_0)
        {
            return Ttlv.Of(AttributeName, Name);
        }

        return Rule is null ? Ttlv.Of(AttributeReference, VendorAndName()) : Ttlv.Of(AttributeReference, Value.Tag);
    }

    /// <summary>Encodes the attribute for storage. <see cref="Read"/> decodes it.</summary>
    internal Ttlv ToStoredForm() =>
        Rule switch
        {
            null => Wrap(VendorAndName(), Index, Value), // A custom attribute.
            { IsOfCertificate: true } => Wrap([Ttlv.Of(VendorIdentification, OwnVendor), Ttlv.Of(AttributeName, Name)], Index, Value),
            _ => Index == 0 ? Value : Wrap([Ttlv.Of(AttributeName, Name)], Index, Value),
        };

    private static Ttlv Wrap(Ttlv[] name, int index, Ttlv value) =>
        Ttlv.Of(KmipTag.Attribute, [.. name, index == 0 ? null : Ttlv.Of(AttributeIndex, index), value.WithTag(AttributeValue)]);

    private static KmipAttribute Of(string name, Ttlv value, int index)
    {
        if (TtlvCodec.SizeOf(value) > MaxValueSize)
        {
            throw Refusals.Of(Reason.ServerLimitExceeded, $"The attribute {name} has more than {MaxValueSize} bytes.");
        }

        if (AttributeRule.ByName.TryGetValue(name, out var rule))
        {
            value = value.WithTag(rule.Tag).Expect(rule.Type);
            return new(name, rule.Type == ItemType.Structure ? rule.CheckFields(value) : value, index);
        }

        // A certificate's attributes are stored as custom attributes of OwnVendor, with the name "vendor\nname".
        var bareName = name.Split('\n') is [OwnVendor, var ownName] ? ownName : "";
        if (AttributeRule.ByName.TryGetValue(bareName, out rule) && rule.IsOfCertificate && rule.Type == value.Type)
        {
            return new(bareName, value.WithTag(rule.Tag), index);
        }

        var isCustom = name.StartsWith("x-", StringComparison.Ordinal) || name.Contains('\n');
        return isCustom
            ? new(name, value, index)
            : throw Refusals.Invalid($"The attribute {name} is not supported. The names of custom attributes begin with x-.");
    }

    private static string ReadFullName(Ttlv item)
    {
        var vendor = item.Find(VendorIdentification) is { } field ? ReadNamePart(field) : null;
        var name = ReadNamePart(item.Require(AttributeName));
        return vendor switch
        {
            null => name,
            "x" => $"x-{name}",
            _ => $"{vendor}\n{name}",
        };
    }

    private static string ReadNamePart(Ttlv item) =>
        item.Expect(ItemType.TextString).Text is { Length: <= MaxNameLength } text && !text.Contains('\n')
            ? text
            : throw Refusals.Invalid($"The name of an attribute is one line of at most {MaxNameLength} characters.");

    private Ttlv[] VendorAndName()
    {
        var parts = Name.Split(Name.Contains('\n') ? '\n' : '-', 2); // "vendor\nname" or "x-name"
        return [Ttlv.Of(VendorIdentification, parts[0]), Ttlv.Of(AttributeName, parts[1])];
    }
}
