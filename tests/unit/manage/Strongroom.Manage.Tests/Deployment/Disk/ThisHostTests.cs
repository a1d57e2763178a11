using System.Globalization;
using Strongroom.Deployment.Disk;

namespace Strongroom.Manage.Tests.Deployment.Disk;

public sealed class ThisHostTests : EmptyDeployment
{
    [Fact]
    public void HasProgram_searches_each_folder()
    {
        var program = Put("second/tool");

        Assert.True(ThisHost.HasProgram("tool", $"{At("first")}::{At("second")}"));
        Assert.False(ThisHost.HasProgram("tool", At("first")));
        Assert.False(ThisHost.HasProgram(program, ":"));
    }

    [Fact]
    public void MeasureDisk_works_before_the_folder_exists() => Assert.True(ThisHost.MeasureDisk(new(At("not/yet"))).FreeBytes > 0);

    [Fact]
    public void Facts_are_those_of_the_kernel()
    {
        var before = ReadUptime();

        Assert.InRange(ThisHost.ReadUptimeSeconds(), before, ReadUptime());
        Assert.Equal(File.ReadAllText("/proc/sys/kernel/random/boot_id"), ThisHost.ReadBootId() + "\n");
        Assert.Contains(ThisHost.ReadLimits(), line => line.StartsWith("Max open files", StringComparison.Ordinal));

        static double ReadUptime() => double.Parse(File.ReadAllText("/proc/uptime").Split(' ')[0], CultureInfo.InvariantCulture);
    }
}
