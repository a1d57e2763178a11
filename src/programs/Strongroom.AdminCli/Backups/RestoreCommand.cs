using System.CommandLine;
using System.CommandLine.Parsing;
using System.Net;
using System.Security.Cryptography;
using Strongroom.AdminCli.Ceremony;
using Strongroom.AdminCli.Clusters;
using Strongroom.AdminCli.Stores;
using Strongroom.AdminCli.Supervision;
using Strongroom.AdminCli.Terminal;
using Strongroom.Deployment;
using Strongroom.Deployment.Backups;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Kms;
using Strongroom.Deployment.Regions;
using Strongroom.Deployment.Reporting;
using Strongroom.Deployment.Status;
using Strongroom.Deployment.Supervision;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Backups;

/// <summary>
/// <c>strongroom restore</c> restores a cluster's backup into a new HSM. The HSM's own program reads the secret that opens the backup.
/// The secret never passes through this program.
/// </summary>
internal static class RestoreCommand
{
    private static readonly Option<string?> Backup = new("--backup")
    {
        Description = "the backup; required, unless --replace-endpoint finishes an earlier restore",
        HelpName = "FILE",
    };
    private static readonly Option<string?> RootKey = new("--root-key")
    {
        Description = "copy of the lost HSM's root.key, if its root of trust was a file",
        HelpName = "FILE",
    };
    private static readonly Option<string?> RootOfTrust = RootOfTrustOptions.Kind("the one that opens the backup, which is shares if the lost HSM had a TPM");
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
        Description = "restore only the cluster, without the KMS and the store for backups, for example to copy keys from it",
    };
    private static readonly Option<bool> WithoutRegionStore = new("--without-region-store")
    {
        Description = "for a trial: don't send the restored cluster's backups and audit log to the places of the original cluster",
    };
    private static readonly Option<bool> ReplaceEndpoint = new("--replace-endpoint")
    {
        Description = "if DIR has an endpoint but no KMS: replace that endpoint, with its users and access keys, by the backup's",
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
                WithoutRegionStore,
                ReplaceEndpoint,
                Address,
                .. RootsOption.All,
                .. StoreOption.All,
            ]
        );

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        if (parsed.GetValue(Backup) is not { } given)
        {
            return await ReplaceEndpointAsync(parsed, cancel);
        }

        var path = Path.GetFullPath(given);
        var backup = BackupFile.Read(path);
        var ceremony = RootsOption.Find(parsed);
        Check(parsed, path, backup);
        var clusters = new ClusterControl(layout);
        var store = StoreOption.Find(parsed)?.StoreOf(ClusterId.Parse(backup.Cluster));
        var passphrase = RootsOption.ReadPassphrase(parsed, ceremony);
        using var turn = await HsmChanges.BeginAsync(layout, Screen.Progress, cancel);
        var cluster = clusters.Adopt(backup.Cluster, backup.Mode);
        var (steps, shares) = (HsmBirth.Steps(layout), BackupShares.Read(path));
        var root = clusters.Hsms(cluster) is [var first, ..] ? first.RootOfTrust : parsed.GetValue(RootOfTrust) ?? DefaultRoot(backup, shares);
        var wanted = new NewHsm(root, parsed.GetValue(Zone)!, ceremony, parsed.GetValue(Address), store)
        {
            Options = NewHsmOptions.Given(parsed),
            Backup = path,
        };
        var hsm = await steps.HsmAsync(cluster, wanted, cancel);
        var (begun, options) = (new BegunRestore(layout, cluster.Cluster), OptionsToContinue(parsed, path));
        if (!layout.HasJoined(HsmId.Parse(hsm.Hsm)))
        {
            begun.Record(options);
        }

        // Shares in a pipe are read a second time only if they also open the backup.
        var isOtherSet = !RootsOfTrust.HasPassphrase(root) && RootsOfTrust.SetOf(layout.Hsm(HsmId.Parse(hsm.Hsm))) != shares?.Set;
        var again = OwnCommand.In(layout, "restore", options);
        var isPiped = Console.IsInputRedirected && RootsOfTrust.NeedsPerson(root) && (await steps.StartAsync(hsm, cancel)).State == HsmRunState.Sealed;
        var state = await HsmBirth.StartAsync(steps, layout, hsm, again, cancel, piped: isOtherSet ? PipedSecret.Unseals : PipedSecret.UnsealsAndOpensBackup);
        if (state == HsmRunState.Blank)
        {
            await steps.CertifyAsync(hsm, ceremony, passphrase, cancel);
            CryptographicOperations.ZeroMemory(passphrase);
            begun.RecordBackup(path);
            if (!await TakeAsync(parsed, cluster, hsm, path, backup, cancel))
            {
                throw await RefusalAsync(layout, hsm, isPiped, again, cancel);
            }
        }
        else
        {
            RequireInterrupted(layout, hsm, state, begun.IsOf(path));
        }

        return await CompleteAsync(parsed, cluster, hsm, backup, cancel);
    }

    private static void Check(ParseResult parsed, string path, BackupFile backup)
    {
        if (backup.RootOfTrust == RootsOfTrust.InFile && parsed.GetValue(RootKey) is null)
        {
            throw new RefusalException($"{path} was made by {backup.Hsm}, whose root of trust is a file.", "Give a copy of its root.key with --root-key.");
        }

        if (parsed.GetValue(ReplaceEndpoint) && (!backup.HasKms || parsed.GetValue(WithoutKms)))
        {
            throw new RefusalException("No KMS would be restored, so there is no other endpoint.", "Leave out --replace-endpoint.");
        }
    }

    // A backup must open on another machine, so it does not say whether its HSM had a TPM.
    private static string DefaultRoot(BackupFile backup, BackupShares? shares)
    {
        const string Options = "add --root-of-trust tpm2 or --root-of-trust tpm2+passphrase";
        if (shares is { Threshold: < 2 })
        {
            throw new RefusalException(
                "One recovery share opens this backup. One share is too few to be the root of trust of the new HSM.",
                $"To use the TPM of this machine, {Options}. If it has none, add --root-of-trust passphrase."
            );
        }

        if (shares is not null)
        {
            Screen.Note(
                $"The new HSM uses no TPM, even if {backup.Hsm} did. To use the TPM of this machine, {Options}, or run `strongroom hsm set-root-of-trust` later."
            );
        }

        return backup.RootOfTrust;
    }

    // The options that still matter after the HSM was created.
    private static string[] OptionsToContinue(ParseResult parsed, string path) =>
        [
            Backup.Name,
            path,
            .. RootKeyOption(parsed),
            .. RootOfTrustOptions.Pair(Address, parsed.GetValue(Address)?.ToString()),
            .. new[] { WithoutKms, WithoutRegionStore, ReplaceEndpoint }.Where(parsed.GetValue).Select(option => option.Name),
            .. RootsOption.Again(parsed),
        ];

    private static string[] RootKeyOption(ParseResult parsed) => parsed.GetValue(RootKey) is { } file ? [RootKey.Name, Path.GetFullPath(file)] : [];

    // An HSM that is not blank is accepted only if an earlier run of this command has restored the backup into it.
    private static void RequireInterrupted(Layout layout, HsmRecord hsm, HsmRunState state, bool? isSameBackup)
    {
        var kms = new KmsInBackups(layout);
        var isKmsWaiting = Directory.Exists(kms.Arrival) && (kms.WaitingCluster ?? hsm.Cluster) == hsm.Cluster;
        if ((state == HsmRunState.Unaccepted && isSameBackup == true) || (state is HsmRunState.Unaccepted or HsmRunState.Active && isKmsWaiting && isSameBackup != false))
        {
            return;
        }

        throw state == HsmRunState.Unaccepted && isSameBackup is null
            ? new RefusalException(
                $"{hsm.Hsm} of {hsm.Cluster} has a store that waits for an admin. If an earlier run has restored this backup, finish with:",
                OwnCommand.In(layout, "store accept", "--cluster", hsm.Cluster)
            )
            : new RefusalException(
                $"{hsm.Hsm} of {hsm.Cluster} is {state.ToText()} in {layout.Root} already; a backup is restored into a new HSM.",
                "Choose another --dir."
            );
    }

    private static async Task<bool> TakeAsync(
        ParseResult parsed,
        DeployedCluster cluster,
        HsmRecord hsm,
        string path,
        BackupFile backup,
        CancellationToken cancel
    )
    {
        var (layout, kms) = (parsed.Layout(), new KmsInBackups(parsed.Layout()));
        string[] parts =
            backup.HasKms && !parsed.GetValue(WithoutKms) && kms.TryReserve(cluster)
                ? ["--kms-store", kms.StoreFor(cluster), "--kms-files", kms.Arrival]
                : ["--kms-store", "", "--kms-files", new StoresInBackups(layout, cluster).Arrival];
        string[] restore = ["restore", "--state", layout.Hsm(HsmId.Parse(hsm.Hsm)), "--backup", path, .. RootKeyOption(parsed), .. parts];
        if (await HsmCommand.RunAsync(restore, takesPassphrase: true, cancel))
        {
            return true;
        }

        // An earlier run was interrupted, but the HSM may have completed that restore by itself in the meantime.
        var isRestored = (HsmState)(await new ClusterControl(layout).DescribeHsmAsync(hsm, cancel)).State == HsmState.Unaccepted;
        if (isRestored)
        {
            Screen.Note($"{hsm.Hsm} was still restoring the backup from an earlier run.");
        }

        return isRestored;
    }

    // An HSM that got its secret through a pipe is sealed again. So the next run reads the same lines, and a mistyped new passphrase can't go unnoticed.
    private static async Task<RefusalException> RefusalAsync(Layout layout, HsmRecord hsm, bool isPiped, string again, CancellationToken cancel)
    {
        var failed = $"{hsm.Hsm} did not restore the backup; the line above says why.";
        if (!isPiped)
        {
            return new(failed, "Correct that, and repeat the command.");
        }

        await new SupervisorControl(layout).RestartAsync(hsm.Hsm, cancel);
        await HsmBirth.Steps(layout).StartAsync(hsm, cancel);
        return new(
            $"{failed} It is sealed again. In a pipe, give the new HSM's passphrase or shares first, and then those of the backup if they differ. Or use two commands:",
            $"{OwnCommand.In(layout, "unseal")}\n{again}"
        );
    }

    private static async Task<int> CompleteAsync(ParseResult parsed, DeployedCluster cluster, HsmRecord hsm, BackupFile backup, CancellationToken cancel)
    {
        var (layout, withKms) = (parsed.Layout(), !parsed.GetValue(WithoutKms));
        var (clusters, parts) = (new ClusterControl(layout), new RestoredParts(layout, cluster));
        clusters.KeepTrust(cluster, (await clusters.GetCertificatesAsync(cluster, cancel)).TrustAnchor);
        Screen.Done($"{cluster.Cluster} is restored into {hsm.Hsm}, which will serve on {hsm.Address}");
        if (withKms && new KmsFiles(layout).Read()?.Cluster == cluster.Cluster && new KmsInBackups(layout).WaitingCluster != cluster.Cluster)
        {
            Screen.Line($"{layout.Root} already has the cluster's KMS. Its records and its endpoint are kept.");
        }
        else if (withKms && backup.HasKms)
        {
            await parts.InstallKmsAsync(parsed.GetValue(Address), parsed.GetValue(ReplaceEndpoint), cancel);
        }
        else if (withKms && backup.LacksKms)
        {
            parts.NoteBackupWithoutKms();
        }

        await parts.InstallStoresAsync(withKms && !parsed.GetValue(WithoutRegionStore), cancel);
        Screen.Line("It serves once an admin of the cluster has accepted it:");
        Screen.Command(OwnCommand.In(layout, "store accept", "--cluster", cluster.Cluster));
        Screen.Line("Applications keep their keys and passwords; only the HSM's address in their configuration changes.");
        return parts.Report();
    }

    // Finishes a restore that the CloudHSM API or an earlier run has begun.
    private static async Task<int> ReplaceEndpointAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        Option[] usable = [CommandLineOptions.Directory, ReplaceEndpoint, Address, WithoutRegionStore];
        if (
            !parsed.GetValue(ReplaceEndpoint)
            || parsed.CommandResult.Children.OfType<OptionResult>().Any(given => !given.Implicit && !usable.Contains(given.Option))
        )
        {
            throw new RefusalException("Option '--backup' is required.", $"See: {OwnCommand.Of("restore --help")}");
        }

        using var turn = await HsmChanges.BeginAsync(layout, Screen.Progress, cancel);
        if (new KmsInBackups(layout).WaitingCluster is not { } waiting)
        {
            var kms = new KmsFiles(layout).Read()
                ?? throw new RefusalException($"No restored KMS waits in {layout.Root}.", "Name a backup that has the KMS with --backup.");
            Screen.Line($"The KMS of {kms.Cluster} is in use. No other KMS waits.");
            return 0;
        }

        var parts = new RestoredParts(layout, new ClusterControl(layout).Find(waiting));
        await parts.InstallKmsAsync(parsed.GetValue(Address), replacesEndpoint: true, cancel);
        await parts.InstallStoresAsync(!parsed.GetValue(WithoutRegionStore), cancel);
        return parts.Report();
    }
}
