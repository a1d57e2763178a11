using static Strongroom.HsmHost.Tampering.FileChange;
using static Strongroom.HsmHost.Tampering.Verdict;

namespace Strongroom.HsmHost.Tampering;

// Every file of an HSM, and how the HSM must react to each change that is made while it is stopped or while it runs.
public sealed partial class EveryFileTests
{
    private const string OpenSegment = "audit/the open segment";
    private const string ClosedSegment = "audit/a closed segment";
    private const string NextSegment = "audit/the next segment";

    private static readonly FileChange[] AllChanges = [Removed, Cut, OneBit, Exchanged, Overwritten];

    // For files that never change after the cluster's creation. Yesterday's copy is the same, so exchanging them changes nothing.
    private static readonly FileChange[] OfWhatIsFixed = [Removed, Cut, OneBit];
    private static readonly FileChange[] OfWhatIsMadeAgain = [Removed, Cut, OneBit];
    private static readonly FileChange[] OfWhatIsEmpty = [Removed];

    private static readonly Verdict ReadAtTheStart = Unused("it is read only at the start");

    private static readonly FileRow[] Table =
    [
        new(
            "store.db",
            AllChanges,
            change =>
                change == Removed ? Refuses("store.db: there is no such file") : Refuses("store.db|records|rolled back") with { OrUnused = change == OneBit },
            _ => Refuses("store.db")
        ),
        new(
            "store.db-wal",
            AllChanges,
            change => change is Exchanged or Overwritten ? Refuses("store.db|records|rolled back") : Refuses("rolled back"),
            change => Refuses(change == Cut ? "store.db" : "store.db-wal")
        ),
        new(
            "store.db-shm",
            AllChanges,
            _ => Unused("the first process that opens the database rebuilds it from the WAL"),
            change => Refuses(change == Overwritten ? "store.db" : "store.db-shm") with { MayDie = change is Cut or Overwritten }
        ),
        new(
            "store.db-lock",
            AllChanges,
            _ => Unused("only processes that have the database open use its content, and there are none"),
            change =>
                change switch
                {
                    Cut => Unused("without a complete entry there is nothing to compare with until the next commit writes one"),
                    Removed or Exchanged => Refuses("store.db-lock"),
                    _ => Refuses("store.db"),
                }
        ),
        new(
            "anchor",
            AllChanges,
            change =>
                change is Exchanged or Overwritten
                    ? Unused("a crash between the commit and the write of the anchor also leaves a store that is newer than the anchor")
                    : Refuses("anchor"),
            change =>
                change is Removed or Exchanged ? Refuses("anchor") : Unused("the HSM has it in memory, and the next two commits overwrite both of its slots")
        ),
        new("root.key", OfWhatIsFixed, change => Refuses(change == OneBit ? "root of trust" : "root.key"), _ => ReadAtTheStart),
        new("hsm.json", OfWhatIsFixed, _ => Refuses("hsm.json"), _ => ReadAtTheStart),
        .. from name in (string[])
            [
                "identity-key.sealed",
                "cluster.sealed",
                "cluster-tls-key.sealed",
                "cluster-key.sealed",
                "cluster.crt",
                "customerCA.crt",
                "cluster.csr",
                "hsm.crt",
                "identity.csr",
                "owner-hardware.crt",
                "manufacturer-hardware.crt",
            ]
        select new FileRow(name, OfWhatIsFixed, _ => Refuses(name), _ => ReadAtTheStart),
        new(
            "members.sealed",
            OfWhatIsMadeAgain,
            change => change == Removed ? Unused("it is made again at the start") : Refuses("members.sealed"),
            _ => ReadAtTheStart
        ),
        new("last-members.sealed", OfWhatIsMadeAgain, _ => Unused("it is made again at the start"), _ => Unused("only an acceptance of the store uses it")),
        new("members.json", OfWhatIsMadeAgain, _ => Unused("it is made again at the start"), _ => Unused("the HSM does not read it")),
        new("wrapping-key.sealed", OfWhatIsMadeAgain, _ => Unused("no other HSM sends keys"), _ => Unused("no other HSM sends keys")),
        new("time.json", OfWhatIsMadeAgain, _ => Unused("it only delays the end of token epochs"), _ => Unused("the HSM has it in memory and writes it again")),
        new("lock", OfWhatIsEmpty, _ => Unused("it is locked, never read"), _ => Unused("it is locked, never read")),
        new("control.sock", OfWhatIsEmpty, _ => Unused("it is made at each start"), _ => Unused("applications do not connect through it")),
        new("audit/lock", OfWhatIsEmpty, _ => Unused("it is locked, never read"), _ => Unused("it is locked, never read")),
        new(
            "audit/hsm.crt",
            OfWhatIsFixed,
            _ => Unused("it is written from the two hardware certificates at each start"),
            _ => Unused("the HSM does not read it")
        ),
        new(ClosedSegment, OfWhatIsFixed, _ => Verified, _ => Verified),
        new(OpenSegment, OfWhatIsFixed, _ => Verified, change => change == OneBit ? Verified : Refuses("segment-")),
        new(NextSegment, OfWhatIsEmpty, _ => Unused("nothing is in it"), _ => Unused("nothing is in it")),
    ];

    /// <param name="Name">The file's name, in the state directory or beside the store.</param>
    /// <param name="Changes">The changes that are tested.</param>
    /// <param name="Stopped">The result at the next start, if the HSM was stopped during the change.</param>
    /// <param name="Running">The result if the HSM runs during the change. If it goes on, so does the next start, unless the file is read only at the start:
    /// then the result is that of Stopped.</param>
    private sealed record FileRow(string Name, FileChange[] Changes, Func<FileChange, Verdict> Stopped, Func<FileChange, Verdict> Running);
}
