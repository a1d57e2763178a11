using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Etcd;
using Strongroom.Deployment.Machines.Forks;
using Strongroom.Deployment.Machines.Joining;
using Strongroom.Deployment.Machines.Moving;
using Strongroom.Deployment.Machines.MovingToEtcd;
using Strongroom.Deployment.Machines.Recovering;
using Strongroom.Deployment.Machines.Removing;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Tests.Procedures;

/// <summary>The procedures that change a cluster's machines, with their real steps and the real port between machines, on a <see cref="SimulatedEtcd"/>.</summary>
public sealed class MachineProceduresTests
{
    private static TimeProvider Time => TimeProvider.System;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    [Trait(TestSite.Procedure, "join")]
    [Trait(TestSite.Procedure, "machine set-address")]
    [Trait(TestSite.Procedure, "machine delete")]
    [Trait(TestSite.Procedure, "machine recover")]
    public Task Keys_survive_while_machines_join_move_leave_and_are_lost() => TestSite.RunAloneAsync(isInterrupted: true, ChangeMachinesAsync);

    [Fact]
    [SystemTest(Needs.Computing)]
    [Trait(TestSite.Procedure, "join")]
    [Trait(TestSite.Procedure, "machine set-address")]
    [Trait(TestSite.Procedure, "machine delete")]
    [Trait(TestSite.Procedure, "machine recover")]
    public Task Interrupted_changes_of_machines_leave_the_same_as_undisturbed_ones() => TestSite.CompareAsync(ChangeMachinesAsync);

    [Fact]
    [Trait(TestSite.Procedure, "store move")]
    [Trait(TestSite.Procedure, "machine set-address")]
    public Task Keys_survive_while_the_only_machine_moves_to_etcd_and_to_another_address() =>
        TestSite.CompareAsync(async site =>
        {
            var machine = await site.SetUpAsync();
            var ciphertext = await machine.EncryptAsync();
            var refusal = await Assert.ThrowsAsync<RefusalException>(() => MoveStoreAsync(site.Watch(machine)));
            Assert.StartsWith("Only this machine reaches", refusal.Message, StringComparison.Ordinal);

            // A test has only loopback addresses, which this check refuses.
            await site.RunAsync(machine, MoveStoreAsync, skipped: "check the store, the address and the ports");

            Assert.True(new ClusterStore(machine.Layout, machine.Cluster).IsEtcd);
            Assert.False(File.Exists(machine.Layout.Store(machine.Cluster.Id)));
            Assert.False(File.Exists(new KmsFiles(machine.Layout).Store));
            Assert.True(new KmsFiles(machine.Layout).Require().IsShared);
            await AssertMembersAsync(machine);
            await machine.AssertDecryptsAsync(ciphertext);

            await MoveAsync(site, machine);
            await AssertMembersAsync(machine);
            await machine.AssertDecryptsAsync(ciphertext);

            Task MoveStoreAsync(Interruptions progress) => new StoreMove(machine.Layout, null, "a", machine, progress, Time).RunAsync(Cancel);
        });

    // This is one story, because each procedure needs the machines of the one before it.
    private static async Task ChangeMachinesAsync(TestSite site)
    {
        var a = await site.SetUpAsync(first => site.Answers with { Machine = "a", Hsms = [$"{first.Address}"], Kms = $"{first.Address}" });
        var ciphertext = await a.EncryptAsync();

        var b = await JoinAsync(site, a, "b");
        var c = await JoinAsync(site, a, "c");
        await AssertMembersAsync(a, b, c);
        await c.AssertDecryptsAsync(ciphertext);

        await MoveAsync(site, c);
        await AssertMembersAsync(a, b, c);
        await c.AssertDecryptsAsync(ciphertext);

        await AssertReplacesKmsKeyAsync(a, () => RemoveAsync(site, a, c));
        await AssertMembersAsync(a, b);
        await b.AssertDecryptsAsync(ciphertext);

        await AssertReplacesKmsKeyAsync(a, () => RecoverAsync(site, a, b));
        await AssertMembersAsync(a);
        await a.AssertDecryptsAsync(ciphertext);
    }

    private static async Task<TestMachine> JoinAsync(TestSite site, TestMachine inviter, string name)
    {
        var machine = await site.StartMachineAsync(name);
        var line = await new Invitation(inviter.Layout, MachineList.Require(inviter.Layout), Time).CreateAsync(TimeSpan.FromHours(1), Cancel);
        var token = JoinToken.Parse(line.Split(' ')[^1]);
        await site.RunAsync(machine, progress =>
            site.Admins.RunApprovedAsync(inviter, () =>
                new MachineJoin(machine.Layout, inviter.Address, token, name, new(null, name, "", machine.Address), machine, progress, Time)
                {
                    Waits = false,
                }.RunAsync(Cancel)
            )
        );
        return machine;
    }

