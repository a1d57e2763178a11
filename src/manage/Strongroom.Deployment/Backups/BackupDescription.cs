namespace Strongroom.Deployment.Backups;

/// <summary>Describes a backup that was made.</summary>
/// <param name="Cluster">The cluster's id.</param>
/// <param name="File">The path of the backup's file.</param>
/// <param name="Bytes">The size of the file.</param>
/// <param name="Records">The number of records from the cluster's store.</param>
/// <param name="Epoch">The epoch of the newest commit in the backup.</param>
/// <param name="Sequence">The sequence number of the newest commit in the backup.</param>
/// <param name="KmsRecords">The number of records of the KMS whose keys the cluster makes. Null if there is no such KMS, or if its records were left
/// out.</param>
public sealed record BackupDescription(string Cluster, string File, ulong Bytes, ulong Records, ulong Epoch, ulong Sequence, ulong? KmsRecords = null);
