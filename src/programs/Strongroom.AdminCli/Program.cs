using Strongroom.AdminCli;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Processes.Logs;
using Strongroom.Devices.ExternalKeys;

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
return await CommandRun.RunAsync(CommandTree.Create(), args, CancellationToken.None);
