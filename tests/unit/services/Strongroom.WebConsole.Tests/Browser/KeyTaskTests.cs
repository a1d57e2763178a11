using System.Text.Json.Nodes;
using Strongroom.Aws.Clients;
using Strongroom.Aws.Identities;
using Strongroom.WebConsole.Serving;

namespace Strongroom.WebConsole.Tests.Browser;

/// <summary>The usual tasks with keys. Each person has only the policy that the manual offers for their job.</summary>
[Collection<InBrowser>]
public sealed class KeyTaskTests(ServedConsole console)
{
    [Fact]
    public async Task Key_administrator_sees_who_can_use_a_key_and_who_would_gain_by_an_alias()
    {
        await CreateKeyAsync("hr/salaries");
        Array.ForEach(["hr", "web"], AddApplication);
        await using var tab = await OpenKeyAsync("kim", "See who can use a key", "hr/salaries");
        await tab.FollowAsync("Policy");
        Assert.Equal("Encrypt", await tab.TextAsync("tr:has-text('user/hr-app') [data-label=Permissions]"));
        Assert.DoesNotContain("web-app", await tab.TextAsync("table"), StringComparison.Ordinal);

        await tab.FollowAsync("Details");
        await tab.PressAsync("Add alias");
        await tab.FillAsync(("Alias", "web/from-hr"));
        await tab.PressAsync("Add alias");
        Assert.Equal("Encrypt", await tab.TextAsync("tr:has-text('user/web-app') [data-label=Gains]"));
        await Assert.ThrowsAsync<KmsClientException>(() => EncryptAsync("web-app", "alias/hr/salaries"));
    }

    [Fact]
    public async Task Key_administrator_disables_a_leaked_key_and_its_replica()
    {
        var key = await CreateKeyAsync("leaked", new() { ["MultiRegion"] = true });
        await console.KmsAsync("admin", "ReplicateKey", new() { ["KeyId"] = key, ["ReplicaRegion"] = "xx-west-1" });
        await using var tab = await OpenKeyAsync("kai", "Manage a key", "leaked");
        await tab.PressAsync("Disable");
        await tab.SeeAsync("does not change the same key in xx-west-1");
        await tab.SubmitAsync("Disable");
        await Assert.ThrowsAsync<KmsClientException>(() => EncryptAsync("admin", key));
        await tab.FollowAsync("xx-west-1");
        await tab.SeeAsync($"arn:aws:kms:xx-west-1:{console.Account}:key/{key}");
        await tab.DoAsync("Disable");
        Assert.Equal("Disabled", await tab.TextAsync(".title .badge"));
    }

    [Fact]
    public async Task Key_administrator_schedules_and_cancels_a_deletion()
    {
        await CreateKeyAsync("retired");
        await using var tab = await OpenKeyAsync("kit", "Manage a key", "retired");
        await tab.DoAsync("Schedule deletion", null, ("Type retired", "retired"));
        Assert.Equal("Pending deletion", await tab.TextAsync(".title .badge"));
        await tab.SubmitAsync("Cancel deletion");
        Assert.Equal("Disabled", await tab.TextAsync(".title .badge"));
    }

    [Fact]
    public async Task Key_administrator_gives_an_application_access()
    {
        var (key, application) = (await CreateKeyAsync("parcels"), console.AddUser("shipping"));
        await using var tab = await OpenKeyAsync("kay", "Manage a key", "parcels");
        await tab.FollowAsync("Grants");
        await tab.PressAsync("Create grant");
        await tab.FillAsync(("Or the ARN", application), ("Encrypt", "yes"));
        await tab.PressAsync("Create grant");
        Assert.Equal("Encrypt", await tab.TextAsync("tr:has-text('user/shipping') [data-label=Gains]"));
        await tab.SubmitAsync("Confirm");
        await EncryptAsync("shipping", key);
    }

