using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Strongroom.Audit;
using Strongroom.Deployment.Servers.Trail.Reading;
using Strongroom.Trail;

namespace Strongroom.AdminCli.Trail;

/// <summary><c>strongroom trail verify</c> checks the logs of calls of all machines, or one copied log.</summary>
internal static class VerifyTrailCommand
{
    private static readonly Option<string?> Folder = new("--folder")
    {
        Description = "a copy of DIR/trail, to verify without a deployment",
        HelpName = "FOLDER",
    };
    private static readonly Option<string?> Root = new("--root")
    {
        Description = "with --folder: the owner's root certificate, owner-root.crt",
        HelpName = "FILE",
    };
    private static readonly Option<string?> Head = new("--head")
    {
        Description = "with --folder: a head that was forwarded or printed earlier, which the log must contain",
        HelpName = "FILE",
    };

    private static readonly Option<int?> Days = new("--keep-log-days")
    {
        Description = "the retention under which old calls were deleted; default: trail_days, or 400 with --folder",
        HelpName = "DAYS",
    };

    public static Command Create() =>
        DeploymentCommand.Create(
            "verify",
            "Check that no call in the logs of all machines was changed or removed, by the HSMs' signatures and the cluster's anchors. Exits with 2 if some calls could not be checked.",
            "strongroom trail verify",
            RunAsync,
            CallFilterOptions.Since,
            Days,
            Folder,
            Root,
            Head,
            CommandLineOptions.Json
        );

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var since = CallFilterOptions.ReadTime(parsed, CallFilterOptions.Since) ?? DateTimeOffset.MinValue;
        var now = TimeProvider.System.GetUtcNow();
        var days = parsed.GetValue(Days);
        if (days is < 1 or > 36500)
        {
            throw new RefusalException("--keep-log-days must be from 1 to 36500.");
        }

        TimeSpan? retention = days is null ? null : TimeSpan.FromDays(days.Value);
        var verifiesCopy = (parsed.GetValue(Folder) ?? parsed.GetValue(Root) ?? parsed.GetValue(Head)) is not null;
        if (verifiesCopy)
        {
            if (parsed.GetValue(Folder) is not { } namedFolder || TrailPart.ListIn(namedFolder) is [])
            {
                throw new RefusalException("--folder must name a folder with a trail.");
            }

            var folder = Path.GetFullPath(namedFolder);
            var keptFor = retention ?? TimeSpan.FromDays(TrailKeeping.DefaultDays);
            var trust = ReadTrust(parsed) with { Since = since, ExpiredBefore = now - keptFor };
            var copy = new TrailSource(folder);
            var verdict = TrailVerifier.Run(copy, trust);
            LogGap[] gaps = [.. copy.FindGaps(since, DateTimeOffset.MaxValue, trust.ExpiredBefore)];
            var whyUnanchored = trust.Anchor is null ? "no --head was given" : null;
            return Report(parsed, [(folder, verdict)], gaps, whyUnanchored);
        }

