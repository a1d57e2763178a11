using System.CommandLine;
using System.Net;
using System.Security.Cryptography;
using Strongroom.ControlPlane;
using Strongroom.ControlPlane.Backups;
using Strongroom.ControlPlane.Clusters;
using Strongroom.ControlPlane.Deployment;
using Strongroom.ControlPlane.Hsms;
using Strongroom.ControlPlane.Kms;
using Strongroom.ControlPlane.Supervision;
using Strongroom.Server.Ceremony;
using Strongroom.Server.Clusters;
using Strongroom.Server.Stores;
using Strongroom.Server.Supervision;
using Strongroom.Server.Terminal;
using Strongroom.Wire;

namespace Strongroom.Server.Backups;

/// <summary>
/// <c>strongroom restore</c> restores a cluster's backup into a new HSM. The HSM's own program reads the secret that opens the backup.
/// The secret never passes through this program.
/// </summary>
internal static class RestoreCommand
{
    private static readonly Option<string> Backup = new("--backup")
    {
        Description = "the backup",
        HelpName = "FILE",
        Required = true,
    };
    private static readonly Option<string?> RootKey = new("--root-key")
    {
        Description = "copy of the lost HSM's root.key, if its root of trust was a file",
        HelpName = "FILE",
    };
    private static readonly Option<string?> RootOfTrust = RootOfTrustOptions.Kind("the same as the backup's");
    private static readonly Option<string> Zone = new("--zone")
    {
        Description = "availability zone of the new HSM",
        HelpName = "ZONE",
        DefaultValueFactory = _ => "a",
    };

    private static readonly Option<IPAddress?> Address = AddressOption.Of(
        "IP address of this machine for the new HSM. The AWS endpoint also uses it if this machine does not have the endpoint's old address (default: a loopback address, which only this machine reaches)"
    );

    private static readonly Option<bool> WithoutKms = new("--without-kms")
    {
        Description = "leave out the backup's KMS, for example if you only want to copy keys from the cluster",
    };

    public static Command Create() =>
        CommandLineOptions.Command(
            "restore",
            "Restore a cluster from a backup into a new HSM. The HSM's own program asks for the backup's passphrase or shares, or reads them from a pipe. Repeat the command to go on after a break.",
            "strongroom restore --dir /srv/strongroom --backup /media/vault/cluster.backup --ceremony /media/vault/roots",
            RunAsync,
            [
                CommandLineOptions.Directory,
                Backup,
                RootKey,
                RootOfTrust,
                .. NewHsmOptions.All,
                Zone,
                WithoutKms,
                Address,
                .. RootsOption.All,
                .. StoreOption.All,
            ]
        );

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var path = Path.GetFullPath(parsed.GetValue(Backup)!);
        var backup = BackupFile.Read(path);
        var ceremony = RootsOption.Find(parsed);
        if (backup.RootOfTrust == "file" && parsed.GetValue(RootKey) is null)
        {
            throw new RefusalException($"{path} was made by {backup.Hsm}, whose root of trust is a file.", "Give a copy of its root.key with --root-key.");
        }

        var clusters = new ClusterControl(layout);
        var address = parsed.GetValue(Address);
        var store = StoreOption.Find(parsed)?.StoreOf(ClusterId.Parse(backup.Cluster));
        var passphrase = RootsOption.ReadPassphrase(parsed, ceremony);
        using var turn = await HsmChanges.BeginAsync(layout, cancel).ConfigureAwait(false);
        var cluster = clusters.Adopt(backup.Cluster, backup.Mode);
        var steps = HsmBirth.Steps(layout);
        var hsm = await steps
            .HsmAsync(
                cluster,
                new NewHsm(parsed.GetValue(RootOfTrust) ?? backup.RootOfTrust, parsed.GetValue(Zone)!, ceremony, address, store)
                {
                    Options = NewHsmOptions.Given(parsed),
                    Backup = path,
                },
                cancel
            )
            .ConfigureAwait(false);
        string[] key = parsed.GetValue(RootKey) is { } rootKey ? ["--root-key", Path.GetFullPath(rootKey)] : [];
        string[] at = address is null ? [] : ["--address", address.ToString()];
        var kms = new KmsInBackups(layout);
        var state = await HsmBirth
            .StartAsync(
                steps,
                layout,
                hsm,
                OwnCommand.In(
                    layout,
                    "restore",
                    ["--backup", path, .. key, .. at, .. parsed.GetValue(WithoutKms) ? ["--without-kms"] : Array.Empty<string>(), .. RootsOption.Again(parsed)]
                ),
                cancel
            )
            .ConfigureAwait(false);
        if (state is "unaccepted" or "active" && Directory.Exists(kms.Arrival))
        {
            await CompleteAsync(layout, clusters, cluster, hsm, address, cancel).ConfigureAwait(false); // an earlier run was interrupted
            return 0;
        }

