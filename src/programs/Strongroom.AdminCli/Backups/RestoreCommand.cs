using System.Net;
using System.Security.Cryptography;
using Strongroom.AdminCli.Approvals;
using Strongroom.AdminCli.Ceremony;
using Strongroom.AdminCli.Clusters;
using Strongroom.AdminCli.Supervision;
using Strongroom.Deployment.Backups.Restore;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Setup.Pods;

namespace Strongroom.AdminCli.Backups;

/// <summary><c>strongroom restore</c> restores a backup into a new HSM. Only the HSM's program sees its secret.</summary>
internal static class RestoreCommand
{
    private static readonly Option<string?> Backup = new("--backup")
    {
        Description = "the backup's file. With --repository, the id of a backup in the repository (default: the newest that is whole)",
        HelpName = "FILE|ID",
    };
    private static readonly Option<string?> Key = new("--region-key")
    {
        Description = "with --repository: the region key. Needed if the lost HSM's root of trust was a file, or if the key was changed after the backup",
        HelpName = "FILE",
    };
    private static readonly Option<string?> Cluster = new("--cluster")
    {
        Description = "with --repository: the cluster, if the repository has backups of several",
        HelpName = "CLUSTER",
    };
    private static readonly Option<bool> DryRun = new("--dry-run") { Description = "with --repository: only show the plan" };
    private static readonly Option<string?> RootKey = new("--root-key")
    {
        Description = "copy of the lost HSM's root.key, if its root of trust was a file",
        HelpName = "FILE",
    };
    private static readonly Option<string?> RootOfTrust = RootOfTrustOptions.CreateKindOption(
        "the one that opens the backup, which is shares if the lost HSM had a TPM or an external key"
    );
    private static readonly Option<string> Zone = NewOption.WithDefault("--zone", "availability zone of the new HSM", "ZONE", "a");

    private static readonly Option<IPAddress?> Address = AddressOption.WithDescription(
        "IP address of this machine for the new HSM. The AWS endpoint also uses it in a trial, or if this machine does not have the endpoint's old address (default: a loopback address, which only this machine reaches)"
    );

    private static readonly Option<bool> WithoutKms = new("--without-kms")
    {
        Description = "restore only the cluster, without the KMS and the backup repository, for example to copy keys from it",
    };
    private static readonly Option<bool> Drill = new("--drill")
    {
        Description =
            "isolate the copy from production: it gets neither the backup repository, nor the receivers of logs, nor the endpoint's address. A terminal asks if this is left out",
    };
    private static readonly Option<bool> ReplaceEndpoint = new("--replace-endpoint")
    {
        Description = "if DIR has an endpoint but no KMS: replace that endpoint, with its users and access keys, by the backup's",
    };
    private static readonly Option<bool> Yes = new("--yes")
    {
        Description = "do not ask if the identity CAs are not the backup's, or if the repository says that the backups have moved",
    };

    public static Command Create() =>
        DeploymentCommand.Create(
            "restore",
            "Restore a cluster and its KMS into a new HSM, from a file or from the newest whole backup in a backup repository. With --as, the admins also accept it. If DIR still has that cluster's KMS, it is moved aside. The HSM's own program asks for the backup's passphrase or shares, or reads them from a pipe. Repeat the command to go on after a break.",
            "strongroom restore --dir /srv/strongroom --backup /media/vault/cluster.backup --ceremony /media/vault/roots",
            (parsed, cancel) => RunAsync(parsed, pod: null, cancel),
            [
                Backup,
                BackupRepositoryOptions.Repository,
                .. BackupRepositoryOptions.S3,
                Key,
                Cluster,
                DryRun,
                RootKey,
                RootOfTrust,
                .. NewHsmOptions.All,
                Zone,
                WithoutKms,
                Drill,
                ReplaceEndpoint,
                Yes,
                StoreCommand.WaiveFipsProvider,
                Address,
                .. RootsOption.All,
                .. StoreOption.All,
                Machines.MachineOptions.Name,
                .. CommandApprovals.PasswordOptions,
            ]
        );

    public static bool IsDryRun(ParseResult parsed) => parsed.GetValue(DryRun);

