using System.Net;
using Strongroom.Aws.Records;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.LoadBalancer;
using Strongroom.Deployment.Servers.Endpoint;
using Strongroom.Manage.Tests.Deployment.Hsms;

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

        var text = new BalancerConfiguration(new(_folder.Path), machines).FormatForHaproxy(IPAddress.Parse("192.0.2.9"));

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
        Assert.Contains(line, _configuration.FormatForHaproxy(null).Split('\n', StringSplitOptions.TrimEntries));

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

        var text = _configuration.FormatForHaproxy(null);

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

        Assert.Equal(Expected, _configuration.FormatForPrometheus());
    }

    [Fact]
    public void Haproxy_sends_the_address_of_each_client_when_proxies_are_listed()
    {
        _files.Records.Change(all => Setting.Write(all, Setting.Proxies, "192.0.2.9"));

        Assert.Contains("shutdown-sessions send-proxy-v2\n", _configuration.FormatForHaproxy(null), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Configuration_waits_for_the_own_server_and_has_no_machine_that_joins_or_leaves()
    {
        var cancel = TestContext.Current.CancellationToken;
        await using var hsms = new ScriptedHsms();
        hsms.Folder.AddMember();
        hsms.Add();
        ReportingKms.WriteRecord(hsms.Layout, MachineFolder.ClusterName);
        Store('a', MachineStage.Member, server: null);
        Store('b', MachineStage.Joining, "kms-b");
        Store('c', MachineStage.Leaving, "kms-c");
        Store('d', MachineStage.Member, "kms-d");

        var reading = new PrometheusTargets(hsms.Layout).ReadAsync(cancel);
        Assert.False(reading.IsCompleted);
        Store('a', MachineStage.Member, "kms-a");

        var text = await reading;
        var named = "abcd".Where(name => text.Contains($"machine: \"{name}\"", StringComparison.Ordinal));
        Assert.Equal("ad", string.Concat(named));

        void Store(char name, MachineStage stage, string? server)
        {
            var machine = MachineFolder.Named(name) with { Stage = stage, KmsServer = server };
            hsms.Store(hsms.Stored.With(Machine.Kind, machine));
        }
    }

    [Fact]
    public async Task Configuration_does_not_wait_for_the_kms_of_another_cluster()
    {
        await using var hsms = new ScriptedHsms();
        hsms.Folder.AddMember();
        hsms.Add();
        ReportingKms.WriteRecord(hsms.Layout, "cluster-zzzzzzzzzzz");
        hsms.Store(hsms.Stored.With(Machine.Kind, MachineFolder.Named('a')));

        var configuration = await BalancerConfiguration.ReadAsync(hsms.Layout, TestContext.Current.CancellationToken);

        Assert.Contains("machine: \"a\"", configuration.FormatForPrometheus(), StringComparison.Ordinal);
        Assert.Throws<RefusalException>(() => configuration.FormatForHaproxy(null));
    }

    [Theory]
    [InlineData("mode tcp")]
    [InlineData("hard-stop-after 5s")]
    [InlineData("timeout connect 1s")]
    [InlineData("timeout check 3s")]
    [InlineData("timeout client 1h")]
    [InlineData("timeout server 1h")]
    [InlineData("retries 2")]
    [InlineData("option redispatch 1")]
    public void Haproxy_passes_tls_on_and_leaves_only_lost_machines(string line) =>
        Assert.Contains(line, _configuration.FormatForHaproxy(null).Split('\n', StringSplitOptions.TrimEntries));

    public void Dispose() => _folder.Dispose();
}
