using System.Globalization;

namespace Strongroom.WebConsole.Keys;

/// <summary>The KMS keys of the person's account. The KMS filters them and divides them into pages.</summary>
internal static class KeyListPage
{
    public const string Section = "KMS keys";

    private const int PageSize = 25,
        ExportPageSize = 1000;

    private static readonly (string, string)[] States =
    [
        ("", "Any"),
        .. new[] { "Enabled", "Disabled", "PendingDeletion", "PendingImport", "PendingReplicaDeletion", "Unavailable" }.Select(state => (state, state)),
    ];

    public static async Task<Reply> ShowAsync(Visit visit)
    {
        var filter = Form.Filter(
            "keys",
            Field.Optional("Alias, id, description or tag", "text", visit["text"]),
            Field.Choice("State", "state", States, visit["state"])
        );
        var list = await CardAsync(
            "Keys in " + visit.Region,
            async () =>
            {
                var found = await FindAsync(visit, visit["after"], PageSize);
                var empty = visit.IsSet("text") || visit.IsSet("state") ? "No key matches." : "There are no keys yet.";
                return Join(
                    filter,
                    Table(["Key", "Key id", "State", "Type", "Last used"], found.Items("Keys").Select(Row), empty),
                    Pager(
                        visit.IsSet("after") ? Address(visit, "keys") : null,
                        found["NextToken"] is null ? null : Address(visit, "keys", found.Text("NextToken"))
                    )
                );
            },
            LinkButton(Address(visit, "keys/export"), "Export CSV")
        );

        // People who can't list keys may still be allowed to use one.
        var open = Card("Open a key by its name", Form.Filter("key", Field.Text("Key id, ARN or alias/name", "id")));
        return new Page(Section, Section, Join(list, open))
        {
            Actions = [LinkButton("keys/new", "Create key", "primary")],
            Commands = ["aws kms list-keys", "aws kms list-aliases"],
        };
    }

    public static async Task<Reply> ExportAsync(Visit visit)
    {
        var rows = new List<string[]>();
        var marker = "";
        do
        {
            var found = await FindAsync(visit, marker, ExportPageSize);
            rows.AddRange(
                from key in found.Items("Keys")
                let details = key["KeyMetadata"]
                select (string[])
                    [
                        key.Text("KeyId"),
                        string.Join(' ', key.Texts("Aliases")),
                        details.Text("Description"),
                        details.Text("KeyState"),
                        details.Text("KeySpec"),
                        details.Text("KeyUsage"),
                        Utc(details.Moment("CreationDate")),
                        Utc(key["KeyLastUsage"].Moment("Timestamp")),
                    ]
            );
            marker = found.Text("NextToken");
        } while (marker.Length > 0);

        return new Download("keys.csv", "text/csv", Csv.Of(["key id", "aliases", "description", "state", "spec", "usage", "created", "last used"], rows));

        static string Utc(DateTimeOffset? time) => time?.UtcDateTime.ToString("yyyy-MM-ddTHH:mm:ssZ", CultureInfo.InvariantCulture) ?? "";
    }

    private static string Address(Visit visit, string path, string? after = null) =>
        To(path, ("text", visit["text"]), ("state", visit["state"]), ("after", after));

    private static Task<JsonObject> FindAsync(Visit visit, string marker, int limit) =>
        visit.KmsAsync(
            "ListKeyDetails",
            new()
            {
                ["Text"] = visit["text"].Split(":key/")[^1].OrNull(),
                ["KeyState"] = visit["state"].OrNull(),
                ["NextToken"] = marker.OrNull(),
                ["Limit"] = limit,
            }
        );

    private static Html?[] Row(JsonNode key)
    {
        var (id, details, use) = (key.Text("KeyId"), key["KeyMetadata"], key["KeyLastUsage"]);
        var name = string.Join(", ", key.Texts("Aliases").Select(alias => alias.ShortName()).DefaultIfEmpty("No alias"));
        return
        [
            Below(Link(To("key", id), name), details.Text("Description") is { Length: > 120 } text ? text[..120] + "…" : details.Text("Description")),
            Id(id),
            details is null ? Quiet("Needs kms:DescribeKey") : Badge(details.Text("KeyState")),
            details is null ? null : KmsKeyKind.NameOf(details.Text("KeySpec"), details.Text("KeyUsage")),
            use is null ? null : Time(use.Moment("Timestamp")) ?? Quiet("Never"),
        ];
    }
}
