using System.Net.Sockets;
using System.Text;
using Strongroom.Deployment.Disk.Processes;

namespace Strongroom.Deployment.Processes;

/// <summary>
/// The information that systemd passes to a service in environment variables (systemd.exec(5), sd_notify(3)). Empty if another program started this process.
/// </summary>
/// <param name="variable">Returns the value of an environment variable.</param>
public sealed class Systemd(Func<string, string?> variable)
{
    /// <summary>The file with a secret that the service's unit loads with LoadCredential. Null if the unit does not load it.</summary>
    public string? Credential(string name) => variable("CREDENTIALS_DIRECTORY") is { Length: > 0 } folder ? SystemdFiles.FindCredential(folder, name) : null;

    /// <summary>Whether systemd wants to receive the service's state.</summary>
    public bool Listens => variable("NOTIFY_SOCKET") is { Length: > 0 };

    public bool HasCredentialFolder => variable("CREDENTIALS_DIRECTORY") is { Length: > 0 };

    /// <summary>Tells systemd that the service is ready, with a text that describes its state.</summary>
    public void NotifyReady(string status)
    {
        if (variable("NOTIFY_SOCKET") is not { Length: > 0 } path)
        {
            return;
        }

        // Each line of the message is a separate variable, so the text must be one line.
        status = status.ReplaceLineEndings(" ");

        // @ stands for the zero byte with which names of abstract sockets begin. These names are in no file system (unix(7)).
        using var socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        socket.SendTo(Encoding.UTF8.GetBytes($"READY=1\nSTATUS={status}"), new UnixDomainSocketEndPoint(path[0] == '@' ? '\0' + path[1..] : path));
    }
}
