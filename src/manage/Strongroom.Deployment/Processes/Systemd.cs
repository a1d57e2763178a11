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
    private const string Passphrase = "passphrase";

    /// <summary>The file with the stored passphrase, from prepare-service or from a credential (LoadCredential). Null if there is none.</summary>
    public string? PassphraseFile =>
        FindCredentialFile("STRONGROOM_DECRYPTED", Passphrase) ?? (HasReplacedCredential ? null : FindCredentialFile("CREDENTIALS_DIRECTORY", Passphrase));

    /// <summary>Why prepare-service could not decrypt the stored passphrase. Null if it could, or if there is none.</summary>
    public string? PassphraseFault =>
        FindCredentialFile("STRONGROOM_DECRYPTED", "fault") is { } file ? SystemdFiles.ReadText(file)?.Trim().ReplaceLineEndings(" ") : null;

    /// <summary>Whether standard output goes to the journal. Child processes with another output inherit the variable too.</summary>
    public bool PrintsToJournal => variable("JOURNAL_STREAM")?.Split(':') is [_, var inode] && SystemdFiles.IsStdoutSocket(inode);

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

        // A leading @ means an abstract socket, whose real name begins with a zero byte (unix(7)).
        using var socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        socket.SendTo(Encoding.UTF8.GetBytes($"READY=1\nSTATUS={status}"), new UnixDomainSocketEndPoint(path[0] == '@' ? '\0' + path[1..] : path));
    }

    // packaging/systemd-generator has put an empty credential in the place of the operator's.
    private bool HasReplacedCredential => variable("STRONGROOM_ENCRYPTED") is { Length: > 0 };

    private string? FindCredentialFile(string folderVariable, string name) =>
        variable(folderVariable) is { Length: > 0 } folder ? SystemdFiles.FindCredential(folder, name) : null;
}
