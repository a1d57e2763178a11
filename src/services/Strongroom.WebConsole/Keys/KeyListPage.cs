using System.Globalization;

namespace Strongroom.WebConsole.Keys;

/// <summary>The KMS keys of the person's account. The KMS filters them and divides them into pages.</summary>
internal static class KeyListPage
{
    public const string Section = "KMS keys";

    private const int PageSize = 25;
    private const int ExportPageSize = 1000;

    private static readonly (string, string)[] States =
    [
        ("", "Any"),
        .. new[] { "Enabled", "Disabled", "PendingDeletion", "PendingImport", "PendingReplicaDeletion", "Unavailable" }.Select(state => (state, Words(state))),
    ];

    public static async Task<Reply> ShowAsync(Visit visit)
    {
        var page = ListPage.Of(visit, PageSize);
        var sort = visit["sort"].OrNull() ?? "Name";
        var text = visit["text"];
        var filter = Form.Filter(
            "keys",
            Field.Optional("Alias, id, ARN, description, or a whole tag such as team=shop", "text", text),
            Field.Choice("State", "state", States, visit["state"]),
            Field.Hidden("sort", sort)
        );
        var input = FilterOf(visit, PageSize);
        var mayList = await visit.MayAsync("kms:ListKeys");
        input["SortBy"] = sort.TrimStart('-');
        input["Descending"] = sort[0] == '-';
        input["Offset"] = page.Offset;
        input["OnlyUsable"] = !mayList;
        var count = 0;
        Html list;
        try
        {
            var found = await visit.KmsAsync("ListKeyDetails", input);
            count = (int)found.Number("Count");
            var empty = count > 0 ? "This page has no keys." : WhyNoKeys(visit, mayList);
            list = Join(
                KeyTable.Show(found.Items("Keys"), visit.Site.Time.GetUtcNow(), sort, order => Address(visit, "keys", order), empty),
                await UseKeyPage.AliasPermissionHintAsync(visit),
                page.Links(count, "key", number => Address(visit, "keys", sort, number))
            );
        }
        catch (RefusedException refusal)
        {
            list = Refusal(refusal, refusal.IsDenial ? "quiet" : "bad");
        }

        // A person may be allowed to read a key that is not in the list, such as a key of another account.
        var isTextNotFound = count == 0 && text.Length > 0 && !visit.IsSet("state");
        if (isTextNotFound && await visit.TryAsync("kms", "DescribeKey", new() { ["KeyId"] = text }) is not null)
        {
            return new Done(To("key", ("id", text), ("region", visit.Region)));
        }

        var title = mayList ? $"Keys in {visit.Region}" : $"Keys that you can use in {visit.Region}";
        return new Page(Section, Section, Card(title, Join(filter, list), When(mayList, LinkButton(Address(visit, "keys/export"), "Export CSV"))))
        {
            Actions = [Form.OnPage("Create key", "keys/new")],
            Commands = ["aws kms list-keys", "aws kms list-aliases"],
        };
    }

    public static async Task<Reply> ExportAsync(Visit visit)
    {
        var rows = new List<string[]>();
        var marker = "";
        do
        {
            var input = FilterOf(visit, ExportPageSize);
            input["NextToken"] = marker.OrNull();
            var found = await visit.KmsAsync("ListKeyDetails", input);
            rows.AddRange(found.Items("Keys").Select(RowOf));
            marker = found.Text("NextToken");
        } while (marker.Length > 0);

        string[] headings = ["key id", "aliases", "description", "state", "spec", "usage", "created", "last used", "tags"];
        return new Download("keys.csv", "text/csv", Csv.Of(headings, rows));

        static string[] RowOf(JsonNode key) =>
            [
                key.Text("KeyId"),
                string.Join(' ', key.Texts("Aliases")),
                key["KeyMetadata"].Text("Description"),
                key["KeyMetadata"].Text("KeyState"),
                key["KeyMetadata"].Text("KeySpec"),
                key["KeyMetadata"].Text("KeyUsage"),
                Utc(key["KeyMetadata"].Moment("CreationDate")),
                Utc(key["KeyLastUsage"].Moment("Timestamp")),
                string.Join(", ", KeyTable.TagsOf(key)),
            ];

        static string Utc(DateTimeOffset? time) => time?.UtcDateTime.ToString("yyyy-MM-ddTHH:mm:ssZ", CultureInfo.InvariantCulture) ?? "";
    }

    private static string WhyNoKeys(Visit visit, bool mayList)
    {
        if (visit["text"].Length > 0 || visit.IsSet("state"))
        {
            return "No key matches.";
        }

        return mayList ? "There are no keys yet." : UseKeyPage.NoKeys;
    }

    private static string Address(Visit visit, string path, string? sort = null, string? page = null) =>
        To(path, ("text", visit["text"]), ("state", visit["state"]), ("sort", sort), ("page", page));

    private static JsonObject FilterOf(Visit visit, int limit) =>
        new()
        {
            ["Text"] = visit["text"].Split(":key/")[^1].OrNull(),
            ["KeyState"] = visit["state"].OrNull(),
            ["Limit"] = limit,
        };
}
