using Strongroom.Hsm.Authentication;
using Strongroom.Hsm.Sessions;
using Role = Strongroom.Hsm.Identifiers.Role;

namespace Strongroom.HsmHost.Protocol;

/// <summary>Functions for logins that need a signature in addition to the password.</summary>
internal static class MultiFactor
{
    public static Outcome<BeginMfaLoginReply> BeginLogin(Exchange exchange, BeginMfaLoginRequest request)
    {
        if (request.UserType > (ulong)LoginType.User)
        {
            return LoginFunctions.UnknownUserType;
        }

        var challenge = exchange.Module.Logins.BeginMfaLogin(exchange.Caller, (LoginType)request.UserType, request.Name);
        return challenge.IsOk ? new BeginMfaLoginReply(challenge.Value) : challenge.Cause;
    }

    public static async ValueTask<Outcome<LoginWithMfaReply>> LoginAsync(Exchange exchange, LoginWithMfaRequest request, CancellationToken cancel)
    {
        if (request.UserType > (ulong)LoginType.User)
        {
            return LoginFunctions.UnknownUserType;
        }

        var type = (LoginType)request.UserType;
        var ticket = await exchange.Module.Logins.LoginWithMfaAsync(exchange.Caller, type, request.Pin, request.Challenge, request.Signature, cancel);
        return ticket.IsOk
            ? new LoginWithMfaReply(exchange.Peer.Hsm.Recovery.AddTo(ticket.Value.Sealed), (ulong)ticket.Value.RenewWithin.TotalSeconds)
            : ticket.Cause;
    }

    public static Outcome<BeginMfaRegistrationReply> BeginRegistration(Exchange exchange, BeginMfaRegistrationRequest request)
    {
        var challenge = exchange.Module.Users.BeginMfaRegistration(exchange.Caller, request.Name, (Role)Math.Min(request.Role, int.MaxValue));
        return challenge.IsOk ? new BeginMfaRegistrationReply(challenge.Value) : challenge.Cause;
    }

    public static ValueTask<Outcome> ChangeAsync(Exchange exchange, ChangeMfaRequest request, CancellationToken cancel)
    {
        // The key is still needed after the request's frame is cleared.
        var keyCopy = request.Key is { } key ? key.ToArray() : (ReadOnlyMemory<byte>?)null;
        var change = new MfaChange(keyCopy, request.Challenge ?? default, request.Signature ?? default, request.ChangeQuorum, request.Password);
        return exchange.Module.Users.ChangeMfaAsync(exchange.Caller, request.Name, (Role)Math.Min(request.Role, int.MaxValue), change, cancel);
    }
}
