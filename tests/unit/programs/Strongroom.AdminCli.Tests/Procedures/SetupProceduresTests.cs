using System.Net;
using System.Text;
using Strongroom.Deployment;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Setup;
using Strongroom.Deployment.Setup.Pods;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Tests.Procedures;

/// <summary>The procedures that create a cluster, with their real steps.</summary>
public sealed class SetupProceduresTests
{
    private static TimeProvider Time => TimeProvider.System;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    [Trait(TestSite.Procedure, "init")]
    public Task Init_creates_what_the_answers_name() =>
        TestSite.CompareAsync(async site =>
        {
            var machine = await site.StartMachineAsync("a");
            var answers = site.Answers with
            {
                RootOfTrust = RootsOfTrust.Passphrase,
                Hsms = [InitAnswers.Local, InitAnswers.Local],
                Applications = ["shop"],
                Backups = Directory.CreateDirectory(site["repository"]).FullName,
                WrapWithTrusted = false,
            };

            await site.RunAsync(machine, progress => TestSite.InitAsync(machine, answers, progress));

            await using var admin = await TestAdmins.LoginAsync(machine);
            var users = await admin.ListUsersAsync(Cancel);
            var quorum = await admin.GetQuorumSettingsAsync(Cancel);
            var health = await admin.CallAsync<GetClusterHealthRequest, GetClusterHealthReply>(new(), Cancel);
            Assert.Equal(TestAdmins.Names, users.Where(user => user.Approves).Select(user => user.Name).Order());
            Assert.Contains(users, user => user is { Name: "shop", Role: (ulong)Role.CryptoUser });
            Assert.Equal((2UL, 2UL, 2UL), (quorum.User, quorum.Quorum, quorum.Cluster));
            Assert.Contains(new WireSetting("wrap-with-trusted", "off"), health.Settings);
            Assert.Equal(2, (await admin.CallAsync<ListHsmsRequest, ListHsmsReply>(new(), Cancel)).Hsms.Length);
            Assert.Single(await admin.ListKmsServersAsync(Cancel));
            Assert.False(new ActivationCode(machine.Layout).IsSaved);
            Assert.False(new CustomerFolder(machine.Layout).IsUnfinished(machine.Cluster));
            Assert.Contains(new WireSetting("named-approvals", "on"), health.Settings);
            Assert.Contains(new WireSetting("approve-rights", "on"), health.Settings);
            Assert.DoesNotContain(new WireSetting("auto-join", "on"), health.Settings);
            Assert.Equal("a:passphrase b:passphrase", string.Join(' ', machine.Hsms.Select(hsm => $"{hsm.Zone}:{hsm.RootOfTrust}")));
            Assert.Equal(site["repository"], new RegionFiles(machine.Layout).Read("xx-central-1")?.Store);
            Assert.All("backups.key safe/cluster.bundle a/customer/shop.bundle a/env".Split(' '), file => Assert.True(File.Exists(site[file]), file));
            Assert.Contains("export AWS_ACCESS_KEY_ID=", await File.ReadAllTextAsync(site["a/customer/shop.env"], Cancel), StringComparison.Ordinal);
            await machine.AssertDecryptsAsync(await machine.EncryptAsync());
        });

    [Fact]
    [Trait(TestSite.Procedure, "dev")]
    public Task Dev_creates_a_cluster_with_its_user() =>
        TestSite.CompareAsync(async site =>
        {
            DevelopmentFolder.Open(site["a"], reset: false, usual => usual).Dispose();
            var machine = await site.StartMachineAsync("a");

            await site.RunAsync(machine, async progress =>
            {
                // The HSM of `dev` ends with the command.
                await machine.DisposeAsync();
                using var folder = DevelopmentFolder.Open(site["a"], reset: false, usual => usual);
                await machine.StartAsync();
                await using var setup = new DevelopmentSetup(machine.Layout, new(IPAddress.Loopback, 4566), Time) { Commands = machine, Progress = progress };
                await setup.RunAsync(Cancel);
            });

            await using var user = await machine.ConnectAsync();
            await user.LoginAsync(UserType.User, "crypto_user", "password"u8.ToArray(), Cancel);
            Assert.True(DevelopmentRecord.Read(machine.Layout).IsComplete);
            var files = new EndpointFiles(machine.Layout);
            var endpoint = files.Read()!;
            var health = await user.CallAsync<GetClusterHealthRequest, GetClusterHealthReply>(new(), Cancel);
            Assert.Equal("http://127.0.0.1:4566 us-east-1 localhost,127.0.0.1", $"{endpoint.Url} {endpoint.Region} {endpoint.Names}");
            Assert.Equal("000000000000", Assert.Single(files.Identities.Read().Record.Accounts));
            Assert.Contains(new WireSetting("auto-join", "on"), health.Settings);
            Assert.Equal("NON_FIPS", machine.Cluster.Mode);
            Assert.True(File.Exists(machine.Layout.EnvironmentFile));
            Assert.Single(machine.Hsms);
        });

