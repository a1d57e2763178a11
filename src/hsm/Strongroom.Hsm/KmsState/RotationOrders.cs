namespace Strongroom.Hsm.KmsState;

/// <summary>Tells a KMS server what it must replace.</summary>
/// <param name="Epoch">The epoch whose metadata key must encrypt the records.</param>
/// <param name="Reached">See <see cref="MetadataRotation.Reached"/>.</param>
/// <param name="Oldest">The keys of earlier epochs were destroyed.</param>
/// <param name="NextKey">The identity that the server must confirm; null if there is none.</param>
/// <param name="IsDue">Whether the schedule requires a new identity.</param>
public sealed record RotationOrders(ulong Epoch, ulong Reached, ulong Oldest, InstanceKey? NextKey, bool IsDue);
