using System.Globalization;
using Strongroom.Hsm.Identifiers;

namespace Strongroom.HsmHost.Protocol;

/// <summary>Functions for the token, its mechanisms and sessions.</summary>
internal static class SessionFunctions
{
    public static Outcome<GetTokenInfoReply> GetTokenInfo(Exchange exchange, GetTokenInfoRequest request)
    {
        var token = exchange.Module.Sessions.GetTokenInfo(exchange.Caller);
        return new GetTokenInfoReply(
            token.Label,
            token.Model,
            token.Serial,
            token.Flags,
            (ulong)token.MaxSessions,
            (ulong)token.Sessions,
            (ulong)token.ReadWriteSessions,
            (ulong)token.MinPin,
            (ulong)token.MaxPin,
            (ulong)token.FirmwareVersion.Major,
            (ulong)token.FirmwareVersion.Minor,
            token.Now.UtcDateTime.ToString("yyyyMMddHHmmss'00'", CultureInfo.InvariantCulture)
        );
    }

    public static Outcome<GetMechanismsReply> GetMechanisms(Exchange exchange, GetMechanismsRequest request)
    {
        exchange.RequireAttached();
        return new GetMechanismsReply([
            .. exchange
                .Module.Crypto.GetMechanisms()
                .Select(m => new WireMechanismInfo(m.Number, m.MinKeySize, m.MaxKeySize, m.Flags, (ulong)m.Shape, m.Multipart)),
        ]);
    }

    public static Outcome<OpenSessionReply> Open(Exchange exchange, OpenSessionRequest request) =>
        exchange.Module.Sessions.Open(exchange.Caller, new SessionId(request.Session)).With(new OpenSessionReply());

    public static Outcome<CloseSessionReply> Close(Exchange exchange, CloseSessionRequest request) =>
        exchange.Module.Sessions.Close(exchange.Caller, new SessionId(request.Session)).With(new CloseSessionReply());

    public static Outcome<CloseAllSessionsReply> CloseAll(Exchange exchange, CloseAllSessionsRequest request) =>
        exchange.Module.Sessions.CloseAll(exchange.Caller).With(new CloseAllSessionsReply());

    public static Outcome<GetSessionInfoReply> GetInfo(Exchange exchange, GetSessionInfoRequest request) =>
        exchange.Module.Sessions.GetState(exchange.Caller, new SessionId(request.Session)).Map(state => new GetSessionInfoReply((ulong)state));
}
