namespace Strongroom.Hsm.Identifiers;

/// <summary>
/// Identifies an object by 64 bits. A token object has the same handle on every HSM, and it never changes. A session object exists on one
/// HSM and has bit 62 set. The highest bit is always 0, because Java and Go programs store handles in signed numbers. 0 is never an object
/// (CK_INVALID_HANDLE).
/// </summary>
public readonly record struct ObjectHandle(ulong Value) : IComparable<ObjectHandle>
{
    private const ulong SessionBit = 1UL << 62;

    public static ObjectHandle None => default;

    /// <summary>Whether the object exists only for one instance on one HSM.</summary>
    public bool IsSession => (Value & SessionBit) != 0;

    /// <summary>The handle of an instance's n-th session object.</summary>
    public static ObjectHandle ForSession(ulong number) => new(number | SessionBit);

    public int CompareTo(ObjectHandle other) => Value.CompareTo(other.Value);

    public static bool operator <(ObjectHandle left, ObjectHandle right) => left.Value < right.Value;

    public static bool operator >(ObjectHandle left, ObjectHandle right) => left.Value > right.Value;

    public static bool operator <=(ObjectHandle left, ObjectHandle right) => left.Value <= right.Value;

    public static bool operator >=(ObjectHandle left, ObjectHandle right) => left.Value >= right.Value;

    public override string ToString() => $"0x{Value:x16}";
}
