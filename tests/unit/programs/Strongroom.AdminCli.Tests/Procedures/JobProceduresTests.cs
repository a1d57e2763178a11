using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Creation;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Procedures.Jobs;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Processes;
using Strongroom.Files;

namespace Strongroom.AdminCli.Tests.Procedures;

/// <summary>The jobs on one machine, with their real steps. A job with two HSMs has two parts.</summary>
public sealed class JobProceduresTests
{
    private static string[] TwoHsms => [InitAnswers.Local, InitAnswers.Local];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    [Trait(TestSite.Procedure, "audit receiver create")]
    public Task Receiver_gets_the_log_of_every_hsm() =>
        TestSite.CompareAsync(async site =>
        {
            var machine = await site.SetUpAsync(_ => site.Answers with { Hsms = TwoHsms, Kms = InitAnswers.None });
            using var authority = new TestAuthority("receiver");
            using var certificate = authority.IssueServer(IPAddress.Loopback);
            await File.WriteAllTextAsync(site["receiver.crt"], authority.Pem, Cancel);
            ConcurrentQueue<string> received = [];
            var context = SslStreamCertificateContext.Create(certificate, null, offline: true);
            await using var receiver = await ScriptedServer.StartAsync(
                async http => received.Enqueue(await new StreamReader(http.Request.Body).ReadToEndAsync(http.RequestAborted)),
                new(() => context)
            );
            var url = $"https://{receiver.Url.Authority}/v1/logs";

            await RunJobAsync(site, machine, run => ReceiverJob.RunAsync(run, "siem", url, site["receiver.crt"], withCalls: false, Cancel));

            foreach (var hsm in machine.Hsms)
            {
                await Waiting.UntilAsync(() =>
                    received.Any(body => body.Contains($"\"service.instance.id\",\"value\":{{\"stringValue\":\"{hsm.Hsm}", StringComparison.Ordinal))
                );
            }
        });

    [Fact]
    [Trait(TestSite.Procedure, "backup repository move")]
    public Task Moved_repository_has_the_earlier_backups_and_a_new_one() =>
        TestSite.CompareAsync(async site =>
        {
            var former = Directory.CreateDirectory(site["former"]).FullName;
            var next = new RegionRecord(RegionRecord.CurrentFormat, Directory.CreateDirectory(site["next"]).FullName);
            var machine = await site.SetUpAsync(_ => site.Answers with { Backups = former });
            var files = new RegionFiles(machine.Layout);
            var region = files.RegionOf(machine.Cluster);
            var earlier = await new ManualBackups(machine.Layout).StoreAsync(machine.Cluster, region, withKms: true, null, TimeProvider.System, Cancel);
            var isInOneRun = false;

            var progress = await RunJobAsync(site, machine, run =>
            {
                isInOneRun = run.FindOpen(JobNames.Repository) is null && files.Read(region)!.Store == former;
                return RepositoryJob.RunAsync(run, region, next, Cancel);
            });

            var printed = string.Join('\n', progress.Reports.Select(report => report.Text));
            var advice = $"Correct your checklist: a restore now needs --repository {next.Store}.\n{former} gets no new backups.";
            Assert.Contains($"every machine stores the backups of {region} in {next.Store},", printed, StringComparison.Ordinal);
            Assert.Contains("of lost or removed machines are not copied. Keep", printed, StringComparison.Ordinal);
            Assert.True(!isInOneRun || printed.Contains(advice, StringComparison.Ordinal), printed);
            Assert.Equal($"{next.Store}\n", await File.ReadAllTextAsync(Path.Combine(former, $"{machine.Cluster.Cluster}.moved"), Cancel));
            var copy = Path.Combine(next.Store, Path.GetFileName(earlier.File));
            Assert.Equal(next.Store, files.Read(region)!.Store);
            Assert.Equal(await File.ReadAllBytesAsync(earlier.File, Cancel), await File.ReadAllBytesAsync(copy, Cancel));
            Assert.Contains(Directory.GetFiles(next.Store, $"*{Path.GetExtension(copy)}"), file => !File.Exists(Path.Combine(former, Path.GetFileName(file))));
            Assert.Empty(files.ListUncopied(region));
        });

