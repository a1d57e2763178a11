using Strongroom.Store;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Membership;

/// <summary>
/// The newest record format that the cluster writes: <c>[1, format]</c> under <c>form</c>. It increases when every HSM can read the next
/// format, and never decreases.
/// </summary>
public sealed record FormRecord(int Form)
{
    public const string Path = "form";

    private const int Format = 1;

    /// <summary>The format of 0.11.0. New clusters begin with it, and older stores are raised to it when they are opened.</summary>
    public const int Baseline = 11;

    public static Change Put(int form) => Change.Put(Path, RecordCbor.Write(2, Format, writer => writer.WriteInt32(form)));

    /// <summary>The gate for later formats: raises the cluster's record format to the newest one that all members can read.</summary>
    public static Change[] RaiseIfAllCanRead(IEnumerable<Member> members, int written)
    {
        int readableByAll = members.Min(member => member.RecordForm);
        return readableByAll > written ? [Put(readableByAll)] : [];
    }

    /// <exception cref="StoreException">This program is too old for the cluster's records.</exception>
    /// <exception cref="FormatException">The record has an unknown format.</exception>
    public static FormRecord Read(ReadOnlyMemory<byte> content) => RecordCbor.Read(Path, content, length: 2, Format, reader =>
        {
            int form = reader.ReadInt32();
            if (form <= Member.NewestForm)
            {
                return new FormRecord(form);
            }

            throw new StoreException(
                $"this HSM's program is too old: it can read record formats up to {Member.NewestForm}, but the cluster writes format {form} since all HSMs were upgraded. Install the version of the other HSMs, and start this HSM again"
            );
        });
}
