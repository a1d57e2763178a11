namespace Strongroom.Deployment.Status;

/// <summary>The use of one limit. See <see cref="Metrics.LimitUse"/>.</summary>
/// <param name="Of">An HSM's id, or "servers".</param>
public sealed record LimitStatus(string Of, string Name, ulong Used, ulong Max, ulong Evicted, ulong Refused);
