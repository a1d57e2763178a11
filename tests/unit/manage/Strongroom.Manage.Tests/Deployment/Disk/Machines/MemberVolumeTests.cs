using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Machines.Etcd.Pods;

namespace Strongroom.Manage.Tests.Deployment.Disk.Machines;

public sealed class MemberVolumeTests : EmptyDeployment
{
    [Theory]
    [InlineData(true, "new")]
    [InlineData(false, "existing")]
    public void State_is_started_only_with_a_log(bool isNew, string state)
    {
        var volume = new MemberVolume(At("data"), "name: one");
        volume.SetFounderMarker(true);
        volume.SetFounderMarker(isNew);
        volume.WriteConfiguration("peers", isNew);
        Assert.Equal(PrivateFile.OwnerOnlyDirectory, File.GetUnixFileMode(At("data")));
        Put("data/member/wal/0.tmp");
        Assert.Equal(isNew ? MemberPodState.Founder : MemberPodState.Empty, volume.ReadState());
        Assert.Equal($"name: one\ndata-dir: {At("data")}\ninitial-cluster: peers\ninitial-cluster-state: {state}\n", Text("data/member/etcd.yaml"));

        Put("data/member/wal/0.wal");

        Assert.Equal(MemberPodState.Started, volume.ReadState());
    }

    [Fact]
    public void Unreadable_volume_does_not_count_as_empty()
    {
        Directory.CreateDirectory(At("data/member"));
        File.CreateSymbolicLink(At("data/member/wal"), "wal");

        Assert.ThrowsAny<IOException>(() => new MemberVolume(At("data"), "").ReadState());
    }
}
