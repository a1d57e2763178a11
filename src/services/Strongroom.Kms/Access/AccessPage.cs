namespace Strongroom.Kms.Access;

/// <summary>
/// The users and roles that one answer of DescribeKeyAccess describes. Whether a caller has any access is quick to find
/// out, but the conditions of each permission are not.
/// </summary>
/// <param name="Callers">A role's named sessions are on the role's page.</param>
/// <param name="OfClients">The permissions that these users have through KMIP clients.</param>
/// <param name="Count">How many users and roles with access match the search, on all pages.</param>
internal sealed record AccessPage((Caller Caller, bool IsAnySession)[] Callers, KeyPermission[] OfClients, int Count)
{
    /// <param name="call">Its input must have the member Limit. Offset and the search Text are optional.</param>
    public static AccessPage Of(AwsCall call, KeyPermissions permissions, (Caller Caller, bool IsAnySession)[] callers, KeyPermission[] ofClients)
    {
        var searchText = call.Input.OptionalText("Text") ?? "";
        var clients = ofClients.ToLookup(permission => permission.Principal);
        var matches = callers
            .GroupBy(entry => Partitions.ToShown(entry.Caller.PrincipalArn, call.Region))
            .Where(principal => principal.Key.Split(':', 6)[^1].Contains(searchText, StringComparison.OrdinalIgnoreCase))
            .Where(principal => clients.Contains(principal.Key) || principal.Any(entry => permissions.HasAny(entry.Caller, entry.IsAnySession)))
            .OrderBy(principal => principal.Key, StringComparer.Ordinal)
            .ToArray();
        var page = matches.Skip(call.Input.Number("Offset") ?? 0).Take(call.Input.Number("Limit")!.Value).ToArray();
        return new(
            Callers: [.. page.SelectMany(principal => principal)],
            OfClients: [.. page.SelectMany(principal => clients[principal.Key])],
            Count: matches.Length
        );
    }
}
