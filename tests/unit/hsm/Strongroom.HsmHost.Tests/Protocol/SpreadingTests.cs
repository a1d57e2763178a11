using Strongroom.Client;
using Strongroom.Client.Connections;
using Strongroom.Pkcs11;
using Strongroom.Wire;
using static Strongroom.HsmHost.Protocol.FakeCluster;

namespace Strongroom.HsmHost.Protocol;

/// <summary>Which HSM gets a call of the .NET client. Each client has a session key, so that its home never moves.</summary>
public sealed class SpreadingTests : IAsyncLifetime
{
    private readonly FakeCluster _cluster = new();
    private readonly HsmClient _client;
    private FakeHsm _home = null!;
    private FakeHsm[] _others = [];

    public SpreadingTests() => _client = _cluster.Client();

    public async ValueTask InitializeAsync()
    {
        await _client.LoginAsync(UserType.User, "app", default, Cancel);
        _home = await _cluster.CreateSessionKeyAsync(_client);
        _others = [.. _cluster.Hsms.Except([_home])];
    }

    public async ValueTask DisposeAsync()
    {
        await _client.DisposeAsync();
        _cluster.Dispose();
    }

    [Fact]
    [SystemTest(Needs.RealTime)]
    public async Task One_call_at_a_time_keeps_one_connection()
    {
        SlowDown();
        for (var i = 0; i < 10; i++)
        {
            await _cluster.SignAsync(_client);
        }

        Assert.InRange(_home.Count(Function.Perform), 10, int.MaxValue);
        Assert.Single(_client.Connections, connection => connection.Hsm!.Id == _home.Id);
    }

    [Fact]
    [SystemTest(Needs.RealTime)]
    public async Task Slow_work_uses_all_HSMs_with_one_session_at_the_others()
    {
        await SignUntilAsync(() => _others.All(hsm => hsm.Count(Function.Perform) > 10));
        Assert.All(_others, hsm => Assert.Single(hsm.Sessions.Distinct()));
    }

    [Fact]
    [SystemTest(Needs.RealTime)]
    public async Task Work_stays_at_home_with_a_session_key_or_a_quorum_token()
    {
        await SignUntilAsync(() => _others.All(hsm => hsm.Count(Function.Perform) > 0));
        Assert.All(await SignManyAsync(FakeHsm.SessionKey), hsm => Assert.Same(_home, hsm));
        await _client.GenerateQuorumTokenAsync(QuorumService.KeyUsage, TokenKey, Cancel);
        Assert.All(await SignManyAsync(), hsm => Assert.Same(_home, hsm));
    }

    [Theory]
    [InlineData(Ckr.UserNotLoggedIn)]
    [InlineData(Ckr.DeviceMemory)]
    [InlineData((ulong)Status.Behind)]
    [SystemTest(Needs.RealTime)]
    public async Task Refusal_by_another_HSM_is_asked_again_at_home(ulong refusal)
    {
        Array.ForEach(_others, hsm => hsm.Refusal = refusal);
        Assert.Equal([_home], await SignUntilAsync(() => _others.All(hsm => hsm.Count(Function.Perform) > 0)));
    }

    [Fact]
    [SystemTest(Needs.RealTime)]
    public async Task Refusal_about_the_data_is_final_at_any_HSM()
    {
        Array.ForEach(_others, hsm => hsm.Refusal = Ckr.SignatureInvalid);
        Assert.Equal(Ckr.SignatureInvalid, (await Assert.ThrowsAsync<HsmRefusedException>(() => SignUntilAsync(() => false))).Rv);
    }

    [Fact]
    [SystemTest(Needs.RealTime)]
    public async Task Ticket_that_another_HSM_refuses_is_kept()
    {
        Array.ForEach(_others, hsm => hsm.RefusesTickets = true);
        var before = _others.Sum(hsm => hsm.Count(Function.Attach));
        await SignUntilAsync(() => _others.Sum(hsm => hsm.Count(Function.Attach)) >= before + 2);
        await using (var single = _client.At(_others[0].EndPoint, Waiting.Limit))
        {
            await EchoAsync(single);
        }

        Assert.All(_others, hsm => Assert.Equal(0, hsm.Count(Function.Perform)));
        Array.ForEach(_others, hsm => hsm.RefusesTickets = false);
        await SignUntilAsync(() => _others.Any(hsm => hsm.Count(Function.Perform) > 0));
        Assert.All(_cluster.Hsms, hsm => Assert.Equal(0, hsm.Count(Function.CloseAllSessions)));
    }

    [Fact]
    [SystemTest(Needs.RealTime)]
    public async Task Key_tokens_of_the_KMS_are_used_at_all_HSMs()
    {
        SlowDown();
        await Waiting.UntilAsync(async () =>
        {
            await Task.WhenAll(Enumerable.Range(0, 32).Select(_ => UseKeyTokenAsync(_client, "RSASSA_PSS_SHA_256")));
            return _others.All(hsm => hsm.Count(Function.UseKeyToken) > 0);
        });
    }

    [Theory]
    [InlineData("RSASSA_PSS_SHA_256", Lane.AsymmetricKms)]
    [InlineData("ML_DSA_SHAKE_256", Lane.AsymmetricKms)]
    [InlineData("HMAC_SHA_256", Lane.General)]
    internal async Task Asymmetric_KMS_keys_get_their_own_connections(string algorithm, Lane lane)
    {
        await using var client = _cluster.Client(options => options with { FollowCluster = false, Connections = 1, AsymmetricKmsConnections = 1 });
        await Waiting.UntilAsync(async () =>
        {
            await UseKeyTokenAsync(client, "ECDSA_SHA_384");
            return client.Connections.Count(connection => connection.Hsm!.Connections.CountUsable(connection.Lane) == 1) == 2;
        });
        var done = new TaskCompletionSource();
        _cluster.Hsms[0].Work = () => done.Task;
        var call = UseKeyTokenAsync(client, algorithm);
        Assert.Equal(lane, client.Connections.Single(connection => connection.Load > 0).Lane);
        done.SetResult();
        await call;
    }

