namespace Strongroom.Hsm.KmsState;

/// <summary>
/// The state of the key that encrypts the KMS's records. After the first rotation, this metadata key is derived from the domain key of the
/// key tokens. So it is distributed, backed up and destroyed with that key, and an older copy of the store can't lose it.
/// </summary>
/// <param name="Wanted">The first epoch whose key no replaced identity could get; 0 before the first rotation.</param>
/// <param name="Reached">The newest epoch that a server has reported for the head of its records; 0 before the first rotation.</param>
/// <param name="Days">The interval at which servers replace their identities; 0: never.</param>
/// <param name="Scheduled">When the interval was set.</param>
public sealed record MetadataRotation(ulong Wanted, ulong Reached, int Days, DateTimeOffset Scheduled)
{
    internal static MetadataRotation None { get; } = new(Wanted: 0, Reached: 0, Days: 0, DateTimeOffset.UnixEpoch);
}
