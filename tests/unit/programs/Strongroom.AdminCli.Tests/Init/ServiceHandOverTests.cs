using System.Diagnostics;
using Strongroom.AdminCli.Init;
using Strongroom.AdminCli.Supervision;
using Strongroom.AdminCli.Tests.Clusters;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Supervision;
using Strongroom.AdminCli.Tests.Terminal;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Processes;

namespace Strongroom.AdminCli.Tests.Init;

[Collection(typeof(AloneInProcess))]
public sealed class ServiceHandOverTests : IDisposable
{
    private const string Calls = "systemctl enable --quiet --now unit";

    private readonly IdleFolder _folder = new();

    private Layout Layout => _folder.Layout;

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("init", true)]
    [InlineData("join", true)]
    [InlineData("restore", true)]
    [InlineData("quickstart", false)]
    [InlineData("kmip object restore", false)]
    public void Only_commands_that_set_a_machine_up_end_with_the_hand_over(string name, bool ends) =>
        Assert.Equal(ends, ServiceHandOver.AppliesTo(RealCommands.Visible[name]));

    [Fact]
    public async Task Folder_without_a_service_needs_no_step_of_root()
    {
        using var programs = new ScriptedPrograms();

        Assert.Null(ServiceHandOver.For(IdleFolder.Parse("init")));
        Assert.False(await RootSteps.RunAsync(Layout, RootRequest.RestartServers));
        Assert.Equal(new Printed(0, "", ""), await PrintedPart.WithCodeAsync(Layout.Root, new ServiceHandOver(Layout, "unit").RunAsync));
    }

    [Fact]
    public void Step_by_hand_starts_the_service_now_and_at_boot() =>
        Assert.Equal("systemctl enable --now unit", new ServiceHandOver(Layout, "unit").ManualCommand);

    [Fact]
    public void Process_of_the_other_steps_learns_that_the_hand_over_follows()
    {
        var start = new ProcessStartInfo();
        start.Environment.Clear();
        Assert.False(ServiceHandOver.IsPending);

        new ServiceHandOver(Layout, "unit").MarkAsPending(start);

        var (name, value) = Assert.Single(start.Environment);
        Environment.SetEnvironmentVariable(name, value);
        Assert.True(ServiceHandOver.IsPending);
    }

    [Theory]
    [InlineData("root", false, "755")]
    [InlineData("root", true, "700")]
    [InlineData("strongroom@no-such-user", false, "700")]
    public async Task Folder_is_prepared_if_it_has_no_deployment_and_the_user_exists(string service, bool hasDeployment, string mode)
    {
        File.SetUnixFileMode(Layout.Root, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        if (hasDeployment)
        {
            AddMachine();
        }

        await new ServiceHandOver(Layout, service).PrepareFolderAsync();

        Assert.Equal(mode, Convert.ToString((int)File.GetUnixFileMode(Layout.Root), 8)[^3..]);
    }

    [Fact]
    public async Task Missing_folder_is_created_and_a_failure_is_refused()
    {
        var missing = new Layout(Path.Combine(Layout.Root, "new/dir"));
        await new ServiceHandOver(missing, "root").PrepareFolderAsync();
        Assert.True(Directory.Exists(missing.Root));

        using var programs = new ScriptedPrograms();
        await programs.AddAsync("sh", "exit 1");
        var refusal = await Assert.ThrowsAsync<RefusalException>(new ServiceHandOver(missing, "root").PrepareFolderAsync);
        Assert.Equal($"{missing.Root} can't be prepared for the user root. The line above says why.", refusal.Message);
    }

    [Theory]
    [InlineData(true, "strongroom init --dir DIR")]
    [InlineData(false, "Correct that, and repeat the command.")]
    public async Task Service_that_does_not_start_is_refused_with_the_next_step(bool isOfInit, string step)
    {
        using var programs = new ScriptedPrograms();
        await programs.AddAsync("systemctl", "exit 1");
        if (!isOfInit)
        {
            AddMachine();
        }

        var printed = await PrintedPart.WithCodeAsync(Layout.Root, new ServiceHandOver(Layout, "unit") { IsAfterInit = isOfInit }.RunAsync);

        Assert.Equal(
            $"""
            2> strongroom: The cluster is set up, but `systemctl enable --quiet --now unit` failed. `journalctl -u unit` may say why.
            2> {step}
            [exit 1]
            """,
            printed.Text.Replace(Layout.Root, "DIR", StringComparison.Ordinal)
        );
        Assert.Equal(Calls, programs.Calls);
    }

    [Theory]
    [InlineData(false, false, true)]
    [InlineData(true, false, false)]
    [InlineData(false, true, false)]
    public async Task Restore_enables_the_service_except_in_a_drill_or_dry_run(bool isDrill, bool isDry, bool enables)
    {
        using var programs = new ScriptedPrograms();
        await programs.AddAsync("systemctl", "exit 1");
        var cluster = new DeployedCluster("cluster-aaaaaaaaaaa", "FIPS", DateTimeOffset.UnixEpoch);
        var hsm = new HsmRecord("hsm-aaaaaaaaaaa", cluster.Cluster, "127.0.0.1", "file", "a");
        DeploymentFile.Change(Layout, deployment => deployment with { Clusters = [cluster], Hsms = [hsm] });
        Directory.CreateDirectory(Layout.Hsm(hsm.Id));
        if (!isDrill)
        {
            new HsmClusterFiles(Layout, hsm.Id).MarkReplacesLostSite();
        }

        var handOver = new ServiceHandOver(Layout, "unit") { IsAfterDryRun = isDry };
        var printed = await PrintedPart.WithCodeAsync(Layout.Root, handOver.RunAsync);

        Assert.Equal(enables, printed.Text.Contains("systemctl enable", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Joined_machine_waits_for_the_servers_and_then_for_their_endpoint()
    {
        using var programs = new ScriptedPrograms();
        await programs.AddAsync("systemctl");
        AddMachine();
        var endpoint = new EndpointFiles(Layout).RecordFile;
        Directory.CreateDirectory(Path.GetDirectoryName(endpoint)!);
        await File.WriteAllTextAsync(endpoint, "{}", TestContext.Current.CancellationToken);
        await using var supervisor = new ScriptedChildren(Layout.SupervisorSocket, Only("servers", ChildState.Waiting), Only("servers", ChildState.Running));
        await using var servers = new ScriptedChildren(
            Layout.ServersSocket,
            Only(ChildReport.KmsName, ChildState.Running),
            Only(ChildReport.EndpointName, ChildState.Waiting),
            Only(ChildReport.EndpointName, ChildState.Running)
        );

        var printed = await PrintedPart.WithCodeAsync(Layout.Root, new ServiceHandOver(Layout, "unit").RunAsync);

        Assert.Equal(
            $"""
            ok the service unit runs {Layout.Root}, also after each start of this machine
            The HSMs were started before the service. They enter its sandbox at their next start, after which they are sealed: systemctl restart unit
            """,
            printed.Text
        );
        Assert.Equal(Calls, programs.Calls);
        Assert.InRange(servers.Requests, 3, 20);
        Assert.InRange(supervisor.Requests, servers.Requests + 1, 30);

        static ChildReport[] Only(string name, ChildState state) => [new(name, state, 0, 1, "")];
    }

    private void AddMachine()
    {
        var cluster = new DeployedCluster("cluster-aaaaaaaaaaa", "FIPS", DateTimeOffset.UnixEpoch) { Member = new("a", "127.0.0.1", "store") };
        DeploymentFile.Change(Layout, deployment => deployment with { Clusters = [cluster] });
    }
}
