using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Strongroom.Deployment.Api.Records;

namespace Strongroom.Deployment.Regions;

/// <summary>
/// The stores that a region had before its present one. DIR remembers each until this deployment's backups have been moved out of it, so an interrupted move can
/// be repeated. Backups of other deployments stay, because these deployments still use that store.
/// The originals are deleted only after all copies were read back and compared.
/// </summary>
internal sealed class FormerStores(Layout layout, string region)
{
    private const string Prefix = "former-";

    private readonly string _folder = Path.Combine(layout.Regions, region);

    /// <summary>Tests replace this to get a store that fails.</summary>
    public Func<RegionRecord, IRegionStore> Open { get; init; } = RegionFiles.Open;

    public void Add(RegionRecord former)
    {
        var text = JsonSerializer.Serialize(former, DeploymentJson.Default.RegionRecord) + "\n";
        PrivateFile.Write(Path.Combine(_folder, $"{Prefix}{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)))[..8]}.json"), text);
    }

    /// <exception cref="DeploymentException">Some backups were not moved.</exception>
    public async Task MoveToAsync(RegionRecord present, CancellationToken cancel)
    {
        string? failure = null;
        foreach (var file in Directory.GetFiles(_folder, Prefix + "*.json"))
        {
            var former = RegionFiles.ReadFile(file)!;
            try
            {
                await MoveAsync(former, present, cancel);
                File.Delete(file);
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                failure =
                    $"New backups go to {present.Store}, but older ones were not moved there from {former.Store}: {error.Message}\nRepair that, and repeat the command. If {former.Store} is permanently lost, delete {file}.";
            }
        }

        if (failure is not null)
        {
            throw new DeploymentException(failure);
        }
    }

    private async Task MoveAsync(RegionRecord former, RegionRecord present, CancellationToken cancel)
    {
        BackupEntry[] own =
        [
            .. ApiFile
                .ReadFrom(layout)
                .Backups.Where(backup => backup is { IsForeign: false, IsDeleted: false, State: not BackupState.Creating } && backup.Region == region)
                .Where(backup => !File.Exists(FileOf(backup)))
                .Reverse(),
        ];
        if (own.Length == 0 || (former.Store, former.S3Endpoint) == (present.Store, present.S3Endpoint))
        {
            return;
        }

        using var to = new VerifiedRegionStore(Open(present));
        var arrived = (await to.ListAsync(cancel)).ToHashSet();
        if (former.Bucket is null && !Directory.Exists(former.Store) && own.All(backup => RegionUpload.IsListed(arrived, backup)))
        {
            return; // The folder was renamed, or is mounted elsewhere now.
        }

        using var from = Open(former);
        var left = (await from.ListAsync(cancel)).ToHashSet();
        own = [.. own.Where(backup => left.Contains(backup.Backup + RegionUpload.Ending))];
        if (own.Length == 0 || await AreOnePlaceAsync(from, to, cancel))
        {
            return;
        }

        foreach (var backup in own)
        {
            var copy = $"{FileOf(backup)}.{Environment.ProcessId}.moving";
            try
            {
                await from.GetAsync(backup.Backup + RegionUpload.Ending, copy, cancel);
                await RegionUpload.PutAsync(layout, to, backup, copy, cancel);
            }
            finally
            {
                File.Delete(copy);
                File.Delete(copy + ".card");
            }
        }

        foreach (var backup in own)
        {
            await RegionUpload.DeleteAsync(from, backup.Backup, cancel);
        }
    }

    // Two names can lead to one place, for example through a link. A move would then delete the only copy.
    private async Task<bool> AreOnePlaceAsync(IRegionStore from, VerifiedRegionStore to, CancellationToken cancel)
    {
        var name = $"probe-{ResourceName.Draw()}";
        var file = Path.Combine(_folder, name);
        PrivateFile.Write(file, "");
        try
        {
            await to.PutAsync(name, file, cancel);
            var isSeen = (await from.ListAsync(cancel)).Contains(name);
            await to.DeleteAsync(name, cancel);
            return isSeen;
        }
        finally
        {
            File.Delete(file);
        }
    }

    private string FileOf(BackupEntry backup) => Path.Combine(layout.RegionBackups(region), backup.Backup + RegionUpload.Ending);
}
