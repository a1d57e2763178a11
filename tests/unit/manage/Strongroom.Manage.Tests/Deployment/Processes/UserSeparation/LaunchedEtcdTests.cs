using System.Net.Sockets;
using System.Text;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Processes.UserSeparation;
using Strongroom.Files;
using Strongroom.Manage.Tests.Deployment.Disk;
using Strongroom.Manage.Tests.Deployment.Disk.Processes;

namespace Strongroom.Manage.Tests.Deployment.Processes.UserSeparation;

public sealed class LaunchedEtcdTests : EmptyDeployment
{
    private readonly LoggedLines _log = new();

    [Theory]
    [InlineData("--name a --data-dir /data --other b", "/data")]
    [InlineData("--name=a --data-dir=/data=1", "/data=1")]
    [InlineData("--name a--data-dir /wrong --data-dir /data", "/data")]
    public void Data_folder_is_found_in_both_forms_of_the_option(string arguments, string folder) =>
        Assert.Equal(folder, LaunchedEtcd.FindDataFolder(arguments.Split(' ')));

    [Fact]
    public async Task Sharing_continues_after_a_failure_and_logs_each_new_cause_once()
    {
        var etcd = new TaskCompletionSource();
        Queue<string> causes = new(["full", "full", "denied"]);
        var afterEnd = 0;

        await LaunchedEtcd.KeepSharedAsync(Share, TimeSpan.Zero, etcd.Task, _log).WaitAsync(Waiting.Limit, Cancel);

        Assert.Equal((2, 1), (_log.Lines.Count, afterEnd));

        void Share()
        {
            if (causes.TryDequeue(out var cause))
            {
                throw cause == "denied" ? (Exception)new UnauthorizedAccessException(cause) : new IOException(cause);
            }

            afterEnd += etcd.TrySetResult() ? 0 : 1;
        }
    }

    [Theory]
    [InlineData("ended\n\0", true, false)]
    [InlineData("ended\n", false, false)]
    [InlineData("ended\n", false, true)]
    public async Task Stand_in_shares_the_files_of_the_options_before_etcd_starts(string answer, bool hasSucceeded, bool isStopped)
    {
        Guest.SkipWithoutAcls();
        var (key, data) = (Put($"clusters/{ClusterA}/member.key"), At($"clusters/{ClusterA}/data"));
        var other = Put($"clusters/{ClusterA}/other.key");
        Directory.CreateDirectory(Layout.EtcdUserFolder);
        using var stop = new CancellationTokenSource();
        using var stopEtcd = new CancellationTokenSource();
        using var output = new MemoryStream();
        using var launcher = new UnixSocketServer(LauncherUnit.OfEtcd(Layout).SocketPath, backlog: 1);
        List<string?> seen = [];
        var serving = launcher.ServeAsync(ServeAsync, 1, _ => { }, stop.Token);
        string[] arguments = ["--data-dir", data, $"--key-file={key}", "--name", other];

        var running = LaunchedEtcd.RunAsync(new(Layout.Root) { EtcdUserName = $"{Guest.Id}" }, arguments, output, _log, stopEtcd.Token);

        Assert.Equal(hasSucceeded, await running.WaitAsync(Waiting.Limit, Cancel));
        await stop.CancelAsync();
        await serving;
        Assert.Equal("etcd|rwx|rwx|r|", string.Join('|', seen));
        Assert.Equal("r", Guest.RightsOn(key));
        Assert.Equal("ended\n", Encoding.UTF8.GetString(output.ToArray()));

        async Task ServeAsync(Socket connection, CancellationToken cancel)
        {
            await using var stream = new NetworkStream(connection);
            using var reader = new StreamReader(stream);
            seen.Add(await reader.ReadLineAsync(cancel));
            if ((await reader.ReadLineAsync(cancel))!.Contains("--data-dir", StringComparison.Ordinal))
            {
                seen.AddRange(new[] { Layout.EtcdUserFolder, data, key, other }.Select(Guest.RightsOn));
            }

            // A renewal replaces the key while etcd runs.
            File.Move(Put("renewed.key"), key, overwrite: true);
            if (isStopped)
            {
                await stopEtcd.CancelAsync();
                await reader.ReadToEndAsync(cancel);
            }

            await stream.WriteAsync(Encoding.UTF8.GetBytes(answer), cancel);
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Unit_that_does_not_listen_is_named_with_the_command_that_starts_it(bool isMemberRunning)
    {
        var finding = Assert.Single(LaunchedEtcd.CheckUnit(Layout, listener: null, isMemberRunning));

        Assert.Equal((FindingKind.HostAdvice, "etcd's unit does not run"), (finding.Kind, finding.Text));
        Assert.EndsWith("\nsystemctl start strongroom-etcd", finding.Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Stand_in_logs_why_it_cannot_start_etcd()
    {
        using var stop = new CancellationTokenSource();
        var advice = EtcdFolders.FindObstacle(Layout) ?? "Set STRONGROOM_ETCD_USER";

        var running = LaunchedEtcd.RunAsync(new(Layout.Root) { EtcdUserName = "" }, [], Stream.Null, _log, stop.Token);
        await stop.CancelAsync();

        Assert.False(await running.WaitAsync(Waiting.Limit, Cancel));
        Assert.Equal($"a program was not started: {advice}, and restart the service.", Assert.Single(_log.Lines));
    }

    [Fact]
    public void Unit_that_listens_passes_only_while_its_member_runs()
    {
        Assert.Equal(FindingKind.Passed, Assert.Single(LaunchedEtcd.CheckUnit(Layout, listener: 1000, isMemberRunning: true)).Kind);
        Assert.Empty(LaunchedEtcd.CheckUnit(Layout, listener: 1000, isMemberRunning: false));
    }

    [Fact]
    public void Deployment_without_a_service_gets_no_advice() => Assert.Empty(LaunchedEtcd.Check(Layout, isMemberRunning: true));
}
