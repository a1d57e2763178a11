using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Sessions;

namespace Strongroom.HsmHost.Protocol;

/// <summary>C_Login and the related functions.</summary>
internal static class LoginFunctions
{
    private static readonly Cause UnknownUserType = new(Rv.UserTypeInvalid, "there is no such user type");

    public static async ValueTask<Outcome<LoginReply>> LoginAsync(Exchange exchange, LoginRequest request, CancellationToken cancel)
    {
        if (request.UserType > (ulong)LoginType.UnattendedUser)
        {
            return UnknownUserType;
        }

        var ticket = await exchange.Module.Logins.LoginAsync(exchange.Caller, (LoginType)request.UserType, request.Pin, exchange.Head.Id, cancel);
        return ticket.IsOk ? new LoginReply(exchange.Peer.Hsm.Recovery.AddTo(ticket.Value.Sealed), (ulong)ticket.Value.RenewWithin.TotalSeconds) : ticket.Cause;
    }

    public static async ValueTask<Outcome<LoginForUseReply>> ConfirmUseAsync(Exchange exchange, LoginForUseRequest request, CancellationToken cancel) =>
        (
            await exchange.Module.Logins.ConfirmUseAsync(
                exchange.Caller,
                new SessionId(request.Session),
                request.Use == 0 ? null : (Hsm.Mechanisms.Use)request.Use,
                new ObjectHandle(request.Key),
                request.Pin,
                exchange.Head.Id,
                cancel
            )
        ).With(new LoginForUseReply());

    public static Outcome<LogoutReply> Logout(Exchange exchange, LogoutRequest request) =>
        exchange.Module.Logins.Logout(exchange.Caller).With(new LogoutReply());

    public static Outcome<RenewTicketReply> RenewTicket(Exchange exchange, RenewTicketRequest request)
    {
        var ticket = exchange.Module.Logins.RenewTicket(exchange.Caller);
        return ticket.IsOk
            ? new RenewTicketReply(exchange.Peer.Hsm.Recovery.AddTo(ticket.Value.Sealed), (ulong)ticket.Value.RenewWithin.TotalSeconds)
            : ticket.Cause;
    }

    public static async ValueTask<Outcome<SetPinReply>> SetPinAsync(Exchange exchange, SetPinRequest request, CancellationToken cancel) =>
        (
            await exchange.Module.Logins.SetPinAsync(
                exchange.Caller,
                new SessionId(request.Session),
                request.OldPin,
                request.NewPin,
                cancel,
                exchange.RepeatableId
            )
        ).With(new SetPinReply());

    public static async ValueTask<Outcome<InitPinReply>> InitPinAsync(Exchange exchange, InitPinRequest request, CancellationToken cancel) =>
        (await exchange.Module.Users.InitPinAsync(exchange.Caller, new SessionId(request.Session), request.Pin, cancel)).With(new InitPinReply());

    public static async ValueTask<Outcome<InitTokenReply>> InitTokenAsync(Exchange exchange, InitTokenRequest request, CancellationToken cancel) =>
        (await exchange.Module.Development.InitTokenAsync(exchange.Caller, request.Pin, request.Label, cancel)).With(new InitTokenReply());

    public static async ValueTask<Outcome<ResetClusterReply>> ResetClusterAsync(Exchange exchange, ResetClusterRequest request, CancellationToken cancel) =>
        (await exchange.Module.Development.ResetAsync(exchange.Caller, request.Pin, cancel)).With(new ResetClusterReply());
}
