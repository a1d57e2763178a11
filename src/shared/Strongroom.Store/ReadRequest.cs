namespace Strongroom.Store;

/// <summary>Selects the records to read.</summary>
/// <param name="Prefix">Start of the path; empty for all records.</param>
/// <param name="At">The revision to read, so that all pages are from the same revision; null for the newest.</param>
/// <param name="After"><see cref="ReadPage.Next"/> of the previous page; null for the first page.</param>
/// <param name="Limit">The most records of a page, 1 to <see cref="StoreLimits.PageRecords"/>.</param>
public sealed record ReadRequest(string Prefix, Revision? At = null, string? After = null, int Limit = 4096)
{
    /// <summary>Memory in which the store may put the values, so that a scan need not allocate each one.</summary>
    internal Memory<byte> Buffer { get; init; }
}
