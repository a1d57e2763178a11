using Strongroom.AdminCli.Machines;
using Strongroom.AdminCli.Tests.Clusters;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Machines;

namespace Strongroom.AdminCli.Tests.Machines;

[Collection(typeof(AloneInProcess))]
public sealed class MachineOptionsTests
{
    [Fact]
    public void Name_is_the_typed_one_or_the_stored_one_or_the_host_name()
    {
        using var folder = new IdleFolder();
        Assert.Equal(Machine.DefaultName, NameOf(""));

        var member = new ManagedMember("stored", "127.0.0.1", "store");
        var cluster = new DeployedCluster("cluster-abcdefghijk", "FIPS", default) { Member = member };
        DeploymentFile.Change(folder.Layout, record => record with { Clusters = [cluster] });

        Assert.Equal(("stored", "typed"), (NameOf(""), NameOf("--machine typed")));

        string NameOf(string option) => MachineOptions.ChooseName(IdleFolder.Parse($"store move --dir {folder.Layout.Root} {option}"));
    }
}
