using Strongroom.AdminCli.Tests.Clusters;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Terminal;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Tests.Hsms;

[Collection(typeof(AloneInProcess))]
public sealed class HsmCommandTests
{
    private const string Other = "cluster-zzzzzzzzzzz";

    [Fact]
    public async Task Create_passes_its_options_on_for_the_named_cluster()
    {
        await using var machine = new AnsweringMachine();
        machine.Add();
        var other = new DeployedCluster(Other, "FIPS", default);
        DeploymentFile.Change(machine.Layout, all => all with { Clusters = [other, .. all.Clusters] });
        new CeremonyRoots(machine.Layout.Ceremony).Create("Test", [], DateTimeOffset.UtcNow);
        const string Options = "--root-of-trust passphrase --fips-certificate 7";

        await ScriptedHsmProgram.RunAsync(machine, $"hsm create --cluster {AnsweringMachine.ClusterName} {Options}");

        Assert.EndsWith($" {Options} --zone b True", machine.Commands);
    }

    [Fact]
    public async Task Enroll_passes_on_the_etcd_the_root_of_trust_and_the_FIPS_module_of_the_machine()
    {
        await using var machine = new AnsweringMachine();
        new FipsFiles("/fips.so", "/cnf").SaveForMachine(machine.Layout);
        var (address, pem) = (HsmAddress.Choose(new HashSet<string>()), machine.PathOf("pem"));
        File.WriteAllText(pem, "");
        var etcd = $"--etcd-endpoints {address}:2379 --etcd-ca {pem} --etcd-cert {pem} --etcd-key {pem}";
        var options = $"--address {address} --root-of-trust passphrase --machine-fips-module";

        await ScriptedHsmProgram.RunAsync(machine, $"hsm enroll --cluster {Other} {etcd} {options}");

        Assert.Contains($" --store etcd://{address}:2379/{Other}?ca={pem}&", machine.Commands);
        Assert.Contains(" --root-of-trust passphrase --fips-module /fips.so --fips-config /cnf ", machine.Commands);
    }

    [Fact]
    public async Task List_gives_a_cause_only_for_an_hsm_that_does_not_serve()
    {
        await using var machine = new AnsweringMachine();
        var (active, failed) = (machine.Add(), machine.Add(state: HsmState.Failed));

        var printed = await Printed.RunAsync(machine.Layout.Root, "hsm list");

        Assert.EndsWith($"{active.Name} a 127.0.0.1 ACTIVE\n{failed.Name} a 127.0.0.1 DEGRADED\n{failed.Name}: the cause", printed.Text);
    }
}
