using System.Collections.Concurrent;

namespace Strongroom.HsmHost.Transport;

/// <summary>
/// The threads that serve applications. Free threads wait for all idle sockets at once. The thread that finds input serves that connection
/// for as long as it is busy. .NET's own waiting can't be used, because it would wake a second thread for each packet.
/// </summary>
internal static class SocketThreads
{
    private const int MaxThreads = 64;

    private static readonly Epoll IdleSockets = new();
    private static readonly ConcurrentDictionary<long, SocketWait> Sockets = new();
    private static long _lastId;
    private static int _threads;
    private static int _freeThreads;

    [ThreadStatic]
    private static SocketWait? _servedSocket;

    /// <summary>Whether the calling thread may keep serving this socket. Another thread must be free.</summary>
    public static bool MayStayWith(SocketWait socket) => _servedSocket == socket && Volatile.Read(ref _freeThreads) > 0;

    /// <summary>Whether each busy connection has a core for itself, and one for its client.</summary>
    /// <remarks>The number of cores respects the quota of a container.</remarks>
    public static bool HasSpareCore => 2 * BusyThreads <= Environment.ProcessorCount;

    private static int BusyThreads => Volatile.Read(ref _threads) - Volatile.Read(ref _freeThreads);

    public static long Add(SocketWait socket)
    {
        if (Volatile.Read(ref _threads) == 0)
        {
            StartThread();
        }

        var id = Interlocked.Increment(ref _lastId);
        Sockets[id] = socket;
        return id;
    }

    public static void Remove(long id) => Sockets.TryRemove(id, out _);

    public static void Arm(int socket, long id, uint events, bool isKnown) => IdleSockets.Arm(socket, id, events, isKnown);

    private static void StartThread()
    {
        try
        {
            if (Interlocked.Increment(ref _threads) <= MaxThreads)
            {
                new Thread(Serve) { IsBackground = true, Name = "connection" }.UnsafeStart();
                return;
            }
        }
        catch (OutOfMemoryException)
        {
            // The system allows no more threads, so the connections share those that exist.
        }

        Interlocked.Decrement(ref _threads);
    }

    private static void Serve()
    {
        while (true)
        {
            Interlocked.Increment(ref _freeThreads);
            var (id, events) = IdleSockets.Wait();
            if (Interlocked.Decrement(ref _freeThreads) == 0)
            {
                StartThread(); // This was the last free thread, and the idle sockets need one.
            }

            _servedSocket = Sockets.GetValueOrDefault(id);
            _servedSocket?.CompleteWaits(events);
            _servedSocket = null;
        }
    }
}
