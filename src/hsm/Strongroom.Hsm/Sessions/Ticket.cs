namespace Strongroom.Hsm.Sessions;

/// <summary>A login that one instance can present on a new connection. Only this cluster can decrypt it.</summary>
/// <param name="Sealed">At most 512 bytes, opaque.</param>
/// <param name="RenewWithin">When a client in use should get a new ticket, which contains the user's newest credentials. The ticket itself
/// does not expire.</param>
public sealed record Ticket(ReadOnlyMemory<byte> Sealed, TimeSpan RenewWithin);
