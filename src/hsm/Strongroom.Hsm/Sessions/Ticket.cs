namespace Strongroom.Hsm.Sessions;

/// <summary>
/// A login that a client can present again on a new connection. It is encrypted, so that only this cluster can read it. It is valid for one
/// instance.
/// </summary>
/// <param name="Sealed">At most 512 bytes, opaque.</param>
/// <param name="RenewWithin">When a client in use should get a new ticket, which contains the user's newest credentials. The ticket itself
/// does not expire.</param>
public sealed record Ticket(ReadOnlyMemory<byte> Sealed, TimeSpan RenewWithin);
