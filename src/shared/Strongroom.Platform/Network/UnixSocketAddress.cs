using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Strongroom.Files;

/// <summary>
/// The address of a Unix socket whose path can have any length. If the path does not fit into sun_path, the address leads through a descriptor of the
/// socket's folder. Dispose the address after the call that binds or connects.
/// </summary>
/// <remarks>
/// Sockets must not get the inner <see cref="UnixDomainSocketEndPoint"/>. .NET deletes such a path when it closes a bound socket, and by then the
/// descriptor's number can belong to another folder.
/// </remarks>
internal sealed partial class UnixSocketAddress : EndPoint, IDisposable
{
    private const int PathOnly = 0x280000; // O_PATH | O_CLOEXEC. Like connect(2), it needs no right to list the folder.
    private const int Denied = 13; // EACCES

    private readonly string _path;
    private readonly SafeFileHandle? _folder;
    private readonly UnixDomainSocketEndPoint _inner;

    /// <exception cref="SocketException">The folder of a long path can't be reached.</exception>
    public UnixSocketAddress(string path)
    {
        _path = path;
        if (!OperatingSystem.IsLinux() || Encoding.UTF8.GetByteCount(path) <= UnixSocketServer.MaxPathLength)
        {
            _inner = new(path);
            return;
        }

        _folder = open(Path.GetDirectoryName(path)!, PathOnly);
        if (_folder.IsInvalid)
        {
            // .NET reports the same errors for a short path.
            throw new SocketException((int)(Marshal.GetLastPInvokeError() == Denied ? SocketError.AccessDenied : SocketError.AddressNotAvailable));
        }

        // Reach the folder by a short path in /proc. /proc/self also works in a process that forbids debuggers.
        _inner = new(string.Create(CultureInfo.InvariantCulture, $"/proc/self/fd/{_folder.DangerousGetHandle()}/{Path.GetFileName(path)}"));
    }

    public override AddressFamily AddressFamily => AddressFamily.Unix;

    public override SocketAddress Serialize() => _inner.Serialize();

    public override EndPoint Create(SocketAddress socketAddress) => _inner.Create(socketAddress);

    public override string ToString() => _path;

    public void Dispose() => _folder?.Dispose();

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial SafeFileHandle open(string path, int flags);
}
