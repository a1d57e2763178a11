using System.Buffers.Binary;

namespace Strongroom.Hsm.Objects;

/// <summary>
/// A decoded template of a caller. All its attributes are known, have a valid length and only one value. The values of secret components
/// are slices of the request's frame, which the listener clears. They are never copied here.
/// </summary>
internal sealed class Template
{
    private const int MaxAttributes = 128;

    private readonly Dictionary<AttributeType, ReadOnlyMemory<byte>> _values = [];

    /// <summary>The boolean attributes in the template.</summary>
    public ObjectFlags Given { get; private set; }

    /// <summary>Those of them that are true.</summary>
    public ObjectFlags Set { get; private set; }

    /// <summary>The other attributes. Nested templates are packed, and integers have no leading zeros.</summary>
    public IReadOnlyDictionary<AttributeType, ReadOnlyMemory<byte>> Values => _values;

    public IEnumerable<AttributeType> Types { get; private set; } = [];

    public bool Has(AttributeType type) => _values.ContainsKey(type) || (Given & AttributeKinds.FlagOf(type)) != 0;

    public bool TryGet(AttributeType type, out ReadOnlyMemory<byte> value) => _values.TryGetValue(type, out value);

    /// <summary>Returns the value of a number, or null if the template does not contain it.</summary>
    public ulong? GetNumber(AttributeType type) =>
        _values.TryGetValue(type, out ReadOnlyMemory<byte> value) ? BinaryPrimitives.ReadUInt64LittleEndian(value.Span) : null;

    public ObjectClass? Class => (ObjectClass?)GetNumber(AttributeType.Class);

    public KeyType? KeyType => (KeyType?)GetNumber(AttributeType.KeyType);

    /// <summary>Whether uses that the template does not mention get SoftHSM's default values (CKA_SR_DEFAULT_USES) instead of false.</summary>
    public bool HasDefaultUses { get; private set; }

    /// <summary>Decodes a template as the client sent it.</summary>
    /// <returns>CKR_ATTRIBUTE_TYPE_INVALID for an unknown attribute. CKR_ATTRIBUTE_VALUE_INVALID for a value with a wrong length or form.
    /// CKR_TEMPLATE_INCONSISTENT if an attribute has two values.</returns>
    public static Outcome<Template> Decode(ReadOnlySpan<RawAttribute> attributes) => Decode(attributes, nested: false);

    /// <summary>Decodes the template of a new object. Only such a template can contain CKA_SR_DEFAULT_USES.</summary>
    public static Outcome<Template> DecodeNew(RawAttribute[] attributes)
    {
        int index = Array.FindIndex(attributes, attribute => attribute.Type == AttributeType.SrDefaultUses);
        if (index < 0)
        {
            return Decode(attributes);
        }

        if (attributes[index] is not { Nested: null, Value.Span: [0 or 1] } defaultUses)
        {
            return Refusals.AttributeValue.On(AttributeType.SrDefaultUses);
        }

        Outcome<Template> template = Decode([.. attributes[..index], .. attributes[(index + 1)..]]);
        if (template.IsOk)
        {
            template.Value.HasDefaultUses = defaultUses.Value.Span[0] == 1;
        }

        return template;
    }

    /// <summary>Adds the attributes that another key requires for this object (CKA_UNWRAP_TEMPLATE, CKA_DERIVE_TEMPLATE).</summary>
    /// <returns>CKR_TEMPLATE_INCONSISTENT if this template contains other values.</returns>
    public Outcome<Template> MergedWith(ReadOnlySpan<byte> packedTemplate)
    {
        Outcome<Template> required = Decode(OpenAttributes.UnpackTemplate(packedTemplate), nested: true);
        if (!required.IsOk)
        {
            return required;
        }

        var merged = new Template
        {
            Given = Given | required.Value.Given,
            Set = Set | required.Value.Set,
            Types = [.. Types.Union(required.Value.Types)],
            HasDefaultUses = HasDefaultUses,
        };
        ObjectFlags givenInBoth = Given & required.Value.Given;
        if ((Set & givenInBoth) != (required.Value.Set & givenInBoth))
        {
            return Refusals.TemplateOfKeyViolated;
        }

        foreach ((AttributeType type, ReadOnlyMemory<byte> value) in _values.Concat(required.Value._values))
        {
            if (!merged._values.TryAdd(type, value) && !merged._values[type].Span.SequenceEqual(value.Span))
            {
                return Refusals.TemplateOfKeyViolated.On(type);
            }
        }

        return merged;
    }

