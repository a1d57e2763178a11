using Strongroom.Client;
using Strongroom.Wire;
using static Strongroom.HsmHost.Protocol.FakeCluster;

namespace Strongroom.HsmHost.Protocol;

/// <summary>Only one HSM is the right home at a time, so the results don't depend on the machine's speed.</summary>
public sealed class HomeSearchTests : IDisposable
{
    private readonly FakeCluster _cluster = new();
    private readonly FakeHsm[] _hsms;

    public HomeSearchTests() => _hsms = _cluster.Hsms;

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public async Task Failover_keeps_the_login_and_closes_old_sessions_when_the_client_returns()
    {
        await using var client = ClientOfAll();
        RunOnly(1);
        await client.LoginAsync(UserType.User, "app", default, Cancel);
        Assert.Equal(_hsms[1].Id, client.Home);

        RunOnly(2);
        await EchoAsync(client);
        Assert.Equal((_hsms[2].Id, true), (client.Home, _hsms[2].IsLoggedIn));
        Assert.Equal((0, 0), (_hsms[2].Count(Function.Login), _hsms[1].Count(Function.CloseAllSessions)));

        RunOnly(1);
        await EchoAsync(client);
        Assert.Equal((_hsms[1].Id, true), (client.Home, _hsms[1].IsLoggedIn));
        Assert.NotEqual(0, _hsms[1].Count(Function.CloseAllSessions));
        Assert.Equal(0, _hsms.Sum(hsm => hsm.Count(Function.ListHsms)));
    }

    [Fact]
    public async Task Failover_does_not_restore_the_login_after_a_logout()
    {
        await using var client = ClientOfAll();
        RunOnly(0);
        await client.LoginAsync(UserType.User, "app", default, Cancel);
        await client.CallAsync<LogoutRequest, LogoutReply>(new(), Cancel);

        RunOnly(1);
        await EchoAsync(client);

        Assert.Equal((_hsms[1].Id, false), (client.Home, _hsms[1].IsLoggedIn));
    }

    [Fact]
    public async Task Ticket_is_dropped_when_the_new_home_refuses_it()
    {
        await using var client = ClientOfAll();
        RunOnly(0);
        await client.LoginAsync(UserType.User, "app", default, Cancel);
        _hsms[1].RefusesTickets = true;

        RunOnly(1);
        await EchoAsync(client);
        RunOnly(2);
        await EchoAsync(client);

        Assert.Equal((_hsms[2].Id, false), (client.Home, _hsms[2].IsLoggedIn));
    }

    [Fact]
    public async Task Failover_reaches_an_HSM_that_only_the_cluster_has_listed()
    {
        await using var client = _cluster.Client();
        RunOnly(0);
        await EchoAsync(client);

        RunOnly(2);

        Assert.Same(_hsms[2], await _cluster.SignAsync(client).WaitAsync(Waiting.Limit, Cancel));
    }

    [Fact]
    public async Task Client_leaves_a_configured_HSM_when_the_cluster_no_longer_lists_it()
    {
        Array.ForEach(_hsms, hsm => hsm.Listed = [_hsms[1]]);
        await using var client = _cluster.Client();

        await Waiting.UntilAsync(async () => await _cluster.SignAsync(client) == _hsms[1]);

        Assert.Equal(0, _hsms[2].Count(Function.Hello));
    }

    [Fact]
    public async Task Client_moves_to_a_new_HSM_in_its_zone()
    {
        _hsms[1].Zone = "near";

        // Ranks are random, so one client could choose this HSM by chance.
        for (var i = 0; i < 3; i++)
        {
            _hsms[0].Listed = [_hsms[0]];
            await using var client = _cluster.Client(options => options with { Zone = "near", ListInterval = TimeSpan.Zero });
            await EchoAsync(client);
            Assert.Equal(_hsms[0].Id, client.Home);

            _hsms[0].Listed = _hsms;

            await Waiting.UntilAsync(async () =>
            {
                await EchoAsync(client);
                return client.Home == _hsms[1].Id;
            });
        }
    }

