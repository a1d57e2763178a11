using System.Buffers;
using Strongroom.Client;
using Strongroom.Client.Connections;
using Strongroom.Pkcs11;
using Strongroom.Wire;
using static Strongroom.HsmHost.Protocol.LoneHsm;

namespace Strongroom.HsmHost.Protocol;

/// <summary>Tests the errors of the .NET client when a reply is lost or a call is refused.</summary>
public sealed class HsmClientTests : IDisposable
{
    private readonly LoneHsm _lone = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private FakeHsm Fake => _lone.Hsm;

    public void Dispose() => _lone.Dispose();

    [Fact]
    public async Task Client_of_one_HSM_shares_the_login_but_asks_no_other_HSM()
    {
        using var cluster = new FakeCluster();
        var hsms = cluster.Hsms;
        hsms[1].RefusesTickets = true;
        await using var client = cluster.Client();

        foreach (var hsm in hsms)
        {
            await using var single = client.At(hsm.EndPoint, Waiting.Limit);
            if (hsm == hsms[0])
            {
                await single.LoginAsync(UserType.User, "app", default, Cancel);
            }

            await FakeCluster.EchoAsync(single);
            Assert.Equal((hsm.Id, Waiting.Limit), (single.Home, single.ReachWithin));
        }

        Assert.Equal([true, false, true], hsms.Select(hsm => hsm.IsLoggedIn));
        Assert.All(hsms, hsm => Assert.Equal((1, 0), (hsm.Count(Function.Echo), hsm.Count(Function.ListHsms))));
    }

    [Fact]
    public async Task Lost_reply_is_fetched_instead_of_repeating_the_request()
    {
        await using var client = new HsmClient(_lone.Options);
        var kept = new ArrayBufferWriter<byte>();
        new FrameWriter().Reply(kept, 1, 1, 1, new DeleteUserReply());
        Fake.On<DeleteUserRequest, DeleteUserReply>(_ => throw new IOException());
        Fake.On<GetLostReplyRequest, GetLostReplyReply>(_ => new(default));

        var unknown = await Assert.ThrowsAsync<HsmUnreachableException>(DeleteAsync);
        Assert.Equal((true, 1), (unknown.MayHaveTakenEffect, Fake.Count(Function.DeleteUser)));

        // On a busy machine, the connection for the fetch can take too long.
        Fake.On<GetLostReplyRequest, GetLostReplyReply>(call =>
            new(call.Request == Fake.IdsOf(Function.DeleteUser)[^1] ? kept.WrittenMemory[Frames.PrefixSize..] : default)
        );
        await Waiting.UntilAsync(async () => await Record.ExceptionAsync(DeleteAsync) is null);

        Task DeleteAsync() => client.CallAsync<DeleteUserRequest, DeleteUserReply>(new("bob", 2), Cancel);
    }

    [Fact]
    public async Task Refusal_of_a_repeated_InitPin_does_not_claim_that_nothing_has_changed()
    {
        await using var client = new HsmClient(_lone.Options);
        Fake.On<InitPinRequest, InitPinReply>(_ => throw DropOnce(Function.InitPin, Ckr.FunctionFailed));

        Assert.True((await Assert.ThrowsAsync<HsmUnreachableException>(InitAsync)).MayHaveTakenEffect);
        await Assert.ThrowsAsync<HsmRefusedException>(InitAsync);

        Task InitAsync() => client.CallAsync<InitPinRequest, InitPinReply>(new(3, new byte[8]), Cancel);
    }

    [Fact]
    public async Task Call_at_an_HSM_that_stays_behind_may_have_taken_effect_only_when_a_reply_was_lost()
    {
        await using var client = new HsmClient(_lone.Options with { CatchUpWithin = TimeSpan.Zero });
        Fake.On<GenerateRandomRequest, GenerateRandomReply>(_ => throw DropOnce(Function.GenerateRandom, (ulong)Status.Behind));

        var repeated = await Assert.ThrowsAsync<HsmUnreachableException>(() => client.GenerateRandomAsync(1, Cancel));
        var plain = await Assert.ThrowsAsync<HsmUnreachableException>(() => client.GenerateRandomAsync(1, Cancel));

        Assert.Equal((true, false, 3), (repeated.MayHaveTakenEffect, plain.MayHaveTakenEffect, Fake.Count(Function.GenerateRandom)));
    }

