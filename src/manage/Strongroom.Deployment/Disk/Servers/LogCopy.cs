using Strongroom.Deployment.Servers.Trail.Archiving;
using Strongroom.Trail;

namespace Strongroom.Deployment.Disk.Servers;

/// <summary>One folder of DIR/other-logs: this machine's copy of another machine's log.</summary>
internal sealed class LogCopy(string folder)
{
    public static LogCopy Create(string copies, string source)
    {
        Directory.CreateDirectory(copies, PrivateFile.OwnerOnlyDirectory);
        return new(Directory.CreateDirectory(Path.Combine(copies, source), PrivateFile.OwnerOnlyDirectory).FullName);
    }

    /// <summary>Deletes the expired parts from the local copies of other machines' trails.</summary>
    /// <remarks>Deleting a part in the backup repository does not delete its copies.</remarks>
    public static void Expire(string copiesFolder, Func<DateTimeOffset, bool> isExpired)
    {
        foreach (var folder in IfPresent.ListFolders(copiesFolder))
        {
            using var heldLock = FileLock.Take(folder + ".lock");
            TrailPart[] expired = [.. TrailPart.ListIn(folder).TakeWhile(part => isExpired(EndOf(part)))];

            // Keep the last expired part's marks. Their signed time proves that the log was not cut off early.
            foreach (var file in expired.SelectMany(FilesOf).Where(file => file != expired[^1].Marks))
            {
                File.Delete(file);
            }
        }

        DateTimeOffset EndOf(TrailPart part) => MarkFile.TryReadLast(part)?.Signature?.Head.Time ?? part.EndOfDay;
    }

    public IDisposable TakeLock() => FileLock.Take(folder + ".lock");

    public bool Has(string name) => File.Exists(PathOf(name));

    public long LengthOf(string name) => Has(name) ? new FileInfo(PathOf(name)).Length : 0;

    /// <summary>Returns the name of the newest part whose retention has ended. Empty if there is none.</summary>
    public string FindLastExpired() => TrailPart.ListIn(folder).TakeWhile(part => part.Form == PartForm.Gone).LastOrDefault()?.Name ?? "";

    /// <summary>Returns the names of the parts that still have all lines, including the uses of keys.</summary>
    public IEnumerable<string> ListUnthinnedParts() => TrailPart.ListIn(folder).Where(part => part.Form <= PartForm.Compressed).Select(part => part.Name);

    /// <summary>Deletes a trail's oldest parts while the copy is too large. Only archived parts are deleted.</summary>
    /// <remarks><see cref="IsArchived"/> checks that by reading the part back from the repository.</remarks>
    public void Trim(ITrailArchive archive, long maxBytes)
    {
        var parts = TrailPart.ListIn(folder);
        var size = parts.Sum(SizeOf);
        foreach (var part in parts.SkipLast(1))
        {
            if (size > maxBytes && IsArchived(archive, part))
            {
                using var heldLock = TakeLock();
                size -= SizeOf(part);
                Array.ForEach(FilesOf(part), File.Delete);
            }
        }

        static long SizeOf(TrailPart part) => FilesOf(part).Select(path => new FileInfo(path)).Where(file => file.Exists).Sum(file => file.Length);
    }

    /// <summary>Adds a file that never changes. Readers see all of it, or nothing.</summary>
    public async Task AddAsync(string name, IEnumerable<LogPiece> pieces, Func<LogPiece, Task<byte[]>> download, CancellationToken cancel)
    {
        var draft = name + ".draft";
        File.Delete(PathOf(draft));
        await AppendAsync(draft, pieces, download, cancel);
        DurableFile.Rename(PathOf(draft), PathOf(name));
    }

    /// <summary>Appends the pieces that a file lacks.</summary>
    public async Task AppendAsync(string name, IEnumerable<LogPiece> pieces, Func<LogPiece, Task<byte[]>> download, CancellationToken cancel)
    {
        var path = PathOf(name);
        var missing = LogPiece.ChainFrom(LengthOf(name), pieces).ToArray();
        if (missing is [])
        {
            return;
        }

        var options = new FileStreamOptions
        {
            Mode = FileMode.OpenOrCreate,
            Access = FileAccess.Write,
            Share = FileShare.ReadWrite | FileShare.Delete,
            UnixCreateMode = PrivateFile.OwnerOnly,
        };
        await using var file = new FileStream(path, options);
        foreach (var piece in missing)
        {
            var alreadyWritten = (int)(RandomAccess.GetLength(file.SafeFileHandle) - piece.Offset);
            var content = await download(piece);
            await RandomAccess.WriteAsync(file.SafeFileHandle, content.AsMemory(alreadyWritten), piece.Offset + alreadyWritten, cancel);
        }

        DiskSync.File(file.SafeFileHandle, path);
    }

    /// <summary>Where both FILE and FILE.gz exist, deletes FILE. If FILE.gz is damaged, deletes FILE.gz instead.</summary>
    public void DeleteDuplicateForms()
    {
        foreach (var file in Directory.GetFiles(folder).Where(file => File.Exists($"{file}.gz")))
        {
            var compressed = TrailPart.Parse($"{file}.gz");
            var isDamaged = compressed is not null && !TrailVerifier.IsWhole(compressed);
            File.Delete(isDamaged ? compressed!.File : file);
        }
    }

    private static string[] FilesOf(TrailPart part)
    {
        var variants = Enum.GetValues<PartForm>().Select(form => part with { Form = form });
        return [.. variants.SelectMany(variant => new[] { variant.Index, variant.File })];
    }

    // Whether the repository has a complete, verified copy of a part.
    private static bool IsArchived(ITrailArchive archive, TrailPart part)
    {
        var stored = part with { Folder = archive.Location, Archive = archive, Form = PartForm.Compressed };

        // Release 0.9.0 "thinned" parts in the repository too: it removed the key uses, leaving PartForm.Changes.
        // Accept such a copy only if this machine has no full copy. A full one may be the last record of those uses.
        var hasFullForm = File.Exists((part with { Form = PartForm.Plain }).File) || File.Exists((part with { Form = PartForm.Compressed }).File);
        if (!IsFinished(stored.File) && part.Form == PartForm.Changes && !hasFullForm)
        {
            stored = stored with { Form = PartForm.Changes };
        }

        return IsFinished(stored.File)
            && IsFinished(stored.Marks)
            && MarkFile.TryReadLast(stored)?.Mark == MarkFile.TryReadLast(part)?.Mark
            && TrailVerifier.IsWhole(stored);

        bool IsFinished(string path) => archive.FindFinalLength(Path.GetFileName(path)) is not null;
    }

    private string PathOf(string name) => Path.Combine(folder, name);
}
