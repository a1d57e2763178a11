using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Processes;

namespace Strongroom.Manage.Tests.Deployment.Disk;

public sealed class PidFileTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();

    private Layout Layout => new(_folder.Path);

    [Fact]
    [SystemTest(Needs.RealTime)]
    public void Only_one_supervisor_can_lock_a_directory()
    {
        using var first = PidFile.TryTake(Layout, TimeProvider.System);

        Assert.NotNull(first);
        Assert.Null(PidFile.TryTake(Layout, TimeProvider.System));
        Assert.Equal(Environment.ProcessId, PidFile.Holder(Layout));
    }

    [Fact]
    public void A_pid_file_without_its_lock_is_stale()
    {
        PidFile.TryTake(Layout, TimeProvider.System)!.Dispose();
        File.WriteAllText(Layout.PidFile, "1\n");

        Assert.Null(PidFile.Holder(Layout));
        using var next = PidFile.TryTake(Layout, TimeProvider.System);
        Assert.NotNull(next);
        Assert.Equal(Environment.ProcessId, PidFile.Holder(Layout));
    }

    [Fact]
    public void Removing_and_recreating_the_directory_ends_the_supervisors_lock()
    {
        using var held = PidFile.TryTake(Layout, TimeProvider.System);
        Assert.True(held!.IsInPlace());

        Directory.Delete(_folder.Path, recursive: true);
        Directory.CreateDirectory(_folder.Path);

        Assert.False(held.IsInPlace());
    }

    public void Dispose() => _folder.Dispose();
}
