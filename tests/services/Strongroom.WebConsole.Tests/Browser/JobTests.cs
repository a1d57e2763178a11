using Strongroom.Aws.Identities;

namespace Strongroom.WebConsole.Tests.Browser;

/// <summary>The policies that the manual offers for three jobs.</summary>
[Collection<InShop>]
public sealed class JobTests(ShopConsole shop)
{
    [Theory]
    [InlineData("developer", "Overview, KMS keys, Use a key")]
    [InlineData("key-administrator", "Overview, KMS keys, Use a key, Key stores, KMIP, Key rules, People and programs, Activity")]
    [InlineData("auditor", "Overview, Clusters, KMS keys, Use a key, Key stores, KMIP, Key rules, People and programs, Activity")]
    public async Task Menu_offers_only_pages_without_a_refusal(string job, string sections)
    {
        var (name, policy) = ($"z-{job}", File.ReadAllText(Path.Combine(Programs.Repository, "docs", "operate", "policies", $"{job}.json")));
        shop.AddUser(name);
        shop.Change(all => all.WithPolicy(all.Find(shop.Account, name), new UserPolicy("job", policy)));
        try
        {
            await using var tab = await shop.LogInAsync(name);
            await tab.CheckAsync($"first-page-of-{job}");
            var offered = await tab.Page.Locator("nav[aria-label=Sections] a").AllInnerTextsAsync();
            Assert.Equal(sections, string.Join(", ", offered));
            foreach (var section in offered)
            {
                await tab.FollowAsync(section);
                Assert.DoesNotContain("not authorized", await tab.TextAsync(), StringComparison.Ordinal);
            }
        }
        finally
        {
            shop.Change(all => all.WithoutUser(all.Find(shop.Account, name)));
        }
    }
}
