using Strongroom.Deployment.Machines.Clocks;

namespace Strongroom.Manage.Tests.Deployment.Machines;

public sealed class MachineClocksTests
{
    [Theory]
    [InlineData(new int[0], "", "", 0, 0)]
    [InlineData(new[] { 0 }, "", "", 0, 0)]
    [InlineData(new[] { 0, 1, -1 }, "", "", 0, 0)]
    [InlineData(new[] { 0, 300 }, "ab", "", 0, 300)]
    [InlineData(new[] { 0, 0, 300 }, "c", "c", 0, 0)]
    [InlineData(new[] { 0, -300, -300 }, "a", "a", -300, -300)]
    [InlineData(new[] { 0, 180, 180 }, "a", "a", 180, 180)]
    [InlineData(new[] { 0, 60, 120 }, "abc", "", 60, 60)]
    [InlineData(new[] { 0, 0, 0, 60, 60 }, "de", "de", 0, 0)]
    public void Most_clocks_decide(int[] minutes, string named, string unready, int earliest, int latest)
    {
        var clocks = new MachineClocks(minutes.Index().ToDictionary(one => $"{(char)('a' + one.Index)}", one => TimeSpan.FromMinutes(one.Item)));

        Assert.Equal(named, string.Concat(clocks.Offsets.Keys.Where(name => clocks.FaultOf(name) is not null)));
        Assert.Equal(unready, string.Concat(clocks.Offsets.Keys.Where(name => clocks.CertainFaultOf(name) is not null)));
        Assert.Equal(((double)earliest, (double)latest), (clocks.Earliest.TotalMinutes, clocks.Latest.TotalMinutes));
    }
}
