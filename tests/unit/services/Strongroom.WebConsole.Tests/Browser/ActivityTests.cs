using System.Text.Json.Nodes;
using Strongroom.Aws.Clients;
using Strongroom.Deployment.Disk.Clients;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.WebConsole.Activity;

namespace Strongroom.WebConsole.Tests.Browser;

/// <summary>Activity finds keys and people, and exports any number of events.</summary>
[Collection<InBrowser>]
public sealed class ActivityTests(ServedConsole console)
{
    [Theory]
    [InlineData("billing")]
    [InlineData("alias/billing2")]
    [InlineData("team/billing")]
    public async Task Search_for_a_shown_alias_finds_calls_that_used_the_id(string name)
    {
        var key = await CreateKeyAsync([]);
        await console.KmsAsync(
            "admin",
            "CreateAlias",
            new() { ["AliasName"] = "alias/" + name.Replace("alias/", "", StringComparison.Ordinal), ["TargetKeyId"] = key }
        );
        await console.KmsAsync("admin", "DisableKey", new() { ["KeyId"] = key });
        using var admin = await HttpPerson.LogInAsync(console);
        Assert.Contains("DisableKey", await admin.GetAsync($"activity/export?key={name}"), StringComparison.Ordinal);

        var blind = $"blind{name.Length}";
        console.AddUser(blind, "cloudtrail:LookupEvents");
        using var auditor = await HttpPerson.LogInAsync(console, blind);
        Assert.Contains("be looked up", await auditor.GetAsync($"activity?key={name}"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Export_for_the_label_of_a_deleted_hsm_key_is_complete()
    {
        var password = Path.Combine(console.Layout.Customer, "admin.password");
        var ownPassword = Path.Combine(console.Deployment.Dir, "labeller.password");
        File.WriteAllText(ownPassword, "password of the labeller");
        console.Deployment.Strongroom("user", "create", "labeller", "--password-file", ownPassword, "--as-password-file", password).MustSucceed();
        await using var owner = await console.LogInAsync();
        await owner.GoAsync($"cluster?id={console.Cluster}&tab=keys");
        await owner.FillAsync(("User", "labeller"), ("Role", "crypto-user"), ("Password", File.ReadAllText(ownPassword)));
        await owner.SubmitAsync("Log in to the cluster");
        await owner.DoAsync("Create key", null, ("Label", "short lived"), ("Type", "AES-256"));
        await owner.DoAsync("Delete", "short lived", ("Type delete", "delete"));

        await using var tab = await console.LogInAsync();
        await tab.GoAsync($"cluster?id={console.Cluster}&tab=users");
        await tab.FillAsync(("User", "admin"), ("Password", File.ReadAllText(password).Trim()));
        await tab.SubmitAsync("Log in to the cluster");
        await tab.GoAsync("activity?key=short+lived");
        await tab.SeeAsync("which have or had the label");
        await tab.CheckAsync("activity-label");

        var export = await tab.DownloadAsync("Export CSV");
        Assert.Matches(@"DestroyObject[\s\S]*GenerateKey", export);
        Assert.DoesNotContain("MissingEvents", export, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Alias_finds_only_its_key_and_a_typed_read_is_found()
    {
        var (key, other) = (await CreateKeyAsync([]), await CreateKeyAsync([]));
        await console.KmsAsync("admin", "CreateAlias", new() { ["AliasName"] = "alias/exact/q", ["TargetKeyId"] = key });
        await console.KmsAsync("admin", "CreateAlias", new() { ["AliasName"] = "alias/exact/q2", ["TargetKeyId"] = other });
        await console.KmsAsync(
            "admin",
            "Encrypt",
            new()
            {
                ["KeyId"] = other,
                ["Plaintext"] = "eA==",
                ["EncryptionContext"] = new JsonObject { ["for"] = $"alias/exact/q {key}" },
            }
        );
        await console.KmsAsync("admin", "GetKeyPolicy", new() { ["KeyId"] = key });
        using var admin = await HttpPerson.LogInAsync(console);
        var region = new EndpointFiles(console.Layout).Read()!.Region;
        foreach (var alias in new[] { "exact/q", "alias/exact/q", $"arn:aws:kms:{region}:{console.Account}:alias/exact/q" })
        {
            await admin.GetUntilAsync($"activity/export?key={alias}&operation=GetKeyPolicy&show=uses", rows => rows.Contains(key, StringComparison.Ordinal));
            Assert.DoesNotContain(other, await admin.GetAsync($"activity/export?key={alias}&show=all&format=json"), StringComparison.Ordinal);
            Assert.Matches($"now means the key <a [^>]*>{key}<", await admin.GetAsync($"activity?key={alias}"));
        }
    }

    [Theory]
    [InlineData("csv")]
    [InlineData("json")]
    public async Task Export_with_a_gap_needs_consent_and_names_the_gap(string format)
    {
        var (key, alias) = (await CreateKeyAsync([]), $"alias/deleted-{format}");
        await console.KmsAsync("admin", "CreateAlias", new() { ["AliasName"] = alias, ["TargetKeyId"] = key });
        await console.KmsAsync("admin", "DeleteAlias", new() { ["AliasName"] = alias });
        using var admin = await HttpPerson.LogInAsync(console);
        Assert.Matches("incomplete=yes[^>]*>Export CSV anyway", await admin.GetAsync($"activity?key={alias}"));
        Assert.DoesNotContain("DeleteAlias", await admin.GetAsync($"activity/export?key={alias}&format={format}"), StringComparison.Ordinal);
        Assert.Matches("MissingEvents.*be looked up.*\n.*DeleteAlias", await admin.GetAsync($"activity/export?key={alias}&format={format}&incomplete=yes"));
    }

    [Fact]
    public async Task Key_policy_with_half_a_surrogate_pair_is_refused()
    {
        var key = await CreateKeyAsync([]);
        const string Policy = """{"Statement":{"Sid":"\ud800","Effect":"Allow","Principal":"*","Action":"kms:*","Resource":"*"}}""";
        var refused = await Assert.ThrowsAnyAsync<KmsClientException>(() =>
            console.KmsAsync("admin", "PutKeyPolicy", new() { ["KeyId"] = key, ["Policy"] = Policy })
        );
        Assert.Contains("MalformedPolicyDocumentException", refused.Message, StringComparison.Ordinal);
        using var admin = await HttpPerson.LogInAsync(console);
        Assert.Contains("surrogate pair", await admin.GetAsync($"activity?key={key}"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"roleArn":"arn:aws:iam::111111111111:role/admins","roleSessionName":"carol"}""", "arn:aws:iam::111111111111:role/admins")]
    [InlineData("[1]", "")]
    [InlineData("null", "")]
    public void Target_is_read_from_any_parameters(string parameters, string target) =>
        Assert.Equal(target, TimelineEvent.OfCall(new JsonObject { ["eventTime"] = "2026-01-01", ["requestParameters"] = JsonNode.Parse(parameters) }).Target);

    [Fact]
    public async Task Export_has_each_event_once_beyond_its_first_pages()
    {
        const int Calls = 21_000;
        var key = await CreateKeyAsync([]);
        using var kms = new KmsConnection(EndpointEnvironment.KmsAccessOf(console.Layout, _ => null));
        await Parallel.ForAsync(0, Calls, new ParallelOptions { MaxDegreeOfParallelism = 16 }, async (_, cancel) =>
            await kms.CallAsync("Encrypt", new() { ["KeyId"] = key, ["Plaintext"] = "eA==" }, cancel)
        );
        using var admin = await HttpPerson.LogInAsync(console);
        var rows = (await admin.GetAsync($"activity/export?key={key}&operation=Encrypt")).Split("\r\n", StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal((Calls + 1, Calls + 1), (rows.Length, rows.Distinct().Count()));
    }

    [Fact]
    public async Task Dialog_names_the_regions_in_which_a_key_stays_usable()
    {
        var key = await CreateKeyAsync(new() { ["MultiRegion"] = true });
        await console.KmsAsync("admin", "ReplicateKey", new() { ["KeyId"] = key, ["ReplicaRegion"] = "xx-west-1" });
        await using var tab = await console.LogInAsync();
        await tab.GoAsync($"key?id={key}");
        await tab.PressAsync("Disable");
        Assert.Contains("does not change the same key in xx-west-1", await tab.TextAsync("dialog[open]"), StringComparison.Ordinal);
        await tab.CheckAsync("disable-replicated-key");
    }

    [Theory]
    [InlineData("x;=1+1;", "x;'=1+1;")]
    [InlineData("x\t @SUM(A1)", "x\t' @SUM(A1)")]
    [InlineData("x\n\"-1", "x\n'\"\"-1")]
    [InlineData("a-b; c=d", "a-b; c=d")]
    public void Cell_stays_text_with_each_separator(string text, string written) =>
        Assert.Equal(
            $"\"{written}\"\r\n",
            System.Text.Encoding.UTF8.GetString(
                Markup.Csv.Rows([
                    [text],
                ])
            )
        );

    [Theory]
    [InlineData("user/olga", "", "111111111111", "olga")]
    [InlineData("user/olga", "", "222222222222", "olga of 111111111111")]
    [InlineData("assumed-role/admins/carol@example.com", "arn:aws:iam::111111111111:user/otto", "111111111111", "otto as admins/carol@example.com")]
    [InlineData("assumed-role/admins/carol", "arn:aws:iam::333333333333:user/otto", "111111111111", "otto of 333333333333 as admins/carol")]
    public void Caller_is_never_named_only_by_a_name_that_it_chose(string caller, string assumedBy, string reader, string shown)
    {
        var identity = new JsonObject
        {
            ["arn"] = $"arn:aws:iam::111111111111:{caller}",
            ["sessionContext"] = new JsonObject { ["sourceIdentity"] = assumedBy },
        };
        Assert.Equal(shown, TimelineEvent.OfCall(new JsonObject { ["eventTime"] = "2026-01-01", ["userIdentity"] = identity }).Caller.NameFor(reader));
    }

    private async Task<string> CreateKeyAsync(JsonObject input) => (await console.KmsAsync("admin", "CreateKey", input))!["KeyMetadata"]!["KeyId"]!.ToString();
}
