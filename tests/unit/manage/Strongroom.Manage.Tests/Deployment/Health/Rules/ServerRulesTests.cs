using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Health.Status.OfMachines;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Processes;
using Strongroom.Kms;

namespace Strongroom.Manage.Tests.Deployment.Health.Rules;

public sealed class ServerRulesTests
{
    [Theory]
    [InlineData(KmsObstacle.NotEnrolled, "is not enrolled in its cluster")]
    [InlineData(KmsObstacle.Other, "its text")]
    public void KMS_that_does_not_serve_is_named_with_its_obstacle(KmsObstacle obstacle, string text)
    {
        var finding = FaultOf(Healthy.Status with { Kms = new(Healthy.Hsm.Cluster, false, "its text") { Obstacle = obstacle } });

        Assert.Equal(FindingKind.KmsFailing, finding.Kind);
        Assert.EndsWith(text, finding.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Damaged_settings_of_a_running_endpoint_threaten_only_the_next_start(bool runs)
    {
        var status = Healthy.Status with { Endpoint = new("", "", false, "damaged") { Code = runs ? FindingKind.KeyFileMissing.Code : null } };

        var finding = Assert.Single(ServerRules.Find(new(status, default)), one => one.Kind != FindingKind.Passed);

        Assert.Equal(runs ? FindingKind.KeyFileMissing : FindingKind.EndpointFailing, finding.Kind);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Silent_servers_are_down_when_their_unit_is_stopped(bool isStopped)
    {
        var status = Healthy.Status with { AreServersSilent = true, Endpoint = new("", "", false, "") };

        var finding = ServerRules.Find(new(status, default) { Host = new() { IsServersUnitStopped = isStopped } }).First();

        Assert.Equal(isStopped ? FindingKind.ServersDown : FindingKind.ServersSilent, finding.Kind);
    }

    [Theory]
    [InlineData(0, ChildState.Running, "", "servers-down", "the servers are not started", "strongroom up --dir /d")]
    [InlineData(5, ChildState.Running, "ended", "servers-silent", "the process of the servers runs, but has not answered", "kill -KILL 7")]
    [InlineData(5, ChildState.Waiting, "ended", "servers-down", "the process of the servers ended", "strongroom logs --dir /d --hsm servers")]
    [InlineData(5, ChildState.Waiting, "", "servers-silent", "the servers have not answered", "strongroom logs --dir /d --hsm servers")]
    public void Silent_servers_are_explained_by_their_process(int supervisor, ChildState state, string cause, string code, string text, string step)
    {
        var status = Found.With() with
        {
            SupervisorPid = supervisor,
            AreServersSilent = true,
            Servers = [new("xks", false, "")],
            Processes = new Dictionary<string, ChildReport> { ["servers"] = new("servers", state, 7, 1, cause) },
        };

        var finding = ServerRules.Find(new(status, default)).First();

        Assert.Equal((code, "servers", text, Calls.Xks), (finding.Kind.Code, finding.Subject, finding.Text, finding.Stops));
        Assert.EndsWith(step, finding.Remedy, StringComparison.Ordinal);
        Assert.Equal(Calls.ToServers, ServerRules.Find(new(status with { Endpoint = Healthy.Status.Endpoint }, default)).First().Stops);
        Assert.Empty(ServerRules.Find(new(status with { Servers = [] }, default)));
    }

    [Fact]
    public void Each_server_is_named_with_its_own_text()
    {
        var failing = Found.With() with
        {
            Endpoint = new("url", "", false, "no port"),
            Kms = new("c", false, "no key") { Code = "of-a-later-release" },
            Servers = [new("vault", false, "no file")],
        };

        Found.AssertAre(
            ServerRules.Find(new(failing, default)),
            "endpoint-failing [endpoint] the endpoint does not serve: no port",
            "kms-failing [kms] the KMS: no key",
            "server-failing [vault] vault: no file"
        );
        Assert.Equal("the endpoint does not serve: it is starting", FaultOf(Found.With() with { Endpoint = new("", "", false, "") }).Text);
        Found.AssertPassed(
            ServerRules.Find(new(Healthy.Status, default)),
            "AWS's APIs are served at https://192.0.2.1:2226",
            "the KMS serves: 1 key",
            "served: KMIP clients at 192.0.2.1:5696"
        );
    }

    [Fact]
    public void Remedies_name_the_commands_of_this_deployment()
    {
        var hsm = Found.Hsm with
        {
            Report = new()
            {
                Module = new()
                {
                    KmsLagSeconds = new() { ["x"] = 7300, ["y"] = 10_800 },
                },
            },
        };
        var status = Found.With(hsm) with
        {
            Endpoint = new("url", "", false, "no port"),
            Kms = new("c", false, "") { Obstacle = KmsObstacle.NotEnrolled },
            AreServersSilent = true,
        };
        var host = new HostFacts { ToMoveEndpoint = "move it", IsServersUnitStopped = true };

        var findings = ServerRules.Find(new(status, default) { Host = host }).ToArray();

        Assert.Equal("servers endpoint endpoint kms x y", string.Join(' ', findings.Select(finding => finding.Subject)));
        Assert.Equal("As root, run:\nsystemctl start strongroom-servers", findings[0].Remedy);
        Assert.Equal("a load balancer can't reach url", findings[2].Text);
        Assert.EndsWith(":\nmove it", findings[2].Remedy, StringComparison.Ordinal);
        Assert.EndsWith(":\nstrongroom kms enable --dir /d", findings[3].Remedy, StringComparison.Ordinal);
        Assert.StartsWith("the KMS server x has not confirmed a new domain key for 2 h,", findings[4].Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Enrolled_server_lacks_a_machine_only_when_all_machines_are_known()
    {
        var hsm = Healthy.Hsm with { Report = new() { Module = new() { KmsLagSeconds = new() { ["x"] = 0 } } } };
        var status = Healthy.Status with { Hsms = [hsm] };
        var kms = status.Kms!;
        var joining = Healthy.Machine("b");
        joining = joining with { Machine = joining.Machine with { KmsServer = null } };
        DeploymentStatus[] doubtful =
        [
            status with
            {
                HasAskedOthers = false,
            },
            status with
            {
                Elsewhere = [new("hsm-x", CloudHsmState.Active, "", "", "")],
            },
            status with
            {
                Machines = MachinesStatus.Of([joining], 0, null),
            },
            status with
            {
                Kms = kms with { IsServing = false },
            },
            status with
            {
                Kms = kms with { Cluster = "other" },
            },
            status with
            {
                Kms = kms with { Server = "x" },
            },
        ];

        Assert.True(IsNamed(status) && IsNamed(status with { Machines = null }));
        Assert.All(doubtful, one => Assert.False(IsNamed(one)));
        var remedy = ServerRules.Find(new(status, default)).Last().Remedy;
        Assert.EndsWith($"delete --dir /nonexistent --cluster {hsm.Cluster} x", remedy, StringComparison.Ordinal);

        static bool IsNamed(DeploymentStatus seen) => ServerRules.Find(new(seen, default)).Any(finding => finding.Kind == FindingKind.KmsServerWithoutMachine);
    }

    private static Finding FaultOf(DeploymentStatus status) => Assert.Single(ServerRules.Find(new(status, default)), one => one.IsFault);
}
