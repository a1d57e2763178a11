using System.IO.Compression;
using Microsoft.Extensions.Logging;
using Strongroom.Files;

namespace Strongroom.Kms.Trail;

/// <summary>Compresses the finished parts of the log. Deletes the oldest parts while all parts together need too much space.</summary>
/// <param name="maxBytes">The maximum size of all parts together.</param>
/// <param name="log">Logs which parts were deleted.</param>
internal sealed class TrailKeeping(string folder, long maxBytes, ILogger log)
{
    /// <exception cref="IOException">A part can't be compressed or deleted. The remaining parts are unchanged.</exception>
    public void Run()
    {
        // Another part may begin meanwhile. The part that is the newest now is not changed in any case.
        string[] finished = [.. TrailFiles.In(folder).SkipLast(1)];
        foreach (var part in finished.Where(part => !part.EndsWith(TrailFiles.Compressed, StringComparison.Ordinal)))
        {
            Compress(part);
        }

        var sizes = TrailFiles.In(folder).Select(part => (Part: part, new FileInfo(part).Length)).ToArray();
        var all = sizes.Sum(one => one.Length);
        foreach (var (part, length) in sizes.SkipLast(1).TakeWhile(_ => all > maxBytes))
        {
            File.Delete(part);
            all -= length;
            log.TrailDeleted(part, maxBytes >> 30);
        }
    }

    private static void Compress(string part)
    {
        var draft = part + ".draft";
        using (var source = new FileStream(part, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete))
        using (
            var target = new FileStream(
                draft,
                new FileStreamOptions
                {
                    Mode = FileMode.Create,
                    Access = FileAccess.Write,
                    UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
                }
            )
        )
        {
            using (var gzip = new GZipStream(target, CompressionLevel.Fastest, leaveOpen: true))
            {
                source.CopyTo(gzip);
            }

            target.Flush();
            DiskSync.File(target.SafeFileHandle, draft);
        }

        DurableFile.Rename(draft, part + TrailFiles.Compressed);
        File.Delete(part);
    }
}
