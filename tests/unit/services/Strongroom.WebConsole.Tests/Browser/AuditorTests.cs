namespace Strongroom.WebConsole.Tests.Browser;

[Collection<InShop>]
public sealed class AuditorTests(ShopConsole shop)
{
    [Fact]
    public async Task Event_has_seconds_alias_and_address_and_is_found_by_its_request_id()
    {
        await using var tab = await shop.LogInAsync("aaron");
        await tab.FollowAsync("Activity");
        await tab.FollowAsync("Last 24 hours");
        await tab.CheckAsync("shop-activity", alsoDark: true);
        await tab.FillAsync(("User", "dana"), ("Show", "refused"));
        await tab.SubmitAsync("Search");
        Assert.Matches(@"\d\d:\d\d:\d\d UTC\s+IAM dana\s+GenerateDataKey\s+prod/\w+\s+127[\d.]+\s+Denied", await tab.TextAsync(".event"));

        var before = await WidthsAsync();
        await tab.PressAsync("GenerateDataKey");
        Assert.Equal(before, await WidthsAsync());
        Assert.Equal(
            (await tab.Page.Locator(".event").First.BoundingBoxAsync())!.Width,
            (await tab.Page.Locator(".details td").First.BoundingBoxAsync())!.Width
        );
        await tab.CheckAsync("event");

        var request = await tab.TextAsync("[data-label='Request id'] code");
        await tab.FillAsync(("User", ""), ("Show", "changes"), ("Request id", request));
        await tab.SubmitAsync("Search");
        await tab.SeeAsync("1 event on this page");
        Assert.Matches($"\"127[\\d.]+\",\"{request}\"", await tab.DownloadAsync("Export CSV"));

        Task<int[]> WidthsAsync() => tab.Page.Locator("th").EvaluateAllAsync<int[]>("cells => cells.map(cell => cell.offsetWidth)");
    }

    [Fact]
    public async Task Auditor_of_a_cluster_is_named_as_one_and_can_only_read()
    {
        const string Password = "a-password-1";
        using var officer = await HttpPerson.LogInAsync(shop, "olivia");
        var (file, admin) = (Path.Combine(shop.Deployment.Dir, "audrey.password"), Path.Combine(shop.Layout.Customer, "admin.password"));
        File.WriteAllText(file, Password);
        shop.Deployment.Strongroom("user", "create", "audrey", "--role", "auditor", "--password-file", file, "--as-password-file", admin).MustSucceed();
        foreach (var role in (string[])["admin", "auditor"])
        {
            await officer.PostAsync($"cluster/login?id={shop.Cluster}", $"user=audrey&role={role}&password={Password}");
            foreach (var tab in (string[])["users", "keys", "approvals"])
            {
                var page = await officer.GetAsync($"cluster?id={shop.Cluster}&tab={tab}");
                Assert.Contains("as the auditor audrey", page, StringComparison.Ordinal);
                Assert.DoesNotMatch("notice bad|Create user|Change quorum|Delete the user", page);
            }

            Assert.Contains("\"CreateUser\",\"audrey\"", await officer.GetAsync("activity/export?key=audrey"), StringComparison.Ordinal);
            await officer.PostAsync($"cluster/logout?id={shop.Cluster}");
        }
    }

    [Fact]
    public async Task Timeline_pages_in_both_directions_within_its_time()
    {
        await using var tab = await shop.LogInAsync("aaron");
        await tab.GoAsync("activity?show=changes&hours=24");
        var newest = await tab.TextAsync("tbody");
        await tab.FollowAsync("Older events");
        Assert.NotEqual(newest, await tab.TextAsync("tbody"));
        await tab.FollowAsync("Newer events");
        Assert.Equal(newest, await tab.TextAsync("tbody"));
        await tab.GoAsync("activity?show=changes&hours=0");
        await tab.SeeAsync("No events match");
    }

    [Fact]
    public async Task Filters_find_exactly_one_user_and_the_targets_of_hsm_events()
    {
        using var officer = await HttpPerson.LogInAsync(shop, "olivia");
        Assert.DoesNotContain("olivia", await officer.GetAsync($"activity/export?user=arn:aws:iam::{shop.Account}:user/oliv"), StringComparison.Ordinal);
        Assert.Contains("olivia", await officer.GetAsync($"activity/export?user=arn:aws:iam::{shop.Account}:user/olivia"), StringComparison.Ordinal);

        var password = File.ReadAllText(Path.Combine(shop.Layout.Customer, "admin.password")).Trim();
        await officer.PostAsync($"cluster/login?id={shop.Cluster}", $"user=admin&role=admin&password={Uri.EscapeDataString(password)}");
        Assert.Contains("\"admin\",\"CreateUser\",\"crypto_user\"", await officer.GetAsync("activity/export?key=crypto_user"), StringComparison.Ordinal);
    }
}
