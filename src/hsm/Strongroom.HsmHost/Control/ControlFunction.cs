using System.Buffers;
using Strongroom.HsmHost.Lifecycle;

namespace Strongroom.HsmHost.Control;

/// <summary>A function of the control channel: reads a request, runs a life cycle step, writes the reply.</summary>
internal sealed record ControlFunction(Function Function, ControlFunction.Server ServeAsync)
{
    public delegate Task Server(HsmLifecycle hsm, FrameReader reader, FrameWriter writer, ulong id, IBufferWriter<byte> output, CancellationToken cancel);

    public static ControlFunction Of<TRequest, TReply>(Func<HsmLifecycle, TRequest, CancellationToken, Task<Outcome<TReply>>> handler)
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : IWireFields<TReply>
    {
        return new(TRequest.Function, ServeAsync);

        async Task ServeAsync(HsmLifecycle hsm, FrameReader reader, FrameWriter writer, ulong id, IBufferWriter<byte> output, CancellationToken cancel)
        {
            var outcome = await handler(hsm, reader.Fields<TRequest>(), cancel);
            if (outcome.IsOk)
            {
                writer.Reply(output, id, epoch: 0, sequence: 0, outcome.Value);
            }
            else
            {
                var cause = ProtocolText.Cut(outcome.Cause.ToString());
                writer.Refusal(output, id, (ulong)outcome.Rv, epoch: 0, sequence: 0, cause, (RefusalCode)outcome.Cause.Code);
            }
        }
    }

    /// <summary>For a step that refuses only with an exception, and whose reply has no fields.</summary>
    public static ControlFunction WithEmptyReply<TRequest, TReply>(Func<HsmLifecycle, TRequest, CancellationToken, Task> step)
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : struct, IWireFields<TReply> =>
        Of<TRequest, TReply>(
            async (hsm, request, cancel) =>
            {
                await step(hsm, request, cancel);
                return default(TReply);
            }
        );
}
