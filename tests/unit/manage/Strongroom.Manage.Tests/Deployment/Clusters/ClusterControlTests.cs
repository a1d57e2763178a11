using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Hsms;
using Strongroom.Manage.Tests.Deployment.Hsms;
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
    }

    [Fact]
    public async Task Clients_get_the_present_CA_of_a_cluster_that_has_a_certificate()
    {
        await using var site = new ScriptedServingHsm();
        var clusters = new ClusterControl(site.Layout);
        var real = await clusters.GetCertificatesAsync(site.Cluster, Cancel);

        Assert.Equal(Problem.NotInitialized, await ProblemAsync(real with { ClusterCertificate = "" }));
        Assert.Equal(Problem.NotInitialized, await ProblemAsync(real with { TrustAnchor = "" }));
        clusters.KeepTrust(site.Cluster, "earlier");
        Assert.Equal(Problem.Unavailable, await ProblemAsync(real with { ClusterCertificate = "" }));
        Assert.Equal("earlier", await ReachAsync(real with { TrustAnchor = "" }));
        Assert.Equal("renewed", await ReachAsync(real with { TrustAnchor = "renewed" }));

        async Task<Problem> ProblemAsync(GetCertificatesReply reply) => (await Assert.ThrowsAsync<RefusalException>(() => ReachAsync(reply))).Problem;

        async Task<string> ReachAsync(GetCertificatesReply reply)
        {
            site.Hsm.On((GetCertificatesRequest _) => reply);
            var (hsms, key) = await clusters.ReachAsync(site.Cluster, Cancel);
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
        Assert.Empty(await clusters.DescribeElsewhereAsync(machine.Cluster, Cancel));
        machine.AddRemote();

        var remote = Assert.Single(await clusters.DescribeElsewhereAsync(machine.Cluster, Cancel));
        await File.WriteAllTextAsync(Path.Combine(folder, "cluster.crt"), ScriptedServingHsm.Authority, Cancel);
        await File.WriteAllTextAsync(Path.Combine(folder, "customerCA.crt"), "anchor", Cancel);
        var (hsms, _) = await clusters.ReachAsync(machine.Cluster, Cancel);

        Assert.Equal(new HsmDescription(ScriptedHsms.Remote, CloudHsmState.Degraded, "", "127.0.0.9", "b"), remote with { Cause = "" });
        Assert.NotEqual("", remote.Cause);
        Assert.Equal("127.0.0.9:2223", $"{hsms[0]}");
        Assert.Equal("anchor", await File.ReadAllTextAsync(clusters.TrustAnchorFile(machine.Cluster), Cancel));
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
    }
}
