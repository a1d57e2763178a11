using System.CommandLine;
using System.Net.Sockets;
using Strongroom.Aws.Clients;
using Strongroom.Aws.Identities;
using Strongroom.Client;
using Strongroom.ControlPlane;
using Strongroom.Files;
using Strongroom.Server;
using Strongroom.Server.Apply;
using Strongroom.Server.Approvals;
using Strongroom.Server.Backups;
using Strongroom.Server.Ceremony;
using Strongroom.Server.Certificates;
using Strongroom.Server.Clusters;
using Strongroom.Server.Endpoint;
using Strongroom.Server.Evidence;
using Strongroom.Server.Iam;
using Strongroom.Server.Init;
using Strongroom.Server.Kms;
using Strongroom.Server.Migration;
using Strongroom.Server.Quickstart;
using Strongroom.Server.Regions;
using Strongroom.Server.Status;
using Strongroom.Server.Stores;
using Strongroom.Server.Supervision;
using Strongroom.Server.Terminal;
using Strongroom.Server.Usage;
using Strongroom.Server.Vault;
using Strongroom.Server.Volumes;
using Strongroom.Server.WebConsole;
using Strongroom.Server.Xks;
using Strongroom.Volumes;

KeypadMode.LeaveUnchanged();
var root = new RootCommand("Strongroom: a CloudHSM and a KMS that you run yourself.")
{
    QuickstartCommand.Create(),
    InitCommand.Create(),
    ApplyCommand.Create(),
    ApproveCommand.Create(),
    StatusCommand.Create(),
    ConsoleCommand.Create(),
    DoctorCommand.Create(),
    UsageCommand.Create(),
    EvidenceCommand.Create(),
    CeremonyCommand.Create(),
    ClusterCommand.Create(),
    HsmMembersCommand.Create(),
    HostCommand.Create(),
    CertificateCommand.Create(),
    BackupCommand.Create(),
    RestoreCommand.Create(),
    StoreCommand.Create(),
    RegionCommand.Create(),
    EndpointCommand.Create(),
    IamCommand.Create(),
    KmsCommand.Create(),
    TrailCommand.Create(),
    XksCommand.Create(),
    VaultCommand.Create(),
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

    // Null switches off the library's handling of signals. Our own handlers must process them, because the supervisor has to stop its HSMs before it ends.
    return await parsed
        .InvokeAsync(new InvocationConfiguration { EnableDefaultExceptionHandler = false, ProcessTerminationTimeout = null });
}
catch (RefusalException refusal)
{
    Screen.Error(refusal.Message, refusal.Remedy ?? DeploymentOwner.NextStepAfter(refusal));
}
catch (VolumeException refusal)
{
    Screen.Error(refusal.Message, refusal.Remedy);
}
catch (KmsClientException refusal)
{
    Screen.Error(refusal.Message, refusal.Remedy);
}
catch (ControlPlaneException refusal)
{
    Screen.Error(refusal.Message, NextStep.After(refusal, parsed));
}
catch (IdentityException refusal)
{
    Screen.Error(refusal.Message, null);
}
catch (HsmRefusedException refused)
{
    Screen.Error($"The HSM refused: {refused.Message}", AdminWordsInput.NextStepAfter(refused, parsed));
}
catch (Exception error) when (error is HsmUnreachableException or HsmNotTrustedException or IOException or UnauthorizedAccessException or SocketException)
{
    Screen.Error(error.Message, DeploymentOwner.NextStepAfter(error));
}

return 1;
