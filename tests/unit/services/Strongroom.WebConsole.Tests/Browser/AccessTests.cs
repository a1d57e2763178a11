using System.Net;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Strongroom.Aws.Identities;
using Strongroom.WebConsole.Logins;
using Strongroom.WebConsole.Serving;

namespace Strongroom.WebConsole.Tests.Browser;

/// <summary>The rules that apply to all routes: permissions, events, regions and sizes.</summary>
[Collection<InBrowser>]
public sealed class AccessTests(ServedConsole console)
{
    private const string West = "xx-west-1";

    [Fact]
    public async Task Every_route_refuses_a_person_who_lacks_only_its_permission_and_logs_the_refusal()
    {
        console.AddUser("walker");
        var key = await CreateKeyAsync();
        await console.KmsAsync("admin", "CreateAlias", new() { ["AliasName"] = "alias/walked", ["TargetKeyId"] = key });
        var ciphertext = (await console.KmsAsync("admin", "Encrypt", new() { ["KeyId"] = key, ["Plaintext"] = "aGk=" }))!.Text("CiphertextBlob");
        var policy = (await console.KmsAsync("admin", "GetKeyPolicy", new() { ["KeyId"] = key, ["PolicyName"] = "default" }))!.Text("Policy");
        using var walker = await HttpPerson.LogInAsync(console, "walker");
        List<string> admitted = [];
        foreach (var route in Routes.All.Where(route => route.Access.Permissions.Count > 0))
        {
            var permission = route.Access.Permissions[0];
            var denial = $$"""{"Statement":[{"Effect":"Allow","Action":"*","Resource":"*"},{"Effect":"Deny","Action":"{{permission}}","Resource":"*"}]}""";
            console.Change(all =>
                all.WithPolicies(all.FindUser(console.Account, "walker"), IdentityChanges.AddPolicy([], new("all-but-one", denial), "walker"))
            );
            var address = $"{route.Path}?do={route.Operation}&{InputOf(route)}";
            var text =
                route.Method == "GET"
                    ? await walker.GetAsync(address)
                    : (await walker.PostAsync(address, $"operation=Encrypt&text={Uri.EscapeDataString(ciphertext)}")).Next;
            if (!text.Contains($"user/walker is not authorized to perform: {permission} ", StringComparison.Ordinal))
            {
                admitted.Add($"{route.Method} {route.Path} {route.Operation}: {text[Math.Max(0, text.Length - 400)..]}");
            }
        }

        Assert.True(admitted.Count == 0, string.Join('\n', admitted));
        using var admin = await HttpPerson.LogInAsync(console);
        var logged = (await admin.EventsAsync("walker")).Where(one => one.Text("errorCode").StartsWith("AccessDenied", StringComparison.Ordinal));
        var forms = Routes.All.Where(route => route is { Method: "POST", Access.Permissions.Count: > 0, Path: not "key/preview" });
        Assert.Empty(
            forms.Select(route => (route.Access.Logged ?? route.Access.Permissions[0]).Split(':')[1]).Except(logged.Select(one => one.Text("eventName")))
        );

        // Valid input, so that only the permission is missing.
        string InputOf(ConsoleRoute route) =>
            (route.Path.Split('/')[0], route.Operation) switch
            {
                ("keys", _) => "kind=SYMMETRIC_DEFAULT+ENCRYPT_DECRYPT&account=yes",
                ("key", "RevokeGrant") => $"id={key}&item={new string('a', 64)}",
                ("key", _) =>
                    $"id={key}&item=alias/walked&confirmation=walked&alias=other&days={(route.Operation == "EnableKeyRotation" ? 90 : 7)}&tags=a%3Db&shown={Secrets.Hash(policy)}"
                        + $"&policy={Uri.EscapeDataString(policy)}&grantee=arn:aws:iam::{console.Account}:user/admin",
                ("stores", "create-cluster" or "create-external") => "name=walked",
                ("stores", _) => "id=cks-1234567890abcdef0",
                ("kmip", _) => "id=nobody&confirmation=nobody&item=a",
                ("backups", _) => $"id=backup-nowherenowh&destination={West}",
                ("application", _) => "id=nobody",
                ("clusters", _) => "zones=1",
                ("cluster", _) => $"id={console.Cluster}&confirmation={console.Cluster}&zone=xx-central-1a&item=hsm-nowherenowh&days=7&certificate=a&anchor=a",
                ("people" or "person", _) => $"id=nobody&item=delete&document=a&status=Active&{KindAndConfirmation(route.Operation)}",
                _ => "",
            };

        static string KindAndConfirmation(string operation) =>
            $"kind={Regex.Match(operation, "Group|Role").Value}&confirmation={(operation == "DeleteAccessKey" ? "delete" : "nobody")}";
    }

