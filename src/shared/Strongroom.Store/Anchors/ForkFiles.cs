using System.Text;
using Strongroom.Files;

namespace Strongroom.Store.Anchors;

/// <summary>
/// The files in which an HSM or a KMS server records a fork. They keep an HSM stopped after the witness has gone. They are not encrypted, so that
/// <c>strongroom status</c> can name the fork while the HSM is sealed. Each line is a <see cref="WitnessedHead"/>.
/// </summary>
public sealed class ForkFiles(string folder)
{
    /// <summary>While an HSM's directory has this file, the HSM waits at its start for a list of the newest backups. Its text is a warning, or empty.</summary>
    public const string BackupCheckName = "backup-check";

    private readonly string _missing = Path.Combine(folder, "missing-heads");
    private readonly string _abandoned = Path.Combine(folder, "abandoned-head");

    /// <summary>The heads that the store lacked when it was last checked.</summary>
    public WitnessedHead[] Missing => Read(_missing);

    /// <summary>The last head of this process's anchor that admins have given up; null if there is none.</summary>
    public HeadId? Abandoned => Read(_abandoned).FirstOrDefault()?.Head;

    /// <summary>Replaces <see cref="Missing"/>. This process's own head is saved only if it is a real commit.</summary>
    public void SaveMissing(IEnumerable<WitnessedHead> heads) => Write(_missing, heads.Where(seen => !seen.IsOwn || seen.Head.IsRealCommit));

    /// <summary>Records that the store has passed its checks, or that admins have accepted it.</summary>
    public void RecordOpened(SealedStore store)
    {
        if (store.Abandoned is { IsRealCommit: true } head)
        {
            Write(_abandoned, [new(WitnessedHead.Own, head)]);
        }

        File.Delete(_missing);
    }

    private static WitnessedHead[] Read(string file)
    {
        try
        {
            return File.Exists(file) ? WitnessedHead.Parse(File.ReadAllLines(file)) : [];
        }
        catch (FileNotFoundException)
        {
            return [];
        }
    }

    private static void Write(string file, IEnumerable<WitnessedHead> heads)
    {
        WitnessedHead[] wanted = [.. heads.DistinctBy(head => head.Witness)];
        try
        {
            if (!wanted.SequenceEqual(Read(file)))
            {
                var text = string.Concat(wanted.Select(head => $"{head}\n"));
                DurableFile.Replace(file, Encoding.UTF8.GetBytes(text), UnixFileMode.UserRead | UnixFileMode.UserWrite);
            }
        }
        catch (IOException failed) when (DiskRoom.IsMissing(failed))
        {
            // A full disk must not hide the fork behind another error. The witnesses report it again at the next start.
        }
    }
}
