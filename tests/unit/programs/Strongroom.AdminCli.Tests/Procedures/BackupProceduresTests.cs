using Strongroom.Deployment.Backups.Creation;
using Strongroom.Deployment.Backups.Restore;
using Strongroom.Deployment.Backups.TestRestore;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Hsms;

namespace Strongroom.AdminCli.Tests.Procedures;

/// <summary>The procedures that load a backup, with their real steps.</summary>
public sealed class BackupProceduresTests
{
    private static TimeProvider Time => TimeProvider.System;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    [Trait(TestSite.Procedure, "restore")]
    public Task Restore_serves_the_keys_and_users_of_the_backup() =>
        TestSite.CompareAsync(async site =>
        {
            var lost = await site.SetUpAsync(_ => site.Answers with { RootOfTrust = RootsOfTrust.Passphrase, Applications = ["shop"] });
            var ciphertext = await lost.EncryptAsync();
            var file = await BackUpAsync(lost);
            var users = await ListUsersAsync(lost);
            await lost.DisposeAsync();
            var machine = await site.StartMachineAsync("b");
            var options = new RestoreOptions(null, null, WithoutKms: false, WithoutRegionStore: false, ReplaceEndpoint: false) { IsAcceptedNext = true };
            var input = new RestoreInput(file, BackupFile.Read(file), new(null, "a", site.Safe), options) { AskAdmins = () => TestAdmins.Credentials };

            await site.RunAsync(machine, async progress =>
                Assert.Empty(await new ClusterRestore(machine.Layout, input, machine, progress, Time).RunAsync(Cancel))
            );

            Assert.Equal(users, await ListUsersAsync(machine));
            Assert.NotEqual(lost.Hsms[0].Hsm, Assert.Single(machine.Hsms).Hsm);
            Assert.Empty(new Journal(machine.Layout).Read());
            await machine.AssertDecryptsAsync(ciphertext);
        });

    // Each run begins again with an HSM process of its own, and a killed run leaves only its folder. So this puts back the files of each step,
    // and checks that the next run begins with the same empty folder as the first.
    [Fact]
    [Trait(TestSite.Procedure, "backup verify")]
    public Task Backup_test_passes_and_removes_what_a_killed_run_has_left() => TestSite.RunAloneAsync(isInterrupted: false, async site =>
        {
            var machine = await site.SetUpAsync(_ => site.Answers with { RootOfTrust = RootsOfTrust.Passphrase });
            await machine.EncryptAsync();
            await BackUpAsync(machine);
            var folder = machine.Layout.BackupTest.Root;
            List<string[]> leftovers = [];

            var first = await site.RunAsync(machine, progress =>
            {
                progress.AfterStep = _ => leftovers.Add(Directory.GetFiles(folder, "*", SearchOption.AllDirectories));
                return TestAsync(machine, site, progress);
            });

            Assert.Contains(first.Reports, report => report.Text.StartsWith("the KMS has used", StringComparison.Ordinal));
            Assert.Contains(first.Reports, report => report.Text == "The cluster in the backup has no keys of its own.");
            Assert.Contains(first.Reports, report => report.Text.Contains("has passed the test", StringComparison.Ordinal));
            Assert.Empty(FailedBackupTest.ReadAll(machine.Layout, machine.Cluster.Cluster));
            Assert.NotEmpty(Directory.GetFiles(Assert.Single(Directory.GetDirectories(machine.Layout.TestedBackups))));
            Assert.False(Directory.Exists(folder));
            foreach (var files in leftovers)
            {
                foreach (var file in files)
                {
                    Directory.CreateDirectory(Path.GetDirectoryName(file)!);
                    await File.WriteAllTextAsync(file, "of a killed run", Cancel);
                }

                var progress = site.Watch(machine);
                progress.AfterStep = _ =>
                {
                    Assert.Empty(Directory.GetFileSystemEntries(folder));
                    throw new OperationCanceledException();
                };
                await Assert.ThrowsAsync<OperationCanceledException>(() => TestAsync(machine, site, progress));
            }
        });

    private static async Task TestAsync(TestMachine machine, TestSite site, Interruptions progress)
    {
        using var secrets = new BackupTestSecrets();
        secrets.Admins.AddRange(TestAdmins.Credentials);
        await new BackupTest(machine.Layout, machine.Cluster, site.Safe, user: null, machine, progress, Time).RunAsync(secrets, Cancel);
    }

    private static async Task<string> BackUpAsync(TestMachine machine)
    {
        var region = new RegionFiles(machine.Layout).RegionOf(machine.Cluster);
        var made = await new ManualBackups(machine.Layout).StoreAsync(machine.Cluster, region, withKms: true, null, Time, Cancel);

        // A restore chooses the newest backup by these numbers.
        Assert.True(made is { Epoch: > 0, Sequence: > 0, KmsSequence: > 0, KmsRecords: > 0, UnusableKeys: 0, Proof.Length: > 0 }, $"{made}");
        return made.File;
    }

    private static async Task<Wire.WireUser[]> ListUsersAsync(TestMachine machine)
    {
        await using var client = await machine.ConnectAsync();
        return [.. await client.ListUsersAsync(Cancel)];
    }
}
