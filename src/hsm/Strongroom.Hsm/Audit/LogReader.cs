using Strongroom.Audit;
using Strongroom.Audit.Following;
using Strongroom.Audit.Records;

namespace Strongroom.Hsm.Audit;

// Reads the log for clients. They get the original bytes of the files, so that they can verify them without trusting the HSM.
internal sealed class LogReader(string directory, LogWriter writer)
{
    private const int SegmentsPerPage = 256;
    private const int MaxPart = 256 << 10;
    private const int Attempts = 100; // a segment may be compressed between listing and opening it

    /// <param name="newest">A head that covers every event until now.</param>
    /// <param name="after">0, or the last number of the previous page.</param>
    public async Task<AuditListing> ListAsync(AuditHead newest, uint after, CancellationToken cancel)
    {
        var (openSegment, openBytes) = writer.Current;
        var numbers = LogFiles.Segments(directory).Select(s => s.Number).Where(n => n > after && n <= openSegment).ToList();
        var certificatesPath = Path.Combine(directory, LogFiles.Certificates);
        var certificates = File.Exists(certificatesPath) ? await File.ReadAllTextAsync(certificatesPath, cancel) : "";
        var page = numbers.Take(SegmentsPerPage).Select(number => Describe(number, number == openSegment ? openBytes : null));
        return new AuditListing(newest, certificates, [.. page.OfType<AuditSegment>()], numbers.Count > SegmentsPerPage);
    }

    /// <inheritdoc cref="AuditLog.Read"/>
    public AuditPart? Read(uint number, bool compressed, long offset)
    {
        var (openSegment, openBytes) = writer.Current;
        if (number == 0 || number > openSegment || offset < 0 || (number == openSegment && compressed))
        {
            return null;
        }

        try
        {
            var path = Path.Combine(directory, LogFiles.NameOf(number, compressed));
            const FileShare WithWriter = FileShare.ReadWrite | FileShare.Delete;
            using var file = File.OpenHandle(path, FileMode.Open, FileAccess.Read, WithWriter);
            var end = number == openSegment ? openBytes : RandomAccess.GetLength(file);
            var part = new byte[Math.Clamp(end - offset, 0, MaxPart)];
            var read = RandomAccess.Read(file, part, offset);
            return new AuditPart(part.AsMemory(0, read), IsFinished: number < openSegment);
        }
        catch (FileNotFoundException)
        {
            return null;
        }
    }

    // Returns null if the segment was deleted or can't be parsed. writtenBytes is null for a finished segment.
    private AuditSegment? Describe(uint number, long? writtenBytes)
    {
        for (var attempt = 0; attempt < Attempts; attempt++)
        {
            try
            {
                var compressed = !File.Exists(Path.Combine(directory, LogFiles.NameOf(number, compressed: false)));
                var path = Path.Combine(directory, LogFiles.NameOf(number, compressed));
                var bytes = writtenBytes ?? new FileInfo(path).Length;
                using var reader = SegmentReader.Open(path);

                // A damaged segment has no opening record, but readers should see it anyway.
                var opening = reader.Next() == SegmentStep.Record ? RecordReader.Read(reader.Record) as OpeningRecord : null;
                return new AuditSegment(number, bytes, compressed, IsFinished: writtenBytes is null, opening?.FirstSequence ?? 0, opening?.Time ?? default);
            }
            catch (FileNotFoundException) { } // It may just have been compressed, so look again.
            catch (AuditFormatException)
            {
                return null;
            }
        }

        return null;
    }
}
