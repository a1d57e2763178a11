namespace Strongroom.Store;

/// <summary>
/// The number of a commit in a store. Later commits have higher numbers. Numbers can be missing, because etcd counts the commits of all its
/// users.
/// </summary>
public readonly record struct Revision(long Value) : IComparable<Revision>
{
    /// <summary>The revision before the first commit. In a compare it means that the path must not exist.</summary>
    public static Revision None => default;

    public int CompareTo(Revision other) => Value.CompareTo(other.Value);

    public static bool operator <(Revision left, Revision right) => left.Value < right.Value;

    public static bool operator >(Revision left, Revision right) => left.Value > right.Value;

    public static bool operator <=(Revision left, Revision right) => left.Value <= right.Value;

    public static bool operator >=(Revision left, Revision right) => left.Value >= right.Value;

    public override string ToString() => Value.ToString(System.Globalization.CultureInfo.InvariantCulture);
}