    [Fact]
    public void Route_can_do_only_what_it_names()
    {
        Assert.Throws<ArgumentException>(() => RouteAccess.Session(""));
        Assert.Throws<ArgumentException>(() => RouteAccess.Cluster("cloudhsm:ClusterLogin", "signin:ClusterLogin", ""));
        Assert.All(Routes.All, route => Assert.Equal(route.Operation == "DisableKey", route.Access.AllowsCall("kms", "DisableKey")));
        Assert.All(Routes.All.Where(route => route is { Method: "POST", Access.Kind: RouteAccess.Guard.Cluster or RouteAccess.Guard.Console }), route =>
            Assert.NotNull(route.Access.Logged)
        );

        // A form that is added here needs a good reason.
        Assert.Equal(
            ["login", "login/once", "logout", "stay", "account/login", "account/role", "account/region", "keys/new/policy", "cluster/logout"],
            Routes.All.Where(route => route is { Method: "POST", Access.Permissions: [] }).Select(route => route.Path)
        );
    }

    [Fact]
    public async Task Log_has_the_true_outcome_of_logins_and_no_password()
    {
        const string Typed = "mistyped9password";
        console.AddUser("guest", "cloudhsm:DescribeClusters", "cloudhsm:ClusterLogin");
        var right = File.ReadAllText(Path.Combine(console.Deployment.Dir, "customer", "admin.password")).Trim();
        using var guest = await HttpPerson.LogInAsync(console, "guest");
        string[] logins =
        [
            $"user=admin&password={Typed}&second-factor=yes",
            $"user={Typed}&password={Typed}",
            $"user=admin:{Typed}&password={Typed}",
            $"user=admin&password={Uri.EscapeDataString(right)}",
        ];
        foreach (var login in logins)
        {
            await guest.PostAsync($"cluster/login?id={console.Cluster}", login + "&role=admin");
        }

        await guest.PostAsync("account/login", $"password={Typed}&repeat={Typed}&code=1");
        await guest.PostAsync("login", $"user={Typed}&password={Typed}&code=1");
        using var admin = await HttpPerson.LogInAsync(console);
        Assert.Equal(
            [
                "ConsoleLogin True ",
                "GetLoginChallenge True admin",
                "ClusterLogin False ",
                "ClusterLogin False admin",
                "ClusterLogin True admin",
                "ChangePassword False ",
            ],
            (await admin.EventsAsync("guest")).Select(one => $"{one["eventName"]} {one["errorCode"] is null} {one["requestParameters"].Text("user")}")
        );
        Assert.Equal("", Programs.Run("grep", ["-r", "-l", "-D", "skip", Typed, console.Deployment.Dir]).Output);
    }

