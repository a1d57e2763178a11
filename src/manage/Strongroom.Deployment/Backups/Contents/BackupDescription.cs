using System.Globalization;
using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Deployment.Backups.Contents;

/// <summary>Describes a backup that was made. Epoch and sequence are those of its newest commit.</summary>
/// <param name="KmsRecords">The number of records of the cluster's KMS. Null if the backup has no KMS.</param>
public sealed record BackupDescription(string Cluster, string File, ulong Bytes, ulong Records, ulong Epoch, ulong Sequence, ulong? KmsRecords = null)
{
    /// <summary>The sequence number of the newest commit of the KMS in the backup. Null without the KMS, and for HSMs of release 0.1.</summary>
    public ulong? KmsSequence { get; init; }

    /// <inheritdoc cref="BackupPosition.Proof"/>
    internal string? Proof { get; init; }

    /// <inheritdoc cref="BackupPosition.Signature"/>
    internal string? Signature { get; init; }

    /// <inheritdoc cref="BackupPosition.UnusableKeys"/>
    public ulong UnusableKeys { get; init; }

    public BackupPosition ToPosition() =>
        new(Epoch, Sequence, KmsSequence)
        {
            UnusableKeys = UnusableKeys,
            Proof = Proof,
            Signature = Signature,
        };

    public string Describe()
    {
        var kmsRecords = KmsRecords is { } kms ? $", and {kms} of the KMS" : "";
        var check = UnusableKeys == 0 ? "verified" : $"but the HSM can't decrypt {UnusableKeys} of its keys";
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{File}: {Records} records up to epoch {Epoch}, sequence {Sequence}{kmsRecords}, {Bytes / 1024} KiB, {check}"
        );
    }
}
