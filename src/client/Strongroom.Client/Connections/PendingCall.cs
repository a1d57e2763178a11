namespace Strongroom.Client.Connections;

/// <summary>A request that waits for its reply.</summary>
internal abstract class PendingCall
{
    public CallKind Kind { get; init; }

    /// <summary>Completes the call with its reply. Called by the connection's reading loop.</summary>
    public abstract void Complete(FrameReader reader, in ReplyHead head);

    /// <summary>Fails the call because the connection broke.</summary>
    public abstract void Fail(Exception cause);
}

/// <inheritdoc/>
internal sealed class PendingCall<TReply>(Function function) : PendingCall
    where TReply : IWireFields<TReply>
{
    // Continuations must not run in the reading loop, because they may make another call and wait for it. Continuations of a blocking call
    // only wake its thread, so they may.
    private readonly TaskCompletionSource<TReply> _source = new(
        BlockingCall.IsBeginning ? TaskCreationOptions.None : TaskCreationOptions.RunContinuationsAsynchronously
    );

    public Task<TReply> Task => _source.Task;

    public override void Complete(FrameReader reader, in ReplyHead head)
    {
        if (head.Rv == 0)
        {
            _source.TrySetResult(reader.Fields<TReply>());
        }
        else
        {
            var cause = reader.Cause();
            _source.TrySetException(
                head.Rv == (ulong)Status.Behind ? new HsmBehindException(cause) : new HsmRefusedException(function.ToString(), head.Rv, cause)
            );
        }
    }

    public override void Fail(Exception cause) => _source.TrySetException(cause);
}
