namespace Strongroom.Hsm.Cluster;

/// <summary>A position in the cluster's history: the head's epoch and sequence number.</summary>
public readonly record struct Position(ulong Epoch, ulong Sequence) : IComparable<Position>
{
    public int CompareTo(Position other) => Epoch != other.Epoch ? Epoch.CompareTo(other.Epoch) : Sequence.CompareTo(other.Sequence);

    public static bool operator <(Position left, Position right) => left.CompareTo(right) < 0;

    public static bool operator >(Position left, Position right) => left.CompareTo(right) > 0;

    public static bool operator <=(Position left, Position right) => left.CompareTo(right) <= 0;

    public static bool operator >=(Position left, Position right) => left.CompareTo(right) >= 0;
}
