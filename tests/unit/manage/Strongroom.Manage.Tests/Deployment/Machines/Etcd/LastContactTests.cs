using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Etcd;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Manage.Tests.Deployment.Servers;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Machines.Etcd;

public sealed class LastContactTests
{
    [Theory]
    [InlineData(3, 340, 20UL, false)]
    [InlineData(3, 340, null, false)]
    [InlineData(3, 341, 20UL, true)]
    [InlineData(3, 339, 21UL, true)]
    [InlineData(4, 1, 1UL, true)]
    [InlineData(2, 900, 900UL, false)]
    public void Backup_is_newer_when_it_has_a_later_commit_of_either_store(ulong epoch, ulong sequence, ulong? ofKms, bool isNewer) =>
        Assert.Equal(isNewer, LastContact.IsNewer(new(epoch, sequence, ofKms), new(3, 340, 20)));

    [Fact]
    public void Backup_with_a_KMS_is_newer_when_this_machine_has_seen_no_commit_of_the_KMS() => Assert.True(LastContact.IsNewer(new(3, 340, 1), new(3, 340)));

    [Fact]
    public async Task Earlier_position_stays_while_the_HSM_or_the_KMS_does_not_serve()
    {
        await using var machine = new ScriptedMachine();
        var layout = machine.Layout;
        var cluster = new DeployedCluster(TestHsm.Cluster, "FIPS", default) { Member = new("a", "127.0.0.1", "store") };
        var deployed = new HsmRecord(TestHsm.Hsm, TestHsm.Cluster, "127.0.0.1", "file", "a");
        var list = new MachineList(layout, cluster);
        Directory.CreateDirectory(list.Files.Folder);
        Directory.CreateDirectory(layout.Hsm(deployed.Id));
        DeploymentFile.Change(layout, all => all with { Clusters = [cluster], Hsms = [deployed] });
        await using var hsm = new ScriptedHsmSocket(deployed, machine["hsm.sock"], layout.ControlSocket(deployed.Id));
        var contact = new LastContact(layout, list);
        var reached = new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

        await ExpectAsync(new(3, 340, 20), answered: new(3, 340, 20), time: null);
        Assert.Null(contact.Time);

        await ExpectAsync(new(4, 1, 20), answered: new(4, 1), time: reached);
        await ExpectAsync(new(4, 1, 21), answered: new(0, 0, 21), time: null);
        Assert.Equal<DateTimeOffset?>(reached, contact.Time);

        hsm.Stop();
        await ExpectAsync(new(4, 1, 22), answered: new(5, 5, 22), time: reached.AddDays(1));
        Assert.Equal<DateTimeOffset?>(reached.AddDays(1), contact.Time);

        // A contact gives up on a late answer, so it is repeated.
        async Task ExpectAsync(BackupPosition expected, BackupPosition answered, DateTimeOffset? time)
        {
            machine.AnswerKms = _ => ScriptedMachine.Healthy with { Sequence = answered.KmsSequence };
            hsm.On<DescribeHsmRequest, DescribeHsmReply>(_ =>
                new(hsm.Name, TestHsm.Cluster, (ulong)HsmState.Active, "", "file", "", answered.Epoch, answered.Sequence, 0, [])
            );
            var noted = await Waiting.ForAsync<BackupPosition>(
                async () =>
                {
                    await contact.RecordAsync(time, TestContext.Current.CancellationToken);
                    return contact.Position;
                },
                seen => seen.Epoch == expected.Epoch && (answered.KmsSequence is null || seen.KmsSequence == answered.KmsSequence)
            );
            Assert.Equal(expected, noted);
        }
    }
}
