namespace Strongroom.WebConsole.Keys;

/// <param name="Name">The key's id. For a key of another account, its ARN.</param>
/// <param name="Details">KeyMetadata from DescribeKey.</param>
internal sealed record ShownKey(string Name, JsonNode Details)
{
    public string State => Details.Text("KeyState");

    /// <summary>Identifies the key in dialogs, with its region: replicas share the id and often the alias.</summary>
    public Html IdentifyingFacts(Html? lastUse) =>
        Facts(
            ("Last used", lastUse ?? "Unknown. You need kms:GetKeyLastUsage."),
            ("Region", Details.Text("Arn").Split(':')[3]),
            ("Key id", Details.Text("KeyId"))
        );

    /// <summary>The primary key and the replicas in other regions. They decrypt the same data, and each has its own state and policy.</summary>
    public JsonNode[] Relatives =>
        Details["MultiRegionConfiguration"] is { } all
            ? [.. all.Items("ReplicaKeys").Prepend(all["PrimaryKey"]).OfType<JsonNode>().Where(key => key.Text("Arn") != Details.Text("Arn"))]
            : [];

    /// <summary>The key's name on its page. People type it to confirm a deletion.</summary>
    public string TitleOf(string[] aliases) => aliases.FirstOrDefault()?.ShortName() ?? Name.ShortName();

    public async Task<string[]> ListAliasesAsync(Visit visit)
    {
        var found = await visit.TryAsync("kms", "ListAliases", new() { ["KeyId"] = Name, ["Limit"] = 100 });
        return [.. found.Items("Aliases").Select(alias => alias.Text("AliasName"))];
    }

    /// <summary>Shows the key's last use. Null if the person may not read it.</summary>
    public async Task<Html?> ShowLastUseAsync(Visit visit)
    {
        if (await visit.TryAsync("kms", "GetKeyLastUsage", new() { ["KeyId"] = Name }) is not { } usage)
        {
            return null;
        }

        var last = usage["KeyLastUsage"];
        return last.Moment("Timestamp") is { } time
            ? H($"""<strong>{Ago(time, visit.Site.Time.GetUtcNow())}</strong><div class="muted">{last.Text("Operation")}, {Time(time)}</div>""")
            : "Never";
    }

    /// <summary>Returns the key that the request names, without its details.</summary>
    public static ShownKey NamedBy(Visit visit) => new(visit.Id, new JsonObject());

    public static async Task<ShownKey> ReadAsync(Visit visit)
    {
        var details = (await visit.KmsAsync("DescribeKey", new() { ["KeyId"] = visit.Id }))["KeyMetadata"]!;
        var isOwnAccount = details.Text("AWSAccountId") == visit.Session.Person.Account;
        return new ShownKey(details.Text(isOwnAccount ? "KeyId" : "Arn"), details);
    }

    public Html Filter(string tab, Html field) => Form.Filter("key", Field.Hidden("id", Name), Field.Hidden("tab", tab), field);

    public string AddressOf(string tab, string text, string page) => To("key", ("id", Name), ("tab", tab), ("text", text), ("page", page));

    /// <summary>Returns the address of a form that calls an operation from <see cref="KeyChanges"/>.</summary>
    public string FormAddress(string operation, string? item = null) => To("key/change", ("id", Name), ("do", operation), ("item", item));

    /// <summary>Returns false only if the person certainly lacks the permission for this key. This does not authorise anything.</summary>
    public async Task<bool> MayAsync(Visit visit, string operation) =>
        await visit.Calls.ForecastAsync($"kms:{operation}", new() { ["KeyId"] = Name }, visit.Region, visit.Cancel) is not { IsDenial: true };

    /// <summary>Returns one page of the items that match the search of a tab's list.</summary>
    public Task<JsonObject> SearchAsync(Visit visit, string operation, ListPage page)
    {
        var input = new JsonObject
        {
            ["KeyId"] = Name,
            ["Text"] = visit["text"].OrNull(),
            ["Offset"] = page.Offset,
            ["Limit"] = page.Size,
        };
        return visit.KmsAsync(operation, input);
    }

    /// <summary>Returns the items of all pages of a list.</summary>
    public Task<List<JsonNode>> ListAsync(Visit visit, string operation, string member) =>
        Answers.ReadPagesAsync(marker => visit.KmsAsync(operation, new() { ["KeyId"] = Name, ["Marker"] = marker }), member, "NextMarker");
}
