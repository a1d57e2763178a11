namespace Strongroom.Hsm.Membership;

/// <summary>The cluster keys before an epoch, which no record and no member needs any more. <c>OldKeys</c> explains their two waiting periods.</summary>
/// <param name="Before">The first epoch whose key stays.</param>
/// <param name="Since">When the present waiting period began.</param>
/// <param name="IsUnused">Whether the epoch records are deleted too, so that this is the second period.</param>
internal sealed record Retirement(ulong Before, DateTimeOffset Since, bool IsUnused);
