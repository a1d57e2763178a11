namespace Strongroom.WebConsole.Keys;

/// <summary>Keys from ListKeyDetails. A column is left out if the person may read it for none of them.</summary>
internal static class KeyTable
{
    private const int MaxTags = 4;

    /// <param name="sort">A value of SortBy. A minus before it reverses the order.</param>
    public static Html Show(JsonNode[] keys, DateTimeOffset now, string sort, Func<string, string> addressOf, string empty)
    {
        (string Heading, string? Sort, string Member, Func<JsonNode, Html?> Cell)[] all =
        [
            ("Key", "Name", "KeyId", Name),
            ("Key id", null, "KeyId", key => ShortId(key.Text("KeyId"))),
            ("State", "State", "KeyMetadata", key => Badge(key["KeyMetadata"].Text("KeyState"))),
            ("Type", "Type", "KeyMetadata", key => Kind(key["KeyMetadata"])),
            ("Tags", null, "Tags", Tags),
            ("Rotation", "Rotation", "RotationDays", key => Rotation(key.Number("RotationDays"))),
            ("Last used", "LastUsed", "KeyLastUsage", key => key["KeyLastUsage"].Moment("Timestamp") is { } time ? Ago(time, now) : Quiet("Never")),
        ];
        bool AnyKeyHas(string member) => keys.Any(key => key[member] is not null);
        var columns = Array.FindAll(all, column => AnyKeyHas(column.Member));
        var rows = keys.Select(key => Array.ConvertAll(columns, column => key[column.Member] is null ? null : column.Cell(key)));
        var permissionHint = When(keys.Any(key => key["KeyMetadata"] is null), Hint("To see a key's state and type, you need kms:DescribeKey for it."));
        return $"""<div class="keys">{Table([.. columns.Select(column => column.Heading)], rows, empty, SortableHeader)}</div>{permissionHint}""";

        Html SortableHeader(string heading)
        {
            if (Array.Find(columns, column => column.Heading == heading).Sort is not { } order)
            {
                return Header(heading);
            }

            var direction = sort.StartsWith('-') ? "descending" : "ascending";
            var isSorted = sort == order || sort == "-" + order;
            var sortAfterClick = sort == order ? "-" + order : order;
            var link = Link(addressOf(sortAfterClick), heading);
            return H($"""<th scope="col" aria-sort="{(isSorted ? direction : "none")}">{link}</th>""");
        }
    }

    public static string[] TagsOf(JsonNode key) => [.. key.Items("Tags").Select(tag => $"{tag.Text("TagKey")}={tag.Text("TagValue")}")];

    private static Html Rotation(double days) => days > 0 ? Count(days, "day") : Quiet("Off");

    private static Html Kind(JsonNode? details)
    {
        var parts = KmsKeyKind.NameOf(details.Text("KeySpec"), details.Text("KeyUsage")).Split(" · ", 2);
        return Below(parts[0], parts.ElementAtOrDefault(1) ?? "");
    }

    private static Html Tags(JsonNode key)
    {
        var links = TagsOf(key).Select(tag => Link(To("keys", ("text", tag)), tag)).ToArray();
        var rest = H($"""<details class="more"><summary>{links.Length - MaxTags} more</summary>{links.Skip(MaxTags)}</details>""");
        return $"""<div class="tags">{links.Take(MaxTags)}{When(links.Length > MaxTags, rest)}</div>""";
    }

    private static Html Name(JsonNode key)
    {
        var id = key.Text("KeyId");
        var description = key["KeyMetadata"].Text("Description");
        var withoutAlias = key["Aliases"] is null ? id : "No alias"; // Null if the person may not list aliases.
        var aliases = key.Texts("Aliases").Select(alias => alias.ShortName());
        var name = string.Join(", ", aliases.DefaultIfEmpty(withoutAlias));
        var address = key["KeyMetadata"] is null ? To("use", ("text", id)) : To("key", id);
        return $"""<div title="{name}">{Link(address, name)}</div><div class="muted" title="{description}">{description}</div>""";
    }
}
