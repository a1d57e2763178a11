using Strongroom.Deployment.Clusters.Certificates;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Health.Status.OfMachines;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Machines;
using Strongroom.Metrics;

namespace Strongroom.Manage.Tests.Deployment.Health;

public sealed class DiagnosisTests
{
    private static readonly DateTimeOffset Now = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly HealthFacts Well = new(Healthy.Status, Now);
    private static readonly ObservedMachine Own = Healthy.Machine("a") with { IsOwn = true };

    // Each row has a fault with all its symptoms, the only finding that it may cause, and whether the machine is still ready.
    private static readonly Dictionary<string, (HealthFacts Facts, FindingKind Kind, bool IsReady)> Cases = new()
    {
        ["changed address"] = (Of(AllDown(PortState.Unreachable)) with { Host = new() { LostAddress = "192.0.2.1" } }, FindingKind.AddressChanged, false),
        ["after a reboot"] = (Of(AllDown(PortState.Closed) with { SupervisorPid = 0 }), FindingKind.NotRunning, false),
        ["full disk, calls work"] = (Reporting(new() { FullDisks = ["store", "state"] }), FindingKind.DiskFull, true),
        ["full disk, calls fail"] = (
            Of(WithoutKms(Healthy.Hsm)) with
            {
                Host = new() { IsDiskFull = true, FreeBytes = 0 },
            },
            FindingKind.DiskFull,
            false
        ),
        ["sealed"] = (Of(WithoutKms(Healthy.Hsm with { State = HsmRunState.Sealed })), FindingKind.HsmSealed, false),
        ["slow HSM"] = (Of(WithoutKms(Healthy.Hsm with { State = HsmRunState.Down, IsSilent = true })), FindingKind.HsmSilent, false),
        ["new cluster"] = (
            Of(Healthy.Status with { Hsms = [Healthy.Hsm, Healthy.Hsm with { State = HsmRunState.Uninitialized }] }),
            FindingKind.HsmNotSetUp,
            true
        ),
        ["failed probe"] = (Well with { Probes = OfHsm<HsmProbe?>(new("", "no answer")) }, FindingKind.HsmProbeFailed, false),
        ["failed probe elsewhere"] = (
            Of(Healthy.Status with { Elsewhere = [new("hsm-b", CloudHsmState.Degraded, "no answer", "", "")] }) with
            {
                Probes = OfHsm<HsmProbe?>(new("", "")),
            },
            FindingKind.HsmProbeFailed,
            true
        ),
        ["full log"] = (ReportingModule(new() { Audit = new(0, 0, IsSkipping: true, IsRefusing: true) }), FindingKind.AuditLogFull, false),
        ["full log that continues"] = (ReportingModule(new() { Audit = new(0, 0, IsSkipping: true, IsRefusing: false) }), FindingKind.AuditLogSkipping, true),
        ["filling log"] = (ReportingModule(new() { Audit = new(81, 100, false, false) }), FindingKind.AuditLogFilling, true),
        ["old root"] = (Reporting(new() { FormerRootOpensStore = true }), FindingKind.OldRootStillOpens, true),
        ["older trusted key"] = (ReportingModule(new() { OlderTrustedKeys = ["0x0000000000000001"] }), FindingKind.OlderTrustedKey, true),
        ["two of two approvers"] = (ReportingModule(new() { Approvals = new(2, 2, null, []) }), FindingKind.FewApprovers, true),
        ["server of a lost site"] = (ReportingModule(new() { KmsLagSeconds = new() { ["x"] = 9999 } }), FindingKind.KmsServerWithoutMachine, true),
        ["lagging server"] = (ReportingModule(new() { KmsLagSeconds = new() { ["b"] = 9999 } }), FindingKind.KmsServerLagging, true),
        ["plain root key"] = (Well with { Roots = OfHsm(new RootFacts(KeyCopy: "root.key")) }, FindingKind.SecretLeft, true),
        ["disabled external key"] = (Well with { Trials = OfHsm(new StartTrial("arn", "disabled")) }, FindingKind.ExternalKeyFailing, true),
        ["changed FIPS module"] = (Well with { Trials = OfHsm(new StartTrial(FipsFault: "it does not load")) }, FindingKind.FipsModuleFailing, true),
        ["other shares"] = (
            WithOthers(new HsmProbe(Healthy.Hsm.Cluster, "", default, "old")) with
            {
                Roots = OfHsm(new RootFacts("new")),
            },
            FindingKind.ShareSetsDiffer,
            true
        ),
        ["other clock, separate etcd"] = (WithOthers(new("", ""), new("", "", TimeSpan.FromHours(1))), FindingKind.ClockWrong, true),
        ["expired endpoint"] = (Well with { Certificates = [Expired(CertificateKind.Endpoint)] }, FindingKind.EndpointCertificateInvalid, false),
        ["expired client"] = (Well with { Certificates = [Expired(CertificateKind.KmipClient)] }, FindingKind.CertificateInvalid, true),
        ["one unusable key"] = (
            Of(Healthy.Status with { Kms = new("", false, "") { Code = FindingKind.KmsKeysUnusable.Code } }),
            FindingKind.KmsKeysUnusable,
            true
        ),
        ["closed port"] = (
            Of(Healthy.Status with { Reported = [.. PeerWatch.Diagnose(null, [("b", [2223]), ("c", [2223])])] }),
            FindingKind.HsmPortClosed,
            false
        ),
        ["port closed for one"] = (
            Of(Healthy.Status with { Reported = [.. PeerWatch.Diagnose(null, [("b", []), ("c", [2223])])] }),
            FindingKind.HsmPortFiltered,
            true
        ),
        ["closed ports of etcd"] = (
            Of(Healthy.Status with { Reported = [.. PeerWatch.Diagnose(null, [("b", [2379, 2380]), ("c", [2379, 2380])])] }),
            FindingKind.MachinePortClosed,
            true
        ),
        ["closed port for clients"] = (
            Of(Healthy.Status with { Reported = [.. PeerWatch.Diagnose(null, [("b", [2226, 8200]), ("c", [2226])])] }),
            FindingKind.ClientPortClosed,
            true
        ),
        ["cut link"] = (WithMachines(0, Healthy.Machine("b"), Healthy.Silent("c", PortState.Unreachable) with { ReachedBy = "b" }), FindingKind.LinkCut, true),
        ["lost machine"] = (WithMachines(0, Healthy.Machine("b"), Healthy.Silent("c", PortState.Unreachable)), FindingKind.MachineUnreachable, true),
        ["slow machine"] = (WithMachines(0, Healthy.Machine("b"), Healthy.Silent("c", PortState.Open)), FindingKind.MachineSilent, true),
        ["lost majority"] = (
            WithMachines(-1, Healthy.Silent("b", PortState.Unreachable), Healthy.Silent("c", PortState.Unreachable)),
            FindingKind.NoMajority,
            false
        ),
        ["restarted survivor"] = (
            Of(
                WithMachines(-1, Healthy.Silent("b", PortState.Unreachable), Healthy.Silent("c", PortState.Unreachable)).Status with
                {
                    Hsms = [Healthy.Hsm with { State = HsmRunState.Sealed }],
                    Endpoint = new("", "", false, ""),
                }
            ),
            FindingKind.NoMajority,
            false
        ),
        ["removed machine"] = (
            Well with
            {
                Checked = [new(FindingKind.MachineRemoved, "a", ""), new(FindingKind.HsmFailed, "a", ""), new(FindingKind.OtherHsmFailing, "b", "")],
            },
            FindingKind.MachineRemoved,
            false
        ),
        ["one unreadable file"] = (
            Well with
            {
                Checked = [new(FindingKind.CheckFailed, "", "") { Origin = "empty" }, new(FindingKind.BackupIncomplete, "", "") { Origin = "empty" }],
            },
            FindingKind.BackupIncomplete,
            true
        ),
        ["killed restore"] = (Restoring(AllDown(PortState.Closed) with { SupervisorPid = 0 }), FindingKind.NotRunning, false),
        ["unfinished restore"] = (Restoring(WithoutKms(Healthy.Hsm with { State = HsmRunState.Unaccepted })), FindingKind.HsmUnaccepted, false),
        ["lost repository"] = (
            WithMachines(1, Healthy.Machine("b", FindingKind.BackupsNotStored), Healthy.Machine("c", FindingKind.BackupsNotStored)),
            FindingKind.BackupsNotStored,
            true
        ),
    };

