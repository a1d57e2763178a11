using System.Text.Json;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms.Restarting;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Procedures.Jobs;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Processes.Supervision;
using Strongroom.Files;
using Strongroom.Manage.Tests.Deployment.Clusters;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Manage.Tests.Deployment.Machines;
using Strongroom.Manage.Tests.Deployment.Processes.Supervision;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Procedures.Jobs;

[Collection(nameof(ScriptedClusters))]
public sealed class TooOldProgramsTests(TestHsm hsm)
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Hsm_without_a_report_is_named_by_the_check_the_upgrade_the_start_and_the_status()
    {
        await using var site = new ScriptedHsms();
        var old = site.Add();
        old.Refuse(Function.GetHsmReport, Ckr.FunctionNotSupported, "unknown function");
        var progress = new ChosenSteps();
        var run = new JobRun(site.Layout, site.Cluster, new RecordedHsmCommands(), progress);

        var check = await Assert.ThrowsAsync<RefusalException>(() => UpgradeCheck.RunAsync(site.Layout, site.Cluster, progress, Cancel));
        var upgrade = await Assert.ThrowsAsync<RefusalException>(() => RestartJob.RunAsync(run, Cancel));

        Assert.EndsWith("a version before 0.11.0 runs on this machine.", check.Message);
        Assert.Matches("^Make a backup.*stop all machines, install", check.Remedy);
        Assert.Matches("Clients before 0.10.0.*only after you have stopped it", progress.Printed);
        Assert.Equal((check.Message, check.Remedy), (upgrade.Message, upgrade.Remedy));
        Assert.Empty(JobRecords.ListOpenIn(site.Stored));
        Assert.EndsWith("runs on this machine.", await FindStartRefusalAsync(site.Layout));
        var status = await new StatusReader(site.Layout).ReadHsmAsync(old.Name, Cancel);
        Assert.Equal(OldestVersion.Cause, status.Cause);
        Assert.Matches("^strongroom upgrade .*--check", NextCommand.For(site.Layout.Root, status));
    }

    [Fact]
    public async Task Too_old_hsm_is_not_restarted()
    {
        await using var site = new ScriptedHsms();
        var old = site.Add();
        old.Refuse(Function.GetHsmReport, Ckr.FunctionNotSupported, "unknown function");
        var restart = new HsmRestart(site.Layout, new RecordedHsmCommands(), new ChosenSteps(), TimeProvider.System, _ => { });

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => restart.RunAsync(null, old.Name, Cancel));

        Assert.Equal($"{old.Name} is not restarted, because {OldestVersion.Cause}.", refusal.Message);
    }

    [Theory]
    [InlineData(null, true)]
    [InlineData("0.10.0", true)]
    [InlineData("0.11.0", false)]
    public async Task Supervisor_that_is_too_old_blocks_the_start_and_all_changes_until_stop_has_ended_it(string? version, bool isBlocked)
    {
        using var machine = new MachineFolder();
        using var supervisor = new ForeignSupervisor(machine, version, "servers");

        Assert.Equal(isBlocked, await FindStartRefusalAsync(machine.Layout) is not null);
        Assert.Equal(isBlocked, await Record.ExceptionAsync(() => new TooOldPrograms(machine.Layout).RequireMayChangeAsync(Cancel)) is RefusalException);
        Assert.True(await new SupervisorControl(machine.Layout).StopAsync(Cancel));
        Assert.Null(await FindStartRefusalAsync(machine.Layout));
    }

    [Theory]
    [InlineData("0.10.0", false, true)]
    [InlineData("0.10.0", true, false)]
    [InlineData("0.11.0", false, false)]
    [InlineData(null, false, false)]
    public async Task Other_machine_blocks_the_start_only_while_it_is_too_old_and_this_one_is_stopped(string? version, bool serves, bool isBlocked)
    {
        await using var cluster = new ScriptedCluster(hsm, "leader voter voter");
        await using var own = new ApprovingMachine(cluster);
        cluster.Report("b", version is null ? null : ScriptedCluster.Serving with { Version = version });
        if (!serves)
        {
            own.Control.Stop();
        }

        var refusal = await FindStartRefusalAsync(own.Layout);

        Assert.Equal(isBlocked, refusal is not null);
        Assert.EndsWith(isBlocked ? $"runs on b ({cluster.All[1].Address})." : "", refusal ?? "");
    }

    [Theory]
    [InlineData("0.10.0", true)]
    [InlineData(null, true)]
    [InlineData("0.11.0", false)]
    public async Task Hsm_of_another_machine_is_found_by_its_version_or_because_it_refuses_the_protocol(string? version, bool isTooOld)
    {
        await using var site = new ScriptedServingHsm();
        site.Hsm.On((GetClusterInfoRequest _) => new GetClusterInfoReply("", "", 0, "", false, "", version!));
        if (version is null)
        {
            site.Hsm.Refuse(Function.Hello, Ckr.FunctionNotSupported, "client and HSM have no version of the protocol in common");
        }

        HsmPlace[] places = [new(ScriptedHsms.Remote, $"{site.EndPoint.Address}", site.EndPoint.Port, "b"), new("hsm-yyyyyyyyyyy", "127.0.0.9", 2223, "c")];
        HsmPlace.Keep(site.Layout.Hsm(site.Hsm.Deployed.Id), places);

        var found = await new TooOldPrograms(site.Layout).FindAsync(Cancel);

        Assert.Equal(isTooOld ? $"{ScriptedHsms.Remote} ({site.EndPoint.Address})" : "", string.Join(", ", found));
    }

    [Fact]
    public async Task Machine_state_of_a_later_release_is_read()
    {
        await using var cluster = new ScriptedCluster(hsm, "leader voter voter");
        const string Later = """
            {"version":"9.0.0","hsm":"active","apis":"ok","trust":"","is_busy":false,"off_site_backup":null,"are_backups_failing":false,"later":[1]}
            """;
        cluster.Answer("b", Later);

        Assert.Equal("9.0.0", (await MachinePort.FindStateAsync(cluster.All[1], Cancel))?.Version);
    }

    [Fact]
    public void Supervisor_report_of_a_later_release_is_read()
    {
        var reports = JsonSerializer.Deserialize("""[{"name":"servers","sender_version":"9.0.0","later":[1]}]""", ChildJson.Default.ChildReportArray);

        Assert.Equal("9.0.0", Assert.Single(reports!).SenderVersion);
    }

    private static async Task<string?> FindStartRefusalAsync(Layout layout) =>
        (await Record.ExceptionAsync(() => new TooOldPrograms(layout).RequireMayStartAsync(Cancel)))?.Message;
}
