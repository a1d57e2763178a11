using System.Text.Json;
using Strongroom.AdminCli.Clusters;
using Strongroom.Aws.Signatures;
using Strongroom.Deployment.Backups;
using Strongroom.Deployment.Endpoint;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Regions;
using Strongroom.Deployment.Status;
using Strongroom.Store.Etcd;

namespace Strongroom.AdminCli.Backups;

/// <summary><c>strongroom backup</c> writes a backup into one encrypted file. Only the root of trust of the HSM that made the backup can open it.</summary>
internal static class BackupCommand
{
    private static readonly Option<string?> Region = new("--region")
    {
        Description =
            "store the backup with those of the CloudHSM API in this region, so that API clients can create clusters from it; waits until it is in the region's store",
        HelpName = "REGION",
    };

    private static readonly Option<bool> WithoutKms = new("--without-kms") { Description = "leave out the KMS that stores its keys in the cluster" };

    public static Command Create() =>
        CommandLineOptions.Command(
            "backup",
            "Back up a running cluster. One file contains users, keys, certificates and the KMS. It is encrypted under the HSM's root of trust, and verified by reading it back.",
            "strongroom backup --out /media/vault/cluster.backup",
            RunAsync,
            CommandLineOptions.Directory,
            ClusterCommand.Cluster,
            OutputFile.Option,
            Region,
            WithoutKms,
            CommandLineOptions.Json
        );

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var clusters = new ClusterControl(layout);
        var cluster = clusters.Find(parsed.GetValue(ClusterCommand.Cluster));
        var region = parsed.GetValue(Region);
        var file = (parsed.GetValue(OutputFile.Option), region) switch
        {
            ({ }, { }) => throw new RefusalException("Choose either a file or a region for the backup, not both.", "Leave out --out or --region."),
            ({ } given, _) => OutputFile.Check(Path.GetFullPath(given)),
            (_, { }) when !RegionName.IsValid(region) => throw new RefusalException($"'{region}' is not a region as AWS names them, e.g. xx-west-1."),
            _ => null,
        };
        var withKms = !parsed.GetValue(WithoutKms);
        if (withKms)
        {
            await KmsElsewhere.RefuseAsync(layout, cluster, new EtcdStoreKind(), cancel);
            await KmsElsewhere.RefuseLostAsync(layout, cluster, cancel);
        }

        var (backups, maker) = (new ManualBackups(layout), "");
        async Task<BackupDescription> MakeAsync(Action<string>? report)
        {
            if (region is not null)
            {
                return await backups.StoreAsync(cluster, region, withKms, report, TimeProvider.System, cancel);
            }

            (var written, maker) = await backups.SaveAsync(cluster, file, OutputFile.WriteAsync, withKms, report, TimeProvider.System, cancel);
            return written;
        }

        if (parsed.GetValue(CommandLineOptions.Json))
        {
            Screen.Line(JsonSerializer.Serialize(await MakeAsync(null), PrintedJson.Default.BackupDescription));
            return 0;
        }

        var made = await Screen.ProgressAsync("backing up", MakeAsync, backup => backup.Describe());
        if (region is null)
        {
            ShowRestore(layout, clusters.Hsms(cluster).Single(hsm => hsm.Hsm == maker), made.File, parsed.GetValue(WithoutKms));
            BackupFindings.WarnOfFaults(layout, cluster, Screen.Progress, TimeProvider.System);
        }
        else if (new EndpointFiles(layout).Exist)
        {
            Screen.Line("Clients of the CloudHSM API see it within seconds:");
            Screen.Command($"aws cloudhsmv2 describe-backups --region {region}");
        }

        return 0;
    }

    // Shows how to try a restore on this machine.
    private static void ShowRestore(Layout layout, HsmRecord hsm, string file, bool isWithoutKms)
    {
        var rootKey = Path.Combine(layout.Hsm(HsmId.Parse(hsm.Hsm)), "root.key");
        if (hsm.RootOfTrust == "file")
        {
            Screen.Warning($"Only the HSM's root.key opens it. Keep a copy of that file elsewhere, separate from the backups ({rootKey}).");
        }

        if (RootsOfTrust.SetOf(layout.Hsm(HsmId.Parse(hsm.Hsm))) is { } set)
        {
            Screen.Line($"The shares of set {set} open it, on any machine.");
        }

        Screen.Line("To try it, restore it into a folder of its own. On another machine, name your copies of the files:");
        string[] key = hsm.RootOfTrust == "file" ? ["--root-key", rootKey] : [];
        string[] trial =
            isWithoutKms ? ["--without-kms"]
            : new RegionFiles(layout).Stored.Count > 0 || new SettingsInBackups(layout, new ClusterControl(layout).Find(hsm.Cluster)).AreSaved
                ? ["--without-region-store"]
            : [];
        Screen.Command(
            OwnCommand.Of("restore", ["--dir", layout.Root + "-restored", "--backup", file, .. key, "--ceremony", hsm.Ceremony ?? layout.Ceremony, .. trial])
        );
        foreach (var option in trial)
        {
            Screen.Line($"For a real restore, leave out {option}.");
        }
    }
}
