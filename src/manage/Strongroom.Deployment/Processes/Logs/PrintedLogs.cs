using System.Text;
using Strongroom.Deployment.Disk.Processes;

namespace Strongroom.Deployment.Processes.Logs;

/// <summary>Copies log files to the supervisor's output, because a container engine and systemd's journal collect only that.</summary>
/// <param name="isJournal">Whether each line needs its <see cref="JournalPriority"/>.</param>
public sealed class PrintedLogs(Stream output, bool isJournal = false)
{
    private static readonly TimeSpan LastLinesWithin = TimeSpan.FromSeconds(1);

    private readonly Lock _writing = new();

    /// <summary>Null unless the program has chosen a stream.</summary>
    public static PrintedLogs? OfProcess { get; set; }

    /// <summary>Prints the lines that are appended to a file while <paramref name="work"/> runs. A blocked or closed output does not affect that work.</summary>
    public static async Task CopyWhileAsync(string name, string file, Func<Task> work)
    {
        using var ended = new CancellationTokenSource();
        var copying = OfProcess is { } logs ? LogTail.FollowAsync(file, line => logs.Print(name, line), TimeProvider.System, ended.Token) : Task.CompletedTask;
        try
        {
            await work();
        }
        finally
        {
            var lastLines = Task.WhenAll(ended.CancelAsync(), copying).WaitAsync(LastLinesWithin, CancellationToken.None);
            await lastLines.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public void Print(string name, string line)
    {
        // Keep etcd's lines, which are JSON, out of the journal. etcd warns of each check of its ports, and reports
        // errors in a normal start. Its real faults are reported as findings.
        if (isJournal && line.StartsWith('{'))
        {
            return;
        }

        lock (_writing)
        {
            output.Write(Encoding.UTF8.GetBytes($"{(isJournal ? JournalPriority.PrefixOf(line) : "")}{name}  {line}\n"));
        }
    }
}
