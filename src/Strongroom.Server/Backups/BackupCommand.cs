using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using Strongroom.Aws.Signatures;
using Strongroom.ControlPlane;
using Strongroom.ControlPlane.Backups;
using Strongroom.ControlPlane.Clusters;
using Strongroom.ControlPlane.Deployment;
using Strongroom.ControlPlane.Hsms;
using Strongroom.ControlPlane.Regions;
using Strongroom.Server.Clusters;
using Strongroom.Server.Terminal;
using Strongroom.Store.Etcd;

namespace Strongroom.Server.Backups;

/// <summary><c>strongroom backup</c> writes a backup into one encrypted file. Only the root of trust of the HSM that made the backup can open it.</summary>
internal static class BackupCommand
{
    private static readonly Option<string?> Region = new("--region")
    {
        Description = "store the backup with those of the CloudHSM API in this region, so that API clients can create clusters from it",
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
            (_, { }) => RegionName.IsValid(region)
                ? RegionFiles.NewBackup(layout, region, clusters.Hsms(cluster))
                : throw new RefusalException($"'{region}' is not a region as AWS names them, e.g. xx-west-1."),
            _ => Usual(layout, cluster),
        };
        var withKms = !parsed.GetValue(WithoutKms);
        if (withKms)
        {
            await KmsElsewhere.RefuseAsync(layout, cluster, new EtcdStoreKind(), cancel).ConfigureAwait(false);
        }

        var maker = "";
        async Task<BackupDescription> MakeAsync(Action<string>? report)
        {
            if (parsed.GetValue(OutputFile.Option) is null)
            {
                var usual = await clusters.BackupAsync(cluster, file, withKms, report, cancel).ConfigureAwait(false);
                maker = BackupFile.Read(file).Hsm;
                return usual;
            }

            // The HSM may have access to other folders than the caller, or only to DIR. So it writes the backup into DIR first.
            var draft = Usual(layout, cluster, $"-{Guid.NewGuid():N}");
            try
            {
                var made = await clusters.BackupAsync(cluster, draft, withKms, report, cancel).ConfigureAwait(false);
                maker = BackupFile.Read(draft).Hsm;
                await OutputFile.WriteAsync(draft, file, cancel).ConfigureAwait(false);
                return made with { File = file };
            }
            finally
            {
                File.Delete(draft);
            }
        }

        if (parsed.GetValue(CommandLineOptions.Json))
        {
            Screen.Line(JsonSerializer.Serialize(await MakeAsync(null).ConfigureAwait(false), PrintedJson.Default.BackupDescription));
            return 0;
        }

        var made = await Screen
            .ProgressAsync("backing up", MakeAsync, backup =>
            {
                var kmsRecords = backup.KmsRecords is { } kms ? $", and {kms} of the KMS" : "";
                return string.Create(
                    CultureInfo.InvariantCulture,
                    $"{backup.File}: {backup.Records} records up to epoch {backup.Epoch}, sequence {backup.Sequence}{kmsRecords}, {backup.Bytes / 1024} KiB, verified"
                );
            })
            .ConfigureAwait(false);
        if (region is not null)
        {
            Screen.Line("Clients of the CloudHSM API see it within seconds:");
            Screen.Command($"aws cloudhsmv2 describe-backups --region {region}");
            return 0;
        }

        ShowRestore(layout, clusters.Hsms(cluster).Single(hsm => hsm.Hsm == maker), made.File);
        return 0;
    }

    // Shows how to try a restore on this machine. A restore on another machine takes the same options.
    private static void ShowRestore(Layout layout, HsmRecord hsm, string file)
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
        Screen.Command(OwnCommand.Of("restore", ["--dir", layout.Root + "-restored", "--backup", file, .. key, "--ceremony", hsm.Ceremony ?? layout.Ceremony]));
    }

    private static string Usual(Layout layout, DeployedCluster cluster, string suffix = "")
    {
        Directory.CreateDirectory(layout.Backups, PrivateFile.OwnerOnlyDirectory);
        return Path.Combine(
            layout.Backups,
            string.Create(CultureInfo.InvariantCulture, $"{cluster.Cluster}-{TimeProvider.System.GetUtcNow():yyyyMMdd'T'HHmmss'Z'}{suffix}.backup")
        );
    }
}