    // The first HSM's trial sees an empty mount point. The mount comes before the second HSM's trial.
    [Fact]
    [Trait(TestSite.Procedure, "backup repository move")]
    public Task Move_continues_after_a_late_mount_and_leaves_the_mount_point_unmarked() => TestSite.RunAloneAsync(isInterrupted: false, async site =>
        {
            var next = new RegionRecord(RegionRecord.CurrentFormat, Directory.CreateDirectory(site["next"]).FullName) { IsMarked = true };
            var machine = await site.SetUpAsync(_ => site.Answers with { Hsms = TwoHsms, Backups = Directory.CreateDirectory(site["former"]).FullName });
            var region = new RegionFiles(machine.Layout).RegionOf(machine.Cluster);
            var mounting = new MountAfterSign(site["next"], site["below"]);
            var stopped = await Assert.ThrowsAsync<RefusalException>(() =>
                site.Admins.RunApprovedAsync(machine, () =>
                    RepositoryJob.RunAsync(new(machine.Layout, machine.Cluster, machine, mounting), region, next, Cancel)
                )
            );
            Assert.Contains("not the same folder", stopped.Message, StringComparison.Ordinal);

            var progress = await RunJobAsync(site, machine, run => run.ContinueAsync(name: null, Cancel));
            var repeated = new Interruptions(machine.Layout, false, _ => { });
            await RepositoryJob.RunAsync(new(machine.Layout, machine.Cluster, machine, repeated), region, next, Cancel);

            string[] advice =
            [
                $"Correct your checklist: a restore now needs --repository {next.Store}.",
                "Backups of lost or removed machines are not copied. Keep any former repository for them.",
            ];
            Assert.Equal(advice, progress.Reports.TakeLast(2).Select(report => report.Text));
            Assert.Equal(advice, repeated.Reports.TakeLast(2).Select(report => report.Text));
            Assert.Contains(progress.Reports, report => report.Text == "backing up");
            Assert.True(Directory.Exists(site["next/.strongroom-store"]));
            Assert.False(Directory.Exists(site["below/.strongroom-store"]));
        });

    [Fact]
    [Trait(TestSite.Procedure, "backup repository move")]
    public Task Move_names_all_that_must_be_deleted_when_the_former_repository_is_lost() => TestSite.RunAloneAsync(isInterrupted: false, async site =>
        {
            var next = new RegionRecord(RegionRecord.CurrentFormat, Directory.CreateDirectory(site["next"]).FullName);
            var machine = await site.SetUpAsync(_ => site.Answers with { Backups = Directory.CreateDirectory(site["former"]).FullName });
            var region = new RegionFiles(machine.Layout).RegionOf(machine.Cluster);
            await new ManualBackups(machine.Layout).StoreAsync(machine.Cluster, region, withKms: true, null, TimeProvider.System, Cancel);
            Directory.Move(site["former"], site["lost"]);
            var run = new JobRun(machine.Layout, machine.Cluster, machine, new Progress<ProgressReport>());

            var stopped = await Assert.ThrowsAsync<RefusalException>(() =>
                site.Admins.RunApprovedAsync(machine, () => RepositoryJob.RunAsync(run, region, next, Cancel))
            );
            var backups = Assert.Single(new FormerRepositoryFiles(machine.Layout, region).Pending);
            var logs = Assert.Single(FormerLogFiles.ListComplete(machine.Layout, region));
            Assert.Contains($"delete {backups} and the folder {logs.Folder}", stopped.Message, StringComparison.Ordinal);

            File.Delete(backups);
            stopped = await Assert.ThrowsAsync<RefusalException>(() => run.ContinueAsync(name: null, Cancel));
            Assert.Contains($"delete the folder {logs.Folder}", stopped.Message, StringComparison.Ordinal);

            logs.Delete();
            await RunJobAsync(site, machine, again => again.ContinueAsync(name: null, Cancel));
        });

    [Fact]
    [Trait(TestSite.Procedure, "certificate renew")]
    public Task Renewal_replaces_every_certificate() =>
        TestSite.CompareAsync(async site =>
        {
            var machine = await site.SetUpAsync(_ => site.Answers with { Hsms = TwoHsms });
            var ciphertext = await machine.EncryptAsync();
            var before = await ListCertificatesAsync(machine);

            // An HSM installs only a certificate that ends later, and certificates count in seconds.
            var issued = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
            await Waiting.UntilAsync(() => DateTimeOffset.UtcNow.ToUnixTimeSeconds() > issued);

            await RunJobAsync(site, machine, run => new CertificateJob(run, withCluster: true).RunAsync(Cancel));

            Assert.Empty(before.Intersect(await ListCertificatesAsync(machine)));
            await machine.AssertDecryptsAsync(ciphertext);
        });

