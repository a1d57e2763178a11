using System.Text;

namespace Strongroom.Devices.Pkcs11;

/// <summary>Attributes of an object, or a template. Values have the form that PKCS#11 uses in memory.</summary>
internal sealed class ObjectAttributes
{
    private readonly Dictionary<Ck.Attribute, byte[]> _values = [];

    public IReadOnlyDictionary<Ck.Attribute, byte[]> Values => _values;

    public Ck.Class Class => (Ck.Class)Number(Ck.Attribute.Class);

    public Ck.KeyType KeyType => (Ck.KeyType)Number(Ck.Attribute.KeyType);

    /// <summary>Returns the value, or no bytes if the attribute is missing.</summary>
    public byte[] this[Ck.Attribute name] => _values.GetValueOrDefault(name, []);

    public static ObjectAttributes Of(Ck.Class kind) => new ObjectAttributes().Set(Ck.Attribute.Class, (ulong)kind);

    public static ObjectAttributes Of(Ck.Class kind, Ck.KeyType type) => Of(kind).Set(Ck.Attribute.KeyType, (ulong)type);

    public bool IsTrue(Ck.Attribute name) => this[name] is [not 0];

    /// <summary>Returns the value as a CK_ULONG, or ulong.MaxValue if it is missing or has another size.</summary>
    public ulong Number(Ck.Attribute name) => this[name].Length == sizeof(ulong) ? BitConverter.ToUInt64(this[name]) : ulong.MaxValue;

    public ObjectAttributes Set(Ck.Attribute name, byte[] value)
    {
        _values[name] = value;
        return this;
    }

    public ObjectAttributes Set(Ck.Attribute name, ulong value) => Set(name, BitConverter.GetBytes(value));

    public ObjectAttributes Set(Ck.Attribute name, bool value) => Set(name, [value ? (byte)1 : (byte)0]);

    public ObjectAttributes Set(Ck.Attribute name, string value) => Set(name, Encoding.UTF8.GetBytes(value));

    public ObjectAttributes SetTrue(params Ck.Attribute[] names) => names.Aggregate(this, (all, name) => all.Set(name, true));

    /// <summary>Copies the named attributes from <paramref name="other"/>, except for empty ones.</summary>
    public ObjectAttributes CopyFrom(ObjectAttributes other, params IEnumerable<Ck.Attribute> names) =>
        names.Where(name => other[name].Length > 0).Aggregate(this, (all, name) => all.Set(name, other[name]));
}
