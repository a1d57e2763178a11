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

namespace Strongroom.AdminCli;

/// <summary>All commands of <c>strongroom</c>.</summary>
internal static class CommandTree
{
    public static RootCommand Create()
    {
        var root = new RootCommand("Strongroom: a CloudHSM and a KMS that you run yourself.")
        {
            QuickstartCommand.Create(),
            DevCommand.Create(),
            InitCommand.Create(),
            JoinCommand.Create(),
            PodCommand.Create(),
            MachineCommand.Create(),
            AppCommand.Create(),
            AppCommand.CreateBundle(),
            ConnectCommand.Create(),
            ConfigCommand.Create(),
            ApplyCommand.Create(),
            ApproveCommand.Create(),
            UpgradeCommand.Create(),
            JobCommands.Create(),
            RotateSharesCommand.Create(),
            StatusCommand.Create(),
            ReadyCommand.Create(),
            ConsoleCommand.Create(),
            DoctorCommand.Create(),
            UsageCommand.Create(),
            EvidenceCommand.Create(),
            CeremonyCommand.Create(),
            ClusterCommand.Create(),
            HsmMembersCommand.Create(),
            HostCommands.Create(),
            SetRootOfTrustCommand.Create(),
            FipsCommand.Create(),
            UserCommands.Create(),
            AdminCommands.Create(),
            QuorumCommands.Create(),
            SettingCommands.Create(),
            KeyTrustCommands.Create(),
            CertificateCommand.Create(),
            CertificateCommand.CreateEtcd(),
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

        Array.ForEach([.. SupervisorCommands.Create(), .. HelpCommands.Create(root)], root.Add);
        ShowCommands.Add(root);
        RightsCommands.AddApprovals(root);
        ExampleHelp.Add(root, "strongroom quickstart");
        ExampleHelp.Install(root);
        return root;
    }
}
