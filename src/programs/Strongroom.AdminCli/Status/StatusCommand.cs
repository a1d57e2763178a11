using System.Globalization;
using System.Text.Json;
using Strongroom.AdminCli.Certificates;
using Strongroom.Deployment.Backups.Checks;
using Strongroom.Deployment.Development;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Status;
using Strongroom.Deployment.Supervision;
using Strongroom.WebConsole;

namespace Strongroom.AdminCli.Status;

/// <summary><c>strongroom status</c> shows the state of a deployment.</summary>
internal static class StatusCommand
{
    // The columns are divided between two tables, so that each fits into a terminal with 80 columns.
    private static readonly string[] Service = ["HSM", "cluster", "state", "address", "up"];
    private static readonly string[] Etcd = ["etcd", "state", "address", "starts"];
    private static readonly string[] Elsewhere = ["on other machines", "zone", "state", "address"];
    private static readonly string[] Content = ["HSM", "users", "keys", "sessions", "signatures", "epoch/seq", "starts"];
    private static readonly string[] Limit = ["limit", "of", "used", "max", "dropped", "refused"];

    private static readonly Option<bool> Limits = new("--limits")
    {
        Description = "Also show the use of each limit on connections. --json always includes it.",
    };

    public static Command Create() =>
        CommandLineOptions.Command(
            "status",
            "Show the state, uptime and operations of every HSM, and all machines. Exits with 1 if a machine, an HSM, an API server or a custom key store does not work, or if backups fail.",
            "strongroom status --json",
            RunAsync,
            CommandLineOptions.Directory,
            Limits,
            CommandLineOptions.Json
        );

