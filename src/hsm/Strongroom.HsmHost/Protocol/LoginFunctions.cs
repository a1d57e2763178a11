using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Sessions;

namespace Strongroom.HsmHost.Protocol;

/// <summary>C_Login and the related functions.</summary>
internal static class LoginFunctions
{
    public static readonly Cause UnknownUserType = new(Rv.UserTypeInvalid, "there is no such user type");

    public static async ValueTask<Outcome<LoginReply>> LoginAsync(Exchange exchange, LoginRequest request, CancellationToken cancel)
    {
        if (request.UserType > (ulong)LoginType.UnattendedUser)
        {
            return UnknownUserType;
        }

        var ticket = await exchange.Module.Logins.LoginAsync(exchange.Caller, (LoginType)request.UserType, request.Pin, exchange.Head.Id, cancel);
        return ticket.IsOk ? new LoginReply(exchange.Peer.Hsm.Recovery.AddTo(ticket.Value.Sealed), (ulong)ticket.Value.RenewWithin.TotalSeconds) : ticket.Cause;
    }

    public static ValueTask<Outcome> ConfirmUseAsync(Exchange exchange, LoginForUseRequest request, CancellationToken cancel)
    {
        Hsm.Mechanisms.Use? use = request.Use == 0 ? null : (Hsm.Mechanisms.Use)request.Use;
        var session = new SessionId(request.Session);
        return exchange.Module.Logins.ConfirmUseAsync(exchange.Caller, session, use, new ObjectHandle(request.Key), request.Pin, exchange.Head.Id, cancel);
    }

    public static Outcome<LogoutReply> Logout(Exchange exchange, LogoutRequest request) =>
        exchange.Module.Logins.Logout(exchange.Caller).With(new LogoutReply());

    public static Outcome<RenewTicketReply> RenewTicket(Exchange exchange, RenewTicketRequest request)
    {
        var ticket = exchange.Module.Logins.RenewTicket(exchange.Caller);
        return ticket.IsOk
            ? new RenewTicketReply(exchange.Peer.Hsm.Recovery.AddTo(ticket.Value.Sealed), (ulong)ticket.Value.RenewWithin.TotalSeconds)
            : ticket.Cause;
    }

    public static ValueTask<Outcome> SetPinAsync(Exchange exchange, SetPinRequest request, CancellationToken cancel) =>
        exchange.Module.Logins.SetPinAsync(exchange.Caller, new SessionId(request.Session), request.OldPin, request.NewPin, cancel, exchange.Head.Id);

    public static ValueTask<Outcome> InitPinAsync(Exchange exchange, InitPinRequest request, CancellationToken cancel) =>
        exchange.Module.Users.InitPinAsync(exchange.Caller, new SessionId(request.Session), request.Pin, cancel);

    public static ValueTask<Outcome> InitTokenAsync(Exchange exchange, InitTokenRequest request, CancellationToken cancel) =>
        exchange.Module.Development.InitTokenAsync(exchange.Caller, request.Pin, request.Label, cancel);

    public static ValueTask<Outcome> ResetClusterAsync(Exchange exchange, ResetClusterRequest request, CancellationToken cancel) =>
        exchange.Module.Development.ResetAsync(exchange.Caller, request.Pin, cancel);
}
