using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Strongroom.HsmHost.Transport;

/// <summary>An instance of epoll(7) that reports each socket once, until it is armed again.</summary>
internal sealed unsafe partial class Epoll
{
    // poll(2) has the same numbers.
    public const uint Readable = 1;
    public const uint Writable = 4;
    public const uint Broken = 8 | 16;
    public const uint HungUp = 0x2000;

    private const uint OneShot = 1 << 30;
    private const int CloseOnExec = 0x80000;
    private const int Add = 1;
    private const int Modify = 3;
    private const int EventSize = 16;

    // struct epoll_event is packed only on x86-64.
    private static readonly int IdOffset = RuntimeInformation.ProcessArchitecture == Architecture.X64 ? 4 : 8;

    private readonly int _descriptor = ThrowIfFailed(epoll_create1(CloseOnExec));

    /// <summary>Blocks until one socket has one of the events or is broken. Returns false after the time limit or a signal.</summary>
    public static bool WaitFor(int socket, uint events, int milliseconds)
    {
        var wanted = new PollDescriptor(socket, (short)events, 0);
        return poll(&wanted, 1, milliseconds) > 0;
    }

    /// <summary>Makes <see cref="Wait"/> report the socket's next event. Closing a socket unregisters it.</summary>
    public void Arm(int socket, long id, uint events, bool isKnown)
    {
        var entry = stackalloc byte[EventSize];
        Unsafe.WriteUnaligned(entry, events | OneShot);
        Unsafe.WriteUnaligned(entry + IdOffset, id);
        _ = ThrowIfFailed(epoll_ctl(_descriptor, isKnown ? Modify : Add, socket, entry));
    }

    public (long Id, uint Events) Wait()
    {
        var entry = stackalloc byte[EventSize];
        while (epoll_wait(_descriptor, entry, count: 1, milliseconds: Timeout.Infinite) != 1)
        {
            // With these arguments, only a signal makes it fail.
        }

        return (Unsafe.ReadUnaligned<long>(entry + IdOffset), Unsafe.ReadUnaligned<uint>(entry));
    }

    private static int ThrowIfFailed(int result) => result >= 0 ? result : throw new IOException($"epoll: {Marshal.GetLastPInvokeErrorMessage()}");

    [LibraryImport("libc", SetLastError = true)]
    private static partial int epoll_create1(int flags);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int epoll_ctl(int epoll, int operation, int socket, byte* entry);

    [LibraryImport("libc")]
    private static partial int epoll_wait(int epoll, byte* entries, int count, int milliseconds);

    [LibraryImport("libc")]
    private static partial int poll(PollDescriptor* descriptors, nuint count, int milliseconds);

    private readonly record struct PollDescriptor(int Socket, short Wanted, short Found);
}
