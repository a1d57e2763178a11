using System.Net;
using Strongroom.Client;
using Strongroom.Wire;
using static Strongroom.HsmHost.Protocol.FakeCluster;

namespace Strongroom.HsmHost.Protocol;

/// <summary>The .NET client in a cluster of several HSMs, of which one falls silent, refuses, is slow or comes back.</summary>
public sealed class FailoverTests : IDisposable
{
    // A limit for steps that normally take a second, but take five minutes (AnswerWithin) if the client does not notice the loss.
    private static readonly TimeSpan Soon = TimeSpan.FromMinutes(2);

    private readonly FakeCluster _cluster = new();
    private readonly FakeHsm[] _hsms;

    public FailoverTests() => _hsms = _cluster.Hsms;

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public async Task Clients_that_know_one_HSM_spread_over_all_of_them()
    {
        for (var i = 0; i < 40; i++)
        {
            await using var client = Client();
            await EchoAsync(client);
        }

        Assert.All(_hsms, hsm => Assert.NotEqual(0, hsm.Count(Function.Echo)));
    }

    [Fact]
    public async Task A_client_that_does_not_follow_the_cluster_stays_with_the_HSMs_that_it_was_given()
    {
        for (var i = 0; i < 10; i++)
        {
            await using var client = Client(options => options with { FollowCluster = false });
            await EchoAsync(client);
        }

        Assert.Equal(10, _hsms[0].Count(Function.Echo));
        Assert.Equal(0, _hsms[0].Count(Function.ListHsms));
    }

    [Fact]
    public async Task Client_without_retries_fails_immediately()
    {
        var nobody = _hsms[0].EndPoint;
        _hsms[0].Dispose();
        await using var client = Client(options =>
            options with
            {
                Hsms = [nobody],
                FollowCluster = false,
                TriesAgain = false,
                ReachWithin = TimeSpan.FromHours(1),
            }
        );
        await Assert.ThrowsAsync<HsmUnreachableException>(() => EchoAsync(client).WaitAsync(TimeSpan.FromMinutes(2), Cancel));
    }

    [Fact]
    public async Task HSM_that_refuses_to_list_the_HSMs_still_serves()
    {
        _hsms[0].Listed = null;
        await using var client = Client();
        await EchoAsync(client);
        Assert.Equal(1, _hsms[0].Count(Function.Echo));
    }

    [Fact]
    [SystemTest(Needs.RealTime)]
    public async Task Client_leaves_a_silent_HSM_and_repeats_the_call_with_the_same_id()
    {
        await using var client = Client();
        await EchoAsync(client);
        var home = Home();
        home.IsSilent = true;
        await EchoAsync(client).WaitAsync(Soon, Cancel);
        var next = _hsms.Single(hsm => hsm != home && hsm.Count(Function.Echo) > 0);
        await EchoAsync(client);
        Assert.Equal(2, next.Count(Function.Echo));
        home.IsSilent = false;

        // The request was sent to the silent HSM first, which reads it now.
        await Waiting.UntilAsync(() => home.EchoIds.Count == 2);
        Assert.Equal(home.EchoIds.Last(), next.EchoIds.First());
    }

    [Fact]
    [SystemTest(Needs.RealTime)]
    public async Task Busy_HSM_is_pinged_on_the_same_connection_and_kept()
    {
        await using var client = Client();
        var home = await _cluster.CreateSessionKeyAsync(client);
        var pings = home.Pings;
        home.Work = () => Waiting.UntilAsync(() => home.Pings >= pings + 3);
        await EchoAsync(client);
        Assert.Equal(1, _hsms.Sum(hsm => hsm.Count(Function.Echo)));
        Assert.Same(home, _cluster.HomeOf(client));
    }

    [Fact]
    [SystemTest(Needs.RealTime)]
    public async Task Forgotten_connection_is_replaced_and_the_call_is_repeated_at_the_same_HSM()
    {
        _hsms[0].Listed = [_hsms[0]];
        await using var client = Client(options => options with { Patience = TimeSpan.FromMilliseconds(500) });
        await EchoAsync(client);
        _hsms[0].ForgetConnections();
        await EchoAsync(client);
        Assert.Equal((2, 0), (_hsms[0].Count(Function.Echo), _hsms[0].Count(Function.CloseAllSessions)));
        await Waiting.UntilAsync(() => _hsms[0].WasReset);
    }

