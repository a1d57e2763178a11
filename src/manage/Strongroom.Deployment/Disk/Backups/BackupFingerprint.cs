using System.Security.Cryptography;

namespace Strongroom.Deployment.Disk.Backups;

/// <summary>Identifies a backup, whatever its file is called.</summary>
public static class BackupFingerprint
{
    // The start of a backup contains its cluster, its time and its random key.
    private const int IdentifyingBytes = 4096;

    public static string Of(string backup) => Convert.ToHexStringLower(SHA256.HashData(BackupFile.ReadStart(backup, IdentifyingBytes)));
}
