using System.Security.Cryptography;
using Strongroom.WebConsole.Serving;

namespace Strongroom.WebConsole.Tests.Browser;

[Collection<InShop>]
public sealed class OfficerTests(ShopConsole shop)
{
    [Fact]
    public async Task Overview_draws_the_deployment_and_gives_each_problem_a_sentence_and_a_link()
    {
        await using var tab = await shop.LogInAsync("olivia");
        Assert.Matches(
            @"Endpoint\s+Serving\s+KMS\s+Serving[\s\S]*production\s+Active(\s+Zone \S+\s+hsm-\w+\s+Active){3}\s+Store SQLite\s+Healthy[\s\S]*Backups\s+(Backed up|Lacks keys)[\s\S]*xx-west-1\s+Keys\s+1",
            await tab.TextAsync(".picture")
        );
        await tab.CheckAsync("shop", alsoDark: true);
        await tab.FollowAsync("See the keys");
        Assert.StartsWith("test/exports", (await tab.TextAsync("tbody")).Trim(), StringComparison.Ordinal);

        var hsm = shop.Deployment.Status().GetProperty("hsms")[2];
        var (id, pid) = (hsm.GetProperty("hsm").GetString(), hsm.GetProperty("pid").ToString());
        Programs.Run("kill", ["-STOP", pid]).MustSucceed();
        try
        {
            await tab.FollowAsync("Overview");
            Assert.Equal($"{id} does not serve.", await tab.TextAsync(".attention .bad span"));
            Assert.StartsWith(id, await tab.TextAsync(".zone .node:has(.bad)"), StringComparison.Ordinal);
            await tab.FollowAsync("See what to do");
        }
        finally
        {
            Programs.Run("kill", ["-CONT", pid]);
            shop.Deployment.WaitUntilServing();
        }

        await tab.CheckAsync("health");
    }

    [Fact]
    public async Task Deletion_shows_last_use_and_region_and_needs_the_alias()
    {
        await using var tab = await shop.LogInAsync("olivia");
        await tab.GoAsync("key?id=alias/prod/payments");
        await tab.PressAsync("Schedule deletion");
        Assert.Matches(@"Last used\s+(Just now|\d+ minutes? ago)\s+GenerateDataKey.*\s+Region\s+xx-central-1", await tab.TextAsync("dialog[open]"));
        await tab.CheckAsync("delete-key", alsoDark: true);
        await tab.FillAsync(("Type prod/payments", "test/payments"));
        await tab.PressAsync("Schedule deletion");
        await tab.SeeAsync("Nothing was changed. Type prod/payments to confirm.");
        await tab.PressAsync("Cancel");
        Assert.Equal("Enabled", (await shop.KmsAsync("olivia", "DescribeKey", new() { ["KeyId"] = "alias/prod/payments" }))!["KeyMetadata"].Text("KeyState"));
    }

    [Fact]
    public async Task Policy_editor_has_line_numbers_a_diff_and_the_present_access()
    {
        await using var tab = await shop.LogInAsync("olivia");
        await tab.GoAsync("key?id=alias/staging/payments&tab=policy");
        Assert.Matches(
            @"user/checkout-service\s+Policies\s+Decrypt, Encrypt, GenerateDataKey\s+user/dana\s+A grant\s+Decrypt, Encrypt",
            await tab.TextAsync("table")
        );
        var policy = await tab.Page.GetByLabel("Policy in JSON").InputValueAsync();

        await tab.FillAsync(("Policy in JSON", "\n{\n  oops\n}"));
        Assert.Equal("1\n2\n3\n4", await tab.Page.Locator(".editor > span").GetAttributeAsync("data-lines"));
        await tab.PressAsync("Preview changes");
        await tab.SeeAsync("line 3: 'o' is an invalid start");

        await tab.FillAsync(("Policy in JSON", policy.Replace(":root", ":user/olivia", StringComparison.Ordinal)));
        await tab.PressAsync("Preview changes");
        Assert.Contains(":root", await tab.TextAsync(".diff del"), StringComparison.Ordinal);
        Assert.Contains(":user/olivia", Assert.Single(await tab.Page.Locator(".diff ins").AllInnerTextsAsync()), StringComparison.Ordinal);
        await tab.CheckAsync("policy-editor", alsoDark: true);
    }

