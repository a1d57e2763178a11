using System.Net;
using System.Net.Sockets;
using Strongroom.Deployment;

namespace Strongroom.Manage.Tests.Deployment;

public sealed class HsmAddressTests
{
    private static readonly HashSet<string> NoOthers = [];

    [Fact]
    public void Local_address_is_accepted_unless_another_HSM_has_it()
    {
        var address = HsmAddress.Choose(NoOthers);
        HsmAddress.Check(address, NoOthers);

        Assert.Equal(
            Problem.AddressUnusable,
            Assert.Throws<RefusalException>(() => HsmAddress.Check(address, new HashSet<string> { address.ToString() })).Problem
        );
    }

    [Theory]
    [InlineData(HsmAddress.Port)]
    [InlineData(HsmAddress.MetricsPort)]
    public void An_address_is_refused_while_a_program_listens_on_one_of_its_ports(int port)
    {
        var address = HsmAddress.Choose(NoOthers);
        using var other = new TcpListener(address, port);
        other.Start();

        Assert.Contains($"port {port}", Assert.Throws<RefusalException>(() => HsmAddress.Check(address, NoOthers)).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("0.0.0.0")]
    [InlineData("::")]
    [InlineData("224.0.0.1")]
    [InlineData("255.255.255.255")]
    [InlineData("ff02::1")]
    [InlineData("203.0.113.1")] // of documentation, RFC 5737: no machine has it
    public void Address_of_another_machine_is_refused(string address) =>
        Assert.Equal(Problem.AddressUnusable, Assert.Throws<RefusalException>(() => HsmAddress.Check(IPAddress.Parse(address), NoOthers)).Problem);

    [Theory]
    [InlineData("0.0.0.0")]
    [InlineData("::")]
    [InlineData("224.0.0.0")]
    [InlineData("ff02::1")]
    public void Check_says_why_a_group_or_wildcard_address_is_refused(string address)
    {
        var refusal = Assert.Throws<RefusalException>(() => HsmAddress.Check(IPAddress.Parse(address), NoOthers));

        Assert.Equal($"{address} is not a unicast address.", refusal.Message);
    }

    [Theory]
    [InlineData("192.0.2.1", null, true)]
    [InlineData("192.0.2.1", "127.0.0.2", true)]
    [InlineData("192.0.2.1", "192.0.2.2", false)]
    [InlineData("127.0.0.1", "127.0.0.2", false)]
    [InlineData("127.0.0.1", null, false)]
    [InlineData(null, null, false)]
    public void RequireReachable_refuses_loopback_only_when_the_machine_is_on_a_network(string? machine, string? hsm, bool isRefused)
    {
        var cluster = new DeployedCluster("cluster-aaaaaaaaaaa", "FIPS", default) { Member = machine is null ? null : new("a", machine, "store") };

        var failure = Record.Exception(() => HsmAddress.RequireReachable(cluster, hsm is null ? null : IPAddress.Parse(hsm)));

        Assert.Equal(isRefused, failure is RefusalException { Problem: Problem.AddressUnusable });
        Assert.Equal(isRefused, failure is not null);
    }

    [Theory]
    [InlineData("223.255.255.254")]
    [InlineData("fd00::1")]
    public void Check_accepts_the_highest_unicast_ranges_as_unicast(string address)
    {
        var taken = new HashSet<string> { address };

        var refusal = Assert.Throws<RefusalException>(() => HsmAddress.Check(IPAddress.Parse(address), taken));

        Assert.Equal($"{address} is the address of another HSM.", refusal.Message);
    }

    [Fact]
    public void Choose_stays_in_its_range_of_loopback_addresses()
    {
        for (var i = 0; i < 2000; i++)
        {
            var address = HsmAddress.Choose(NoOthers, []);
            Assert.True(address.GetAddressBytes() is [127, >= 16 and <= 250, _, >= 1 and <= 254], $"{address}");
        }
    }

    [Fact]
    public void Choose_is_refused_when_all_addresses_are_taken()
    {
        var all = new HashSet<string>(EqualityComparer<string>.Create((_, _) => true, _ => 0)) { "any" };

        var refusal = Assert.Throws<RefusalException>(() => HsmAddress.Choose(all));

        Assert.Equal((Problem.PortsTaken, "2223"), (refusal.Problem, refusal.Subject));
        Assert.Contains("ports 2223 and 9223", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Choose_is_refused_when_a_program_has_one_of_the_ports_on_all_addresses()
    {
        using var other = new TcpListener(IPAddress.Any, 0);
        other.Start();
        var port = ((IPEndPoint)other.LocalEndpoint).Port;

        var refusal = Assert.Throws<RefusalException>(() => HsmAddress.Choose(NoOthers, 0, port));

        Assert.Equal(Problem.PortsTaken, refusal.Problem);
    }
}
