using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Machines;
using Strongroom.Manage.Tests.Deployment.Backups;
using Strongroom.Store.Anchors;
using Strongroom.Store.Heads;

namespace Strongroom.Manage.Tests.Deployment.Machines.Forks;

/// <summary>The files of the machine a, with one HSM and a backup repository.</summary>
internal sealed class ForkedMachine : IDisposable
{
    public ForkedMachine()
    {
        var cluster = new DeployedCluster(BackupSite.Cluster, "FIPS", default) { Member = new("a", "127.0.0.1", "store") };
        List = new(Layout, cluster);
        Directory.CreateDirectory(List.Files.Folder);
        Directory.CreateDirectory(Layout.Hsm(Hsm.Id));
        DeploymentFile.Change(Layout, record => record with { Clusters = [cluster], Hsms = [Hsm] });
    }

    public BackupSite Site { get; } = new();

    public HsmRecord Hsm { get; } = new(BackupSite.Maker, BackupSite.Cluster, "127.0.0.1", "file", "a");

    public MachineList List { get; }

    public Layout Layout => Site.Layout;

    /// <summary>Records that the store lacks the head at epoch 1 and sequence 9, which these witnesses have.</summary>
    public void Miss(params string[] witnesses) =>
        new ForkFiles(Layout.Hsm(Hsm.Id)).SaveMissing(witnesses.Select(witness => new WitnessedHead(witness, new HeadId(new(1, 9), new(1, 1)))));

    public void Dispose() => Site.Dispose();
}
