using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Protocol;

[SystemTest(Needs.Processes)]
public sealed class ComputePoolTests(TestHsm hsm) : IClassFixture<TestHsm>
{
    private const ulong EchoId = 100;

    // The requests are in one TLS record, so the reading loop sends all its own replies before any reply of the pool.
    [Theory]
    [InlineData(null, false, true)]
    [InlineData(null, true, true)]
    [InlineData("06052B81040022", false, true)] // P-384
    [InlineData("06082A8648CE3D030107", false, false)] // P-256
    [InlineData("06082A8648CE3D030107", true, false)]
    public async Task Ping_passes_only_slow_signatures(string? curve, bool isInParts, bool passes)
    {
        using var user = await RawUser.CreateAsync(hsm);
        var (generation, signing) = curve is null ? (Ckm.RsaPkcsKeyPairGen, Ckm.Sha256RsaPkcs) : (Ckm.EcKeyPairGen, Ckm.EcdsaSha384);
        WireAttribute[] shape = curve is null ? [new(Cka.ModulusBits, BitConverter.GetBytes(2048UL))] : [new(Cka.EcParams, Convert.FromHexString(curve))];
        var pair = await user.AskAsync<GenerateKeyPairRequest, GenerateKeyPairReply>(
            new(RawUser.Session, user.NextCreation(), new(generation, 0), shape, [RawUser.Flag(Cka.Sign, true)])
        );
        if (isInParts)
        {
            await user.AskAsync<BeginRequest, BeginReply>(new(RawUser.Session, (ulong)Use.Sign, new(signing, 0), pair.PrivateHandle));
        }

        var signature = isInParts
            ? RawConnection.Frame<FinishRequest, FinishReply>(99, new(RawUser.Session, (ulong)Use.Sign))
            : RawConnection.Frame<PerformRequest, PerformReply>(99, new(RawUser.Session, (ulong)Use.Sign, new(signing, 0), pair.PrivateHandle, new byte[8]));
        await user.Connection.Stream.WriteAsync(
            (byte[])[.. signature, .. RawConnection.Frame<EchoRequest, EchoReply>(EchoId, new(default))],
            TestContext.Current.CancellationToken
        );
        ReplyHead[] replies = [await user.Connection.ReceiveAsync(), await user.Connection.ReceiveAsync()];

        Assert.All(replies, reply => Assert.Equal(Ckr.Ok, reply.Rv));
        Assert.Equal(passes, replies[0].Id == EchoId);
    }

    [Fact]
    public async Task Queues_of_different_keys_take_turns()
    {
        var (pool, order) = (new ComputePool(threads: 1), new List<ulong>());
        using var allAreQueued = new ManualResetEventSlim();
        Task[] works = [.. new ulong[] { 0, 1, 1, 1, 2, 2 }.Select(WorkAsync)];
        allAreQueued.Set();
        await Task.WhenAll(works);

        Assert.Equal([0, 1, 2, 1, 2, 1], order);

        async Task WorkAsync(ulong key)
        {
            await pool.WaitForTurn(this, key);
            allAreQueued.Wait(TestContext.Current.CancellationToken);
            order.Add(key);
        }
    }
}
