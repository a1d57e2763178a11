using System.Buffers.Binary;
using Strongroom.Store.Heads;

namespace Strongroom.HsmHost.RootsOfTrust.Tpm;

/// <summary>
/// Detects that the store and the state directory were rolled back together. An encrypted file contains the value of the TPM's counter and
/// the store's head at that time: value, epoch and sequence (8 bytes each, big-endian) and the head's hash. An old copy of the file has a
/// lower value than the TPM. The current file makes the anchor refuse an older store.
/// The file is written before the counter is incremented. So after a crash, the file can be ahead by one, but it is never behind.
/// </summary>
internal sealed class RollbackCounter(string directory, TpmSlot slot, RootKey root)
{
    public const string Prefix = "counter-";
    private const int HashOffset = 3 * sizeof(ulong);

    private string Item => FileNameOf(slot.Counter);

    private string FilePath => Path.Combine(directory, Item);

    /// <summary>Each counter has its own file, so that replacing root.json switches to the new counter in one step.</summary>
    public static string FileNameOf(TpmEntry counter) => $"{Prefix}{counter.Handle:x8}.sealed";

    /// <summary>Returns the store's head from the counter's file. Null if the file is missing or damaged.</summary>
    public (HeadPosition Position, HeadHash Hash)? ReadHead() => Read()?.Head;

    public void Write(ulong value, (HeadPosition Position, HeadHash Hash) head)
    {
        Span<byte> content = stackalloc byte[HashOffset + HeadHash.Length];
        BinaryPrimitives.WriteUInt64BigEndian(content, value);
        BinaryPrimitives.WriteUInt64BigEndian(content[8..], head.Position.Epoch);
        BinaryPrimitives.WriteUInt64BigEndian(content[16..], head.Position.Sequence);
        head.Hash.Write(content[HashOffset..]);
        StateFile.Write(FilePath, root.Seal(Item, content));
    }

    /// <exception cref="TpmException">The state directory was rolled back, or the TPM can't be used.</exception>
    public void Check() => slot.Use(tpm => RequireMatch(TpmCounter.Open(tpm, slot.Counter, root)));

    /// <summary>Makes all earlier copies of the state directory invalid. Each call writes the TPM's flash memory.</summary>
    /// <exception cref="TpmException">The state directory was rolled back, or the TPM can't be used.</exception>
    public void Advance((HeadPosition Position, HeadHash Hash) head) =>
        slot.Use(tpm =>
        {
            var counter = TpmCounter.Open(tpm, slot.Counter, root);
            var next = RequireMatch(counter) + 1;
            Write(next, head);
            counter.Increment();
            return next; // The result is unused.
        });

    /// <summary>Asks the TPM whether the disk is an older copy. This works whatever the values of the PCRs are.</summary>
    /// <returns>The reason and the TPM's value. Null if the disk is current, or if the TPM was cleared, replaced or does not answer.</returns>
    public (string Cause, ulong Value)? FindRollback()
    {
        try
        {
            return slot.Use<(string, ulong)?>(tpm =>
            {
                if (tpm.Find(slot.Counter) is null)
                {
                    return ("the disk names a counter that was removed from the TPM", 0);
                }

                var stored = Read()?.Value;
                var value = TpmCounter.Open(tpm, slot.Counter, root).Read();
                var onDisk = stored is null ? "no valid value" : $"{stored}";
                var isCurrent = stored is not null && stored >= value;
                return isCurrent ? null : ($"the TPM's counter is {value}, and the disk has {onDisk}", value);
            });
        }
        catch (TpmException)
        {
            return null;
        }
    }

    // Returns the counter's value on disk, and throws if the TPM's value differs. Completes an interrupted increment.
    private ulong RequireMatch(TpmCounter counter)
    {
        var (stored, _) = Read() ?? throw new TpmException($"{FilePath} is missing or was changed, so the TPM can't check for a rollback");
        var inTpm = counter.Read();
        if (stored == inTpm + 1)
        {
            counter.Increment(); // A crash came between writing the file and incrementing the counter.
        }
        else if (stored != inTpm)
        {
            throw new TpmException(
                stored < inTpm
                    ? $"this HSM's disk was rolled back, or a copy of the HSM has run: the TPM's counter is {inTpm}, and the disk has {stored}. Deleted keys and old passwords may be back"
                    : $"the TPM was rolled back: its counter is {inTpm}, and the disk has {stored}"
            );
        }

        return stored;
    }

    // Decrypts the counter's file. Returns null if it is missing or damaged.
    private (ulong Value, (HeadPosition Position, HeadHash Hash) Head)? Read()
    {
        var isPlausible = new FileInfo(FilePath) is { Exists: true, Length: < 1024 };
        using var item = isPlausible ? root.TryOpen(Item, File.ReadAllBytes(FilePath)) : null;
        if (item is not { Length: HashOffset + HeadHash.Length })
        {
            return null;
        }

        ulong NumberAt(int offset) => BinaryPrimitives.ReadUInt64BigEndian(item.Span[offset..]);
        return (NumberAt(0), (new HeadPosition(NumberAt(8), NumberAt(16)), HeadHash.Read(item.Span[HashOffset..])));
    }
}
