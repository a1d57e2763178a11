using Strongroom.AuditClient;
using Strongroom.Client;
using Strongroom.Deployment;

namespace Strongroom.Evidence.Gathering;

/// <summary>Copies audit logs into the evidence folder, in the layout of <c>cloudhsm-cli audit export</c>, and verifies the copies.</summary>
internal static class LogCopies
{
    /// <summary>Returns the logs in the order of their HSMs. Adds logs that can't be read to <paramref name="gaps"/>.</summary>
    public static async Task<IReadOnlyList<CopiedLog>> GatherAsync(
        HsmClient admin,
        IReadOnlyList<ObservedHsm> hsms,
        IReadOnlyList<StoredLog> stored,
        LogBackfill backfill,
        string evidence,
        List<string> gaps,
        CancellationToken cancel
    )
    {
        var members = hsms.Select(hsm => hsm.Place.Hsm).Concat(stored.Where(log => !log.IsRestoreTest).Select(log => log.Hsm.Value)).ToHashSet();
        if (stored.FirstOrDefault(log => log.IsRestoreTest && members.Contains(log.Hsm.Value)) is { } ownLog)
        {
            var problem = $"{ownLog.Folder} is not from a restore test: {ownLog.Hsm} is an HSM of the cluster itself.";
            throw new RefusalException(problem, "Give this folder with --logs.");
        }

        var ends = new List<(HsmId Hsm, bool IsRestoreTest, AuditHead? End)>();
        foreach (var hsm in hsms.Where(hsm => hsm.Info is not null))
        {
            var id = HsmId.Parse(hsm.Place.Hsm);
            await using var client = hsm.Connect(admin);
            try
            {
                var head = await DownloadAsync(new AuditSource(client), FolderOf(id, isRestoreTest: false), cancel);
                ends.Add((id, IsRestoreTest: false, head));
            }
            catch (Exception error) when (error is HsmUnreachableException or HsmRefusedException or HsmNotTrustedException)
            {
                gaps.Add($"The log of {id} could not be read: {error.Message}");
                Directory.Delete(FolderOf(id, isRestoreTest: false), recursive: true);
            }
        }

        // So far, `ends` has only the HSMs that have answered.
        var firstLiveSegments = ends.ToDictionary(end => end.Hsm, end => FirstSegmentOf(end.Hsm));

        // The newest copy of a segment is the most complete one. So the HSMs' own segments come first, and then the newest export.
        foreach (var log in stored.OrderByDescending(log => log.End?.Sequence ?? ulong.MaxValue))
        {
            AddMissingFiles(log.Folder, FolderOf(log.Hsm, log.IsRestoreTest));
            ends.Add((log.Hsm, log.IsRestoreTest, log.End));
        }

        ends.AddRange(backfill.Hsms.Select(hsm => (HsmId.Parse(hsm), IsRestoreTest: false, End: (AuditHead?)null)));
        List<CopiedLog> logs = [];
        var endsByLog = ends.GroupBy(end => (end.Hsm, end.IsRestoreTest), end => end.End);
        foreach (var endsOfLog in endsByLog.OrderBy(group => group.Key.Hsm.Value, StringComparer.Ordinal))
        {
            var (hsm, isRestoreTest) = endsOfLog.Key;
            var folder = FolderOf(hsm, isRestoreTest);
            var beginsInArchive = !isRestoreTest && await backfill.FillAsync(hsm.Value, folder, firstLiveSegments.GetValueOrDefault(hsm), cancel);
            if (LogFiles.Segments(folder).Count == 0)
            {
                Directory.Delete(folder, recursive: true);
                continue;
            }

            var copied = CopiedLog.Verify(hsm.Value, folder, isRestoreTest, [.. endsOfLog.OfType<AuditHead>()], beginsInArchive);
            logs.Add(copied with { IsCurrent = firstLiveSegments.ContainsKey(hsm) });
        }

        return logs;

        uint? FirstSegmentOf(HsmId hsm) => LogFiles.Segments(FolderOf(hsm, isRestoreTest: false))[0].Number;

        string FolderOf(HsmId hsm, bool isRestoreTest) =>
            Directory.CreateDirectory(Path.Combine(evidence, isRestoreTest ? SentEvidence.RestoreTests : "logs", hsm.Value)).FullName;
    }

    private static async Task<AuditHead> DownloadAsync(AuditSource log, string folder, CancellationToken cancel)
    {
        var listed = await log.ListAsync(cancel);
        foreach (var segment in listed.Segments)
        {
            // Use a temporary name. The final name depends on whether the HSM compresses the segment meanwhile.
            await using var file = File.Create(Path.Combine(folder, "download"));
            var isCompressed = await log.CopyAsync(segment, file, cancel);
            File.Move(file.Name, Path.Combine(folder, LogFiles.NameOf((uint)segment.Number, isCompressed)), overwrite: true);
        }

        await File.WriteAllTextAsync(Path.Combine(folder, LogFiles.Certificates), listed.Certificates, cancel);
        await File.WriteAllTextAsync(Path.Combine(folder, LogFiles.End), listed.Head + "\n", cancel);
        return AuditHead.FromJson(listed.Head);
    }

    private static void AddMissingFiles(string from, string to)
    {
        var numbers = LogFiles.Segments(to).Select(segment => segment.Number).ToHashSet();
        foreach (var segment in LogFiles.Segments(from).Where(segment => !numbers.Contains(segment.Number)))
        {
            File.Copy(segment.Path, Path.Combine(to, LogFiles.NameOf(segment.Number, segment.Compressed)));
        }

        foreach (var name in new[] { LogFiles.Certificates, LogFiles.End })
        {
            if (File.Exists(Path.Combine(from, name)) && !File.Exists(Path.Combine(to, name)))
            {
                File.Copy(Path.Combine(from, name), Path.Combine(to, name));
            }
        }
    }
}
