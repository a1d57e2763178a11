using System.Text.Json.Nodes;
using Strongroom.Aws.Clients;

namespace Strongroom.WebConsole.Tests.Browser;

[Collection<InBrowser>]
public sealed class KeyPageTests(ServedConsole console)
{
    private const string Hostile = "=1+1 <img src=x onerror=alert(1)> \"</textarea>";

    [Fact]
    public async Task New_key_admits_only_the_chosen_user_until_its_policy_is_changed()
    {
        var (alice, bob) = (console.AddUser("alice"), console.AddUser("bob", "kms:*"));
        await using var tab = await console.LogInAsync();
        await tab.FollowAsync("KMS keys");
        await tab.FollowAsync("Create key");
        await tab.FillAsync(("Alias", "payments"), ("Description", "Card data of the shop"), ("Tags", "team=shop"), ("Let the account", "no"));
        await tab.ChooseAsync("Key users", "alice");
        await tab.CheckAsync("new-key");
        await tab.SubmitAsync("Create key");
        Assert.Matches(@"Last used\s+Never", await tab.TextAsync());
        Assert.Matches(@"Created\s+\d{4}-\d\d-\d\d \d\d:\d\d GMT\+5:30", await tab.TextAsync());
        await tab.CheckAsync("key");
        await EncryptAsync("alice", "alias/payments");
        await Assert.ThrowsAsync<KmsClientException>(() => EncryptAsync("bob", "alias/payments"));

        // The administrator may not use the key.
        await tab.FollowAsync("Encrypt and decrypt");
        await tab.Page.Locator(".forbidden").First.HoverAsync();
        await tab.SeeAsync("The key's policy does not give you kms:Encrypt.");

        await tab.FollowAsync("Policy");
        var policy = await tab.Page.GetByLabel("Policy in JSON").InputValueAsync();
        await PreviewAsync(tab, "{", "MalformedPolicyDocumentException");
        Assert.Equal("{", await tab.Page.Locator(".editor textarea").InputValueAsync());
        await PreviewAsync(tab, policy.Replace(alice, alice + "x", StringComparison.Ordinal), $"do not exist: {alice}x");
        await PreviewAsync(tab, policy.Replace("kms:Put*", "kms:Get*", StringComparison.Ordinal), "you could not change the policy again");
        await PreviewAsync(tab, policy.Replace(alice, "*", StringComparison.Ordinal), "gives access to every account");
        console.AddUserIn("444455556666", "partner");
        await PreviewAsync(tab, policy.Replace(alice, "444455556666", StringComparison.Ordinal), "444455556666: Decrypt, Encrypt");
        await PreviewAsync(tab, policy.Replace(alice, bob, StringComparison.Ordinal), "The policy is valid");
        Assert.StartsWith("Decrypt, Encrypt", await tab.TextAsync("tr:has-text('user/bob') [data-label=Gains]"), StringComparison.Ordinal);
        Assert.StartsWith("Decrypt, Encrypt", await tab.TextAsync("tr:has-text('user/alice') [data-label=Loses]"), StringComparison.Ordinal);
        await tab.CheckAsync("policy");
        await tab.PressAsync("Save policy");
        await tab.SeeAsync("Nothing is saved yet");
        await Assert.ThrowsAsync<KmsClientException>(() => EncryptAsync("bob", "alias/payments"));
        await tab.SubmitAsync("Confirm");
        await EncryptAsync("bob", "alias/payments");
        await Assert.ThrowsAsync<KmsClientException>(() => EncryptAsync("alice", "alias/payments"));

        var id = (await DescribeAsync("alias/payments"))["KeyId"]!.ToString();
        await console.KmsAsync(
            "admin",
            "PutKeyPolicy",
            new()
            {
                ["KeyId"] = id,
                ["PolicyName"] = "default",
                ["Policy"] = policy,
            }
        );
        await tab.PressAsync("Save policy");
        await tab.SeeAsync("Somebody has changed the policy since you opened it");

        await tab.FollowAsync("Who used it");
        Assert.Matches(
            @"admin\s+PutKeyPolicy[\s\S]*alice\s+Encrypt\s+payments\s+\S+\s+Denied[\s\S]*bob\s+Encrypt\s+payments\s+\S+\s+OK",
            await tab.TextAsync("table")
        );
    }

