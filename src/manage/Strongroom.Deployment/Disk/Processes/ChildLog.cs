namespace Strongroom.Deployment.Disk.Processes;

/// <summary>
/// The file to which a program writes its standard output and error. The program itself has the file open, so it can continue without a supervisor.
/// </summary>
internal sealed class ChildLog(string path)
{
    private const long MaxFileLength = 16 << 20;
    private const int MaxLineLength = 512;
    private const int MaxRead = 64 * 1024;

    // Where the output of the current process begins. Two threads use this field, but never at the same time.
    private long _outputOffset;

    /// <summary>Notes where the output of the next process begins. Call this before that process starts.</summary>
    public void MarkProcessStart() => _outputOffset = new FileInfo(path) is { Exists: true, Length: var length } ? length : 0;

    /// <summary>Returns the last line of the child's latest run (at most 512 characters). It may say why it ended.</summary>
    /// <remarks>Indented lines are ignored, because they belong to a stack trace.</remarks>
    public string ReadLastLine()
    {
        try
        {
            using var stream = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            var wasTruncated = stream.Length < _outputOffset;
            var start = wasTruncated ? 0 : _outputOffset;
            stream.Seek(Math.Max(start, stream.Length - MaxRead), SeekOrigin.Begin);
            using var reader = new StreamReader(stream);
            var lines = reader.ReadToEnd().Split('\n', StringSplitOptions.RemoveEmptyEntries);
            var last = Array.FindLast(lines, line => !char.IsWhiteSpace(line[0])) ?? "";
            return last.Length > MaxLineLength ? last[..MaxLineLength] : last;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }

    /// <summary>Copies a full log to <c>….1</c>, and empties it while the program continues to write.</summary>
    /// <remarks>Lines that the program writes between the two steps are lost.</remarks>
    public void Rotate()
    {
        var draft = path + ".1.new";
        try
        {
            if (new FileInfo(path) is not { Exists: true, Length: >= MaxFileLength })
            {
                return;
            }

            using var stream = new FileStream(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
            using (var copy = new FileStream(draft, FileMode.Create, FileAccess.Write))
            {
                stream.CopyTo(copy);
            }

            File.Move(draft, path + ".1", overwrite: true);
            stream.SetLength(0);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // For example, the disk is full. The next call tries again.
            File.Delete(draft);
        }
    }
}
