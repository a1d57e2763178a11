using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Health.Status.OfMachines;
using Strongroom.Deployment.Hsms;
using Strongroom.Metrics;

namespace Strongroom.Manage.Tests.Deployment.Health;

public sealed class VersionRulesTests
{
    [Fact]
    public void Find_reports_nothing_when_all_parts_run_the_installed_version() => Assert.Empty(Find("1.2.0", hsm: "1.2.0", servers: "1.2.0", remote: "1.2.0"));

    [Fact]
    public void Find_ignores_parts_that_do_not_answer() => Assert.Empty(Find("1.2.0", hsm: null, servers: null, remote: null));

    [Fact]
    public void Find_names_each_part_that_is_older_than_the_installed_programs() =>
        Assert.Collection(
            Find("1.10.0", hsm: "1.9.0", servers: "1.9.0", remote: "1.9.0"),
            servers => Assert.EndsWith(" upgrade --dir /srv", servers.Remedy, StringComparison.Ordinal),
            hsm => Assert.EndsWith(" upgrade --dir /srv", hsm.Remedy, StringComparison.Ordinal),
            remote => Assert.Equal("hsm-bbbbbbbbbbb (10.0.0.2) runs version 1.9.0, which is older than 1.10.0", remote.Text)
        );

    [Fact]
    public void Find_asks_for_an_installation_when_another_machine_is_newer()
    {
        var finding = Assert.Single(Find("1.2.0", hsm: "1.2.0", servers: null, remote: "1.3.0"));

        Assert.Equal("hsm-aaaaaaaaaaa runs version 1.2.0, which is older than 1.3.0", finding.Text);
        Assert.StartsWith("Install 1.3.0 on this machine.", finding.Remedy, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("0.11.0", "", "", "hsm-aaaaaaaaaaa runs version 0.11.0")]
    [InlineData(null, "siem", "", "to the receiver siem,")]
    [InlineData(null, "", "siem", "siem has rejected")]
    public void Report_of_an_HSM_causes_one_warning(string? version, string failing, string rejecting, string text)
    {
        var report = new HsmReport
        {
            Version = version,
            FailingReceivers = failing is "" ? [] : [failing],
            RejectingReceivers = rejecting is "" ? [] : [rejecting],
        };
        var status = new DeploymentStatus(
            "/srv",
            1,
            [new("hsm-aaaaaaaaaaa", "cluster-a", HsmRunState.Active, "", "file", "127.0.0.1", null, true, 1, 1, 0, 0, 0, report)]
        );

        Assert.Single(new HealthFacts(status, default).Diagnose().AtLeast(Severity.Warning), finding => finding.Text.Contains(text, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("1.1.0", "the KMS server b: Install 1.2.0 on its machine, and run `strongroom upgrade` there.")]
    [InlineData("1.2.0", null)]
    [InlineData("unknown", null)]
    public void Find_names_an_older_KMS_server_of_another_machine(string version, string? found)
    {
        var status = new DeploymentStatus("/srv", 1, []) { OtherServers = [new("b", version)] };

        Assert.Equal(found, VersionRules.Find(status, "1.2.0").Select(one => $"{one.Subject}: {one.Remedy}").SingleOrDefault());
    }

    [Theory]
    [InlineData("1.1.0", "1.2.0", "To use the installed version, run:\nstrongroom upgrade --dir /srv")]
    [InlineData("1.2.0", "1.1.0", "Install 1.2.0 on its machine, and run `strongroom upgrade` there.")]
    public void Older_hsm_is_upgraded_on_its_own_machine(string own, string remote, string remedy) =>
        Assert.Equal(remedy, Assert.Single(Find("1.2.0", own, servers: null, remote)).Remedy);

    [Fact]
    public void Machine_that_is_too_old_is_named_and_must_stop()
    {
        var machine = Healthy.Machine("b");
        var old = machine with { State = machine.State! with { Version = "0.10.0", Hsm = "sealed" } };
        var status = new DeploymentStatus("/srv", 1, []) { Machines = MachinesStatus.Of([old], 0, null) };

        var finding = Assert.Single(VersionRules.Find(status, "0.12.0"));

        Assert.Equal("the machine b runs version 0.10.0, which is older than 0.12.0", finding.Text);
        Assert.Contains("`strongroom stop`", finding.Remedy, StringComparison.Ordinal);
    }

    private static IEnumerable<Finding> Find(string installed, string? hsm, string? servers, string? remote)
    {
        var status = new DeploymentStatus(
            "/srv",
            1,
            [new("hsm-aaaaaaaaaaa", "cluster-a", HsmRunState.Active, "", "file", "127.0.0.1", null, true, 1, 1, 0, 0, 0, new() { Version = hsm })]
        )
        {
            ServersVersion = servers,
            Elsewhere = [new HsmDescription("hsm-bbbbbbbbbbb", CloudHsmState.Active, "", "10.0.0.2", "b") { Version = remote }],
        };
        return VersionRules.Find(status, installed);
    }
}
