using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Strongroom.CloudHsmCli.Configuration;
using Strongroom.CloudHsmCli.Terminal;
using Strongroom.Files;

namespace Strongroom.CloudHsmCli;

/// <summary>
/// One executable with the names of CloudHSM's tools: cloudhsm-cli, configure-cli, configure-pkcs11, configure-dyn,
/// configure-openssl-provider, configure-jce and configure-ksp.
/// </summary>
internal static partial class Program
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

    // This program trusts only the customer's CA. Without these variables, the runtime would first read all root certificates of the
    // machine, which takes three quarters of a command's CPU time. They are OpenSSL's variables for the location of root certificates
    // (X509_get_default_cert_dir_env).
    private static Task<int> CommandsAsync(string[] args)
    {
        if (OperatingSystem.IsLinux())
        {
            _ = SetVariable("SSL_CERT_DIR", "/dev/null", 1);
            _ = SetVariable("SSL_CERT_FILE", "/dev/null", 1);
        }

        if (Console.IsInputRedirected)
        {
            // The console's default reader would treat a byte-order mark as the first letter of the first command or password.
            Console.SetIn(new StreamReader(Console.OpenStandardInput(), detectEncodingFromByteOrderMarks: true));
        }

        return CommandLineRun.RunAsync(args);
    }

    // Sets a variable in the environment of the process, which libcrypto reads. The runtime only changes its own copy.
    [SupportedOSPlatform("linux")]
    [LibraryImport("libc", EntryPoint = "setenv", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int SetVariable(string name, string value, int overwrite);

    // Returns the name by which the program was called. On Linux the names are links, and the runtime provides only their target.
    private static string CalledAs() =>
        OperatingSystem.IsWindows()
            ? Path.GetFileNameWithoutExtension(Environment.ProcessPath!).ToLowerInvariant()
            : Path.GetFileName(File.ReadAllText("/proc/self/cmdline").Split('\0')[0]);
}