    [Fact]
    public async Task Key_is_used_rotated_granted_disabled_and_scheduled_for_deletion()
    {
        console.AddUser("grantee");
        await using var tab = await console.LogInAsync();
        var id = await CreateAsync("Invoices");
        await tab.GoAsync($"key?id={id}&tab=try");
        await tab.FillAsync(("Text", Hostile));
        await tab.PressAsync("Encrypt");
        await tab.FillAsync(("Ciphertext", await tab.TextAsync(".result code")));
        await tab.PressAsync("Decrypt");
        await tab.SeeAsync(Hostile);

        await tab.FollowAsync("Grants");
        await tab.PressAsync("Create grant");
        await tab.ChooseAsync("Grantee", "grantee");
        await tab.FillAsync(("Encrypt", "yes"));
        await tab.PressAsync("Create grant");
        Assert.Equal("Encrypt", await tab.TextAsync("tr:has-text('user/grantee') [data-label=Gains]"));
        await tab.CheckAsync("grant-preview");
        await tab.SubmitAsync("Confirm");
        await EncryptAsync("grantee", id);
        await tab.PressAsync("Revoke");
        await tab.PressAsync("Revoke");
        Assert.Equal("Encrypt", await tab.TextAsync("dialog tr:has-text('user/grantee') [data-label=Loses]"));
        await tab.SubmitAsync("Confirm");
        await Assert.ThrowsAsync<KmsClientException>(() => EncryptAsync("grantee", id));

        await tab.FollowAsync("Details");
        var material = (await DescribeAsync(id))["CurrentKeyMaterialId"]!.ToString();
        await tab.DoAsync("Rotate now");
        Assert.NotEqual(material, (await DescribeAsync(id))["CurrentKeyMaterialId"]!.ToString());
        await tab.DoAsync("Set automatic rotation", null, ("Days", "120"));
        await tab.SeeAsync("Every 120 days");
        await tab.DoAsync("Add alias", null, ("Alias", "invoices"));
        await tab.DoAsync("Add tags", null, ("Tags", "cost + centre=42"));
        await tab.SubmitAsync("Remove tag");
        await tab.SeeAsync("The key has no tags");

        await tab.DoAsync("Disable");
        Assert.Equal("Disabled", (await DescribeAsync("alias/invoices"))["KeyState"]!.ToString());
        await tab.DoAsync("Schedule deletion", null, ("Waiting period", "7"), ("Type invoices", "invoices"));
        await tab.SeeAsync("This key will be deleted on");
        await tab.SubmitAsync("Cancel deletion");
        await tab.SubmitAsync("Enable");
        await EncryptAsync("admin", id);
    }

    [Fact]
    public async Task List_searches_all_pages_and_shows_typed_text_as_text()
    {
        for (var i = 0; i < 26; i++)
        {
            await CreateAsync($"batch {i}");
        }

        await CreateAsync(Hostile);
        await using var tab = await console.LogInAsync();
        await tab.FollowAsync("KMS keys");
        await tab.CheckAsync("keys", alsoDark: true);
        await tab.FillAsync(("Alias, id", "BATCH"));
        await tab.SubmitAsync("Search");
        var first = await tab.Page.Locator("td code").AllInnerTextsAsync();
        await tab.FollowAsync("Next page");
        Assert.Equal((25, 26), (first.Count, first.Union(await tab.Page.Locator("td code").AllInnerTextsAsync()).Count()));

        await tab.FillAsync(("Alias, id", Hostile));
        await tab.SubmitAsync("Search");
        Assert.Contains(Hostile, await tab.TextAsync("table"), StringComparison.Ordinal);
        Assert.Equal(0, await tab.Page.Locator("main img").CountAsync());
        Assert.Contains(",\"'=1+1 <img src=x onerror=alert(1)> \"\"</textarea>\",", await tab.DownloadAsync("Export CSV"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task ListKeyDetails_shows_and_searches_only_what_the_caller_may_read()
    {
        console.AddUser("lister", "kms:ListKeys");
        console.AddUser("stranger");
        var id = await CreateAsync("a confidential project");
        await console.KmsAsync("admin", "CreateAlias", new() { ["AliasName"] = "alias/hidden-name", ["TargetKeyId"] = id });
        await console.KmsAsync(
            "admin",
            "TagResource",
            new() { ["KeyId"] = id, ["Tags"] = new JsonArray(new JsonObject { ["TagKey"] = "owner", ["TagValue"] = "secretary" }) }
        );
        foreach (var text in new[] { "confidential", "hidden-name", "owner=secretary" })
        {
            Assert.Equal(id, Assert.Single(await FindAsync("admin", text))!["KeyId"]!.ToString());
            Assert.Empty(await FindAsync("lister", text));
        }

        Assert.Equal($$"""[{"KeyId":"{{id}}"}]""", (await FindAsync("lister", id)).ToJsonString());
        Assert.Single(await FindAsync("admin", id, "Enabled"));
        Assert.Empty(await FindAsync("admin", id, "Disabled"));
        Assert.Empty(await FindAsync("lister", id, "Enabled"));
        await Assert.ThrowsAsync<KmsClientException>(() => FindAsync("stranger", id));

        async Task<JsonArray> FindAsync(string user, string text, string? state = null) =>
            (await console.KmsAsync(user, "ListKeyDetails", Aws.Members.Compact(new() { ["Text"] = text, ["KeyState"] = state })))!["Keys"]!.AsArray();
    }

    private static async Task PreviewAsync(Tab tab, string policy, string expected)
    {
        await tab.FillAsync(("Policy in JSON", policy));
        await tab.PressAsync("Preview changes");
        await tab.SeeAsync(expected);
    }

    private Task<JsonNode?> EncryptAsync(string user, string key) => console.KmsAsync(user, "Encrypt", new() { ["KeyId"] = key, ["Plaintext"] = "aGk=" });

    private async Task<JsonNode> DescribeAsync(string key) => (await console.KmsAsync("admin", "DescribeKey", new() { ["KeyId"] = key }))!["KeyMetadata"]!;

    private async Task<string> CreateAsync(string description) =>
        (await console.KmsAsync("admin", "CreateKey", new() { ["Description"] = description }))!["KeyMetadata"]!["KeyId"]!.ToString();
}
