using Strongroom.AdminCli.Status;
using Strongroom.AdminCli.Terminal;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Terminal;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Health.Status.OfMachines;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Machines;
using Strongroom.Metrics;

namespace Strongroom.AdminCli.Tests.Status;

[Collection(typeof(AloneInProcess))]
public sealed class StatusTablesTests
{
    private static readonly HsmReport Report = new()
    {
        Version = "1.2.3",
        Limits = [new("connections", 1, 2, 3, 4)],
        Module = new()
        {
            Users = 21,
            Keys = 22,
            Sessions = 23,
            Signatures = 24,
            Rotation = new(7, 0, 0, 0, []),
        },
    };

    private static readonly HsmStatus Active = new("hsm-a", "cluster-a", HsmRunState.Active, "", "file", "10.0.0.1", null, true, 11, 12, 13, 19, 150, Report);

    private static readonly HsmStatus Locked = new(
        "hsm-b",
        "cluster-a",
        HsmRunState.Sealed,
        "why",
        "shares",
        "10.0.0.2",
        null,
        true,
        31,
        32,
        33,
        14,
        9,
        HsmReport.None
    );

    private static readonly DeploymentStatus Whole = new("/srv", 41, [Active, Locked])
    {
        Endpoint = new("https://10.0.0.1:2226", "xx-west-1", true, ""),
        Kms = new("cluster-a", true, "3 keys; some advice"),
        Servers = [new("kmip", true, "KMIP is served"), new("vault", false, "its port is taken")],
        ServersVersion = "4.5.6",
        ServerLimits = [new("handshakes", 5, 6, 7, 8)],
        Etcd = [new("one", EtcdState.Healthy, "10.0.0.1:2379", 51, 52, "") { IsOwn = true }, new("two", EtcdState.CutOff, "10.0.0.3:2379", 53, 54, "")],
        Elsewhere =
        [
            new("hsm-c", CloudHsmState.Active, "", "10.0.0.3", "c"),
            new("hsm-d", CloudHsmState.Degraded, "", "10.0.0.4", "d") { IsSealed = true },
            new("hsm-e", CloudHsmState.Degraded, "", "10.0.0.5", "e"),
        ],
        Backups = [new("cluster-a", "xx-west-1", null, null, []) { NewKeys = 2 }],
    };

    [Fact]
    public async Task Show_prints_each_fact_in_its_place()
    {
        var printed = await Printed.OfAsync(() =>
        {
            StatusTables.Show(Whole, new([]));
            StatusTables.ShowLimits(Whole);
        });

        Assert.Equal(
            """
            /srv: supervisor 41
            AWS endpoint: https://10.0.0.1:2226, region xx-west-1
            KMS: 3 keys in the HSMs of cluster-a; some advice
            KMIP is served
            vault: not serving: its port is taken
            HSM cluster state address up
            hsm-a cluster-a active 10.0.0.1 2 min
            hsm-b cluster-a sealed 10.0.0.2 unknown
            HSM users keys sessions signatures epoch/seq starts
            hsm-a 21 22 23 24 13/19 12
            hsm-b unknown unknown unknown unknown unknown 32
            etcd state address starts
            one healthy 10.0.0.1:2379 52
            two cut off 10.0.0.3:2379 -
            on other machines zone state address
            hsm-c c active 10.0.0.3
            hsm-d d sealed 10.0.0.4
            hsm-e e no answer 10.0.0.5
            cluster-a: 7 records are not yet encrypted under the newest cluster key.
            cluster-a: 2 keys are newer than the last backup, or re-encrypted since then.
            limit of used max dropped refused
            connections hsm-a 1 2 3 4
            handshakes servers 5 6 7 8
            """,
            printed.Text
        );
    }

