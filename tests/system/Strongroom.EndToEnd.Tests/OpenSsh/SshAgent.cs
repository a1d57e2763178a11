using System.Diagnostics;
using System.Net.Sockets;

namespace Strongroom.EndToEnd.Tests.OpenSsh;

/// <summary>OpenSSH's agent, which may load our module and no other.</summary>
internal sealed class SshAgent : IDisposable
{
    private readonly Process _process;

    public SshAgent(Scratch scratch, string module, IReadOnlyDictionary<string, string> environment)
    {
        Socket = scratch["agent"];
        var start = new ProcessStartInfo("ssh-agent", ["-D", "-a", Socket, "-P", module]) { RedirectStandardOutput = true };
        foreach (var (name, value) in environment)
        {
            start.Environment[name] = value;
        }

        _process = Process.Start(start)!;
        _process.BeginOutputReadLine();
        Waiting.Until(IsListening, "ssh-agent listens");
    }

    public string Socket { get; }

    public void Dispose()
    {
        _process.Kill(entireProcessTree: true);
        _process.WaitForExit();
        _process.Dispose();
        File.Delete(Socket);
    }

    // The socket file appears a moment before the agent listens.
    private bool IsListening()
    {
        using var probe = new System.Net.Sockets.Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            probe.Connect(new UnixDomainSocketEndPoint(Socket));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
