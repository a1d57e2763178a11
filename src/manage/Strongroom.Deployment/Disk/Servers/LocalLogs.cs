using System.IO.Compression;
using System.Text.Json.Nodes;
using Strongroom.Audit;
using Strongroom.Deployment.Servers.Trail.Archiving;
using Strongroom.Trail;

namespace Strongroom.Deployment.Disk.Servers;

/// <summary>Lists and reads the files of this machine's logs, while their writers can append to them or delete them.</summary>
internal static class LocalLogs
{
    /// <summary>Lists a trail's files in reading order, each with the number of bytes that may be sent.</summary>
    /// <remarks>That number is null if the file can't grow any more.</remarks>
    public static List<(string, long?)> ListCallFiles(string folder)
    {
        List<(string, long?)> files = [.. Directory.GetFiles(folder, "*.crt").Select(file => (file, (long?)null))];
        var partsWithMarks = Array.FindAll(TrailPart.ListIn(folder), part => File.Exists(part.Marks));
        foreach (var part in partsWithMarks)
        {
            // The marks are measured before the content, so that no mark covers lines that are not sent.
            var marksLength = MarkFile.FinalLength(part);
            files.AddRange(ListContent(part));
            var canGrow = part == partsWithMarks[^1];
            files.Add((part.Marks, canGrow ? marksLength : null));
        }

        return files;
    }

    public static bool HasAuditLog(Layout layout, HsmRecord hsm) => File.Exists(Path.Combine(AuditFolder(layout, hsm), LogFiles.Certificates));

    /// <summary>Lists an HSM's audit log, in the form of <see cref="ListCallFiles"/>.</summary>
    public static List<(string, long?)> ListAuditFiles(Layout layout, HsmRecord hsm) => ListAuditFiles(AuditFolder(layout, hsm));

    public static List<(string, long?)> ListAuditFiles(string folder)
    {
        var segments = LogFiles.Segments(folder).Select(segment => (segment.Path, segment.Compressed ? (long?)null : ReadLength(segment.Path)));
        return [(Path.Combine(folder, LogFiles.Certificates), null), .. segments];
    }

    /// <summary>Returns the log's id from a part's first mark. Null if there is none.</summary>
    public static string? ReadLogId(TrailPart part)
    {
        // A mark is a line that begins with {"log":"ID".
        var firstMark = File.Exists(part.Marks) ? File.ReadLines(part.Marks).FirstOrDefault() : null;
        return firstMark?.Split('"') is [_, "log", _, var id, ..] ? id : null;
    }

    public static long ReadLength(string path) => new FileInfo(path).Length;

    /// <summary>Returns a time that is later than all records in a log file.</summary>
    public static DateTimeOffset EndOf(string path)
    {
        var trailPart = TrailPart.Parse($"{LogPiece.PartNameOf(Path.GetFileName(path))}.marks");
        return trailPart?.EndOfDay ?? File.GetLastWriteTimeUtc(path);
    }

    public static JsonNode? ReadAuditSettings(Layout layout, HsmRecord hsm) => SavedJson.ReadNode(layout.HsmSettings(hsm.Id))?["audit"];

    /// <summary>Opens a listed file without locking out its writer.</summary>
    public static Stream OpenAt(string path, long offset) =>
        new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete) { Position = offset };

    /// <summary>Reads the byte range that the piece describes. Returns fewer bytes if the file ends earlier.</summary>
    public static async Task<byte[]> ReadPieceAsync(string path, bool decompresses, LogPiece piece, CancellationToken cancel)
    {
        await using var file = OpenAt(path, decompresses ? 0 : piece.Offset);
        await using Stream content = decompresses ? new GZipStream(file, CompressionMode.Decompress) : file;
        var buffer = new byte[Math.Max(piece.Length, 1 << 16)];

        // A gzip stream can't seek, so the bytes before the piece are read and dropped.
        var toSkip = decompresses ? piece.Offset : 0;
        while (toSkip > 0)
        {
            var skipped = await content.ReadAsync(buffer.AsMemory(0, (int)Math.Min(toSkip, buffer.Length)), cancel);
            toSkip = skipped == 0 ? 0 : toSkip - skipped; // Reading nothing means that the file has ended.
        }

        var length = await content.ReadAtLeastAsync(buffer.AsMemory(0, piece.Length), piece.Length, throwOnEndOfStream: false, cancel);
        return buffer[..length];
    }

    public static string AuditFolder(Layout layout, HsmRecord hsm) => Path.Combine(layout.Hsm(hsm.Id), "audit");

    // Lists a part's content and index. A plain part can grow, so only the bytes up to its last mark are final.
    private static (string, long?)[] ListContent(TrailPart part) =>
        part.Form switch
        {
            PartForm.Plain => [(part.File, MarkFile.TryReadLast(part)?.Mark.Bytes ?? 0)],
            PartForm.Gone => [],
            _ when File.Exists(part.Index) => [(part.File, null), (part.Index, null)],
            _ => [(part.File, null)],
        };
}
