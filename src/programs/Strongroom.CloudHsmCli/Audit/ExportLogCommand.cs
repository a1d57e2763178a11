using Strongroom.Audit;
using Strongroom.Audit.Reading;
using Strongroom.AuditClient;
using Strongroom.Files;

namespace Strongroom.CloudHsmCli.Audit;

/// <summary>
/// audit export: copies the log of each HSM unchanged into a folder, together with the HSM's certificates and the signed end of the log.
/// Then it verifies the copy. If the folder contains an earlier export, the command updates it and uses the end of the earlier export as an
/// anchor for verification.
/// </summary>
internal static class ExportLogCommand
{
    private const string None = "none";

    private static readonly Option<string> Directory = CommonOptions.Path("the output folder; created if missing");
    private static readonly Option<string> Text = new Option<string>("--text")
    {
        Description = "also write all events as text: events.jsonl, or HSM-ID.log in CloudHSM's format",
        HelpName = "FORMAT",
        DefaultValueFactory = _ => None,
    }.AcceptOnlyFromAmong(None, EventFormat.JsonLinesName, EventFormat.AwsName);
    private static readonly Option<string?> Since = new("--since")
    {
        Description = "ignore gaps before this time, such as the log of a removed HSM: 2026-11-24T09:00:00Z, or an age such as 24h",
        HelpName = "TIME",
    };

    public static Command Create(CommandShell shell) =>
        shell.Define(
            "export",
            "Copy the log into a folder, where it can be verified offline. Example: audit export --path export",
            RunAsync,
            Directory,
            ClusterLogs.Hsm,
            Text,
            Since
        );

    private static async Task<JsonNode> RunAsync(Call call)
    {
        var directory = call.Need(Directory);
        var format = call.Need(Text);
        var period = FilterOptions.ReadPeriod(call.Get(Since));
        await using var logs = await ClusterLogs.OpenAsync(call);
        var isSingleLog = logs.All.Count == 1;
        var exported = new List<JsonObject>();
        var faults = new List<string>();
        foreach (var log in logs.Reachable.ToArray())
        {
            try
            {
                exported.Add(await ExportAsync(log.Source, ExportFolders.ChooseFolder(directory, log.Hsm, logs.ClusterHasOneHsm), call.Cancel));
            }
            catch (HsmUnreachableException e) when (!isSingleLog)
            {
                logs.MarkMissing(log.Hsm, e.Message);
            }
            catch (CommandRefusedException e) when (!isSingleLog)
            {
                faults.Add($"{log.Hsm}: {e.Message}");
            }
        }

        if (faults.Count > 0 || exported.Count == 0)
        {
            throw new CommandRefusedException(faults.Count > 0 ? string.Join('\n', faults) : "no HSM answers any more; nothing was exported");
        }

        var answer = isSingleLog
            ? exported[0]
            : new JsonObject
            {
                ["intact"] = true,
                ["hsms"] = new JsonArray([.. exported]),
                ["path"] = directory,
            };
        if (format == EventFormat.JsonLinesName)
        {
            var eventsOfEachHsm = ExportFolders.ListLogFolders(directory).Select(EventsIn);
            answer["text"] = await WriteEventsAsync(Path.Combine(directory, "events.jsonl"), format, EventOrder.MergeAsync(eventsOfEachHsm, call.Cancel));
        }
        else if (format == EventFormat.AwsName)
        {
            // CloudHSM has a separate text stream for each HSM.
            foreach (var hsm in exported)
            {
                hsm["text"] = await WriteEventsAsync(Path.Combine(directory, (string)hsm["hsm"]! + ".log"), format, EventsIn((string)hsm["path"]!));
            }
        }

        return logs.AddGapsAndMissingHsms(answer, await FindGapsAsync(call, logs, directory, period));
    }

    // Searches the folder for gaps, not the HSMs: earlier exports can have events that the HSMs no longer have.
    private static async Task<IReadOnlyList<LogGap>> FindGapsAsync(Call call, ClusterLogs logs, string directory, EntryFilter period)
    {
        var archive = new AuditArchive
        {
            Unreachable = "To copy logs from the backup repository too, run `strongroom evidence create` on a machine of the cluster.",
        };
        foreach (var log in ExportedLog.Find(directory, hsm: null))
        {
            archive.Segments.AddRange(LogFiles.Segments(log.Directory).Select(file => SegmentCopy.Of(log.Hsm ?? "", file)));
        }

        var hsms = call.Get(ClusterLogs.Hsm) is null ? await HsmHistory.ListFormerAsync((await call.LoggedInAsync()).Client, call.Cancel) : [];
        HsmHistory HistoryOf(HsmLog log) =>
            logs.FindOutageCause(log) is { } cause
                ? new(log.Hsm) { UnreachableReason = cause }
                : new(log.Hsm) { Segments = archive.Segments.FindAll(copy => copy.Hsm == log.Hsm) };
        hsms.AddRange(logs.All.Select(HistoryOf));
        await using var reader = new AuditReader(hsms, archive);
        await reader.ReadAsync(period, firstOf: null, call.Cancel).LongCountAsync(call.Cancel); // Reading finds the gaps.
        return reader.Gaps;
    }

