using System.Text;

namespace Strongroom.Devices.Pkcs11;

/// <summary>A token in a slot, as CK_TOKEN_INFO describes it.</summary>
internal sealed record PresentToken(ulong Slot, string Label, string Manufacturer, string Model, string Serial, ulong Flags)
{
    public const int SizeOfInfo = 208;

    /// <summary>CKF_USER_PIN_COUNT_LOW.</summary>
    public bool HasCountedWrongPin => (Flags & 0x10000) != 0;

    /// <summary>CKF_USER_PIN_FINAL_TRY.</summary>
    public bool IsAtFinalTry => (Flags & 0x20000) != 0;

    /// <summary>CKF_USER_PIN_LOCKED.</summary>
    public bool IsLocked => (Flags & 0x40000) != 0;

    public static PresentToken Parse(ulong slot, ReadOnlySpan<byte> info) =>
        // CK_TOKEN_INFO begins with the label, manufacturer, model, serial number and flags.
        new(slot, Text(info[..32]), Text(info[32..64]), Text(info[64..80]), Text(info[80..96]), BitConverter.ToUInt64(info[96..]));

    private static string Text(ReadOnlySpan<byte> padded) => Encoding.UTF8.GetString(padded).TrimEnd(' ', '\0');
}
