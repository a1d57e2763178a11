using System.Text.Json.Nodes;
using Strongroom.Aws.Clients;
using Strongroom.Aws.Identities;
using Strongroom.WebConsole.Logins;

namespace Strongroom.WebConsole.Tests.Browser;

[Collection<InBrowser>]
public sealed class PeoplePageTests(ServedConsole console)
{
    [Fact]
    public async Task Changes_of_users_groups_and_roles_take_effect_and_are_logged()
    {
        await using var tab = await console.LogInAsync();
        await tab.FollowAsync("People and programs");
        await tab.DoAsync("Create user", null, ("Name", "ci+build@example"));
        await tab.DoAsync("Create access key");
        await tab.SeeAsync("AWS_SECRET_ACCESS_KEY=" + console.Identities(record => record.FindUser(console.Account, "ci+build@example").Keys[0].Secret));
        await tab.Page.ReloadAsync();
        Assert.DoesNotContain("AWS_SECRET", await tab.TextAsync(), StringComparison.Ordinal);
        await Assert.ThrowsAsync<KmsClientException>(ListKeysAsync);

        await tab.GoAsync("people?kind=Group");
        await tab.DoAsync("Create group", null, ("Name", "readers"));
        await tab.DoAsync("Add policy", null, ("Name", "read"));
        await tab.DoAsync("Add member", null, ("User", "ci+build@example"));
        await ListKeysAsync();
        await tab.FollowAsync("ci+build@example");
        await tab.CheckAsync("user");
        await tab.DoAsync("Deactivate");
        await Assert.ThrowsAsync<KmsClientException>(ListKeysAsync);
        await console.KmsAsync("admin", "CreateKey", []);
        await tab.PressAsync("Delete user");
        await tab.FillAsync(("Type", "ci+build@example"));
        await tab.PressAsync("Delete user");
        await tab.SeeAsync("Nothing is deleted yet");
        await tab.SubmitAsync("Confirm");
        await tab.GoAsync("people?kind=Role");
        await tab.DoAsync("Create role", null, ("Name", "deployer"));
        await tab.SeeAsync("sts:AssumeRole");

        await tab.FollowAsync("Activity");
        await tab.SubmitAsync("Verify the trail");
        await tab.SeeAsync("calls are unchanged");
        await tab.FillAsync(("Target", "ci+build@example"), ("From", "2020-01-01T05:30"));
        await tab.SubmitAsync("Search");
        Assert.Contains("from=2020-01-01T00%3A00", tab.Page.Url, StringComparison.Ordinal);
        var events = (await tab.DownloadAsync("Export JSON"))
            .Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(line => JsonNode.Parse(line)!)
            .ToLookup(one => $"{one["eventName"]}" == "GiveRights");
        Assert.Contains(events[true], one => $"{one["requestParameters"]!["rights"]}".StartsWith("create an access key", StringComparison.Ordinal));
        Assert.Equal(["DeleteUser", "UpdateAccessKey", "AddUserToGroup", "CreateAccessKey", "CreateUser"], events[false].Select(one => $"{one["eventName"]}"));
        Assert.All(events[false], one => Assert.EndsWith(":user/admin", $"{one["userIdentity"]!["arn"]}", StringComparison.Ordinal));
        Assert.Contains(
            $"\"iam\",\"arn:aws:iam::{console.Account}:user/admin\",\"DeleteUser\",\"ci+build@example\",\"\"",
            await tab.DownloadAsync("Export CSV"),
            StringComparison.Ordinal
        );
        await tab.FillAsync(("Until", "2020-01-02T00:00"));
        await tab.SubmitAsync("Search");
        await tab.SeeAsync("No events match");

        Task ListKeysAsync() => console.KmsAsync("ci+build@example", "ListKeys", []);
    }

    [Fact]
    public async Task User_without_policies_sees_and_changes_nothing_and_learns_why()
    {
        console.AddUser("nobody");
        await using var tab = await console.LogInAsync("nobody");
        await tab.SeeAsync("You can't use a key in this region yet");
        (string Page, string Permission)[] pages =
        [
            ("clusters", "cloudhsm:DescribeClusters"),
            ("keys/export", "kms:ListKeys"),
            ("stores", "kms:DescribeCustomKeyStores"),
            ("activity", "cloudtrail:LookupEvents"),
            ("person?id=admin", "iam:GetUser"),
            ("people", "iam:ListUsers"),
        ];
        foreach (var (page, permission) in pages)
        {
            await tab.GoAsync(page);
            await tab.SeeAsync($"user/nobody is not authorized to perform: {permission}");
        }

        foreach (var operation in new[] { "CreateAccessKey", "CreateLoginProfile", "DeleteLoginProfile", "PutUserPolicy", "DeleteUser" })
        {
            var (status, text) = await PostAsync(tab, $"people/change?do={operation}&id=admin&item=x&document=x&confirmation=admin");
            Assert.Equal(403, status);
            Assert.Contains($"iam:{operation} on resource: arn:aws:iam::{console.Account}:user/admin", text, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Permission_for_own_access_keys_does_not_reach_those_of_others()
    {
        var arn = console.AddUser("careful");
        var policy = $$"""{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":"iam:*AccessKey","Resource":"{{arn}}"}]}""";
        var record = console.Change(all => all.WithPolicy(all.FindUser(console.Account, "careful"), new UserPolicy("own", policy)));
        await using var tab = await console.LogInAsync("careful");
        Assert.Equal(400, await DeleteKeyOfAsync("admin"));
        Assert.Equal(204, await DeleteKeyOfAsync("careful"));

        async Task<int> DeleteKeyOfAsync(string user) =>
            (
                await PostAsync(
                    tab,
                    $"people/change?do=DeleteAccessKey&id=careful&confirmation=delete&item={record.FindUser(console.Account, user).Keys[0].Id}"
                )
            ).Status;
    }

    [Fact]
    public async Task Only_administrator_of_an_account_cannot_remove_their_own_access()
    {
        console.AddUserIn("777788889999", "lonely", "*");
        var user = console.Identities(all => all.FindUser("777788889999", "lonely"));
        await using var tab = await console.LogInAsync("lonely");
        var deleteKey = $"DeleteAccessKey&confirmation=delete&item={user.Keys[0].Id}";

        await RefuseAsync("DeleteUser&confirmation=lonely");
        await RefuseAsync("DeleteUserPolicy&item=test");
        await RefuseAsync(deleteKey);

        // A password can replace the key, and must then stay.
        var totpKey = new byte[20];
        var code = Totp.CodeOf(totpKey, Totp.StepOf(DateTimeOffset.UtcNow));
        new PasswordLogins(console.Layout, TimeProvider.System).Set(user.Id, "a long password of nobody", totpKey, code);
        Assert.Equal(204, (await PostAsync(tab, $"people/change?id=lonely&do={deleteKey}")).Status);
        await RefuseAsync("DeleteLoginProfile");

        async Task RefuseAsync(string change) =>
            Assert.Contains("would have no administrator", (await PostAsync(tab, $"people/change?id=lonely&do={change}")).Text, StringComparison.Ordinal);
    }

    private static async Task<(int Status, string Text)> PostAsync(Tab tab, string address)
    {
        var answer = await tab.Page.EvaluateAsync(
            "async address => { const got = await fetch(address, { method: 'POST' }); return [got.status, await got.text()]; }",
            address
        );
        return (answer!.Value[0].GetInt32(), answer.Value[1].GetString()!);
    }
}
