using System.Collections.Concurrent;
using Microsoft.AspNetCore.Http;
using Strongroom.Aws.Identities;
using Strongroom.Aws.SigV4;

namespace Strongroom.Aws.Serving;

/// <summary>Admits requests without a known access key as one user, unchecked. Only development mode may create this.</summary>
/// <param name="user">A user of the first account.</param>
/// <param name="region">For requests that name no valid region.</param>
public sealed class UnknownCallers(string user, string region)
{
    // Access keys from before release 0.8.0 have no checksum. If a deleted one became the admin, a test of a policy would pass by mistake.
    private readonly ConcurrentDictionary<string, bool> _seenKeyIds = new();

    // Scripts easily leave quotes or blanks around an access key.
    private static string KeepLettersAndDigits(string id) => string.Concat(id.Where(char.IsAsciiLetterOrDigit));

    /// <summary>Admits a caller as the default user.</summary>
    /// <returns>Null if this server issued the caller's key or token, or the default user has no access key.</returns>
    internal (Credential Credential, string Region)? Admit(HttpRequest http, bool mayBePresigned, KnownIdentities identities, SessionTokens sessions)
    {
        // Unsigned requests need X-Amz-Target. Any web page can post a form to STS, but can't set this header.
        var isUnsigned =
            http.Headers.Authorization.Count == 0 && !http.Query.ContainsKey("X-Amz-Credential") && http.Headers.ContainsKey(JsonProtocol.TargetHeader);
        var authorization = isUnsigned ? null : Authorization.Read(SignedRequest.Of(http), mayBePresigned);
        foreach (var existingKey in identities.Record.Users.SelectMany(owner => owner.Keys))
        {
            // Remember each key, so that it is not admitted as unknown after its deletion.
            _seenKeyIds.TryAdd(KeepLettersAndDigits(existingKey.Id), true);
        }

        var id = authorization is null ? null : KeepLettersAndDigits(authorization.AccessKeyId);
        var token = authorization?.Token ?? http.Headers["X-Amz-Security-Token"].FirstOrDefault();
        var isIssuedKey = id is not null && (UniqueId.HasValidChecksum(id) || _seenKeyIds.ContainsKey(id));
        if (isIssuedKey || (token is not null && sessions.IsIssued(token)))
        {
            return null;
        }

        var defaultUser = identities.Record.Users.Where(owner => owner.Account == identities.Record.Accounts[0] && owner.Name == user);
        var credential = defaultUser.SelectMany(owner => owner.Keys).Select(key => identities.FindKey(key.Id)).OfType<Credential>().FirstOrDefault();
        var signedRegion = authorization is not null && RegionName.IsValid(authorization.Region) ? authorization.Region : region;
        return credential is null ? null : (credential, signedRegion);
    }
}
