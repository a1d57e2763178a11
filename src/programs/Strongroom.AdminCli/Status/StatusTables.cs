using System.Globalization;
using Strongroom.Deployment.Clusters.KeyRotation;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Processes;

namespace Strongroom.AdminCli.Status;

/// <summary>The part of <c>strongroom status</c> that shows facts. The findings follow it.</summary>
internal static class StatusTables
{
    private const string Unknown = "unknown";

    // The columns are divided between two tables, so that each fits into a terminal with 80 columns.
    private static readonly string[] ServiceHeadings = ["HSM", "cluster", "state", "address", "up"];
    private static readonly string[] EtcdHeadings = ["etcd", "state", "address", "starts"];
    private static readonly string[] ElsewhereHeadings = ["on other machines", "zone", "state", "address"];
    private static readonly string[] ContentHeadings = ["HSM", "users", "keys", "sessions", "signatures", "epoch/seq", "starts"];
    private static readonly string[] LimitHeadings = ["limit", "of", "used", "max", "dropped", "refused"];

    public static void Show(DeploymentStatus status, FindingList findings)
    {
        var withoutSupervisor = status.IsStopped ? "not running" : "no supervisor runs";
        var supervisor = status.SupervisorPid != 0 ? $"supervisor {status.SupervisorPid}" : withoutSupervisor;
        Screen.Line($"{status.Directory}: {supervisor}{(status.IsDevelopment ? ", DEVELOPMENT MODE" : "")}");
        ShowServers(status, findings);
        if (status.Hsms is [])
        {
            return;
        }

        Screen.Table(ServiceHeadings, [.. status.Hsms.Select(ServiceRow)]);
        ShowTableIfAnyRows(ContentHeadings, status.Hsms.Select(ContentRow));
        ShowTableIfAnyRows(EtcdHeadings, status.Etcd.Select(EtcdRow));
        MachineTable.Show(status.AgreeingWith(findings));
        ShowTableIfAnyRows(ElsewhereHeadings, status.OtherHsms.Select(ElsewhereRow));
        ClusterKeyStatus.Report(status.Hsms, Screen.Progress);
        foreach (var gap in status.Backups.Select(backups => backups.Gap).OfType<string>())
        {
            Screen.Line(gap);
        }
    }

    public static void ShowLimits(DeploymentStatus status) => ShowTableIfAnyRows(LimitHeadings, LimitStatus.All(status).Select(LimitRow));

    private static void ShowTableIfAnyRows(string[] headings, IEnumerable<Cell[]> rows)
    {
        if (rows.ToArray() is [_, ..] all)
        {
            Screen.Line();
            Screen.Table(headings, all);
        }
    }

    private static void ShowServers(DeploymentStatus status, FindingList findings)
    {
        if (status.Endpoint is { } endpoint)
        {
            var location = endpoint.Url.Length > 0 ? $"{endpoint.Url}, region {endpoint.Region}; " : "";
            var fault = endpoint.IsServing ? "" : DescribeOutage(ChildReport.EndpointName, endpoint.Cause);
            Screen.Line($"AWS endpoint: {location}{fault}".TrimEnd(' ', ';'));
        }

        if (status.Kms is { } kms)
        {
            // A serving KMS reports "NUMBER OF KEYS; ADVICE". Insert the cluster before the advice.
            var parts = kms.Text.Split("; ", 2);
            parts[0] += $" in the HSMs of {kms.Cluster}";
            var kmsState = kms.IsServing ? string.Join("; ", parts) : DescribeOutage(ChildReport.KmsName, kms.Text);
            Screen.Line($"KMS: {kmsState}");
        }

        foreach (var server in status.Servers)
        {
            Screen.Line(server.IsServing ? server.Text : $"{server.Name}: {DescribeOutage(server.Name, server.Text)}");
        }

        string DescribeOutage(string name, string cause)
        {
            if (findings.OfKinds(FindingKind.ServersSilent).Any())
            {
                return "no answer";
            }

            return cause is "" || findings.IsSymptom(name) ? "not serving" : $"not serving: {cause}";
        }
    }

    private static Cell StateOf(HsmStatus hsm) =>
        hsm switch
        {
            { IsServing: true } => new(hsm.State.ToText(), Tone.Good),
            { IsSilent: true } => new("no answer", Tone.Waiting),
            { State: HsmRunState.Down or HsmRunState.Failed or HsmRunState.Unaccepted } => new(hsm.State.ToText(), Tone.Bad),
            _ => new(hsm.State.ToText(), Tone.Waiting),
        };

    private static Cell[] ServiceRow(HsmStatus hsm) => [hsm.Hsm, hsm.Cluster, StateOf(hsm), hsm.Address, UptimeOf(hsm)];

    private static string UptimeOf(HsmStatus hsm) => UnknownIfUnanswered(hsm, FormatDuration(TimeSpan.FromSeconds(hsm.UptimeSeconds)));

    // An HSM that has not answered has no version, and its values are zeros that must not be shown.
    private static string UnknownIfUnanswered(HsmStatus hsm, string value) => hsm.Report.Version is null ? Unknown : value;

    private static Cell[] EtcdRow(EtcdStatus member) =>
        [
            member.Name,
            new Cell(member.State.ToText(), member.State == EtcdState.Healthy ? Tone.Good : Tone.Bad),
            member.Address,
            member.IsOwn ? member.Starts.ToString(CultureInfo.InvariantCulture) : "-",
        ];

    private static Cell[] ElsewhereRow(HsmDescription hsm) => [hsm.Hsm, hsm.Zone, RemoteStateOf(hsm), hsm.Address];

    private static Cell[] ContentRow(HsmStatus hsm) =>
        [
            hsm.Hsm,
            FormatCount(hsm.Report.Module.Users),
            FormatCount(hsm.Report.Module.Keys),
            FormatCount(hsm.Report.Module.Sessions),
            UnknownIfUnanswered(hsm, FormatCount(hsm.Report.Module.Signatures)),
            UnknownIfUnanswered(hsm, $"{hsm.Epoch}/{hsm.Sequence}"),
            hsm.Starts.ToString(CultureInfo.InvariantCulture),
        ];

    private static Cell[] LimitRow(LimitStatus limit) =>
        [limit.Name, limit.Of, FormatNumber(limit.Used), FormatNumber(limit.Max), FormatNumber(limit.Evicted), FormatNumber(limit.Refused)];

    private static string FormatCount(ulong? value) => value is null ? Unknown : FormatNumber(value);

    private static string FormatNumber(ulong? value) => value?.ToString(CultureInfo.InvariantCulture) ?? "-";

    public static string FormatDuration(TimeSpan time) =>
        time switch
        {
            { TotalMinutes: < 1 } => $"{time.Seconds} s",
            { TotalHours: < 1 } => $"{time.Minutes} min",
            { TotalDays: < 2 } => $"{(int)time.TotalHours} h",
            _ => $"{(int)time.TotalDays} d",
        };

    private static Cell RemoteStateOf(HsmDescription hsm) =>
        hsm switch
        {
            { State: CloudHsmState.Active } => new("active", Tone.Good),
            { IsSealed: true } => new("sealed", Tone.Waiting),
            _ => new("no answer", Tone.Bad),
        };
}