    // Exports the log of one HSM into its own folder.
    private static async Task<JsonObject> ExportAsync(AuditSource source, string directory, CancellationToken cancel)
    {
        var listed = await source.ListAsync(cancel);
        PrivateFiles.CreateDirectory(directory);
        var newest = AuditHead.FromJson(listed.Head);
        var earlierEnd = ReadEarlierEnd(directory, newest);

        foreach (var segment in listed.Segments.Where(segment => !IsCopied(directory, segment)))
        {
            await CopyAsync(source, segment, directory, cancel);
        }

        // Keep the certificates of an earlier export. Verification then fails if another HSM has taken this address.
        var certificates = Path.Combine(directory, LogFiles.Certificates);
        if (!File.Exists(certificates))
        {
            await WriteAtomicallyAsync(certificates, to => to.WriteAsync(listed.Certificates));
        }

        await WriteAtomicallyAsync(Path.Combine(directory, LogFiles.End), to => to.WriteLineAsync(listed.Head));
        AuditHead[] anchors = earlierEnd is null ? [newest] : [newest, earlierEnd];
        var answer = VerifyLogCommand.Verify(directory, certificates, anchors);
        answer["path"] = directory;
        return answer;
    }

    private static AuditHead? ReadEarlierEnd(string directory, AuditHead newest)
    {
        if (ExportFolders.ReadSignedEnd(directory) is not { } earlierEnd)
        {
            return LogFiles.Segments(directory).Count == 0
                ? null
                : throw new CommandRefusedException($"{directory} is not an export: it has segments of a log, but no {LogFiles.End}");
        }

        return earlierEnd.Cluster == newest.Cluster && earlierEnd.Hsm == newest.Hsm
            ? earlierEnd
            : throw new CommandRefusedException($"{directory} already contains an export of {earlierEnd.Hsm} of {earlierEnd.Cluster}");
    }

    // Whether an earlier export has this segment in its final state. An unfinished segment is always copied again.
    private static bool IsCopied(string directory, WireAuditSegment segment)
    {
        var plain = new FileInfo(PathOf(directory, segment, compressed: false));
        var hasPlainCopy = !segment.Compressed && plain.Exists && (ulong)plain.Length == segment.Bytes;
        return segment.Finished && (hasPlainCopy || File.Exists(PathOf(directory, segment, compressed: true)));
    }

    private static async Task CopyAsync(AuditSource source, WireAuditSegment segment, string directory, CancellationToken cancel)
    {
        var temporary = PathOf(directory, segment, compressed: false) + ".tmp";
        bool compressed;
        using (var file = new FileStream(temporary, FileMode.Create, FileAccess.ReadWrite))
        {
            compressed = await source.CopyAsync(segment, file, cancel);
            file.Flush();
            DiskSync.File(file.SafeFileHandle, temporary);
        }

        DurableFile.Rename(temporary, PathOf(directory, segment, compressed));
        if (compressed)
        {
            File.Delete(PathOf(directory, segment, compressed: false));
        }
    }

    private static IAsyncEnumerable<AuditEntry> EventsIn(string folder) => SegmentEntries.Of(folder).ToAsyncEnumerable();

    private static async Task<string> WriteEventsAsync(string path, string format, IAsyncEnumerable<AuditEntry> events)
    {
        var write = EventFormat.ChooseWriter(format);
        await WriteAtomicallyAsync(path, async to =>
        {
            await foreach (var entry in events)
            {
                write(to, entry);
            }
        });
        return path;
    }

    private static async Task WriteAtomicallyAsync(string path, Func<TextWriter, Task> write)
    {
        var temporary = path + ".tmp";
        using (var file = new FileStream(temporary, FileMode.Create, FileAccess.Write))
        {
            using (var to = new StreamWriter(file, leaveOpen: true))
            {
                await write(to);
            }

            file.Flush();
            DiskSync.File(file.SafeFileHandle, temporary);
        }

        DurableFile.Rename(temporary, path);
    }

    private static string PathOf(string directory, WireAuditSegment segment, bool compressed) =>
        Path.Combine(directory, LogFiles.NameOf((uint)segment.Number, compressed));
}
