using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Machines.Forks;
using Strongroom.Files;
using Strongroom.Manage.Tests.Deployment.Backups;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Machines.Forks;

[Collection(nameof(ScriptedClusters))]
public sealed class RepositoryCheckTests(TestHsm hsm) : IDisposable
{
    private readonly ForkedMachine _machine = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private string Warnings => string.Concat(RepositoryCheck.FindWarnings(_machine.Layout, [_machine.Hsm.Id]).Select(finding => finding.Text));

    public void Dispose() => _machine.Dispose();

    [Fact]
    public async Task Hsm_gets_the_newest_proof_of_each_epoch_first_until_it_has_compared_them()
    {
        var layout = _machine.Layout;
        await using var control = StartHsm();
        List<string> calls = [];
        control.On<CompareBackupsRequest, CompareBackupsReply>(request =>
        {
            calls.Add(string.Join(' ', request.Backups.Select(proof => $"{proof.Backup[^1]}{proof.Proof.Length}")));
            return new(calls.Count == 1 ? 0UL : 2UL, 9, "first\nsecond");
        });
        Put('a', epoch: 1, proofBytes: 513);
        Put('b', epoch: 1, proofBytes: 512);
        Put('c', epoch: 2, proofBytes: 0);
        Put('d', epoch: 2, proofBytes: 1);
        Put('e', epoch: 2, proofBytes: 2);
        var check = new RepositoryCheck(layout, _machine.Hsm);
        Assert.Empty(await check.ListKmsHeadsAsync(Cancel));

        for (var round = 0; round < 3; round++)
        {
            await check.StepAsync(_machine.List.Cluster, Cancel);
        }

        Assert.Equal("e2 b512 d1, e2 b512 d1", string.Join(", ", calls));
        Assert.Equal("", Warnings);
        Assert.Equal<ulong?>(2, new HsmClusterFiles(layout, _machine.Hsm.Id).ReadReachedEpoch());
        Assert.Equal("first second", string.Join(' ', await check.ListKmsHeadsAsync(Cancel)));

        void Put(char letter, ulong epoch, int proofBytes) =>
            _machine.Site.Put(
                BackupSite.Entry(letter, daysOld: 'e' - letter) with
                {
                    Position = new(epoch, (ulong)(letter - 'a' + 1)) { Proof = Convert.ToBase64String(new byte[proofBytes]) },
                }
            );
    }

    [Fact]
    public async Task Hsm_gets_the_newest_signature_of_each_hsm_before_the_proofs()
    {
        await using var control = StartHsm();
        var sent = "";
        control.On<CompareBackupsRequest, CompareBackupsReply>(request =>
        {
            sent = string.Join(' ', request.Backups.Select(proof => $"{proof.Backup[^1]}{proof.Proof.Length}"));
            return new(4, 9, "");
        });
        _machine.Site.Put(
            BackupSite.Entry('a', daysOld: 3) with
            {
                Position = new(1, 1) { Signature = "AA==" },
                Hsm = BackupSite.OtherMaker,
            }
        );
        _machine.Site.Put(BackupSite.Entry('b', daysOld: 2) with { Position = new(2, 2) { Signature = "AA==" } });
        _machine.Site.Put(
            BackupSite.Entry('c', daysOld: 1) with
            {
                Position = new(3, 3) { Signature = "AA==", Proof = "AAAA" },
            }
        );
        _machine.Site.Put(BackupSite.Entry('d') with { Position = new(4, 4) { Signature = "not Base64!" } });

        await StepAsync();

        Assert.Equal("c1 a1 c3", sent);
    }

