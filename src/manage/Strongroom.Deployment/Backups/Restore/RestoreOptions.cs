using System.Net;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Hsms;

namespace Strongroom.Deployment.Backups.Restore;

/// <summary>The choices for a restore that don't describe the new HSM.</summary>
/// <param name="RootKey">A copy of the lost HSM's root.key.</param>
/// <param name="Address">The endpoint's address, if this machine does not have the one in the backup.</param>
public sealed record RestoreOptions(string? RootKey, IPAddress? Address, bool WithoutKms, bool WithoutRegionStore, bool ReplaceEndpoint)
{
    /// <summary>Whether the new HSM gets an external key. That key also opens a backup that was made under it.</summary>
    public bool HasExternalKey { get; init; }

    /// <summary>Whether a later upload's manifest claims to be older. A person must check before accepting.</summary>
    internal bool IsDoubtful { get; init; }

    /// <summary>The identity CAs that the backup's manifest names. Null if they are unknown.</summary>
    internal string? IdentityCa { get; init; }

    /// <summary>Called when <see cref="RootKey"/> is no longer needed.</summary>
    internal Action? WhenLoaded { get; init; }

    /// <summary>Whether the command continues with the admins' acceptance.</summary>
    public bool IsAcceptedNext { get; init; }

    /// <summary>Whether the lost KMS servers stay enrolled, because the pods' ceremony withdraws them later.</summary>
    public bool KeepsKmsServers { get; init; }

    /// <summary>The name of this machine, if the records are restored into an etcd that Strongroom runs. Otherwise null.</summary>
    public string? Machine { get; init; }

    /// <summary>The position that the backup's manifest claims. The HSM refuses a backup that is older. Null for a file that a person has chosen.</summary>
    internal BackupPosition? AtLeast { get; init; }

    /// <summary>The repository from which the backup was fetched, and the region key if one was given.</summary>
    internal (RegionRecord Store, string? Key)? Source { get; init; }

    /// <summary>The option for <see cref="RootKey"/>, which is the same for <c>strongroom</c> and <c>strongroom-hsm</c>.</summary>
    public string[] RootKeyArguments() => RootKey is null ? [] : ["--root-key", Path.GetFullPath(RootKey)];

    /// <summary>Refuses choices that don't fit the backup. Call this before anything is asked or changed.</summary>
    public void Check(string path, BackupFile backup)
    {
        if (backup.RootOfTrust == RootsOfTrust.InFile && RootKey is null)
        {
            throw new RefusalException($"{path} was made by {backup.Hsm}, whose root of trust is a file.", "Give a copy of its root.key with --root-key.");
        }

        if (ReplaceEndpoint && (!backup.HasKms || WithoutKms))
        {
            throw new RefusalException("No KMS would be restored, so there is no other endpoint.", "Leave out --replace-endpoint.");
        }
    }

    /// <summary>Options for a trial. It must not write to the original's backup repository or log receivers.</summary>
    public static RestoreOptions ForTrial(string? rootKey) => new(rootKey, Address: null, WithoutKms: false, WithoutRegionStore: true, ReplaceEndpoint: false);
}
