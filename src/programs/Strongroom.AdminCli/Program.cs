using System.Net.Sockets;
using Strongroom.AdminCli;
using Strongroom.AdminCli.Trail;
using Strongroom.Aws.Clients;
using Strongroom.Aws.Identities;
using Strongroom.Client;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Processes.Logs;
using Strongroom.Devices.ExternalKeys;
using Strongroom.Volumes;

// Only strongroom-hsm makes this call. It is not a command for people.
if (args is ["external-key-call", .. var call])
{
    await ExternalKeyCall.AnswerAsync(call, Console.OpenStandardInput(), CancellationToken.None);
    return 0;
}

// `migrate` can load another vendor's library, which may look for the machine's CAs itself. The console keeps one handler, which must see new CAs.
if (!args.Contains("migrate") && args is not [ConsoleProgram.Name, "run", ..])
{
    MachineCas.Defer();
}

KeypadMode.LeaveUnchanged();
OwnCommand.Program = CalledCommand.Program;
PrintedLogs.OfProcess = Environment.GetEnvironmentVariable("STRONGROOM_PRINT_LOGS") == "1" ? new(Console.OpenStandardError()) : null;
var root = CommandTree.Create();
args = TypedCommand.Arrange(root, args);
var parsed = root.Parse(args);
if (TypedCommand.Refuse(parsed))
{
    return 1;
}

try
{
    if (await DeploymentOwner.RunAsync(parsed, args) is { } exitCode)
    {
        return exitCode;
    }

    using var logged = CommandLog.Begin(parsed);
    var code = 1;
    try
    {
        // Null switches off the library's handling of signals. Our own handlers must process them, because the supervisor has to stop its HSMs before it ends.
        return code = await parsed.InvokeAsync(new InvocationConfiguration { EnableDefaultExceptionHandler = false, ProcessTerminationTimeout = null });
    }
    finally
    {
        logged?.End(code);
    }
}
catch (RefusalException refusal)
{
    Screen.Error(refusal.Message, refusal.Remedy ?? NextStep.After(refusal, parsed) ?? DeploymentOwner.NextStepAfter(refusal));
}
catch (VolumeException refusal)
{
    Screen.Error(refusal.Message, refusal.Remedy);
}
catch (KmsClientException refusal)
{
    Screen.Error(refusal.Message, refusal.Remedy);
}
catch (IdentityException refusal)
{
    Screen.Error(refusal.Message, null);
}
catch (HsmRefusedException refused)
{
    Screen.Error($"The HSM refused: {refused.Message}", AdminCredentialsInput.NextStepAfter(refused, parsed));
}
catch (Exception error)
    when (error is HsmUnreachableException or HsmNotTrustedException or IOException or UnauthorizedAccessException or SocketException or DllNotFoundException)
{
    Screen.Error(error.Message, DeploymentOwner.NextStepAfter(error));
}

return 1;
