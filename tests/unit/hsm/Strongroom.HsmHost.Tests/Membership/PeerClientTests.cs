using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Client;
using Strongroom.Hsm.Outcomes;
using Strongroom.HsmHost.Protocol;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Membership;

[SystemTest(Needs.Processes)]
public sealed class PeerClientTests(TestHsm hsm) : IClassFixture<TestHsm>
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private DnsEndPoint Address => new(hsm.EndPoint.Address.ToString(), hsm.EndPoint.Port);

    [Fact]
    public async Task Hsm_of_the_cluster_answers()
    {
        var info = await AskAsync(TestHsm.Cluster, await ReadClusterKeyAsync(), Address, Cancel);

        Assert.Equal(TestHsm.Hsm, info?.Hsm);
    }

    [Fact]
    public async Task Hsm_of_this_version_is_not_too_old() =>
        Assert.False(await new PeerClient(TestHsm.Cluster, await ReadClusterKeyAsync(), null).IsTooOldAsync(Address, Cancel));

    [Theory]
    [InlineData("reads format 10", true)]
    [InlineData("refuses the protocol", true)]
    [InlineData("reads format 11", false)]
    [InlineData("is overloaded", false)]
    [InlineData("is stopped", false)]
    public async Task Only_an_hsm_that_shows_an_old_program_is_too_old(string behaviour, bool isTooOld)
    {
        using var customer = new TestAuthority("customer");
        using var peer = new FakeHsm(customer) { IsStopped = behaviour == "is stopped" };
        var readForm = behaviour == "reads format 11" ? 11UL : 10UL;
        peer.On<GetClusterHealthRequest, GetClusterHealthReply>(_ => new(StoreAway: false, [], [], readForm, WrittenForm: 10));
        if (behaviour is "refuses the protocol" or "is overloaded")
        {
            var code = behaviour == "is overloaded" ? Rv.DeviceMemory : Rv.FunctionNotSupported;
            peer.On<HelloRequest, HelloReply>(_ => throw new HsmRefusedException("Hello", (ulong)code, behaviour));
        }

        var client = new PeerClient(TestHsm.Cluster, peer.PublicKey, null);

        Assert.Equal(isTooOld, await client.IsTooOldAsync(new DnsEndPoint("127.0.0.1", peer.EndPoint.Port), Cancel));
    }

    [Fact]
    public async Task Server_with_another_key_is_refused()
    {
        using var other = ECDsa.Create(ECCurve.NamedCurves.nistP256);

        Assert.Null(await AskAsync(TestHsm.Cluster, other.ExportSubjectPublicKeyInfo(), Address, Cancel));
    }

    [Fact]
    public async Task Hsm_of_another_cluster_is_refused_even_with_the_same_key() =>
        Assert.Null(await AskAsync("cluster-otherothero", await ReadClusterKeyAsync(), Address, Cancel));

    [Fact]
    public async Task Refused_request_gives_no_answer()
    {
        var client = new PeerClient(TestHsm.Cluster, await ReadClusterKeyAsync(), null);

        Assert.Null(await client.AskAsync<CompareHeadsRequest, CompareHeadsReply>(Address, new(new byte[8]), Cancel));
    }

    [Fact]
    public async Task Silent_server_gives_no_answer()
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        var address = new DnsEndPoint("127.0.0.1", ((IPEndPoint)silent.LocalEndpoint).Port);

        Assert.Null(await AskAsync(TestHsm.Cluster, [], address, Cancel));
    }

    [Fact]
    public async Task Cancellation_does_not_count_as_silence() =>
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => AskAsync(TestHsm.Cluster, [], Address, new(canceled: true)));

    private static Task<GetClusterInfoReply?> AskAsync(string cluster, byte[] key, DnsEndPoint address, CancellationToken cancel) =>
        new PeerClient(cluster, key, null).AskAsync<GetClusterInfoRequest, GetClusterInfoReply>(address, new(), cancel);

    private async Task<byte[]> ReadClusterKeyAsync()
    {
        await using var control = new ControlClient(Path.Combine(hsm.State, "control.sock"));
        using var certificate = X509Certificate2.CreateFromPem((await control.GetCertificatesAsync(Cancel)).ClusterCertificate);
        return certificate.PublicKey.ExportSubjectPublicKeyInfo();
    }
}
