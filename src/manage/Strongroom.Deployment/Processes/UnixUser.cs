using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Strongroom.Deployment.Processes;

/// <summary>Finds the ids of this machine's users.</summary>
public static unsafe partial class UnixUser
{
    private const int SocketLevel = 1;
    private const int PeerCredentials = 17;

    public static uint Own => geteuid();

    /// <summary>Returns a user's id; null if there is no such user.</summary>
    internal static uint? FindByName(string name)
    {
        // struct passwd has 48 bytes. pw_uid follows its first two pointers.
        var entry = new byte[64];
        var texts = new byte[16 << 10];
        fixed (byte* passwd = entry)
        fixed (byte* buffer = texts)
        {
            var exists = getpwnam_r(name, passwd, buffer, (nuint)texts.Length, out var found) == 0 && found != 0;
            return exists ? *(uint*)(passwd + (2 * sizeof(nint))) : null;
        }
    }

    /// <summary>The user of the process at the other end of a Unix socket.</summary>
    internal static uint OfPeer(Socket connection) => ReadPeer(connection).User;

    internal static (int Pid, uint User) ReadPeer(Socket connection)
    {
        Span<byte> credentials = stackalloc byte[12]; // struct ucred: pid, uid, gid
        connection.GetRawSocketOption(SocketLevel, PeerCredentials, credentials);
        return (MemoryMarshal.Read<int>(credentials), MemoryMarshal.Read<uint>(credentials[4..]));
    }

    /// <summary>Accepts only the Unix user of this process and one optional other user, the guest.</summary>
    internal static void RequirePeer(Socket connection, uint? guest)
    {
        var user = OfPeer(connection);
        if (user != Own && user != guest)
        {
            throw new UnauthorizedAccessException($"The user with the id {user} may not use this socket.");
        }
    }

    /// <summary>Returns the id of the user in an environment variable. The value is a name or a numeric id.</summary>
    /// <exception cref="RefusalException">The user is unknown, or is this process's user.</exception>
    internal static uint RequireOtherUser(Layout layout, string variable, string name)
    {
        var user = uint.TryParse(name, out var id) ? id : FindByName(name);
        if (user is null || user == Own)
        {
            throw new RefusalException($"{variable} names {name}, which is unknown or owns {layout.Root}. Name a user that nothing else uses.");
        }

        return user.Value;
    }

    /// <summary>The user of the process that listens on a Unix socket. Null if none does.</summary>
    internal static uint? FindListeningOn(string socket)
    {
        using var connection = UnixSocketClient.TryConnect(socket);
        return connection is null ? null : OfPeer(connection);
    }

    [LibraryImport("libc")]
    private static partial uint geteuid();

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int getpwnam_r(string name, byte* entry, byte* texts, nuint size, out nint found);
}
