using System.Net;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.LoadBalancer;
using Strongroom.Deployment.Servers.Endpoint;

namespace Strongroom.Manage.Tests.Deployment.Machines;

/// <summary>The ports are written as numbers, so that the tests notice a wrong constant.</summary>
public sealed class BalancerConfigurationTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();
    private readonly EndpointFiles _files;
    private readonly BalancerConfiguration _configuration;

    public BalancerConfigurationTests()
    {
        var layout = new Layout(_folder.Path);
        _files = new(layout);
        _files.CreateFolder();
        _files.Write(new EndpointRecord(EndpointRecord.CurrentFormat, "127.0.0.1", 2226, "xx-central-1", PlainHttp: false));
        _configuration = new(layout, [At("a", "192.0.2.1"), At("b", "192.0.2.2"), At("c", "192.0.2.3")]);

        static Machine At(string name, string address) => new(name, name, address, "", "") { KmsServer = name };
    }

    [Fact]
    public void Haproxy_lists_only_services_that_are_on_and_machines_with_servers()
    {
        Machine[] machines = [new("a", "a", "192.0.2.1", "", ""), new("b", "b", "192.0.2.2", "", "") { KmsServer = "kms-b" }];

        var text = new BalancerConfiguration(new(_folder.Path), machines).OfHaproxy(IPAddress.Parse("192.0.2.9"));

        Assert.EndsWith(
            " inter 500ms fall 2 rise 1 on-marked-down shutdown-sessions\n\n"
                + "listen kms\n    bind 192.0.2.9:2226\n    option httpchk GET /healthz/kms\n    server b 192.0.2.2:2226\n",
            text,
            StringComparison.Ordinal
        );
    }

    // The lab checks the user of a running HAProxy.
    [Theory]
    [InlineData("presetenv USER root")]
    [InlineData("user nobody")]
    [InlineData("gid 65534")]
    public void Haproxy_gives_up_root_without_edits(string line) =>
        Assert.Contains(line, _configuration.OfHaproxy(null).Split('\n', StringSplitOptions.TrimEntries));

    [Theory]
    [InlineData("kms", 2226)]
    [InlineData("vault", 8200)]
    [InlineData("kmip", 5696)]
    public void Haproxy_sends_each_service_to_its_port_on_all_machines(string service, int port)
    {
        _files.Records.Change(all => all.With(ServiceSettings.Kind, new ServiceSettings(ServiceSettings.Vault, "a", 8200)));
        _files.Records.Change(all => all.With(ServiceSettings.Kind, new ServiceSettings(ServiceSettings.Kmip, "a", 5696)));
        var section = $"""
            listen {service}
                bind :{port}
                option httpchk GET /healthz/{service}
                server a 192.0.2.1:{port}
                server b 192.0.2.2:{port}
                server c 192.0.2.3:{port}
            """;

        var text = _configuration.OfHaproxy(null);

        Assert.Contains(section, text, StringComparison.Ordinal);
        Assert.Contains("default-server check port 9224 ", text, StringComparison.Ordinal);
    }

    [Fact]
    public void Prometheus_reads_the_hsm_and_the_servers_of_all_machines()
    {
        const string Expected = """
            scrape_configs:
              - job_name: strongroom
                static_configs:
                  - { targets: ["192.0.2.1:9223"], labels: { machine: "a" } }
                  - { targets: ["192.0.2.2:9223"], labels: { machine: "b" } }
                  - { targets: ["192.0.2.3:9223"], labels: { machine: "c" } }
              - job_name: strongroom-servers
                static_configs:
                  - { targets: ["192.0.2.1:9224"], labels: { machine: "a" } }
                  - { targets: ["192.0.2.2:9224"], labels: { machine: "b" } }
                  - { targets: ["192.0.2.3:9224"], labels: { machine: "c" } }

            """;

        Assert.Equal(Expected, _configuration.OfPrometheus());
    }

    public void Dispose() => _folder.Dispose();
}