    [Theory]
    [InlineData("./https://other.invalid/x")]
    [InlineData("./javascript:alert(1)")]
    [InlineData("./%5Cother.invalid")]
    public async Task Unknown_path_does_not_become_a_link_to_another_site(string path)
    {
        using var admin = await HttpPerson.LogInAsync(console);
        Assert.Contains("class=\"skip\" href=\"./", await admin.GetAsync(path), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Forms_and_their_events_are_bounded()
    {
        console.AddUser("writer");
        using var writer = await HttpPerson.LogInAsync(console, "writer");
        using var stranger = new HttpPerson(console);
        foreach (var route in Routes.All.Where(route => route is { Method: "POST", Access.Kind: RouteAccess.Guard.Open }))
        {
            Assert.Contains("more than 8 KiB", (await stranger.PostAsync(route.Path, "user=" + new string('a', 8192))).Next, StringComparison.Ordinal);
        }

        const string Put = "people/change?do=PutUserPolicy&id=writer&item=p";
        var text = new string('<', 100_000);
        Assert.Contains("more than 512 KiB", (await writer.PostAsync(Put, "document=" + new string('a', 1 << 20))).Next, StringComparison.Ordinal);
        await writer.PostAsync(Put, $"document={text}");
        await writer.PostAsync("cluster/change?do=ModifyCluster", $"id={text}&days={text}");
        await writer.PostAsync("cluster/login", $"id={text}&user={text}");
        await writer.PostAsync("backups/change?do=DeleteBackup", $"id={text}&in={text}");
        using var admin = await HttpPerson.LogInAsync(console);
        var events = await admin.EventsAsync("writer");
        Assert.Equal(5, events.Length);
        Assert.All(events, one => Assert.InRange(Aws.JsonText.Bytes(one.AsObject()).Length, 0, 4096));
    }

    [Fact]
    public async Task Links_and_forms_stay_in_the_region_of_their_page()
    {
        var key = await CreateKeyAsync(isMultiRegion: true);
        await console.KmsAsync("admin", "ReplicateKey", new() { ["KeyId"] = key, ["ReplicaRegion"] = West });
        using var admin = await HttpPerson.LogInAsync(console);
        await admin.PostAsync("account/region", $"region={West}");
        var replica = await admin.GetAsync($"key?id={key}");
        foreach (
            var route in Routes.All.Where(route => route.Method == "GET" && route.Access.Kind != RouteAccess.Guard.Open && route.Path is not ("activity" or ""))
        )
        {
            var addresses = Regex.Matches(await admin.GetAsync($"{route.Path}?id={key}"), "(?<!<link [^>]*|<base )(href|action)=\"(?!otpauth:)([^\"#]*)\"");

            // The link to the primary key names it by its ARN, and leads to its region.
            Assert.All(addresses, address => Assert.Matches($"region={West}|%3Axx-central-1%3A[^&]*{key}&amp;region=xx-central-1", address.Value));
        }

        // Another tab returns to the first region.
        await admin.PostAsync("account/region", "region=xx-central-1");
        var form = WebUtility.HtmlDecode(Regex.Match(replica, "key/change[^\"]*ScheduleKeyDeletion[^\"]*").Value);
        Assert.EndsWith($"region={West}", (await admin.PostAsync(form, $"days=7&confirmation={key}")).Next, StringComparison.Ordinal);
        Assert.Contains("does not name its region", (await admin.PostAsync($"key/change?id={key}&do=DisableKey")).Next, StringComparison.Ordinal);
        Assert.Equal("Enabled", (await console.KmsAsync("admin", "DescribeKey", new() { ["KeyId"] = key }))!["KeyMetadata"].Text("KeyState"));
        Assert.Contains("Pending deletion", await admin.GetAsync($"key?id={key}&region={West}"), StringComparison.Ordinal);

        await console.KmsAsync("admin", "CreateAlias", new() { ["AliasName"] = "alias/moved", ["TargetKeyId"] = await CreateKeyAsync() });
        var stale = await admin.PostAsync($"key/change?id={key}&do=DeleteAlias&item=alias/moved&region=xx-central-1");
        Assert.Contains("no longer belongs to this key", stale.Next, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Session_ends_when_an_admin_of_its_account_ends_it_or_its_user_is_deleted()
    {
        const string Account = "555555555555";
        Array.ForEach(["chief", "ended", "deleted"], name => console.AddUserIn(Account, name, "*"));
        using var ended = await HttpPerson.LogInAsync(console, "ended");
        using var deleted = await HttpPerson.LogInAsync(console, "deleted");
        using var foreign = await HttpPerson.LogInAsync(console);
        await using var tab = await console.LogInAsync("chief");
        await tab.FollowAsync("People and programs");
        await tab.FollowAsync("Sessions");
        await tab.CheckAsync("sessions");
        Assert.Equal(3, await tab.Page.Locator("tbody tr").CountAsync());
        var form = await tab.Page.Locator("tr:has-text('ended') form").GetAttributeAsync("action");
        Assert.Equal(HttpStatusCode.BadRequest, (await foreign.PostAsync(form!)).Status);

        console.Change(all => all.WithoutUser(all.FindUser(Account, "deleted")));
        await ended.GetUntilAsync("sessions", page => !page.Contains("deleted", StringComparison.Ordinal));
        await tab.DoAsync("End session", "ended");
        Assert.Equal(HttpStatusCode.Unauthorized, (await ended.PostAsync("stay")).Status);
    }

    private async Task<string> CreateKeyAsync(bool isMultiRegion = false) =>
        (await console.KmsAsync("admin", "CreateKey", new JsonObject { ["MultiRegion"] = isMultiRegion }))!["KeyMetadata"].Text("KeyId");
}
