using System.Runtime.CompilerServices;
using Strongroom.Hsm.Sessions;

namespace Strongroom.HsmHost.Protocol;

/// <summary>
/// The newest replies to requests that a client can't send again, such as CreateUser. If its connection breaks, the client fetches the reply.
/// The replies are dropped with their instance.
/// </summary>
internal sealed class KeptReplies
{
    private const int MaxPerInstance = 8;

    // Each queue is its own lock.
    private readonly ConditionalWeakTable<CallingInstance, Queue<(ulong Request, Task<byte[]> Reply)>> _byInstance = [];

    /// <summary>Sessions keep the replies to parts themselves, because those can contain plaintext.</summary>
    public static bool Keeps(Function function) => function is not (Function.Update or Function.Finish) && !ProtocolRepeats.MayRepeat(function);

    public static async ValueTask<Outcome<GetLostReplyReply>> GetAsync(Exchange exchange, GetLostReplyRequest request, CancellationToken cancel)
    {
        var kept = exchange.Peer.Hsm.KeptReplies._byInstance.GetOrCreateValue(exchange.Caller);
        Task<byte[]>? reply;
        lock (kept)
        {
            reply = kept.LastOrDefault(entry => entry.Request == request.Request).Reply;
        }

        var frame = reply is null ? [] : await reply.WaitAsync(cancel);
        return new GetLostReplyReply(frame.AsMemory(Math.Min(Frames.PrefixSize, frame.Length)));
    }

    /// <summary>The caller must complete the result with the reply's frame, or with no bytes if there is no reply.</summary>
    public TaskCompletionSource<byte[]> Expect(CallingInstance caller, ulong request)
    {
        var reply = new TaskCompletionSource<byte[]>(TaskCreationOptions.RunContinuationsAsynchronously);
        var kept = _byInstance.GetOrCreateValue(caller);
        lock (kept)
        {
            if (kept.Count == MaxPerInstance)
            {
                kept.Dequeue();
            }

            kept.Enqueue((request, reply.Task));
        }

        return reply;
    }
}
