using System.Net;
using System.Text.Json;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clients;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Files;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Manage.Tests.Deployment.Processes;
using Strongroom.Metrics;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Health.Status;

public sealed class ReadinessTests
{
    [Fact]
    public async Task Older_program_keeps_the_links_of_a_newer_supervisor()
    {
        using var folder = new TemporaryDirectory();
        var layout = new Layout(folder["dir"]);
        Directory.CreateDirectory(layout.Programs);
        var link = File.CreateSymbolicLink(Path.Combine(layout.Programs, "strongroom"), "/opt/newer/strongroom").FullName;
        ChildReport[] report = [new("servers", ChildState.Running, 0, 1, "") { SenderVersion = "99.0.0" }];
        using var stop = new CancellationTokenSource();
        using var supervisor = new UnixSocketServer(layout.SupervisorSocket, backlog: 16);
        var serving = supervisor.ServeAsync(
            async (connection, cancel) =>
            {
                await connection.ReceiveAsync(new byte[1], cancel);
                await connection.SendAsync(JsonSerializer.SerializeToUtf8Bytes(report, ChildJson.Default.ChildReportArray), cancel);
            },
            maxConnections: 1,
            _ => { },
            stop.Token
        );

        await new Readiness(layout).StartAsync(stop.Token);

        Assert.Equal("/opt/newer/strongroom", new FileInfo(link).LinkTarget);
        await stop.CancelAsync();
        await serving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
    }

    [Theory]
    [InlineData(HsmState.Active, 3)]
    [InlineData(HsmState.Failed, 1)]
    public async Task Start_follows_the_addresses_and_waits_for_the_servers_only_while_the_hsms_serve(HsmState state, int questions)
    {
        await using var site = new ScriptedHsms();
        var hsm = site.Add();
        hsm.Enter(state);
        hsm.Report = hsm.Report with
        {
            Address = "127.0.0.5:2223",
            Module = new() { StoreMembers = [new("member", "address", true)] },
        };
        using var pidFile = PidFile.TryTake(site.Layout, TimeProvider.System);
        await using var supervisor = new ScriptedSupervisor(site.Layout.SupervisorSocket);
        await using var servers = new ScriptedSupervisor(site.Layout.ServersSocket);
        servers.Children = () => [new("vault", CountQuestions() < 3 ? ChildState.Waiting : ChildState.Running, 0, 1, "")];

        var status = await new Readiness(site.Layout).StartAsync(TestContext.Current.CancellationToken);

        Assert.Equal((questions, state == HsmState.Active), (CountQuestions(), status.ServersServe));
        Assert.Equal("member", Assert.Single(status.Etcd).Name);
        Assert.Equal("127.0.0.5", Assert.Single(DeploymentFile.Read(site.Layout).Hsms).Address);
        Assert.Equal(InstalledPrograms.Hsm, new FileInfo(Path.Combine(site.Layout.Programs, "strongroom-hsm")).LinkTarget);

        int CountQuestions() => servers.Verbs.Count(verb => verb == SupervisorVerb.Report);
    }

    [Fact]
    public async Task Start_waits_for_the_slowest_hsm()
    {
        await using var site = new ScriptedHsms();
        site.Add();
        var (slow, questions) = (site.Add(), 0);
        var starting = slow.Report with { State = (ulong)HsmState.Sealed };
        slow.On<GetHsmReportRequest, GetHsmReportReply>(_ => new(HsmReport.Format, (++questions < 3 ? starting : slow.Report).Encode()));
        using var pidFile = PidFile.TryTake(site.Layout, TimeProvider.System);
        await using var supervisor = new ScriptedSupervisor(site.Layout.SupervisorSocket);

        var status = await new Readiness(site.Layout).StartAsync(TestContext.Current.CancellationToken);

        Assert.True(status.IsServing);
    }

