using System.Globalization;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Audit;
using Strongroom.Audit.Verification;
using Strongroom.Files;

namespace Strongroom.CloudHsmCli.Audit;

/// <summary>
/// audit verify: checks an export or a copy of a log offline. An export contains the logs of several HSMs, and all are checked. If a log
/// was changed, the command fails and lists the findings.
/// </summary>
internal static class VerifyLogCommand
{
    private const string LiveAnchor = "live";
    private const string Uncovered = "uncovered";
    private static readonly Option<string> Directory = CommonOptions.Path("the folder of the export, or of a log");
    private static readonly Option<string?> Certificate = new("--certificate")
    {
        Description = "the HSMs' identity certificates, PEM (default: hsm.crt beside each log). Pass your own copy to be sure which HSMs wrote the logs",
        HelpName = "FILE",
    };
    private static readonly Option<string[]> Anchor = CommonOptions.Several(
        "--anchor",
        "a log head that you trust: a file (end.json of an earlier export, or a forwarded head), or 'live' to ask the HSMs where their logs end",
        "ANCHOR",
        required: false
    );

    public static Command Create(CommandShell shell) =>
        shell.Define(
            "verify",
            "Verify an export of the log offline. Example: audit verify --path export --anchor earlier/end.json",
            RunAsync,
            Directory,
            ClusterLogs.Hsm,
            Certificate,
            Anchor
        );

    /// <summary>Verifies the log of one HSM. Returns the result, or throws an exception with the findings.</summary>
    public static JsonObject Verify(string directory, string certificateFile, IReadOnlyList<AuditHead> anchors) =>
        Verify(directory, LogCertificates.Read(certificateFile), anchors).Answer;

    private static (JsonObject Answer, IReadOnlyList<LogGap> Gaps) Verify(string directory, X509Certificate2[] certificates, IReadOnlyList<AuditHead> anchors)
    {
        var report = LogVerifier.Verify(directory, certificates, anchors);
        if (!report.IsIntact)
        {
            throw new CommandRefusedException(report.ToString());
        }

        return (Describe(report), report.Gaps);
    }

    private static async Task<JsonNode> RunAsync(Call call)
    {
        var directory = call.Need(Directory);
        if (!System.IO.Directory.Exists(directory))
        {
            throw new CommandRefusedException($"{directory}: there is no such folder");
        }

        var anchorNames = call.Get(Anchor) ?? [];
        var anchors = anchorNames.Where(anchor => anchor != LiveAnchor).Select(ReadAnchor).ToList();
        var copies = ExportedLog.Find(directory, call.Get(ClusterLogs.Hsm), call.Get(Certificate));
        bool HasCopy(AuditHead anchor) => copies.Any(log => log.Hsm == anchor.Hsm);
        if (copies.Count > 1 && anchors.Find(anchor => !HasCopy(anchor)) is { } strayAnchor)
        {
            throw new CommandRefusedException($"--anchor: the head belongs to {strayAnchor.Hsm}, whose log is not in {directory}");
        }

        var answers = VerifyAll(copies, anchors);
        var gapsOfEachLog = answers.Select(answer => answer[Uncovered]).OfType<JsonArray>();
        foreach (var gap in gapsOfEachLog.SelectMany(gaps => gaps))
        {
            await Console.Error.WriteLineAsync($"INCOMPLETE: {gap!["text"]}");
        }

        return anchorNames.Contains(LiveAnchor) ? await CompareWithLiveAsync(call, copies, answers, anchors) : MergeAnswers(answers);
    }

    // Verifies all logs, even after one has failed, so that every change is reported.
    private static List<JsonObject> VerifyAll(IReadOnlyList<ExportedLog> logs, IReadOnlyList<AuditHead> anchors)
    {
        var answers = new List<JsonObject>();
        var faults = new List<string>();
        foreach (var log in logs)
        {
            try
            {
                var ownAnchors = logs.Count == 1 ? anchors : [.. anchors.Where(anchor => anchor.Hsm == log.Hsm)];
                answers.Add(Verify(log, ownAnchors));
            }
            catch (CommandRefusedException fault) when (logs.Count > 1)
            {
                faults.Add($"{log.Directory}: {fault.Message}");
            }
        }

        return faults.Count == 0 ? answers : throw new CommandRefusedException(string.Join('\n', faults));
    }