    [Fact]
    public async Task Home_with_a_session_key_gets_a_last_chance_after_another_HSM_has_answered()
    {
        _hsms[1].Receiving = _ => _hsms[0].IsStopped = false;

        // On a busy machine, the last chance can take too long.
        await Waiting.UntilAsync(async () =>
        {
            await using var client = ClientOfAll(options => options with { Patience = TimeSpan.Zero });
            RunOnly(0);
            await _cluster.CreateSessionKeyAsync(client);

            RunOnly(1);
            await EchoAsync(client);
            return client.Home == _hsms[0].Id;
        });
    }

    [Fact]
    public async Task Client_leaves_a_home_that_stays_behind()
    {
        _hsms[0].IsBehind = true;
        _hsms[1].IsBehind = true;
        await using var client = ClientOfAll();

        await EchoAsync(client);

        Assert.Equal(_hsms[2].Id, client.Home);
    }

    [Fact]
    public async Task Home_with_a_session_key_is_left_when_it_stays_behind_and_another_HSM_serves()
    {
        await using var client = ClientOfAll(options => options with { Patience = TimeSpan.Zero });
        RunOnly(0);
        await _cluster.CreateSessionKeyAsync(client);

        _hsms[0].IsBehind = true;
        _hsms[1].IsStopped = false;
        await EchoAsync(client);

        Assert.Equal(_hsms[1].Id, client.Home);
    }

    [Fact]
    public async Task Home_with_a_session_key_is_kept_when_only_its_connection_breaks()
    {
        await using var client = ClientOfAll();
        RunOnly(1);
        await _cluster.CreateSessionKeyAsync(client);

        _hsms[1].CloseConnections();
        _hsms[0].IsStopped = false;

        Assert.Same(_hsms[1], await _cluster.SignAsync(client, FakeHsm.SessionKey));
        Assert.Equal(0, _hsms[1].Count(Function.CloseAllSessions));
    }

    [Theory]
    [InlineData(false, 300)]
    [InlineData(true, 0)]
    public async Task Call_fails_without_effect_when_no_HSM_answers(bool triesAgain, int seconds)
    {
        Array.ForEach(_hsms, hsm => hsm.IsStopped = true);
        await using var client = ClientOfAll(options => options with { TriesAgain = triesAgain, ReachWithin = TimeSpan.FromSeconds(seconds) });

        var failure = await Assert.ThrowsAsync<HsmUnreachableException>(() => EchoAsync(client));

        Assert.Equal((false, ""), (failure.MayHaveTakenEffect, client.Home));
    }

    [Fact]
    public async Task Call_reports_the_untrusted_HSM_when_the_others_are_stopped()
    {
        using var stranger = new TestAuthority("stranger");
        await using var client = ClientOfAll(options => options with { Trust = TestHsm.Trust(stranger, null) });
        RunOnly(1);

        await Assert.ThrowsAsync<HsmNotTrustedException>(() => EchoAsync(client));
    }

    [Theory]
    [InlineData(true, 2)]
    [InlineData(false, 1)]
    public async Task Call_whose_reply_was_lost_is_repeated_only_when_retries_are_on(bool triesAgain, int sent)
    {
        _hsms[0].LosesNextEcho = true;
        await using var client = _cluster.Client(options => options with { FollowCluster = false, TriesAgain = triesAgain });

        var failure = await Record.ExceptionAsync(() => EchoAsync(client));

        Assert.Equal(triesAgain, failure is null);
        Assert.Equal(!triesAgain, failure is HsmUnreachableException { MayHaveTakenEffect: true });
        Assert.Equal((sent, 1), (_hsms[0].EchoIds.Count, _hsms[0].EchoIds.Distinct().Count()));
    }

    private HsmClient ClientOfAll(Func<HsmClientOptions, HsmClientOptions>? change = null) =>
        _cluster.Client(options =>
        {
            var all = options with { Hsms = [.. _hsms.Select(hsm => hsm.EndPoint)], FollowCluster = false };
            return change?.Invoke(all) ?? all;
        });

    private void RunOnly(int index)
    {
        foreach (var hsm in _hsms.Where(hsm => hsm != _hsms[index]))
        {
            hsm.IsStopped = true;
            hsm.CloseConnections();
        }

        _hsms[index].IsStopped = false;
    }
}
