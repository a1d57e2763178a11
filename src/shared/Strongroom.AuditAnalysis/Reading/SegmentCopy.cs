namespace Strongroom.Audit.Reading;

/// <summary>One place that has a segment, or its beginning: the HSM, a folder or the backup repository.</summary>
/// <param name="CopyAsync">Writes the stored bytes into an empty file. It may stop after the given number of bytes. It fails with an <see cref="IOException"/>.</param>
public sealed record SegmentCopy(string Hsm, uint Number, Func<Stream, long, CancellationToken, Task> CopyAsync)
{
    /// <summary>The number of the first event, and when the segment was opened. Null if only reading the segment shows them.</summary>
    public (ulong Sequence, DateTimeOffset Time)? Start { get; init; }

    public static SegmentCopy Of(string hsm, SegmentFile file) => new(hsm, file.Number, async (to, _, cancel) =>
        {
            await using var from = new FileStream(file.Path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            await from.CopyToAsync(to, cancel);
        });
}
