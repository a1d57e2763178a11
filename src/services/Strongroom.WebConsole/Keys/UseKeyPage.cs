using System.Text;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.ControlPlane;
using Strongroom.WebConsole.Logins;

namespace Strongroom.WebConsole.Keys;

/// <summary>All that a developer needs for a first call: the keys that they can use, the endpoint, its CA, and code to copy.</summary>
internal static class UseKeyPage
{
    public const string NoKeys = "You can't use a key in this region yet. Ask a key's administrator for access, or choose another region.";

    private const string Section = "Use a key";
    private const int PageSize = 10;

    public static async Task<Reply> ShowAsync(Visit visit) => new Page(Section, Section, await ShowCardsAsync(visit));

    public static async Task<Reply> DownloadAuthorityAsync(Visit visit)
    {
        var pem = await visit.Site.Control.AskAsync(ControlRequests.ReadEndpointCa, visit.Cancel);
        return new Download(Snippets.AuthorityFile, "application/x-pem-file", Encoding.UTF8.GetBytes(pem));
    }

    public static async Task<Html> ShowCardsAsync(Visit visit)
    {
        var url = new EndpointFiles(visit.Site.Layout).Read()?.Url ?? "";
        var page = ListPage.Of(visit, PageSize);
        JsonNode? chosen = null; // Set while the list is built. Stays null if the list is empty or refused.
        var list = await CardAsync("Keys that you can use", async () =>
        {
            var input = new JsonObject
            {
                ["OnlyUsable"] = true,
                ["Text"] = visit["text"].OrNull(),
                ["SortBy"] = "Name",
                ["Offset"] = page.Offset,
                ["Limit"] = PageSize,
            };
            var found = await visit.KmsAsync("ListKeyDetails", input);
            var keys = found.Items("Keys");
            var count = (int)found.Number("Count");
            chosen = Array.Find(keys, key => key.Text("KeyId") == visit.Id) ?? keys.FirstOrDefault();
            return Join(
                When(count > PageSize || visit.IsSet("text"), Form.Filter("use", Field.Optional("Alias or id", "text", visit["text"]))),
                Table(["Key", "You can", "Code"], keys.Select(Row), visit.IsSet("text") ? "The search found none of your keys." : NoKeys),
                await AliasPermissionHintAsync(visit),
                When(count > PageSize, page.Links(count, "key", number => To("use", ("text", visit["text"]), ("page", number))))
            );
        });
        var credentials = SessionCredentials.Offer(visit);
        var endpoint = Card(
            "Endpoint",
            Facts(
                ("URL", Id(url)),
                ("Region", Id(visit.Region)),
                ("Credentials", When(credentials is null, "Put your access key into AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. An admin can create one."))
            ),
            LinkButton("use/ca", "Download the CA's certificate")
        );
        return Join(list, endpoint, credentials, chosen is null ? null : CodeFor(visit, url, chosen));

        Html?[] Row(JsonNode key) =>
            [
                Join(Id(NameOf(key)), " ", Quiet(key["KeyMetadata"].Text("Description"))),
                string.Join(", ", key.Texts("Operations")),
                key == chosen ? Quiet("Shown below") : Link(Address(visit, key, visit["language"]), "Show code"),
            ];
    }

    /// <summary>A hint that the person may not list aliases. Null if they may.</summary>
    public static async Task<Html?> AliasPermissionHintAsync(Visit visit) =>
        When(!await visit.MayAsync("kms:ListAliases"), Hint("To see aliases and to search for them, you need the permission kms:ListAliases."));

    private static string NameOf(JsonNode key) => key.Texts("Aliases").FirstOrDefault() ?? key.Text("KeyId");

    private static string Address(Visit visit, JsonNode key, string language) =>
        To("use", ("text", visit["text"]), ("page", visit["page"]), ("id", key.Text("KeyId")), ("language", language), ("region", visit.Region)) + "#code";

    private static Html CodeFor(Visit visit, string url, JsonNode key)
    {
        var call = SampleCall.Of(key.Texts("Operations")[0], NameOf(key), key.Text("KeySpec"));
        var language = Snippets.Languages.Contains(visit["language"]) ? visit["language"] : Snippets.Languages[0];
        var body = Join(
            Tabs(language, [.. Snippets.Languages.Select(name => (name, Address(visit, key, name)))]),
            Code(new Snippets(url, visit.Region, call).WriteIn(language)),
            Hint($"Run it in the folder that has {Snippets.AuthorityFile}. A policy can demand more, such as an encryption context.")
        );
        return $"""<div id="code">{Card($"{call.Operation} with {NameOf(key)}", body)}</div>""";
    }
}