    [Fact]
    public async Task Auditor_sees_who_changed_which_lines_of_a_policy()
    {
        var (first, second) = (console.AddUser("ledger-reader"), console.AddUser("ledger-writer"));
        var (key, officer) = (await CreateKeyAsync("ledger"), console.AddPerson("kurt", "key-administrator"));
        await console.KmsAsync("admin", "PutKeyPolicy", new() { ["KeyId"] = key, ["Policy"] = PolicyFor(first) });
        await Assert.ThrowsAsync<KmsClientException>(() =>
            console.KmsAsync("admin", "PutKeyPolicy", new() { ["KeyId"] = key, ["Policy"] = PolicyFor(first + "x") })
        );
        await console.KmsAsync("admin", "ReplaceKeyPolicy", new() { ["KeyId"] = key }); // without an approval, so it changes nothing
        await console.KmsAsync(
            officer,
            "PutKeyPolicy",
            new() { ["KeyId"] = key, ["Policy"] = PolicyFor(second).Replace("Use", "<b>Use</b>", StringComparison.Ordinal) }
        );

        await using var tab = await console.LogInAsync(console.AddPerson("anna", "auditor"));
        await tab.FollowAsync("Review policy changes");
        await tab.FillAsync(("Target", "ledger"));
        await tab.SubmitAsync("Search");
        Assert.Matches(@"IAM kurt\s+PutKeyPolicy\s+ledger", await tab.TextAsync(".event"));
        await tab.PressAsync("PutKeyPolicy");
        await tab.SeeAsync("Compared with the policy that admin set with PutKeyPolicy");
        Assert.Equal(["\"Sid\": \"Use\",", $"\"AWS\": \"{first}\""], await LinesAsync("del"));
        Assert.Equal(["\"Sid\": \"<b>Use</b>\",", $"\"AWS\": \"{second}\""], await LinesAsync("ins"));
        await tab.CheckAsync("policy-difference", alsoDark: true);
        Assert.Contains("set with CreateKey", await tab.Page.Locator(".details").Last.TextContentAsync(), StringComparison.Ordinal);

        async Task<IEnumerable<string>> LinesAsync(string kind) =>
            (await tab.Page.Locator($".diff:visible {kind} code").AllInnerTextsAsync()).Select(line => line.Trim());
    }

    [Fact]
    public async Task First_change_of_a_replica_is_compared_with_its_own_policy()
    {
        var key = await CreateKeyAsync("mirrored", new() { ["MultiRegion"] = true });
        var policy = PolicyFor(console.AddUser("mirror"));
        await console.KmsAsync(
            "admin",
            "ReplicateKey",
            new()
            {
                ["KeyId"] = key,
                ["ReplicaRegion"] = "xx-west-1",
                ["Policy"] = policy,
            }
        );
        await console.KmsAsync("admin", "PutKeyPolicy", new() { ["KeyId"] = key, ["Policy"] = policy });
        using var admin = await HttpPerson.LogInAsync(console);
        var form = $"policy={Uri.EscapeDataString(policy)}&shown={Logins.Secrets.Hash(policy)}";
        await admin.PostAsync($"key/change?id={key}&do=PutKeyPolicy&region=xx-west-1", form);
        Assert.Matches(
            @"set with ReplicateKey[\s\S]*The text has not changed[\s\S]*set with CreateKey[\s\S]*<ins",
            await admin.GetAsync($"activity?key={key}&operation=PutKeyPolicy")
        );
    }

    [Fact]
    public async Task Auditor_exports_a_month_and_verifies_the_log()
    {
        var key = await CreateKeyAsync("exported");
        await using var tab = await console.LogInAsync(console.AddPerson("arno", "auditor"));
        await tab.FollowAsync("Export a month of activity");
        Assert.Contains(
            $"\"CreateKey\",\"arn:aws:kms:xx-central-1:{console.Account}:key/{key}\"",
            await tab.DownloadAsync("Export CSV"),
            StringComparison.Ordinal
        );
        await tab.FollowAsync("Overview");
        await tab.FollowAsync("Verify the log");
        await tab.SubmitAsync("Verify the trail");
        await tab.SeeAsync("calls are unchanged");
    }

