using Microsoft.AspNetCore.Http;

namespace Strongroom.Aws.SigV4;

/// <summary>Checks Signature Version 4 for services that have their own credentials.</summary>
public static class IncomingSignature
{
    /// <returns>Null if the signature is valid. Otherwise the reason, which is safe to log.</returns>
    /// <param name="secretOf">Returns the secret of an access key, or null if the key is unknown.</param>
    public static string? FindRefusalReason(HttpRequest http, ReadOnlySpan<byte> body, string service, Func<string, string?> secretOf, DateTimeOffset now)
    {
        try
        {
            var request = SignedRequest.Of(http);
            var authorization = Authorization.Read(request, mayBePresigned: false);
            if (secretOf(authorization.AccessKeyId) is not { } secret)
            {
                return "The access key is unknown.";
            }

            SignatureCheck.CheckScope(request, authorization, service, now, mayOmitHeaders: true);
            SignatureCheck.Check(request, authorization, secret, body);
            return null;
        }
        catch (SignatureException refusal)
        {
            return refusal.Summary;
        }
    }
}
