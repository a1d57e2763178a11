using System.Buffers;
using System.Text;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Tests.Cluster;

namespace Strongroom.Hsm.Tests.Sessions;

public sealed class KeptRepliesTests
{
    private const ulong Function = 7;

    private readonly Tally _bytes = new(SessionLimits.KeptOutput);
    private readonly KeptReplies _replies;

    public KeptRepliesTests() => _replies = new(_bytes, minCount: 1, maxCount: 3);

    [Fact]
    public async Task Repeated_and_late_parts_are_not_executed()
    {
        Keep(_replies, 1, ReplyKind.Part, [1, 1]);
        Assert.Equal("0101", await ReplayAsync(_replies, 1));
        Keep(_replies, 3, ReplyKind.Part, [3]);

        Assert.Equal("03", await ReplayAsync(_replies, 3));
        Assert.Null(await ReplayAsync(_replies, 1));
        Assert.All<ulong>([1, 2, 3], request => Assert.Null(_replies.TryBegin(request, Function, ReplyKind.Part)));
    }

    [Theory]
    [InlineData(true, "05")]
    [InlineData(false, null)]
    public async Task Repetition_waits_for_the_first_attempt_and_runs_only_if_that_was_not_final(bool isFinal, string? expected)
    {
        KeptReply first = _replies.TryBegin(1, Function, ReplyKind.Change)!;
        for (ulong other = 2; other < 10; other++)
        {
            Keep(_replies, other, ReplyKind.Change, [0]);
        }

        Assert.Null(_replies.TryBegin(1, Function, ReplyKind.Change));
        Task<string?> repeated = ReplayAsync(_replies, 1);
        Assert.False(repeated.IsCompleted);
        _replies.End(first, [5], isFinal);

        Assert.Equal(expected, await repeated);
        Assert.Equal(isFinal, _replies.TryBegin(1, Function, ReplyKind.Change) is null);
        Assert.Null(await ReplayAsync(_replies, 2));
    }

    [Fact]
    public async Task Newest_short_reply_is_kept_without_room()
    {
        Assert.True(_bytes.TryAdd(SessionLimits.KeptOutput));
        Keep(_replies, 1, ReplyKind.Change, [1]);
        Keep(_replies, 2, ReplyKind.Change, [2]);
        Assert.Null(await ReplayAsync(_replies, 1));
        Assert.Equal("02", await ReplayAsync(_replies, 2));
    }

    [Fact]
    public void Output_is_not_kept_when_the_login_ends_during_its_request()
    {
        KeptReply running = _replies.TryBegin(1, Function, ReplyKind.Output)!;
        _replies.ForgetSecrets();
        _replies.End(running, [1], isFinal: true);
        Assert.Equal((0, 0), (_bytes.Count, running.Buffer.Length));
    }

    [Theory]
    [InlineData("time")]
    [InlineData("logout")]
    [InlineData("close")]
    [InlineData("no room")]
    public async Task Output_is_cleared(string cause)
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        TestInstance alice = await hsm.UserAsync("alice");
        KeptReplies replies = hsm.Module.Sessions.RepliesOf(alice.Caller, alice.ReadWrite)!;
        Tally kept = alice.Caller.Budget.KeptOutput;
        int others = cause == "no room" ? SessionLimits.KeptOutput : 0;
        Assert.True(kept.TryAdd(others));
        KeptReply reply = Keep(replies, 1, ReplyKind.Part, [.. Enumerable.Repeat((byte)1, 1000)]);

        Assert.True(cause != "logout" || hsm.Module.Logins.Logout(alice.Caller).IsOk);
        Assert.True(cause != "close" || hsm.Module.Sessions.Close(alice.Caller, alice.ReadWrite).IsOk);
        await Waiting.UntilAsync(() =>
        {
            hsm.Clock.Advance(TimeSpan.FromSeconds(cause == "time" ? 10 : 0));
            return kept.Count == others;
        });

        Assert.DoesNotContain((byte)1, reply.Buffer.Take(1000));
        Assert.Null(await ReplayAsync(replies, 1));
        Assert.True(replies.IsOutdatedPart(1, ReplyKind.Part));
    }

    [Fact]
    public async Task Repeated_change_of_a_PIN_keeps_only_the_callers_login_after_a_restart()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        TestInstance[] instances = [await hsm.UserAsync("alice"), await hsm.UserAsync("alice")];
        byte[][] tickets = [.. instances.Select(one => hsm.Module.Logins.RenewTicket(one.Caller).Value.Sealed.ToArray())];
        Assert.True((await ChangeAsync(TestHsm.UserPassword, "second password", 5)).IsOk);

        Assert.Equal((true, false), await RestartAsync());
        Assert.True((await ChangeAsync(TestHsm.UserPassword, "second password", 5)).IsOk);
        Assert.Equal(Rv.PinIncorrect, (await ChangeAsync(TestHsm.UserPassword, "second password", 6)).Rv);
        Assert.True((await ChangeAsync("second password", "third password", 7)).IsOk);
        Assert.Equal((false, false), await RestartAsync());

        ValueTask<Outcome> ChangeAsync(string from, string to, ulong request) =>
            hsm.Module.Logins.SetPinAsync(
                instances[0].Caller,
                instances[0].ReadWrite,
                Encoding.ASCII.GetBytes(from),
                Encoding.ASCII.GetBytes(to),
                TestHsm.Cancel,
                request
            );

        async Task<(bool, bool)> RestartAsync()
        {
            await hsm.RestartAsync();
            instances[0].Attach(hsm.Module, tickets[0]);
            instances[1].Attach(hsm.Module, tickets[1]);
            return (instances[0].Caller.Login is not null, instances[1].Caller.Login is not null);
        }
    }

    private static KeptReply Keep(KeptReplies replies, ulong request, ReplyKind kind, byte[] frame)
    {
        KeptReply reply = replies.TryBegin(request, Function, kind)!;
        replies.End(reply, frame, isFinal: true);
        return reply;
    }

    private static async Task<string?> ReplayAsync(KeptReplies replies, ulong request)
    {
        var output = new ArrayBufferWriter<byte>();
        return await replies.TryReplayAsync(request, Function, output, TestHsm.Cancel) ? Convert.ToHexString(output.WrittenSpan) : null;
    }
}
