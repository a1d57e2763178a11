using Strongroom.Deployment;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Machines.LoadBalancer;
using Strongroom.Deployment.Servers.Endpoint;
using Strongroom.Deployment.Servers.XksServing;
using Strongroom.Files;
using Strongroom.Xks;

namespace Strongroom.Manage.Tests.Deployment.Machines;

/// <summary>Deployments with SQLite or with the operator's etcd.</summary>
public sealed class PrometheusTargetsTests : IDisposable
{
    private readonly MachineFolder _machine = new();

    [Fact]
    public async Task Targets_are_all_known_hsms_and_the_servers_of_this_machine()
    {
        const string Expected = """
            # Add the servers of the other machines to the job strongroom-servers.
            scrape_configs:
              - job_name: strongroom
                static_configs:
                  - { targets: ["192.0.2.1:9223"] }
                  - { targets: ["[2001:db8::2]:9223"] }
              - job_name: strongroom-servers
                static_configs:
                  - { targets: ["192.0.2.1:9224"] }

            """;
        var hsm = _machine.AddHsm(address: "192.0.2.1");
        HsmPlace[] places = [new(hsm.Hsm, hsm.Address, 2223, "a"), new("hsm-zzzzzzzzzzz", "2001:db8::2", 2223, "b")];
        HsmPlace.Keep(_machine.Layout.Hsm(hsm.Id), places);

        Assert.Equal(Expected, await ReadAsync());
    }

    [Theory]
    [InlineData("192.0.2.9", "192.0.2.9")]
    [InlineData("0.0.0.0", "192.0.2.1")]
    [InlineData("::", "192.0.2.1")]
    public async Task Servers_are_at_the_address_of_the_endpoint(string endpoint, string target)
    {
        _machine.AddHsm(address: "192.0.2.1");
        var files = new EndpointFiles(_machine.Layout);
        files.CreateFolder();
        files.Write(new EndpointRecord(EndpointRecord.CurrentFormat, endpoint, 2226, "xx-central-1", PlainHttp: false));
        var proxy = new XksRecord(XksRecord.CurrentFormat, "c", "192.0.2.8:443", "c", "k", "u", "p");
        XksSetup.FileOf(_machine.Layout).Change(_ => proxy);

        var text = await ReadAsync();

        Assert.StartsWith("scrape_configs:", text, StringComparison.Ordinal);
        Assert.Contains($"\"{target}:9224\"", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Folder_without_a_cluster_is_refused()
    {
        var refusal = await Assert.ThrowsAsync<RefusalException>(ReadAsync);

        Assert.Equal(Problem.NoCluster, refusal.Problem);
    }

    [Fact]
    public async Task Servers_without_an_endpoint_are_at_the_address_of_the_xks_proxy()
    {
        _machine.AddHsm(address: "192.0.2.1");
        var proxy = new XksRecord(XksRecord.CurrentFormat, "c", "192.0.2.8:443", "c", "k", "u", "p");
        XksSetup.FileOf(_machine.Layout).Change(_ => proxy);

        Assert.Contains("\"192.0.2.8:9224\"", await ReadAsync(), StringComparison.Ordinal);
    }

    public void Dispose() => _machine.Dispose();

    private Task<string> ReadAsync() => new PrometheusTargets(_machine.Layout).ReadAsync(TestContext.Current.CancellationToken);
}
