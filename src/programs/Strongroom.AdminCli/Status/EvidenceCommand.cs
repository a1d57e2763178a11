using Strongroom.AdminCli.Apps;
using Strongroom.AdminCli.Clusters;
using Strongroom.Aws.Clients;
using Strongroom.Client;
using Strongroom.Deployment.Clients.Bundles;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Evidence;
using Strongroom.ServiceHost.Monitoring;

namespace Strongroom.AdminCli.Status;

/// <summary><c>strongroom evidence create</c> writes a folder that answers an auditor's questions about one cluster. docs/security/evidence.md describes it.</summary>
internal static class EvidenceCommand
{
    private static readonly Option<string> Out = NewOption.Required("--out", "the folder to create", "FOLDER");
    private static readonly Option<string?> Since = new("--since")
    {
        Description = "first day or time of the period, UTC; default: the beginning of the logs",
        HelpName = "DATE",
    };
    private static readonly Option<string?> Until = new("--until") { Description = "last day or end time of the period, UTC; default: now", HelpName = "DATE" };
    private static readonly Option<string?> Rules = new("--rules") { Description = "rules for keys, JSON; default: DIR/key-rules.json", HelpName = "FILE" };
    private static readonly Option<bool> Kms = new("--kms")
    {
        Description = "also check the KMS keys of the account that the AWS_* variables name, in all regions",
    };
    private static readonly Option<string[]> Logs = new("--logs")
    {
        Description = "an earlier `cloudhsm-cli audit export` with removed HSMs or deleted segments; can be repeated",
        HelpName = "FOLDER",
    };
    private static readonly Option<string[]> RestoreTests = new("--restore-test")
    {
        Description = "a `cloudhsm-cli audit export` of a cluster that was restored as a test; can be repeated",
        HelpName = "FOLDER",
    };

    private static readonly Option<string?> BundleFile = new("--bundle")
    {
        Description = "on a computer without the deployment: names the cluster and its endpoint",
        HelpName = "FILE",
    };

    public static Command Create() =>
        ExampleHelp.Group(
            "evidence",
            "Write evidence for an auditor.",
            CommandLineOptions.Command(
                "create",
                "Write evidence for an auditor: users, quorum, key events, failed logins, backups and violated rules, with the signed logs that prove them.",
                "strongroom evidence create --out evidence-2026 --since 2026-01-01 --until 2026-12-31",
                RunAsync,
                [Out, Since, Until, Rules, Kms, Logs, RestoreTests, BundleFile, .. BundleOptions.ConnectionOptions, .. Actor.Options]
            )
        );

    private static async Task RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        // Check all input before the command asks for a password.
        _ = Period.Parse(parsed.GetValue(Since), parsed.GetValue(Until), DateTimeOffset.UtcNow);
        if (parsed.GetValue(BundleFile) is null && !BundleOptions.AreGiven(parsed))
        {
            var localCluster = parsed.FindCluster().Cluster;
            await WriteAsync(parsed, parsed.Layout(), localCluster, () => Actor.LoginAdminAsync(parsed, cancel), cancel);
            return;
        }

        await BundleOptions.UseClusterAsync(parsed, parsed.GetValue(BundleFile), WriteRemoteAsync, cancel);

        Task WriteRemoteAsync(HsmClient client, string cluster) =>
            WriteAsync(parsed, layout: null, cluster, () => Actor.LoginAsync(parsed, client, cancel), cancel);
    }

    // Writes the evidence folder. The layout is null if a bundle names the cluster.
    private static async Task WriteAsync(ParseResult parsed, Layout? layout, string cluster, Func<Task<HsmClient>> logIn, CancellationToken cancel)
    {
        var rulesFile = parsed.GetValue(Rules);
        var defaultRules = layout is not null && rulesFile is null ? KeyRuleFile.Read(layout) : null;
        var bundle = parsed.GetValue(BundleFile) is { } bundleFile && !BundleOptions.HasOtherAddress(parsed) ? Bundle.Read(bundleFile) : null;
        var collector = new EvidenceCollector(layout, cluster, TimeProvider.System)
        {
            Health = layout is null ? null : DeploymentHealth.ReaderOf(layout),
            Since = parsed.GetValue(Since),
            Until = parsed.GetValue(Until),
            Rules = rulesFile is null ? defaultRules : KeyRuleFile.Read(rulesFile),
            Endpoint = bundle?.Endpoint is { } url ? (new Uri(url), bundle.EndpointCa) : null,
            Kms = parsed.GetValue(Kms) ? KmsAccess.Read(Environment.GetEnvironmentVariable) : null,
            Exports = parsed.GetValue(Logs) ?? [],
            RestoreTests = parsed.GetValue(RestoreTests) ?? [],
        };
        var (report, folder) = await collector.WriteAsync(parsed.GetValue(Out)!, logIn, cancel);
        if (collector.Kms is null)
        {
            Screen.Note("The KMS's keys were not examined. That needs --kms, and an access key in the AWS_* variables.");
        }

        Show(report, folder);
    }

    internal static void Show(EvidenceReport report, string folder)
    {
        Screen.Table(["section", "statements", "need attention"], report.Sections, section =>
            [section.Title, $"{section.Statements.Count}", $"{section.Statements.Count(statement => statement.NeedsAttention)}"]
        );
        foreach (var gap in report.Gaps)
        {
            Answer.Lacks($"Incomplete: {gap}");
        }

        var written = $"wrote the evidence of {report.Cluster} from {report.Period} to {folder}";
        if (report.Gaps.Count == 0)
        {
            Screen.Done(written);
        }
        else
        {
            Screen.Line($"incomplete: {written}");
        }

        var rootArgument = File.Exists(Path.Combine(folder, "owner-root.crt")) ? "" : " owner-root.crt";
        Screen.Line($"Read {Path.Combine(folder, "evidence.html")}. To verify the folder offline:");
        Screen.Command($"bash {ShellWord.Quote(Path.Combine(folder, "verify.sh"))}{rootArgument}");
        Screen.Command($"python3 {ShellWord.Quote(Path.Combine(folder, "verify-logs.py"))}{rootArgument}");
    }
}
