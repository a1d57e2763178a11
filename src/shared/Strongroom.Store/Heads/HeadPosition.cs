namespace Strongroom.Store.Heads;

/// <summary>Counts the commits of all HSMs to a cluster's store.</summary>
/// <param name="Epoch">The epoch of the cluster key that encrypts the head.</param>
/// <param name="Sequence">Number of commits since the cluster was created. It does not restart with a new epoch.</param>
public readonly record struct HeadPosition(ulong Epoch, ulong Sequence) : IComparable<HeadPosition>
{
    public int CompareTo(HeadPosition other) => Epoch != other.Epoch ? Epoch.CompareTo(other.Epoch) : Sequence.CompareTo(other.Sequence);

    public static bool operator <(HeadPosition left, HeadPosition right) => left.CompareTo(right) < 0;

    public static bool operator >(HeadPosition left, HeadPosition right) => left.CompareTo(right) > 0;

    public static bool operator <=(HeadPosition left, HeadPosition right) => left.CompareTo(right) <= 0;

    public static bool operator >=(HeadPosition left, HeadPosition right) => left.CompareTo(right) >= 0;

    public override string ToString() => $"epoch {Epoch}, sequence {Sequence}";
}
