namespace Strongroom.HsmHost.Transport;

/// <summary>Waits until a socket has input or room. A wait can end without either, so callers try again.</summary>
internal sealed class SocketWait : IDisposable
{
    // A connection is idle after this time without input.
    private const int BusyMilliseconds = 10;

    private readonly long _id;
    private readonly InputPolling _polling = new(TimeProvider.System, socket => Epoll.WaitFor(socket, Epoll.Readable, 0));

    // Guards the fields below.
    private readonly Lock _gate = new();
    private TaskCompletionSource? _readable;
    private TaskCompletionSource? _writable;
    private int _socket;
    private bool _isInEpoll;
    private volatile bool _isInputEnded;

    public SocketWait(int socket)
    {
        _socket = socket;
        _id = SocketThreads.Add(this);
    }

    public bool IsInputEnded => _isInputEnded;

    public bool HasHungUp() => Epoll.WaitFor(_socket, Epoll.HungUp, 0);

    /// <summary>Waits for input through epoll. A thread that serves this socket first blocks briefly.</summary>
    /// <param name="mayPoll">Allows busy polling. False for a client with several callers, which need the core.</param>
    public Task WaitForInputAsync(bool mayPoll)
    {
        if (SocketThreads.MayStayWith(this) && WaitBrieflyForInput(mayPoll))
        {
            return Task.CompletedTask;
        }

        lock (_gate)
        {
            if (_isInputEnded)
            {
                return Task.CompletedTask;
            }

            _readable ??= new();
            return Arm(_readable);
        }
    }

    public Task WaitForRoomAsync()
    {
        lock (_gate)
        {
            _writable ??= new(TaskCreationOptions.RunContinuationsAsynchronously);
            return Arm(_writable);
        }
    }

    /// <summary>Continues with another socket. Call this while nothing waits.</summary>
    public void MoveTo(int socket)
    {
        lock (_gate)
        {
            _socket = socket;
            _isInEpoll = false;
        }
    }

    /// <summary>Ends the current wait for input and all later ones.</summary>
    public void EndInput()
    {
        lock (_gate)
        {
            _isInputEnded = true;
            if (Interlocked.Exchange(ref _readable, null) is { } input)
            {
                _ = Task.Run(input.SetResult);
            }
        }
    }

    /// <summary>Completes the waits that these epoll events end. The reader continues on the calling thread.</summary>
    public void CompleteWaits(uint events)
    {
        TaskCompletionSource? input;
        lock (_gate)
        {
            var endsInputWait = (events & (Epoll.Readable | Epoll.Broken)) != 0;
            input = endsInputWait ? Interlocked.Exchange(ref _readable, null) : null;
            if ((events & (Epoll.Writable | Epoll.Broken)) != 0)
            {
                Interlocked.Exchange(ref _writable, null)?.SetResult();
            }

            if ((_readable ?? _writable) is { } remainingWait)
            {
                _ = Arm(remainingWait); // epoll reports a socket only once, so the remaining wait must be armed again.
            }
        }

        input?.SetResult();
    }

    /// <summary>Call this before the socket is closed, because another socket may then get its descriptor.</summary>
    public void Dispose()
    {
        SocketThreads.Remove(_id);
        lock (_gate)
        {
            _readable = null;
            _writable = null;
        }
    }

    private bool WaitBrieflyForInput(bool mayPoll)
    {
        var hasInput = mayPoll && SocketThreads.HasSpareCore && _polling.PollForInput(_socket);
        return hasInput || Epoll.WaitFor(_socket, Epoll.Readable, BusyMilliseconds);
    }

    private Task Arm(TaskCompletionSource waiting)
    {
        var events = (_readable is null ? 0 : Epoll.Readable) | (_writable is null ? 0 : Epoll.Writable);
        SocketThreads.Arm(_socket, _id, events, _isInEpoll);
        _isInEpoll = true;
        return waiting.Task;
    }
}
