using System.Text;
using Strongroom.Deployment.Processes.Logs;

namespace Strongroom.AdminCli.Supervision;

/// <summary>
/// Copies everything that a process writes to standard output also into a file. The output of a service goes to systemd's journal. <c>strongroom logs</c> can't
/// read the journal, because it runs as the service's user.
/// </summary>
internal sealed class LogCopy(TextWriter output, string path, bool isJournal) : TextWriter
{
    public override Encoding Encoding => output.Encoding;

    /// <summary>Begins to copy. Call this before anything is written.</summary>
    /// <returns>Null if standard output already goes to that file, as after <c>strongroom up</c>.</returns>
    public static LogCopy? Begin(string file, bool isJournal)
    {
        if (new FileInfo("/proc/self/fd/1").LinkTarget == file)
        {
            return null;
        }

        var copy = new LogCopy(Console.Out, file, isJournal);
        Console.SetOut(copy);
        return copy;
    }

    public override void Write(char value) => Write(value.ToString());

    public override void Write(string? value)
    {
        var isWholeLine = value is { Length: > 1 }; // the logger writes each line with one call
        output.Write(isJournal && isWholeLine ? JournalPriority.PrefixOf(value!) + value : value);
        try
        {
            File.AppendAllText(path, value);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The disk is full, or DIR was deleted. The journal still has the line.
        }
    }

    public override void Flush() => output.Flush();

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            Console.SetOut(output);
        }

        base.Dispose(disposing);
    }
}
