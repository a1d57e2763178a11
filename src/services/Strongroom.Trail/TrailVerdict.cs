namespace Strongroom.Trail;

/// <summary>The result of verifying one trail.</summary>
public sealed record TrailVerdict
{
    /// <summary>The number of events before the <see cref="Break"/> that the hash chain confirms.</summary>
    public long Calls { get; init; }

    /// <summary>How many of them are newer than the last signature.</summary>
    public long Unsigned { get; init; }

    /// <summary>The first place at which the log is not as it was written; null if there is none.</summary>
    public string? Break { get; init; }

    /// <summary>The newest signed mark; null if there is none.</summary>
    public SignedMark? Newest { get; init; }

    /// <summary>The KMS servers that have written the log.</summary>
    public IReadOnlySet<string> Servers { get; init; } = new HashSet<string>();

    /// <summary>Whether the log still has its first call.</summary>
    public bool HasStart { get; init; } = true;

    /// <summary>The time up to which uses of keys were deleted to make room; null if none were.</summary>
    public DateTimeOffset? UsesDeletedUntil { get; init; }
}
