using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Deployment;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Processes.UserSeparation;
using Strongroom.Files;
using Strongroom.Manage.Tests.Deployment.Disk;
using Strongroom.Manage.Tests.Deployment.Disk.Processes;
using Strongroom.Manage.Tests.Deployment.Health;

namespace Strongroom.Manage.Tests.Deployment.Processes.UserSeparation;

public sealed class ChangedUnitsTests : EmptyDeployment
{
    private static readonly ChildReport Child = new(Healthy.Hsm.Hsm, ChildState.Running, 1, 1, "") { Unit = "strongroom@b" };

    [Theory]
    [InlineData("shares", false, "earlier limits", "\nsystemctl restart strongroom@b")]
    [InlineData("passphrase", true, "outside the sandbox", "\nsystemctl restart strongroom@b")]
    [InlineData("tpm2", false, "earlier limits", " machine restart ")]
    [InlineData("file", true, "outside the sandbox", " machine restart ")]
    public void Status_names_the_hsm_with_the_command_that_gives_it_a_new_process(string root, bool isOutside, string text, string command)
    {
        var status = StatusWith(Child with { LacksUnitSettings = true, IsOutsideUnit = isOutside }) with { Hsms = [Healthy.Hsm with { RootOfTrust = root }] };

        var finding = Assert.Single(new HealthFacts(status, Now).Diagnose().OfKinds(FindingKind.OlderUnit));

        Assert.Equal(Healthy.Hsm.Hsm, finding.Subject);
        Assert.Contains(text, finding.Text, StringComparison.Ordinal);
        Assert.Contains(command, finding.Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public void Other_processes_share_one_finding()
    {
        var status = StatusWith(Child with { Name = "etcd", HaveUnitsChanged = true, LacksUnitSettings = true });

        var findings = new HealthFacts(status, Now) { ChangedLaunchers = ["strongroom-servers"] }
            .Diagnose()
            .OfKinds(FindingKind.OlderUnit);

        Assert.EndsWith(": supervisor, etcd, strongroom-servers", Assert.Single(findings).Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("etcd", false, "keeps the majority")]
    [InlineData("etcd", true, "systemctl restart strongroom@b")]
    public async Task Restart_fails_while_a_process_other_than_an_hsm_lacks_the_change(string name, bool isSupervisorToo, string remedy)
    {
        var units = new ChangedUnits(Layout, TimeProvider.System);
        var lacking = Child with { LacksUnitSettings = true };

        await units.RequireAppliedAsync(StatusWith(lacking), Cancel);
        var status = StatusWith(lacking with { Name = name, HaveUnitsChanged = isSupervisorToo });
        var refusal = await Assert.ThrowsAsync<RefusalException>(() => units.RequireAppliedAsync(status, Cancel));

        Assert.Contains(remedy, refusal.Remedy, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("DropInPaths=/etc/a.d/b.conf /etc/a.d/override.conf\nNeedDaemonReload=no\n", false)]
    [InlineData("DropInPaths=/etc/a.d/override.conf\nNeedDaemonReload=yes\n", true)]
    [InlineData("DropInPaths=\nNeedDaemonReload=no\n", true)]
    [InlineData("", false)]
    public void Daemon_reload_is_needed_when_systemd_says_so_or_lacks_a_drop_in(string properties, bool isNeeded) =>
        Assert.Equal(isNeeded, ChangedUnits.NeedsDaemonReload(properties, ["/etc/a.d/override.conf"]));

    [Theory]
    [InlineData(true, 2)]
    [InlineData(false, 1)]
    public async Task Launcher_gets_a_new_process_only_after_a_change_of_its_unit(bool isEdited, int expectedStarts)
    {
        Guest.SkipWithoutAcls();
        using var folders = new UnitFolders("strongroom-etcd");
        using var stop = new CancellationTokenSource();
        var (unit, starts) = (LauncherUnit.OfEtcd(Layout), 0);
        var units = new ChangedUnits(Layout, TimeProvider.System) { Launchers = [unit] };
        Directory.CreateDirectory(unit.Folder);
        SharedFolder.Share(unit.Folder, UnixUser.Own, Guest.Id, canWrite: true);
        var systemd = RestartAlwaysAsync();
        try
        {
            await Waiting.UntilAsync(async () => await LaunchedProgram.HasUnitChangedAsync(unit, Cancel) == false);
            folders.Edit(isEdited ? "LimitNOFILE=4096" : "");
            Assert.Equal(isEdited ? ["strongroom-etcd"] : [], await units.FindLaunchersAsync(Cancel));

            await units.RestartAsync(Cancel);

            Assert.Empty(await units.FindLaunchersAsync(Cancel));
            Assert.Equal(expectedStarts, starts);
        }
        finally
        {
            await stop.CancelAsync();
            await systemd.WaitAsync(Waiting.Limit, Cancel);
        }

        async Task RestartAlwaysAsync()
        {
            while (!stop.IsCancellationRequested)
            {
                starts++;
                await new Launcher(Layout, unit, NullLogger.Instance) { Service = folders.Start() }.RunAsync(stop.Token);
            }
        }
    }

    private static DeploymentStatus StatusWith(ChildReport child) =>
        Healthy.Status with
        {
            Processes = new Dictionary<string, ChildReport> { [child.Name] = child },
        };
}
