using Strongroom.Deployment.Servers.Trail;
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

    /// <summary>Deletes the parts of the copied logs of calls whose retention has ended. Deletions in the store never reach a copy.</summary>
    public static void Expire(string copies, Func<DateTimeOffset, bool> isExpired)
    {
        foreach (var folder in Directory.Exists(copies) ? Directory.GetDirectories(copies) : [])
        {
            using var turn = FileLock.Take(folder + ".lock");
            new TrailKeeping(folder, isExpired, _ => { }).Expire();
        }
    }

    public IDisposable TakeTurn() => FileLock.Take(folder + ".lock");

    public bool Has(string name) => File.Exists(PathOf(name));

    /// <summary>Returns the name of the newest part whose retention has ended. Empty if there is none.</summary>
    public string FindLastExpired() => TrailPart.In(folder).TakeWhile(part => part.Form == PartForm.Gone).LastOrDefault()?.Name ?? "";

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
        if (LogPiece.From(File.Exists(path) ? new FileInfo(path).Length : 0, pieces).ToArray() is not [_, ..] missing)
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
            var known = (int)(RandomAccess.GetLength(file.SafeFileHandle) - piece.Offset);
            await RandomAccess.WriteAsync(file.SafeFileHandle, (await download(piece)).AsMemory(known), piece.Offset + known, cancel);
        }

        DiskSync.File(file.SafeFileHandle, path);
    }

    /// <summary>Deletes each file that a later form replaces. If the later form does not match the marks, deletes that form instead.</summary>
    public void DeleteEarlierForms()
    {
        foreach (var file in Directory.GetFiles(folder).Order(StringComparer.Ordinal).Where(File.Exists))
        {
            if (LogPiece.LaterForms(Path.GetFileName(file)).Select(name => Path.Combine(folder, name)).LastOrDefault(File.Exists) is { } later)
            {
                File.Delete(TrailPart.Parse(later) is { } part && !TrailVerifier.IsWhole(part) ? later : file);
            }
        }
    }

    private string PathOf(string name) => Path.Combine(folder, name);
}
