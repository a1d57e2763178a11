using System.Net.Sockets;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Aws;
using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Processes.UserSeparation;
using Strongroom.Deployment.Servers.ControlPlane;
using Strongroom.Files;

namespace Strongroom.Manage.Tests.Deployment.Processes;

/// <summary>The parts that keep the servers' user apart from the owner. tests/system/custody/users.sh runs them with two real users.</summary>
public sealed class SeparationTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();

    private Layout Layout => new(_folder.Path);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("OPENSSL_CONF", true, true)]
    [InlineData("https_proxy", true, false)]
    [InlineData("AWS_SECRET_ACCESS_KEY", false, false)]
    public void A_unit_gets_only_the_variables_that_it_needs(string variable, bool servers, bool etcd) =>
        Assert.Equal((servers, etcd), (LauncherUnit.OfServers(Layout).ReceivesVariable(variable), LauncherUnit.OfEtcd(Layout).ReceivesVariable(variable)));

    [Theory]
    [InlineData("")]
    [InlineData("no-such-user")]
    public async Task The_stand_in_waits_when_it_cannot_start_etcd(string user)
    {
        using var stop = new CancellationTokenSource();
        var running = LaunchedEtcd.RunAsync(new(_folder.Path) { EtcdUserName = user }, [], Stream.Null, NullLogger.Instance, stop.Token);
        Assert.False(running.IsCompleted);
        await stop.CancelAsync();
        Assert.False(await running);
    }

    [Fact]
    public void A_temporary_etcd_runs_as_the_owner_when_its_folder_cannot_be_shared()
    {
        Directory.CreateDirectory(Layout.EtcdUserFolder);
        Directory.CreateSymbolicLink(Layout.Clusters, Directory.CreateDirectory(Path.Combine(_folder.Path, "disk")).FullName);
        using var launcher = new UnixSocketServer(LauncherUnit.OfEtcd(Layout).SocketPath, backlog: 1);
        var etcd = new ChildProgram("etcd", "etcd", [], new Dictionary<string, string>(), "etcd.log");
        Assert.Null(EtcdUser.WithRightUserInCommand(Layout, etcd).StandIn);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Files_in_the_settings_are_lent_only_if_no_restore_has_brought_these(bool isRestored)
    {
        var (lent, key) = (new LentFiles(Layout), Path.Combine(_folder.Path, "private.key"));
        File.WriteAllText(key, "first");
        if (isRestored)
        {
            lent.CreateFolderOnce(() => []);
        }

        lent.CreateFolderOnce(() => [key]);
        Directory.CreateDirectory(Layout.Servers);
        File.WriteAllText(key, "renewed");
        lent.Refresh();
        Assert.Equal(isRestored, lent.Find(key) == key);
        Assert.Equal("renewed", File.ReadAllText(lent.Find(key)));
    }

    [Theory]
    [InlineData(true, 1, true)]
    [InlineData(false, -1, true)]
    [InlineData(false, 1, false)]
    public void Copy_stays_only_while_it_is_used_or_new(bool isUsed, int hoursLater, bool stays)
    {
        var (lent, key) = (new LentFiles(Layout), Path.Combine(_folder.Path, "private.key"));
        File.WriteAllText(key, "secret");
        lent.CreateFolderOnce(() => []);
        Directory.CreateDirectory(Layout.Servers);
        var copy = lent.Lend(key);
        lent.KeepOnly(isUsed ? [key] : [], DateTime.UtcNow.AddHours(hoursLater));
        lent.Refresh();
        Assert.Equal(stays, File.Exists(copy));
    }

    [Theory]
    [InlineData("kms/trail", "../trail", false)]
    [InlineData("kms/trail", "/", true)]
    [InlineData("kms/records/kms.db", "/missing", true)]
    [InlineData("endpoint/server.key", "/etc/passwd", true)]
    [InlineData("trail", "/", true)]
    [InlineData("hsms/one", "/", false)]
    public void Link_in_the_servers_folders_keeps_them_from_moving(string link, string target, bool isObstacle)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(Path.Combine(_folder.Path, link))!);
        File.CreateSymbolicLink(Path.Combine(_folder.Path, link), target);
        Assert.Equal(isObstacle, ServersFolders.FindObstacle(Layout)?.Contains($"{link} is a link", StringComparison.Ordinal) == true);
    }

    [Fact]
    public void Endless_file_is_refused_as_PEM() => Assert.Contains("16 MiB", Assert.Throws<IOException>(() => SavedText.ReadPemFile("/dev/zero")).Message);

    [Theory]
    [InlineData("aws", typeof(AwsException))]
    [InlineData("hsm", typeof(HsmUnreachableException))]
    [InlineData("disk", typeof(IOException))]
    [InlineData("other", typeof(RefusalException))]
    public Task Failure_keeps_its_kind_and_message_on_the_socket(string kind, Type expected) =>
        ServeAsync(async () =>
        {
            var client = new ControlPlaneClient(Layout);
            Assert.Equal("two\nlines", (await Assert.ThrowsAsync(expected, () => client.AskAsync(ControlRequests.OwnsClusters, kind, Cancel))).Message);
            Assert.Equal("two\nlines", Assert.Throws(expected, () => client.Ask(ControlRequests.OwnsClusters, kind)).Message);
        });

    [Theory]
    [InlineData("", "no such request")]
    [InlineData("Zeroize \"\"", "no such request")]
    [InlineData("OwnsClusters null", "needs an input")]
    [InlineData("OwnsClusters {", "failed")]
    public Task Wrong_request_is_refused(string line, string cause) =>
        ServeAsync(async () =>
        {
            using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(Layout.ControlPlaneSocket), Cancel);
            await socket.SendAsync(Encoding.UTF8.GetBytes(line + "\n"), Cancel);
            using var reader = new StreamReader(new NetworkStream(socket));
            Assert.Contains(cause, await reader.ReadToEndAsync(Cancel));
        });

    [Fact]
    public Task Long_request_gets_no_answer() =>
        ServeAsync(async () =>
        {
            var asked = new ControlPlaneClient(Layout).AskAsync(ControlRequests.OwnsClusters, new string('a', 2 * ControlPlaneSocket.MaxRequest), Cancel);
            Assert.Contains("does not answer", (await Assert.ThrowsAsync<RefusalException>(() => asked)).Message);
        });

    private static bool Fail(string kind) =>
        throw (
            kind switch
            {
                "aws" => new AwsException("Code", "two\nlines"),
                "hsm" => new HsmUnreachableException("two\nlines", mayHaveTakenEffect: false),
                "disk" => (Exception)new IOException("two\nlines"),
                _ => new FormatException("two\nlines"),
            }
        );

    private async Task ServeAsync(Func<Task> test)
    {
        var answers = new ControlAnswers();
        answers.Add(ControlRequests.OwnsClusters, Fail);
        using var stop = new CancellationTokenSource();
        var serving = ControlPlaneSocket.ServeAsync(Layout.ControlPlaneSocket, answers, null, _ => { }, stop.Token);
        try
        {
            await test();
        }
        finally
        {
            await stop.CancelAsync();
            await serving;
        }
    }
}
