using System.Diagnostics;
using System.Runtime.InteropServices;
using Strongroom.AdminCli.Init;
using Strongroom.AdminCli.Supervision;
using Strongroom.Deployment.Processes;

namespace Strongroom.AdminCli.Terminal;

/// <summary>
/// If root runs a command for another user's deployment, the command runs as that user. Otherwise its files would belong
/// to root, and the service could not read them.
/// </summary>
internal static partial class DeploymentOwner
{
    private const int AccessDenied = 13; // EACCES
    private const int Read = 4; // R_OK
    private const int ReadAndEnter = 5; // R_OK and X_OK
    private const string RunsAsOwnerVariable = "STRONGROOM_RUNS_AS_OWNER";

    // Options or variables can name the repository or the KMS that these commands ask. Otherwise they refuse.
    private static readonly string[] WorkWithoutDeployment = ["backup list", "backup show", "kmip ", "kms access ", "volume "];

    /// <summary>Whether root has started this command, which now runs as the owner.</summary>
    public static bool WasStartedByRoot => Environment.GetEnvironmentVariable(RunsAsOwnerVariable) is not null;

    /// <summary>If root has started the command, runs it again as DIR's owner.</summary>
    /// <returns>The exit code of that run. Null if this process must run the command itself.</returns>
    public static async Task<int?> RunAsOwnerIfRootAsync(ParseResult parsed, string[] arguments)
    {
        // In the second run, a variable names the pipes to root's process. Child processes must not inherit it.
        RootCaller.OpenPipes(Environment.GetEnvironmentVariable(RootCaller.Variable));
        Environment.SetEnvironmentVariable(RootCaller.Variable, null);
        RootCaller.StartsService = RootCaller.IsWaiting && ServiceHandOver.IsPending;
        var usesDirectory = parsed.CommandResult.Command.Options.Contains(CommandLineOptions.Directory);
        if (WasStartedByRoot && usesDirectory && IsParentInaccessible(parsed.Layout().Root))
        {
            throw new RefusalException(
                $"{parsed.Layout().Root} belongs to the user {Environment.UserName}, who can't enter the folders above it.",
                "Move it to a place that this user can reach, for example below /var/lib."
            );
        }

        if (!Environment.IsPrivilegedProcess || parsed.Errors.Count > 0 || !usesDirectory)
        {
            return null;
        }

        var handOver = ServiceHandOver.For(parsed);
        if (handOver is not null)
        {
            await handOver.PrepareFolderAsync();
        }

        if (FileOwner.Find(parsed.Layout().Root) is not var (user, group) || user == 0)
        {
            return null;
        }

        var hasAccount = getpwuid(user) != 0;
        var groupsOption = hasAccount ? "--init-groups" : "--clear-groups";
        var start = new ProcessStartInfo("setpriv", [$"--reuid={user}", $"--regid={group}", groupsOption, Environment.ProcessPath!, .. arguments]);

        // Programs store files in their home directory. Such files do not belong in root's home directory.
        start.Environment["HOME"] = parsed.Layout().Root;
        start.Environment[RunsAsOwnerVariable] = "1";

        using var output = OutputFile.Open(parsed);
        output?.HandTo(start);
        handOver?.MarkAsPending(start);

        // Ctrl-C reaches both processes. This process ignores it, because the command decides what to do.
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, context => context.Cancel = true);
        var exitCode = await RootCaller.RunAsync(start, request => RootSteps.RunAsync(parsed.Layout(), request));
        if (exitCode != 0)
        {
            return exitCode;
        }

        output?.RenameDraft();
        return handOver is null ? 0 : await handOver.RunAsync(CancellationToken.None);
    }

    /// <summary>Refuses a command that reports on a deployment that this user can't read. To .NET, the files would look as if they were missing.</summary>
    public static void RequireReadableForReport(ParseResult parsed)
    {
        var command = CalledCommand.NameOf(parsed.CommandResult);
        var isReport = parsed.CommandResult.Command.Name is "list" or "show" or "status" or "doctor";
        var mayUseOnlyOptions = WorkWithoutDeployment.Any(start => command.StartsWith(start, StringComparison.Ordinal));
        if (isReport && !mayUseOnlyOptions && FindUnreadable(parsed) is { } refusal)
        {
            throw refusal;
        }
    }

    /// <summary>Returns a refusal if the command has --dir, and this user can't read that folder or its main file.</summary>
    public static RefusalException? FindUnreadable(ParseResult parsed)
    {
        var usesDirectory = parsed.CommandResult.Command.Options.Contains(CommandLineOptions.Directory);
        return usesDirectory && (IsDenied(parsed.Layout().Root, ReadAndEnter) || IsDenied(parsed.Layout().DeploymentFile, Read))
            ? new($"The user id {UnixUser.Own} can't read {parsed.Layout().Root}.", "Run the command as root, or as the owner of this folder.")
            : null;
    }

    /// <summary>Says which user was denied access to a file. Returns null for other failures.</summary>
    public static string? NextStepAfter(Exception failure)
    {
        if (failure is not UnauthorizedAccessException && failure.InnerException is not UnauthorizedAccessException)
        {
            return null;
        }

        if (WasStartedByRoot)
        {
            return $"The command runs as the user {Environment.UserName}, who owns the deployment. Give this user access to the path, for example with chown, or choose another path.";
        }

        // Show the numeric id, because the name of a container's user is unknown on the host.
        return $"Check that the user id {UnixUser.Own} has access to this path. In a container, mount a volume that belongs to this id.";
    }

    private static bool IsDenied(string path, int mode) => access(path, mode) != 0 && Marshal.GetLastPInvokeError() == AccessDenied;

    private static bool IsParentInaccessible(string folder) => FileOwner.Find(folder) is null && Marshal.GetLastPInvokeError() == AccessDenied;

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int access(string path, int mode);

    [LibraryImport("libc")]
    private static partial nint getpwuid(uint user);
}
