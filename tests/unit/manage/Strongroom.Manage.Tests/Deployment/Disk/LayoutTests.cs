using Strongroom.Deployment;
using Strongroom.Deployment.Disk;

namespace Strongroom.Manage.Tests.Deployment.Disk;

public sealed class LayoutTests
{
    [Fact]
    public void Paths_are_absolute_whatever_was_given() =>
        Assert.Equal(Path.Combine(Environment.CurrentDirectory, "x", "env"), new Layout("x/").EnvironmentFile);

    [Fact]
    public void Create_closes_the_folders_with_secrets_to_other_users()
    {
        using var folder = new TemporaryDirectory();
        var layout = new Layout(folder["dir"]);

        layout.Create();

        string[] secret = [layout.Ceremony, layout.Customer, layout.Clusters, layout.Hsms];
        Assert.All(secret, path => Assert.Equal("700", Convert.ToString((int)File.GetUnixFileMode(path) & 511, 8)));
        Assert.True(Directory.Exists(layout.Client) && Directory.Exists(layout.Programs));

        // DIR/bin shows what the umask allows.
        var allowed = File.GetUnixFileMode(layout.Programs);
        var writing = UnixFileMode.GroupWrite | UnixFileMode.OtherWrite;
        Assert.Equal(allowed & ~writing, File.GetUnixFileMode(layout.Client));
    }

    [Theory]
    [InlineData("")]
    [InlineData("servers/")]
    public void Sockets_are_in_the_folder_of_the_servers_when_these_have_a_user(string place)
    {
        using var folder = new TemporaryDirectory();
        Directory.CreateDirectory(folder[place]);
        var layout = new Layout(folder.Path);

        string[] sockets = [layout.ServersSocket, layout.RecordsSocket, layout.KmsSocket, layout.ControlPlaneSocket, layout.SupervisorSocket];

        Assert.Equal(
            $"{place}servers.sock {place}records.sock {place}kms.sock {place}control-plane.sock supervisor.sock",
            string.Join(' ', sockets.Select(socket => Path.GetRelativePath(layout.Root, socket)))
        );
    }

    [Fact]
    public void Paths_are_those_that_existing_deployments_have()
    {
        var layout = new Layout("/d");
        var cluster = ClusterId.New();
        var hsm = HsmId.New();

        Assert.Equal("/d/backup-test", layout.BackupTest.Root);
        Assert.Equal("/d/restored-kms", layout.RestoredKms.Root);
        Assert.Equal("/d/tested-backups", layout.TestedBackups);
        Assert.Equal("/d/strongroom.json", layout.DeploymentFile);
        Assert.Equal("/d/development.json", layout.DevelopmentFile);
        Assert.Equal("/d/supervisor.pid", layout.PidFile);
        Assert.Equal("/d/supervisor.log", layout.SupervisorLog);
        Assert.Equal("/d/quickstart.log", layout.QuickstartLog);
        Assert.Equal("/d/servers.log", layout.ServersLog);
        Assert.Equal("/d/servers/etcd.sock", layout.EtcdGateSocket);
        Assert.Equal("/d/etcd-user/machines.sock", layout.MachinesSocket);
        Assert.Equal("/d/ceremony", layout.Ceremony);
        Assert.Equal("/d/backups", layout.Backups);
        Assert.Equal("/d/cloudhsm-api.json", layout.ApiFile);
        Assert.Equal("/d/time.json", layout.TimeFile);
        Assert.Equal("/d/backup-keys/one.root.key", layout.RootKeyCopy("one"));
        Assert.Equal("/d/replaced-accounts", layout.ReplacedAccountsFile);
        Assert.Equal("/d/kms/kms.json", layout.KmsFile);
        Assert.Equal("/d/regions/one/backups", layout.RegionBackups("one"));
        Assert.Equal($"/d/clusters/{cluster}/store.db", layout.Store(cluster));
        Assert.Equal($"/d/clusters/{cluster}/etcd", layout.Etcd(cluster));
        Assert.Equal($"/d/hsms/{hsm}/root.key", layout.RootKey(hsm));
        Assert.Equal($"/d/hsms/{hsm}/hsm.log", layout.HsmLog(hsm));
        Assert.Equal($"/d/audit-of-lost-hsms/{hsm}", layout.LostAudit(hsm));
    }
}
