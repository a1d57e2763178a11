using System.Text;
using Strongroom.Client;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Protocol;

/// <summary>Three fake HSMs that list each other, and the calls that tests of the .NET client make.</summary>
internal sealed class FakeCluster : IDisposable
{
    public const ulong TokenKey = 1;

    private readonly TestAuthority _customer = new("customer");

    public FakeCluster()
    {
        Hsms = [new(_customer), new(_customer), new(_customer)];
        Array.ForEach(Hsms, hsm => hsm.Listed = Hsms);
    }

    public FakeHsm[] Hsms { get; }

    public static CancellationToken Cancel => TestContext.Current.CancellationToken;

    /// <summary>A client that knows only the first HSM. None of its time limits ends during a test.</summary>
    public HsmClient Client(Func<HsmClientOptions, HsmClientOptions>? change = null)
    {
        var options = new HsmClientOptions
        {
            ClusterId = TestHsm.Cluster,
            Hsms = [Hsms[0].EndPoint],
            Trust = TestHsm.Trust(_customer, null),
            ReachWithin = TimeSpan.FromMinutes(5),
            AnswerWithin = TimeSpan.FromMinutes(5),
            Patience = TimeSpan.FromMinutes(5),
        };
        return new HsmClient(change?.Invoke(options) ?? options);
    }

    public FakeHsm HomeOf(HsmClient client) => Hsms.Single(hsm => hsm.Id == client.Home);

    /// <summary>Gives the client a session object in session 3, so that it keeps its home. Returns the home.</summary>
    public async Task<FakeHsm> CreateSessionKeyAsync(HsmClient client)
    {
        await client.CallAsync<CreateObjectRequest, CreateObjectReply>(new(3, 1, []), Cancel);
        return HomeOf(client);
    }

    /// <summary>Returns the HSM that has signed.</summary>
    public async Task<FakeHsm> SignAsync(HsmClient client, ulong key = TokenKey, ulong session = 3)
    {
        var reply = await client.CallAsync<PerformRequest, PerformReply>(new(session, (ulong)Use.Sign, new WireMechanism(1, 0), key, default), Cancel);
        return Hsms.Single(hsm => hsm.Id == Encoding.ASCII.GetString(reply.Data.Span));
    }

    public static async Task EchoAsync(HsmClient client) =>
        Assert.Equal(new byte[] { 7 }, (await client.EchoAsync(new byte[] { 7 }, Cancel).WaitAsync(Waiting.Limit, Cancel)).ToArray());

    public void Dispose()
    {
        Array.ForEach(Hsms, hsm => hsm.Dispose());
        _customer.Dispose();
    }
}
