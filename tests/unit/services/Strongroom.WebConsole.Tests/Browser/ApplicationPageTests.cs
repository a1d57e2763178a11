using Strongroom.WebConsole.Serving;

namespace Strongroom.WebConsole.Tests.Browser;

[Collection<InBrowser>]
public sealed class ApplicationPageTests(ServedConsole console)
{
    [Fact]
    public async Task Application_shows_its_credentials_and_keys_as_far_as_the_person_may_see_them()
    {
        var password = Path.Combine(console.Layout.Customer, "admin.password");
        console
            .Deployment.Strongroom(
                "app",
                "create",
                "billing",
                "--adopt-keys",
                "--out",
                Path.Combine(console.Deployment.Dir, "billing.bundle"),
                "--as-password-file",
                password
            )
            .MustSucceed();
        var key = (await console.KmsAsync("admin", "CreateKey", []))!["KeyMetadata"].Text("KeyId");
        await console.KmsAsync("admin", "CreateAlias", new() { ["AliasName"] = "alias/billing/cards", ["TargetKeyId"] = key });

        await using var tab = await console.LogInAsync();
        await tab.FollowAsync("People and programs");
        await tab.FollowAsync("Applications");
        await tab.FillAsync(("Name", "billing"));
        await tab.SubmitAsync("Search");
        Assert.Matches(@"^\s*billing\s+Yes\s+Yes\s+1\s*$", await tab.TextAsync("tbody"));
        await tab.CheckAsync("applications");
        await tab.FollowAsync("billing");
        Assert.Matches(@"^\s*Access key\s+AKIA\w+\s+Active", await tab.TextAsync("tbody"));

        await tab.FollowAsync("log in to the cluster");
        await tab.FillAsync(("User", "admin"), ("Password", File.ReadAllText(password).Trim()));
        await tab.SubmitAsync("Log in to the cluster");
        await tab.GoAsync("application?id=billing");
        Assert.Matches(@"^\s*Password\s+billing\s+Active[\s\S]*Access key", await tab.TextAsync("tbody"));
        await tab.CheckAsync("application");
        await tab.FollowAsync("HSM keys");
        await tab.SeeAsync("can use no secret or private key");
        await tab.GoAsync("application?id=billing&tab=kms");
        Assert.Matches(@"billing/cards\s+xx-central-1\s+Enabled\s+Policies\s+Decrypt, Encrypt", await tab.TextAsync("tbody"));
        await tab.FollowAsync("billing/cards");
        await tab.SeeAsync(key);

        console.AddUser("app-reader", "strongroom:*");
        console.AddUserIn("555566667777", "app-stranger", "*");
        using var reader = await HttpPerson.LogInAsync(console, "app-reader");
        using var stranger = await HttpPerson.LogInAsync(console, "app-stranger");
        Assert.Contains("perform: iam:SimulatePrincipalPolicy", await reader.GetAsync("application?id=billing&tab=kms"), StringComparison.Ordinal);
        Assert.Contains("There is no application admin", await reader.GetAsync("application?id=admin"), StringComparison.Ordinal);
        console.AddUser("app-lister", "strongroom:*", "iam:SimulatePrincipalPolicy", "kms:ListKeys");
        using var lister = await HttpPerson.LogInAsync(console, "app-lister");
        var limited = await lister.GetAsync("application?id=billing&tab=kms");
        Assert.Matches("Hidden keys: [1-9]", limited);
        Assert.DoesNotContain(key, limited, StringComparison.Ordinal);
        foreach (var page in (string[])["applications", "application?id=billing"])
        {
            Assert.Contains("the applications belong to another account", await stranger.GetAsync(page), StringComparison.Ordinal);
        }
    }
}
