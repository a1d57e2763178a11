using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Hsms;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Metrics;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Clusters;

public sealed class ClusterControlTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(HsmState.Sealed, HsmState.Active, 1)]
    [InlineData(HsmState.Unaccepted, HsmState.Initialized, 1)]
    [InlineData(HsmState.Active, HsmState.Sealed, 0)]
    [InlineData(HsmState.Sealed, HsmState.Failed, 0)]
    public async Task Repair_is_approved_by_an_HSM_that_serves_or_else_by_the_first(HsmState ofFirst, HsmState ofSecond, int chosen)
    {
        await using var machine = new ScriptedHsms();
        ScriptedHsmSocket[] hsms = [machine.Add(), machine.Add()];
        hsms[0].Enter(ofFirst);
        hsms[1].Enter(ofSecond);
        (string Hsm, string Statement, string Admin) asked = ("", "", "");
        foreach (var hsm in hsms)
        {
            hsm.On<ApproveRepairRequest, ApproveRepairReply>(request =>
            {
                asked = (hsm.Name, request.Statement, request.Words[0].User);
                return new("proof"u8.ToArray());
            });
        }

        WireAdminWord[] admins = [new("alice", "password"u8.ToArray(), default)];

        var approval = await new ClusterControl(machine.Layout).ApproveRepairAsync(machine.Cluster, "repair", admins, Cancel);

        Assert.Equal((hsms[chosen].Name, "repair", "alice"), asked);
        Assert.Equal("proof"u8.ToArray(), approval.ToArray());
    }

    [Fact]
    public async Task Excepted_HSM_is_never_chosen_although_it_serves()
    {
        await using var machine = new ScriptedHsms();
        var clusters = new ClusterControl(machine.Layout);
        var first = machine.Add();

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => clusters.ServingHsmAsync(machine.Cluster, first.Name, Cancel));
        Assert.Contains("is the only HSM", refusal.Message, StringComparison.Ordinal);

        var second = machine.Add();
        second.Enter(HsmState.Sealed);
        Assert.Equal(second.Name, (await clusters.ServingHsmAsync(machine.Cluster, first.Name, Cancel)).Hsm);
    }

    [Theory]
    [InlineData(HsmState.Active, HsmState.Active, CloudHsmState.Active, CloudHsmState.Active)]
    [InlineData(HsmState.Active, HsmState.Sealed, CloudHsmState.Degraded, CloudHsmState.Degraded)]
    [InlineData(HsmState.Initialized, HsmState.Failed, CloudHsmState.Degraded, CloudHsmState.Degraded)]
    [InlineData(HsmState.Active, HsmState.Unaccepted, CloudHsmState.Degraded, CloudHsmState.Degraded)]
    [InlineData(HsmState.Uninitialized, HsmState.Initialized, CloudHsmState.Initialized, CloudHsmState.Active)]
    [InlineData(HsmState.Blank, HsmState.Uninitialized, CloudHsmState.Uninitialized, CloudHsmState.Active)]
    [InlineData(HsmState.Active, HsmState.Blank, CloudHsmState.CreateInProgress, CloudHsmState.CreateInProgress)]
    public async Task State_of_the_cluster_follows_its_HSMs(HsmState first, HsmState second, CloudHsmState ofCluster, CloudHsmState ofSecond)
    {
        await using var machine = new ScriptedHsms();
        machine.Add().Enter(first);
        var hsm = machine.Add();
        hsm.Enter(second);

        var described = await new ClusterControl(machine.Layout).DescribeAsync(machine.Cluster, Cancel);

        Assert.Equal((MachineFolder.ClusterName, ofCluster, "NON_FIPS"), (described.Cluster, described.State, described.Mode));
        Assert.Equal(new HsmDescription(hsm.Name, ofSecond, "", "127.0.0.1", "a"), described.Hsms[1]);
    }

    [Fact]
    public void Cluster_needs_an_id_only_when_there_are_several()
    {
        using var machine = new MachineFolder();
        var clusters = new ClusterControl(machine.Layout);
        Assert.Equal(Problem.NoCluster, Assert.Throws<RefusalException>(() => clusters.Find(null)).Problem);
        machine.AddHsm();
        Assert.Equal(MachineFolder.ClusterName, clusters.Find(null).Cluster);
        machine.Save(new("cluster-zzzzzzzzzzz", "FIPS", default));

        Assert.Equal(Problem.SeveralClusters, Assert.Throws<RefusalException>(() => clusters.Find(null)).Problem);
        Assert.Empty(clusters.Hsms(clusters.Find("cluster-zzzzzzzzzzz")));
        Assert.Contains("it has: ", Assert.Throws<RefusalException>(() => clusters.Find("cluster-yyyyyyyyyyy")).Message);
        Assert.Equal("FIPS", clusters.Adopt("cluster-zzzzzzzzzzz", "NON_FIPS", new TestClock()).Mode);
        var clock = new TestClock();
        var adopted = clusters.Adopt("cluster-yyyyyyyyyyy", "FIPS", clock);
        var created = ClusterControl.New("FIPS", clock);
        Assert.Equal(("cluster-yyyyyyyyyyy", "FIPS", clock.Now), (adopted.Cluster, adopted.Mode, adopted.Created));
        Assert.Equal(("FIPS", clock.Now), (created.Mode, created.Created));
    }

    [Fact]
    public async Task Clients_get_the_present_CA_of_a_cluster_that_has_a_certificate()
    {
        await using var site = new ScriptedServingHsm();
        var clusters = new ClusterControl(site.Layout);
        var real = await clusters.GetCertificatesAsync(site.Cluster, Cancel);

        Assert.Equal(Problem.NotInitialized, await ProblemAsync(real with { ClusterCertificate = "" }));
        Assert.Equal(Problem.NotInitialized, await ProblemAsync(real with { TrustAnchor = "" }));
        clusters.SaveTrustAnchor(site.Cluster, "earlier");
        Assert.Equal(Problem.Unavailable, await ProblemAsync(real with { ClusterCertificate = "" }));
        Assert.Equal("earlier", await ReachAsync(real with { TrustAnchor = "" }));
        Assert.Equal("renewed", await ReachAsync(real with { TrustAnchor = "renewed" }));

        async Task<Problem> ProblemAsync(GetCertificatesReply reply) => (await Assert.ThrowsAsync<RefusalException>(() => ReachAsync(reply))).Problem;

        async Task<string> ReachAsync(GetCertificatesReply reply)
        {
            site.Hsm.On((GetCertificatesRequest _) => reply);
            var (hsms, key) = await clusters.RefreshTrustAsync(site.Cluster, Cancel);
            Assert.Equal((site.EndPoint, ScriptedServingHsm.Key), (Assert.Single(hsms), key));
            return await File.ReadAllTextAsync(clusters.TrustAnchorFile(site.Cluster), Cancel);
        }
    }

    [Fact]
    public async Task First_HSM_creates_the_cluster_and_the_CA_is_kept_only_when_it_is_accepted()
    {
        await using var machine = new ScriptedHsms();
        var first = machine.Add();
        machine.Add();
        var clusters = new ClusterControl(machine.Layout);
        var sent = "";
        first.On((CreateClusterRequest request) => new CreateClusterReply($"{request.Cluster} {request.Mode}"));

        var created = await clusters.CreateClusterAsync(machine.Cluster, Cancel);
        await Assert.ThrowsAsync<HsmRefusedException>(() => clusters.InitializeAsync(machine.Cluster, "leaf", "refused", Cancel));
        Assert.False(File.Exists(clusters.TrustAnchorFile(machine.Cluster)));
        first.On<InitializeRequest, InitializeReply>(request =>
        {
            sent = $"{request.SignedCert} {request.TrustAnchor}";
            return new();
        });
        await clusters.InitializeAsync(machine.Cluster, "leaf", "anchor", Cancel);

        Assert.Equal(new CreatedCluster(MachineFolder.ClusterName, first.Name, $"{MachineFolder.ClusterName} NON_FIPS"), created);
        Assert.Equal(("leaf anchor", "anchor"), (sent, await File.ReadAllTextAsync(clusters.TrustAnchorFile(machine.Cluster), Cancel)));
    }

    [Fact]
    public async Task Root_of_trust_is_a_file_only_when_no_HSM_has_another_and_an_empty_cluster_is_refused()
    {
        using var machine = new MachineFolder();
        var clusters = new ClusterControl(machine.Layout);
        var refusal = await Assert.ThrowsAsync<RefusalException>(() => clusters.CreateClusterAsync(machine.Cluster, Cancel));
        Assert.Equal((Problem.NoHsm, MachineFolder.ClusterName), (refusal.Problem, refusal.Subject));
        Assert.Equal(CloudHsmState.Uninitialized, (await clusters.DescribeAsync(machine.Cluster, Cancel)).State);
        refusal = await Assert.ThrowsAsync<RefusalException>(() => clusters.GetCertificatesAsync(machine.Cluster, Cancel));
        Assert.Equal((Problem.NoHsm, MachineFolder.ClusterName), (refusal.Problem, refusal.Subject));
        Assert.EndsWith("has no HSM.", refusal.Message);

        machine.AddHsm();
        Assert.Equal("file", clusters.RootOfTrust(machine.Cluster));
        machine.AddHsm(root: "passphrase");
        Assert.Equal("passphrase", clusters.RootOfTrust(machine.Cluster));
    }

    [Fact]
    public async Task Other_machines_are_known_from_the_files_while_no_HSM_here_serves()
    {
        await using var machine = new ScriptedHsms();
        var folder = machine.Layout.Hsm(machine.Add().Deployed.Id);
        var clusters = new ClusterControl(machine.Layout);
        Assert.Empty(await clusters.DescribeRemoteHsmsAsync(machine.Cluster, Cancel));
        machine.AddRemote();

        var remote = Assert.Single(await clusters.DescribeRemoteHsmsAsync(machine.Cluster, Cancel));
        await File.WriteAllTextAsync(Path.Combine(folder, "cluster.crt"), ScriptedServingHsm.Authority, Cancel);
        await File.WriteAllTextAsync(Path.Combine(folder, "customerCA.crt"), "anchor", Cancel);
        var (hsms, _) = await clusters.RefreshTrustAsync(machine.Cluster, Cancel);

        Assert.Equal(new HsmDescription(ScriptedHsms.Remote, CloudHsmState.Degraded, "", "127.0.0.9", "b"), remote with { Cause = "" });
        Assert.NotEqual("", remote.Cause);
        Assert.Equal("127.0.0.9:2223", $"{hsms[0]}");
        Assert.Equal("anchor", await File.ReadAllTextAsync(clusters.TrustAnchorFile(machine.Cluster), Cancel));
        machine.Stop(clusters.Hsms(machine.Cluster)[0].Hsm);
        Assert.Equal("anchor", (await clusters.FindCertificatesAsync(machine.Cluster, Cancel)).TrustAnchor);
    }

    [Fact]
    public async Task Acceptance_waives_the_FIPS_provider_only_on_request()
    {
        await using var machine = new ScriptedHsms();
        var hsm = machine.Add();
        hsm.On((AcceptStoreRequest _) => new AcceptStoreReply(1, 0, 0));
        hsm.On((AcceptStoreAndWaiveRequest _) => new AcceptStoreAndWaiveReply(2, 0, 0));
        var clusters = new ClusterControl(machine.Layout);

        Assert.Equal(1UL, (await clusters.AcceptStoreAsync(hsm.Deployed, [], Cancel)).Epoch);
        Assert.Equal(2UL, (await clusters.AcceptStoreAsync(hsm.Deployed, [], Cancel, waivesFipsProvider: true)).Epoch);

        WireAdminWord[] admins = [new("alice", default, default), new("bob", default, default)];
        hsm.On((AcceptStoreAndWaiveRequest asked) => new AcceptStoreAndWaiveReply((ulong)asked.Words.Length, 0, 0));
        var waived = await clusters.AcceptStoreAsync(hsm.Deployed, admins, Cancel, waivesFipsProvider: true);
        Assert.Equal(2UL, waived.Epoch);
        hsm.On((AcceptStoreRequest asked) => new AcceptStoreReply((ulong)asked.Words.Length, 0, 0));
        Assert.Equal(2UL, (await clusters.AcceptStoreAsync(hsm.Deployed, admins, Cancel)).Epoch);
    }

    [Fact]
    public async Task Description_says_why_an_HSM_does_not_serve()
    {
        await using var machine = new ScriptedHsms();
        var created = new TestClock().Now;
        machine.Folder.Save(machine.Cluster with { Created = created });
        machine.Add().Stop();
        var hsm = machine.Add();
        var reply = new DescribeHsmReply(hsm.Name, "", (ulong)HsmState.Sealed, "waits", "file", "", 0, 0, 0, []);
        hsm.On((DescribeHsmRequest _) => reply);
        machine.AddRemote();
        var clusters = new ClusterControl(machine.Layout);

        var described = await clusters.DescribeAsync(machine.Cluster, Cancel);
        var remote = Assert.Single(await clusters.DescribeRemoteHsmsAsync(machine.Cluster, Cancel));

        Assert.Equal((created, CloudHsmState.Degraded), (described.Created, described.Hsms[0].State));
        Assert.StartsWith("no HSM answers at", described.Hsms[0].Cause);
        Assert.Equal("waits", described.Hsms[1].Cause);
        Assert.StartsWith("no HSM answers at", remote.Cause);
    }

    [Fact]
    public async Task Certificates_come_from_an_HSM_that_serves()
    {
        await using var machine = new ScriptedHsms();
        machine.Add().Stop();
        machine.Add().On((GetCertificatesRequest _) => new GetCertificatesReply("", "", "", "", "leaf", "anchor"));

        var certificates = await new ClusterControl(machine.Layout).GetCertificatesAsync(machine.Cluster, Cancel);

        Assert.Equal("anchor", certificates.TrustAnchor);
    }

    [Fact]
    public async Task Busy_HSM_is_asked_again_only_with_liveness()
    {
        await using var machine = new ScriptedHsms();
        machine.Add().Enter(HsmState.Sealed);
        var busy = machine.Add();
        var reply = new DescribeHsmReply(busy.Name, "", (ulong)HsmState.Active, "", "file", "", 0, 0, 0, []);
        var toMiss = 0;
        busy.On((DescribeHsmRequest _) => AnswerOrMiss(reply));
        var report = new GetHsmReportReply(HsmReport.Format, busy.Report.Encode());
        busy.On((GetHsmReportRequest _) => AnswerOrMiss(report));
        var hasty = new ClusterControl(machine.Layout);
        var patient = new ClusterControl(machine.Layout) { Liveness = new(new ScriptedServingHsm.SkippingClock()) };

        toMiss = 1;
        Assert.NotEqual(busy.Name, (await hasty.ServingHsmAsync(machine.Cluster, null, Cancel)).Hsm);
        toMiss = 2;
        Assert.Equal(busy.Name, (await patient.ServingHsmAsync(machine.Cluster, null, Cancel)).Hsm);
        toMiss = 2;
        Assert.Equal(busy.Report.Version, (await patient.ReportAsync(busy.Deployed, Cancel)).Version);

        // The exception closes the connection without an answer.
        T AnswerOrMiss<T>(T answer) => Interlocked.Decrement(ref toMiss) < 0 ? answer : throw new IOException("busy");
    }

    [Fact]
    public async Task Hsm_without_a_report_in_this_format_is_named_as_too_new_or_too_old()
    {
        await using var machine = new ScriptedHsms();
        var hsm = machine.Add();
        var clusters = new ClusterControl(machine.Layout);

        hsm.On((GetHsmReportRequest _) => new GetHsmReportReply(HsmReport.Format + 1, "later"u8.ToArray()));
        Assert.Contains("a later version", await ReadCauseAsync());
        hsm.Refuse(Function.GetHsmReport, Ckr.FunctionNotSupported, "unknown");
        Assert.Contains("a version before 0.11.0", await ReadCauseAsync());
        hsm.Refuse(Function.GetHsmReport, Ckr.DeviceError, "broken");
        Assert.Equal("broken", await ReadCauseAsync());

        async Task<string> ReadCauseAsync() => (await Assert.ThrowsAsync<HsmRefusedException>(() => clusters.ReportAsync(hsm.Deployed, Cancel))).Cause;
    }

    [Fact]
    public async Task Only_an_active_cluster_in_etcd_is_asked_for_its_HSMs_on_other_machines()
    {
        await using var site = new ScriptedServingHsm();
        var settings = site.Layout.HsmSettings(site.Hsm.Deployed.Id);
        await File.WriteAllTextAsync(settings, """{"store": "etcd://unused"}""", Cancel);
        var clusters = new ClusterControl(site.Layout);

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => clusters.DescribeAsync(site.Cluster, Cancel));
        Assert.Contains("does not say which HSMs it has on other machines", refusal.Message);

        site.Hsm.Enter(HsmState.Sealed);
        Assert.Single((await clusters.DescribeAsync(site.Cluster, Cancel)).Hsms);

        site.Hsm.Enter(HsmState.Active);
        WireHsmPlace[] own = [new(site.Hsm.Name, $"{site.EndPoint.Address}", 2223, "a")];
        site.Hsm.On((ListHsmsRequest _) => new ListHsmsReply(own));
        Assert.Single((await clusters.DescribeAsync(site.Cluster, Cancel)).Hsms);
    }

    [Fact]
    public async Task Clients_get_the_client_certificate_even_when_it_is_configured_later()
    {
        await using var site = new ScriptedServingHsm();
        var clusters = new ClusterControl(site.Layout);
        var before = await clusters.ClientOptionsAsync(site.Cluster, Cancel);
        using var issuer = new TestAuthority("issuer");
        using var certificate = issuer.IssueServer(IPAddress.Loopback);
        using ECDsa key = certificate.GetECDsaPrivateKey()!;
        var both = site.Folder.PathOf("client.pem");
        var pem = $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n";
        await File.WriteAllTextAsync(both, pem, Cancel);
        ClientConfiguration.Hsm[] hsms = [new($"{site.EndPoint.Address}", site.EndPoint.Port)];
        var ca = clusters.TrustAnchorFile(site.Cluster);
        var entry = new ClientConfiguration.Cluster(site.Cluster.Cluster, "hsm1", ca, ScriptedServingHsm.Key, hsms)
        {
            ClientCertPath = both,
            ClientKeyPath = both,
        };
        new ClientConfiguration([entry], new(site.Folder.PathOf("log"), "info")).Write(site.Layout);

        var after = await clusters.ClientOptionsAsync(site.Cluster, Cancel);

        Assert.Null(before.ClientCertificate);
        Assert.Equal(certificate.Thumbprint, before.ReadClientCertificate!()?.TargetCertificate.Thumbprint);
        Assert.Equal(certificate.Thumbprint, after.ClientCertificate?.TargetCertificate.Thumbprint);
        Assert.Equal((MachineFolder.ClusterName, "strongroom"), ($"{after.ClusterId}", $"{after.Application}"));
    }
}
