using System.Buffers;
using Strongroom.HsmHost.Lifecycle;

namespace Strongroom.HsmHost.Control;

/// <summary>
/// A function of the control channel. It reads the fields of a request, runs a step of the HSM's life cycle, and writes the reply.
/// </summary>
internal abstract class ControlFunction
{
    /// <summary>The number of the function.</summary>
    public abstract Function Function { get; }

    /// <summary>Serves the request that the reader contains.</summary>
    public abstract Task ServeAsync(HsmLifecycle hsm, FrameReader reader, FrameWriter writer, ulong id, IBufferWriter<byte> output, CancellationToken cancel);

    /// <summary>Creates a function from its handler.</summary>
    public static ControlFunction Of<TRequest, TReply>(Func<HsmLifecycle, TRequest, CancellationToken, Task<Outcome<TReply>>> handler)
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : IWireFields<TReply> => new Typed<TRequest, TReply>(handler);

    private sealed class Typed<TRequest, TReply>(Func<HsmLifecycle, TRequest, CancellationToken, Task<Outcome<TReply>>> handler) : ControlFunction
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : IWireFields<TReply>
    {
        public override Function Function => TRequest.Function;

        public override async Task ServeAsync(
            HsmLifecycle hsm,
            FrameReader reader,
            FrameWriter writer,
            ulong id,
            IBufferWriter<byte> output,
            CancellationToken cancel
        )
        {
            var outcome = await handler(hsm, reader.Fields<TRequest>(), cancel);
            if (outcome.IsOk)
            {
                writer.Reply(output, id, 0, 0, outcome.Value);
            }
            else
            {
                writer.Refusal(output, id, (ulong)outcome.Rv, 0, 0, outcome.Cause.ToString());
            }
        }
    }
}
