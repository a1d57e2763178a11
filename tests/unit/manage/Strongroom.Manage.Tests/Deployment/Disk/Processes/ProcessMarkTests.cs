using Strongroom.Deployment.Disk.Processes;

namespace Strongroom.Manage.Tests.Deployment.Disk.Processes;

public sealed class ProcessMarkTests
{
    [Fact]
    public void Process_runs_only_with_the_same_id_and_start_in_the_same_boot()
    {
        var parts = ProcessMark.Current!.Split(' ');

        Assert.True(ProcessMark.IsRunning(ProcessMark.Current));
        Assert.False(ProcessMark.IsRunning($"{int.MaxValue} {parts[1]} {parts[2]}"));
        Assert.False(ProcessMark.IsRunning($"{parts[0]} 1{parts[1]} {parts[2]}"));
        Assert.False(ProcessMark.IsRunning($"{parts[0]} {parts[1]} other"));
        Assert.False(ProcessMark.IsRunning(null));
    }
}