    [Fact]
    [Trait(TestSite.Procedure, "cluster create")]
    public Task Cluster_create_makes_one_cluster_and_shows_its_code_once() =>
        TestSite.CompareAsync(async site =>
        {
            var machine = await site.StartMachineAsync("a");
            var clusters = new ClusterControl(machine.Layout);
            var choices = new UnclaimedCluster(ClusterControl.New("NON_FIPS", Time), new(RootsOfTrust.InFile, "a", site.Safe));
            CreatedCluster? created = null;

            await site.RunAsync(machine, async progress =>
            {
                var setup = new ClusterSetup(machine.Layout, choices, new(machine.Layout, machine, progress, Time), progress, Time);
                if (created is not null)
                {
                    var refusal = await Assert.ThrowsAsync<RefusalException>(() => setup.RunAsync(Cancel));
                    Assert.Contains("already exists", refusal.Message, StringComparison.Ordinal);
                    return;
                }

                try
                {
                    await setup.RunAsync(Cancel);
                }
                finally
                {
                    created = setup.Created;
                }
            });

            var authority = new CustomerAuthority(site.Safe);
            var request = (await clusters.GetCertificatesAsync(machine.Cluster, Cancel)).ClusterCsr;
            await clusters.InitializeAsync(machine.Cluster, authority.SignCluster(request, default, Time.GetUtcNow()), authority.ReadCertificate(), Cancel);
            await clusters.ActivateAsync(machine.Cluster, Encoding.ASCII.GetBytes(created!.ActivationCode), TestAdmins.Password, Cancel);
            await using var admin = await TestAdmins.LoginAsync(machine);
            Assert.Equal(created.Hsm, Assert.Single(machine.Hsms).Hsm);
        });

    [Fact]
    [Trait(TestSite.Procedure, "pod ceremony prepare")]
    public Task Preparation_creates_each_secret_once() => TestSite.RunAloneAsync(isInterrupted: true, async site =>
        {
            var machine = await site.StartMachineAsync("a");
            var folder = new CeremonyFolder(site["ceremony"]);
            var chart = new ChartSettings("hsm", "default", 1, [], [], [], [], Holders: ["ann", "ben"], Threshold: 2);
            var answers = site.Answers with { Organisation = "Example", Admins = ["admin"], Backups = "s3://backups" };
            using var typed = new TypedSecrets(folder, new byte[32], (_, prompt, _) =>
                [prompt.Contains("admin", StringComparison.Ordinal) ? TestAdmins.Password : []]
            );
            Dictionary<string, string> created = [];

            await site.RunAsync(machine, progress =>
            {
                progress.AfterStep = _ => Array.ForEach(ListSecrets(), file => created.TryAdd(file, File.ReadAllText(file)));
                var facts = new CeremonyFacts(CeremonyFacts.Create, ["admin"], chart, answers, [], [], null);
                var pod = new PodContext(machine.Layout, 0, folder, facts, typed, machine, progress, Time)
                {
                    FindObstacle = _ => throw new NotSupportedException(),
                };
                return new CeremonyPreparation(pod).RunAsync(Cancel);
            });

            Assert.Equal(created, ListSecrets().ToDictionary(file => file, File.ReadAllText));
            Assert.True(new CeremonyRoots(folder.PathOf(CeremonyFolder.Roots)).Exist);
            Assert.True(new CustomerAuthority(folder.PathOf(CeremonyFolder.Authority)).Exists);
            Assert.True(folder.Has(CeremonyFolder.KeyOf("admin")));
            Assert.True(folder.Has(CeremonyFolder.Prepared));
            Assert.Matches("^[0-9a-f]{64}$", folder.Read(CeremonyFolder.BackupKey));
            Assert.Equal(2, Directory.GetFiles(folder.PathOf(CeremonyFolder.Shares), "share-*.txt").Length);

            string[] ListSecrets() => Directory.GetFiles(folder.PathOf("vault"), "*", SearchOption.AllDirectories);
        });
}
