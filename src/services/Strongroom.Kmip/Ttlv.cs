using System.Runtime.CompilerServices;
using System.Text;

namespace Strongroom.Kmip;

/// <summary>An item of KMIP's encoding: tag, type, length and value. The methods that read a field refuse a wrong type and a repetition.</summary>
public sealed class Ttlv(KmipTag tag, ItemType type, long number, ReadOnlyMemory<byte> bytes, Ttlv[] items)
{
    public KmipTag Tag { get; } = tag;

    public ItemType Type { get; } = type;

    /// <summary>The value of all types with a fixed length.</summary>
    public long Number { get; } = number;

    /// <summary>The value of a string or big integer. It is a part of the message, so clearing the message clears it too.</summary>
    public ReadOnlyMemory<byte> Bytes { get; } = bytes;

    public Ttlv[] Items { get; } = items;

    public string Text => Encoding.UTF8.GetString(Bytes.Span);

    /// <summary>Returns a structure of the items that are not null.</summary>
    public static Ttlv Of(KmipTag tag, params IEnumerable<Ttlv?> items) => new(tag, ItemType.Structure, 0, default, [.. items.OfType<Ttlv>()]);

    public static Ttlv Of(KmipTag tag, ItemType type, long number) => new(tag, type, number, default, []);

    public static Ttlv Of(KmipTag tag, int number) => Of(tag, ItemType.Integer, number);

    public static Ttlv Of(KmipTag tag, bool flag) => Of(tag, ItemType.Boolean, flag ? 1 : 0);

    public static Ttlv Of(KmipTag tag, DateTimeOffset time) => Of(tag, ItemType.DateTime, time.ToUnixTimeSeconds());

    public static Ttlv Of(KmipTag tag, Enum value) => Of(tag, ItemType.Enumeration, Convert.ToInt64(value, null));

    public static Ttlv Of(KmipTag tag, string text) => new(tag, ItemType.TextString, 0, Encoding.UTF8.GetBytes(text), []);

    public static Ttlv Of(KmipTag tag, ReadOnlyMemory<byte> bytes) => new(tag, ItemType.ByteString, 0, bytes, []);

    public static string NameOf(KmipTag tag) => Enum.GetName(tag) ?? $"0x{(int)tag:X6}";

    public Ttlv WithTag(KmipTag tag) => new(tag, Type, Number, Bytes, Items);

    public Ttlv Expect(ItemType type) => Type == type ? this : throw Refusals.Invalid($"{NameOf(Tag)} must have the type {type}, not {Type}.");

    /// <summary>Refuses a structure that has other fields than these.</summary>
    public Ttlv Only(params ReadOnlySpan<KmipTag> known)
    {
        foreach (var item in Expect(ItemType.Structure).Items)
        {
            if (!known.Contains(item.Tag))
            {
                throw Refusals.Invalid($"The field {NameOf(item.Tag)} is not supported in this {NameOf(Tag)}.");
            }
        }

        return this;
    }

    public Ttlv[] All(KmipTag tag) => Array.FindAll(Items, item => item.Tag == tag);

    /// <summary>Returns the only field with this tag, or null. Checks its type if one is given.</summary>
    public Ttlv? Find(KmipTag tag, ItemType? type = null) =>
        All(tag) switch
        {
            [] => null,
            [var only] => only.Expect(type ?? only.Type),
            _ => throw Refusals.Invalid($"{NameOf(Tag)} has more than one {NameOf(tag)}."),
        };

    public Ttlv Require(KmipTag tag, ItemType? type = null) =>
        Find(tag, type) ?? throw Refusals.Of(Reason.MissingData, $"{NameOf(Tag)} needs the field {NameOf(tag)}.");

    public bool Flag(KmipTag tag) => Find(tag, ItemType.Boolean)?.Number == 1;

    /// <summary>Reads an integer that can't be negative.</summary>
    public int? FindNonNegative(KmipTag tag)
    {
        var count = Find(tag, ItemType.Integer)?.Number;
        return count < 0 ? throw Refusals.Invalid($"{NameOf(tag)} is negative.") : (int?)count;
    }

    public T? Choice<T>(KmipTag tag)
        where T : struct, Enum => Find(tag, ItemType.Enumeration)?.Choice<T>();

    /// <summary>Returns this enumeration's value, or refuses one that the server does not support.</summary>
    public T Choice<T>()
        where T : struct, Enum
    {
        var value = Unsafe.BitCast<int, T>(unchecked((int)Expect(ItemType.Enumeration).Number));
        return Enum.IsDefined(value)
            ? value
            : throw Refusals.Of(
                Tag == KmipTag.KeyFormatType ? Reason.KeyFormatTypeNotSupported : Reason.FeatureNotSupported,
                $"{NameOf(Tag)} 0x{Number:X} is not supported. Supported values: {string.Join(", ", Enum.GetNames<T>())}."
            );
    }

    /// <summary>Whether this item has the wanted value. A structure can have more fields than the wanted one.</summary>
    public bool Includes(Ttlv wanted) =>
        (Tag, Type, Number) == (wanted.Tag, wanted.Type, wanted.Number)
        && Bytes.Span.SequenceEqual(wanted.Bytes.Span)
        && Array.TrueForAll(wanted.Items, field => Array.Exists(Items, own => own.Includes(field)));

    public bool IsSameAs(Ttlv other) => Includes(other) && other.Includes(this);
}
