using System.Net.Sockets;

namespace Strongroom.Files;

/// <summary>
/// Limits the connections of one listener. At the limit, the connection that has been idle for the longest time is closed to make room
/// (RFC 9112 9.5). So the connection pools of some clients can't lock out other clients.
/// </summary>
/// <remarks>
/// All listeners of a process share its file descriptors. When they have two thirds together, each listener with more than a small share
/// counts as full. So the process can still open its logs and reach the HSMs.
/// </remarks>
public sealed class OpenConnections(int max, int maxFromOneAddress = int.MaxValue)
{
    private static int _countInProcess;

    // Guards all fields, including those of the connections. Not held while a connection is closed.
    private readonly Lock _gate = new();

    // The connection that has been idle for the longest time is the first.
    private readonly LinkedList<Connection> _idle = [];
    private readonly Dictionary<string, int> _countByAddress = [];
    private int _count;
    private ulong _evicted;
    private ulong _refused;

    /// <summary>The number of connections, their limit, and how many were closed or refused because of a limit.</summary>
    public (int Count, int Max, ulong Evicted, ulong Refused) Read()
    {
        lock (_gate)
        {
            return (_count, max, _evicted, _refused);
        }
    }

    /// <summary>Returns an action for <see cref="Admit"/>. The socket's pending read then returns as if the client had left.</summary>
    public static Action EndReading(Socket socket) =>
        () =>
        {
            try
            {
                socket.Shutdown(SocketShutdown.Receive);
            }
            catch (Exception ended) when (ended is SocketException or ObjectDisposedException)
            {
                // The connection has already ended.
            }
        };

    /// <summary>Adds a connection as idle. If a limit is reached, closes the oldest idle connection to make room.
    /// At the limit for one address, it closes only a connection from that address.</summary>
    /// <returns>Null if a limit is reached, and closing an idle connection can't make room.</returns>
    /// <param name="close">Closes this connection. Called at most once, possibly after the connection has ended. Must not throw.</param>
    public Connection? Admit(Action close, string address = "")
    {
        Connection? oldestIdle = null;
        var added = new Connection(this, address, close);
        lock (_gate)
        {
            var isAddressFull = _countByAddress.GetValueOrDefault(address) >= maxFromOneAddress;
            var hasLargeShare = _count > OpenFiles.Max / 64;
            var isProcessFull = Volatile.Read(ref _countInProcess) >= OpenFiles.Max / 3 * 2;
            if (isAddressFull || _count >= max || (isProcessFull && hasLargeShare))
            {
                oldestIdle = isAddressFull ? _idle.FirstOrDefault(idle => idle.Address == address) : _idle.FirstOrDefault();
                if (oldestIdle is null)
                {
                    _refused++;
                    return null;
                }

                _evicted++;
                oldestIdle.Dispose(); // only removes it here; it is closed outside the lock
            }

            ChangeCounts(address, +1);
            added.EndRequest(); // marks it as idle
        }

        oldestIdle?.Close();
        return added;
    }

    private void ChangeCounts(string address, int change)
    {
        _count += change;
        Interlocked.Add(ref _countInProcess, change);
        _countByAddress.Remove(address, out var countOfAddress);
        if (countOfAddress + change > 0)
        {
            _countByAddress[address] = countOfAddress + change;
        }
    }

    /// <summary>One admitted connection. Dispose it when the connection has ended.</summary>
    public sealed class Connection : IDisposable
    {
        private readonly OpenConnections _all;
        private readonly LinkedListNode<Connection> _place;
        private bool _isRemoved;

        internal Connection(OpenConnections all, string address, Action close)
        {
            _all = all;
            _place = new(this);
            Address = address;
            Close = close;
        }

        internal string Address { get; }

        internal Action Close { get; }

        /// <summary>Protects the connection until <see cref="EndRequest"/>. Returns false if it was already chosen to be closed.</summary>
        public bool BeginRequest()
        {
            lock (_all._gate)
            {
                _place.List?.Remove(_place);
                return !_isRemoved;
            }
        }

        /// <summary>Marks the connection as idle, so that it may be closed to make room.</summary>
        public void EndRequest()
        {
            lock (_all._gate)
            {
                if (!_isRemoved)
                {
                    _all._idle.AddLast(_place);
                }
            }
        }

        public void Dispose()
        {
            lock (_all._gate)
            {
                if (!_isRemoved)
                {
                    _isRemoved = true;
                    _place.List?.Remove(_place);
                    _all.ChangeCounts(Address, -1);
                }
            }
        }
    }
}
