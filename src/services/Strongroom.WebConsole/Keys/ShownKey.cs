namespace Strongroom.WebConsole.Keys;

/// <summary>The key of a page.</summary>
/// <param name="Name">The key's id. For a key of another account, its ARN.</param>
/// <param name="Details">KeyMetadata from DescribeKey.</param>
internal sealed record ShownKey(string Name, JsonNode Details)
{
    public string State => Details.Text("KeyState");

    /// <summary>For dialogs. The replicas of a multi-Region key have the same id, and often the same alias.</summary>
    public Html Identity => Facts(("Key id", Details.Text("KeyId")), ("Region", Details.Text("Arn").Split(':')[3]));

    public static async Task<ShownKey> ReadAsync(Visit visit)
    {
        var details = (await visit.KmsAsync("DescribeKey", new() { ["KeyId"] = visit.Id }))["KeyMetadata"]!;
        return new ShownKey(details.Text(details.Text("AWSAccountId") == visit.Session.Person.Account ? "KeyId" : "Arn"), details);
    }

    /// <summary>Returns the address of a form that calls an operation from <see cref="KeyChanges"/>.</summary>
    public string Change(string operation, string? item = null) => To("key/change", ("id", Name), ("do", operation), ("item", item));

    public Task<JsonObject> AskAsync(Visit visit, string operation) => visit.KmsAsync(operation, new() { ["KeyId"] = Name });

    /// <summary>Returns the items of all pages of a list.</summary>
    public async Task<List<JsonNode>> ListAsync(Visit visit, string operation, string member)
    {
        List<JsonNode> items = [];
        string? marker = null;
        do
        {
            var page = await visit.KmsAsync(operation, new() { ["KeyId"] = Name, ["Marker"] = marker });
            items.AddRange(page.Items(member));
            marker = page.Text("NextMarker").OrNull();
        } while (marker is not null);

        return items;
    }
}
