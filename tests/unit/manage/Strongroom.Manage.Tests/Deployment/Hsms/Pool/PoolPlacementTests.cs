using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Hsms.Pool;

namespace Strongroom.Manage.Tests.Deployment.Hsms.Pool;

public sealed class PoolPlacementTests : IDisposable
{
    private readonly MachineFolder _machine = new();

    public PoolPlacementTests() =>
        new PoolFile(_machine.Layout).Change(record =>
            record with
            {
                Hosts = [Host("first", "b"), Host("second", "b"), Host("third", "c")],
                Hsms = [new("hsm-1", "one", "first"), new("hsm-2", "one", "third")],
            }
        );

    private PoolHosts Hosts => new(_machine.Layout, new TestClock());

    public void Dispose() => _machine.Dispose();

    [Theory]
    [InlineData("hsm-1", "one", "b", "first")]
    [InlineData("hsm-2", "one", "b", "third")]
    [InlineData("hsm-new", "one", "b", "second")]
    [InlineData("hsm-new", "two", "b", "first")]
    [InlineData("hsm-new", "one", "c", null)]
    [InlineData("hsm-new", "two", "a", null)]
    public void Choose_gives_each_machine_of_the_zone_one_hsm_of_a_cluster(string hsm, string cluster, string zone, string? expected) =>
        Assert.Equal(expected, Hosts.Choose(hsm, cluster, zone)?.Address);

    [Theory]
    [InlineData("second", null, "first third")]
    [InlineData("first", "first has hsm-1 of one: delete that HSM first.", "first second third")]
    [InlineData("fourth", "There is no machine fourth in the pool.", "first second third")]
    public void Remove_takes_out_only_a_known_machine_without_hsms(string address, string? refusal, string left)
    {
        Assert.Equal(refusal, Record.Exception(() => Hosts.Remove(address))?.Message);
        Assert.Equal(left, string.Join(' ', Hosts.Read().Hosts.Select(host => host.Address)));
    }

    [Fact]
    public void Hosts_are_the_same_when_all_values_and_words_are()
    {
        Assert.True(Host("first", "b").IsSame(Host("first", "b")));
        Assert.False(Host("first", "b").IsSame(Host("first", "c")));
        Assert.False(Host("first", "b").IsSame(Host("first", "b") with { Reach = ["other"] }));
    }

    private static PoolHost Host(string address, string zone) => new(address, zone, ["unused"], "/srv", "", "", "");
}
