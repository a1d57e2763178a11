using System.Net;
using System.Text.RegularExpressions;
using Microsoft.Playwright;

namespace Strongroom.WebConsole.Tests.Browser;

/// <summary>Confirm saves only values that are on the screen and were previewed.</summary>
[Collection<InBrowser>]
public sealed class PreviewTests(ServedConsole console)
{
    [Fact]
    public async Task Edit_removes_the_preview_and_the_next_one_saves_what_the_screen_shows()
    {
        var (kept, unticked) = (console.AddUser("ticked"), console.AddUser("unticked"));
        var key = await CreateKeyAsync();
        await using var tab = await console.LogInAsync();
        var confirm = tab.Page.GetByRole(AriaRole.Button, new() { Name = "Confirm" });

        await tab.GoAsync($"key?id={key}&tab=policy");
        await tab.PressAsync("Add key users");
        await tab.ChooseAsync("Key users", "ticked");
        await tab.ChooseAsync("Key users", "unticked");
        await EditAfterPreviewAsync("Add key users", ("unticked", "no"));
        var policy = await ReadAsync("GetKeyPolicy", key);
        Assert.Contains(kept, policy, StringComparison.Ordinal);
        Assert.DoesNotContain(unticked, policy, StringComparison.Ordinal);

        var text = await tab.Page.GetByLabel("Policy in JSON").InputValueAsync();
        await EditAfterPreviewAsync("Preview changes", ("Policy in JSON", text.Replace("Allow use of the key", "Typed later", StringComparison.Ordinal)));
        Assert.Contains("Typed later", await ReadAsync("GetKeyPolicy", key), StringComparison.Ordinal);

        await tab.FollowAsync("Grants");
        await tab.PressAsync("Create grant");
        await tab.FillAsync(("Or the ARN", unticked), ("Decrypt", "yes"));
        await EditAfterPreviewAsync("Create grant", ("Required encryption context", "tenant=7"));
        Assert.Contains("\"tenant\":\"7\"", await ReadAsync("ListGrants", key), StringComparison.Ordinal);

        async Task EditAfterPreviewAsync(string button, (string, string) edit)
        {
            await tab.PressAsync(button);
            await confirm.WaitForAsync();
            await tab.FillAsync(edit);
            Assert.Equal(0, await confirm.CountAsync());
            await tab.PressAsync(button);
            await confirm.WaitForAsync();
            await tab.CheckAsync("preview-" + button.Replace(' ', '-'));
            await tab.SubmitAsync("Confirm");
        }
    }

    [Theory]
    [InlineData("key/change?id=KEY&do=CreateGrant", "grantee=USER&operation=Decrypt", "grantee=USER&operation=Decrypt&operation=Encrypt")]
    [InlineData("key/change?id=KEY&do=CreateGrant", "grantee=USER&operation=Decrypt&name=one", "grantee=USER&operation=Decrypt&name=two")]
    [InlineData("key/change?id=KEY&do=PutKeyPolicy", "shown=SHOWN&adds-users=yes&user=USER", "shown=SHOWN&adds-users=yes&more=USER")]
    [InlineData("keys/new", "kind=SYMMETRIC_DEFAULT+ENCRYPT_DECRYPT&account=yes&more=*", "kind=SYMMETRIC_DEFAULT+ENCRYPT_DECRYPT&account=yes")]
    [InlineData("people/change?id=NAME&do=DeleteUser&kind=User", "confirmation=NAME", "confirmation=NAME&other=1")]
    public async Task Confirmation_of_other_values_gets_a_new_preview(string address, string previewed, string edited)
    {
        var name = $"previewed-{Guid.NewGuid():N}";
        var isDeleted = address.Contains("DeleteUser", StringComparison.Ordinal); // Only a user who loses a key gets that preview.
        var user = console.AddUser(name, isDeleted ? ["kms:Encrypt"] : []);
        var key = await CreateKeyAsync();
        using var admin = await HttpPerson.LogInAsync(console);
        var shown = ValueOf("shown", await admin.GetAsync($"key?id={key}&tab=policy"));

        var first = await PostAsync(previewed);
        Assert.DoesNotContain("<input", first.Next, StringComparison.Ordinal);
        var second = await PostAsync($"{edited}&seen={ValueOf("seen", first.Next)}");
        Assert.Contains("has changed since the last preview", second.Next, StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.NoContent, (await PostAsync($"{edited}&seen={ValueOf("seen", second.Next)}")).Status);

        Task<(HttpStatusCode Status, string Next)> PostAsync(string form) => admin.PostAsync(Fill(address), Fill(form));

        string Fill(string text) =>
            text.Replace("KEY", key, StringComparison.Ordinal)
                .Replace("NAME", name, StringComparison.Ordinal)
                .Replace("USER", user, StringComparison.Ordinal)
                .Replace("SHOWN", shown, StringComparison.Ordinal);

        static string ValueOf(string field, string html) =>
            Uri.EscapeDataString(WebUtility.HtmlDecode(Regex.Match(html, $"name=\"{field}\" value=\"([^\"]+)\"").Groups[1].Value));
    }

    private async Task<string> CreateKeyAsync() => (await console.KmsAsync("admin", "CreateKey", []))!["KeyMetadata"]!["KeyId"]!.ToString();

    private async Task<string> ReadAsync(string operation, string key) =>
        (await console.KmsAsync("admin", operation, new() { ["KeyId"] = key }))!.ToJsonString();
}
