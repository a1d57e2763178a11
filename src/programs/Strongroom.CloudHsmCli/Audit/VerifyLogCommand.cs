using System.Globalization;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Audit;
using Strongroom.Audit.Verification;
using Strongroom.CloudHsmCli.Terminal;
using Strongroom.Files;

namespace Strongroom.CloudHsmCli.Audit;

/// <summary>
/// audit verify: checks an export or a copy of a log. An export contains the logs of several HSMs, and all are checked. If a log
/// was changed, the command fails and lists the findings. The certificates in the export are never trusted, because a forger could replace them.
/// </summary>
internal static class VerifyLogCommand
{
    private const string LiveAnchor = "live";
    private const string Uncovered = "uncovered";
    private static readonly Option<string> Directory = CommonOptions.Path("the folder of the export, or of a log");
    private static readonly Option<string?> Certificate = new("--certificate")
    {
        Description = "the HSMs' identity certificates that you trust, PEM (default: ask the configured cluster, with an admin's or auditor's login)",
        HelpName = "FILE",
    };
    private static readonly Option<string[]> Anchor = CommonOptions.Several(
        "--anchor",
        "a log head that you trust: an earlier export's folder or end.json, a forwarded head, or 'live' to ask the HSMs where their logs end",
        "ANCHOR",
        required: false
    );

    public static Command Create(CommandShell shell) =>
        shell.Define(
            "verify",
            "Verify an export of the log. With --certificate, this works offline. Example: audit verify --path export --certificate hsms.crt --anchor earlier",
            RunAsync,
            Directory,
            ClusterLogs.Hsm,
            Certificate,
            Anchor
        );

    /// <summary>Verifies the log of one HSM. Returns the result, or throws an exception with the findings.</summary>
    public static JsonObject Verify(string directory, string certificateFile, IReadOnlyList<AuditHead> anchors) =>
        Describe(RequireIntact(directory, LogCertificates.Read(certificateFile), anchors));

    private static VerificationReport RequireIntact(string directory, X509Certificate2[] certificates, IReadOnlyList<AuditHead> anchors)
    {
        var report = LogVerifier.Verify(directory, certificates, anchors);
        return report.IsIntact ? report : throw new CommandRefusedException(report.ToString());
    }

    private static async Task<JsonNode> RunAsync(Call call)
    {
        var directory = call.Need(Directory);
        if (!System.IO.Directory.Exists(directory))
        {
            throw new CommandRefusedException($"{directory}: there is no such folder");
        }

        var anchorNames = call.Get(Anchor) ?? [];
        var anchors = anchorNames.Where(anchor => anchor != LiveAnchor).SelectMany(ReadAnchors).ToList();
        var copies = ExportedLog.Find(directory, call.Get(ClusterLogs.Hsm));
        if (IsOfWholeCluster(copies, directory))
        {
            var absent = anchors.Select(anchor => anchor.Hsm).Except(copies.Select(copy => copy.Hsm)).ToList();
            anchors.RemoveAll(anchor => absent.Contains(anchor.Hsm));
            var isNarrowed = call.Get(ClusterLogs.Hsm) is not null && anchors is not [];
            foreach (var hsm in isNarrowed ? [] : absent)
            {
                call.Answer.Lacks(
                    $"{Anchor.Name} has a head of {hsm}, whose log is not among those verified in {directory}. If that HSM has left, give only the other HSMs' heads."
                );
            }
        }

        var trusted = call.Get(Certificate) is { } file ? LogCertificates.Read(file) : null;
        var comparesWithLive = anchorNames.Contains(LiveAnchor);
        await using var logs = trusted is null || comparesWithLive ? await OpenClusterAsync(call, needsCertificates: trusted is null) : null;
        if (trusted is null)
        {
            var certificates = await AskForCertificatesAsync(logs!);
            var unverifiable = MarkUnverifiable(logs!, copies, [.. certificates.Keys], directory);
            copies = [.. copies.Where(copy => !unverifiable.Contains(copy.Hsm))];
            anchors.RemoveAll(anchor => unverifiable.Contains(anchor.Hsm));
            trusted = [.. certificates.Values.SelectMany(ofHsm => ofHsm)];
        }
        else if (call.Get(ClusterLogs.Hsm) is null && IsOfWholeCluster(copies, directory))
        {
            foreach (var hsm in trusted.Select(ExportedLog.HsmOf).OfType<string>().Except(copies.Select(copy => copy.Hsm)))
            {
                call.Answer.Lacks(
                    $"The log of {hsm} is not in {directory}, although {Certificate.Name} has its certificate. If that HSM has left, remove it from the file."
                );
            }
        }

        var answers = VerifyAll(call, copies, trusted, anchors);
        if (comparesWithLive)
        {
            await CompareWithLiveAsync(call, logs!, copies, trusted, answers, anchors);
        }

        return logs?.AddGapsAndMissingHsms(MergeAnswers(answers)) ?? MergeAnswers(answers);
    }

