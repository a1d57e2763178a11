namespace Strongroom.Deployment.Servers.Trail;

/// <summary>The settings of one log.</summary>
/// <param name="Age">How long its records should be kept. <see cref="TimeSpan.MaxValue"/> if there is no limit.</param>
/// <param name="Bytes">The size above which the machine deletes local records.</param>
internal sealed record LogLimits(TimeSpan Age, long Bytes)
{
    /// <summary>False if a full log refuses calls instead.</summary>
    public bool LosesRecords { get; init; } = true;
}
