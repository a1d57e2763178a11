using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Machines.Forks;
using Strongroom.Kms.Records;
using Strongroom.Store.Anchors;
using Strongroom.Store.Heads;

namespace Strongroom.Manage.Tests.Deployment.Machines.Forks;

public sealed class ForkFactsTests
{
    private static readonly ForkFacts Facts = new(
        [Seen(WitnessedHead.Own, 2, 7), Seen(WitnessedHead.Own, 1, 90), Seen("backup-old", 2, 5), Seen("backup-new", 2, 9), Seen("hsm-b", 3, 1)],
        [Seen(WitnessedHead.Own, 1, 4), Seen("backup-kms", 1, 6)]
    );

    [Fact]
    public void Own_end_ignores_what_other_witnesses_have_seen()
    {
        Assert.Equal(new BackupPosition(2, 7, 4), Facts.OwnEnd);
        Assert.Equal(3, Facts.Own.Length);
        Assert.Equal(new BackupPosition(0, 0, 0), new ForkFacts([Seen("hsm-b", 3, 1)], []).OwnEnd);
    }

    [Theory]
    [InlineData(0, 0, "backup-new")]
    [InlineData(8, 6, "backup-new")]
    [InlineData(9, 5, "backup-kms")]
    [InlineData(9, 6, null)]
    public void Newest_backup_is_found_when_it_is_ahead_of_the_copy(int cluster, int kms, string? expected) =>
        Assert.Equal(expected, Facts.FindBackupAfter((Seen("", 2, (ulong)cluster).Head, Seen("", 1, (ulong)kms).Head)));

    [Fact]
    public async Task Facts_come_from_each_hsm_and_from_the_kms()
    {
        var cancel = TestContext.Current.CancellationToken;
        using var machine = new MachineFolder();
        var (first, second) = (machine.Layout.Hsm(machine.AddHsm().Id), machine.Layout.Hsm(machine.AddHsm().Id));
        new ForkFiles(first).SaveMissing([new("hsm-x", HeadAt(1))]);
        new ForkFiles(second).SaveMissing([new("hsm-y", HeadAt(2))]);
        await File.WriteAllTextAsync(Path.Combine(second, "abandoned-head"), $"{HeadAt(3)} {WitnessedHead.Own}\n", cancel);
        var report = ReportingKms.Empty with { MissingHeads = [$"{HeadAt(4)} kms-z"], AbandonedHead = $"{HeadAt(5)}" };
        await using var kms = new ReportingKms(machine.Layout, () => report);

        // A KMS that answers late is ignored.
        var facts = await Waiting.ForAsync(ReadAsync, read => read.OfKms.Length > 0);

        Assert.Equal("hsm-x hsm-y kms-z", string.Join(' ', facts.Missing.Select(head => head.Witness)));
        Assert.Equal("3 5", string.Join(' ', facts.Abandoned.Select(head => head.Position.Sequence)));
        Assert.False(facts.IsKmsChecked);

        report = report with { Sequence = 7 };
        await Waiting.ForAsync(ReadAsync, read => read.IsKmsChecked);

        Task<ForkFacts> ReadAsync() => ForkFacts.ReadAsync(machine.Layout, machine.Cluster, cancel);

        static HeadId HeadAt(ulong sequence) => new(new(1, sequence), new(1, 1));
    }

    [Theory]
    [InlineData(true, false, true)]
    [InlineData(true, true, false)]
    [InlineData(false, false, false)]
    public void Machine_is_accepting_while_only_its_kms_waits_for_the_decision(bool isUndecided, bool isHsmForked, bool expected)
    {
        using var machine = new MachineFolder();
        var fork = new ForkFiles(machine.Layout.Hsm(machine.AddHsm().Id));
        new ForkFiles(machine.Layout.Hsm(machine.AddHsm().Id)).SaveMissing([new("hsm-c", new(new(1, 9), new(1, 1)))]);
        var older = new OlderRecords(Directory.CreateDirectory(new KmsFiles(machine.Layout).Folder).FullName);
        if (isUndecided)
        {
            older.RequireDecision();
        }

        if (isHsmForked)
        {
            fork.SaveMissing([new("hsm-b", new(new(1, 9), new(1, 1)))]);
        }

        Assert.Equal(expected, ForkFacts.IsAccepting(machine.Layout, machine.Cluster));
    }

    [Fact]
    public async Task Kms_with_a_damaged_record_does_not_count_as_checked()
    {
        var cancel = TestContext.Current.CancellationToken;
        using var machine = new MachineFolder();
        machine.AddHsm();
        ReportingKms.WriteRecord(machine.Layout, MachineFolder.ClusterName);
        await File.WriteAllTextAsync(machine.Layout.KmsFile, "{", cancel);

        Assert.False((await ForkFacts.ReadAsync(machine.Layout, machine.Cluster, cancel)).IsKmsChecked);
    }

    private static WitnessedHead Seen(string witness, ulong epoch, ulong sequence) => new(witness, new(new(epoch, sequence), default));
}
