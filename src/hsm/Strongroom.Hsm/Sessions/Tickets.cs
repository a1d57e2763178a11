using System.Formats.Cbor;
using Strongroom.Hsm.Membership;
using Strongroom.Hsm.Time;
using Strongroom.Store.Sealing;

namespace Strongroom.Hsm.Sessions;

/// <summary>
/// Creates and reads tickets. A ticket is a login encrypted under the cluster key. With it, a program can continue without its PIN on
/// another HSM, or on this one after a restart. Content: <c>[1, instance, user id, role, generation, boot id, since boot (ms), wall (Unix
/// ms), password's age at issue (ms), the login's epoch]</c>.
/// A ticket is valid for one instance, which proves its key on every connection, and as long as the login is valid (<see cref="Logins"/>).
/// </summary>
internal sealed class Tickets(ClusterKeys keys, Clock clock, MembershipView membership) : IDisposable
{
    // Clients use this as the lifetime of the ticket, and request the next one after half of it.
    private static readonly TimeSpan RenewWithin = TimeSpan.FromMinutes(10);

    private const int Format = 1;
    private const int MaxLength = 512;
    private const string Path = "ticket";

    private readonly Sealer _sealer = new(keys, "ticket");

    public Ticket Issue(InstanceKey instance, Login login)
    {
        Moment now = clock.Now;
        byte[] content = Store.RecordCbor.Write(length: 11, Format, writer =>
        {
            writer.WriteByteString(instance.ToArray());
            writer.WriteUInt64(login.User.Value);
            writer.WriteTextString(login.Name);
            writer.WriteInt32((int)login.Role);
            writer.WriteUInt64(login.Generation);
            writer.WriteByteString(now.BootId.ToByteArray());
            writer.WriteInt64((long)now.SinceBoot.TotalMilliseconds);
            writer.WriteInt64(now.Wall.ToUnixTimeMilliseconds());
            writer.WriteInt64((long)now.Since(login.PasswordGiven).TotalMilliseconds);
            writer.WriteUInt64(login.Epoch);
        });
        return new Ticket(_sealer.Seal(Path, 0, content), RenewWithin);
    }

    /// <summary>Decrypts a ticket. Use <see cref="Logins"/> to check whether its login is still valid.</summary>
    public Outcome<Login> Accept(InstanceKey instance, ReadOnlySpan<byte> ticket)
    {
        if (ticket.Length > MaxLength)
        {
            return Refusals.TicketBroken;
        }

        try
        {
            OpenedRecord opened = _sealer.Open(Path, ticket.ToArray());
            return opened.Epoch >= membership.OldestTicketEpoch ? Read(instance, opened) : Refusals.TicketOfLostHsm;
        }
        catch (Exception broken) when (broken is FormatException or CborContentException or UnknownEpochException)
        {
            // Whatever is wrong with the ticket, the client must log in again.
            return Refusals.TicketBroken;
        }
    }

    public void Dispose() => _sealer.Dispose();

    private Outcome<Login> Read(InstanceKey instance, OpenedRecord ticket)
    {
        var reader = new CborReader(ticket.Content, CborConformanceMode.Canonical);
        reader.ReadStartArray();
        if (reader.ReadInt32() != Format || new InstanceKey(reader.ReadByteString()) != instance)
        {
            return Refusals.TicketBroken;
        }

        var user = new UserId(reader.ReadUInt64());
        string name = reader.ReadTextString();
        var role = (Role)reader.ReadInt32();
        ulong generation = reader.ReadUInt64();
        var issued = new Moment(
            new Guid(reader.ReadByteString()),
            TimeSpan.FromMilliseconds(reader.ReadInt64()),
            DateTimeOffset.FromUnixTimeMilliseconds(reader.ReadInt64())
        );
        TimeSpan passwordAge = TimeSpan.FromMilliseconds(reader.ReadInt64());

        Moment now = clock.Now;
        TimeSpan age = now.Since(issued);

        // If the hosts' wall clocks differ, the ticket's age can be negative. That must not make the login younger.
        TimeSpan sincePassword = passwordAge + (age > TimeSpan.Zero ? age : TimeSpan.Zero);
        var passwordGiven = new Moment(now.BootId, now.SinceBoot - sincePassword, now.Wall - sincePassword);
        bool hasEpoch = reader.PeekState() != CborReaderState.EndArray; // tickets of an earlier format have none
        ulong epoch = hasEpoch ? Math.Min(reader.ReadUInt64(), ticket.Epoch) : 0;
        return new Login(user, name, role, generation, passwordGiven) { Epoch = epoch };
    }
}
