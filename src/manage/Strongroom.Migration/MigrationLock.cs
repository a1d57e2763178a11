using System.Net.Sockets;
using System.Text;

namespace Strongroom.Migration;

/// <summary>
/// Prevents two migrations on this machine from using the same target, because both would create the missing objects. The lock is an abstract socket, which
/// needs no folder and ends with the process.
/// </summary>
internal static class MigrationLock
{
    public static IDisposable Take(string target, string refusal = "Another migration is running for the same crypto user or KMS region.")
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            // The lock is an abstract socket name, which the kernel releases when the process ends.
            var targetHash = Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(target)));
            socket.Bind(new UnixDomainSocketEndPoint($"\0strongroom-migrate-{targetHash}"));
            return socket;
        }
        catch (SocketException taken) when (taken.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            socket.Dispose();
            throw new RefusalException(refusal, "Wait until it ends, and repeat the command.", taken);
        }
    }
}