    [Fact]
    [Trait(TestSite.Procedure, "shares rotate")]
    public Task New_shares_unseal_every_hsm() =>
        TestSite.CompareAsync(async site =>
        {
            var former = await CreateSharesAsync(site["former"]);
            var next = await CreateSharesAsync(site["next"]);
            var machine = await site.SetUpAsync(created =>
            {
                created.Secrets = verb => verb == "set-root-of-trust" ? former + next : former;
                return site.Answers with { Hsms = TwoHsms, RootOfTrust = "shares", ShareSet = site["former/share-set.json"] };
            });
            var ciphertext = await machine.EncryptAsync();

            await RunJobAsync(site, machine, run => SharesJob.RunAsync(run, site["next"], Cancel));

            await machine.DisposeAsync();
            await machine.StartAsync();
            await new Readiness(machine.Layout).StartAsync(Cancel);
            foreach (var state in machine.Hsms.Select(hsm => machine.Layout.Hsm(hsm.Id)))
            {
                machine.Secrets = _ => former;
                Assert.False(await machine.RunAsync(["unseal", "--state", state], takesPassphrase: true, Cancel));
                machine.Secrets = _ => next;
                Assert.True(await machine.RunAsync(["unseal", "--state", state], takesPassphrase: true, Cancel));
            }

            await machine.AssertDecryptsAsync(ciphertext);
        });

    // No program is outdated here. The next test has the same steps, and restarts the programs.
    [Fact]
    [Trait(TestSite.Procedure, "upgrade")]
    public Task Upgrade_makes_a_backup_and_restarts_nothing_that_is_current() =>
        TestSite.CompareAsync(async site =>
        {
            var machine = await site.SetUpAsync();
            var before = await ListProcessesAsync(machine);

            var progress = await RunJobAsync(site, machine, run => RestartJob.RunAsync(run, Cancel));

            Assert.Contains(progress.Reports, report => report.Text.Contains("of the KMS", StringComparison.Ordinal));
            Assert.Equal(before, await ListProcessesAsync(machine));
        });

    [Fact]
    [Trait(TestSite.Procedure, "machine restart")]
    public Task Restart_replaces_every_process() =>
        TestSite.CompareAsync(async site =>
        {
            var machine = await site.SetUpAsync();
            var ciphertext = await machine.EncryptAsync();
            var before = await ListProcessesAsync(machine);

            await site.RunAsync(machine, progress => new MachineRestart(machine.Layout, machine, progress) { RestartsAll = true }.RunAsync(Cancel));

            Assert.Empty(before.Intersect(await ListProcessesAsync(machine)));
            await machine.AssertDecryptsAsync(ciphertext);
        });

    private static async Task<Interruptions> RunJobAsync(TestSite site, TestMachine machine, Func<JobRun, Task> job)
    {
        var done = await site.RunAsync(machine, progress =>
            site.Admins.RunApprovedAsync(machine, () => job(new(machine.Layout, machine.Cluster, machine, progress)))
        );
        Assert.Empty(new JobRecords(machine.Layout, machine.Cluster).ListOpen());
        return done;
    }

    // Returns the lines that the holders type.
    private static async Task<string> CreateSharesAsync(string folder)
    {
        Assert.True(await InProcessHsmProgram.RunAsync(["create-shares", "--out", folder, "--holders", "ann,ben", "--threshold", "2"], "", Assert.Fail));
        return string.Concat(Directory.GetFiles(folder, "share-*.txt").Select(file => File.ReadAllText(file) + "\n"));
    }

    private static async Task<int[]> ListProcessesAsync(TestMachine machine) =>
        [.. (await SupervisorSocket.AskAsync(machine.Layout, SupervisorVerb.Report, Cancel))!.Select(child => child.Pid).Order()];

    private static async Task<List<string>> ListCertificatesAsync(TestMachine machine)
    {
        List<string> all = [await File.ReadAllTextAsync(new EndpointFiles(machine.Layout).Certificate, Cancel)];
        foreach (var hsm in machine.Hsms)
        {
            await using var control = new Client.ControlClient(machine.Layout.ControlSocket(hsm.Id));
            var own = await control.GetCertificatesAsync(Cancel);
            all.AddRange(own.OwnerHardwareCertificate, own.ManufacturerHardwareCertificate, own.ClusterCertificate);
        }

        return all;
    }

    private sealed class MountAfterSign(string folder, string below) : IProgress<ProgressReport>
    {
        public void Report(ProgressReport value)
        {
            if (
                value.Text.EndsWith("does its part", StringComparison.Ordinal)
                && !Directory.Exists(below)
                && Directory.GetDirectories(folder, ".strongroom-job-*") is not []
            )
            {
                Directory.Move(folder, below);
                Directory.CreateDirectory(folder);
            }
        }
    }
}
