using Strongroom.Deployment.Procedures.Jobs;
using Strongroom.Manage.Tests.Deployment.Machines;

namespace Strongroom.Manage.Tests.Deployment.Procedures.Jobs;

[Collection(nameof(ScriptedClusters))]
public sealed class JobRecordsTests(TestHsm hsm)
{
    [Theory]
    [InlineData("leader voter silent", false, true)]
    [InlineData("silent leader voter", true, false)]
    [InlineData("leader silent", false, false)]
    public async Task Votes_count_only_with_three_machines(string states, bool isOutside, bool isNeeded)
    {
        await using var cluster = new ScriptedCluster(hsm, states);
        var id = cluster.All[0].Hsms[0];
        var member = new JobMember(id, "a", IsHere: false, new("", id, ""));

        var observed = await new JobRecords(cluster.Layout, cluster.Folder.Cluster).ObserveAsync([member], TestContext.Current.CancellationToken);

        Assert.Equal(member with { Serves = false, IsOutsideEtcd = isOutside, IsNeededByEtcd = isNeeded }, Assert.Single(observed));
    }
}