    [Theory]
    [InlineData(99, BackupSite.Cluster, true)]
    [InlineData(99, BackupSite.OtherCluster, false)]
    [InlineData(1, BackupSite.Cluster, false)]
    public async Task Check_warns_when_an_unproven_backup_of_the_cluster_claims_to_be_newer(ulong epoch, string cluster, bool warns)
    {
        ScriptedCluster.Link(_machine.Layout, _machine.Hsm, hsm);
        _machine.Site.Put(BackupSite.Entry('a') with { Position = new(1, 0) });
        _machine.Site.Put(BackupSite.Entry('b') with { Position = new(epoch, 0), Content = cluster, Hsm = BackupSite.OtherMaker });

        await StepAsync();

        Assert.Equal(warns ? BackupSite.IdOf('b') : "", Warnings.Split(" claims to be newer")[0]);
        Assert.Equal(warns, RestoredElsewhere.Find(_machine.Layout).Any());
        Assert.Equal(warns, new HsmClusterFiles(_machine.Layout, _machine.Hsm.Id).ReadReachedEpoch() is null);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Unsealing_gets_a_warning_when_the_repository_could_not_be_read(bool isUnread)
    {
        await File.WriteAllTextAsync(Path.Combine(_machine.Layout.Hsm(_machine.Hsm.Id), "cluster.sealed"), "", Cancel);
        _machine.Site.Put(BackupSite.Entry('a'));
        await StepAsync();
        if (isUnread)
        {
            Directory.Delete(_machine.Site.Settings.Store, recursive: true);
            await StepAsync();
        }

        Assert.Empty(await RestoredElsewhere.AwaitAsync(_machine.Layout, [_machine.Hsm.Id], _machine.Site, Cancel));

        Assert.Equal(isUnread, Warnings.Contains("is not compared with the newest backup yet", StringComparison.Ordinal));
        Assert.Equal(isUnread, _machine.Site.Output.Contains("would go unnoticed", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Backups_are_listed_and_compared_again_after_each_start_of_the_hsm()
    {
        await using var control = StartHsm();
        control.On<CompareBackupsRequest, CompareBackupsReply>(_ => new(1, 9, ""));
        var check = new RepositoryCheck(_machine.Layout, _machine.Hsm);
        _machine.Site.Put(BackupSite.Entry('a', daysOld: 1) with { Position = new(1, 9) });
        await check.StepAsync(_machine.List.Cluster, Cancel);
        _machine.Site.Put(BackupSite.Entry('b') with { Position = new(1, 10) });
        await check.StepAsync(_machine.List.Cluster, Cancel);
        Assert.Equal("", Warnings);

        var socket = new FileInfo(control.Link).LinkTarget!;
        control.Stop();
        await check.StepAsync(_machine.List.Cluster, Cancel);
        File.CreateSymbolicLink(control.Link, socket);
        await check.StepAsync(_machine.List.Cluster, Cancel);

        Assert.StartsWith($"{BackupSite.IdOf('b')} claims to be newer", Warnings, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Hsm_that_refuses_is_asked_only_once()
    {
        await using var control = StartHsm();
        _machine.Site.Put(BackupSite.Entry('a') with { Position = new(1, 9) { Proof = "AAAA" } });
        var check = new RepositoryCheck(_machine.Layout, _machine.Hsm);
        await check.StepAsync(_machine.List.Cluster, Cancel);

        control.On<CompareBackupsRequest, CompareBackupsReply>(_ => new(1, 1, "head"));
        await check.StepAsync(_machine.List.Cluster, Cancel);

        Assert.Equal("", Warnings);
        Assert.Empty(await check.ListKmsHeadsAsync(Cancel));
    }

    [Fact]
    public async Task Restore_elsewhere_is_suspected_until_its_hsm_is_known_or_the_store_has_its_epoch()
    {
        var layout = _machine.Layout;
        _machine.Site.Put(BackupSite.Entry('a', daysOld: 1));
        _machine.Site.Put(BackupSite.Entry('b') with { Position = new(2, 1), Hsm = BackupSite.OtherMaker });
        await StepAsync();

        var finding = Assert.Single(await RestoredElsewhere.AwaitAsync(layout, [], _machine.Site, Cancel));
        var cause = $"has {BackupSite.IdOf('b')} of a later epoch, by {BackupSite.OtherMaker}, ";
        Assert.Contains(cause, finding.Text, StringComparison.Ordinal);

        HsmPlace.Keep(layout.Hsm(_machine.Hsm.Id), [new(BackupSite.OtherMaker, "127.0.0.9", 2223, "b")]);
        Assert.Empty(RestoredElsewhere.Find(layout));

        HsmPlace.Keep(layout.Hsm(_machine.Hsm.Id), [new(ScriptedHsms.Remote, "127.0.0.9", 2223, "b")]);
        await using var control = StartHsm();
        control.On<CompareBackupsRequest, CompareBackupsReply>(_ => new(2, 1, ""));
        await StepAsync();
        Assert.Empty(RestoredElsewhere.Find(layout));
    }

    [Fact]
    public async Task Hsm_gets_at_most_32_proofs_and_none_of_a_backup_without_its_file()
    {
        await using var control = StartHsm();
        List<string> sent = [];
        control.On<CompareBackupsRequest, CompareBackupsReply>(request =>
        {
            sent.AddRange(request.Backups.Select(proof => proof.Backup));
            return new(1, 99, "");
        });
        foreach (var number in Enumerable.Range(0, 33))
        {
            var id = $"backup-aaaaaaaaa{"ab"[number / 26]}{(char)('a' + (number % 26))}";
            var entry = BackupSite.Entry('a', daysOld: 1);
            _machine.Site.Put(
                entry with
                {
                    Backup = id,
                    Position = new(1, (ulong)number) { Proof = "AAAA" },
                }
            );
        }

        _machine.Site.Put(BackupSite.Entry('z') with { Position = new(2, 1) { Proof = "AAAA" } });
        File.Delete(_machine.Site.PathOf('z', ".backup"));

        await StepAsync();

        Assert.Equal(32, sent.Count);
        Assert.DoesNotContain(BackupSite.IdOf('z'), sent);
        Assert.Equal("", Warnings);
    }

    [Fact]
    public async Task Warning_is_shown_once_and_ends_with_the_repository()
    {
        var (layout, id) = (_machine.Layout, _machine.Hsm.Id);
        new HsmClusterFiles(layout, id).WriteBackupWarning("not compared");
        Assert.Single(RepositoryCheck.FindWarnings(layout, [id, id]));

        // Unsealing gets no warning for an HSM without a cluster, or without a repository.
        await RestoredElsewhere.AwaitAsync(layout, [id], _machine.Site, Cancel);
        await File.WriteAllTextAsync(Path.Combine(layout.Hsm(id), "cluster.sealed"), "", Cancel);
        File.Delete(_machine.Site.Regions.RecordFile(BackupSite.Region));
        await RestoredElsewhere.AwaitAsync(layout, [id], _machine.Site, Cancel);
        Assert.Empty(_machine.Site.Reports);

        await StepAsync();
        Assert.Equal("", Warnings);
    }

    [Fact]
    public async Task Restore_elsewhere_is_suspected_when_the_backups_of_this_machine_are_gone()
    {
        new HsmClusterFiles(_machine.Layout, _machine.Hsm.Id).WriteReachedEpoch(1);
        _machine.Site.Put(BackupSite.Entry('b') with { Position = new(2, 1), Hsm = BackupSite.OtherMaker });

        await StepAsync();

        Assert.Equal(BackupSite.Cluster, Assert.Single(RestoredElsewhere.Find(_machine.Layout)).Subject);
    }

    private ScriptedHsmSocket StartHsm()
    {
        var socket = Path.Combine(_machine.Site.NewFolder("s"), "s");
        return new(_machine.Hsm, socket, _machine.Layout.ControlSocket(_machine.Hsm.Id));
    }

    private Task StepAsync() => new RepositoryCheck(_machine.Layout, _machine.Hsm).StepAsync(_machine.List.Cluster, Cancel);
}
