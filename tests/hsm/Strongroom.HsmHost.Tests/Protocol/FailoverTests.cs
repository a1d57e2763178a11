using Strongroom.Client;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Protocol;

/// <summary>The .NET client in a cluster of several HSMs, of which one falls silent, refuses, is slow or comes back.</summary>
[SystemTest(Needs.RealTime)]
public sealed class FailoverTests : IDisposable
{
    // A limit for steps that normally take a second, but take five minutes (AnswerWithin) if the client does not notice the loss.
    private static readonly TimeSpan Soon = TimeSpan.FromMinutes(2);

    private readonly TestAuthority _customer = new("customer");
    private readonly FakeHsm[] _hsms;

    public FailoverTests()
    {
        _hsms = [new(_customer), new(_customer), new(_customer)];
        foreach (var hsm in _hsms)
        {
            hsm.Listed = _hsms;
        }
    }

    public void Dispose()
    {
        foreach (var hsm in _hsms)
        {
            hsm.Dispose();
        }

        _customer.Dispose();
    }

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
    public async Task HSM_of_an_older_release_lists_no_HSMs_and_still_serves()
    {
        _hsms[0].Listed = null;
        await using var client = Client();
        await EchoAsync(client);
        Assert.Equal(1, _hsms[0].Count(Function.Echo));
    }

    [Fact]
    public async Task Client_leaves_a_silent_HSM_and_repeats_the_call_with_the_same_id()
    {
        await using var client = Client();
        await EchoAsync(client);
        var home = Home();
        home.IsSilent = true;
        await EchoAsync(client).WaitAsync(Soon, Cancel);
        var next = _hsms.Single(hsm => hsm != home && hsm.Count(Function.Echo) > 0);
        home.IsSilent = false;
        await EchoAsync(client);
        Assert.Equal(2, next.Count(Function.Echo));

        // The request was sent to the silent HSM first, which reads it now.
        await Waiting.UntilAsync(() => home.EchoIds.Count == 2);
        Assert.Equal(home.EchoIds.Last(), next.EchoIds.First());
    }

    [Fact]
    public async Task A_slow_HSM_that_answers_a_Hello_is_kept()
    {
        await using var client = Client();

        // A client that has met slow HSMs waits longer for a Hello, so the Hello arrives in time even on a busy machine.
        Array.ForEach(_hsms, hsm => hsm.Delay = TimeSpan.FromMilliseconds(300));
        await EchoAsync(client);
        Array.ForEach(_hsms, hsm => hsm.Delay = default);
        var home = Home();
        var greetings = home.Count(Function.Hello);
        home.Slowness = TimeSpan.FromSeconds(2);
        var echoes = 1;
        do
        {
            await EchoAsync(client);
        } while (++echoes < 10 && home.Count(Function.Hello) == greetings);

        Assert.Equal(echoes, home.Count(Function.Echo));
        Assert.True(home.Count(Function.Hello) > greetings);
        Assert.Equal(echoes, _hsms.Sum(hsm => hsm.Count(Function.Echo)));
    }

    [Fact]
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
    public async Task Former_home_HSM_has_no_open_sessions_when_the_client_returns_to_it()
    {
        _hsms[0].Listed = _hsms[1].Listed = _hsms[..2];
        await using var client = Client();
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

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private static async Task EchoAsync(HsmClient client) => Assert.Equal(new byte[] { 7 }, (await client.EchoAsync(new byte[] { 7 }, Cancel)).ToArray());

    private FakeHsm Home() => _hsms.Single(hsm => hsm.Count(Function.Echo) > 0);

    private HsmClient Client(Func<HsmClientOptions, HsmClientOptions>? change = null)
    {
        var options = new HsmClientOptions
        {
            ClusterId = TestHsm.Cluster,
            Hsms = [_hsms[0].EndPoint],
            Trust = TestHsm.Trust(_customer, null),
            ReachWithin = TimeSpan.FromMinutes(5),
            AnswerWithin = TimeSpan.FromMinutes(5),
        };
        return new HsmClient(change?.Invoke(options) ?? options);
    }
}
