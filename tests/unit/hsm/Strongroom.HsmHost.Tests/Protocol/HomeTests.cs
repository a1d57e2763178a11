using Strongroom.Client;
using Strongroom.Wire;
using static Strongroom.HsmHost.Protocol.FakeCluster;

namespace Strongroom.HsmHost.Protocol;

/// <summary>When the .NET client keeps its home HSM, and what happens to its login there.</summary>
public sealed class HomeTests : IAsyncLifetime
{
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(500);

    private readonly FakeCluster _cluster = new();
    private readonly HsmClient _client;
    private FakeHsm _home = null!;
    private FakeHsm[] _others = [];

    public HomeTests() => _client = _cluster.Client(options => options with { Patience = Patience });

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
    public async Task Home_is_kept_while_all_HSMs_are_behind()
    {
        Array.ForEach(_cluster.Hsms, hsm => hsm.IsBehind = true);
        var pings = _others[0].Pings;
        var waiting = UseSessionKeyAsync();
        await Waiting.UntilAsync(() => _others[0].Pings >= pings + 2 || _client.Home != _home.Id);
        _home.IsBehind = false;
        Assert.Same(_home, await waiting);
        Assert.Equal(0, _home.Count(Function.CloseAllSessions));
    }

    [Fact]
    [SystemTest(Needs.RealTime)]
    public async Task Home_is_kept_when_it_answers_pings_but_is_behind_for_a_call()
    {
        _home.Refusal = (ulong)Status.Behind;
        var waiting = UseSessionKeyAsync();
        await Waiting.UntilAsync(() => _home.Count(Function.Perform) >= 10 || waiting.IsCompleted);
        _home.Refusal = 0;
        Assert.Same(_home, await waiting);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [SystemTest(Needs.RealTime)]
    public async Task Home_is_left_when_it_stays_behind_and_another_HSM_serves(bool isTicketRefused)
    {
        Array.ForEach(_others, hsm => hsm.RefusesTickets = isTicketRefused);
        _home.IsBehind = true;
        await EchoAsync(_client);
        Assert.NotEqual(_home.Id, _client.Home);
        if (isTicketRefused)
        {
            await _client.LoginAsync(UserType.User, "app", default, Cancel);
        }

        Assert.True(_cluster.HomeOf(_client).IsLoggedIn);
    }

    [Fact]
    [SystemTest(Needs.RealTime)]
    public async Task Home_is_kept_when_the_network_returns_while_the_client_connects_to_another_HSM()
    {
        _home.IsStopped = true;
        foreach (var other in _others)
        {
            other.Receiving = _ => _home.IsStopped = false;
            other.Delay = TimeSpan.FromMilliseconds(400); // The client then also gives the home more time.
        }

        _home.CloseConnections();
        Assert.Same(_home, await UseSessionKeyAsync());
    }

    [Fact]
    [SystemTest(Needs.RealTime)]
    public async Task Home_is_kept_when_all_HSMs_were_silent_and_another_one_answers_first()
    {
        Array.ForEach(_cluster.Hsms, hsm => hsm.IsSilent = true);
        var waiting = UseSessionKeyAsync();
        await Waiting.UntilAsync(() => _client.Connections.Any(connection => connection.Silence > 2 * Patience));
        foreach (var other in _others)
        {
            other.Receiving = function => _home.IsSilent &= function != Function.Attach;
            other.IsSilent = false;
        }

        Assert.Same(_home, await waiting);
    }

    [Fact]
    [SystemTest(Needs.RealTime)]
    public async Task Connection_that_opens_during_a_logout_does_not_restore_the_login()
    {
        var replied = new TaskCompletionSource();
        _home.AfterLogout = () => replied.Task;
        var logout = _client.LogoutAsync(Cancel);
        await Waiting.UntilAsync(() => !_home.IsLoggedIn);

        await using var single = _client.At(_home.EndPoint, Waiting.Limit);
        var hellos = _home.Count(Function.Hello);
        var echo = EchoAsync(single);
        await Waiting.UntilAsync(() => _home.Count(Function.Hello) > hellos);
        await Task.WhenAny(echo, RealTime.PassAsync(300)); // time for an Attach that must not be sent
        replied.SetResult();
        await Task.WhenAll(logout, echo);
        Assert.False(_home.IsLoggedIn);
    }

    [Fact]
    public async Task Call_without_retries_is_repeated_at_the_new_home_when_the_former_home_fails()
    {
        await using var client = _cluster.Client(options => options with { TriesAgain = false });
        var former = await _cluster.CreateSessionKeyAsync(client);
        former.Work = () => new TaskCompletionSource().Task;
        var waiting = _cluster.SignAsync(client);
        await Waiting.UntilAsync(() => former.Count(Function.Perform) > 0);
        client.LeaveHome();
        await _cluster.CreateSessionKeyAsync(client);
        former.CloseConnections();
        Assert.NotSame(former, await waiting);
    }

    private Task<FakeHsm> UseSessionKeyAsync() => _cluster.SignAsync(_client, FakeHsm.SessionKey).WaitAsync(Waiting.Limit, Cancel);
}
