using System.Security.Cryptography;
using Strongroom.Files;
using Strongroom.Store.Anchors;
using Strongroom.Store.Sealing;

namespace Strongroom.Kms.Records;

/// <summary>
/// Records of a KMS that are older than its anchor, or that have no usable anchor. The KMS does not serve them until the cluster's admins
/// approve that. The description and the approval are in files of the server, so that an acceptance continues after a crash.
/// </summary>
public sealed class OlderRecords(string folder)
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly string _foundFile = Path.Combine(folder, "records", "older");
    private readonly string _approvalFile = Path.Combine(folder, "records", "older.approval");
    private readonly string _wentBackFile = Path.Combine(folder, "went-back");
    private readonly string _undecidedFile = Path.Combine(folder, "undecided");

    /// <summary>
    /// Whether admins have chosen a side of a fork in the cluster's store, but not yet in these records. A server with newer records would then stop the
    /// KMS as soon as it starts.
    /// </summary>
    public bool IsUndecided => File.Exists(_undecidedFile);

    /// <summary>Whether the records may be an older copy although their anchor agrees with them.</summary>
    public bool WentBack => File.Exists(_wentBackFile);

    /// <summary>The decision that the KMS needs; null if it has not asked for one.</summary>
    public Acceptance? Found
    {
        get
        {
            try
            {
                return Acceptance.Parse(File.ReadAllBytes(_foundFile));
            }
            catch (Exception none) when (none is FileNotFoundException or DirectoryNotFoundException or FormatException)
            {
                return null;
            }
        }
    }

    /// <summary>Returns the statement that admins approve. Its hash limits it to this one rollback.</summary>
    public static string StatementOf(Acceptance asked) =>
        $"accept the older KMS records at sequence {asked.Head.Sequence}, SHA-256 {Convert.ToHexStringLower(SHA256.HashData(asked.Encode()))}";

    /// <summary>Explains why the KMS does not serve these records.</summary>
    public static string Describe(Acceptance asked)
    {
        if (asked.IsOfBackup)
        {
            return "the anchor is missing or can't be decrypted, so its records may be an older copy";
        }

        if ((asked.Anchor, asked.AnchorHash) == (asked.Head, asked.HeadHash))
        {
            return "admins have accepted an older store of the cluster, but not yet the KMS's records";
        }

        if (asked.Head.Epoch < asked.Anchor.Epoch)
        {
            return $"its records are an older copy, or a withdrawn server has written them: their metadata key {asked.Head.Epoch} was replaced";
        }

        return $"its records are older than it remembers, or another copy: they are at sequence {asked.Head.Sequence}, and it has seen sequence {asked.Anchor.Sequence}";
    }

    /// <summary>Stores the admins' approval. The KMS reads it the next time that it tries to start.</summary>
    public void Approve(ReadOnlySpan<byte> approval) => DurableFile.Replace(_approvalFile, approval, OwnerOnly);

    /// <summary>Deletes the report of older records. The next start writes it again if it still applies.</summary>
    public void Forget()
    {
        if (File.Exists(_foundFile))
        {
            File.Delete(_foundFile);
        }
    }

    /// <summary>
    /// Records that the cluster goes back to an older state. The KMS's records and their anchor may have gone back with it, as in a restore.
    /// So the KMS restarts the waiting periods of scheduled deletions when it next opens its records.
    /// </summary>
    public void NoteGoingBack() => DurableFile.Replace(_wentBackFile, [], OwnerOnly);

    /// <summary>Undoes <see cref="NoteGoingBack"/> if the HSM has refused the admins' approval.</summary>
    public void UndoGoingBack() => File.Delete(_wentBackFile);

    /// <summary>Makes the KMS wait until admins accept its records, even if it knows of no newer ones.</summary>
    public void RequireDecision() => DurableFile.Replace(_undecidedFile, [], OwnerOnly);

    /// <summary>Undoes <see cref="RequireDecision"/>.</summary>
    public void MarkDecided() => File.Delete(_undecidedFile);

    internal void SaveFound(Acceptance asked) => DurableFile.Replace(_foundFile, asked.Encode(), OwnerOnly);

    /// <summary>Returns the decision that admins have approved; null if there is none.</summary>
    internal Acceptance? ReadAccepted(ClusterKeys keys)
    {
        var asked = File.Exists(_approvalFile) ? Found : null;
        var isApproved = asked is not null && RepairApproval.IsValid(keys, StatementOf(asked), File.ReadAllBytes(_approvalFile));
        return isApproved ? asked : null;
    }

    /// <summary>Ends an acceptance: it was carried out, or the records need none.</summary>
    internal void EndAcceptance()
    {
        File.Delete(_wentBackFile);
        File.Delete(_approvalFile);
        File.Delete(_foundFile);
    }
}
