using System.Net;
using System.Net.Sockets;

namespace Strongroom.Platform.Tests.Network;

public sealed class HostNamesTests
{
    private static readonly IPAddress[] First = [IPAddress.Parse("192.0.2.1")],
        Second = [IPAddress.Parse("192.0.2.2")];

    private readonly HostNames _names;
    private volatile TaskCompletionSource<IPAddress[]> _answer = new();

    public HostNamesTests() => _names = new(_ => _answer.Task);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Slow_answer_serves_the_next_attempt_when_the_first_has_given_up()
    {
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => _names.ResolveAsync("a", new CancellationToken(canceled: true)));
        Assert.True(_names.IsAwaited("a"));
        await AnswerAsync(answer => answer.SetResult(First));

        Assert.Equal(First, await _names.ResolveAsync("a", Cancel));
        Assert.False(_names.IsAwaited("a"));
    }

    [Fact]
    public async Task New_answer_replaces_the_last_one()
    {
        await AnswerAsync(answer => answer.SetResult(First));
        _answer.SetResult(Second);

        await Waiting.ForAsync(() => _names.ResolveAsync("a", Cancel), found => found == Second);
    }

    [Fact]
    public async Task Last_answer_outlasts_a_failing_name_server_but_not_the_name()
    {
        await AnswerAsync(answer => answer.SetResult(First));
        await AnswerAsync(answer => answer.SetException(new SocketException((int)SocketError.TryAgain)));
        Assert.Equal(First, await _names.ResolveAsync("a", Cancel));

        await AnswerAsync(answer => answer.SetException(new SocketException((int)SocketError.HostNotFound)));
        _answer.SetException(new SocketException((int)SocketError.TryAgain));
        var failed = await Assert.ThrowsAsync<SocketException>(() => _names.ResolveAsync("a", Cancel));
        Assert.StartsWith("the name a can't be resolved", failed.Message, StringComparison.Ordinal);
    }

    // Ends one look-up. The name server is silent afterwards.
    private async Task AnswerAsync(Action<TaskCompletionSource<IPAddress[]>> end)
    {
        Task lookUp = _names.StartLookUp("a");
        end(_answer);
        await lookUp.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _answer = new();
    }
}
