using System.Net;
using System.Text;
using Strongroom.Deployment;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Hsms.Adding;
using Strongroom.Manage.Tests.Deployment.Backups;
using Strongroom.Manage.Tests.Deployment.Clusters;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Hsms.Adding;

public sealed class HsmApplicantTests : IAsyncDisposable
{
    private readonly ScriptedServingHsm _site = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private HsmApplicant Applicant => new(_site.Layout, _site.Time);

    private string Sent => _site.Folder.PathOf("sent");

    [Theory]
    [InlineData(true, null)]
    [InlineData(false, "file")]
    public async Task Application_says_whether_a_person_chose_the_root_of_trust(bool isChosen, string? unchosen)
    {
        _site.Hsm.On((RequestMembershipRequest request) => new RequestMembershipReply(Encoding.UTF8.GetBytes(request.Cluster)));
        _site.Hsm.On((GetIdentityRequestsRequest _) => new GetIdentityRequestsReply("csr"));

        var sent = HostAdmission.Read(Sent, await Applicant.ApplyAsync(_site.Hsm.Deployed, isChosen, Sent, Cancel));

        var expected = new SentApplication(MachineFolder.ClusterName, _site.Hsm.Name, $"{_site.EndPoint.Address}", "csr", sent.Application)
        {
            RootOfTrust = "file",
            UnchosenRootOfTrust = unchosen,
            Directory = _site.Layout.Root,
            KmsKey = sent.KmsKey,
        };
        Assert.Equal(expected, sent);
        Assert.Empty(sent.KmsKey ?? []);
        Assert.Equal(MachineFolder.ClusterName, Encoding.UTF8.GetString(sent.Application));
    }

    [Fact]
    public void Servers_are_created_once_with_the_port_and_the_region_of_the_model()
    {
        var (hsm, files) = (_site.Hsm.Deployed, new EndpointFiles(_site.Layout));

        Applicant.CreateServers(hsm, new(1, "127.0.0.7", 4711, "xx-west-2", false), IPAddress.Loopback);

        var (endpoint, kms) = (files.Read()!, new KmsFiles(_site.Layout).Require());
        Assert.Equal(("https://127.0.0.1:4711", "xx-west-2", true), (endpoint.Url, endpoint.Region, endpoint.AwaitsCertificate));
        Assert.Equal((hsm.Cluster, true), (kms.Cluster, kms.IsShared));

        files.Write(endpoint with { AwaitsCertificate = false });
        Applicant.CreateServers(hsm, endpoint, IPAddress.Loopback);
        Assert.False(files.Read()!.AwaitsCertificate);
    }

    [Theory]
    [InlineData(HsmState.Blank, "", "install owner manufacturer; join 7 True")]
    [InlineData(HsmState.Blank, "installed", "join 7 True")]
    [InlineData(HsmState.Active, "installed", "")]
    public async Task Join_does_the_remaining_steps_and_takes_the_facts_of_the_cluster(HsmState state, string identity, string calls)
    {
        var hsm = _site.Hsm;
        hsm.Enter(state);
        hsm.On((GetCertificatesRequest _) => new GetCertificatesReply("", "", identity, "", "", "anchor"));
        _site.Note((InstallIdentityRequest request) => $"install {request.Owner} {request.Manufacturer}", new InstallIdentityReply());
        hsm.On<JoinRequest, JoinReply>(request =>
        {
            var hasSettings = File.ReadAllText(_site.Layout.HsmSettings(hsm.Deployed.Id)).Contains("zeroizeAfterFailedUnseals", StringComparison.Ordinal);
            _site.Note($"join {request.Admission.Span[0]} {hasSettings}");
            hsm.Enter(HsmState.Active);
            return new();
        });
        var admission = new SentAdmission(MachineFolder.ClusterName, "FIPS", DateTimeOffset.UnixEpoch, hsm.Name, "owner", "manufacturer", [7])
        {
            Settings = new("""{"zeroizeAfterFailedUnseals":5}""", []),
        };

        await Assert.ThrowsAsync<RefusalException>(() => JoinAsync(admission with { Hsm = ScriptedHsms.Remote }));
        await JoinAsync(admission);

        var cluster = Assert.Single(DeploymentFile.Read(_site.Layout).Clusters);
        Assert.Equal(calls, _site.Calls);
        Assert.Equal(("FIPS", DateTimeOffset.UnixEpoch), (cluster.Mode, cluster.Created));
        Assert.Equal("anchor", File.ReadAllText(new ClusterControl(_site.Layout).TrustAnchorFile(cluster)));

        hsm.Report = hsm.Report with { Module = new() { LacksKmsKeys = true } };
        hsm.Enter(HsmState.Failed);
        await Assert.ThrowsAsync<RefusalException>(() => JoinAsync(admission));
    }

    [Theory]
    [InlineData("127.0.0.7", "127.0.0.1")]
    [InlineData("0.0.0.0", "0.0.0.0")]
    public async Task Admission_with_an_endpoint_creates_and_starts_the_servers(string model, string address)
    {
        await using var machine = new SupervisedHsms();
        var hsm = machine.Add(HsmState.Initialized);
        hsm.On((GetCertificatesRequest _) => new GetCertificatesReply("", "", "", "", "", "anchor"));
        var admission = new SentAdmission(MachineFolder.ClusterName, "NON_FIPS", default, hsm.Name, "", "", [7])
        {
            Endpoint = new(1, model, 4711, "xx-west-2", false),
        };
        var sha256 = SentFile.Write(Sent, admission, SentJson.Default.SentAdmission);

        await new HsmApplicant(machine.Layout, machine.Time).JoinAsync(Sent, sha256, Cancel);

        Assert.Equal(address, new EndpointFiles(machine.Layout).Read()?.Address);
        Assert.NotEqual(0, machine.Reloads);
    }

    [Fact]
    public async Task Clients_of_the_machine_learn_the_address_of_the_joined_hsm()
    {
        var file = ClientConfiguration.PathIn(_site.Layout);
        File.WriteAllText(file, $$"""{"clusters":[{"cluster_id":"{{MachineFolder.ClusterName}}","hsms":[]}]}""");

        await Applicant.FinishAsync(_site.Cluster, _site.Hsm.Deployed, Cancel);

        Assert.Contains($"\"{_site.EndPoint.Address}\"", File.ReadAllText(file));
    }

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    private async Task JoinAsync(SentAdmission admission) =>
        await Applicant.JoinAsync(Sent, SentFile.Write(Sent, admission, SentJson.Default.SentAdmission), Cancel);
}