    private static async Task MoveAsync(TestSite site, TestMachine machine)
    {
        var address = HsmAddress.Choose(new HashSet<string>());
        await site.RunAsync(machine, progress => Waiting.UntilAsync(() => TryMoveAsync(progress)));

        Assert.Equal($"{address}", MachineList.Require(machine.Layout).Read().Single(one => one.Name == machine.Name).Address);
        Assert.Equal($"{address}", Assert.Single(machine.Hsms).Address);
        Assert.Equal($"{address}", new EndpointFiles(machine.Layout).Read()!.Address);

        // On a busy computer, another machine can miss the question whether it serves.
        async Task<bool> TryMoveAsync(Interruptions progress)
        {
            try
            {
                await site.Admins.RunApprovedAsync(machine, () => new MachineMove(machine.Layout, address, machine, progress).RunAsync(Cancel));
                return true;
            }
            catch (RefusalException refusal) when (refusal.Message.StartsWith("The address can change only while", StringComparison.Ordinal))
            {
                return false;
            }
        }
    }

    private static async Task RemoveAsync(TestSite site, TestMachine staying, TestMachine leaving)
    {
        var certificate = MachineList.Require(leaving.Layout).Files.ReadCertificate();
        await site.RunAsync(staying, async progress =>
        {
            // After a kill at the very end, nothing is left to remove.
            if (progress.Steps is not [.., (_, "take them off the list of machines")])
            {
                await site.Admins.RunApprovedAsync(staying, () =>
                    new MachineRemoval(staying.Layout, [leaving.Name], progress, Time) { Waits = false }.RunAsync(Cancel)
                );
            }

            await leaving.DisposeAsync();
        });

        Assert.DoesNotContain(certificate, MachineList.Require(staying.Layout).Files.ReadTrusted(), StringComparison.Ordinal);
    }

    private static async Task RecoverAsync(TestSite site, TestMachine survivor, TestMachine lost)
    {
        await lost.DisposeAsync();
        await site.RunAsync(survivor, progress =>
            new MachineRecovery(survivor.Layout, [lost.Name], survivor, () => TestAdmins.Credentials, progress, Time).RunAsync(Cancel)
        );

        Assert.Single(MachineList.Require(survivor.Layout).Files.ListData());

        // Lost machines that return can begin epochs of their own, which must stay below this one.
        var location = MachineList.Require(survivor.Layout).StoreLocationWith([]);
        var position = await StorePair.InEtcd(survivor.Layout, survivor.Cluster, location).ReadPositionAsync(Cancel);
        Assert.True(position.Epoch > 100, $"the recovered store has the epoch {position.Epoch}");
    }

    private static async Task AssertReplacesKmsKeyAsync(TestMachine machine, Func<Task> change)
    {
        var kms = new KmsMaintenance(machine.Layout, Time);
        var before = (await kms.ReadAsync(Cancel)).Rotation.Epoch;
        await change();
        Assert.True((await kms.ReadAsync(Cancel)).Rotation.Epoch > before, "the KMS has the same metadata key");
    }

    // The cluster's machines, HSMs, KMS servers and voters must be exactly those of these machines.
    private static async Task AssertMembersAsync(params TestMachine[] machines)
    {
        var names = machines.Select(machine => machine.Name);

        // The servers list the first machine of a new etcd.
        await Waiting.UntilAsync(() => MachineList.Require(machines[0].Layout).Known is not []);
        var listed = MachineList.Require(machines[0].Layout).Read();
        var view = await MemberView.ReadAsync(ProcessSettings.Etcd, listed, Cancel);
        await using var admin = await TestAdmins.LoginAsync(machines[0]);
        var hsms = (await admin.CallAsync<ListHsmsRequest, ListHsmsReply>(new(), Cancel)).Hsms;
        var servers = await admin.ListKmsServersAsync(Cancel);

        Assert.Empty(machines.SelectMany(machine => new Journal(machine.Layout).Read()));
        Assert.Equal(names, listed.Select(machine => machine.Name));
        Assert.Equal(listed.Select(machine => machine.PeerUrl).Order(), view.Listed.Select(member => member.PeerUrl).Order());
        Assert.Equal(machines.Length, view.Voters);
        Assert.Equal(machines.Select(machine => machine.Hsms[0].Hsm).Order(), hsms.Select(hsm => hsm.Hsm).Order());
        Assert.Equal(machines.Select(machine => new KmsFiles(machine.Layout).Require().Server).Order(), servers.Select(server => server.Name).Order());
    }
}
