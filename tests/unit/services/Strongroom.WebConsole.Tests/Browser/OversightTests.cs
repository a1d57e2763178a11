namespace Strongroom.WebConsole.Tests.Browser;

/// <summary>Pages for security officers and for billing: violations of key rules, and this month's cost.</summary>
[Collection<InBrowser>]
public sealed class OversightTests(ServedConsole console)
{
    [Fact]
    public async Task Rules_page_lists_a_kms_key_with_imported_material_and_names_a_wrong_rule()
    {
        const string Account = "333333333333";
        var rules = Path.Combine(console.Deployment.Dir, "key-rules.json");
        console.AddUserIn(Account, "officer", "kms:*");
        await console.KmsAsync("officer", "CreateKey", []);
        var imported = (string)(await console.KmsAsync("officer", "CreateKey", new() { ["Origin"] = "EXTERNAL" }))!["KeyMetadata"]!["KeyId"]!;
        await using var tab = await console.LogInAsync("officer");
        await tab.FollowAsync("Key rules");
        await tab.SeeAsync("No rules apply");
        try
        {
            File.WriteAllText(rules, $$"""{ "accounts": { "{{Account}}": { "non_extractable": true, "rotate_within_days": 1 } } }""");
            await tab.FollowAsync("Key rules");
            Assert.Matches($@"^{imported}\s+Only in the HSMs\s+Violated\s+its material was imported[^\n]*\s*$", await tab.TextAsync("tbody"));
            await tab.SeeAsync("Key material must be at most 1 day old.");
            await tab.CheckAsync("rules");
            await tab.FollowAsync("Overview");
            await tab.SeeAsync("The KMS keys have 1 violation of the key rules.");
            File.WriteAllText(rules, """{ "accounts": { "*": { "rotate": 1 } } }""");
            await tab.GoAsync("rules");
            await tab.SeeAsync("unknown name \"rotate\"");
        }
        finally
        {
            File.Delete(rules);
        }
    }

    [Fact]
    public async Task Overview_shows_the_cost_when_there_is_a_price_list()
    {
        var prices = Path.Combine(console.Deployment.Dir, "prices.json");
        await using var tab = await console.LogInAsync();
        for (var attempt = 0; !(await tab.TextAsync()).Contains("No price list", StringComparison.Ordinal); attempt++)
        {
            Assert.True(attempt < 150, "usage is counted once a minute");
            await RealTime.PassAsync(TimeSpan.FromSeconds(2));
            await tab.Page.ReloadAsync();
        }

        File.WriteAllText(prices, """{ "currency": "CHF", "hsm_hour": 1.60 }""");
        await tab.Page.ReloadAsync();
        File.Delete(prices);
        Assert.Matches(@"\d\.\d\d CHF", await tab.TextAsync());
    }

    [Fact]
    public async Task Overview_tells_an_outage_from_a_missing_permission()
    {
        using var admin = await HttpPerson.LogInAsync(console);
        var socket = new ConsoleFiles(console.Layout).Socket;
        File.Move(socket, socket + ".away");
        var page = await admin.GetAsync("./");
        File.Move(socket + ".away", socket, overwrite: true);

        Assert.Contains("ServiceUnavailable", page, StringComparison.Ordinal);
        Assert.DoesNotContain("permission", page, StringComparison.Ordinal);
    }
}
