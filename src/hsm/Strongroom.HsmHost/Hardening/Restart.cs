using Strongroom.Files;

namespace Strongroom.HsmHost.Hardening;

/// <summary>
/// Replaces the process with a new one that runs the same program in a cleared environment. This is for commands that a person types, such
/// as unseal. The environment of a shell is never clean, and could have loaded other code into the process. Such a process must not read
/// the passphrase.
/// </summary>
internal static class Restart
{
    /// <summary>Restarts the program. Returns only if the environment is already clean.</summary>
    /// <exception cref="StartRefusedException">execve failed.</exception>
    public static void WithCleanEnvironment()
    {
        if (ClosedStart.FindFault(Environment.GetEnvironmentVariables()) is null)
        {
            return;
        }

        // An emulator, such as Apple's, can put its name first. So keep only as many arguments as .NET has received.
        var arguments = File.ReadAllText("/proc/self/cmdline").Split('\0')[..^1]; // The text ends with a \0.
        if (Path.GetFileName(Environment.ProcessPath) != "dotnet") // The dotnet host needs its own arguments too.
        {
            arguments = arguments[^Environment.GetCommandLineArgs().Length..];
        }

        Console.Out.Flush();
        throw new StartRefusedException(ProcessImage.Replace("/proc/self/exe", arguments, ClosedStart.ListCleanVariables()));
    }
}
