using System.Net.Sockets;
using Strongroom.AdminCli.Apply;
using Strongroom.AdminCli.Approvals;
using Strongroom.AdminCli.Apps;
using Strongroom.AdminCli.Backups;
using Strongroom.AdminCli.Ceremony;
using Strongroom.AdminCli.Certificates;
using Strongroom.AdminCli.Clusters;
using Strongroom.AdminCli.Development;
using Strongroom.AdminCli.Hsms;
using Strongroom.AdminCli.Iam;
using Strongroom.AdminCli.Init;
using Strongroom.AdminCli.Jobs;
using Strongroom.AdminCli.KmipServing;
using Strongroom.AdminCli.Kms;
using Strongroom.AdminCli.Machines;
using Strongroom.AdminCli.Migration;
using Strongroom.AdminCli.Pods;
using Strongroom.AdminCli.Quickstart;
using Strongroom.AdminCli.Servers;
using Strongroom.AdminCli.Status;
using Strongroom.AdminCli.Supervision;
using Strongroom.AdminCli.Trail;
using Strongroom.AdminCli.Users;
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
var root = new RootCommand("Strongroom: a CloudHSM and a KMS that you run yourself.")
{
    QuickstartCommand.Create(),
    DevCommand.Create(),
    InitCommand.Create(),
    JoinCommand.Create(),
    PodCommand.Create(),
    MachineCommand.Create(),
    AppCommand.Create(),
    ConnectCommand.Create(),
    ConfigCommand.Create(),
    ApplyCommand.Create(),
    ApproveCommand.Create(),
    UpgradeCommand.Create(),
    JobCommands.Create(),
    ReplaceSharesCommand.Create(),
    StatusCommand.Create(),
    ReadyCommand.Create(),
    ConsoleCommand.Create(),
    DoctorCommand.Create(),
    UsageCommand.Create(),
    EvidenceCommand.Create(),
    CeremonyCommand.Create(),
    ClusterCommand.Create(),
    HsmMembersCommand.Create(),
    FipsCommand.Create(),
    UserCommands.Create(),
    AdminCommands.Create(),
    QuorumCommands.Create(),
    SettingCommands.Create(),
    KeyTrustCommands.Create(),
    CertificateCommand.Create(),
    BackupCommand.Create(),
    RestoreCommand.Create(),
    StoreCommand.Create(),
    EndpointCommand.Create(),
    IamCommand.Create(),
    KmsCommand.Create(),
    TrailCommand.Create(),
    AuditCommand.Create(),
    XksCommand.Create(),
    VaultCommand.Create(),
    KmipCommand.Create(),
    VolumeCommand.Create(),
    MigrateCommand.Create(),
};
foreach (var command in SupervisorCommands.Create())
{
    root.Add(command);
}

foreach (var command in HelpCommands.Create(root))
{
    root.Add(command);
}

RightsCommands.AddApprovals(root);
ExampleHelp.Add(root, "strongroom quickstart");
ExampleHelp.Install(root);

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
