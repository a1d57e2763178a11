using Strongroom.Aws.Clients;
using Strongroom.WebConsole.Serving;

namespace Strongroom.WebConsole.Tests.Browser;

[Collection<InShop>]
public sealed class DeveloperTests(ShopConsole shop)
{
    [Fact]
    public async Task First_page_lists_only_usable_keys_and_causes_no_refusal()
    {
        await using var tab = await shop.LogInAsync("dana");
        string[] usable = ["alias/staging/payments", "alias/staging/releases", "alias/staging/webhooks"];
        Assert.Equal(usable, await tab.Page.Locator("td code").AllInnerTextsAsync());
        Assert.Equal(0, await tab.Page.Locator(".notice:visible").CountAsync());
        await tab.CheckAsync("developer", alsoDark: true);
        await tab.FollowAsync("Java");
        await tab.SeeAsync("kms.encrypt(EncryptRequest.builder().keyId(\"alias/staging/payments\")");
        await tab.FollowAsync("KMS keys");
        await tab.SeeAsync("3 keys");
        await tab.CheckAsync("developer-keys");

        using var admin = await HttpPerson.LogInAsync(shop);
        Assert.All((await admin.EventsAsync("dana")).Where(one => one["errorCode"] is not null), one => Assert.Equal("GenerateDataKey", one.Text("eventName")));
    }

    [Fact]
    public async Task Access_key_without_ListKeys_cannot_list_usable_keys()
    {
        var refusal = await Assert.ThrowsAsync<KmsClientException>(() => shop.KmsAsync("checkout-service", "ListKeyDetails", new() { ["OnlyUsable"] = true }));
        Assert.Contains("kms:ListKeys", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("payments", "AWS CLI", "/bin/bash")]
    [InlineData("releases", "AWS CLI", "/bin/bash")]
    [InlineData("payments", "Python", "/usr/bin/python3")]
    [InlineData("webhooks", "Python", "/usr/bin/python3")]
    public async Task Copied_code_runs_with_the_downloaded_ca(string key, string language, string program)
    {
        await using var tab = await shop.LogInAsync("dana");
        await tab.GoAsync($"use?id={shop.Keys["staging/" + key]}");
        await tab.FollowAsync(language);
        var folder = Directory.CreateDirectory(Path.Combine(shop.Deployment.Dir, "laptop")).FullName;
        File.WriteAllText(Path.Combine(folder, "endpoint-ca.crt"), await tab.DownloadAsync("Download the CA's certificate"));
        var (code, access) = (await tab.TextAsync("#code pre"), shop.Identities(all => all.Users.Single(user => user.Name == "dana").Keys[0]));
        Assert.Matches("endpoint.url[ =]\"?https://127\\.", code);

        string[] variables = ["PATH=/usr/bin", "AWS_EC2_METADATA_DISABLED=true", $"AWS_ACCESS_KEY_ID={access.Id}", $"AWS_SECRET_ACCESS_KEY={access.Secret}"];
        var output = Programs.Run("env", ["-i", "-C", folder, $"HOME={folder}", .. variables, program, "-c", code]).MustSucceed().Output.Trim();

        Assert.InRange(Convert.FromBase64String(output).Length, 32, 512);
        if (key == "payments")
        {
            Assert.Equal("aGVsbG8=", (await shop.KmsAsync("dana", "Decrypt", new() { ["CiphertextBlob"] = output })).Text("Plaintext"));
        }
    }
}
