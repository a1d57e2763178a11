using Strongroom.Aws.Identities;

namespace Strongroom.WebConsole.Tests.Browser;

[Collection<InShop>]
public sealed class ForbiddenActionTests(ShopConsole shop)
{
    private const string Key = "key?id=alias/prod/orders";

    private string[] Pages =>
        [
            "keys",
            "keys/new",
            Key,
            Key + "&tab=policy",
            "key?id=alias/staging/payments&tab=grants",
            Key + "&tab=try",
            "stores",
            "clusters",
            "backups",
            $"cluster?id={shop.Cluster}",
            $"cluster?id={shop.Cluster}&tab=users",
            "people",
            "people?kind=Role",
            "person?id=dana",
            "sessions",
            "activity",
        ];

    [Fact]
    public async Task Auditor_can_press_no_action_on_any_page_and_reads_why()
    {
        await using var tab = await shop.LogInAsync("aaron");
        foreach (var page in Pages)
        {
            await tab.GoAsync(page);
            var enabled = await tab.Page.Locator("main :is(.opens, form[method=post] button, a.primary):not(:disabled):visible").AllInnerTextsAsync();
            Assert.Equal((page, ""), (page, string.Join(", ", enabled.Except(["Show the policy"]))));
            Assert.True(await tab.Page.Locator(".forbidden").CountAsync() > 0, page);
        }

        await tab.GoAsync(Key);
        await tab.Page.Locator(".forbidden:has-text('Schedule deletion')").First.FocusAsync();
        await tab.SeeAsync("You need the permission kms:ScheduleKeyDeletion.");
        await tab.CheckAsync("forbidden", alsoDark: true);
    }

    [Fact]
    public async Task Officer_can_press_every_action_and_every_dialog_fits_a_phone()
    {
        await using var tab = await shop.LogInAsync("olivia");
        await tab.Page.SetViewportSizeAsync(375, 800);
        foreach (var page in Pages)
        {
            await tab.GoAsync(page);
            const string TooWide = """
                [document.documentElement, ...document.querySelectorAll("dialog")]
                    .filter(part => { part.showModal?.(); const isWide = part.scrollWidth > part.clientWidth; part.close?.(); return isWide; }).length
                """;
            Assert.Equal((page, 0, 0), (page, await tab.Page.Locator(".forbidden").CountAsync(), await tab.Page.EvaluateAsync<int>(TooWide)));
        }
    }

    // An action stays enabled if its form can still meet a condition.
    [Theory]
    [InlineData(Key, "Schedule deletion", "Allow", "*", "{'NumericLessThan':{'kms:ScheduleKeyDeletionPendingWindowInDays':'10'}}", true)]
    [InlineData(Key, "Schedule deletion", "Deny", "*", "{'NumericGreaterThan':{'kms:ScheduleKeyDeletionPendingWindowInDays':'10'}}", true)]
    [InlineData(Key, "Schedule deletion", "Deny", "*", "{'StringEquals':{'aws:ResourceTag/team':'checkout'}}", false)]
    [InlineData(Key, "Schedule deletion", "Allow", "*", "{'StringEquals':{'aws:ResourceTag/team':'finance'}}", false)]
    [InlineData(Key, "Schedule deletion", "Allow", "*", "{'IpAddress':{'aws:SourceIp':'192.0.2.0/24'}}", false)]
    [InlineData(Key, "Schedule deletion", "Allow", "arn:aws:kms:*:*:key/other", null, false)]
    [InlineData("keys", "Create key", "Allow", "*", "{'StringEquals':{'kms:KeySpec':'HMAC_256'}}", true)]
    [InlineData("keys", "Create key", "Allow", "arn:aws:kms:*:*:key/other", null, false)]
    [InlineData("people", "Create user", "Allow", "arn:aws:iam::*:user/ci-*", null, true)]
    [InlineData("people", "Create user", "Deny", "arn:aws:iam::*:user/ci-*", null, true)]
    [InlineData("people", "Create user", "Deny", "*", null, false)]
    public async Task Action_is_disabled_only_if_no_input_could_pass(
        string page,
        string button,
        string effect,
        string resource,
        string? condition,
        bool isEnabled
    )
    {
        var rule =
            $"'Effect':'{effect}','Action':['kms:Schedule*','kms:CreateKey','iam:CreateUser'],'Resource':'{resource}'{(condition is null ? "" : $",'Condition':{condition}")}";
        var others = effect == "Deny" ? "'*'" : "['kms:List*','kms:Describe*','iam:List*']";
        var policy = $$"""{'Statement':[{'Effect':'Allow','Action':{{others}},'Resource':'*'},{{{rule}}}]}""".Replace('\'', '"');
        shop.AddUser("intern");
        shop.Change(all => all.WithPolicies(all.FindUser(shop.Account, "intern"), [new UserPolicy("limited", policy)]));
        using var intern = await HttpPerson.LogInAsync(shop, "intern");
        var markup = await intern.GetAsync(page);
        shop.Change(all => all.WithoutUser(all.FindUser(shop.Account, "intern")));

        Assert.Contains($">{button}<", markup, StringComparison.Ordinal);
        Assert.Equal(isEnabled, !markup.Contains($"<button disabled>{button}<", StringComparison.Ordinal));
    }
}
