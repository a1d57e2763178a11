using System.Text;
using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Clients.Credentials;
using Strongroom.WebConsole.Clusters;
using Strongroom.WebConsole.Keys;
using Strongroom.Wire;

namespace Strongroom.WebConsole.People;

/// <summary>One application, as <c>strongroom app show</c> describes it. The HSMs tell only an admin or an auditor about its crypto user.</summary>
internal static class ApplicationPage
{
    private const int PageSize = 25;

    public static async Task<Reply> ShowAsync(Visit visit)
    {
        var application = await DescribeAsync(visit, withKeys: false);
        var name = application.Text("Name");
        (string Name, string Id, bool IsOffered, Func<Visit, JsonObject, Task<Html>> Show)[] tabs =
        [
            ("Credentials", "", true, CredentialsAsync),
            ("KMS keys", "kms", application["IamUser"] is not null && await visit.MayAsync("kms:ListKeyAccess"), KmsKeysAsync),
            ("HSM keys", "hsm", application["CryptoUser"] is not null, HsmKeysAsync),
        ];
        var shown = tabs.FirstOrDefault(tab => tab.Id == visit["tab"], defaultValue: tabs[0]);
        var offered = tabs.Where(tab => tab.IsOffered || tab.Id == shown.Id);
        var menu = Tabs(shown.Name, [.. offered.Select(tab => (tab.Name, AddressOf(visit, tab.Id)))]);
        return new Page(PeoplePage.Section, name, Join(menu, await CardAsync(shown.Name, () => shown.Show(visit, application))))
        {
            Parent = ("Applications", "applications"),
            Commands = [$"strongroom app show {ShellWord.Quote(name)}"],
        };
    }

    private static Task<JsonObject> DescribeAsync(Visit visit, bool withKeys) =>
        visit.CallAsync("strongroom", "DescribeApplication", new() { ["Name"] = visit.Id, ["WithKeys"] = withKeys ? "yes" : null });

    private static string AddressOf(Visit visit, string tab, string? page = null) => To("application", ("id", visit.Id), ("tab", tab), ("page", page));

    private static async Task<Html> CredentialsAsync(Visit visit, JsonObject application)
    {
        var cryptoUser = await AskHsmAsync(visit, application);
        List<Credential> credentials = [.. cryptoUser?.Credentials ?? [], .. application.Items("Credentials").Select(Read)];
        var needsClusterLogin = application["CryptoUser"] is not null && cryptoUser is null;
        var rows = credentials.Select(entry =>
            new[]
            {
                char.ToUpperInvariant(entry.Kind[0]) + entry.Kind[1..],
                Id(entry.Name),
                Badge(entry.State.ToUpperInvariant()),
                Time(entry.LastUsed) ?? Quiet("No use is known"),
                Time(entry.Ends) ?? Quiet("Never"),
            }
        );
        var table = Table(["Credential", "Name", "State", "Last used", "Ends"], rows, "The application has no credential.");
        var hint = LoginHint(application, "The application also has a crypto user. To see its credentials");
        return Join(When(needsClusterLogin, hint), When(credentials.Count > 0 || !needsClusterLogin, table));

        static Credential Read(JsonNode entry) =>
            new(entry.Text("Kind"), entry.Text("Name"))
            {
                State = entry.Text("State"),
                LastUsed = entry.Moment("LastUsed"),
                Ends = entry.Moment("Ends"),
            };
    }

    private static async Task<Html> KmsKeysAsync(Visit visit, JsonObject application)
    {
        var described = await DescribeAsync(visit, withKeys: true);
        var keys = described.Items("Keys");
        var hidden = (int?)described["HiddenKeys"] ?? 0;
        var empty = hidden > 0 ? "You may not see any of its keys." : "The application can use no KMS key.";
        return Join(
            RenderPagedKeys(visit, keys, ["Key", "State", "Through", "Permissions"], Row, empty),
            When(hidden > 0, Hint($"Hidden keys: {Count(hidden)}. You need kms:GetKeyPolicy and kms:ListGrants for each key, and it must be in your account.")),
            Hint("The list lacks the keys of the roles that the application can assume.")
        );

        static Html?[] Row(JsonNode key)
        {
            var arn = key.Text("Arn");
            var region = arn.Split(':')[3];
            var link = Link(To("key", ("id", arn), ("region", region)), (key.Text("Alias").OrNull() ?? arn).ShortName());
            return [Below(link, region), Badge(key.Text("State")), key.Text("Through"), KeyAccessTable.Permissions(key)];
        }
    }

    private static async Task<Html> HsmKeysAsync(Visit visit, JsonObject application)
    {
        var keys = (await AskHsmAsync(visit, application))?.Keys;
        if (keys is null && application["CryptoUser"] is not null)
        {
            return LoginHint(application, "To see these keys");
        }

        return RenderPagedKeys(
            visit,
            keys ?? [],
            ["Key", "Label", "Owner", "Other users"],
            Row,
            "The application can use no secret or private key in the HSMs."
        );

        static Html?[] Row(WireUserKey key) =>
            [Id(ClusterKeysTab.ReferenceOf(key.Key)), Encoding.UTF8.GetString(key.Label.Span), key.Owner, Count(key.OtherUsers)];
    }

    private static Html RenderPagedKeys<T>(Visit visit, T[] keys, string[] headings, Func<T, Html?[]> row, string empty)
    {
        var page = ListPage.Of(visit, PageSize);
        return Join(
            Table(headings, keys.Skip(page.Offset).Take(PageSize).Select(row), keys is [] ? empty : "This page has no keys."),
            When(keys is not [], page.Links(keys.Length, "key", number => AddressOf(visit, visit["tab"], number)))
        );
    }

    private static Html LoginHint(JsonObject application, string purpose) =>
        Notice(
            "quiet",
            $"<p>{purpose}, {Link(ShownCluster.AddressOf(application.Text("Cluster"), "users"), "log in to the cluster")} as an admin or an auditor.</p>"
        );

    // Returns null if the application has no crypto user, or the person lacks an admin's or auditor's cluster login.
    private static async Task<(Credential[] Credentials, WireUserKey[] Keys)?> AskHsmAsync(Visit visit, JsonObject application)
    {
        if (application["CryptoUser"] is null || ClusterLogin.Find(visit, application.Text("Cluster")) is not { IsOfficer: true, Client: var client })
        {
            return null;
        }

        try
        {
            var name = application.Text("CryptoUser");
            var details = await AppDescription.AskHsmAsync(client, name, visit.Cancel);
            var users = (await client.ListUsersAsync(visit.Cancel)).Where(user => user.Name == name && (Role)user.Role == Role.CryptoUser);
            var credentials = users.SelectMany(user => AppDescription.ListHsmCredentials(user, details, application.Moment("Revoked")));
            return ([.. credentials], details.Keys);
        }
        catch (Exception failed) when (failed is HsmRefusedException or HsmUnreachableException or RefusalException)
        {
            throw new RefusedException($"The crypto user could not be read: {failed.Message}");
        }
    }
}
