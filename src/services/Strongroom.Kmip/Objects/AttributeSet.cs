namespace Strongroom.Kmip.Objects;

/// <summary>The attributes of one object, while an operation reads or changes them. <see cref="ClientAttributes"/> has the rules for clients.</summary>
public sealed class AttributeSet
{
    private readonly List<KmipAttribute> _all = [];

    public IReadOnlyList<KmipAttribute> All => _all;

    public string[] Names => [.. Values(KmipTag.Name).Select(name => name.Require(KmipTag.NameValue, ItemType.TextString).Text)];

    public ObjectType Type => this[KmipTag.ObjectType]!.Choice<ObjectType>();

    /// <summary>The first value of a standard attribute.</summary>
    public Ttlv? this[KmipTag tag] => _all.Find(attribute => attribute.Value.Tag == tag)?.Value;

    public static AttributeSet Deserialize(byte[] stored)
    {
        var set = new AttributeSet();
        set._all.AddRange(TtlvCodec.Read(stored).Items.Select(KmipAttribute.Read));
        return set;
    }

    public byte[] Serialize() => TtlvCodec.Write(Ttlv.Of(KmipTag.Attributes, _all.Select(attribute => attribute.ToStoredForm())));

    public IEnumerable<Ttlv> Values(KmipTag tag) => _all.Select(entry => entry.Value).Where(value => value.Tag == tag);

    public Ttlv Require(KmipTag tag) => this[tag] ?? throw Refusals.Of(Reason.MissingData, $"The attribute {AttributeRule.ByTag[tag].Name} is missing.");

    /// <summary>Adds a value with the next index. The indexes of other values never change.</summary>
    public KmipAttribute Add(KmipAttribute added)
    {
        var lastIndex = _all.FindLast(attribute => attribute.Name == added.Name)?.Index ?? -1;
        _all.Add(added with { Index = lastIndex + 1 });
        return _all[^1];
    }

    public void Add(Ttlv value) => Add(KmipAttribute.Read(value));

    public void Set(Ttlv value)
    {
        Remove(value.Tag);
        Add(value);
    }

    public void SetIfMissing(Ttlv value) => Set(this[value.Tag] ?? value);

    /// <summary>Sets a value that follows from the object's content. Throws if a different one is set.</summary>
    public void SetOrRequireSame(Ttlv value)
    {
        if (this[value.Tag] is { } existing && !existing.IsSameAs(value))
        {
            throw Refusals.Invalid($"The attribute {value.Tag} does not fit the object.");
        }

        Set(value);
    }

    public void LinkTo(LinkType type, string id) => Add(Ttlv.Of(KmipTag.Link, Ttlv.Of(KmipTag.LinkType, type), Ttlv.Of(KmipTag.LinkedObjectIdentifier, id)));

    public void RemoveNames(string[] names) => Remove(old => old.Value.Tag == KmipTag.Name && names.Contains(old.Value.Require(KmipTag.NameValue).Text));

    public void Remove(KmipTag tag) => Remove(attribute => attribute.Value.Tag == tag);

    public void Remove(Predicate<KmipAttribute> isRemoved) => _all.RemoveAll(isRemoved);

    internal bool IsTrue(KmipTag flag) => this[flag]?.Number == 1;

    /// <summary>Whether the attribute is present and false.</summary>
    internal bool IsFalse(KmipTag flag) => this[flag]?.Number == 0;

    internal KmipAttribute Replace(KmipAttribute old, Ttlv value) => _all[_all.IndexOf(old)] = old with { Value = value };
}
