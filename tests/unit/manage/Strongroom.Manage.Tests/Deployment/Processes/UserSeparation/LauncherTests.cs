using System.Net;
using System.Net.Sockets;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Processes.UserSeparation;
using Strongroom.Files;
using Strongroom.Manage.Tests.Deployment.Disk;
using Strongroom.Manage.Tests.Deployment.Disk.Processes;

namespace Strongroom.Manage.Tests.Deployment.Processes.UserSeparation;

public sealed class LauncherTests : EmptyDeployment
{
    [Fact]
    public async Task Launcher_runs_only_the_programs_of_its_unit_after_its_folder_was_shared()
    {
        Guest.SkipWithoutAcls();
        using var stop = new CancellationTokenSource();
        var unit = LauncherUnit.OfServers(Layout);
        Directory.CreateDirectory(unit.Folder);
        var running = new Launcher(Layout, unit, NullLogger.Instance).RunAsync(stop.Token);
        try
        {
            Assert.False(File.Exists(unit.SocketPath));
            SharedFolder.Share(unit.Folder, UnixUser.Own, Guest.Id, canWrite: true);

            Assert.Equal("", await RunAsync(LauncherUnit.PortPart));

            // The second start of a program waits for the end of the first.
            Assert.Contains("Unknown argument 'extra'", await RunAsync(ConsoleProgram.Name));
            Assert.Contains("Unknown argument 'extra'", await RunAsync(ConsoleProgram.Name));
            var outdated = await UnixSocketClient.AskAsync(unit.SocketPath, Encoding.UTF8.GetBytes($"{Launcher.OutdatedQuestion}\n\n"), Cancel);
            Assert.Equal(ReplacedCode.Of(null) is [], Encoding.UTF8.GetString(outdated) == "[]");
        }
        finally
        {
            await stop.CancelAsync();
            await running.WaitAsync(Waiting.Limit, Cancel);
        }

        Assert.False(File.Exists(unit.SocketPath));

        async Task<string> RunAsync(string part)
        {
            using var output = new MemoryStream();
            var launched = LaunchedProgram.RunAsync(Layout, unit, part, () => [LaunchedProgram.ToArgumentsVariable(["extra"])], output, Cancel);
            Assert.False(await launched.WaitAsync(Waiting.Limit, Cancel));
            return Encoding.UTF8.GetString(output.ToArray());
        }
    }

    [Theory]
    [InlineData("exit 0", true)]
    [InlineData("exit 1", false)]
    [InlineData("kill -KILL $$", false)]
    public async Task Launcher_reports_success_only_when_etcd_exits_with_0(string ending, bool isSuccess)
    {
        Guest.SkipWithoutAcls();
        using var stop = new CancellationTokenSource();
        using var output = new MemoryStream();
        var unit = LauncherUnit.OfEtcd(Layout);
        Directory.CreateDirectory(unit.Folder);
        SharedFolder.Share(unit.Folder, UnixUser.Own, Guest.Id, canWrite: true);
        var database = Put("data/member/db");
        File.SetUnixFileMode(database, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        var arguments = LaunchedProgram.ToArgumentsVariable(["-c", $"echo started; {ending}", "--data-dir", At("data")]);
        var running = new Launcher(Layout, unit, NullLogger.Instance) { EtcdProgram = "/bin/sh" }.RunAsync(stop.Token);
        try
        {
            var launched = LaunchedProgram.RunAsync(Layout, unit, "etcd", () => [arguments], output, Cancel);

            Assert.Equal(isSuccess, await launched.WaitAsync(Waiting.Limit, Cancel));
            Assert.StartsWith("started\n", Encoding.UTF8.GetString(output.ToArray()), StringComparison.Ordinal);

            // The bits of the group show the mask of the ACL, through which the owner of DIR reaches the file.
            Assert.True(File.GetUnixFileMode(database).HasFlag(UnixFileMode.GroupWrite));
        }
        finally
        {
            await stop.CancelAsync();
            await running.WaitAsync(Waiting.Limit, Cancel);
        }
    }

    [Theory]
    [InlineData("servers", "echo $GIVEN; echo error >&2; exit 3", false, 3, "value\nerror\n")]
    [InlineData("servers", "exec sleep 200", true, 128 + 15, "the process of the servers was ended by signal 15\n")]
    [InlineData("etcd", "exec sleep 200", true, NamedShell.Killed, "")]
    [InlineData("etcd", "kill -KILL $$", false, NamedShell.Killed, "the process of the etcd was ended by signal 9\n")]
    public async Task Program_writes_to_its_caller_and_ends_when_that_leaves(string part, string script, bool hasLeft, int exitCode, string output)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var caller = new TcpClient();
        await caller.ConnectAsync((IPEndPoint)listener.LocalEndpoint, Cancel);
        using var accepted = await listener.AcceptTcpClientAsync(Cancel);
        var launcher = new Launcher(Layout, LauncherUnit.OfServers(Layout), NullLogger.Instance);
        var start = Launcher.CreateStartInfo(["/bin/sh", "-c", script], new() { ["GIVEN"] = "value" });

        var running = launcher.RunAsync(part, start, accepted.GetStream(), hasLeft ? Task.CompletedTask : new TaskCompletionSource().Task);

        Assert.Equal(exitCode, await running.WaitAsync(Waiting.Limit, Cancel));
        accepted.Client.Shutdown(SocketShutdown.Send);
        using var reader = new StreamReader(caller.GetStream());
        Assert.Equal(output, await reader.ReadToEndAsync(Cancel));
    }