    /// <param name="pod">The pod whose ceremony supplies the secrets. Null on a machine.</param>
    public static async Task<int> RunAsync(ParseResult parsed, PodContext? pod, CancellationToken cancel)
    {
        using var approvals = new CommandApprovals(parsed) { AskPassword = admin => pod?.Typed.ReadPassword(admin) };
        var isDrill = parsed.GetValue(Drill) || (pod is null && AskIfDrill(parsed));
        var rootKey = parsed.GetValue(RootKey);
        var address = parsed.GetValue(Address);
        var withoutKms = parsed.GetValue(WithoutKms);
        var options = new RestoreOptions(rootKey, address, withoutKms, isDrill, parsed.GetValue(ReplaceEndpoint))
        {
            IsAcceptedNext = approvals.AreChosen,
            KeepsKmsServers = pod is not null,
            Machine = StoreOption.FindMachineName(parsed, ClusterRestore.FindEarlierMachine(parsed.Layout())),
            HasExternalKey = parsed.GetValue(RootOfTrust) is { } root && RootsOfTrust.IsExternal(root),
        };
        var layout = parsed.Layout();
        var repository = BackupRepositoryOptions.Find(parsed, Key, Cluster, DryRun);
        var backupName = parsed.GetValue(Backup);
        var onlyReplacesEndpoint = repository is null && backupName is null;
        if (onlyReplacesEndpoint)
        {
            RequireOnlyEndpointOptions(parsed);
            var missingParts = await new WaitingKms(layout, Screen.Progress, TimeProvider.System, options).ReplaceEndpointAsync(cancel);
            missingParts.ToList().ForEach(ShowMissing);
            return missingParts.Count == 0 ? 0 : 1;
        }

        if (parsed.GetValue(StoreCommand.WaiveFipsProvider) && !options.IsAcceptedNext)
        {
            throw new RefusalException(
                "Only admins can waive the requirement of a FIPS provider.",
                "Add --as, or give --waive-fips-provider to `strongroom store accept`."
            );
        }

        // A dry run reads the passphrase of the named identity CAs only to check it, and clears it at once.
        bool NamesIdentityCas() => RootsOption.OptionsToRepeat(parsed).Any();
        if (IsDryRun(parsed) && NamesIdentityCas())
        {
            CryptographicOperations.ZeroMemory(RootsOption.ReadPassphrase(parsed, RootsOption.Find(parsed)));
        }

        // RestoreAsync asks for the identity CAs' passphrase only once, even if several backups are tried.
        byte[]? passphrase = null;
        try
        {
            var missingParts = await ChooseAndRestoreAsync();
            return missingParts.Count == 0 ? 0 : 1;
        }
        finally
        {
            CryptographicOperations.ZeroMemory(passphrase);
        }

        Task<IReadOnlyList<RefusalException>> ChooseAndRestoreAsync()
        {
            if (repository is null)
            {
                var backupPath = Path.GetFullPath(backupName!);
                return RestoreAsync(backupPath, BackupFile.Read(backupPath), options);
            }

            var fromRepository = new RepositoryRestore(layout, repository, parsed.GetValue(Key), options, Screen.Progress, TimeProvider.System)
            {
                Cluster = parsed.GetValue(Cluster),
                Backup = backupName,
                ConfirmMoved = () => Confirm(parsed, "Restore from this repository anyway?"),
                PlannedCeremony = parsed.GetValue(DryRun) ? RootsOption.FindNamed(parsed) : null,
            };
            return fromRepository.RunAsync(parsed.GetValue(DryRun) ? null : RestoreAsync, cancel);
        }

        async Task<IReadOnlyList<RefusalException>> RestoreAsync(string path, BackupFile backup, RestoreOptions backupOptions)
        {
            var ceremony = RootsOption.Find(parsed);
            backupOptions.Check(path, backup);
            if (!isDrill && ClusterRestore.BeganAsDrill(layout, backup.Cluster))
            {
                Screen.Progress.Warning("This restore began as a drill. For a real restore, use an empty --dir.");
                backupOptions = backupOptions with { WithoutRegionStore = true };
            }

            string[] drillOption = backupOptions.WithoutRegionStore ? [OwnCommand.StoredDrillOption] : [];
            var store = options.Machine is not null ? null : StoreOption.Find(parsed)?.StoreOf(ClusterId.Parse(backup.Cluster));
            passphrase ??= ReadRootsPassphrase(parsed, pod, ceremony, backup.Cluster);
            var newHsm = new NewHsm(parsed.GetValue(RootOfTrust), parsed.GetValue(Zone)!, ceremony, backupOptions.Address, store).WithTypedOptions(parsed);
            var input = new RestoreInput(path, backup, newHsm, backupOptions)
            {
                RootsPassphrase = [.. passphrase ?? []],
                OptionsToContinue = [.. OptionsToContinue(parsed, path), .. drillOption],
                AskAdmins = () => approvals.AskAdmins("to accept this"),
                WaivesFipsProvider = parsed.GetValue(StoreCommand.WaiveFipsProvider),
                ShowMissing = ShowMissing,
                ConfirmOtherCas = () => Confirm(parsed, "Restore with these other identity CAs?"),
            };
            var commands = pod?.Commands ?? new TerminalHsmCommands();
            var progress = pod?.CeremonyProgress ?? Screen.Progress;
            var restore = new ClusterRestore(layout, input, commands, progress, TimeProvider.System);
            var missing = await restore.RunAsync(cancel);
            if (restore.IncludesAcceptance && pod is null)
            {
                await StoreCommand.ShowAcceptedAsync(layout, new ClusterControl(layout).Find(backup.Cluster), cancel);
            }

            return missing;
        }
    }

