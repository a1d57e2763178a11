using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Hsms.Pool;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Servers.Endpoint;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Deployment.Setup.Apply;
using Strongroom.Manage.Tests.Deployment.Processes;

namespace Strongroom.Manage.Tests.Deployment.Setup.Apply;

public sealed class DeploymentPlanTests : IDisposable
{
    private readonly MachineFolder _machine = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _machine.Dispose();

    [Theory]
    [InlineData(0, null, null, "1 to 28 HSMs")]
    [InlineData(29, null, null, "1 to 28 HSMs")]
    [InlineData(1, "shares", null, "'shares' can't be chosen")]
    [InlineData(1, "file", "host", "'host' is not an IP address")]
    public async Task Impossible_cluster_is_refused_before_any_step(int count, string? root, string? address, string cause)
    {
        var hsm = new WantedHsm
        {
            Zone = "a",
            RootOfTrust = root,
            Address = address,
        };

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => ReadAsync(new() { Cluster = new() { Hsms = [.. Enumerable.Repeat(hsm, count)] } }));

        Assert.Contains(cause, refusal.Message);
    }

    [Fact]
    public async Task New_cluster_gets_further_hsms_only_after_it_is_claimed()
    {
        var plan = await ReadAsync(
            new()
            {
                Cluster = new() { Mode = "FIPS", Hsms = [new() { Zone = "c" }, new() { Zone = "b" }] },
            }
        );

        Assert.Equal(
            "make a development cluster, FIPS, with an HSM in zone c; add an HSM in zone b, once the cluster is active",
            string.Join("; ", plan.Select(step => step.Text))
        );
        await Assert.ThrowsAsync<RefusalException>(() => plan[1].RunAsync(Cancel));
    }

    // The cluster has two HSMs in zone a, at 127.0.0.1 and 127.0.0.2. Each word is a zone, with an optional address.
    [Theory]
    [InlineData("a a", "")]
    [InlineData("a a@127.0.0.1", "")]
    [InlineData("a a b", "add an HSM in zone b")]
    [InlineData("a@127.0.0.2", "destroy the keys of FIRST in zone a")]
    [InlineData("a a@127.0.0.3", "add an HSM in zone a at 127.0.0.3; destroy the keys of SECOND in zone a")]
    [InlineData("a b", "add an HSM in zone b; destroy the keys of SECOND in zone a")]
    public async Task Plan_keeps_matching_hsms_and_adds_before_it_destroys(string wanted, string expected)
    {
        var (first, second) = (_machine.AddHsm(), _machine.AddHsm(address: "127.0.0.2"));
        var hsms = wanted.Split(' ').Select(word => word.Split('@')).Select(parts => new WantedHsm { Zone = parts[0], Address = parts.ElementAtOrDefault(1) });

        var plan = await ReadAsync(new() { Cluster = new() { Hsms = [.. hsms] } });

        var steps = string.Join("; ", plan.Select(step => step.Text.Split(" and take")[0].Split(" to cluster-")[0]));
        Assert.Equal(expected.Replace("FIRST", first.Hsm).Replace("SECOND", second.Hsm), steps);
    }

    [Theory]
    [InlineData(null, false)]
    [InlineData("passphrase", false)]
    [InlineData("file", true)]
    public async Task Plan_says_when_a_new_hsm_gets_another_root_of_trust(string? root, bool isNamed)
    {
        _machine.AddHsm(root: "passphrase");

        var plan = await ReadAsync(new() { Cluster = new() { Hsms = [new() { Zone = "a" }, new() { Zone = "b", RootOfTrust = root }] } });

        Assert.Equal(isNamed, Assert.Single(plan).Text.Contains("other HSMs have passphrase", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(null, 2226, "xx-central-1", 0)]
    [InlineData("127.0.0.1", 2226, "xx-central-1", 0)]
    [InlineData("127.0.0.2", 2226, "xx-central-1", 1)]
    [InlineData(null, 2227, "xx-central-1", 1)]
    [InlineData(null, 2226, "xx-west-1", 1)]
    public async Task Endpoint_is_replaced_only_when_it_differs(string? address, int port, string region, int steps)
    {
        var files = new EndpointFiles(_machine.Layout);
        Directory.CreateDirectory(files.Folder);
        files.Write(new EndpointRecord(1, "127.0.0.1", 2226, "xx-central-1", PlainHttp: false));

        var plan = await ReadAsync(
            new()
            {
                Endpoint = new()
                {
                    Address = address,
                    Port = port,
                    Region = region,
                },
            }
        );

        Assert.Equal(steps, plan.Count);
    }

    [Theory]
    [InlineData("127.0.0.2", "b", 0)]
    [InlineData("127.0.0.2", "c", 1)]
    [InlineData("127.0.0.3", "b", 1)]
    public async Task Host_is_added_only_when_it_is_new_or_differs(string address, string zone, int steps)
    {
        var host = new WantedHost
        {
            Address = address,
            Zone = zone,
            Reach = ["unused"],
        };
        var known = new PoolHost("127.0.0.2", "b", ["unused"], host.Directory, host.EtcdCa, host.EtcdCert, host.EtcdKey);
        new PoolFile(_machine.Layout).Change(record => record with { Hosts = [known] });

        Assert.Equal(steps, (await ReadAsync(new() { Hosts = [host] })).Count);
    }

    [Fact]
    public async Task Prices_are_written_once()
    {
        var wanted = new WantedDeployment { Prices = new("EUR", 1, 2, 3) };

        await Assert.Single(await ReadAsync(wanted)).RunAsync(Cancel);

        Assert.Empty(await ReadAsync(wanted));
        Assert.Single(await ReadAsync(new() { Prices = new("EUR", 1, 2, 4) }));
    }

    // The HSM in zone b has not joined the cluster.
    [Theory]
    [InlineData("a", "delete BLANK in zone b, which never joined")]
    [InlineData("a b", "add an HSM in zone b to")]
    [InlineData("a c", "delete BLANK in zone b, which never joined; add an HSM in zone c to")]
    public void Blank_hsm_continues_to_join_only_when_the_file_describes_it(string zones, string expected)
    {
        _machine.AddHsm();
        var blank = _machine.AddHsm("b", "127.0.0.2").Hsm;
        var wanted = new WantedDeployment { Cluster = new() { Hsms = [.. zones.Split(' ').Select(zone => new WantedHsm { Zone = zone })] } };

        var plan = new DeploymentPlan(_machine.Layout, new RecordedHsmCommands(), _machine, new TestClock(), _machine.Layout.Root, []).Plan(wanted, [blank]);

        Assert.Equal(expected.Replace("BLANK", blank), string.Join("; ", plan.Select(step => step.Text.Split(" cluster-")[0])));
    }

    [Fact]
    public async Task Hsm_is_not_added_when_the_identity_cas_have_a_passphrase()
    {
        _machine.AddHsm();
        Directory.CreateDirectory(_machine.Layout.Ceremony);
        await File.WriteAllTextAsync(Path.Combine(_machine.Layout.Ceremony, "owner-root.key"), "BEGIN ENCRYPTED PRIVATE KEY", Cancel);
        var step = Assert.Single(await ReadAsync(new() { Cluster = new() { Hsms = [new() { Zone = "a" }, new() { Zone = "b" }] } }));

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => step.RunAsync(Cancel));

        Assert.Contains("have a passphrase", refusal.Message);
        Assert.Contains($"--cluster {MachineFolder.ClusterName} --zone b --ceremony", refusal.Remedy);
    }

    [Fact]
    public async Task Plan_prepares_everything_else_before_the_cluster()
    {
        var region = new WantedRegion { Store = ".", Key = "key" };
        var plan = await ReadAsync(
            new()
            {
                Endpoint = new()
                {
                    Address = "127.0.0.5",
                    Port = 1234,
                    Region = "xx-east-1",
                },
                Regions = new() { ["xx-west-1"] = region, ["xx-east-1"] = region },
                Hosts =
                [
                    new()
                    {
                        Address = "127.0.0.6",
                        Zone = "b",
                        Reach = ["true", "word"],
                    },
                ],
                Prices = new("EUR", 1, 2, 3),
                Cluster = new() { Hsms = [.. Enumerable.Repeat(new WantedHsm { Zone = "a" }, 28)] },
            }
        );

        string[] expected =
        [
            "serve AWS's clients at 127.0.0.5, port 1234, region xx-east-1",
            $"keep the backups of xx-east-1 in {_machine.Layout.Root}",
            $"keep the backups of xx-west-1 in {_machine.Layout.Root}",
            "make HSMs in zone b on 127.0.0.6, reached by true word",
            "take the prices, in EUR",
            "make a development cluster, NON_FIPS, with an HSM in zone a",
        ];
        Assert.Equal(expected, plan.Take(6).Select(step => step.Text));
        Assert.Equal(33, plan.Count);
        await plan[3].RunAsync(Cancel);
        Assert.Equal("127.0.0.6", Assert.Single(new PoolFile(_machine.Layout).Read().Hosts).Address);
    }

    [Fact]
    public async Task Repository_is_replaced_only_when_one_of_its_options_differs()
    {
        var same = new WantedRegion
        {
            Store = "s3://bucket",
            Key = "key",
            S3Endpoint = "https://s3.test",
            S3Region = "signed-for",
            S3Credentials = "credentials",
            S3KmsKey = "id",
        };
        new RegionFiles(_machine.Layout).Replace(
            "xx-west-1",
            new(1, same.Store)
            {
                S3Endpoint = same.S3Endpoint,
                S3Region = same.S3Region,
                Credentials = Path.Combine(_machine.Layout.Root, "credentials"),
                S3Encryption = "aws:kms",
                S3KmsKey = "id",
                IsMarked = true,
            },
            "00"
        );

        Assert.Empty(await ReadAsync(new() { Regions = new() { ["xx-west-1"] = same } }));
        Assert.Single(await ReadAsync(new() { Regions = new() { ["xx-west-1"] = same with { S3KmsKey = "other" } } }));
    }

    [Fact]
    public async Task Named_cluster_is_not_created() =>
        await Assert.ThrowsAsync<RefusalException>(() =>
            ReadAsync(
                new()
                {
                    Cluster = new() { Id = MachineFolder.ClusterName, Hsms = [new() { Zone = "a" }] },
                }
            )
        );

    [Fact]
    public async Task Replaced_endpoint_has_the_wanted_values_keeps_its_names_and_is_started()
    {
        await using var supervisor = new ScriptedSupervisor(_machine.Layout.SupervisorSocket);
        var former = new EndpointSetup(_machine.Layout, TimeProvider.System).CreateIfMissing(TestHsm.RandomLoopback(), names: "kms.test");
        var address = $"{TestHsm.RandomLoopback()}";
        var wanted = new WantedEndpoint
        {
            Address = address,
            Port = 4443,
            Region = "xx-west-1",
        };

        var step = Assert.Single(await ReadAsync(new() { Endpoint = wanted }));
        await step.RunAsync(Cancel);

        Assert.Equal($"serve AWS's clients no longer at {former.Url}, region {former.Region}, but at {address}, port 4443, region xx-west-1", step.Text);
        Assert.Equal(former with { Address = address, Port = 4443, Region = "xx-west-1" }, new EndpointFiles(_machine.Layout).Read());
        Assert.Contains(SupervisorVerb.Reload, supervisor.Verbs.ToArray());
    }

    [Fact]
    public async Task Repository_and_its_key_are_relative_to_the_folder_of_the_file()
    {
        var store = Directory.CreateDirectory(_machine.PathOf("file/backups")).FullName;
        var regions = new RegionFiles(_machine.Layout);
        var plan = new DeploymentPlan(_machine.Layout, new RecordedHsmCommands(), _machine, new TestClock(), _machine.PathOf("file"), []);
        var region = new WantedRegion { Store = "backups", Key = "region.key" };
        var wanted = new WantedDeployment { Regions = new() { [regions.HomeRegion] = region } };

        await Assert.Single(plan.Plan(wanted, [])).RunAsync(Cancel);

        var key = await File.ReadAllTextAsync(_machine.PathOf("file/region.key"), Cancel);
        Assert.Equal(Convert.FromHexString(key.Trim()), regions.ReadKey(regions.HomeRegion));
        Assert.Equal(store, regions.Read(regions.HomeRegion)?.Store);
        Assert.Empty(plan.Plan(wanted, []));
    }

    [Fact]
    public async Task Named_cluster_gets_a_step_for_each_hsm_and_uses_the_identity_cas_of_its_hsms()
    {
        var (first, second) = (_machine.AddHsm(), _machine.AddHsm());
        var roots = Directory.CreateDirectory(_machine.PathOf("roots")).FullName;
        await File.WriteAllTextAsync(Path.Combine(roots, "owner-root.key"), "BEGIN ENCRYPTED PRIVATE KEY", Cancel);
        DeploymentFile.Change(_machine.Layout, all =>
            all with
            {
                Clusters = [new("cluster-zzzzzzzzzzz", "FIPS", default), .. all.Clusters],
                Hsms = [first, second with { Ceremony = roots }],
            }
        );
        var cluster = new WantedCluster { Id = first.Cluster, Hsms = [new() { Zone = "b" }, new() { Zone = "c" }] };

        var plan = await ReadAsync(new() { Cluster = cluster });

        string[] expected =
        [
            $"add an HSM in zone b to {first.Cluster}",
            $"add an HSM in zone c to {first.Cluster}",
            $"destroy the keys of {first.Hsm} in zone a and take it out of {first.Cluster}",
            $"destroy the keys of {second.Hsm} in zone a and take it out of {first.Cluster}",
        ];
        Assert.Equal(expected, plan.Select(step => step.Text.Split(';')[0]));
        var refusal = await Assert.ThrowsAsync<RefusalException>(() => plan[1].RunAsync(Cancel));
        Assert.EndsWith($"--zone c --ceremony {roots} --as admin", refusal.Remedy, StringComparison.Ordinal);
    }

    private Task<IReadOnlyList<PlannedStep>> ReadAsync(WantedDeployment wanted) =>
        new DeploymentPlan(_machine.Layout, new RecordedHsmCommands(), _machine, TimeProvider.System, _machine.Layout.Root, []).ReadAsync(wanted, Cancel);
}