    /// <summary>Prints the tables, and below them what to do about each HSM that does not serve.</summary>
    public static void Show(DeploymentStatus status)
    {
        var goesOn = status.Hsms.Any(hsm => hsm.State != HsmRunState.Down);
        var withoutSupervisor = goesOn ? "no supervisor runs. The HSMs go on, but nothing starts them again when they fail. Next:" : "not running";
        var supervision = status.SupervisorPid != 0 ? $"supervisor {status.SupervisorPid}" : withoutSupervisor;
        Screen.Line($"{status.Directory}: {supervision}");
        if (status.IsDevelopment)
        {
            Screen.Line(DevelopmentMode.Warning);
        }

        if (status.SupervisorPid == 0 && goesOn)
        {
            Screen.Command(OwnService.StartCommand(status.Directory));
        }

        if (status.Endpoint is { } endpoint)
        {
            var location = endpoint.Url.Length > 0 ? $"{endpoint.Url}, region {endpoint.Region}; " : "";
            var whyNotServing = endpoint.Cause.Length > 0 ? $"not serving: {endpoint.Cause}" : "starting";
            var endpointState = endpoint.IsServing ? "" : whyNotServing;
            Screen.Line($"AWS endpoint: {location}{endpointState}".TrimEnd(' ', ';'));
        }

        if (status.Kms is { } kms)
        {
            // The text of a KMS that serves has the number of keys, and then any advice.
            var text = kms.Text.Split("; ", 2);
            Screen.Line(
                kms.IsServing ? $"KMS: {string.Join("; ", [$"{text[0]} in the HSMs of {kms.Cluster}", .. text[1..]])}" : $"KMS: not serving: {kms.Text}"
            );
        }

        foreach (var server in status.Servers)
        {
            Screen.Line(server.IsServing ? server.Text : $"{server.Name}: not serving: {server.Text}");
        }

        if (status.Hsms.Length == 0)
        {
            Screen.Line("There is no HSM yet. Next:");
            Screen.Command(OwnCommand.Of("quickstart", "--dir", status.Directory));
            return;
        }

        Screen.Table(Service, [.. status.Hsms.Select(ServiceRow)]);
        Screen.Line();
        Screen.Table(Content, [.. status.Hsms.Select(ContentRow)]);
        if (status.Etcd.Length > 0)
        {
            Screen.Line();
            Screen.Table(Etcd, [.. status.Etcd.Select(EtcdRow)]);
        }

        MachineTable.Show(status);
        if (status.OtherHsms.Any())
        {
            Screen.Line();
            Screen.Table(Elsewhere, [.. status.OtherHsms.Select(ElsewhereRow)]);
        }

        foreach (var member in status.Etcd.Where(member => member.State != EtcdState.Healthy && member.Cause.Length > 0))
        {
            Screen.Line($"{member.Name} is {member.State.ToText()}: {member.Cause}{(member.IsOwn ? "" : ". docs/operate/etcd.md says how to replace it")}");
        }

        foreach (var hsm in status.OtherHsms.Where(hsm => hsm.Cause.Length > 0))
        {
            Screen.Line($"{hsm.Hsm} ({hsm.Address}): {hsm.Cause}");
        }

        foreach (var hsm in status.Hsms.Where(hsm => !hsm.IsServing))
        {
            Screen.Line(Describe(hsm, status.BehindOf(hsm) ?? 0));
            var isAdvised = hsm.State != HsmRunState.Sealed && status.Forks.Any(fork => fork.Cluster == hsm.Cluster);
            if (!isAdvised && NextCommand.For(status.Directory, hsm) is { Length: > 0 } next)
            {
                Screen.Command(next);
            }
        }

        foreach (var hsm in status.Hsms.Where(hsm => hsm.NextAddress is not null))
        {
            Screen.Warning($"{hsm.Hsm} serves at {hsm.Address}, but its hsm.json names {hsm.NextAddress}. To move it there, restart it:");
            Screen.Command(OwnCommand.Of("hsm restart", "--dir", status.Directory, "--cluster", hsm.Cluster, "--hsm", hsm.Hsm));
        }

        foreach (var (hsm, disk) in status.Hsms.SelectMany(hsm => HsmMetrics.FullDisks(hsm.Counters).Select(disk => (hsm.Hsm, disk))))
        {
            Screen.Warning($"{hsm}: the disk of its {disk} is full. Keys are used and users log in, but changes are refused until there is room.");
        }

        foreach (var finding in StatusWarnings.Find(status))
        {
            Screen.Warning($"{finding.Text}. {finding.Remedy}");
        }

        ClusterKeyStatus.Report(status.Hsms, Screen.Progress);
        if (ClockStatus.Read(new Layout(status.Directory)) is { } clock)
        {
            Screen.Warning($"{clock.Text}.");
        }

        foreach (var backups in status.Backups.Where(backups => backups.NewKeys > 0))
        {
            Screen.Line($"{backups.Cluster}: {(backups.NewKeys == 1 ? "1 key is" : $"{backups.NewKeys} keys are")} newer than the last backup.");
        }

        foreach (var backups in status.Backups.Where(backups => backups is { NewKeys: 0, MayLackChanges: true }))
        {
            Screen.Line($"{backups.Cluster}: the last backup may lack recent changes, such as passwords, settings or deletions.");
        }

        BackupFindings.Warn(status.Directory, status.Backups, Screen.Progress);
        foreach (var hsm in status.WeakerRoots)
        {
            Screen.Warning(
                $"{hsm.Hsm}: its root of trust is weaker than that of the cluster's other HSMs, which wait for a passphrase. `strongroom doctor` says what to do."
            );
        }

        foreach (var finding in RootOfTrustChecks.Run(new Layout(status.Directory)))
        {
            Screen.Warning($"{finding.Text}. `strongroom doctor` says what to do.");
        }

        foreach (var hsm in status.Hsms.Where(hsm => hsm.RootOfTrust == HsmStatus.KeyInFile))
        {
            Screen.Warning($"{hsm.Hsm}: development root of trust (file): anyone who copies its directory has its keys.");
        }
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var status = await new StatusReader(parsed.Layout()) { MoreSettings = [new SharedConsole(parsed.Layout())] }.ReadAsync(cancel);
        var certificates = await new CertificateTable(parsed.Layout(), new ConsoleFiles(parsed.Layout()).Certificates).ReadAsync(status.Hsms, cancel);
        var now = DateTimeOffset.UtcNow;
        if (parsed.GetValue(CommandLineOptions.Json))
        {
            string[] warnings = [.. certificates.Where(one => one.NeedsAttention(now)).Select(one => one.Describe(now))];
            Screen.Line(JsonSerializer.Serialize(PrintedStatus.Of(status) with { CertificateWarnings = warnings }, PrintedJson.Default.PrintedStatus));
        }
        else
        {
            Show(status);
            CertificateCommand.Warn(parsed.Layout(), certificates);
            if (parsed.GetValue(Limits))
            {
                Screen.Line();
                Screen.Table(Limit, [.. NearLimits.All(status).Select(LimitRow)]);
            }
        }

        return status.IsHealthy(certificates, now) ? 0 : 1;
    }