    private static Outcome<Template> Decode(ReadOnlySpan<RawAttribute> attributes, bool nested)
    {
        if (attributes.Length > MaxAttributes)
        {
            return Refusals.TemplateTooLong;
        }

        var template = new Template();
        var types = new List<AttributeType>(attributes.Length);
        foreach (RawAttribute raw in attributes)
        {
            if (AttributeKinds.Find(raw.Type) is not { } row)
            {
                return Refusals.AttributeUnknown.On(raw.Type);
            }

            if (types.Contains(raw.Type))
            {
                // PKCS#11 3.2, 4.1.1 recommends ignoring an attribute that is repeated with the same value.
                if (EqualsFirstOfItsType(attributes, raw))
                {
                    continue;
                }

                return Refusals.AttributeTwice.On(raw.Type);
            }

            types.Add(raw.Type);
            if (template.Add(row, raw, nested) is { } refusal)
            {
                return refusal;
            }
        }

        template.Types = types;
        return template;
    }

    private static bool EqualsFirstOfItsType(ReadOnlySpan<RawAttribute> attributes, RawAttribute repeated)
    {
        foreach (RawAttribute first in attributes)
        {
            if (first.Type == repeated.Type)
            {
                return IsSame(first, repeated);
            }
        }

        return false;
    }

    private static bool IsSame(RawAttribute one, RawAttribute other) =>
        one.Type == other.Type
        && one.Value.Span.SequenceEqual(other.Value.Span)
        && one.Nested?.Length == other.Nested?.Length
        && (one.Nested is null || one.Nested.Zip(other.Nested!, IsSame).All(same => same));

    // Checks one attribute and adds it to this template. Returns the refusal, or null if it was added.
    private Cause? Add(AttributeKinds.Row row, in RawAttribute raw, bool nested)
    {
        bool mayNest = row.Kind == ValueKind.Template && !nested; // only one level of nesting
        if (mayNest && raw.Nested is not null)
        {
            Outcome<Template> inner = Decode(raw.Nested, nested: true);
            if (inner.IsOk)
            {
                _values.Add(row.Type, inner.Value.Pack().Bytes);
            }

            return inner.Cause;
        }

        bool isPlainValue = row.Kind != ValueKind.Template && raw.Nested is null;
        if (!isPlainValue || !IsWellFormed(row, raw.Value.Span))
        {
            return Refusals.AttributeValue.On(row.Type);
        }

        if (row.Kind == ValueKind.Boolean)
        {
            Given |= row.Flag;
            Set |= raw.Value.Span[0] == 1 ? row.Flag : ObjectFlags.None;
        }
        else
        {
            _values.Add(row.Type, row.Kind == ValueKind.Integer ? raw.Value.TrimStart((byte)0) : raw.Value);
        }

        return null;
    }

    // Packs all attributes, including booleans. CKA_WRAP_TEMPLATE and similar attributes are stored in this form.
    private AttributeBlob Pack()
    {
        var all = new Dictionary<AttributeType, ReadOnlyMemory<byte>>(_values);
        foreach (AttributeType type in Types)
        {
            ObjectFlags flag = AttributeKinds.FlagOf(type);
            if (flag != ObjectFlags.None)
            {
                bool isSet = (Set & flag) != 0;
                all.Add(type, new[] { Convert.ToByte(isSet) });
            }
        }

        return AttributeBlob.Pack(all);
    }

    private static bool IsWellFormed(AttributeKinds.Row row, ReadOnlySpan<byte> value) =>
        row.Kind switch
        {
            ValueKind.Boolean => value.Length == 1 && value[0] <= 1,
            ValueKind.Number => value.Length == sizeof(ulong),
            ValueKind.Date => value.Length is 0 or 8 && !value.ContainsAnyExceptInRange((byte)'0', (byte)'9'), // YYYYMMDD
            ValueKind.Mechanisms => value.Length % sizeof(ulong) == 0 && value.Length <= row.MaxLength,
            _ => value.Length <= row.MaxLength,
        };
}
