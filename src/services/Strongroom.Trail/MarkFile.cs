using System.Text;
using System.Text.Json;
using Strongroom.Audit;
using Strongroom.Files;

namespace Strongroom.Trail;

/// <summary>A mark with its signature, which is null until an HSM has answered.</summary>
public sealed record SignedMark(TrailMark Mark, MarkSignature? Signature);

/// <summary>The marks of a part, each in one line, and its signature in the next. Each read throws <see cref="InvalidDataException"/> for a damaged line.</summary>
public static class MarkFile
{
    public static List<SignedMark> Read(TrailPart part) => Read(part, TrailLines.Read);

    public static SignedMark? ReadLast(TrailPart part) => Read(part, content => TakeLinesOfLastMark(TrailLines.ReadFromEnd(content))).LastOrDefault();

    /// <summary>Also returns null for a damaged mark, which the verification reports.</summary>
    public static SignedMark? TryReadLast(TrailPart part)
    {
        try
        {
            return ReadLast(part);
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }

    /// <summary>Returns the newest signed mark in a log's folder, or null.</summary>
    public static SignedMark? FindSigned(string folder) => TrailPart.ListIn(folder).Reverse().Select(ReadLastSigned).FirstOrDefault(mark => mark is not null);

    /// <summary>Returns the length of the complete lines in the part's file of marks. These never change.</summary>
    public static long FinalLength(TrailPart part)
    {
        var marksOnly = part with { Form = PartForm.Gone };
        using var file = marksOnly.OpenFile();
        return FindEndOfLastLine(file);
    }

    // Reads only two lines: the mark and its signature.
    internal static SignedMark? ReadFirst(TrailPart part) => Read(part, content => TrailLines.Read(content).Take(2)).FirstOrDefault();

    internal static SignedMark? ReadLastSigned(TrailPart part)
    {
        var last = ReadLast(part);
        var isUnsigned = last is { Signature: null };
        return isUnsigned ? Read(part).FindLast(mark => mark.Signature is not null) : last;
    }

    /// <summary>Appends a line durably. It replaces an incomplete last line, which a crash can leave.</summary>
    internal static void Append(TrailPart part, string line)
    {
        using var file = TrailLog.OpenAtEnd(part.Marks);
        var end = FindEndOfLastLine(file);
        file.SetLength(end);
        file.Position = end;
        file.Write(Encoding.UTF8.GetBytes(line + "\n"));
        DiskSync.File(file.SafeFileHandle, part.Marks);
        if (end == 0)
        {
            DiskSync.DirectoryOf(part.Marks);
        }
    }

    private static long FindEndOfLastLine(FileStream file)
    {
        for (var end = file.Length; end > 0; end--)
        {
            file.Position = end - 1;
            if (file.ReadByte() == '\n')
            {
                return end;
            }
        }

        return 0;
    }

    private static bool IsSignature(ReadOnlyMemory<byte> line) => line.Span.StartsWith("{\"previous\":"u8);

    private static ReadOnlyMemory<byte>[] TakeLinesOfLastMark(IEnumerable<ReadOnlyMemory<byte>> fromEnd)
    {
        // Returns the last mark's line, followed by its signature's line if it has one.
        var lines = fromEnd.Take(2).ToArray();
        return lines is [var last, var mark] && IsSignature(last) ? [mark, last] : [.. lines.Take(1)];
    }

    // Parses the selected lines, and attaches each signature to the mark before it.
    private static List<SignedMark> Read(TrailPart part, Func<Stream, IEnumerable<ReadOnlyMemory<byte>>> selectLines)
    {
        List<SignedMark> marks = [];
        try
        {
            using var content = part.OpenStored(part.Marks);
            foreach (var line in selectLines(content))
            {
                if (IsSignature(line) && marks is [.., { Signature: null } last])
                {
                    marks[^1] = last with { Signature = MarkSignature.Parse(line.Span) };
                }
                else
                {
                    var mark = JsonSerializer.Deserialize(line.Span, TrailJson.Default.TrailMark);
                    marks.Add(new(mark ?? throw new JsonException("It is empty."), Signature: null));
                }
            }
        }
        catch (FileNotFoundException)
        {
            // The part has no marks yet.
        }
        catch (Exception damaged) when (damaged is JsonException or FormatException or ArgumentException or InvalidOperationException or AuditFormatException)
        {
            throw new InvalidDataException($"{part.Marks} has a damaged line", damaged);
        }

        return marks;
    }
}
