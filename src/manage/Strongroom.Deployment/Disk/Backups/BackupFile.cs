using System.Globalization;
using System.Text;

namespace Strongroom.Deployment.Disk.Backups;

/// <summary>
/// The content of a backup's first line: <c>strongroom-backup FORM CLUSTER HSM MODE ROOT-OF-TRUST TIME</c>. Only the HSM verifies it. Here it is read without
/// verification, for example to find the backup's cluster.
/// </summary>
/// <param name="Mode">FIPS or NON_FIPS.</param>
/// <param name="RootOfTrust">The root of trust that opens the backup: file or passphrase.</param>
public sealed record BackupFile(string Cluster, string Hsm, string Mode, string RootOfTrust)
{
    /// <summary>Marks the name of a backup that has one side of a fork. It says nothing about how well the cluster is backed up.</summary>
    internal const string ForkInfix = "-fork-";

    private const string WithoutKms = "2";
    private const string WithKms = "3";
    private const int MaxLineLength = 256;

    /// <summary>Whether the backup contains the KMS whose keys the cluster makes.</summary>
    public bool HasKms { get; init; }

    /// <summary>Whether the cluster has, or had, a KMS that the backup does not contain.</summary>
    public bool LacksKms { get; init; }

    /// <summary>When the backup was made, to the second, by the clock of its HSM. Null if the line has no valid time.</summary>
    public DateTimeOffset? Made { get; init; }

    /// <returns>Null if the file has a backup's name but is not a backup.</returns>
    internal static BackupFile? ReadOrNull(string path)
    {
        try
        {
            return Read(path);
        }
        catch (RefusalException)
        {
            return null;
        }
    }

    /// <exception cref="RefusalException">The file can't be read, or is not a backup.</exception>
    public static BackupFile Read(string path)
    {
        ReadOnlySpan<byte> start;
        try
        {
            start = ReadStart(path, MaxLineLength);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new RefusalException($"{path} can't be read: {error.Message}", inner: error);
        }

        var end = start.IndexOf((byte)'\n');
        var words = end < 0 ? [] : Encoding.ASCII.GetString(start[..end]).Split(' ');
        if (words is not ["strongroom-backup", var form, var cluster, var hsm, var mode, var root, var time] || form is not ("1" or WithoutKms or WithKms))
        {
            throw new RefusalException($"{path} is not a backup that this version can read.");
        }

        return new BackupFile(Deployment.ClusterId.Parse(cluster).Value, Deployment.HsmId.Parse(hsm).Value, mode, root)
        {
            HasKms = form == WithKms,
            LacksKms = form == WithoutKms,
            Made = DateTimeOffset.TryParse(time, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var made) ? made : null,
        };
    }

    internal static ReadOnlySpan<byte> ReadStart(string path, int maxBytes)
    {
        var buffer = new byte[maxBytes];
        using var file = File.OpenRead(path);
        return buffer.AsSpan(0, file.ReadAtLeast(buffer, maxBytes, throwOnEndOfStream: false));
    }

    /// <summary>Creates or empties the file for a download. Only its owner can read it.</summary>
    internal static Stream Create(string path) => PrivateFile.Create(path);

    internal static Stream OpenContent(string path) => File.OpenRead(path);

    internal static long SizeOf(string path) => new FileInfo(path).Length;

    /// <summary>Deletes a temporary copy of a backup. The deletion is not durable.</summary>
    internal static void Delete(string path) => File.Delete(path);
}
