using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Processes;
using Strongroom.Files;
using Strongroom.Manage.Tests.Deployment.Disk;
using Strongroom.Manage.Tests.Deployment.Disk.Processes;

namespace Strongroom.Manage.Tests.Deployment.Processes;

public sealed class EtcdUserTests : EmptyDeployment
{
    private static readonly ChildProgram Etcd = new("etcd", "etcd", [], new Dictionary<string, string>(), "etcd.log");

    [Fact]
    public void Member_gets_a_stand_in_only_when_the_service_names_another_user()
    {
        Guest.SkipWithoutAcls();
        var named = Named($"{Guest.Id}");

        var applied = EtcdUser.WithRightUser(named, Etcd);

        Assert.Equal(Guest.Id, EtcdUser.Find(named));
        Assert.Equal(["serve", "--part", "etcd", "--dir", Layout.Root, "--"], applied.StandIn!.Skip(1));
        Assert.Equal(InstalledPrograms.Strongroom, applied.StandIn![0]);
        Assert.Equal(Environment.GetEnvironmentVariable("PATH"), applied.Environment.GetValueOrDefault("PATH"));
        Assert.Equal(named.EtcdUserName, EtcdUser.WithRightUserInCommand(named, Etcd).Environment[EtcdUser.Variable]);
        Assert.Equal(named.EtcdUserName, applied.Environment[EtcdUser.Variable]);
        Assert.Same(Etcd, EtcdUser.WithRightUser(Named(""), Etcd));
        Assert.Null(EtcdUser.Find(Layout));
        Assert.Throws<RefusalException>(() => EtcdUser.Find(Named($"{UnixUser.Own}")));
    }

    [Fact]
    public void Temporary_etcd_gets_a_stand_in_only_while_the_launcher_listens()
    {
        Guest.SkipWithoutAcls();
        Directory.CreateDirectory(Layout.EtcdUserFolder);
        Assert.Same(Etcd, EtcdUser.WithRightUserInCommand(Layout, Etcd));

        using var launcher = new UnixSocketServer(LauncherUnit.OfEtcd(Layout).SocketPath, backlog: 4);

        Assert.Equal($"{UnixUser.Own}", EtcdUser.WithRightUserInCommand(Layout, Etcd).Environment[EtcdUser.Variable]);
    }

    [Fact]
    public void Member_runs_as_the_owner_when_its_folder_cannot_be_shared()
    {
        Directory.CreateSymbolicLink(At($"clusters/{ClusterB}"), Layout.Customer);
        var named = Named($"{Guest.Id}");

        Assert.Null(EtcdUser.Find(named));
        Assert.Same(Etcd, EtcdUser.WithRightUser(named, Etcd));
    }

    private Layout Named(string user) => new(Layout.Root) { EtcdUserName = user };
}