    private static string Describe(HsmStatus hsm, ulong behind)
    {
        var lag = behind > 0 ? string.Create(CultureInfo.InvariantCulture, $". It is {behind} commits behind") : "";
        return hsm switch
        {
            { Cause: "" } => $"{hsm.Hsm} is {hsm.State.ToText()}",
            { State: HsmRunState.Active } => $"{hsm.Hsm} is {hsm.State.ToText()}, but {hsm.Cause}{lag}",
            _ => $"{hsm.Hsm} is {hsm.State.ToText()}: {hsm.Cause}",
        };
    }

    private static Cell[] ServiceRow(HsmStatus hsm) =>
        [
            hsm.Hsm,
            hsm.Cluster,
            new Cell(
                hsm.State.ToText(),
                hsm.IsServing ? Tone.Good
                    : hsm.State is HsmRunState.Down or HsmRunState.Failed or HsmRunState.Unaccepted ? Tone.Bad
                    : Tone.Waiting
            ),
            hsm.Address,
            Duration(TimeSpan.FromSeconds(hsm.UptimeSeconds)),
        ];

    private static Cell[] EtcdRow(EtcdStatus member) =>
        [
            member.Name,
            new Cell(member.State.ToText(), member.State == EtcdState.Healthy ? Tone.Good : Tone.Bad),
            member.Address,
            member.IsOwn ? member.Starts.ToString(CultureInfo.InvariantCulture) : "-",
        ];

    private static Cell[] ElsewhereRow(HsmDescription hsm) =>
        [
            hsm.Hsm,
            hsm.Zone,
            hsm.State == CloudHsmState.Active ? new Cell("active", Tone.Good)
            : hsm.Cause == HsmDescription.Sealed ? new Cell("sealed", Tone.Waiting)
            : new Cell("no answer", Tone.Bad),
            hsm.Address,
        ];

    private static Cell[] ContentRow(HsmStatus hsm) =>
        [
            hsm.Hsm,
            Number(HsmMetrics.Users(hsm.Counters)),
            Number(HsmMetrics.Keys(hsm.Counters)),
            Number(HsmMetrics.Sessions(hsm.Counters)),
            Number(HsmMetrics.Signatures(hsm.Counters)),
            $"{hsm.Epoch}/{hsm.Sequence}",
            hsm.Starts.ToString(CultureInfo.InvariantCulture),
        ];

    private static Cell[] LimitRow(LimitStatus limit) =>
        [limit.Name, limit.Of, Number(limit.Used), Number(limit.Max), Number(limit.Evicted), Number(limit.Refused)];

    private static string Number(ulong? value) => value?.ToString(CultureInfo.InvariantCulture) ?? "-";

    public static string Duration(TimeSpan time) =>
        time switch
        {
            { TotalMinutes: < 1 } => $"{time.Seconds} s",
            { TotalHours: < 1 } => $"{time.Minutes} min",
            { TotalDays: < 2 } => $"{(int)time.TotalHours} h",
            _ => $"{(int)time.TotalDays} d",
        };
}