    [Fact]
    public async Task Deletion_of_a_user_names_its_keys_and_their_policies_can_still_be_saved()
    {
        var leaver = console.AddUser("leaving");
        var (named, granted) = (await CreateKeyAsync("named", new() { ["Policy"] = PolicyFor(leaver) }), await CreateKeyAsync("granted"));
        await console.KmsAsync(
            "admin",
            "CreateGrant",
            new()
            {
                ["KeyId"] = granted,
                ["GranteePrincipal"] = leaver,
                ["Operations"] = new JsonArray("Decrypt"),
            }
        );
        await using var admin = await console.LogInAsync();
        await admin.GoAsync("person?id=leaving");
        await admin.PressAsync("Delete user");
        await admin.FillAsync(("Type", "leaving"));
        await admin.PressAsync("Delete user");
        Assert.Matches(
            @"granted\s+xx-central-1\s+A grant\s+Decrypt\s+named\s+xx-central-1\s+Key policy\s+Encrypt",
            await admin.TextAsync("dialog[open] tbody")
        );
        await admin.CheckAsync("delete-user", alsoDark: true);
        await EncryptAsync("leaving", named);
        await admin.SubmitAsync("Confirm");
        await admin.SeeAsync("leaving was deleted");

        await using var tab = await OpenKeyAsync("kara", "Manage a key", "named");
        await tab.FollowAsync("Policy");
        await tab.SeeAsync("is the deleted user leaving");
        await tab.CheckAsync("deleted-user");
        await tab.SubmitAsync("Save policy");
        await tab.SeeAsync("is a deleted user");
        Assert.DoesNotContain("Other accounts", await tab.TextAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Role_can_be_deleted_after_a_warning_if_the_kms_refuses_to_list_its_keys()
    {
        const string Trust = """{"Statement":{"Effect":"Allow","Principal":{"AWS":"*"},"Action":"sts:AssumeRole"}}""";
        console.AddUser("registrar", "iam:*");
        console.Change(all => all.WithRole(console.Account, "unneeded", Trust, 3600, DateTimeOffset.UtcNow));
        await using var tab = await console.LogInAsync("registrar");
        await tab.GoAsync("person?kind=Role&id=unneeded");
        await tab.PressAsync("Delete role");
        await tab.FillAsync(("Type", "unneeded"));
        await tab.PressAsync("Delete role");
        await tab.SeeAsync("The keys in xx-central-1 were not checked");
        await tab.SubmitAsync("Confirm");
        await tab.SeeAsync("unneeded was deleted");
    }

    [Theory]
    [InlineData("use")]
    [InlineData("keys")]
    public async Task Search_names_the_missing_permission_for_aliases(string page)
    {
        await CreateKeyAsync($"cards-{page}/prod");
        AddApplication($"cards-{page}");
        using var developer = await HttpPerson.LogInAsync(console, $"cards-{page}-app");
        Assert.Contains("you need the permission kms:ListAliases", await developer.GetAsync($"{page}?text=cards-{page}/prod"), StringComparison.Ordinal);
    }

    private string PolicyFor(string user) =>
        $$"""
            {"Version":"2012-10-17","Statement":[{"Effect":"Allow","Principal":{"AWS":"arn:aws:iam::{{console.Account}}:root"},"Action":"kms:*","Resource":"*"},
            {"Sid":"Use","Effect":"Allow","Principal":{"AWS":"{{user}}"},"Action":"kms:Encrypt","Resource":"*"}]}
            """;

    private void AddApplication(string team)
    {
        var policy = $$"""
            {"Statement":{"Effect":"Allow","Action":"kms:Encrypt","Resource":"*","Condition":{"ForAnyValue:StringLike":{"kms:ResourceAliases":"alias/{{team}}/*"} } } }
            """;
        console.AddUser($"{team}-app");
        console.Change(all => all.WithPolicy(all.FindUser(console.Account, $"{team}-app"), new UserPolicy("team", policy)));
    }

    private async Task<Tab> OpenKeyAsync(string person, string task, string alias)
    {
        var tab = await console.LogInAsync(console.AddPerson(person, "key-administrator"));
        await tab.FollowAsync(task);
        await tab.FillAsync(("Alias, id", alias));
        await tab.SubmitAsync("Search");
        await tab.FollowAsync(alias);
        return tab;
    }

    private async Task<string> CreateKeyAsync(string alias, JsonObject? input = null)
    {
        var key = (await console.KmsAsync("admin", "CreateKey", input ?? []))!["KeyMetadata"].Text("KeyId");
        await console.KmsAsync("admin", "CreateAlias", new() { ["AliasName"] = $"alias/{alias}", ["TargetKeyId"] = key });
        return key;
    }

    private Task<JsonNode?> EncryptAsync(string user, string key) => console.KmsAsync(user, "Encrypt", new() { ["KeyId"] = key, ["Plaintext"] = "aGk=" });
}
