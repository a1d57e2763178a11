using System.Diagnostics;
using Strongroom.Audit;
using Strongroom.CloudHsmCli.Terminal;

namespace Strongroom.CloudHsmCli.Audit;

/// <summary>audit follow: prints the events of all HSMs when they are logged, until the user interrupts it.</summary>
internal static class FollowEventsCommand
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(300);

    // If an HSM does not answer for longer than this, the events of the others are printed without waiting for it.
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan SearchInterval = TimeSpan.FromSeconds(10);

    private static readonly Option<string> Format = EventFormat.Option("json: one object per line; aws: CloudHSM's text blocks");
    private static readonly Option<int?> MaxItems = new("--max-items") { Description = "stop after this many events", HelpName = "N" };

    public static Command Create(CommandShell shell) =>
        shell.DefineStream(
            "follow",
            "Print events as they are logged; --since also prints earlier ones. Example: audit follow --failures",
            RunAsync,
            [.. FilterOptions.All, ClusterLogs.Hsm, Format, MaxItems]
        );

    private static async Task RunAsync(Call call)
    {
        var filter = await FilterOptions.ReadAsync(call, onlyNewEvents: true);
        var write = EventFormat.ChooseWriter(call.Need(Format));
        var started = DateTimeOffset.UtcNow;
        await using var logs = await ClusterLogs.OpenAsync(call);
        await ReportGapsAsync(call, logs, filter);

        // Without --since, a log normally starts at its end. If an HSM is down now, start at this command's start,
        // so that the events until it answers are printed too.
        DateTimeOffset? SinceOf(HsmLog log) => logs.FindOutageCause(log) is null ? filter.From : filter.From ?? started;
        List<FollowedLog> followed = [.. logs.All.Select(log => new FollowedLog(log, SinceOf(log), logs.FindOutageCause(log)))];
        followed.ForEach(log => ReportOutageChange(log, earlierTrouble: null));
        try
        {
            await FollowAsync(call, logs, followed, filter, write);
        }
        catch (OperationCanceledException) when (call.Cancel.IsCancellationRequested)
        {
            // The user has interrupted the command. This is its normal end.
        }
        finally
        {
            foreach (var silent in followed.Where(log => log.OutageCause is not null))
            {
                call.Answer.Lacks($"The newest events of {silent.Hsm} are missing: {silent.OutageCause}");
            }

            followed.ForEach(log => log.Dispose());
        }
    }

    private static async Task FollowAsync(Call call, ClusterLogs logs, List<FollowedLog> followed, EntryFilter filter, Action<TextWriter, AuditEntry> write)
    {
        var eventsLeft = call.Get(MaxItems) ?? int.MaxValue;
        var lastSearchForHsms = Stopwatch.GetTimestamp();
        for (var round = 0; eventsLeft > 0; round++)
        {
            followed.ForEach(log => log.BeginReading(call.Cancel));
            var readsOfLiveHsms = Task.WhenAll(followed.Where(log => log.OutageCause is null).Select(log => log.Reading));
            await Task.WhenAny(readsOfLiveHsms, Task.Delay(MaxWait, call.Cancel));
            call.Cancel.ThrowIfCancellationRequested();
            foreach (var log in followed)
            {
                var earlierOutageCause = log.OutageCause;
                log.Collect(round, filter, isOnly: followed.Count == 1);
                ReportOutageChange(log, earlierOutageCause);
            }

            foreach (var entry in TakePrintableEvents(followed, round).Take(eventsLeft))
            {
                write(call.Shell.Output, entry);
                eventsLeft--;
            }

            await call.Shell.Output.FlushAsync(call.Cancel);
            if (Stopwatch.GetElapsedTime(lastSearchForHsms) > SearchInterval)
            {
                lastSearchForHsms = Stopwatch.GetTimestamp();
                var newLogs = await logs.AddNewHsmsAsync(call.Cancel);
                followed.AddRange(newLogs.Select(log => new FollowedLog(log, since: DateTimeOffset.MinValue)));
            }

            var hasCaughtUp = followed.TrueForAll(log => log.IsAtEnd || log.OutageCause is not null);
            await Task.Delay(hasCaughtUp ? Pause : TimeSpan.Zero, call.Cancel);
        }
    }

    // Takes waiting events in the order of their times. An event is printable when all answering HSMs have been read
    // up to its time. Because their clocks may differ, it is also printable after a round with all logs at their end.
    private static IEnumerable<AuditEntry> TakePrintableEvents(List<FollowedLog> followed, int round)
    {
        var answering = followed.Where(log => log.OutageCause is null).ToList();
        var allReadUpTo = answering.Count > 0 ? answering.Min(log => log.ReadUpTo) : DateTimeOffset.MaxValue;
        var areAtEnd = answering.TrueForAll(log => log.IsAtEnd);
        while (followed.Where(log => log.Next is not null).MinBy(log => log.Next!.Value.Entry.Event.Time) is { } earliest)
        {
            var (entry, readInRound) = earliest.Next!.Value;
            var hasWaitedOneRound = areAtEnd && readInRound < round;
            if (entry.Event.Time > allReadUpTo && !hasWaitedOneRound)
            {
                yield break;
            }

            earliest.RemoveNext();
            yield return entry;
        }
    }

    private static void ReportOutageChange(FollowedLog log, string? earlierTrouble)
    {
        if (log.OutageCause is { } cause && earlierTrouble is null)
        {
            StandardError.Print($"{log.Hsm} does not answer; its events follow when it is back: {cause}");
        }
        else if (log.OutageCause is null && earlierTrouble is not null)
        {
            StandardError.Print($"{log.Hsm} answers again");
        }
    }

    // Reports events that are missing after --since.
    // A gap without an end is not reported: that HSM does not answer now, and its events will come later.
    private static async Task ReportGapsAsync(Call call, ClusterLogs logs, EntryFilter filter)
    {
        if (filter.From is null)
        {
            return;
        }

        await using var reader = await logs.OpenReaderAsync();
        foreach (var gap in (await reader.FindAbsentAsync(filter, call.Cancel)).Where(gap => gap.Until < DateTimeOffset.MaxValue))
        {
            call.Answer.Lacks(gap.Text);
        }
    }
}