        TrailCommand.RequireDeployment(parsed.Layout());
        var logs = await DeploymentLogs.FetchAsync(parsed.Layout(), patience: TimeSpan.FromSeconds(30), cancel);
        var verdicts = logs.Logs.Select(log => (log.Folder, logs.Verify(log, since, now, retention))).ToArray();
        return Report(parsed, verdicts, logs.GapsIn(since, DateTimeOffset.MaxValue, retention), logs.Unanchored);
    }

    private static TrailTrust ReadTrust(ParseResult parsed)
    {
        try
        {
            var rootFile = parsed.GetValue(Root) ?? throw new RefusalException("--folder needs --root, with the owner-root.crt of your ceremony.");
            var roots = new X509Certificate2Collection();
            roots.ImportFromPem(SavedText.ReadPemFile(rootFile));
            var head = parsed.GetValue(Head) is { } file ? AuditHead.FromJson(SavedText.ReadFile(file)) : null;
            if (roots.Count == 0)
            {
                throw new RefusalException($"{rootFile} has no certificate.");
            }

            return new(roots) { Anchor = head is null ? null : (head.Sequence, head.Chain) };
        }
        catch (Exception wrong) when (wrong is CryptographicException or AuditFormatException)
        {
            var unreadableFile = parsed.GetValue(wrong is AuditFormatException ? Head : Root);
            throw new RefusalException($"Cannot read {unreadableFile}: {wrong.Message}", inner: wrong);
        }
    }

    /// <param name="unanchored">Why the ends of the logs could not be checked. Null if they were.</param>
    internal static int Report(ParseResult parsed, (string Folder, TrailVerdict Verdict)[] logs, LogGap[] gaps, string? unanchored)
    {
        var broken = logs.Select(log => log.Verdict).FirstOrDefault(verdict => verdict.Break is not null);

        // Unreachable or lost calls can't be verified, so they are a fault. The signatures cover deleted calls.
        var faultOfGap = Array.Find(gaps, gap => gap.Cause is GapCause.Unreachable or GapCause.Lost)?.Text;
        var fault = broken?.Break ?? faultOfGap;
        if (parsed.WantsJson())
        {
            var document = new JsonObject
            {
                ["intact"] = fault is null,
                ["verified_calls"] = logs.Sum(log => log.Verdict.Calls),
                ["fault"] = fault,
                ["unsigned_calls"] = logs.Sum(log => log.Verdict.Unsigned),
                ["anchored"] = unanchored is null,
                ["gaps"] = new JsonArray([.. gaps.Select(gap => (JsonNode)gap.Text)]),
                ["uncovered"] = new JsonArray([.. gaps.Select(gap => (JsonNode)gap.ToJson())]),
                ["heads"] = new JsonArray([
                    .. logs.Select(log => log.Verdict.Newest?.Signature!.Head.ToJson()).OfType<string>().Select(head => JsonNode.Parse(head)),
                ]),
            };
            Results.Print(document);
            TrailCommand.ReportGaps(parsed, gaps, asJson: true);
            ReportUnanchored(parsed, unanchored);
            return fault is null ? 0 : 1;
        }

        // If a gap is the fault, the error below reports it, so it gets no warning.
        bool IsReportedAsError(LogGap gap) => broken is null && gap.Text == faultOfGap;
        TrailCommand.ReportGaps(parsed, gaps.Where(gap => !IsReportedAsError(gap)), asJson: false);
        if (fault is not null)
        {
            var mayStillExist = broken is null && gaps.Any(gap => gap.Cause == GapCause.Unreachable);
            var callsAre = Plural.Of(broken?.Calls ?? 0, "call before that is", "calls before that are");
            throw new RefusalException(
                broken is null ? fault : $"The trail is not intact: {broken.Break}. The {callsAre} intact.",
                mayStillExist
                    ? "These calls may still exist. Run `strongroom status`, repair what it reports, and verify again."
                    : "To verify only later days, add --since."
            );
        }

        foreach (var (folder, verdict) in logs)
        {
            var machine = verdict.Newest is { } newest ? $" of {newest.Mark.Machine}" : "";
            var newestAre = Plural.Of(verdict.Unsigned, "is", "are");
            var unsigned = verdict.Unsigned > 0 ? $". The newest {newestAre} not signed yet" : "";
            var deleted = verdict switch
            {
                { UsesDeletedUntil: { } until } => $". Uses of keys until {until:u} were deleted to make room",
                { HasStart: false } => ". Older calls were deleted",
                _ => "",
            };
            Screen.Done($"{verdict.Calls} calls{machine} in {folder} are as they were written{unsigned}{deleted}");
        }

        ReportUnanchored(parsed, unanchored);
        return 0;
    }

    // A copy without --head is verified as far as the user has asked. A deployment's logs must reach the cluster's anchors.
    private static void ReportUnanchored(ParseResult parsed, string? cause)
    {
        if (cause is not null)
        {
            Action<string> report = parsed.IsGiven(Folder) ? Screen.Note : Answer.Lacks;
            report($"A log that has lost its end together with the signatures would look the same, because {cause}.");
        }
    }
}
