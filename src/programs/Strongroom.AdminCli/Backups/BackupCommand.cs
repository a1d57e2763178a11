using Strongroom.AdminCli.Clusters;
using Strongroom.Deployment.Backups.Checks;
using Strongroom.Deployment.Backups.Contents;
using Strongroom.Deployment.Backups.Creation;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Disk.Setup;

namespace Strongroom.AdminCli.Backups;

/// <summary><c>strongroom backup create</c> writes a backup into one encrypted file. Only the root of trust of the HSM that made the backup can open it.</summary>
internal static class BackupCommand
{
    private static readonly Option<string?> Region = new("--region")
    {
        Description =
            "store the backup with those of the CloudHSM API in this region, so that API clients can create clusters from it; waits until it is in the backup repository",
        HelpName = "REGION",
    };

    private static readonly Option<bool> WithoutKms = new("--without-kms") { Description = "leave out the KMS that stores its keys in the cluster" };

    public static Command Create() =>
        ExampleHelp.Group(
            "backup",
            "Create, list and verify backups, and choose where they are stored.",
            [
                DeploymentCommand.Create(
                    "create",
                    "Back up a running cluster. One file contains users, keys, certificates and the KMS. It is encrypted under the HSM's root of trust, and verified by reading it back.",
                    "strongroom backup create --out /media/vault/cluster.backup",
                    RunAsync,
                    ClusterCommand.Cluster,
                    OutputFile.Option,
                    Region,
                    WithoutKms,
                    CommandLineOptions.Json
                ),
                VerifyBackupCommand.Create(),
                .. StoredBackupCommands.Create(),
                RepositoryCommand.Create(),
            ]
        );

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var clusters = new ClusterControl(layout);
        var cluster = parsed.FindCluster();
        var region = parsed.GetValue(Region);
        var options = new BackupOptions
        {
            File = parsed.GetValue(OutputFile.Option) is { } given ? (OutputFile.RequireUnusedPath(Path.GetFullPath(given)), OutputFile.WriteAsync) : null,
            Region = region,
            WithoutKms = parsed.GetValue(WithoutKms),
        };
        var isJson = parsed.WantsJson();
        var (backup, hsmId) = await new ManualBackups(layout).MakeAsync(cluster, options, isJson ? null : Screen.Progress, TimeProvider.System, cancel);

        // Fail if keys are unusable, so that a script does not delete an earlier backup that can still restore them.
        var exitCode = backup.UnusableKeys > 0 ? 1 : 0;
        if (isJson)
        {
            Results.Print(backup, PrintedJson.Default.BackupDescription);
            return exitCode;
        }

        if (region is null)
        {
            ShowRestore(layout, clusters.Hsms(cluster).Single(hsm => hsm.Hsm == hsmId), backup.File, parsed.GetValue(WithoutKms));
            BackupFindings.WarnOfFaults(layout, cluster, Screen.Progress, TimeProvider.System);
        }
        else if (new EndpointFiles(layout).Exist)
        {
            Screen.Line("Clients of the CloudHSM API see it within seconds:");
            Screen.Command($"aws cloudhsmv2 describe-backups --region {region}");
        }

        return exitCode;
    }

    // Shows how to try a restore on this machine.
    private static void ShowRestore(Layout layout, HsmRecord hsm, string file, bool isWithoutKms)
    {
        var rootKey = Path.Combine(layout.Hsm(hsm.Id), "root.key");
        if (hsm.RootOfTrust == "file")
        {
            Screen.Warning($"Only the HSM's root.key opens it. Keep a copy of that file elsewhere, separate from the backups ({rootKey}).");
        }

        if (RootOfTrustFiles.ReadShareSetId(layout.Hsm(hsm.Id)) is { } shareSet)
        {
            Screen.Line($"The shares of set {shareSet} open it, on any machine.");
        }

        Screen.Line("To try it, restore it into a folder of its own. On another machine, name your copies of the files:");
        string[] keyOptions = hsm.RootOfTrust == "file" ? ["--root-key", rootKey] : [];
        string[] trialOptions = [];
        if (isWithoutKms)
        {
            trialOptions = ["--without-kms"];
        }
        else if (
            new RegionFiles(layout).RegionsWithRepository.Count > 0
            || new SettingsInBackups(layout, new ClusterControl(layout).Find(hsm.Cluster)).AreSaved
        )
        {
            trialOptions = ["--drill"];
        }

        // A machine that has joined the cluster later does not know the CAs' folder, so it shows a placeholder.
        var identityCas = hsm.Ceremony ?? (new CeremonyRoots(layout.Ceremony).Exist ? layout.Ceremony : "FOLDER-OF-IDENTITY-CAS");
        Screen.Command(
            OwnCommand.Of("restore", ["--dir", layout.Root + "-restored", "--backup", file, .. keyOptions, "--ceremony", identityCas, .. trialOptions])
        );
        foreach (var option in trialOptions)
        {
            Screen.Line($"For a real restore, leave out {option}.");
        }
    }
}
