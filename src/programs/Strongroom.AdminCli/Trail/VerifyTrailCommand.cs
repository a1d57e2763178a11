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
    private static readonly Option<string?> Folder = new("--path") { Description = "a copy of DIR/trail, to verify without a deployment", HelpName = "FOLDER" };
    private static readonly Option<string?> Root = new("--root")
    {
        Description = "with --path: the owner's root certificate, owner-root.crt",
        HelpName = "FILE",
    };
    private static readonly Option<string?> Head = new("--head")
    {
        Description = "with --path: a head that was forwarded or printed earlier, which the log must contain",
        HelpName = "FILE",
    };

    private static readonly Option<int?> Days = new("--days")
    {
        Description = "the retention under which old calls were deleted; default: trail_days, or 400 with --path",
        HelpName = "DAYS",
    };

    public static Command Create() =>
        CommandLineOptions.Command(
            "verify",
            "Check that no call in the logs of all machines was changed or removed, by the HSMs' signatures and the cluster's anchors.",
            "strongroom trail verify",
            RunAsync,
            CommandLineOptions.Directory,
            CallFilterOptions.Since,
            Days,
            Folder,
            Root,
            Head,
            CommandLineOptions.Json
        );

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var since = CallFilterOptions.Time(parsed, CallFilterOptions.Since) ?? DateTimeOffset.MinValue;
        var now = TimeProvider.System.GetUtcNow();
        var days = parsed.GetValue(Days);
        if (days is < 1 or > 36500)
        {
            throw new RefusalException("--days must be from 1 to 36500.");
        }

        TimeSpan? retention = days is null ? null : TimeSpan.FromDays(days.Value);
        if ((parsed.GetValue(Folder) ?? parsed.GetValue(Root) ?? parsed.GetValue(Head)) is not null)
        {
            var folder =
                parsed.GetValue(Folder) is { } given && TrailPart.In(given) is not []
                    ? Path.GetFullPath(given)
                    : throw new RefusalException("--path must name a folder with a trail.");
            var trust = ReadTrust(parsed) with { Since = since, ExpiredBefore = now - (retention ?? TimeSpan.FromDays(TrailKeeping.DefaultDays)) };
            var copy = new TrailSource(folder);
            return Report(
                parsed,
                [(folder, TrailVerifier.Run(copy, trust))],
                [.. copy.FindGaps(since, DateTimeOffset.MaxValue, trust.ExpiredBefore)],
                trust.Anchor is null ? "no --head was given" : null
            );
        }

        TrailCommand.RequireDeployment(parsed.Layout());
        var logs = await DeploymentLogs.FetchAsync(parsed.Layout(), TimeSpan.FromSeconds(30), cancel);
        return Report(
            parsed,
            [.. logs.Logs.Select(log => (log.Folder, logs.Verify(log, since, now, retention)))],
            logs.GapsIn(since, DateTimeOffset.MaxValue, retention),
            logs.Unanchored
        );
    }

    private static TrailTrust ReadTrust(ParseResult parsed)
    {
        try
        {
            var roots = new X509Certificate2Collection();
            roots.ImportFromPem(
                SavedText.ReadPemFile(parsed.GetValue(Root) ?? throw new RefusalException("--path needs --root, with the owner-root.crt of your ceremony."))
            );
            var head = parsed.GetValue(Head) is { } file ? AuditHead.FromJson(SavedText.ReadFile(file)) : null;
            if (roots.Count == 0)
            {
                throw new RefusalException($"{parsed.GetValue(Root)} has no certificate.");
            }

            return new(roots) { Anchor = head is null ? null : (head.Sequence, head.Chain) };
        }
        catch (Exception wrong) when (wrong is CryptographicException or AuditFormatException)
        {
            throw new RefusalException(
                $"Cannot read {(wrong is AuditFormatException ? parsed.GetValue(Head) : parsed.GetValue(Root))}: {wrong.Message}",
                inner: wrong
            );
        }
    }

    private static int Report(ParseResult parsed, (string Folder, TrailVerdict Verdict)[] logs, LogGap[] gaps, string? unanchored)
    {
        var broken = logs.Select(log => log.Verdict).FirstOrDefault(verdict => verdict.Break is not null);

        // The signatures decide whether a deletion was allowed. These gaps are calls that the verification could not see.
        var missing = Array.Find(gaps, gap => gap.Cause is GapCause.Unreachable or GapCause.Lost)?.Text;
        if (parsed.GetValue(CommandLineOptions.Json))
        {
            Results.Print(
                new JsonObject
                {
                    ["intact"] = (broken?.Break ?? missing) is null,
                    ["verified_calls"] = logs.Sum(log => log.Verdict.Calls),
                    ["fault"] = broken?.Break ?? missing,
                    ["unsigned_calls"] = logs.Sum(log => log.Verdict.Unsigned),
                    ["anchored"] = unanchored is null,
                    ["gaps"] = new JsonArray([.. gaps.Select(gap => (JsonNode)gap.Text)]),
                    ["uncovered"] = new JsonArray([.. gaps.Select(gap => (JsonNode)gap.ToJson())]),
                    ["heads"] = new JsonArray([
                        .. logs.Select(log => log.Verdict.Newest?.Signature!.Head.ToJson()).OfType<string>().Select(head => JsonNode.Parse(head)),
                    ]),
                }
            );
            return (broken?.Break ?? missing) is null ? 0 : 1;
        }

        Array.ForEach([.. gaps.Where(gap => gap.Text != missing || broken is not null)], gap => Screen.Warning(gap.Text));
        if (broken is not null || missing is not null)
        {
            throw new RefusalException(
                broken is null ? missing! : $"The trail is not intact: {broken.Break}. The {broken.Calls} calls before that are intact.",
                broken is null && gaps.Any(gap => gap.Cause == GapCause.Unreachable)
                    ? "These calls may still exist. Run `strongroom status`, repair what it reports, and verify again."
                    : "To verify only later days, add --since."
            );
        }

        foreach (var (folder, verdict) in logs)
        {
            var machine = verdict.Newest is { } newest ? $" of {Printable.Text(newest.Mark.Machine)}" : "";
            var unsigned = verdict.Unsigned > 0 ? $". The newest {verdict.Unsigned} are not signed yet" : "";
            var deleted = verdict switch
            {
                { UsesDeletedUntil: { } until } => $". Uses of keys until {until:u} were deleted to make room",
                { HasStart: false } => ". Older calls were deleted",
                _ => "",
            };
            Screen.Done($"{verdict.Calls} calls{machine} in {folder} are as they were written{unsigned}{deleted}");
        }

        if (unanchored is not null)
        {
            Screen.Warning($"A log that has lost its end together with the signatures would look the same, because {unanchored}.");
        }

        return 0;
    }
}
