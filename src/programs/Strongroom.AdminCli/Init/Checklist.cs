using Strongroom.Deployment.Clients.Bundles;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Processes.Supervision;
using Strongroom.Deployment.Setup;
using Strongroom.Deployment.Setup.Init;

namespace Strongroom.AdminCli.Init;

/// <summary>Lists what people must do after <c>strongroom init</c>, so that the keys are neither lost nor stolen together with this machine.</summary>
internal sealed class Checklist(Layout layout, InitAnswers answers)
{
    public void Show()
    {
        Screen.Line();
        if (answers.RootOfTrust == RootsOfTrust.InFile)
        {
            Screen.Line(DevelopmentClusters.Notice);
            Screen.Line();
        }

        Screen.Heading("Store these now");
        var isCaHere = answers.Ca != InitAnswers.Elsewhere;
        var ca = isCaHere ? $" and {answers.Ca}" : "";
        ShowItem(
            $"Identity CAs{(isCaHere ? " and the cluster's CA" : "")}: {answers.Ceremony}{ca}. You need them to add or restore an HSM. At all other times, lock the medium away."
        );
        ShowItem("The passphrase of the identity CAs: keep it separate from the medium.");
        ShowItem(DescribeUnsealingSecret());
        foreach (var admin in answers.Admins!)
        {
            ShowItem(
                $"{admin}: take {Path.Combine(answers.AdminKeys!, admin + ".key")} to your own computer, with a copy of {Bundle.AdminsFileName} beside it, and delete the key here. If it was just created, its passphrase is the password that you set today."
            );
        }

        ShowItem(
            $"The admins' passwords: a restore needs those of {Plural.Of(answers.Approvals, "admin")}, "
                + "as they were at the time of the backup. Their keys are not enough. "
                + "After a change, keep the old password until all earlier backups have expired."
        );
        ShowBackups();
        var secrets = answers.Kms == InitAnswers.None ? "PIN" : "PIN and its access key for the KMS";
        foreach (var application in answers.Applications!)
        {
            ShowItem(
                $"{application}: give {new Applications(layout).EnvironmentFileOf(application)} to this application only. It has its {secrets}. For another machine, use {application}.bundle beside it."
            );
        }

        ShowNextSteps();
    }

    private void ShowBackups()
    {
        if (answers.Backups == InitAnswers.None)
        {
            ShowItem($"Backups: they are on this machine only. Copy {layout.Regions} to another one every day.");
        }
        else
        {
            ShowItem($"Backups: they go to {answers.Backups}. Keep {ProductionSetup.BackupKeyFile(answers)} separate from them.");
            ShowItem($"The options with which `strongroom restore` finds the backups: {string.Join(' ', ListRepositoryArguments().Select(ShellWord.Quote))}");
        }

        if (answers.S3Credentials is not null)
        {
            ShowItem($"Access to S3: keep a copy of {answers.S3Credentials}{(answers.S3Ca is null ? "" : $" and of {answers.S3Ca}")} away from this machine.");
        }

        if (answers.FipsModule is not (null or InitAnswers.None))
        {
            ShowItem($"The FIPS module: keep a copy of {answers.FipsModule} or of its package. The restored cluster requires a module too.");
        }
    }

    private string[] ListRepositoryArguments()
    {
        (string Name, string? Value)[] options =
        [
            ("--repository", answers.Backups),
            ("--s3-endpoint", answers.S3Endpoint == "amazon" ? null : answers.S3Endpoint),
            ("--s3-region", answers.S3Credentials is null ? null : answers.S3Region),
            ("--s3-credentials", answers.S3Credentials),
            ("--s3-ca", answers.S3Ca),
            ("--region-key", ProductionSetup.BackupKeyFile(answers)),
        ];
        return [.. options.Where(option => option.Value is not null).SelectMany(option => new[] { option.Name, option.Value! })];
    }

    private void ShowNextSteps()
    {
        Screen.Line();
        Screen.Heading("Next");
        Screen.Command(OwnCommand.In(layout, "status"));
        var application = answers.Applications?.FirstOrDefault();
        if (application is not null)
        {
            Screen.Line($"If {application} runs on this machine, in its shell:");
            Screen.Command($". {ShellWord.Quote(new Applications(layout).EnvironmentFileOf(application))}");
        }

        if (answers.Kms != InitAnswers.None && application is not null)
        {
            Screen.Line($"To give {application} a KMS key, in your own shell:");
            Screen.Command($". {ShellWord.Quote(layout.EnvironmentFile)}");
            Screen.Command(
                $"aws kms create-alias --alias-name alias/{application} --target-key-id \"$(aws kms create-key --query KeyMetadata.KeyId --output text)\""
            );
        }

        ServiceHandOver.ShowIfNeeded(layout, "run the deployment and write its backups");

        if (RootsOfTrust.NeedsPerson(answers.RootOfTrust!))
        {
            Screen.Line("After each start of this machine:");
            if (ServiceUnit.FindInstalled(layout) is null)
            {
                Screen.Command(OwnService.StartCommand(layout.Root));
            }

            Screen.Command(OwnCommand.In(layout, "unseal"));
        }

        string[] remoteAddresses = [.. answers.Hsms!.Where(address => address != InitAnswers.Local)];
        if (answers.Machine is not null && application is not null)
        {
            Screen.Line($"On a client, when all machines have joined, with a copy of {new Applications(layout).BundleFileOf(application)}:");
            Screen.Command($"strongroom connect {application}.bundle");
        }
        else if (remoteAddresses.Length > 0)
        {
            Screen.Line($"On other machines, with a copy of {Path.Combine(layout.Client, "customerCA.crt")}:");
            Screen.Command($"configure-pkcs11 -a {string.Join(' ', remoteAddresses)} --hsm-ca-cert customerCA.crt");
        }
    }

    private static void ShowItem(string text) => Screen.Line($"  [ ] {text}");

    private string DescribeUnsealingSecret()
    {
        if (answers.RootOfTrust == "file")
        {
            return $"The HSMs' root keys: copy {layout.BackupKeys} to another place than the backups. Anyone who has both can read the keys.";
        }

        if (answers.ShareSet is not null)
        {
            return "The shares: each holder keeps their own, away from this machine. They open the HSMs and the backups. With too few of them the keys are lost.";
        }

        return "The passphrase of the HSMs: keep it in two places away from this machine. It unseals them after each start and opens the backups. Without it the keys are lost.";
    }
}