    [Fact]
    public async Task Program_can_still_write_when_its_caller_has_died()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var caller = new TcpClient();
        await caller.ConnectAsync((IPEndPoint)listener.LocalEndpoint, Cancel);
        using var accepted = await listener.AcceptTcpClientAsync(Cancel);
        var stream = accepted.GetStream();
        accepted.Client.Shutdown(SocketShutdown.Send);
        var launcher = new Launcher(Layout, LauncherUnit.OfServers(Layout), NullLogger.Instance);

        // This is more than a pipe can store.
        var start = Launcher.CreateStartInfo(["head", "-c", "2000000", "/dev/zero"], []);
        var running = launcher.RunAsync("servers", start, stream, new TaskCompletionSource().Task);

        Assert.Equal(0, await running.WaitAsync(Waiting.Limit, Cancel));
    }

    [Fact]
    public async Task Etcd_waits_only_for_an_earlier_one_with_the_same_data()
    {
        Guest.SkipWithoutAcls();
        using var stop = new CancellationTokenSource();
        using var stopFirst = new CancellationTokenSource();
        var unit = LauncherUnit.OfEtcd(Layout);
        Directory.CreateDirectory(unit.Folder);
        SharedFolder.Share(unit.Folder, UnixUser.Own, Guest.Id, canWrite: true);
        var running = new Launcher(Layout, unit, NullLogger.Instance) { EtcdProgram = "/bin/sh" }.RunAsync(stop.Token);
        try
        {
            var first = LaunchAsync("data", $": >'{At("started")}'; exec sleep 1000", stopFirst.Token);
            await Waiting.UntilAsync(() => Has("started"));
            var next = LaunchAsync("data", "exit 0", Cancel);

            Assert.True(await LaunchAsync("other", "test \"$HOME\" = /nonexistent", Cancel));
            Assert.False(next.IsCompleted);
            await stopFirst.CancelAsync();

            Assert.Equal((false, true), (await first, await next));

            // A launcher that stops also ends the programs whose callers are still there.
            var last = LaunchAsync("data", $": >'{At("last")}'; exec sleep 1000", Cancel);
            await Waiting.UntilAsync(() => Has("last"));
            await stop.CancelAsync();
            Assert.False(await last);
        }
        finally
        {
            await stop.CancelAsync();
            await running.WaitAsync(Waiting.Limit, Cancel);
        }

        Task<bool> LaunchAsync(string data, string script, CancellationToken end)
        {
            var arguments = LaunchedProgram.ToArgumentsVariable(["-c", script, "--data-dir", At(data)]);
            var launched = LaunchedProgram.RunAsync(Layout, unit, "etcd", () => [arguments], Stream.Null, end);
            return launched.WaitAsync(Waiting.Limit, Cancel);
        }
    }
}
