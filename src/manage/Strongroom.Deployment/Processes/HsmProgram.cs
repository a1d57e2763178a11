using System.Diagnostics;

namespace Strongroom.Deployment.Processes;

/// <summary>
/// Starts a command of <c>strongroom-hsm</c> for a client. The client decides which standard streams the command gets. A command that needs a passphrase asks
/// for it on the terminal. With <c>--passphrase-stdin</c>, it reads the passphrase as a line of standard input.
/// </summary>
public static class HsmProgram
{
    /// <summary>Describes a start with a clean environment. Standard streams are inherited unless redirected.</summary>
    public static ProcessStartInfo StartInfo(IEnumerable<string> arguments)
    {
        var start = new ProcessStartInfo(InstalledPrograms.Hsm, arguments);
        start.Environment.Clear();
        foreach (var (name, value) in HsmLauncher.CleanEnvironment())
        {
            start.Environment[name] = value;
        }

        return start;
    }
}