    [Fact]
    public async Task Only_stateless_calls_leave_a_silent_home()
    {
        var away = await Waiting.ForAsync(() => SignBesideSilentHomeAsync(), hsm => hsm != _home);
        Assert.Equal((true, 1UL), (away.IsLoggedIn, Assert.Single(away.Sessions.Distinct()) % 2));
        Assert.Same(_home, await SignBesideSilentHomeAsync(FakeHsm.SessionKey));

        Array.ForEach(_others, hsm => hsm.Refusal = Ckr.SignatureInvalid);
        await Waiting.UntilAsync(async () => await Record.ExceptionAsync(() => SignBesideSilentHomeAsync()) is HsmRefusedException);

        await _client.GenerateQuorumTokenAsync(QuorumService.KeyUsage, TokenKey, Cancel);
        Assert.Same(_home, await SignBesideSilentHomeAsync());
    }

    [Fact]
    public async Task Home_serves_the_calls_that_other_HSMs_refuse()
    {
        _others[0].Refusal = Ckr.DeviceMemory;
        _others[1].Refusal = (ulong)Status.Behind;

        // The client asks the second HSM only because it avoids the first one.
        await Waiting.UntilAsync(async () =>
        {
            Assert.Same(_home, await SignBesideSilentHomeAsync());
            return _others.All(hsm => hsm.Count(Function.Perform) > 0);
        });
    }

    [Fact]
    public void Only_requests_without_state_may_go_anywhere()
    {
        var perform = new PerformRequest(2, 1, new(1, 0), TokenKey, default);
        var performFor = new PerformForRequest("id", 2, 1, new(1, 0), TokenKey, default);
        object[] stateless =
        [
            perform,
            performFor,
            default(GenerateRandomRequest),
            default(SealDataRequest),
            default(SealKeyPairRequest),
            default(OpenDataRequest),
            default(ResealDataRequest),
            default(UseKeyTokenRequest),
        ];
        object[] stateful = [perform with { Key = FakeHsm.SessionKey }, performFor with { Key = FakeHsm.SessionKey }, default(UpdateRequest)];
        ulong[] aboutData =
        [
            Ckr.SignatureInvalid,
            Ckr.SignatureLenRange,
            Ckr.DataInvalid,
            Ckr.DataLenRange,
            Ckr.EncryptedDataInvalid,
            Ckr.EncryptedDataLenRange,
            Ckr.AeadDecryptFailed,
        ];

        Assert.All(stateless, request => Assert.True(Spreading.MayGoAnywhere(request)));
        Assert.All(stateful, request => Assert.False(Spreading.MayGoAnywhere(request)));
        Assert.Equal((9UL, 9UL), (Spreading.WithSession(perform, 9).Session, Spreading.WithSession(performFor, 9).Session));
        Assert.All(aboutData, rv => Assert.True(Spreading.IsAboutData(new("Perform", rv, ""))));
        Assert.False(Spreading.IsAboutData(new("Perform", Ckr.KeyHandleInvalid, "")));
    }

    // This covers every request of the protocol, including future ones. A default request names no session object.
    [Fact]
    public void Every_request_stays_at_home_unless_it_is_listed_here()
    {
        string[] stateless =
        [
            nameof(GenerateRandomRequest),
            nameof(OpenDataRequest),
            nameof(PerformForRequest),
            nameof(PerformRequest),
            nameof(ResealDataRequest),
            nameof(SealDataRequest),
            nameof(SealKeyPairRequest),
            nameof(UseKeyTokenRequest),
        ];
        var requests = typeof(PerformRequest).Assembly.GetTypes().Where(type => type.GetInterface(typeof(IWireRequest<,>).Name) is not null);

        var spread = requests.Where(type => Spreading.MayGoAnywhere(Activator.CreateInstance(type)));

        Assert.Equal(stateless, spread.Select(type => type.Name).Order(StringComparer.Ordinal));
    }

    private Task<FakeHsm> SignBesideSilentHomeAsync(ulong key = TokenKey)
    {
        foreach (var connection in _client.Connections.Where(open => open.Hsm!.Id == _home.Id))
        {
            connection.Hsm!.Connections.IsSilent = true;
        }

        return _cluster.SignAsync(_client, key, session: 1000);
    }

    private static Task<UseKeyTokenReply> UseKeyTokenAsync(HsmClient client, string algorithm) =>
        client.CallAsync<UseKeyTokenRequest, UseKeyTokenReply>(new("", "", default, 0, algorithm, false, default, default), Cancel);

    // The client spreads only work that takes time.
    private void SlowDown() => Array.ForEach(_cluster.Hsms, hsm => hsm.Work = () => RealTime.PassAsync(20));

    private Task<FakeHsm[]> SignManyAsync(ulong key = TokenKey) =>
        Task.WhenAll(Enumerable.Range(1, 32).Select(session => _cluster.SignAsync(_client, key, 2 * (ulong)session)));

    // Returns the HSMs that have signed.
    private async Task<FakeHsm[]> SignUntilAsync(Func<bool> isDone)
    {
        SlowDown();
        var signers = new HashSet<FakeHsm>();
        await Waiting.UntilAsync(async () =>
        {
            signers.UnionWith(await SignManyAsync());
            return isDone();
        });
        return [.. signers];
    }
}
