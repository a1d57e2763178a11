namespace Strongroom.WebConsole.Logins;

/// <summary>Reads a person's groups and name from the claims of an identity provider.</summary>
internal static class Claims
{
    private const int MaxNameLength = 64;

    /// <summary>Finds a claim by its name, or by a path such as realm_access.roles. Names can contain dots too.</summary>
    public static JsonNode? Find(JsonNode? claims, string path)
    {
        if (claims is not JsonObject members)
        {
            return null;
        }

        var parents = members.Where(member => path.StartsWith(member.Key + ".", StringComparison.Ordinal));
        var nested = parents.Select(parent => Find(parent.Value, path[(parent.Key.Length + 1)..]));
        return members[path] ?? nested.FirstOrDefault(found => found is not null);
    }

    public static string[] Values(JsonObject claims, string path) =>
        Find(claims, path) switch
        {
            JsonValue value => [value.ToString()],
            JsonArray many => [.. many.OfType<JsonValue>().Select(value => value.ToString())],
            _ => [],
        };

    /// <summary>Adds the claims from UserInfo that the ID token lacks (OpenID Connect Core 5.3.2).</summary>
    public static void MergeUserInfo(JsonObject claims, JsonObject userInfo)
    {
        if (userInfo.Text("sub") != claims.Text("sub"))
        {
            throw new RefusedException("The identity provider's UserInfo describes another person than its ID token.");
        }

        // UserInfo's e-mail address replaces an unverified one. email_verified must come from the same source.
        var userInfoHasEmail = userInfo.ContainsKey("email");
        var tokenHasVerifiedEmail = claims.ContainsKey("email") && claims.Flag("email_verified");
        if (userInfoHasEmail && !tokenHasVerifiedEmail)
        {
            claims.Remove("email");
            claims.Remove("email_verified");
        }

        foreach (var (name, value) in userInfo.Where(claim => userInfoHasEmail || claim.Key != "email_verified"))
        {
            claims.TryAdd(name, value?.DeepClone());
        }
    }

    public static string? VerifiedEmailOf(JsonObject claims) => claims.Flag("email_verified") ? claims.Text("email").OrNull() : null;

    /// <summary>Returns the person's name for the trail.</summary>
    /// <param name="claim">
    /// The claim with the name. Null means the verified e-mail address, or else the subject, because people can often
    /// choose their other claims.
    /// </param>
    public static string NameOf(JsonObject claims, string? claim = null)
    {
        var name = claim is null ? VerifiedEmailOf(claims) ?? claims.Text("sub") : RequireName(claims, claim);
        var sanitized = string.Concat(
            name.Select(letter => char.IsAsciiLetterOrDigit(letter) || "_+=,.@-".Contains(letter, StringComparison.Ordinal) ? letter : '-')
        );

        // A changed name ends with a dash and 12 characters of its hash, so that two names never become one.
        var isUnchanged = sanitized == name && name.Length <= MaxNameLength;
        return isUnchanged ? name : $"{sanitized[..Math.Min(sanitized.Length, MaxNameLength - 13)]}-{Secrets.Hash(name)[..12]}";
    }

    private static string RequireName(JsonObject claims, string claim) =>
        Values(claims, claim) is [{ Length: > 0 } name]
            ? name
            : throw new RefusedException(
                $"The identity provider did not send your name in the claim '{claim}'. An operator must check --name-claim and --scopes."
            );
}
