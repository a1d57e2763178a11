using System.Net.Sockets;
using System.Text;
using Strongroom.Aws;
using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Servers.ControlPlane;
using Strongroom.Files;

namespace Strongroom.Manage.Tests.Deployment.Servers.ControlPlane;

public sealed class ControlPlaneSocketTests : IAsyncDisposable
{
    private readonly TemporaryDirectory _folder = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource<CancellationToken> _begun = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ControlPlaneClient _control;
    private readonly Task _serving;

    public ControlPlaneSocketTests()
    {
        var answers = new ControlAnswers();
        answers.Add(ControlRequests.ReadEndpointCa, input => Answer(input));
        answers.Add(ControlRequests.Reload, async (_, cancel) =>
        {
            await using var onLeaving = cancel.Register(() => Left.TrySetResult());
            _begun.SetResult(cancel);
            await Left.Task.WaitAsync(_stop.Token);
            return true;
        });
        _control = new(new Layout(_folder.Path)) { OtherSocket = _folder["s"] };
        _serving = ControlPlaneSocket.ServeAsync(_folder["s"], answers, guest: null, _ => { }, _stop.Token);
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private TaskCompletionSource Left { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _serving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        _stop.Dispose();
        _folder.Dispose();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(10_000)]
    [InlineData(ControlPlaneSocket.MaxRequest - 100)]
    public async Task Answer_arrives_whole(int length)
    {
        var text = new string('a', length) + " b\nc";

        Assert.Equal($"<{text}>", await _control.AskAsync(ControlRequests.ReadEndpointCa, text, Cancel));
        Assert.Equal($"<{text}>", AskBlocking(text));
    }

    [Theory]
    [InlineData("aws", typeof(AwsException))]
    [InlineData("hsm", typeof(HsmUnreachableException))]
    [InlineData("disk", typeof(IOException))]
    [InlineData("other", typeof(RefusalException))]
    public async Task Failure_keeps_its_kind_and_message(string input, Type type)
    {
        var failure = await Assert.ThrowsAsync(type, () => _control.AskAsync(ControlRequests.ReadEndpointCa, input, Cancel));

        Assert.Equal("the\ncause", failure.Message);
        Assert.Equal(input == "aws" ? "Throttled" : null, (failure as AwsException)?.Code);
        Assert.False(failure is HsmUnreachableException { MayHaveTakenEffect: true });
    }

    [Fact]
    public async Task Callers_beyond_the_limit_of_connections_wait_for_their_turn()
    {
        Task<string> asking;
        using (await IdleCallers.ConnectAsync(_folder["s"], Cancel))
        {
            asking = _control.AskAsync(ControlRequests.ReadEndpointCa, "last", Cancel);
        }

        Assert.Equal("<last>", await asking);
    }

    [Fact]
    public async Task Request_over_the_limit_gets_no_answer()
    {
        var text = new string('a', ControlPlaneSocket.MaxRequest + 10_000);

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => _control.AskAsync(ControlRequests.ReadEndpointCa, text, Cancel));

        Assert.Contains("does not answer", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Missing_socket_is_a_refusal()
    {
        File.Delete(_folder["s"]);

        Assert.Contains("does not answer", Assert.Throws<RefusalException>(() => AskBlocking("a")).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Control_plane_that_has_not_started_is_a_refusal()
    {
        var control = new ControlPlaneClient(new Layout(_folder.Path)) { OtherSocket = _folder["missing"] };

        var asking = control.AskAsync(ControlRequests.Reload, Cancel);

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => asking);
        Assert.Contains("does not answer", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Work_in_the_same_process_gets_the_token_of_its_caller()
    {
        var answers = new ControlAnswers();
        answers.Add(ControlRequests.Reload, (_, cancel) => Task.FromResult(cancel == _stop.Token));
        var control = new ControlPlaneClient(new Layout(_folder.Path), answers);

        Assert.True(await control.AskAsync(ControlRequests.Reload, _stop.Token));
    }

    [Fact]
    public async Task Work_is_cancelled_when_the_caller_leaves()
    {
        using var caller = new CancellationTokenSource();
        var asking = _control.AskAsync(ControlRequests.Reload, caller.Token);
        Assert.False((await _begun.Task.WaitAsync(Waiting.Limit, Cancel)).IsCancellationRequested);

        await caller.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => asking);
        await Left.Task.WaitAsync(Waiting.Limit, Cancel);
    }

    [Fact]
    public async Task Unknown_request_and_missing_input_are_refused_with_their_causes()
    {
        var unknown = await Assert.ThrowsAsync<RefusalException>(() => _control.AskAsync(ControlRequests.EndTrail, Cancel));
        var empty = await Assert.ThrowsAsync<RefusalException>(() => _control.AskAsync(ControlRequests.ReadEndpointCa, null!, Cancel));

        Assert.Equal(("The control plane has no such request.", "ReadEndpointCa needs an input."), (unknown.Message, empty.Message));
    }

    [Theory]
    [InlineData("")]
    [InlineData("fail")]
    [InlineData("\n\"half")]
    public async Task Answer_that_is_cut_off_is_a_refusal(string sent)
    {
        using var server = new UnixSocketServer(_folder["cut"], backlog: 4);
        using var stop = new CancellationTokenSource();
        var serving = server.ServeAsync(SendAsync, 4, _ => { }, stop.Token);
        var control = new ControlPlaneClient(new Layout(_folder.Path)) { OtherSocket = _folder["cut"] };

        var failure = await Record.ExceptionAsync(() => control.AskAsync(ControlRequests.ReadEndpointCa, Cancel));
        await stop.CancelAsync();
        await serving;

        Assert.Contains("does not answer", Assert.IsType<RefusalException>(failure).Message, StringComparison.Ordinal);

        async Task SendAsync(Socket connection, CancellationToken cancel)
        {
            await connection.ReceiveAsync(new byte[100].AsMemory(), cancel);
            await connection.SendAsync(new ReadOnlyMemory<byte>(Encoding.UTF8.GetBytes(sent)), cancel);
        }
    }

    private static string Answer(string input) =>
        input switch
        {
            "aws" => throw new AwsException("Throttled", "the\ncause"),
            "hsm" => throw new HsmUnreachableException("the\ncause", mayHaveTakenEffect: false),
            "disk" => throw new IOException("the\ncause"),
            "other" => throw new InvalidOperationException("the\ncause"),
            _ => $"<{input}>",
        };

    private string AskBlocking(string input) => _control.Ask(ControlRequests.ReadEndpointCa, input);
}