    private static async Task<ClusterLogs> OpenClusterAsync(Call call, bool needsCertificates)
    {
        try
        {
            return await ClusterLogs.OpenAsync(call);
        }
        catch (Exception e) when (needsCertificates && e is CommandRefusedException or HsmUnreachableException)
        {
            throw NoCertificate($"The configured cluster can't be asked for its HSMs' certificates: {e.Message}");
        }
    }

    private static async Task<Dictionary<string, X509Certificate2[]>> AskForCertificatesAsync(ClusterLogs logs)
    {
        try
        {
            return await logs.AskForCertificatesAsync();
        }
        catch (HsmRefusedException refused)
        {
            throw NoCertificate($"The configured cluster does not give its HSMs' certificates to this user: {RefusalText.Of(refused)}");
        }
    }

    // Marks the HSMs as missing that lack a certificate or a copy. Returns those without a certificate.
    private static HashSet<string?> MarkUnverifiable(ClusterLogs logs, IReadOnlyList<ExportedLog> copies, HashSet<string> certified, string directory)
    {
        ExportedLog[] unknown = [.. copies.Where(copy => copy.Hsm is not null && !certified.Contains(copy.Hsm))];
        foreach (var copy in unknown)
        {
            var isSilent = logs.All.Any(log => log.Hsm == copy.Hsm);
            var cause = $"{copy.Directory} has the log of {copy.Hsm}, which {(isSilent ? "does not answer" : "is not an HSM of the configured cluster")}";
            if (unknown.Length == copies.Count)
            {
                throw NoCertificate(cause);
            }

            logs.MarkMissing(copy.Hsm!, $"{cause}. To verify that log too, give {Certificate.Name}");
        }

        var absent = IsOfWholeCluster(copies, directory) ? logs.All.Where(log => copies.All(copy => copy.Hsm != log.Hsm)) : [];
        foreach (var log in absent)
        {
            logs.MarkMissing(log.Hsm, $"its log is not in {directory}");
        }

        return [.. unknown.Select(copy => copy.Hsm)];
    }

    // An export with a folder for each HSM stands for the whole cluster.
    private static bool IsOfWholeCluster(IReadOnlyList<ExportedLog> copies, string directory) => copies.Any(copy => copy.Directory != directory);

    private static CommandRefusedException NoCertificate(string cause) =>
        new($"Nothing was verified. {cause.TrimEnd('.')}. Name a file with the HSM certificates that you trust: --certificate FILE");

    // Verifies all logs, even after one has failed, so that every change is reported.
    private static List<JsonObject> VerifyAll(Call call, IReadOnlyList<ExportedLog> logs, X509Certificate2[] trusted, IReadOnlyList<AuditHead> anchors)
    {
        var answers = new List<JsonObject>();
        var faults = new List<string>();
        foreach (var log in logs)
        {
            try
            {
                var ownAnchors = logs.Count == 1 ? anchors : [.. anchors.Where(anchor => anchor.Hsm == log.Hsm)];
                answers.Add(Verify(call, log, trusted, ownAnchors));
            }
            catch (CommandRefusedException fault) when (logs.Count > 1)
            {
                faults.Add($"{log.Directory}: {fault.Message}");
            }
        }

        return faults.Count == 0 ? answers : throw new CommandRefusedException(string.Join('\n', faults));
    }

    private static JsonObject Verify(Call call, ExportedLog log, X509Certificate2[] trusted, IReadOnlyList<AuditHead> anchors)
    {
        var anchorsWithEnd = log.End is { } end ? [.. anchors, end] : anchors;
        var report = RequireIntact(log.Directory, log.ChooseCertificates(trusted), anchorsWithEnd);
        var answer = Describe(report);
        if (report.Gaps.Count > 0)
        {
            answer.Insert(1, Uncovered, new JsonArray([.. report.Gaps.Select(gap => gap.ToJson())])); // After "intact".
        }

        foreach (var gap in report.Gaps)
        {
            call.Answer.Lacks($"INCOMPLETE: {gap.Text}");
        }

        if (report.HasLostEvents)
        {
            call.Answer.Lacks($"INCOMPLETE: the log in {log.Directory} has lost events. Its notes say which.");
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
    private static async Task CompareWithLiveAsync(
        Call call,
        ClusterLogs logs,
        IReadOnlyList<ExportedLog> copies,
        X509Certificate2[] trusted,
        List<JsonObject> answers,
        IReadOnlyList<AuditHead> anchors
    )
    {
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
                    answers[index] = Verify(call, copies[index], trusted, [.. anchorsOfHsm, liveHead]);
                }

                answers[index]["behind_live"] = liveHead.Sequence - Math.Min(lastCopied, liveHead.Sequence);
            }
            catch (HsmUnreachableException e) when (logs.All.Count > 1)
            {
                logs.MarkMissing(log.Hsm, e.Message);
            }
        }
    }

    private static AuditHead[] ReadAnchors(string path)
    {
        if (System.IO.Directory.Exists(path))
        {
            AuditHead EndOf(ExportedLog log) => log.End ?? throw new CommandRefusedException($"--anchor: {log.Directory} is not an export");
            return [.. ExportedLog.Find(path, hsm: null).Select(EndOf)];
        }

        try
        {
            return [AuditHead.FromJson(SavedText.ReadFile(path))];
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