    [Fact]
    public async Task Key_list_is_dense_and_has_a_count_an_order_both_directions_and_a_region()
    {
        await using var tab = await shop.LogInAsync("olivia");
        await tab.FollowAsync("KMS keys");
        await tab.CheckAsync("key-list");
        Assert.InRange((await tab.Page.Locator("tbody").BoundingBoxAsync())!.Height, 25 * 20, 25 * 60);
        await tab.FillAsync(("Alias, id", "team="));
        await tab.SubmitAsync("Search");
        await tab.FollowAsync("Key");
        await tab.FollowAsync("Next page");
        await tab.SeeAsync("26 to 30 of 30 keys");
        await tab.FollowAsync("Previous page");
        Assert.Matches(@"^\s*test/webhooks[\s\S]*team=checkout\s+Off\s+Never", await tab.TextAsync("tbody tr"));

        await tab.Page.Locator(".regions summary").ClickAsync();
        await tab.CheckAsync("regions");
        await tab.SubmitAsync("xx-west-1");
        Assert.Matches(@"Keys in xx-west-1[\s\S]*\s1 key\s", await tab.TextAsync());
    }

    [Theory]
    [InlineData("prod/orders", "Another key already has alias/prod/orders")]
    [InlineData("two words", "An alias has 1 to 250 letters")]
    [InlineData("aws/s3", "An alias has 1 to 250 letters")]
    public async Task No_key_is_created_if_it_could_not_get_its_alias(string alias, string cause)
    {
        using var officer = await HttpPerson.LogInAsync(shop, "olivia");
        var (_, text) = await officer.PostAsync("keys/new", $"kind=SYMMETRIC_DEFAULT+ENCRYPT_DECRYPT&account=yes&description=unwanted&alias={alias}");
        Assert.Contains(cause, text, StringComparison.Ordinal);
        Assert.Empty((await shop.KmsAsync("olivia", "ListKeyDetails", new() { ["Text"] = "unwanted" })).Items("Keys"));
    }

    [Theory]
    [InlineData("*", "every account")]
    [InlineData("111122223333", "111122223333")]
    public async Task New_key_for_other_accounts_needs_a_confirmation(string more, string named)
    {
        using var officer = await HttpPerson.LogInAsync(shop, "olivia");
        var (_, text) = await officer.PostAsync("keys/new", $"kind=SYMMETRIC_DEFAULT+ENCRYPT_DECRYPT&account=yes&description=unconfirmed&more={more}");
        Assert.Contains($"gives access to {named}", text, StringComparison.Ordinal);
        Assert.Empty((await shop.KmsAsync("olivia", "ListKeyDetails", new() { ["Text"] = "unconfirmed" })).Items("Keys"));
    }

    [Fact]
    public async Task Downloaded_public_key_verifies_a_signature()
    {
        await using var tab = await shop.LogInAsync("olivia");
        await tab.GoAsync("key?id=alias/prod/releases");
        using var key = ECDsa.Create();
        key.ImportFromPem(await tab.DownloadAsync("Download public key"));
        var signed = await shop.KmsAsync(
            "olivia",
            "Sign",
            new()
            {
                ["KeyId"] = "alias/prod/releases",
                ["Message"] = "aGk=",
                ["SigningAlgorithm"] = "ECDSA_SHA_256",
            }
        );
        Assert.True(
            key.VerifyData("hi"u8, Convert.FromBase64String(signed.Text("Signature")), HashAlgorithmName.SHA256, DSASignatureFormat.Rfc3279DerSequence)
        );
    }
}
