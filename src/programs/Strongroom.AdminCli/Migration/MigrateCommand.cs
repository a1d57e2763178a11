using System.CommandLine;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using Strongroom.AdminCli.Migration.KeyFiles;
using Strongroom.AdminCli.Migration.KmsKeys;
using Strongroom.AdminCli.Migration.LocalKms;
using Strongroom.AdminCli.Migration.Pkcs11;
using Strongroom.AdminCli.Migration.Tokens;
using Strongroom.AdminCli.Migration.Transit;
using Strongroom.AdminCli.Terminal;
using Strongroom.Deployment;
using Strongroom.Deployment.Reporting;

namespace Strongroom.AdminCli.Migration;

/// <summary><c>strongroom migrate</c> copies keys from other systems to Strongroom, and back. It is a client, and needs no access to DIR.</summary>
internal static class MigrateCommand
{
    public static Option<bool> Out { get; } = new("--out") { Description = "move in the other direction: from Strongroom to the other system" };

    public static Command Create() =>
        ExampleHelp.Add(
            new Command("migrate", "Copy keys from another system to Strongroom, or back. Deletes nothing, and can be repeated.")
            {
                MigrateTokenCommand.Create(),
                MigrateFilesCommand.Create(),
                MigrateKmsCommand.Create(),
                MigrateLocalKmsCommand.Create(),
                MigrateTransitCommand.Create(),
            },
            "strongroom migrate pkcs11 --module /usr/lib/softhsm/libsofthsm2.so --dry-run"
        );

    /// <summary>Creates a subcommand. If its work stops early, the objects that were moved until then are still listed.</summary>
    public static Command Source(
        string name,
        string purpose,
        string example,
        Func<ParseResult, MigrationReport, CancellationToken, Task> move,
        params Option[] options
    ) =>
        CommandLineOptions.Command(
            name,
            purpose,
            example,
            async (parsed, cancel) =>
            {
                var report = new MigrationReport(parsed);
                var isComplete = false;
                try
                {
                    await move(parsed, report, cancel);
                    isComplete = true;
                    return report.ExitStatus;
                }
                catch (Pkcs11Exception refused)
                {
                    throw new RefusalException($"{refused.Message}.", "Correct the cause, and repeat the command.", refused);
                }
                finally
                {
                    if (isComplete || !report.IsEmpty)
                    {
                        report.Print(isComplete);
                    }
                }
            },
            [.. options, MigrationReport.DryRun, CommandLineOptions.Json]
        );

    /// <summary>
    /// Keeps other migrations on this machine away from the same target, because both would create the missing objects. The lock is an abstract socket, which
    /// needs no folder and ends with the process.
    /// </summary>
    public static IDisposable Lock(string target)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            socket.Bind(new UnixDomainSocketEndPoint($"\0strongroom-migrate-{Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(target)))}"));
            return socket;
        }
        catch (SocketException taken) when (taken.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            socket.Dispose();
            throw new RefusalException(
                "Another migration is running for the same crypto user or KMS region.",
                "Wait until it ends, and repeat the command.",
                taken
            );
        }
    }
}
