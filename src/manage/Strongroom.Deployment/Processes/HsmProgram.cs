using System.Diagnostics;

namespace Strongroom.Deployment.Processes;

/// <summary>
/// Starts a command of <c>strongroom-hsm</c> for a client. The client decides which standard streams the command gets. A command that needs a passphrase asks
/// for it on the terminal. With <c>--passphrase-stdin</c>, it reads the passphrase as a line of standard input.
/// </summary>
public static class HsmProgram
{
    /// <summary>
    /// Describes a start of the program with <paramref name="arguments"/> and a clean environment. The program inherits the standard streams of this process,
    /// unless they are redirected.
    /// </summary>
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