    [Fact]
    public async Task Start_stops_waiting_for_an_hsm_that_keeps_ending()
    {
        await using var site = new ScriptedHsms();
        var hsm = site.Add();
        hsm.Enter(HsmState.Sealed);
        using var pidFile = PidFile.TryTake(site.Layout, TimeProvider.System);
        await using var supervisor = new ScriptedSupervisor(site.Layout.SupervisorSocket);
        supervisor.Children = () => [new(hsm.Name, ChildState.Running, 0, supervisor.Verbs.Count, "")];

        var status = await new Readiness(site.Layout).StartAsync(TestContext.Current.CancellationToken);

        Assert.InRange(Assert.Single(status.Hsms).Starts, 4, 12);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Start_writes_the_environment_of_the_endpoint_unless_its_settings_are_damaged(bool isDamaged)
    {
        var cancel = TestContext.Current.CancellationToken;
        using var machine = new MachineFolder();
        new EndpointSetup(machine.Layout, TimeProvider.System).CreateIfMissing(IPAddress.Loopback);
        var files = new EndpointFiles(machine.Layout);
        File.Delete(files.Environment);
        if (isDamaged)
        {
            await File.WriteAllTextAsync(files.RecordFile, "{", cancel);
        }

        using var pidFile = PidFile.TryTake(machine.Layout, TimeProvider.System);
        await using var supervisor = new ScriptedSupervisor(machine.Layout.SupervisorSocket);

        await new Readiness(machine.Layout).StartAsync(cancel);

        Assert.Equal(!isDamaged, File.Exists(files.Environment));
        Assert.Contains(SupervisorVerb.Reload, supervisor.Verbs);
    }

    [Theory]
    [InlineData(true, HsmRunState.Starting, 5, 5)]
    [InlineData(false, HsmRunState.Active, 7, 9)]
    public async Task Wait_for_one_hsm_ends_after_three_more_starts_only_on_request(bool givesUp, HsmRunState state, int minStarts, int maxStarts)
    {
        await using var site = new ScriptedHsms();
        site.Add();
        var hsm = site.Add();
        hsm.Enter(HsmState.Sealed);
        using var pidFile = PidFile.TryTake(site.Layout, TimeProvider.System);
        await using var supervisor = new ScriptedSupervisor(site.Layout.SupervisorSocket);
        supervisor.Children = () =>
        {
            hsm.Enter(supervisor.Verbs.Count < 8 ? HsmState.Sealed : HsmState.Active);
            return [new(hsm.Name, ChildState.Running, 7, supervisor.Verbs.Count, "")];
        };

        var status = await new Readiness(site.Layout) { GivesUp = givesUp }.StartOneAsync(hsm.Name, TestContext.Current.CancellationToken);

        Assert.Equal((hsm.Name, state, SupervisorVerb.Reload), (status.Hsm, status.State, supervisor.Verbs.First()));
        Assert.InRange(status.Starts, minStarts, maxStarts);
    }

    [Fact]
    public async Task Start_corrects_the_environment_and_stops_waiting_for_the_servers_after_ten_seconds()
    {
        await using var site = new ScriptedHsms();
        site.Add();
        var clock = new TestClock();
        await File.WriteAllTextAsync(site.Layout.EnvironmentFile, "export STRONGROOM_DIR=/former\n", Cancel);
        using var pidFile = PidFile.TryTake(site.Layout, TimeProvider.System);
        await using var supervisor = new ScriptedSupervisor(site.Layout.SupervisorSocket);
        await using var servers = new ScriptedSupervisor(site.Layout.ServersSocket);
        servers.Children = () =>
        {
            clock.Advance(TimeSpan.FromSeconds(servers.Verbs.Last() == SupervisorVerb.Report ? 11 : 0));
            return [new("vault", ChildState.Waiting, 0, 1, "")];
        };

        var status = await new Readiness(site.Layout, clock).StartAsync(Cancel).WaitAsync(Waiting.Limit, Cancel);

        Assert.Equal((true, false), (status.IsServing, status.ServersServe));
        Assert.Equal(site.Layout.Root, ShellEnvironment.FindRoot(site.Layout));
    }

    [Theory]
    [InlineData(null, 61)]
    [InlineData("store move", 0)]
    public async Task Wait_for_an_hsm_ends_after_a_minute_or_while_its_store_moves(string? transfer, int seconds)
    {
        await using var site = new ScriptedHsms();
        var (hsm, clock) = (site.Add(), new TestClock());
        site.Folder.AddMember();
        site.Folder.ChangeMember(member => member with { Transfer = transfer });
        hsm.Enter(HsmState.Sealed);
        hsm.On<GetHsmReportRequest, GetHsmReportReply>(_ =>
        {
            clock.Advance(TimeSpan.FromSeconds(seconds));
            return new(HsmReport.Format, hsm.Report.Encode());
        });
        await using var supervisor = new ScriptedSupervisor(site.Layout.SupervisorSocket);

        var starting = new Readiness(site.Layout, clock).StartOneAsync(hsm.Name, Cancel);

        Assert.False((await starting.WaitAsync(Waiting.Limit, Cancel)).IsServing);
    }

    [Fact]
    public async Task Wait_continues_while_the_hsm_has_no_socket()
    {
        await using var site = new ScriptedHsms();
        var hsm = site.Add();
        var socket = new FileInfo(hsm.Link).LinkTarget!;
        hsm.Stop();
        using var pidFile = PidFile.TryTake(site.Layout, TimeProvider.System);
        await using var supervisor = new ScriptedSupervisor(site.Layout.SupervisorSocket);
        supervisor.Children = () =>
        {
            if (supervisor.Verbs.Count == 3)
            {
                File.CreateSymbolicLink(hsm.Link, socket);
            }

            return [new(hsm.Name, ChildState.Running, 7, 1, "")];
        };

        Assert.True((await new Readiness(site.Layout).StartOneAsync(hsm.Name, Cancel)).IsServing);
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;
}
