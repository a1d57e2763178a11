using Strongroom.Hsm.Authentication;
using Strongroom.Hsm.Sessions;
using Role = Strongroom.Hsm.Identifiers.Role;

namespace Strongroom.HsmHost.Protocol;

/// <summary>Functions for logins that need a signature in addition to the password.</summary>
internal static class MultiFactor
{
    private static readonly Cause UnknownUserType = new(Rv.UserTypeInvalid, "there is no such user type");

    public static Outcome<BeginMfaLoginReply> BeginLogin(Exchange exchange, BeginMfaLoginRequest request)
    {
        if (request.UserType > (ulong)LoginType.User)
        {
            return UnknownUserType;
        }

        var challenge = exchange.Module.Logins.BeginMfaLogin(exchange.Caller, (LoginType)request.UserType, request.Name);
        return challenge.IsOk ? new BeginMfaLoginReply(challenge.Value) : challenge.Cause;
    }

    public static async ValueTask<Outcome<LoginWithMfaReply>> LoginAsync(Exchange exchange, LoginWithMfaRequest request, CancellationToken cancel)
    {
        if (request.UserType > (ulong)LoginType.User)
        {
            return UnknownUserType;
        }

        var ticket = await exchange.Module.Logins.LoginWithMfaAsync(
            exchange.Caller,
            (LoginType)request.UserType,
            request.Pin,
            request.Challenge,
            request.Signature,
            cancel
        );
        return ticket.IsOk ? new LoginWithMfaReply(ticket.Value.Sealed, (ulong)ticket.Value.RenewWithin.TotalSeconds) : ticket.Cause;
    }

    public static Outcome<BeginMfaRegistrationReply> BeginRegistration(Exchange exchange, BeginMfaRegistrationRequest request)
    {
        var challenge = exchange.Module.Users.BeginMfaRegistration(exchange.Caller, request.Name, (Role)Math.Min(request.Role, int.MaxValue));
        return challenge.IsOk ? new BeginMfaRegistrationReply(challenge.Value) : challenge.Cause;
    }

    // The key is copied, because it is still needed after the request's frame is cleared.
    public static async ValueTask<Outcome<ChangeMfaReply>> ChangeAsync(Exchange exchange, ChangeMfaRequest request, CancellationToken cancel) =>
        (
            await exchange.Module.Users.ChangeMfaAsync(
                exchange.Caller,
                request.Name,
                (Role)Math.Min(request.Role, int.MaxValue),
                new MfaChange(
                    request.Key is { } key ? key.ToArray() : (ReadOnlyMemory<byte>?)null,
                    request.Challenge ?? default,
                    request.Signature ?? default,
                    request.ChangeQuorum,
                    request.Password
                ),
                cancel
            )
        ).With(new ChangeMfaReply());
}
