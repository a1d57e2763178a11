using System.Net;
using System.Text.RegularExpressions;
using Strongroom.Aws.Identities;

namespace Strongroom.WebConsole.Tests.Browser;

/// <summary>The policies that the manual offers for three jobs.</summary>
[Collection<InShop>]
public sealed class JobTests(ShopConsole shop)
{
    private const string All = "Overview, Clusters, KMS keys, Use a key, Key stores, KMIP, Key rules, People and programs, Activity",
        Oversight = "See who can use a key, Review policy changes, Export a month of activity";

    [Theory]
    [InlineData("developer", "Overview, KMS keys, Use a key", "", "Keys that you can use")]
    [InlineData("key-administrator", All, $"Create a key, Manage a key, {Oversight}", "Recent changes of keys")]
    [InlineData("auditor", All, $"{Oversight}, Verify the log", "Deployment")]
    public async Task Menu_and_first_page_fit_the_job_and_no_link_ends_in_a_refusal(string job, string sections, string tasks, string card)
    {
        var name = shop.AddPerson($"z-{job}", job);
        try
        {
            await using var tab = await shop.LogInAsync(name);
            await tab.CheckAsync($"first-page-of-{job}");
            Assert.Equal(sections, string.Join(", ", await tab.Page.Locator("nav[aria-label=Sections] a").AllInnerTextsAsync()));
            Assert.Equal(tasks, string.Join(", ", await tab.Page.Locator(".tasks a").AllInnerTextsAsync()));
            Assert.Contains(card, await tab.Page.Locator("section h2").AllInnerTextsAsync());
            Assert.DoesNotContain("Ask a key's administrator", await tab.TextAsync(), StringComparison.Ordinal);
            Assert.Empty(await FindRefusalsAsync(name));
        }
        finally
        {
            shop.Change(all => all.WithoutUser(all.FindUser(shop.Account, name)));
        }
    }

    // Follows one link of each kind, beginning with the first page. Rows of events are left out, because they show other people's refusals.
    private async Task<List<string>> FindRefusalsAsync(string user)
    {
        using var person = await HttpPerson.LogInAsync(shop, user);
        var (open, kinds, refused) = (new Queue<string>(["./"]), new HashSet<string>(), new List<string>());
        while (open.TryDequeue(out var address))
        {
            var page = Regex.Replace(await person.GetAsync(address), "<table class=\"events\">.*?</table>", "", RegexOptions.Singleline);
            if (page.StartsWith("<!doctype", StringComparison.Ordinal) && Regex.IsMatch(page, "not authorized|AccessDenied|be shown</h1>"))
            {
                refused.Add(address);
            }

            var links = Regex.Matches(page, "<a [^>]*?href=\"(?!otpauth:)([^\"#]+)").Select(link => WebUtility.HtmlDecode(link.Groups[1].Value));
            links.Where(link => kinds.Add(link.Split('?')[0] + Regex.Match(link, "(tab|kind)=\\w+"))).ToList().ForEach(open.Enqueue);
        }

        Assert.Contains("key", kinds);
        return refused;
    }
}
