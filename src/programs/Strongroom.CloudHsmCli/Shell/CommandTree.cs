using System.CommandLine.Help;
using Strongroom.CloudHsmCli.Attestation;
using Strongroom.CloudHsmCli.Audit;
using Strongroom.CloudHsmCli.Clusters;
using Strongroom.CloudHsmCli.Crypto;
using Strongroom.CloudHsmCli.Importing;
using Strongroom.CloudHsmCli.Interactive;
using Strongroom.CloudHsmCli.Keys;
using Strongroom.CloudHsmCli.Logins;
using Strongroom.CloudHsmCli.Quorum;
using Strongroom.CloudHsmCli.Users;

namespace Strongroom.CloudHsmCli.Shell;

/// <summary>Defines all commands in one place. Help, completion and the tests that run over all commands use this tree.</summary>
internal static class CommandTree
{
    public static RootCommand Create(CommandShell shell)
    {
        var root = new RootCommand("Manage the users and keys of a cluster.")
        {
            Group(
                "audit",
                "Read the merged audit logs of the cluster's HSMs",
                ListEventsCommand.Create(shell),
                FollowEventsCommand.Create(shell),
                ExportLogCommand.Create(shell),
                VerifyLogCommand.Create(shell)
            ),
            Group(
                "cluster",
                "Show and manage the cluster and its HSMs",
                Group("mtls", "Manage client certificates (mTLS)", MtlsCommands.CreateAll(shell)),
                ActivateCommand.Create(shell),
                HsmInfoCommand.Create(shell),
                HealthCommand.Create(shell),
                AdminZeroizeCommand.Create(shell),
                Group("certificate", "The cluster's certificate", CertificateCommands.CreateAll(shell)),
                Group("quote", "Check how the machine of an HSM has booted, by its TPM", QuoteCommands.CreateAll(shell)),
                Group("setting", "Show and change the cluster's settings", SettingCommand.CreateAll(shell))
            ),
            Group("completion", "Print scripts for shell completion", CompletionCommand.CreateAll(shell)),
            Group(
                "crypto",
                "Use keys",
                Group("sign", "Sign data with a private key", SignCommand.CreateAll(shell)),
                Group("verify", "Verify a signature with a public key", VerifyCommand.CreateAll(shell))
            ),
            Group(
                "key",
                "Manage keys",
                AttestCommand.Create(shell),
                DeleteKeyCommand.Create(shell),
                ExportKeyCommand.Create(shell),
                GenerateFileCommand.Create(shell),
                Group("generate-symmetric", "Generate a secret key", GenerateSymmetricCommand.CreateAll(shell)),
                Group("generate-asymmetric-pair", "Generate a key pair", GeneratePairCommand.CreateAll(shell)),
                Group("import", "Import a key into the cluster", [ImportPemCommand.Create(shell), .. ImportKeyCommands.CreateAll(shell)]),
                FindKeysCommand.Create(shell),
                ListKeysCommand.Create(shell),
                ReplicateCommands.CreateForKey(shell),
                SetAttributeCommand.Create(shell),
                ShareKeyCommand.Share(shell),
                ShareKeyCommand.Unshare(shell),
                Group("wrap", "Export a key, encrypted with another key", WrapCommand.CreateAll(shell)),
                Group("unwrap", "Import a key that is encrypted with another key", UnwrapCommand.CreateAll(shell))
            ),
            LoginCommand.Create(shell),
            LogoutCommand.Create(shell),
            Group(
                "quorum",
                "Manage approvals by several users",
                Group(
                    "token-sign",
                    "Manage approvals that use signed tokens",
                    [
                        GenerateTokenCommand.Create(shell),
                        QuorumTokenCommands.List(shell),
                        QuorumTokenCommands.Delete(shell),
                        .. SettingsCommands.CreateAll(shell),
                    ]
                )
            ),
            Group(
                "user",
                "Manage users",
                CreateUserCommand.Create(shell),
                DeleteUserCommand.Create(shell),
                ListUsersCommand.Create(shell),
                ReplicateCommands.CreateForUser(shell),
                ChangePasswordCommand.Create(shell),
                Group("change-mfa", "Change how a user logs in", ChangeMfaCommand.Create(shell)),
                Group(
                    "change-quorum",
                    "Change how a user approves",
                    Group("token-sign", "Manage approvals that use signed tokens", ChangeQuorumCommand.Create(shell))
                )
            ),
            InteractiveCommand.Create(shell),
        };
        CommandExamples.AddTo(root);
        root.Add(CommonOptions.ClusterId);
        root.Add(CommonOptions.Output);
        root.Options.OfType<VersionOption>().Single().Aliases.Add("-V");
        root.Options.OfType<HelpOption>().Single().Recursive = true;
        return root;
    }

    private static Command Group(string name, string description, params IEnumerable<Command> commands)
    {
        var group = new Command(name, description);
        commands.ToList().ForEach(group.Add);
        return group;
    }
}
