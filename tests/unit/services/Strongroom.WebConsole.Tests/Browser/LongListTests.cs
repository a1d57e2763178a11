using System.Text.Json.Nodes;
using Strongroom.Aws.Identities;
using Strongroom.WebConsole.Serving;

namespace Strongroom.WebConsole.Tests.Browser;

/// <summary>A key's pages stay short when the account has many roles, and the key many grants.</summary>
[Collection<InBrowser>]
public sealed class LongListTests(ServedConsole console)
{
    private const string Trust = """{"Statement":{"Effect":"Allow","Principal":{"AWS":"*"},"Action":"sts:AssumeRole"}}""";

    [Fact]
    public async Task Grants_and_people_have_pages_and_a_search()
    {
        var key = (await console.KmsAsync("admin", "CreateKey", []))!["KeyMetadata"].Text("KeyId");
        console.Change(all =>
            Enumerable.Range(1, 26).Aggregate(all, (next, number) => next.WithRole(console.Account, $"crowd-{number}", Trust, 3600, DateTimeOffset.UtcNow))
        );
        for (var number = 1; number <= 26; number++)
        {
            await GrantAsync(key, number);
        }

        await using var tab = await console.LogInAsync();
        await tab.GoAsync($"key?id={key}&tab=grants");
        await tab.SeeAsync("1 to 25 of 26 grants");
        await tab.FollowAsync("Page 2");
        Assert.Matches(@"^\s*role/crowd-1\s+Decrypt\s+Must contain\s+tenant=1\s", await tab.TextAsync("tbody"));
        await tab.FillAsync(("Grantee, name", "tenant=2"));
        await tab.SubmitAsync("Search");
        Assert.Equal("1 grant", await tab.TextAsync(".pager"));
        await tab.CheckAsync("grants");

        await tab.FollowAsync("Policy");
        await tab.FillAsync(("Name of a user", "crowd-"));
        await tab.SubmitAsync("Search");
        await tab.SeeAsync("1 to 10 of 26 names");
        Assert.Equal(10, await tab.Page.Locator("tbody tr").CountAsync());

        // The first choice must survive the second search.
        console.AddUser("newcomer");
        await tab.PressAsync("Add key users");
        Assert.Equal(8, await tab.Page.Locator("dialog[open] .check").CountAsync());
        await tab.ChooseAsync("Key users", "crowd-26 (role)");
        await tab.ChooseAsync("Key users", "newcomer");
        await tab.PressAsync("Add key users");
        Assert.Contains("Encrypt", await tab.TextAsync("dialog tr:has-text('role/crowd-26') [data-label=Gains]"), StringComparison.Ordinal);
        await tab.CheckAsync("add-key-users");
        await tab.SubmitAsync("Confirm");
        await console.KmsAsync("newcomer", "Encrypt", new() { ["KeyId"] = key, ["Plaintext"] = "aGk=" });
    }

    [Fact]
    public async Task Overview_names_the_keys_that_the_last_backup_lacks()
    {
        console.Deployment.Strongroom("backup", "create", "--region", "xx-central-1", "--cluster", console.Cluster).MustSucceed();
        await console.KmsAsync("admin", "CreateKey", []);
        using var admin = await HttpPerson.LogInAsync(console);
        await admin.GetUntilAsync("./", page => page.Contains("Lacks keys", StringComparison.Ordinal));
        Assert.Contains($"{console.Cluster}: 1 key is newer than the last backup", await admin.GetAsync("./"), StringComparison.Ordinal);
    }

    private Task<JsonNode?> GrantAsync(string key, int number) =>
        console.KmsAsync(
            "admin",
            "CreateGrant",
            new()
            {
                ["KeyId"] = key,
                ["GranteePrincipal"] = $"arn:aws:iam::{console.Account}:role/crowd-{number}",
                ["Operations"] = new JsonArray("Decrypt"),
                ["Constraints"] = new JsonObject { ["EncryptionContextSubset"] = new JsonObject { ["tenant"] = $"{number}" } },
            }
        );
}