    // Returns null if the backup is already loaded, because the passphrase is then not needed.
    // A piped passphrase is always read. Otherwise the next prompt would take that line as its answer.
    private static byte[]? ReadRootsPassphrase(ParseResult parsed, PodContext? pod, string ceremony, string cluster)
    {
        if (pod is not null && !RootsOption.HasPassphraseFile(parsed))
        {
            return pod.Typed.ReadRootsPassphrase();
        }

        var isNeedless = !Console.IsInputRedirected && ClusterRestore.HasLoaded(parsed.Layout(), cluster);
        return isNeedless ? null : RootsOption.ReadPassphrase(parsed, ceremony);
    }

    /// <summary>Returns the options with which the user repeats an interrupted restore.</summary>
    internal static string[] OptionsToContinue(ParseResult parsed, string path) =>
        [
            .. BackupRepositoryOptions.OptionsToRepeat(parsed),
            .. OptionWords.Of(Backup, parsed.GetValue(BackupRepositoryOptions.Repository) is null ? path : parsed.GetValue(Backup)),
            .. OptionWords.Of(parsed, Cluster),
            .. OptionWords.OfPath(parsed, Key),
            .. OptionWords.OfPath(parsed, RootKey),
            .. OptionWords.Of(Address, parsed.GetValue(Address)?.ToString()),
            .. new[] { WithoutKms, ReplaceEndpoint, Yes }.Where(parsed.GetValue).Select(option => option.Name),
            .. OptionWords.Of(parsed, RootOfTrust),
            .. OptionWords.Of(Zone, parsed.IsGiven(Zone) ? parsed.GetValue(Zone) : null),
            .. StoreOption.ArgumentsToResume(parsed),
            .. NewHsmOptions.ToHsmArguments(parsed),
            .. RootsOption.OptionsToRepeat(parsed),
            .. CommandApprovals.OptionsToRepeat(parsed),
            .. parsed.GetValue(StoreCommand.WaiveFipsProvider) ? [StoreCommand.WaiveFipsProvider.Name] : Array.Empty<string>(),
        ];

    private static void RequireOnlyEndpointOptions(ParseResult parsed)
    {
        Option[] usable = [CommandLineOptions.Directory, ReplaceEndpoint, Address, Drill, Yes];
        var hasOtherOptions = parsed.CommandResult.Command.Options.Except(usable).Any(parsed.IsGiven);
        if (!parsed.GetValue(ReplaceEndpoint) || hasOtherOptions)
        {
            throw new RefusalException(
                "Option '--backup' is required, unless '--repository' names a backup repository.",
                $"See: {OwnCommand.Of("restore --help")}"
            );
        }
    }

    // Asks on a terminal whether a new restore is a drill. A restore that has begun keeps its first answer.
    // An undeclared drill could write into production's repository, and be mistaken for the real cluster.
    internal static bool AskIfDrill(ParseResult parsed)
    {
        var namesBackup = parsed.GetValue(Backup) is not null || parsed.GetValue(BackupRepositoryOptions.Repository) is not null;
        return namesBackup
            && !Console.IsInputRedirected
            && !parsed.GetValue(DryRun)
            && !parsed.GetValue(WithoutKms)
            && !ClusterRestore.HasBegun(parsed.Layout())
            && Question.AskUntilAnswered(
                "Is this a drill, so that the original cluster keeps running?",
                "Nothing was restored: the question got no answer. Repeat the command, and type yes or no.",
                Console.In,
                Console.Error
            );
    }

    private static void ShowMissing(RefusalException part) => Screen.Error(part.Message, part.Remedy);

    internal static bool Confirm(ParseResult parsed, string question) =>
        parsed.GetValue(Yes)
        || Question.Confirm(question, "The restore has stopped: there is no terminal to confirm the warning above on. To go on, add --yes.");
}
