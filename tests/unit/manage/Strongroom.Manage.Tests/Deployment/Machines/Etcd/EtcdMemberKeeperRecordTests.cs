using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Deployment;
using Strongroom.Deployment.Machines.Etcd;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Manage.Tests.Deployment.Machines.Etcd.Pods;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Machines.Etcd;

public sealed class EtcdMemberKeeperRecordTests
{
    [Fact]
    public async Task Removed_machine_is_forgotten_even_when_the_own_record_cannot_be_updated()
    {
        await using var hsms = new ScriptedHsms();
        var address = HsmAddress.Choose(new HashSet<string>(), 2379);
        hsms.Folder.AddMember($"{address}");
        hsms.Folder.AddMemberData();
        hsms.Folder.ChangeMember(member => member with { IsRecovering = true });
        var hsm = hsms.Add();
        var list = hsms.Folder.List;
        using var identity = list.Files.LoadIdentity();
        await using var voter = new ScriptedVoter(address, identity) { Leader = 0 };
        await voter.StartAsync();

        // The record lacks the HSM. A suspended member takes no further step.
        var own = MachineFolder.Named('a') with { Address = $"{address}", Certificate = list.Files.ReadCertificate() };
        list.Change(_ => [own]);
        list.SaveAndTrust([own, MachineFolder.Named('b')]);
        list.Data.Suspend();
        hsm.Refuse(Function.WriteSharedRecord, 0x30, "the store is full");
        using var keeper = new EtcdMemberKeeper(hsms.Layout, NullLogger.Instance);

        await keeper.KeepAsync(TestContext.Current.CancellationToken);

        Assert.Empty(Assert.Single(list.Known).Hsms);
        Assert.Equal(own.Certificate, list.Files.ReadTrusted());
    }
}