    [Fact]
    public async Task Show_tells_a_silent_hsm_from_a_stopped_deployment_and_leaves_out_empty_tables()
    {
        var silent = new DeploymentStatus("/srv", 0, [Locked with { State = HsmRunState.Down, IsSilent = true }]);

        Assert.Equal(
            """
            /srv: no supervisor runs
            HSM cluster state address up
            hsm-b cluster-a no answer 10.0.0.2 unknown
            HSM users keys sessions signatures epoch/seq starts
            hsm-b unknown unknown unknown unknown unknown 32
            """,
            (await Printed.OfAsync(() => StatusTables.Show(silent, new([])))).Text
        );
    }

    [Fact]
    public async Task Server_that_does_not_serve_shows_its_cause_unless_a_finding_explains_it()
    {
        var status = new DeploymentStatus("/srv", 0, []) { Endpoint = new("", "xx-west-1", false, ""), Kms = new("cluster-a", false, "no HSM") };
        (Finding[] Findings, string Endpoint, string Kms)[] cases =
        [
            ([], "not serving", "not serving: no HSM"),
            ([new(FindingKind.HsmSealed, "hsm-a", "sealed"), new(FindingKind.KmsFailing, "kms", "failing")], "not serving", "not serving"),
            ([new(FindingKind.ServersSilent, "", "silent")], "no answer", "no answer"),
        ];

        foreach (var (findings, endpoint, kms) in cases)
        {
            var printed = await Printed.OfAsync(() => StatusTables.Show(status, new(findings)));
            Assert.Equal($"/srv: not running\nAWS endpoint: {endpoint}\nKMS: {kms}", printed.Text);
        }
    }

    [Theory]
    [InlineData(null, "No machine knows of an off-site backup.")]
    [InlineData(132, "The newest off-site backup is 5 d old.")]
    public async Task Machines_are_shown_with_the_age_of_their_backup(int? hours, string backup)
    {
        DateTimeOffset? made = hours is null ? null : DateTimeOffset.UtcNow.AddHours(-hours.Value);
        var status = new DeploymentStatus("/srv", 1, [])
        {
            Machines = new([new("one", "a", "10.0.0.1", "leader", "active", "serving", null, null)], 1, made, null),
        };

        Assert.Equal(
            $"machine zone address store HSM APIs\none a 10.0.0.1 leader active serving\n{backup}\nThe service survives the loss of any one machine.",
            (await Printed.OfAsync(() => MachineTable.Show(status))).Text
        );
    }

    [Fact]
    public async Task Every_machine_and_every_gap_of_a_backup_is_shown()
    {
        var status = new DeploymentStatus("/srv", 1, [Locked])
        {
            Machines = new(
                [new("one", "a", "10.0.0.1", "leader", "active", "serving", null, null), new("two", "b", "10.0.0.2", "follower", "sealed", "-", null, null)],
                1,
                null,
                null
            ),
            Backups = [Whole.Backups[0], Whole.Backups[0] with { Cluster = "cluster-b" }],
        };

        var text = (await Printed.OfAsync(() => StatusTables.Show(status, new([])))).Text;

        Assert.Matches(@"\none a 10\.0\.0\.1 .+\ntwo b 10\.0\.0\.2 (?s:.+)\ncluster-a: 2 keys .+\ncluster-b: 2 keys", text);
        Assert.Equal("one two", string.Join(' ', PrintedStatus.Of(status, new([])).Machines!.Machines.Select(machine => machine.Name)));
    }

    [Theory]
    [InlineData(59, "59 s")]
    [InlineData(60, "1 min")]
    [InlineData(3599, "59 min")]
    [InlineData(3600, "1 h")]
    [InlineData(172_799, "47 h")]
    [InlineData(172_800, "2 d")]
    public void Duration_has_one_unit(int seconds, string text) => Assert.Equal(text, StatusTables.FormatDuration(TimeSpan.FromSeconds(seconds)));

