using Strongroom.Deployment.Disk.Machines;

namespace Strongroom.Manage.Tests.Deployment.Disk.Machines;

public sealed class SyncProbeTests : EmptyDeployment
{
    [Fact]
    public async Task Next_has_a_time_from_the_second_call_on_and_leaves_no_file()
    {
        Put("disk/.sync-probe", "of a killed process");
        var probe = new SyncProbe(At("disk"));

        Assert.Null(probe.CollectAndRestart());
        await Waiting.UntilAsync(() => !Has("disk/.sync-probe"));

        Assert.All([probe.CollectAndRestart(), probe.CollectAndRestart(), probe.CollectAndRestart()], took =>
            Assert.True(took >= TimeSpan.Zero && took < Waiting.Limit)
        );
    }

    [Fact]
    public async Task Next_has_no_time_after_a_failed_write()
    {
        var probe = new SyncProbe(At("missing"));
        Assert.Null(probe.CollectAndRestart());

        await Waiting.UntilAsync(() => probe.CollectAndRestart() is null);
    }
}
