using Strongroom.Client;
using Strongroom.Client.Connections;
using Strongroom.Pkcs11;
using Strongroom.Wire;
using static Strongroom.HsmHost.Protocol.FakeCluster;

namespace Strongroom.HsmHost.Protocol;

/// <summary>Which HSM gets a call of the .NET client. Each client has a session key, so that its home never moves.</summary>
[SystemTest(Needs.RealTime)]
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
        Array.ForEach(_cluster.Hsms, hsm => hsm.Work = () => RealTime.PassAsync(20));
    }

    public async ValueTask DisposeAsync()
    {
        await _client.DisposeAsync();
        _cluster.Dispose();
    }

    [Fact]
    public async Task One_call_at_a_time_keeps_one_connection()
    {
        for (var i = 0; i < 10; i++)
        {
            await _cluster.SignAsync(_client);
        }

        Assert.InRange(_home.Count(Function.Perform), 10, int.MaxValue);
        Assert.Single(_client.Connections, connection => connection.Hsm!.Id == _home.Id);
    }

    [Fact]
    public async Task Slow_work_uses_all_HSMs_with_one_session_at_the_others()
    {
        await SignUntilAsync(() => _others.All(hsm => hsm.Count(Function.Perform) > 10));
        Assert.All(_others, hsm => Assert.Single(hsm.Sessions.Distinct()));
    }

    [Fact]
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
    public async Task Refusal_by_another_HSM_is_asked_again_at_home(ulong refusal)
    {
        Array.ForEach(_others, hsm => hsm.Refusal = refusal);
        Assert.Equal([_home], await SignUntilAsync(() => _others.All(hsm => hsm.Count(Function.Perform) > 0)));
    }

    [Fact]
    public async Task Refusal_about_the_data_is_final_at_any_HSM()
    {
        Array.ForEach(_others, hsm => hsm.Refusal = Ckr.SignatureInvalid);
        Assert.Equal(Ckr.SignatureInvalid, (await Assert.ThrowsAsync<HsmRefusedException>(() => SignUntilAsync(() => false))).Rv);
    }

    [Fact]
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
    public async Task Key_tokens_of_the_KMS_are_used_at_all_HSMs()
    {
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
            return client.Connections.Count(connection => connection.Hsm!.Connections.Count(connection.Lane) == 1) == 2;
        });
        var done = new TaskCompletionSource();
        _cluster.Hsms[0].Work = () => done.Task;
        var call = UseKeyTokenAsync(client, algorithm);
        Assert.Equal(lane, client.Connections.Single(connection => connection.Load > 0).Lane);
        done.SetResult();
        await call;
    }

    private static Task<UseKeyTokenReply> UseKeyTokenAsync(HsmClient client, string algorithm) =>
        client.CallAsync<UseKeyTokenRequest, UseKeyTokenReply>(new("", "", default, 0, algorithm, false, default, default), Cancel);

    private Task<FakeHsm[]> SignManyAsync(ulong key = TokenKey) =>
        Task.WhenAll(Enumerable.Range(1, 32).Select(session => _cluster.SignAsync(_client, key, 2 * (ulong)session)));

    // Returns the HSMs that have signed.
    private async Task<FakeHsm[]> SignUntilAsync(Func<bool> isDone)
    {
        var signers = new HashSet<FakeHsm>();
        await Waiting.UntilAsync(async () =>
        {
            signers.UnionWith(await SignManyAsync());
            return isDone();
        });
        return [.. signers];
    }
}
