namespace Strongroom.Audit.Following;

/// <summary>A growing log that can be read.</summary>
public interface IAuditFeed
{
    /// <summary>Reads the next part of an uncompressed segment.</summary>
    /// <returns>The part. Null if the segment does not exist or was compressed.</returns>
    ValueTask<AuditPart?> ReadAsync(uint segment, long offset, CancellationToken cancel);

    /// <summary>Opens a finished segment, compressed or not.</summary>
    /// <returns>Null if the segment does not exist.</returns>
    ValueTask<SegmentReader?> OpenAsync(uint segment, CancellationToken cancel);

    /// <summary>Returns the next existing segment, or null if there is none after this one.</summary>
    ValueTask<uint?> NextAsync(uint segment, CancellationToken cancel);
}
