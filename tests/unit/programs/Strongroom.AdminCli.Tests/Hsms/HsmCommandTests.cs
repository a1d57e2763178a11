using Strongroom.AdminCli.Tests.Clusters;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Stories;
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

    [Fact]
    public async Task SetAddress_shows_the_status_and_fails_when_the_hsm_is_not_back()
    {
        await using var machine = new AnsweringMachine();
        var hsm = machine.Add();
        hsm.On<RestartRequest, RestartReply>(request =>
        {
            if (!request.CheckOnly)
            {
                hsm.Enter(HsmState.Failed);
                File.SetLastWriteTimeUtc(hsm.SocketFile, DateTime.UtcNow.AddHours(1));
            }

            return new("");
        });
        var address = HsmAddress.Choose(new HashSet<string>());

        var printed = await ScriptedHsmProgram.RunAsync(machine, $"hsm set-address --address {address}");

        Assert.Equal(1, printed.Code);
        Assert.Contains($"{hsm.Name} {AnsweringMachine.ClusterName} failed", printed.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Delete_uses_the_named_one_of_several_clusters()
    {
        await using var machine = new AnsweringMachine();
        machine.Add();
        var other = new DeployedCluster(Other, "FIPS", default);
        DeploymentFile.Change(machine.Layout, all => all with { Clusters = [other, .. all.Clusters] });
        var password = machine.PathOf("password");
        await File.WriteAllTextAsync(password, "password1\n", TestContext.Current.CancellationToken);
        var options = $"--cluster {AnsweringMachine.ClusterName} --as-password-file {password} --receipt lost.receipt";

        var printed = await Printed.RunAsync(machine.Layout.Root, $"hsm delete hsm-zzzzzzzzzzz {options}");

        // The receipt is read only after the cluster was found.
        Assert.Contains("lost.receipt", printed.Errors, StringComparison.Ordinal);
        Assert.DoesNotContain("several clusters", printed.Errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("hsm join missing --sha256 00")]
    [InlineData("hsm leave hsm-zzzzzzzzzzz")]
    public async Task Command_waits_while_another_one_changes_the_hsms(string line)
    {
        using var folder = new IdleFolder();
        DeploymentFile.Change(folder.Layout, all => all with { Clusters = [new(Other, "FIPS", default)] });
        var cancel = TestContext.Current.CancellationToken;
        var output = new CommandOutput();
        Task run;

        using (await ChangeLock.TakeAsync(folder.Layout, TimeProvider.System, cancel))
        {
            run = output.CollectAsync(() => CommandRun.RunAsync(RealCommands.Root, line.Split(' '), cancel));
            await Waiting.UntilAsync(() => run.IsCompleted || output.Errors is not "");
        }

        await run;
        Assert.StartsWith("Another command is changing the HSMs", output.Errors, StringComparison.Ordinal);
    }
}
