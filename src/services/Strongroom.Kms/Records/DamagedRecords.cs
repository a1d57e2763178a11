using System.Security.Cryptography;
using System.Text;
using Strongroom.Files;
using Strongroom.Kms.Maintenance;
using Strongroom.Store.Anchors;
using Strongroom.Store.Sealing;

namespace Strongroom.Kms.Records;

/// <summary>
/// Damaged records of a KMS. A KMS that finds damaged records does not serve until the cluster's admins approve that it continues without them. The names
/// and the approval are in files of the server, so that a repair continues after a crash.
/// </summary>
public sealed class DamagedRecords(string folder)
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private const int MaxNamesBytes = OperationTexts.MaxLength - 200;

    private readonly string _foundFile = Path.Combine(folder, "records", "damaged");
    private readonly string _approvalFile = Path.Combine(folder, "records", "damaged.approval");

    /// <summary>The damaged records that the KMS has found, in the format of <see cref="Acceptance.Damaged"/>; null if there are none.</summary>
    public string? Found => ReadIfPresent(_foundFile);

    /// <summary>Returns the statement that admins approve, in one line.</summary>
    /// <param name="what">The beginning of the statement.</param>
    /// <param name="records">The paths and hashes of the records, one record per line.</param>
    public static string StatementOf(string what, string records)
    {
        string[] paths = [.. Acceptance.OfDamage(records).DamagedPaths];
        var names = string.Join(", ", paths);
        var fits = Encoding.UTF8.GetByteCount(names) <= MaxNamesBytes;
        var namesOrCount = fits ? names : $"{paths.Length} records";
        return $"{what} {namesOrCount}, SHA-256 {Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(records)))}";
    }

    /// <summary>Returns the statement that admins approve so that the KMS continues without these records.</summary>
    public static string StatementOf(string damaged) => StatementOf("go on without the damaged KMS records", damaged);

    /// <summary>Returns the paths of the damaged deployment records, without their prefix in the store.</summary>
    public static IEnumerable<string> OfDeployment(string damaged) =>
        from path in Acceptance.OfDamage(damaged).DamagedPaths
        where path.StartsWith(DeploymentHead.Prefix, StringComparison.Ordinal)
        select path[DeploymentHead.Prefix.Length..];

    /// <summary>Stores the admins' approval. The KMS reads it the next time that it tries to start.</summary>
    public void Approve(ReadOnlySpan<byte> approval) => DurableFile.Replace(_approvalFile, approval.ToArray(), OwnerOnly);

    /// <summary>Stores the names of the damaged records for the operator.</summary>
    internal void SaveFound(string damaged) => DurableFile.Replace(_foundFile, Encoding.UTF8.GetBytes(damaged), OwnerOnly);

    /// <summary>Returns the damage that admins have approved; null if there is none.</summary>
    internal Acceptance? ReadAccepted(ClusterKeys keys)
    {
        if (!File.Exists(_approvalFile) || Found is not { } damaged)
        {
            return null;
        }

        var isApproved = RepairApproval.IsValid(keys, StatementOf(damaged), File.ReadAllBytes(_approvalFile));
        return isApproved ? Acceptance.OfDamage(damaged) : null;
    }

    /// <summary>Lists records as set aside before they are removed from the store.</summary>
    internal void BeginRepair(IReadOnlyList<string> paths) => new SetAsideRecords(folder, records: null).Add(paths);

    /// <summary>Ends a repair: the damaged records were removed from the store, or no record is damaged.</summary>
    internal void EndRepair(IReadOnlyList<string> removed)
    {
        new SetAsideRecords(folder, records: null).Add(removed);
        File.Delete(_approvalFile);
        File.Delete(_foundFile);
    }

    internal static string? ReadIfPresent(string file)
    {
        try
        {
            return File.Exists(file) ? File.ReadAllText(file) : null;
        }
        catch (FileNotFoundException)
        {
            return null; // A repair has just deleted it.
        }
    }
}