    public static TheoryData<string> Names => [.. Cases.Keys];

    [Fact]
    public void Healthy_deployment_has_no_finding() =>
        Assert.Empty(ReportingModule(new() { Approvals = new(2, 3, null, []), Audit = new(76, 100, false, false) }).Diagnose().AtLeast(Severity.Advice));

    [Theory]
    [MemberData(nameof(Names))]
    public void One_fault_gives_one_finding(string name)
    {
        var (facts, kind, isReady) = Cases[name];
        var findings = facts.Diagnose();

        Assert.Equal([kind.Code], findings.AtLeast(Severity.Warning).Select(finding => finding.Kind.Code));
        Assert.Equal(isReady ? null : kind, findings.FindObstacle(Calls.Hsm | Calls.Aws)?.Kind);
        Assert.Equal(name == "lost machine", TextOf(facts).Contains("machine delete", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("killed restore", "To continue")]
    [InlineData("unfinished restore", "needs one --as")]
    [InlineData("restarted survivor", "is sealed")]
    public void Only_finding_keeps_the_facts_of_the_hidden_ones(string name, string words) =>
        Assert.Contains(words, TextOf(Cases[name].Facts), StringComparison.Ordinal);

    [Fact]
    public void Independent_faults_are_both_listed()
    {
        var besideAnother = WithoutKms(Healthy.Hsm) with { Hsms = [Healthy.Hsm, Healthy.Hsm with { State = HsmRunState.Sealed }] };

        Assert.Equal(["hsm-sealed", "kms-failing"], FaultsOf(Of(besideAnother)));
        Assert.Equal(["disk-full", "no-majority"], FaultsOf(Cases["lost majority"].Facts with { Host = new() { IsDiskFull = true } }));

        static IEnumerable<string> FaultsOf(HealthFacts facts) => facts.Diagnose().AtLeast(Severity.Fault).Select(finding => finding.Kind.Code);
    }

    [Fact]
    public void Running_parts_are_never_called_stopped_whichever_of_them_are_silent()
    {
        ObservedMachine[] forms =
        [
            Own,
            Own with
            {
                State = null,
            },
            Own with
            {
                Store = MachineStatus.Silent,
            },
            Own with
            {
                Store = MachineStatus.NoMajority,
            },
            Healthy.Silent("a", PortState.Open),
        ];
        var all = from a in forms from b in forms from c in forms select new[] { a with { IsOwn = true }, b with { IsOwn = false }, c with { IsOwn = false } };

        Assert.All(all, machines =>
        {
            var status = Healthy.Status with { Machines = MachinesStatus.Of(machines, machines.Count(one => one.Store == "voter") - 2, null) };
            Assert.DoesNotMatch("stopped|not running|machine delete|machine recover", TextOf(Of(status)));
        });
    }

    [Fact]
    public void Hiding_symptoms_never_hides_the_last_fault()
    {
        var left = FindingKind.All.Select(kind => new Finding(kind, "", "")).ToList();
        Assert.Empty(
            from cause in left
            from symptom in left
            where Causes.Explains(cause, symptom) && cause.Kind.Severity < symptom.Kind.Severity
            select symptom.Kind.Code
        );

        // A cycle would be left over.
        while (left.Find(one => !left.Any(cause => Causes.Explains(cause, one))) is { } first)
        {
            left.Remove(first);
        }

        Assert.Empty(left);
    }

    [Theory]
    [InlineData(HsmRunState.Active, "", false)]
    [InlineData(HsmRunState.Active, "it can't read the cluster's store", true)]
    [InlineData(HsmRunState.Sealed, "", false)]
    public void Container_without_its_KMS_is_healthy_only_during_an_outage_of_the_store(HsmRunState state, string cause, bool isHealthy)
    {
        var status = WithoutKms(Healthy.Hsm with { State = state, Cause = cause });

        Assert.Equal(isHealthy, ContainerHealth.FindObstacle(status, Of(status).Diagnose()) is null);
    }

    private static string TextOf(HealthFacts facts) =>
        string.Join('\n', [facts.Status.Machines?.Summary, .. facts.Diagnose().AtLeast(Severity.Advice).Select(finding => $"{finding.Text} {finding.Remedy}")]);

    private static HealthFacts Of(DeploymentStatus status) => new(status, Now);

    private static HealthFacts Restoring(DeploymentStatus status) =>
        Of(status) with
        {
            Checked = [ProcedureRules.DescribeUnfinished("restore", "load", NextCommand.For(status.Directory, status.Hsms[0]))],
        };

    private static Dictionary<string, T> OfHsm<T>(T fact) => new() { [Healthy.Hsm.Hsm] = fact };

    private static DatedCertificate Expired(CertificateKind kind) => new(kind, "owner", "file", Now.AddDays(-1));

    private static HealthFacts Reporting(HsmReport report) =>
        Of(Healthy.Status with { Hsms = [Healthy.Hsm with { Report = report with { Version = InstalledPrograms.Version } }] });

    private static HealthFacts ReportingModule(ModuleReport module) => Reporting(new() { Module = module });

    private static HealthFacts WithOthers(params HsmProbe[] probes) =>
        Of(
            Healthy.Status with
            {
                Machines = null,
                Elsewhere = [.. probes.Select((probe, at) => new HsmDescription($"hsm-{at}", CloudHsmState.Active, "", "", $"{at}") { Probe = probe })],
            }
        );

    private static HealthFacts WithMachines(int spare, ObservedMachine b, ObservedMachine c)
    {
        var (status, own) =
            spare < 0 ? (WithoutKms(Healthy.Hsm with { Cause = "no store" }), Own with { Store = MachineStatus.NoMajority }) : (Healthy.Status, Own);
        return Of(status with { Machines = MachinesStatus.Of([own, b, c], spare, null) });
    }

    private static DeploymentStatus WithoutKms(HsmStatus hsm) =>
        Healthy.Status with
        {
            Hsms = [hsm],
            Kms = new(hsm.Cluster, false, "failed"),
            Servers = [new("KMIP clients", false, "failed")],
        };

    private static DeploymentStatus AllDown(PortState ports) =>
        WithoutKms(Healthy.Hsm with { State = HsmRunState.Down }) with
        {
            Endpoint = new("", "", false, "failed"),
            AreServersSilent = true,
            Machines = MachinesStatus.Of([Healthy.Silent("a", ports) with { IsOwn = true }, Healthy.Machine("b"), Healthy.Machine("c")], 0, null),
        };
}