    [Fact]
    public void Json_has_each_fact_and_each_warning_in_its_own_member()
    {
        FindingKind[] kinds =
        [
            FindingKind.SettingConflict,
            FindingKind.SettingPending,
            FindingKind.SettingUnapproved,
            FindingKind.CertificateExpiring,
            FindingKind.LimitNear,
            FindingKind.ReceiverFailing,
            FindingKind.OlderProgram,
        ];

        var printed = PrintedStatus.Of(Whole, new(kinds.Select(kind => new Finding(kind, "", kind.Code))));

        Assert.Equal(("/srv", 41, false, false), (printed.Directory, printed.SupervisorPid, printed.IsServing, printed.IsDevelopment));
        Assert.Equal("4.5.6", printed.ServersVersion);
        Assert.Equal((Whole.Endpoint, Whole.Kms), (printed.Endpoint, printed.Kms));
        Assert.Equal((Whole.Servers, Whole.Etcd, Whole.Elsewhere, Whole.Backups), (printed.Servers, printed.Etcd, printed.Elsewhere, printed.Backups));
        Assert.Equal("connections handshakes", string.Join(' ', printed.Limits.Select(limit => limit.Name)));
        Assert.Equal("setting-conflict setting-pending setting-unapproved", string.Join(' ', printed.SettingWarnings.Order(StringComparer.Ordinal)));
        Assert.Equal(FindingKind.CertificateExpiring.Code, Assert.Single(printed.CertificateWarnings));
        Assert.Equal("limit-near", Assert.Single(printed.LimitWarnings));
        Assert.Equal("receiver-failing", Assert.Single(printed.AuditWarnings));
        Assert.Equal("older-program", Assert.Single(printed.VersionWarnings));
        Assert.Equal(
            new PrintedHsm("hsm-a", "cluster-a", "active", "", "", "file", "10.0.0.1", 11, 12, 13, 19, 0, 150, Report.Counters, true, "1.2.3"),
            printed.Hsms[0]
        );
        Assert.Equal(
            new PrintedHsm("hsm-b", "cluster-a", "sealed", "why", "", "shares", "10.0.0.2", 31, 32, null, null, 5, null, HsmReport.None.Counters, false, null),
            printed.Hsms[1] with
            {
                Remedy = "",
            }
        );
        Assert.Contains("unseal --dir /srv", printed.Hsms[1].Remedy, StringComparison.Ordinal);
        Assert.Equal(
            new PrintedFinding("text", "step", true, "setting-conflict", "fault", "subject", "b"),
            PrintedFinding.Of(new(FindingKind.SettingConflict, "subject", "text", "step") { Machine = "b" })
        );
    }

    [Fact]
    public async Task Forked_store_is_in_the_json_and_hides_the_summary_of_the_machines()
    {
        var machine = new ObservedMachine(new("one", "a", "10.0.0.1", "", ""), null, "leader");
        var status = new DeploymentStatus("/srv", 1, [Active])
        {
            Machines = MachinesStatus.Of([machine], 0, null),
            Forks = [new("cluster-a", "commits are missing", [])],
        };

        var printed = await Printed.OfAsync(() => MachineTable.Show(status));

        Assert.EndsWith("The newest off-site backup is unknown.", printed.Text, StringComparison.Ordinal);
        Assert.Equal("cluster-a", Assert.Single(PrintedStatus.Of(status, new([])).Forks).Cluster);
    }

    [Fact]
    public async Task Development_mode_is_in_the_first_line_and_in_the_json()
    {
        var status = new DeploymentStatus("/srv", 1, [Active with { Cluster = "cluster-devonlyaaaaaaaaa" }]);

        var printed = await Printed.OfAsync(() => StatusTables.Show(status, new([])));

        Assert.StartsWith("/srv: supervisor 1, DEVELOPMENT MODE\n", printed.Text, StringComparison.Ordinal);
        Assert.True(PrintedStatus.Of(status, new([])).IsDevelopment);
        Assert.False(PrintedStatus.Of(status with { Hsms = [Active] }, new([])).IsDevelopment);
    }

    [Theory]
    [InlineData("endpoint-certificate-invalid")]
    [InlineData("xks-certificate-invalid")]
    [InlineData("certificate-invalid")]
    public void Json_warns_of_each_kind_of_invalid_certificate(string code)
    {
        var printed = PrintedStatus.Of(Whole, new([new(FindingKind.Find(code)!, "", "expired")]));

        Assert.Equal("expired", Assert.Single(printed.CertificateWarnings));
    }

