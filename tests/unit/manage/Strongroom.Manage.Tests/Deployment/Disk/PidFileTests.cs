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
        Assert.Equal(Environment.ProcessId, PidFile.FindSupervisorPid(Layout));
    }

    [Fact]
    public void A_pid_file_without_its_lock_is_stale()
    {
        PidFile.TryTake(Layout, TimeProvider.System)!.Dispose();
        File.WriteAllText(Layout.PidFile, "1\n");

        Assert.Null(PidFile.FindSupervisorPid(Layout));
        using var next = PidFile.TryTake(Layout, TimeProvider.System);
        Assert.NotNull(next);
        Assert.Equal(Environment.ProcessId, PidFile.FindSupervisorPid(Layout));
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

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Second_supervisor_waits_longer_when_the_first_does_not_listen(bool isServed)
    {
        using var first = PidFile.TryTake(Layout, TimeProvider.System);
        var clock = new TestClock { AutoAdvanceAmount = TimeSpan.FromSeconds(1) };
        var questions = 0;

        using var second = PidFile.TryTake(Layout, clock, () => ++questions > 0 && isServed);

        Assert.Null(second);
        Assert.Equal(isServed, questions == 1);
        Assert.Equal(Environment.ProcessId, PidFile.FindSupervisorPid(Layout));
    }

    [Fact]
    public void Second_supervisor_gets_the_lock_when_the_first_ends_meanwhile()
    {
        var first = PidFile.TryTake(Layout, TimeProvider.System)!;

        using var second = PidFile.TryTake(Layout, new TestClock { AutoAdvanceAmount = TimeSpan.FromSeconds(1) }, EndFirst);

        Assert.True(second!.IsInPlace());

        bool EndFirst()
        {
            first.Dispose();
            Assert.False(File.Exists(Layout.PidFile));
            return false;
        }
    }

    [Fact]
    public void Process_that_only_asks_creates_no_lock_and_is_not_taken_for_a_supervisor()
    {
        Assert.Null(PidFile.FindSupervisorPid(Layout));
        Assert.Empty(Directory.GetFiles(_folder.Path));
        File.WriteAllText(Layout.PidFile, "1\n");
        File.WriteAllText(_folder["supervisor.lock"], "");

        using var asking = File.OpenRead(_folder["supervisor.lock"]);

        Assert.Null(PidFile.FindSupervisorPid(Layout));
    }

    [Fact]
    public void Holder_is_unknown_while_the_pid_file_is_missing_or_damaged()
    {
        using var held = PidFile.TryTake(Layout, TimeProvider.System);
        Assert.Equal(PrivateFile.Everyone, File.GetUnixFileMode(Layout.PidFile));

        File.WriteAllText(Layout.PidFile, "-1\n");
        Assert.Null(PidFile.FindSupervisorPid(Layout));

        File.Delete(Layout.PidFile);
        Assert.Null(PidFile.FindSupervisorPid(Layout));
    }

    [Fact]
    public void Ending_supervisor_keeps_the_pid_file_of_another_one()
    {
        var other = Environment.ProcessId + 1;
        using (var held = PidFile.TryTake(Layout, TimeProvider.System))
        {
            File.WriteAllText(Layout.PidFile, $"{other}\n");
            Assert.False(held!.IsInPlace());
        }

        Assert.True(File.Exists(Layout.PidFile));
    }

    [Fact]
    public void Second_supervisor_tries_for_a_second_although_the_first_listens()
    {
        using var first = PidFile.TryTake(Layout, TimeProvider.System);
        var clock = new TestClock { AutoAdvanceAmount = TimeSpan.FromMilliseconds(250) };

        using var second = PidFile.TryTake(Layout, clock, () => true);

        Assert.Null(second);
        Assert.InRange((clock.Now - clock.Start).TotalSeconds, 1.25, 3);
    }

    public void Dispose() => _folder.Dispose();
}
