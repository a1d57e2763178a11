using Microsoft.AspNetCore.Http;
using Strongroom.Aws.Identities;
using Strongroom.Aws.SigV4;
using Strongroom.Aws.Sts;

namespace Strongroom.Aws.Serving;

/// <summary>Finds out who sent a request, and reads its body.</summary>
internal sealed class Authentication(IdentityStore identities, AccessKeyUses uses, TimeProvider time)
{
    /// <summary>A request with a valid signature.</summary>
    /// <param name="AccessKeyId">The access key that signed the request, or that began the session.</param>
    /// <param name="Identities">The identities at the time when the signature was checked.</param>
    public sealed record Authenticated(Caller Caller, string AccessKeyId, bool IsSession, string Region, byte[] Body, KnownIdentities Identities);

    /// <summary>Null except in development mode.</summary>
    public UnknownCallers? UnknownCallers { get; init; }

    public SessionTokens Sessions { get; } = new(identities);

    /// <summary>Checks the access key and scope first, so that no stranger can make the server read a body.</summary>
    /// <exception cref="SignatureException">The request is not signed, or its signature is not valid.</exception>
    /// <exception cref="AwsException">The body is too large, or the current users can't be read.</exception>
    public async ValueTask<Authenticated> AuthenticateAsync(HttpRequest http, string service, bool mayBePresigned)
    {
        await identities.Records.FollowAsync(needsKms: service == "kms", http.HttpContext.RequestAborted);
        if (UnknownCallers?.Admit(http, mayBePresigned, identities.Read(), Sessions) is (var admin, var region))
        {
            var unverified = await ReadBodyAsync(http); // Only in development mode: no signature is checked.
            return new(admin.Caller, admin.AccessKeyId, IsSession: false, region, unverified, identities.Read());
        }

        var request = SignedRequest.Of(http);
        var authorization = Authorization.Read(request, mayBePresigned);
        var current = identities.Read();
        var credential = FindCredential(authorization, current);
        SignatureCheck.CheckScope(request, authorization, service, time.GetUtcNow());
        var body = await ReadBodyAsync(http);
        SignatureCheck.Check(request, authorization, credential.Secret, body);
        uses.RecordUse(credential.AccessKeyId, service, authorization.Region);
        return new Authenticated(credential.Caller, credential.AccessKeyId, credential.IsSession, authorization.Region, body, current);
    }

    private Credential FindCredential(Authorization authorization, KnownIdentities current)
    {
        if (authorization.Token is null)
        {
            return current.FindKey(authorization.AccessKeyId) ?? throw UnknownKey();
        }

        var session = Sessions.Open(authorization.Token, authorization.AccessKeyId) ?? throw UnknownKey();
        if (session.Expires <= time.GetUtcNow())
        {
            throw new SignatureException(SignatureProblem.ExpiredToken, "The security token included in the request is expired");
        }

        if (EndedConsoleSession.HasEnded(identities.Records.Read(), session))
        {
            throw UnknownKey();
        }

        var parentKey = current.FindKey(session.ParentKeyId);
        if (session.RoleId is null)
        {
            var user = parentKey?.Caller ?? throw UnknownKey();
            return CredentialOf(user with { AccessKeyId = session.KeyId, SessionBegan = session.Began });
        }

        // A role session ends with its parent: the access key or OIDC provider that began it.
        // Console credentials have no parent, and expire within an hour.
        var hasParent =
            parentKey is not null
            || session.ParentKeyId == ConsoleCredentials.ParentKeyId
            || current.Record.AllProviders().Any(provider => provider.Id == session.ParentKeyId);
        if (!hasParent || Array.Find(current.Record.AllRoles(), role => role.Id == session.RoleId) is not { } role)
        {
            throw UnknownKey();
        }

        var assumed = RoleSessions.CallerOf(role, session.Name!) with
        {
            AccessKeyId = session.KeyId,
            TakenOnBy = session.TakenOnBy,
            Scope = session.Scope,
            SessionBegan = session.Began,
        };
        return CredentialOf(assumed);

        Credential CredentialOf(Caller caller) => new(session.ParentKeyId, session.Secret, caller, IsSession: true);
    }

    private static SignatureException UnknownKey() => new(SignatureProblem.UnknownKey, "The security token included in the request is invalid.");

    public static AwsException TooLarge(int limit) => new("RequestEntityTooLargeException", $"The request has more than {limit} bytes.");

    /// <param name="limit">The limit that is in effect for this request, for the message.</param>
    public static async ValueTask<byte[]> ReadBodyAsync(HttpRequest http, int limit = RequestBody.Limit)
    {
        try
        {
            return await RequestBody.ReadAsync(http) ?? throw TooLarge(limit);
        }
        catch (TooManyBodiesException busy)
        {
            throw new AwsException("ThrottlingException", busy.Message);
        }
        catch (BadHttpRequestException)
        {
            throw new AwsException("SerializationException", "The request's body ended early, or is not framed as HTTP/1.1 requires.");
        }
    }
}
