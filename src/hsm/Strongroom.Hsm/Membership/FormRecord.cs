using Strongroom.Store;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Membership;

/// <summary>
/// The newest record format that the cluster writes: <c>[1, format]</c> under <c>form</c>. It increases when every HSM can read the next
/// format, and never decreases.
/// </summary>
internal sealed record FormRecord(int Form)
{
    public const string Path = "form";

    private const int Format = 1;

    /// <summary>A cluster writes this format only when it first needs it. Until then, all its HSMs can go back to the release before.</summary>
    public const int OnDemand = 11;

    /// <summary>Raises the cluster's record format to the newest one that all members can read.</summary>
    public static Change[] RaiseIfAllCanRead(IEnumerable<Member> members, int written)
    {
        int readableByAll = members.Min(member => member.RecordForm);
        // Stop one short of the format OnDemand. A cluster moves to that format only when it needs it.
        int form = readableByAll == OnDemand ? OnDemand - 1 : readableByAll;
        return form > written ? [Change.Put(Path, new FormRecord(form).Write())] : [];
    }

    /// <summary>Returns the changes, if any, that move the cluster to the format <see cref="OnDemand"/>.</summary>
    /// <returns>Null if a member can't read that format.</returns>
    public static Change[]? RequireOnDemandForm(MembershipView membership, ISealedView view)
    {
        view.Version(Path); // makes the change depend on this record
        view.DependOnAll(MemberRecord.Prefix);
        if (membership.WrittenForm >= OnDemand)
        {
            return [];
        }

        return membership.CanAllRead(OnDemand) ? [Change.Put(Path, new FormRecord(OnDemand).Write())] : null;
    }

    public byte[] Write() => RecordCbor.Write(2, Format, writer => writer.WriteInt32(Form));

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
