using System.Globalization;
using System.IO.Compression;
using Strongroom.Files;

namespace Strongroom.Trail;

/// <summary>The forms that a part has, one after the other.</summary>
public enum PartForm
{
    /// <summary>The lines as they were written.</summary>
    Plain,

    /// <summary>The same lines, compressed.</summary>
    Compressed,

    /// <summary>Only the changes, each after a line that continues the chain.</summary>
    Changes,

    /// <summary>Only its marks are left.</summary>
    Gone,
}

/// <summary>A part of a trail. Each day has one or more, numbered from 1. docs/reference/kms-formats.md describes their files.</summary>
public sealed record TrailPart(string Folder, DateOnly Day, int Number, PartForm Form)
{
    private static readonly string[] Endings = [".jsonl", ".jsonl.gz", ".changes.gz", ".marks"];

    /// <summary>The repository that has its files. Null if they are in a local folder.</summary>
    public ITrailArchive? Archive { get; init; }

    public string Name => string.Create(CultureInfo.InvariantCulture, $"{Day:yyyy-MM-dd}.{Number:0000}");

    public string File => Path.Combine(Folder, Name + Endings[(int)Form]);

    public DateTimeOffset EndOfDay => new(Day, TimeOnly.MaxValue, TimeSpan.Zero);

    public string Marks => (this with { Form = PartForm.Gone }).File;

    public string Index => Path.ChangeExtension(File, ".index");

    /// <summary>Returns a folder's parts, oldest first, each in its latest form. Gone is the last resort.</summary>
    public static TrailPart[] ListIn(string folder)
    {
        var files = Directory.Exists(folder) ? Directory.EnumerateFiles(folder) : [];
        var formsOfParts = files.Select(Parse).OfType<TrailPart>().GroupBy(part => (part.Day, part.Number));
        return [.. formsOfParts.OrderBy(forms => forms.Key).Select(forms => forms.MaxBy(Rank)!)];

        static int Rank(TrailPart part) => part.Form == PartForm.Gone ? -1 : (int)part.Form;
    }

    /// <returns>Null if the file is not a form of a part.</returns>
    public static TrailPart? Parse(string path)
    {
        if (Path.GetFileName(path).Split('.', 3) is not [var dayText, var numberText, var ending])
        {
            return null;
        }

        var form = Array.IndexOf(Endings, "." + ending);
        var isDay = DateOnly.TryParseExact(dayText, "yyyy-MM-dd", CultureInfo.InvariantCulture, DateTimeStyles.None, out var day);
        var isNumber = int.TryParse(numberText, NumberStyles.None, CultureInfo.InvariantCulture, out var number);
        return form >= 0 && isDay && isNumber ? new(Path.GetDirectoryName(path)!, day, number, (PartForm)form) : null;
    }

    /// <summary>Runs a function on this part. If its file has vanished, retries with the part's next form.</summary>
    public T UseCurrentForm<T>(Func<TrailPart, T> use)
    {
        try
        {
            return use(this);
        }
        catch (FileNotFoundException) when (Form != PartForm.Gone)
        {
            return (this with { Form = Form + 1 }).UseCurrentForm(use);
        }
    }

    /// <summary>Opens the decompressed lines at a byte offset.</summary>
    public Stream Open(long offset = 0)
    {
        if (Form is PartForm.Gone or PartForm.Plain)
        {
            Stream plain = Form == PartForm.Gone ? new MemoryStream() : OpenStored(File);
            plain.Position = offset;
            return plain;
        }

        var lines = new GZipStream(OpenStored(File), CompressionMode.Decompress);
        var skipped = new byte[64 * 1024]; // A gzip stream can't seek, so read up to the offset.
        while (offset > 0)
        {
            var read = lines.Read(skipped, 0, (int)Math.Min(offset, skipped.Length));
            if (read == 0)
            {
                break;
            }

            offset -= read;
        }

        return lines;
    }

    public void Sync() =>
        UseCurrentForm(part =>
        {
            using var file = part.OpenFile();
            DiskSync.File(file.SafeFileHandle, part.File);
            return true;
        });

    internal FileStream OpenFile() => OpenLocal(File);

    /// <summary>Opens <see cref="File"/>, <see cref="Index"/> or <see cref="Marks"/> without decompressing it.</summary>
    internal Stream OpenStored(string path) => Archive is null ? OpenLocal(path) : Archive.Open(Path.GetFileName(path));

    internal bool Has(string path) => Archive is null ? System.IO.File.Exists(path) : Archive.Names.Contains(Path.GetFileName(path));

    private static FileStream OpenLocal(string path) => new(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
}
