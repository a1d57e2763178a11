namespace Strongroom.Client.Connections;

/// <summary>A request that waits for its reply.</summary>
internal abstract class PendingCall
{
    public CallKind Kind { get; init; }

    /// <summary>From Environment.TickCount64. While the call is pending, only <see cref="ReplyDeadlines"/> changes this and <see cref="IsLate"/>.</summary>
    public long DueAt { get; set; }

    public bool IsLate { get; set; }

    /// <summary>Completes the call with its reply. Called by the connection's reading loop.</summary>
    public abstract void Complete(FrameReader reader, in ReplyHead head);

    /// <summary>Fails the call because the connection broke or the time is over.</summary>
    public abstract void Fail(Exception cause);
}

internal sealed class PendingCall<TReply>(Function function) : PendingCall
    where TReply : IWireFields<TReply>
{
    // The program's continuations must not run in the reading loop, because they may make another call and wait for it. On own threads,
    // only the client's code continues.
    private readonly TaskCompletionSource<TReply> _source = new(
        OwnThreads.AreCurrent ? TaskCreationOptions.None : TaskCreationOptions.RunContinuationsAsynchronously
    );

    public Task<TReply> Task => _source.Task;

    /// <summary>Lets a token cancel <see cref="Task"/>. WaitAsync would need a second task and a work item for each call.</summary>
    public CancellationTokenRegistration CancelWith(CancellationToken cancel) =>
        cancel.UnsafeRegister(static (source, token) => ((TaskCompletionSource<TReply>)source!).TrySetCanceled(token), _source);

    public override void Complete(FrameReader reader, in ReplyHead head)
    {
        if (head.Rv == 0)
        {
            _source.TrySetResult(reader.Fields<TReply>());
        }
        else
        {
            var (cause, code) = reader.Refusal();
            var isBehind = head.Rv == (ulong)Status.Behind;
            _source.TrySetException(
                isBehind
                    ? new HsmBehindException(cause)
                    : new HsmRefusedException(function.ToString(), head.Rv, cause) { Reason = HsmCauses.ReasonOf(code, cause) }
            );
        }
    }

    public override void Fail(Exception cause)
    {
        var continuesInline = Task.CreationOptions == TaskCreationOptions.None;
        if (continuesInline)
        {
            // Use another thread, because the caller of Fail may hold locks that the continuation needs.
            OwnThreads.Queue(_ => _source.TrySetException(cause), state: null);
        }
        else
        {
            _source.TrySetException(cause);
        }
    }
}
