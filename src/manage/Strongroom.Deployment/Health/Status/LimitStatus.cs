namespace Strongroom.Deployment.Health.Status;

/// <summary>The use of one limit. See <see cref="Metrics.LimitUse"/>.</summary>
/// <param name="Of">An HSM's id, or "servers".</param>
public sealed record LimitStatus(string Of, string Name, ulong Used, ulong Max, ulong Evicted, ulong Refused)
{
    public static IEnumerable<LimitStatus> All(DeploymentStatus status)
    {
        var hsms = status.Hsms.Select(hsm => (Name: hsm.Hsm, hsm.Report.Limits));
        return from part in hsms.Append((Name: "servers", Limits: status.ServerLimits))
            from limit in part.Limits
            select new LimitStatus(part.Name, limit.Name, limit.Used, limit.Max, limit.Evicted, limit.Refused);
    }
}
