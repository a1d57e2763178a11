using Strongroom.Kms.Access;

namespace Strongroom.Kms.Grants;

/// <summary>ListGrantDetails (not in AWS) searches a key's grants, newest first. It needs kms:ListGrants.</summary>
internal sealed class GrantDetailsList(KmsState state, KeyAccess access, GrantOperations grants)
{
    private const int DefaultLimit = 50;

    public Task<JsonObject> ListAsync(AwsCall call, CancellationToken cancel)
    {
        var key = access.Require(call, "ListGrants", call.Input.Text("KeyId")).Record;
        var text = Partitions.ToStored(call.Input.OptionalText("Text") ?? "");
        var matches = state.GrantsOf(key.Name).ById.Values.Where(grant => Matches(grant, text)).ToArray();
        var page = matches
            .OrderByDescending(grant => grant.Created)
            .Skip(call.Input.Number("Offset") ?? 0)
            .Take(call.Input.Number("Limit") ?? DefaultLimit)
            .Select(grant => grants.Describe(call, grant));
        return Task.FromResult(new JsonObject { ["Grants"] = Members.Array(page), ["Count"] = matches.Length });
    }

    // The id must match in full. Ids are random hex, so parts of them would match most searches for a number.
    private static bool Matches(GrantRecord grant, string text) =>
        grant.Id == text
        || grant.Grantee.Contains(text, StringComparison.OrdinalIgnoreCase)
        || grant.Name?.Contains(text, StringComparison.OrdinalIgnoreCase) == true
        || grant.Operations.Contains(text, StringComparer.OrdinalIgnoreCase)
        || grant.RequiredContext?.Any(entry => entry.Value == text || $"{entry.Key}={entry.Value}" == text) == true;
}
