using Strongroom.CloudHsmCli.Configuration;
using Strongroom.CloudHsmCli.Terminal;
using Strongroom.Files;

namespace Strongroom.CloudHsmCli;

/// <summary>
/// One executable with the names of CloudHSM's tools: cloudhsm-cli, configure-cli, configure-pkcs11, configure-dyn,
/// configure-openssl-provider, configure-jce and configure-ksp.
/// </summary>
internal static class Program
{
    private static async Task<int> Main(string[] args)
    {
        try
        {
            if (OperatingSystem.IsWindows())
            {
                WindowsConsole.Prepare();
            }
            else
            {
                KeypadMode.LeaveUnchanged();
            }

            return await RunAsync(args);
        }
        catch (Exception e)
        {
            // The command could not print its result (a full disk, a closed pipe), or the connections could not be closed.
            await Console.Error.WriteLineAsync($"{CalledAs()}: {e}");
            return 1;
        }
    }

    private static Task<int> RunAsync(string[] args) =>
        CalledAs() switch
        {
            "configure-cli" => ConfigureTool.RunAsync(Component.Cli, args),
            "configure-pkcs11" => ConfigureTool.RunAsync(Component.Pkcs11, args),
            "configure-dyn" => ConfigureTool.RunAsync(Component.OpenSslEngine, args),
            "configure-openssl-provider" => ConfigureTool.RunAsync(Component.OpenSslProvider, args),
            "configure-jce" => ConfigureTool.RunAsync(Component.Jce, args),
            "configure-ksp" => ConfigureTool.RunAsync(Component.Ksp, args),
            _ => CommandsAsync(args),
        };

    private static Task<int> CommandsAsync(string[] args)
    {
        MachineCas.Defer();
        if (Console.IsInputRedirected)
        {
            // The console's default reader would treat a byte-order mark as the first letter of the first command or password.
            Console.SetIn(new StreamReader(Console.OpenStandardInput(), detectEncodingFromByteOrderMarks: true));
        }

        return CommandLineRun.RunAsync(args);
    }

    // Returns argv[0] without its folder.
    private static string CalledAs()
    {
        if (OperatingSystem.IsWindows())
        {
            return Path.GetFileNameWithoutExtension(Environment.ProcessPath!).ToLowerInvariant();
        }

        // Each tool is a link, and .NET reports only the link's target. So ask the kernel.
        var words = File.ReadAllText("/proc/self/cmdline").Split('\0')[..^1]; // Each word ends with \0.
        var ownWordCount = Environment.GetCommandLineArgs().Length; // An emulator can put its own words first.
        return Path.GetFileName(words[^ownWordCount]);
    }
}