    private static JsonObject Verify(ExportedLog log, IReadOnlyList<AuditHead> anchors)
    {
        var anchorsWithEnd = log.End is { } end ? [.. anchors, end] : anchors;
        var (answer, gaps) = Verify(log.Directory, log.ReadCertificates(), anchorsWithEnd);
        if (gaps.Count > 0)
        {
            answer.Insert(1, Uncovered, new JsonArray([.. gaps.Select(gap => gap.ToJson())])); // After "intact".
        }

        answer["path"] = log.Directory;
        if (log.Hsm is { } hsmOfFolder && (string?)answer["hsm"] is { } hsmOfLog && hsmOfLog != hsmOfFolder)
        {
            throw new CommandRefusedException($"NOT INTACT: the log of {hsmOfLog} is in the folder of {hsmOfFolder}");
        }

        return answer;
    }

    private static JsonObject MergeAnswers(List<JsonObject> answers)
    {
        if (answers is [var only])
        {
            return only;
        }

        var joined = new JsonObject { ["intact"] = true };
        var gaps = answers.Select(answer => answer[Uncovered]).OfType<JsonArray>().SelectMany(ofLog => ofLog).ToArray();
        if (gaps.Length > 0)
        {
            joined[Uncovered] = new JsonArray([.. gaps.Select(gap => gap!.DeepClone())]);
        }

        joined["hsms"] = new JsonArray([.. answers]);
        return joined;
    }

    // Adds to each answer how many events its copy is behind the live log.
    private static async Task<JsonObject> CompareWithLiveAsync(
        Call call,
        IReadOnlyList<ExportedLog> copies,
        List<JsonObject> answers,
        IReadOnlyList<AuditHead> anchors
    )
    {
        await using var logs = await ClusterLogs.OpenAsync(call);
        foreach (var log in logs.Reachable.ToArray())
        {
            // If there is only one copy and one HSM, the verifier checks whether they belong together.
            var isOnlyLog = copies.Count == 1 && logs.All.Count == 1;
            var index = isOnlyLog ? 0 : answers.FindIndex(answer => (string?)answer["hsm"] == log.Hsm);
            if (index < 0)
            {
                logs.MarkMissing(log.Hsm, $"its log is not in {call.Need(Directory)}");
                continue;
            }

            try
            {
                var liveHead = AuditHead.FromJson((await log.Source.ListAsync(call.Cancel)).Head);
                var lastCopied = answers[index]["last_event"]!.GetValue<ulong>();

                // The live log must be longer than the copy, because it has this command's login.
                // If not, verify the copy against the live head, to detect a different log.
                var isBehindSameLog = liveHead.Sequence > lastCopied && (string?)answers[index]["hsm"] == liveHead.Hsm;
                if (!isBehindSameLog)
                {
                    var anchorsOfHsm = anchors.Where(anchor => copies.Count == 1 || anchor.Hsm == liveHead.Hsm);
                    answers[index] = Verify(copies[index], [.. anchorsOfHsm, liveHead]);
                }

                answers[index]["behind_live"] = liveHead.Sequence - Math.Min(lastCopied, liveHead.Sequence);
            }
            catch (HsmUnreachableException e) when (logs.All.Count > 1)
            {
                logs.MarkMissing(log.Hsm, e.Message);
            }
        }

        return logs.AddGapsAndMissingHsms(MergeAnswers(answers));
    }

    private static AuditHead ReadAnchor(string path)
    {
        try
        {
            return AuditHead.FromJson(SavedText.ReadFile(path));
        }
        catch (AuditFormatException e)
        {
            throw new CommandRefusedException($"{path}: {e.Message}", e);
        }
    }

    private static JsonObject Describe(VerificationReport report) =>
        new()
        {
            ["intact"] = true,
            ["complete_up_to"] = report.CompleteUpTo?.Sequence,
            ["signed_at"] = report.CompleteUpTo?.Time.UtcDateTime.ToString("yyyy-MM-ddTHH:mm:ss.ffffffZ", CultureInfo.InvariantCulture),
            ["cluster"] = report.CompleteUpTo?.Cluster,
            ["hsm"] = report.CompleteUpTo?.Hsm,
            ["hsm_key_sha256"] = report.Signer is { } signer ? ClusterTrust.KeySha256(signer) : null,
            ["last_event"] = report.LastSequence,
            ["notes"] = new JsonArray([.. report.Notes.Select(note => JsonValue.Create(note))]),
        };
}
