using Strongroom.Hsm.Requests;

namespace Strongroom.Hsm.Sessions;

/// <summary>The result of attaching an instance on a new connection.</summary>
/// <param name="Caller">The state of the instance, which all its connections share. Release it with
/// <see cref="LoginRequests.Detach"/>.</param>
/// <param name="LoggedIn">Whether the instance is logged in now.</param>
/// <param name="TicketCause">Why the ticket is no longer valid; null if it is valid or there was none.</param>
public sealed record Attachment(CallingInstance Caller, bool LoggedIn, Cause? TicketCause);