        if (state == "unaccepted")
        {
            throw new RefusalException(
                $"{hsm.Hsm} of {cluster.Cluster} has a store that waits for an admin. If an earlier run has restored this backup, finish with:",
                OwnCommand.In(layout, "store accept", "--cluster", cluster.Cluster)
            );
        }

        if (state != "blank")
        {
            throw new RefusalException(
                $"{hsm.Hsm} of {cluster.Cluster} is {state} in {layout.Root} already; a backup is restored into a new HSM.",
                "Choose another --dir."
            );
        }

        await steps.CertifyAsync(hsm, ceremony, passphrase, cancel).ConfigureAwait(false);
        CryptographicOperations.ZeroMemory(passphrase);
        var takesKms = backup.HasKms && !parsed.GetValue(WithoutKms);
        if (takesKms && !kms.HasRoom)
        {
            Screen.Warning(
                $"{layout.Root} has an endpoint of its own, so the backup's KMS stays where it is. To get it, restore the backup into another --dir."
            );
            takesKms = false;
        }

        string[] files = takesKms ? ["--kms-store", kms.StoreFor(cluster), "--kms-files", kms.Arrival] : [];
        if (!await TakeAsync(layout, hsm, path, parsed.GetValue(RootKey), files, cancel).ConfigureAwait(false))
        {
            // An earlier run was interrupted, but the HSM has completed that restore by itself in the meantime.
            if ((HsmState)(await clusters.DescribeHsmAsync(hsm, cancel).ConfigureAwait(false)).State != HsmState.Unaccepted)
            {
                throw new RefusalException($"{hsm.Hsm} did not restore the backup; the line above says why.", "Correct that, and repeat the command.");
            }

            Screen.Note($"{hsm.Hsm} was still restoring the backup from an earlier run.");
        }

        await CompleteAsync(layout, clusters, cluster, hsm, address, cancel).ConfigureAwait(false);
        return 0;
    }

    private static async Task CompleteAsync(
        Layout layout,
        ClusterControl clusters,
        DeployedCluster cluster,
        HsmRecord hsm,
        IPAddress? address,
        CancellationToken cancel
    )
    {
        clusters.KeepTrust(cluster, (await clusters.GetCertificatesAsync(cluster, cancel).ConfigureAwait(false)).TrustAnchor);
        Screen.Done($"{cluster.Cluster} is restored into {hsm.Hsm}, which will serve on {hsm.Address}");
        if (new KmsInBackups(layout).Install(cluster, address, TimeProvider.System) is var (endpoint, isWhereItWas))
        {
            await new SupervisorControl(layout).StartAsync(cancel).ConfigureAwait(false);
            var addressNote = isWhereItWas ? ", as before" : $"; they reached it elsewhere before, so give them {layout.EnvironmentFile}";
            Screen.Done($"AWS's clients will reach its KMS at {endpoint.Url}{addressNote}");
        }

        Screen.Line("It serves once an admin of the cluster has accepted it:");
        Screen.Command(OwnCommand.In(layout, "store accept", "--cluster", cluster.Cluster));
        Screen.Line("Applications keep their keys and passwords; only the HSM's address in their configuration changes.");
    }

    private static Task<bool> TakeAsync(Layout layout, HsmRecord hsm, string backup, string? rootKey, string[] kms, CancellationToken cancel)
    {
        string[] key = rootKey is null ? [] : ["--root-key", Path.GetFullPath(rootKey)];
        return HsmCommand.RunAsync(["restore", "--state", layout.Hsm(HsmId.Parse(hsm.Hsm)), "--backup", backup, .. key, .. kms], takesPassphrase: true, cancel);
    }
}
