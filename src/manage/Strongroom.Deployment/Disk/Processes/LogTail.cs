using System.Text;

namespace Strongroom.Deployment.Disk.Processes;

/// <summary>Reads the last lines of a log without reading the whole file.</summary>
public static class LogTail
{
    private const int MaxBytes = 1 << 20;

    /// <summary>Returns at most <paramref name="lines"/> lines from the last MiB. Empty if the file does not exist.</summary>
    public static string[] Read(string path, int lines)
    {
        if (!File.Exists(path))
        {
            return [];
        }

        using var stream = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        stream.Seek(-Math.Min(stream.Length, MaxBytes), SeekOrigin.End);
        var buffer = new byte[MaxBytes];
        var text = Encoding.UTF8.GetString(buffer, 0, stream.ReadAtLeast(buffer, MaxBytes, throwOnEndOfStream: false));
        var all = text.TrimEnd('\n').Split('\n');
        return text.Length == 0 ? [] : all[^Math.Min(lines, all.Length)..];
    }

    /// <summary>Passes on each line that is appended from now on, also after a rotation, until cancelled.</summary>
    public static Task FollowAsync(string path, Action<string> line, TimeProvider time, CancellationToken cancel) =>
        FollowAsync(() => path, line, time, cancel);

    /// <summary>Passes on each new line until cancelled. Switches to the file that <c>newest</c> returns.</summary>
    public static async Task FollowAsync(Func<string> newest, Action<string> line, TimeProvider time, CancellationToken cancel)
    {
        var path = newest();
        var position = File.Exists(path) ? new FileInfo(path).Length : 0;
        var partialLine = "";
        var decoder = Encoding.UTF8.GetDecoder(); // keeps the first bytes of a character until the rest is read
        var poll = new PollTimer(TimeSpan.MaxValue, time) { Interval = TimeSpan.FromMilliseconds(200) };
        var isLastRead = false;
        while (!isLastRead)
        {
            // One more read follows the cancellation, for the last lines of a program that has ended.
            isLastRead = cancel.IsCancellationRequested;

            // Look for a newer file before reading this one, so that no line written before the switch is missed.
            var nextPath = newest();
            var bytesRead = 0;
            if (File.Exists(path))
            {
                using var stream = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
                position = stream.Length < position ? 0 : position; // A rotation empties the file.
                stream.Seek(position, SeekOrigin.Begin);
                var buffer = new byte[64 * 1024];
                bytesRead = await stream.ReadAsync(buffer, CancellationToken.None);
                position += bytesRead;
                var lines = (partialLine + Decode(decoder, buffer, bytesRead)).Split('\n');
                foreach (var completeLine in lines[..^1])
                {
                    line(completeLine);
                }

                partialLine = lines[^1];
            }

            if (bytesRead == 0 && nextPath != path)
            {
                path = nextPath;
                position = 0;
            }
            else if (bytesRead == 0)
            {
                await poll.PauseAsync(cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    private static string Decode(Decoder decoder, byte[] buffer, int length)
    {
        var text = new char[decoder.GetCharCount(buffer, 0, length)];
        var charCount = decoder.GetChars(buffer, 0, length, text, 0);
        return new string(text, 0, charCount);
    }
}