    [Fact]
    [SystemTest(Needs.RealTime)]
    public async Task Silent_home_with_a_session_key_is_kept_while_stateless_calls_move()
    {
        await using var client = Client();
        var home = await _cluster.CreateSessionKeyAsync(client);
        home.IsSilent = true;
        var waiting = _cluster.SignAsync(client, FakeHsm.SessionKey);
        Assert.NotSame(home, await _cluster.SignAsync(client).WaitAsync(Soon, Cancel));
        home.IsSilent = false;
        Assert.Same(home, await waiting);
        Assert.Equal(0, home.Count(Function.CloseAllSessions));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [SystemTest(Needs.RealTime)]
    public async Task Home_with_a_session_key_is_given_up_when_it_stays_silent_or_refuses_connections(bool isSilent)
    {
        await using var client = Client(options => isSilent ? options with { Patience = TimeSpan.FromMilliseconds(500) } : options);
        var home = await _cluster.CreateSessionKeyAsync(client);
        home.IsSilent = true;
        if (!isSilent)
        {
            home.Dispose();
            home.ForgetConnections();
        }

        await EchoAsync(client);
        Assert.NotEqual(home.Id, client.Home);
    }

    [Fact]
    [SystemTest(Needs.RealTime)]
    public async Task Home_with_a_session_key_is_kept_when_it_is_slow_to_accept_a_new_connection()
    {
        await using var client = Client();
        var home = await _cluster.CreateSessionKeyAsync(client);
        home.IsSilent = true;
        home.CloseConnections();
        var waiting = _cluster.SignAsync(client, FakeHsm.SessionKey);
        await RealTime.PassAsync(1000); // longer than a home without state gets
        home.IsSilent = false;
        Assert.Same(home, await waiting);
    }

    [Fact]
    [SystemTest(Needs.RealTime)]
    public async Task Call_is_repeated_after_its_time_limit()
    {
        await using var client = Client(options => options with { FollowCluster = false, AnswerWithin = TimeSpan.FromMilliseconds(200) });
        _hsms[0].Work = () => Waiting.UntilAsync(() => _hsms[0].EchoIds.Count > 1);
        await EchoAsync(client);
        Assert.Single(_hsms[0].EchoIds.Distinct());
    }

    [Fact]
    public async Task Login_whose_reply_was_lost_succeeds_when_it_is_repeated()
    {
        await using var client = Client(options => options with { FollowCluster = false });
        _hsms[0].LosesNextLogin = true;
        await client.LoginAsync(UserType.User, "app", default, Cancel);
        Assert.Equal((2, 1), (_hsms[0].Count(Function.Login), _hsms[0].Count(Function.RenewTicket)));
    }

    [Fact]
    public async Task Part_whose_answer_was_lost_is_repeated()
    {
        _hsms[0].LosesNextPart = true;
        await using var client = Client(options => options with { FollowCluster = false });

        await client.CallAsync<UpdateRequest, UpdateReply>(new(3, (ulong)Use.Sign, default), Cancel);

        Assert.Equal(2, _hsms[0].Count(Function.Update));
    }

    [Fact]
    [SystemTest(Needs.RealTime)]
    public async Task Closing_an_idle_connection_does_not_fail_a_call_that_cannot_be_repeated()
    {
        _hsms[0].On((DeleteUserRequest _) => new DeleteUserReply());
        await using var client = Client(options => options with { FollowCluster = false });
        await EchoAsync(client);
        await Waiting.UntilAsync(() => client.Connections.Single().SinceHeard > TimeSpan.FromSeconds(1));
        _hsms[0].ClosesAtNextRequest = true;
        await client.DeleteUserAsync("app", Role.CryptoUser, Cancel);
        Assert.Equal(1, _hsms[0].Count(Function.DeleteUser));
    }

    [Fact]
    public async Task Name_is_resolved_again_when_the_HSM_has_another_address()
    {
        var moved = new NamedEndPoint("localhost", IPAddress.Parse("127.0.0.9"), _hsms[0].EndPoint.Port);
        await using var client = Client(options => options with { Hsms = [moved], FollowCluster = false });
        await EchoAsync(client);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [SystemTest(Needs.RealTime)]
    public async Task Call_waits_for_a_new_address_when_the_name_server_is_slower_than_the_time_limit(bool triesAgain)
    {
        var answered = RealTime.PassAsync(TimeSpan.FromSeconds(6));
        var moved = new NamedEndPoint("hsm", IPAddress.Parse("127.0.0.9"), _hsms[0].EndPoint.Port) { LookUp = _ => After(answered) };
        await using var client = Client(options =>
            options with
            {
                Hsms = [moved],
                FollowCluster = false,
                TriesAgain = triesAgain,
                ReachWithin = TimeSpan.FromSeconds(5),
            }
        );
        await EchoAsync(client);

        static IPAddress[] After(Task wait)
        {
            wait.Wait(Cancel);
            return [IPAddress.Loopback];
        }
    }

    [Theory]
    [InlineData("restarted")]
    [InlineData("added")]
    [SystemTest(Needs.RealTime)]
    public async Task Client_moves_to_its_best_HSM_when_it_no_longer_has_a_session_key(string best)
    {
        _hsms[2].Zone = "own";
        _hsms[2].IsStopped = true;
        Array.ForEach(_hsms, hsm => hsm.Listed = best == "added" ? _hsms[..2] : _hsms);
        await using var client = Client(options => options with { Zone = "own", ListInterval = TimeSpan.Zero });
        await client.LoginAsync(UserType.User, "app", default, Cancel);
        var first = await _cluster.CreateSessionKeyAsync(client);
        _hsms[2].IsStopped = false;
        Array.ForEach(_hsms, hsm => hsm.Listed = _hsms);

        // Each review asks for the list, and the third one begins after the second one has ended.
        var lists = first.Count(Function.ListHsms);
        await Waiting.UntilAsync(async () => await _cluster.SignAsync(client, FakeHsm.SessionKey) != first || first.Count(Function.ListHsms) >= lists + 3);
        Assert.Same(first, _cluster.HomeOf(client));

        await client.CallAsync<CloseSessionRequest, CloseSessionReply>(new(3), Cancel);
        await Waiting.UntilAsync(async () => await _cluster.SignAsync(client) == _hsms[2] && client.Home == _hsms[2].Id);
        await Waiting.UntilAsync(() => client.Connections.Count() == 1);
    }

    [Fact]
    [SystemTest(Needs.RealTime)]
    public async Task Client_keeps_its_HSM_when_all_HSMs_are_slow()
    {
        await using var client = Client();
        await EchoAsync(client);
        var home = Home();
        Array.ForEach(_hsms, hsm => hsm.Delay = TimeSpan.FromSeconds(1));
        await EchoAsync(client);
        await EchoAsync(client);
        Assert.Equal(3, home.Count(Function.Echo));
        Assert.Equal(3, _hsms.Sum(hsm => hsm.Count(Function.Echo)));
    }

    [Fact]
    public async Task Call_is_repeated_with_the_same_id_when_its_connection_breaks()
    {
        await using var client = Client(options => options with { FollowCluster = false });
        _hsms[0].LosesNextEcho = true;
        await EchoAsync(client);
        Assert.Equal(2, _hsms[0].EchoIds.Count);
        Assert.Single(_hsms[0].EchoIds.Distinct());
    }

    [Fact]
    public async Task Client_leaves_a_dead_HSM_and_does_not_retry_it_on_every_call()
    {
        await using var client = Client();
        await EchoAsync(client);
        var home = Home();
        home.Dispose();
        home.LosesNextEcho = true;
        for (var i = 0; i < 20; i++)
        {
            await EchoAsync(client).WaitAsync(Soon, Cancel);
        }

        Assert.Equal(22, _hsms.Sum(hsm => hsm.Count(Function.Echo)));
    }

    [Fact]
    [SystemTest(Needs.RealTime)]
    public async Task Former_home_HSM_has_no_open_sessions_when_the_client_returns_to_it()
    {
        await using var client = Client(options => options with { Hsms = [_hsms[0].EndPoint, _hsms[1].EndPoint], FollowCluster = false });
        await EchoAsync(client);
        var first = Home();
        var second = _hsms[..2].Single(hsm => hsm != first);
        first.IsSilent = true;
        await EchoAsync(client).WaitAsync(Soon, Cancel);
        Assert.Equal(1, second.Count(Function.Echo));
        first.IsSilent = false;
        second.IsSilent = true;
        await EchoAsync(client).WaitAsync(Soon, Cancel);
        Assert.Equal(1, first.Count(Function.CloseAllSessions));
        Assert.Equal(0, second.Count(Function.CloseAllSessions));
    }

    [Fact]
    [SystemTest(Needs.RealTime)]
    public async Task No_call_fails_while_HSMs_stop_answering_in_turn()
    {
        await using var client = Client();

        // The client has to meet one HSM before it knows the others.
        await EchoAsync(client);
        using var over = new CancellationTokenSource();
        var done = 0;
        var calls = Enumerable
            .Range(0, 8)
            .Select(_ =>
                Task.Run(async () =>
                {
                    while (!over.IsCancellationRequested)
                    {
                        await EchoAsync(client);
                        Interlocked.Increment(ref done);
                    }
                })
            )
            .ToList();
        for (var turn = 0; turn < 6; turn++)
        {
            foreach (var isSilent in new[] { true, false })
            {
                _hsms[turn % 3].IsSilent = isSilent;
                var wanted = Volatile.Read(ref done) + 100;
                await Waiting.UntilAsync(() => Volatile.Read(ref done) >= wanted || calls.Exists(call => call.IsCompleted));
            }
        }

        await over.CancelAsync();
        await Task.WhenAll(calls);
    }

    [Fact]
    public async Task Disposing_the_client_fails_the_calls_that_wait_for_a_connection()
    {
        _hsms[0].IsSilent = true;
        var client = Client(options => options with { Connections = 1 });
        Task[] calls = [EchoAsync(client), EchoAsync(client), EchoAsync(client)];
        await client.DisposeAsync();
        foreach (var call in calls.Append(EchoAsync(client)))
        {
            await Assert.ThrowsAsync<ObjectDisposedException>(() => call.WaitAsync(Soon, Cancel));
        }
    }

    private FakeHsm Home() => _hsms.Single(hsm => hsm.Count(Function.Echo) > 0);

    private HsmClient Client(Func<HsmClientOptions, HsmClientOptions>? change = null) => _cluster.Client(change);
}
