namespace Strongroom.Deployment.Hsms.Pool;

/// <summary>hosts.json: the other machines on which the CloudHSM API creates HSMs.</summary>
/// <param name="Hsms">The HSMs that were created there or are being created.</param>
public sealed record PoolRecord(int Format, PoolHost[] Hosts, PoolHsm[] Hsms)
{
    /// <summary>The format that this version writes. Newer formats are refused.</summary>
    public const int CurrentFormat = 1;

    public static PoolRecord Empty { get; } = new(CurrentFormat, [], []);
}
