using System.Buffers.Binary;

namespace Strongroom.Hsm.Keys;

internal static class KeyTemplate
{
    public static bool TryFind(this ReadOnlySpan<RawAttribute> template, AttributeType type, out ReadOnlySpan<byte> value)
    {
        foreach (ref readonly var attribute in template)
        {
            if (attribute.Type == type)
            {
                value = attribute.Value.Span;
                return true;
            }
        }

        value = default;
        return false;
    }

    /// <summary>Returns a CK_ULONG of the template.</summary>
    /// <returns>CKR_TEMPLATE_INCOMPLETE if missing. CKR_ATTRIBUTE_VALUE_INVALID if not 8 bytes or too large.</returns>
    public static Outcome<int> FindNumber(this ReadOnlySpan<RawAttribute> template, AttributeType type)
    {
        if (!template.TryFind(type, out var value))
        {
            return KeyRefusals.ComponentMissing.On(type);
        }

        if (value.Length != sizeof(ulong) || BinaryPrimitives.ReadUInt64LittleEndian(value) > int.MaxValue)
        {
            return KeyRefusals.ComponentInvalid.On(type);
        }

        return (int)BinaryPrimitives.ReadUInt64LittleEndian(value);
    }
}
