using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Processes.UserSeparation;
using Strongroom.Deployment.Servers.ControlPlane;
using Strongroom.Files;
using Strongroom.Manage.Tests.Deployment.Disk;
using Strongroom.Manage.Tests.Deployment.Disk.Processes;

namespace Strongroom.Manage.Tests.Deployment.Processes.UserSeparation;

public sealed class LaunchedPortTests : EmptyDeployment
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Listener_gets_its_files_and_fails_when_it_ends_by_itself(bool isStopped)
    {
        Guest.SkipWithoutAcls();
        var files = new MemberFiles(Layout, Deployed.Id);
        string[] shared = [Layout.EtcdUserFolder, Put(files.Certificate), Put(files.Key)];
        Directory.CreateDirectory(Layout.EtcdUserFolder);
        using var stop = new CancellationTokenSource();
        using var ended = new CancellationTokenSource();
        using var output = new MemoryStream();
        using var launcher = new UnixSocketServer(LauncherUnit.OfEtcd(Layout).SocketPath, backlog: 1);
        List<string?> seen = [];
        var serving = launcher.ServeAsync(ServeAsync, 1, _ => { }, ended.Token);
        var port = new LaunchedPort(new(Layout.Root) { EtcdUserName = $"{Guest.Id}" }, new("FIPS", "provider"), output, NullLoggerFactory.Instance);
        var answers = new ControlAnswers();
        answers.Add(ControlRequests.OwnsClusters, account => account == "own");
        byte[] answer = [];

        var running = port.RunAsync(new(IPAddress.Loopback, 7), files, answers, stop.Token);
        var failure = await Record.ExceptionAsync(() => running.WaitAsync(Waiting.Limit, Cancel));
        await ended.CancelAsync();
        await serving;

        Assert.Equal(isStopped ? null : typeof(RefusalException), failure?.GetType());
        Assert.Equal($"machine-port|provider|127.0.0.1:7|{files.Certificate}|{files.Key}|rwx|r|r|True", string.Join('|', seen));
        Assert.Equal("ended\n", Encoding.UTF8.GetString(output.ToArray()));
        Assert.False(File.Exists(Layout.MachinesSocket));
        Assert.Equal("true", Encoding.UTF8.GetString(answer));
        Assert.Equal("r", Guest.RightsOn(files.Key));

        async Task ServeAsync(Socket connection, CancellationToken cancel)
        {
            await using var stream = new NetworkStream(connection);
            using var reader = new StreamReader(stream);
            seen.Add(await reader.ReadLineAsync(cancel));
            var variables = JsonNode.Parse((await reader.ReadLineAsync(cancel))!)!;
            seen.Add((string?)variables["FIPS"]);
            seen.AddRange(JsonNode.Parse(variables[Launcher.ArgumentsVariable]!.GetValue<string>())!.AsArray().Select(word => (string?)word));
            seen.AddRange(shared.Select(Guest.RightsOn));
            seen.Add($"{File.Exists(Layout.MachinesSocket)}");
            var account = "\"own\""u8.ToArray();
            answer = await ControlPlaneSocket.AskAsync(Layout.MachinesSocket, "OwnsClusters", account, cancel);

            // A renewal replaces the key while the listener runs.
            File.Move(Put("renewed.key"), files.Key, overwrite: true);
            if (isStopped)
            {
                await stop.CancelAsync();
                await reader.ReadToEndAsync(cancel);
            }

            await stream.WriteAsync("ended\n"u8.ToArray(), cancel);
        }
    }
}
