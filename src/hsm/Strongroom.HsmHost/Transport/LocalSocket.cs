using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Strongroom.HsmHost.Transport;

/// <summary>A Unix socket to a client on this machine. It carries frames without TLS. Decision 21 explains its protections.</summary>
internal sealed unsafe partial class LocalSocket : IDisposable
{
    private const int SocketLevel = 1; // socket(7)
    private const int NetworkNamespaceCookie = 71;
    private const int PassRights = 83;
    private const int NoSignal = 0x4000;
    private const int TryAgain = 11;

    private LocalSocket() => Descriptor = (int)Socket.SafeHandle.DangerousGetHandle();

    public Socket Socket { get; } = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified) { Blocking = false };

    public int Descriptor { get; }

    /// <summary>Identifies the running kernel, the network namespace and the client's port. Null if these are unavailable, as on Linux before 5.14.</summary>
    public static string? PlaceOf(Socket tcp, IPEndPoint client)
    {
        try
        {
            Span<byte> cookie = stackalloc byte[sizeof(ulong)];
            _ = tcp.GetRawSocketOption(SocketLevel, NetworkNamespaceCookie, cookie);
            return $"{File.ReadAllText("/proc/sys/kernel/random/boot_id").Trim()} {BitConverter.ToUInt64(cookie)} {client.Port}";
        }
        catch (Exception e) when (e is SocketException or IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Connects to a client's socket, and writes the secret. Returns null if this fails.</summary>
    public static LocalSocket? Connect(ReadOnlySpan<byte> name, ReadOnlySpan<byte> secret)
    {
        LocalSocket? local = null;
        try
        {
            local = new LocalSocket();

            // Refuse file descriptors from the client (Linux 6.16 and later). Closing them in the kernel can block.
            _ = setsockopt(local.Descriptor, SocketLevel, PassRights, 0, sizeof(int));

            // Because of the prefix, a client can't make the HSM connect to another service.
            local.Socket.Connect(new UnixDomainSocketEndPoint($"\0strongroom-{Convert.ToHexStringLower(name)}"));
            _ = local.Socket.Send(secret);
            return local;
        }
        catch (SocketException)
        {
            local?.Dispose();
            return null;
        }
    }

    /// <returns>the number of bytes; 0 at the end of the connection; null if nothing has arrived</returns>
    public int? Read(Span<byte> room)
    {
        fixed (byte* start = room)
        {
            return ToByteCount(recv(Descriptor, start, (nuint)room.Length, 0));
        }
    }

    /// <summary>Sends the unsent rest of the data, and updates the count. False if the socket is full.</summary>
    public bool Write(ReadOnlySpan<byte> data, ref int sent)
    {
        fixed (byte* start = data[sent..])
        {
            sent += ToByteCount(send(Descriptor, start, (nuint)(data.Length - sent), NoSignal)) ?? 0;
            return sent == data.Length;
        }
    }

    [LibraryImport("libc", EntryPoint = "geteuid")]
    public static partial uint OwnUser();

    public void Dispose() => Socket.Dispose();

    private static int? ToByteCount(nint result)
    {
        if (result >= 0)
        {
            return (int)result;
        }

        if (Marshal.GetLastPInvokeError() == TryAgain)
        {
            return null;
        }

        throw new IOException($"The local socket has failed: {Marshal.GetLastPInvokeErrorMessage()}.");
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint recv(int socket, byte* room, nuint size, int flags);

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint send(int socket, byte* data, nuint size, int flags);

    [LibraryImport("libc")]
    private static partial int setsockopt(int socket, int level, int option, in int value, int size);
}
