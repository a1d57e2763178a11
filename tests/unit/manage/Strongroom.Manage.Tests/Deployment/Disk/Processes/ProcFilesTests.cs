using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Processes;

namespace Strongroom.Manage.Tests.Deployment.Disk.Processes;

public sealed class ProcFilesTests
{
    [Fact]
    public void Running_process_has_a_program_and_a_start()
    {
        var own = Environment.ProcessId;

        Assert.Contains(own, ProcFiles.ListProcesses());
        Assert.Equal(Environment.ProcessPath, ProcFiles.FindProgram(own));
        Assert.Equal(File.ReadAllText("/proc/self/cmdline"), ProcFiles.ReadCommandLine(own));
        Assert.Equal(File.ReadAllText("/proc/self/stat").Split(')')[^1].Split(' ')[20], ProcFiles.ReadStart(own));
        Assert.False(ProcFiles.IsProgramGone(own));
        Assert.Equal(File.ReadAllLines("/proc/self/cgroup"), ProcFiles.ReadOwnControlGroups());
        Assert.Equal(ProcFiles.ReadOwnControlGroups(), ProcFiles.ReadControlGroups(own).SkipLast(1));

        // Only the number is compared, so that a failure prints no secrets.
        var variables = (IfPresent.ReadTextIfReadable("/proc/self/environ") ?? "").Count(letter => letter == '\0');
        Assert.Equal(variables, ProcFiles.ReadEnvironment(own).Length - 1);
    }

    [Fact]
    public void Ended_process_is_no_error()
    {
        Assert.Null(ProcFiles.ReadStart(int.MaxValue));
        Assert.Equal("", ProcFiles.ReadCommandLine(int.MaxValue));
        Assert.False(ProcFiles.WaitsForDisk(int.MaxValue) || ProcFiles.IsProgramGone(int.MaxValue));
    }
}
