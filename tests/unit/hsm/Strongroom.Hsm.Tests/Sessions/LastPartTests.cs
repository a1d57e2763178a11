using System.Buffers;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Tests.Cluster;

namespace Strongroom.Hsm.Tests.Sessions;

public sealed class LastPartTests
{
    private static readonly byte[] Block = new byte[16];

    [Fact]
    public async Task Repeated_and_late_parts_do_not_change_the_result()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        (TestInstance alice, ObjectHandle key) = await BeginAsync(hsm);

        byte[] first = Update(hsm, alice, 1).Output;
        Assert.Equal(first, Update(hsm, alice, 1).Output);
        byte[] second = Update(hsm, alice, 2).Output;
        Assert.Equal(Refusals.PartForgotten, Update(hsm, alice, 1).Cause);
        byte[] last = Finish(hsm, alice, 3);
        Assert.Equal(last, Finish(hsm, alice, 3));

        Assert.Equal(hsm.Perform(alice, Use.Encrypt, TestCalls.AesCbcPad, key, [.. Block, .. Block]).Value, (byte[])[.. first, .. second, .. last]);
    }

    [Theory]
    [InlineData("time")]
    [InlineData("logout")]
    [InlineData("no room")]
    public async Task Output_is_forgotten(string cause)
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        (TestInstance alice, _) = await BeginAsync(hsm);
        Tally kept = alice.Caller.Budget.KeptOutput;
        int others = cause == "no room" ? SessionLimits.KeptOutput : 0;
        Assert.True(kept.TryAdd(others));
        Assert.NotEmpty(Update(hsm, alice, 1).Output);

        Assert.True(cause != "logout" || hsm.Module.Logins.Logout(alice.Caller).IsOk);
        await Waiting.UntilAsync(() =>
        {
            hsm.Clock.Advance(TimeSpan.FromSeconds(cause == "time" ? 10 : 0));
            return kept.Count == others;
        });

        Assert.Equal(Refusals.PartForgotten, Update(hsm, alice, 1).Cause);
    }

    private static async Task<(TestInstance, ObjectHandle)> BeginAsync(TestHsm hsm)
    {
        TestInstance alice = await hsm.UserAsync("alice");
        ObjectHandle key = await hsm.AesAsync(alice, AttributeType.Encrypt.Is(true));
        Assert.True(hsm.Module.Crypto.Begin(alice.Caller, alice.ReadWrite, Use.Encrypt, TestCalls.AesCbcPad, key).IsOk);
        return (alice, key);
    }

    private static (Cause? Cause, byte[] Output) Update(TestHsm hsm, TestInstance user, ulong request)
    {
        var output = new ArrayBufferWriter<byte>();
        return (
            hsm.Module.Crypto.Update(user.Caller, user.ReadWrite, Use.Encrypt, Block, ObjectHandle.None, output, request).Cause,
            output.WrittenSpan.ToArray()
        );
    }

    private static byte[] Finish(TestHsm hsm, TestInstance user, ulong request)
    {
        var output = new ArrayBufferWriter<byte>();
        Assert.True(hsm.Module.Crypto.FinishPass(user.Caller, user.ReadWrite, Use.Encrypt, default, output, request).IsOk);
        return output.WrittenSpan.ToArray();
    }
}
