using Strongroom.Deployment.Backups.Contents;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Hsms;

namespace Strongroom.Deployment.Backups.Restore;

/// <summary>Loads a backup into a blank, certified HSM. <c>restore</c>, <c>backup verify</c> and the CloudHSM API all load it here.</summary>
/// <param name="layout">Gets the backup's KMS. That waits in a folder of its own until it is put into use.</param>
public sealed class BackupLoading(Layout layout, DeployedCluster cluster, IHsmCommands commands)
{
    // An exit code of strongroom-hsm.
    private const int UnusableBackup = 4;

    /// <summary>Whether the backup may replace this deployment's KMS of the same cluster, and bring its repository. Callers of the API can't choose that.</summary>
    public bool IsByOperator { get; init; }

    /// <param name="state">The HSM's folder.</param>
    /// <returns>False if the HSM has refused, and has printed the cause.</returns>
    public async Task<bool> RunAsync(string state, string path, RestoreOptions options, CancellationToken cancel)
    {
        List<string> arguments = ["restore", "--state", state, "--backup", path, .. options.RootKeyArguments()];
        var kms = new KmsInBackups(layout);
        var wantsKms = BackupFile.Read(path).HasKms && !options.WithoutKms;
        var hasReservedKms = wantsKms && kms.TryReserve(cluster, replacesKms: IsByOperator);
        if (hasReservedKms)
        {
            arguments.AddRange("--kms-store", kms.StoreFor(cluster), "--kms-files", kms.WaitingFolder);
        }
        else if (IsByOperator)
        {
            // With an empty --kms-store, the HSM restores only the backup's settings into the folder.
            arguments.AddRange("--kms-store", "", "--kms-files", new RepositoriesInBackups(layout, cluster).RestoreFolder);
        }

        if (options.AtLeast is { } claimed)
        {
            arguments.AddRange("--at-least", $"{claimed.Epoch}.{claimed.Sequence}.{claimed.KmsSequence ?? 0}");
        }

        if (!IsByOperator)
        {
            return await commands.RunAsync(arguments, takesPassphrase: true, cancel);
        }

        // The secret that has unsealed the operator's new HSM may open the backup too.
        var code = await commands.ProvisionAsync(arguments, takesPassphrase: true, cancel);
        if (code == UnusableBackup && options.AtLeast is not null)
        {
            throw new UnusableBackupException("it is damaged, or older than its card says");
        }

        return code == 0;
    }
}
