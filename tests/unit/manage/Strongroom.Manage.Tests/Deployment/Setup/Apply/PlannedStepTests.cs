using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Hsms.Pool;
using Strongroom.Deployment.Setup.Apply;
using Strongroom.Manage.Tests.Deployment.Backups;
using Strongroom.Manage.Tests.Deployment.Clusters;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Setup.Apply;

/// <summary>The values of the file reach the steps that use them.</summary>
public sealed class PlannedStepTests : IDisposable
{
    private readonly MachineFolder _machine = new();
    private readonly RecordedHsmCommands _commands = new() { Succeeds = false };

    private static TimeProvider Time => TimeProvider.System;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private DeploymentPlan Plan => new(_machine.Layout, _commands, _machine, Time, _machine.Layout.Root, []);

    public void Dispose() => _machine.Dispose();

    [Fact]
    public async Task New_hsm_gets_its_zone_its_address_and_its_root_of_trust()
    {
        _machine.AddHsm();
        var address = $"{HsmAddress.Choose(new HashSet<string>())}";
        var hsm = new WantedHsm
        {
            Zone = "c",
            Address = address,
            RootOfTrust = "passphrase",
        };
        var step = Assert.Single(Plan.Plan(new() { Cluster = new() { Hsms = [new() { Zone = "a" }, hsm] } }, []));

        await Assert.ThrowsAsync<RefusalException>(() => step.RunAsync(Cancel));

        var line = Assert.Single(_commands.Calls).Line;
        Assert.Contains($" --address {address} ", line);
        Assert.EndsWith(" --root-of-trust passphrase --zone c", line);
    }

    [Fact]
    public async Task New_cluster_has_the_wanted_mode()
    {
        // Only the HSMs of a cluster in FIPS mode get the machine's module.
        new FipsFiles("/fips.so", "/cnf").SaveForMachine(_machine.Layout);
        var cluster = new WantedCluster { Mode = "FIPS", Hsms = [new() { Zone = "c" }] };
        var step = Assert.Single(Plan.Plan(new() { Cluster = cluster }, []));

        await Assert.ThrowsAsync<RefusalException>(() => step.RunAsync(Cancel));

        Assert.EndsWith(" --fips-module /fips.so --fips-config /cnf --zone c", Assert.Single(_commands.Calls).Line);
    }

    [Fact]
    public async Task Blank_hsm_that_the_file_does_not_describe_is_deleted()
    {
        var (kept, blank) = (_machine.AddHsm(), _machine.AddHsm("b", "127.0.0.2"));
        var wanted = new WantedDeployment { Cluster = new() { Hsms = [new() { Zone = "a" }] } };

        await Assert.Single(Plan.Plan(wanted, [blank.Hsm])).RunAsync(Cancel);

        Assert.Equal(kept, Assert.Single(DeploymentFile.Read(_machine.Layout).Hsms));
        Assert.False(Directory.Exists(_machine.Layout.Hsm(blank.Id)));
    }

    [Fact]
    public async Task Plan_asks_the_hsms_which_are_blank_and_names_the_command_for_a_sealed_one()
    {
        await using var hsms = new SupervisedHsms();
        hsms.Add(root: "passphrase");
        var added = hsms.Add(HsmState.Blank, "passphrase");
        File.Delete(Path.Combine(hsms.Layout.Hsm(added.Deployed.Id), "cluster.sealed"));
        var plan = new DeploymentPlan(hsms.Layout, _commands, hsms.Folder, hsms.Time, hsms.Layout.Root, []);
        var wanted = new WantedDeployment { Cluster = new() { Hsms = [new() { Zone = "a" }, new() { Zone = "a" }] } };

        var step = Assert.Single(await plan.ReadAsync(wanted, Cancel));
        added.Enter(HsmState.Sealed);
        var refusal = await Assert.ThrowsAsync<RefusalException>(() => step.RunAsync(Cancel));

        Assert.Equal($"add an HSM in zone a to {added.Deployed.Cluster}", step.Text);
        Assert.EndsWith($" hsm create --dir {hsms.Layout.Root} --cluster {added.Deployed.Cluster}", refusal.Remedy);
    }

    [Fact]
    public async Task Changed_host_replaces_its_earlier_entry()
    {
        var host = new WantedHost
        {
            Address = "127.0.0.2",
            Zone = "b",
            Reach = ["true"],
        };
        await Assert.Single(Plan.Plan(new() { Hosts = [host] }, [])).RunAsync(Cancel);

        await Assert.Single(Plan.Plan(new() { Hosts = [host with { Directory = "/other" }] }, [])).RunAsync(Cancel);

        Assert.Equal("/other", Assert.Single(new PoolHosts(_machine.Layout, Time).Read().Hosts).Directory);
    }

    [Fact]
    public void Repository_has_the_encryption_and_the_CA_beside_the_file()
    {
        var authority = ScriptedServingHsm.Authority.Trim() + "\n";
        File.WriteAllText(Path.Combine(_machine.Layout.Root, "ca.crt"), authority);
        var region = new WantedRegion
        {
            Store = "s3://bucket",
            Key = "key",
            S3Endpoint = "https://s3.test",
            S3Credentials = "/credentials",
            S3Ca = "ca.crt",
            S3Encryption = "AES256",
        };
        new RegionFiles(_machine.Layout).Replace(
            "xx-west-1",
            new(1, region.Store)
            {
                S3Endpoint = region.S3Endpoint,
                S3Region = region.S3Region,
                Credentials = region.S3Credentials,
                S3Authorities = authority,
                S3Encryption = "AES256",
            },
            "00"
        );

        Assert.Empty(Plan.Plan(new() { Regions = new() { ["xx-west-1"] = region } }, []));
    }
}