    [Fact]
    public async Task Findings_share_their_step_and_only_faults_and_outages_go_to_the_results()
    {
        Finding[] findings =
        [
            new(FindingKind.SettingConflict, "", "First.", "Run:\nstrongroom up\nsystemctl start x\nkill 1\nrm x\nrmdir is no step"),
            new(FindingKind.OtherHsmSealed, "", "Sealed", "Same."),
            new(FindingKind.OtherHsmSealed, "", "Also sealed. Run: strongroom unseal", "Same."),
            new(FindingKind.OtherHsmSealed, "", "Run: strongroom up. Then wait", "Other."),
            new(FindingKind.EtcdMemberDown, "", "Down", "Same."),
            new(FindingKind.LimitNear, "", "Near", "Same."),
        ];

        Assert.Equal(
            """
            fault [setting-conflict] First.
            Run:
            $ strongroom up
            $ systemctl start x
            $ kill 1
            $ rm x
            rmdir is no step
            warning [other-hsm-sealed] Sealed.
            warning [other-hsm-sealed] Also sealed. Run: strongroom unseal
            Same.
            warning [other-hsm-sealed] Run: strongroom up. Then wait.
            Other.
            warning [etcd-member-down] Down.
            Same.
            2> warning [limit-near] Near.
            2> Same.
            """,
            (await Printed.OfAsync(() => FindingText.Show(findings, Screen.Line))).Text
        );
    }

    [Theory]
    [InlineData("", ": no port", ": no key")]
    [InlineData("endpoint", "", ": no key")]
    [InlineData("vault", ": no port", "")]
    public async Task Only_the_server_that_a_finding_explains_loses_its_cause(string name, string one, string two)
    {
        var status = new DeploymentStatus("/srv", 1, [])
        {
            Endpoint = new("https://a", "xx-west-1", false, "no port"),
            Kms = new("cluster-a", true, "3 keys; first; second"),
            Servers = [new("vault", false, "no key")],
        };
        Finding[] findings = [new(FindingKind.HsmSealed, "hsm-a", ""), new(FindingKind.KmsFailing, name, "")];

        var printed = await Printed.OfAsync(() => StatusTables.Show(status, new(findings)));

        Assert.Equal(
            $"""
            /srv: supervisor 1
            AWS endpoint: https://a, region xx-west-1; not serving{one}
            KMS: 3 keys in the HSMs of cluster-a; first; second
            vault: not serving{two}
            """,
            printed.Text
        );
    }

    [Fact]
    public async Task Own_machine_shows_the_present_state_of_its_hsm_and_no_hsm_is_listed_twice()
    {
        var earlier = new MachineState("1.2.3", MachineState.Active, MachineState.Ok, "", false, null, false);
        ObservedMachine[] machines =
        [
            new(new("one", "a", "10.0.0.1", "", "") { Hsms = [Locked.Hsm] }, earlier, "leader") { IsOwn = true },
            new(new("two", "c", "10.0.0.3", "", "") { Hsms = ["hsm-c"] }, earlier, "voter"),
        ];
        var status = new DeploymentStatus("/srv", 1, [Locked]) { Machines = MachinesStatus.Of(machines, 0, null), Elsewhere = Whole.Elsewhere };

        var text = (await Printed.OfAsync(() => StatusTables.Show(status, new([])))).Text;

        Assert.Contains("\none a 10.0.0.1 leader sealed ok\n", text, StringComparison.Ordinal);
        Assert.Contains("on other machines zone state address\nhsm-d ", text, StringComparison.Ordinal);
        Assert.Equal("sealed", PrintedStatus.Of(status, new([])).Machines!.Machines[0].Hsm);
    }

    [Fact]
    public void Json_does_not_call_a_warning_a_fault()
    {
        var printed = PrintedFinding.Of(new(FindingKind.LimitNear, "subject", "text", "step"));

        Assert.Equal(new PrintedFinding("text", "step", false, "limit-near", "warning", "subject", null), printed);
    }
}