    [Fact]
    public async Task Call_may_have_taken_effect_when_its_repetition_reaches_no_HSM()
    {
        await using var client = new HsmClient(_lone.Options with { ReachWithin = TimeSpan.Zero });
        Fake.On<GenerateRandomRequest, GenerateRandomReply>(_ =>
        {
            Fake.IsStopped = true;
            throw new IOException();
        });

        var failure = await Waiting.ForAsync(
            () => Assert.ThrowsAsync<HsmUnreachableException>(() => client.GenerateRandomAsync(1, Cancel)),
            _ => Fake.IsStopped
        );

        Assert.True(failure.MayHaveTakenEffect);
        Assert.NotEmpty(_lone.Log.Beginning("Cannot connect to an HSM: "));
    }

    [Fact]
    public async Task Call_fails_early_when_the_HSM_requires_a_certificate()
    {
        Fake.RequiresCertificate = true;
        await using var client = new HsmClient(_lone.Options with { StopsWhenCertificateIsRefused = true, ReachWithin = TimeSpan.FromHours(1) });

        var failure = await Assert.ThrowsAsync<HsmUnreachableException>(() => FakeCluster.EchoAsync(client));

        Assert.Equal((true, false, false), (failure.IsCertificateRefused, failure.IsCertificateExpired, failure.MayHaveTakenEffect));
        Assert.StartsWith($"{Fake.EndPoint} accepts only clients with a certificate", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Aging_ticket_is_renewed_before_the_next_call()
    {
        await using var client = new HsmClient(_lone.Options);
        Fake.On<LoginRequest, LoginReply>(_ => new(new byte[1], 0));
        await client.LoginAsync(UserType.User, "app", default, Cancel);

        await FakeCluster.EchoAsync(client);
        await FakeCluster.EchoAsync(client);

        Assert.Equal(1, Fake.Count(Function.RenewTicket));
    }

    [Fact]
    public async Task Ticket_follows_each_login_and_logout_but_not_a_login_for_one_use()
    {
        await using var pool = new ConnectionPool(_lone.Options);
        var mfa = new LoginWithMfaRequest((ulong)UserType.User, new byte[8], new byte[32], new byte[64]);
        Fake.On<LoginRequest, LoginReply>(call => new(new[] { (byte)call.UserType }, 3600));
        Fake.On<LoginWithMfaRequest, LoginWithMfaReply>(_ => new(new byte[] { 9 }, 3600));

        Assert.Equal("01", await TicketAfterAsync<LoginRequest, LoginReply>(new((ulong)UserType.User, new byte[8])));
        Assert.Equal("01", await TicketAfterAsync<LoginRequest, LoginReply>(new((ulong)UserType.ContextSpecific, new byte[8])));
        Assert.Equal("", await TicketAfterAsync<CloseAllSessionsRequest, CloseAllSessionsReply>(new()));
        Assert.Equal("09", await TicketAfterAsync<LoginWithMfaRequest, LoginWithMfaReply>(mfa));
        Fake.On<LogoutRequest, LogoutReply>(_ => throw Refusal(Ckr.DeviceMemory));
        Assert.Equal("09", await TicketAfterAsync<LogoutRequest, LogoutReply>(new()));
        Fake.On<LogoutRequest, LogoutReply>(_ => throw Refusal(Ckr.UserNotLoggedIn));
        Assert.Equal("", await TicketAfterAsync<LogoutRequest, LogoutReply>(new()));

        var open = Assert.Single(pool.Connections);
        pool.RenewConnections();
        Assert.False(open.IsUsable);

        async Task<string> TicketAfterAsync<TRequest, TReply>(TRequest request)
            where TRequest : IWireRequest<TRequest, TReply>
            where TReply : IWireFields<TReply>
        {
            _ = await Record.ExceptionAsync(() => pool.CallAsync<TRequest, TReply>(pool.Connector.NextId(), request, new(Waiting.Limit), Cancel));
            return Convert.ToHexString(pool.Connector.Login.Ticket?.Bytes ?? []);
        }
    }

    [Theory]
    [InlineData(1, 0, true)]
    [InlineData(2, 1, true)]
    [InlineData(2, 0, false)]
    public async Task Home_is_kept_when_it_is_the_only_HSM_or_has_just_changed(int hsms, int movesSince, bool isKept)
    {
        using var stopped = new FakeHsm(_lone.Customer) { IsStopped = true };
        var options = _lone.Options with { Hsms = hsms == 1 ? [Fake.EndPoint] : [Fake.EndPoint, stopped.EndPoint] };
        await using var pool = new ConnectionPool(options);
        await CallAsync<EchoRequest, EchoReply>(pool, new(new byte[1]));
        var open = Assert.Single(pool.Connections);

        pool.LeaveHome(pool.Moves - movesSince);

        Assert.Equal(isKept, open.IsUsable);
    }

    [Fact]
    public async Task Home_that_is_behind_is_left_at_once_only_without_a_session_key()
    {
        using var stopped = new FakeHsm(_lone.Customer) { IsStopped = true };
        await using var pool = new ConnectionPool(_lone.Options with { Hsms = [Fake.EndPoint, stopped.EndPoint] });
        await CallAsync<CreateObjectRequest, CreateObjectReply>(pool, new(3, 1, []));
        var open = Assert.Single(pool.Connections);

        pool.HandleLaggingHome(pool.Moves);
        Assert.True(open.IsUsable);

        // The session's key is gone even if the HSM refuses to close the session.
        Fake.On<CloseSessionRequest, CloseSessionReply>(_ => throw Refusal(Ckr.SessionHandleInvalid));
        await Assert.ThrowsAsync<HsmRefusedException>(() => CallAsync<CloseSessionRequest, CloseSessionReply>(pool, new(3)));
        pool.HandleLaggingHome(pool.Moves);
        Assert.False(open.IsUsable);
    }

    [Fact]
    public async Task Lost_reply_is_not_fetched_when_retries_are_off()
    {
        await using var client = new HsmClient(_lone.Options with { TriesAgain = false });
        Fake.On<DeleteUserRequest, DeleteUserReply>(_ => throw new IOException());

        await Assert.ThrowsAsync<HsmUnreachableException>(() => client.CallAsync<DeleteUserRequest, DeleteUserReply>(new("bob", 2), Cancel));

        Assert.Equal(0, Fake.Count(Function.GetLostReply));
    }

    [Fact]
    public async Task Single_call_is_not_repeated()
    {
        Assert.Equal(7, (await AskAsync()).Data.Span[0]);
        Fake.LosesNextEcho = true;
        var lost = await Assert.ThrowsAsync<HsmUnreachableException>(AskAsync);
        Fake.IsBehind = true;
        var behind = await Assert.ThrowsAsync<HsmUnreachableException>(AskAsync);

        Assert.Equal((true, false, 3), (lost.MayHaveTakenEffect, behind.MayHaveTakenEffect, Fake.Count(Function.Echo)));

        Task<EchoReply> AskAsync() => SingleCall.AskAsync<EchoRequest, EchoReply>(_lone.Options, new(new byte[] { 7 }), Cancel);
    }

    [Fact]
    public async Task Probe_returns_the_identity_of_a_trusted_cluster()
    {
        var probe = await ClusterProbe.AskAsync(Fake.EndPoint, TestHsm.Trust(_lone.Customer, null), Cancel);

        Assert.Equal((TestHsm.Cluster, Fake.KeySha256, 0), (probe.ClusterId, probe.KeySha256, Fake.Count(Function.Attach)));
        await Assert.ThrowsAsync<HsmNotTrustedException>(() => ClusterProbe.AskAsync(Fake.EndPoint, ClusterTrust.FromKeys("other", null), Cancel));
    }

    private static Task<TReply> CallAsync<TRequest, TReply>(ConnectionPool pool, TRequest request)
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : IWireFields<TReply> => pool.CallAsync<TRequest, TReply>(pool.Connector.NextId(), request, new(Waiting.Limit), Cancel);

    private Exception DropOnce(Function function, ulong later) => Fake.Count(function) == 1 ? new IOException() : Refusal(later);
}
