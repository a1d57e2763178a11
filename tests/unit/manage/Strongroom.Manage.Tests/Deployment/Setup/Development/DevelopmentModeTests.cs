using Strongroom.Deployment;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Setup.Development;

namespace Strongroom.Manage.Tests.Deployment.Setup.Development;

public sealed class DevelopmentModeTests : IDisposable
{
    private const string OfDevelopment = "cluster-devonlyabcdefghi";

    private readonly MachineFolder _machine = new();

    public void Dispose() => _machine.Dispose();

    [Theory]
    [InlineData(false, null, false)]
    [InlineData(true, null, true)]
    [InlineData(false, OfDevelopment, true)]
    [InlineData(true, MachineFolder.ClusterName, false)]
    public void Id_of_the_cluster_decides_the_mode_and_no_cluster_changes_it(bool hasFile, string? cluster, bool isOn)
    {
        var layout = _machine.Layout;
        if (hasFile)
        {
            DevelopmentRecord.Default.Write(layout);
        }

        if (cluster is not null)
        {
            _machine.Save(new(cluster, "NON_FIPS", default));
        }

        Assert.Equal(isOn, DevelopmentMode.IsOn(layout));
        Assert.Equal(isOn, DevelopmentMode.IsDevelopmentCluster(DevelopmentMode.NewClusterId(layout)));
        Assert.Equal(isOn, Record.Exception(() => DevelopmentMode.RequireOff(layout)) is RefusalException);
        DevelopmentMode.RequireSameMode(layout, isOn ? OfDevelopment : MachineFolder.ClusterName);
        var other = isOn ? MachineFolder.ClusterName : OfDevelopment;
        var refusal = Assert.Throws<RefusalException>(() => DevelopmentMode.RequireSameMode(layout, other));
        var cause = isOn ? $"{layout.Root} is in development mode" : $"{other} was made in development mode";
        Assert.StartsWith(cause, refusal.Message, StringComparison.Ordinal);
    }
}
