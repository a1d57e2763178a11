#pragma warning disable CA5394 // the cases must be the same in each run

using System.Text.Json.Nodes;
using Strongroom.Aws;

namespace Strongroom.Kms.Tests.Access;

/// <summary>DescribeKeyAccess, compared with real calls. It has its own KMS, because each report examines all users, and other tests add hundreds.</summary>
[SystemTest(Needs.Processes)]
public sealed class KeyAccessReportTests(KmsWorld world) : IClassFixture<KmsWorld>
{
    private static readonly string[] Operations = ["Encrypt", "DescribeKey", "ListResourceTags"];

    private static readonly string[] Conditions =
    [
        "",
        """ "ForAnyValue:StringLike":{"kms:ResourceAliases":"alias/shop*"} """,
        """ "StringLike":{"kms:RequestAlias":"alias/shop*"} """,
        """ "StringNotLike":{"kms:RequestAlias":"alias/mail*"} """,
        """ "StringEquals":{"aws:ResourceTag/team":"shop"} """,
        """ "StringEquals":{"kms:KeySpec":"SYMMETRIC_DEFAULT"} """,
        """ "StringEquals":{"kms:EncryptionContext:team":"shop"} """,
        """ "Null":{"kms:EncryptionContext:team":"true"} """,
        """ "StringLike":{"aws:userid":"*:test"} """,
        """ "Bool":{"kms:GrantIsForAWSResource":"false"} """,
        """ "Bool":{"aws:SecureTransport":"false"} """,
    ];

    [Fact]
    public async Task Answer_agrees_with_real_calls_and_a_preview_with_the_real_change()
    {
        const string Region = "ra-west-1";
        var random = new Random(62);
        var policies = Enumerable.Range(0, 8).Select(number => ($"reported{number}", Policy(Statements(random, [""])))).ToArray();
        var callers = policies.Select(user => world.UserArn(user.Item1)).Zip(world.AddUsers(policies)).ToDictionary();
        callers[$"arn:aws:sts::{world.Account}:assumed-role/reported/test"] = await world.AddRoleAsync("reported", Policy(Statements(random, [""])));
        var seen = new List<string>();
        for (var round = 0; round < 25; round++)
        {
            var key = (await CallAsync("CreateKey", [], Region))["KeyMetadata"]!["KeyId"]!.ToString();
            List<string> names = [key];
            foreach (var (operation, input, change) in Changes(random, key, round, [.. callers.Keys]))
            {
                var preview = await CallAsync("DescribeKeyAccess", new() { ["KeyId"] = key, ["Change"] = change }, Region);
                await CallAsync(operation, input, Region);
                Assert.Equal(OwnEntries(preview), OwnEntries(await CallAsync("DescribeKeyAccess", new() { ["KeyId"] = key }, Region)));
                names.AddRange(operation == "CreateAlias" ? [input.Text("AliasName")] : []);
            }

            var report = await CallAsync("DescribeKeyAccess", new() { ["KeyId"] = names[^1] }, Region);
            await AssertPagesAsync(key, Region, report);
            foreach (var (principal, operation) in callers.Keys.SelectMany(_ => Operations, (principal, operation) => (principal, operation)))
            {
                var results = await Task.WhenAll(InputsOf(operation, names).Select(input => world.CallAsync(callers[principal], operation, input, Region)));
                var real =
                    results.All(one => one.Result == "OK") ? "always"
                    : results.All(one => one.Result == "AccessDeniedException") ? "never"
                    : "sometimes";
                var said = Said(report, principal, operation);
                Assert.True(said == real || said == "sometimes", $"round {round}, {principal}, {operation}: {real}, but the answer says {said}: {report}");
                seen.Add($"{said} {real}");
            }
        }

        // Each kind of answer occurs, and few conditions are stated that no call depends on.
        Assert.All(["always always", "never never", "sometimes sometimes"], kind => Assert.InRange(seen.Count(one => one == kind), 20, seen.Count));
        Assert.InRange(seen.Count(one => one is "sometimes always" or "sometimes never"), 0, seen.Count / 10);
    }

    [Theory]
    [InlineData(""" "StringEquals":{"kms:EncryptionContext:team":["a","b"]} """, "if kms:EncryptionContext:team is \"a\" or \"b\"")]
    [InlineData(""" "NotIpAddress":{"aws:SourceIp":"192.0.2.0/24"} """, "if aws:SourceIp is not in \"192.0.2.0/24\"")]
    [InlineData(""" "DateLessThan":{"aws:CurrentTime":"2040-01-01T00:00:00Z"} """, "if aws:CurrentTime is before \"2040-01-01T00:00:00Z\"")]
    [InlineData(""" "Null":{"kms:EncryptionContextKeys":"false"} """, "if kms:EncryptionContextKeys is present")]
    [InlineData(""" "StringLikeIfExists":{"aws:UserAgent":"boto*"} """, "if aws:UserAgent is missing or matches \"boto*\"")]
    [InlineData(""" "ForAllValues:StringEquals":{"kms:EncryptionContextKeys":"a"} """, "if each value of kms:EncryptionContextKeys is \"a\"")]
    [InlineData(""" "Null":{"kms:RequestAlias":"true"} """, "only if the call names the key by its id")]
    public async Task Open_condition_is_shown_in_words(string condition, string words)
    {
        var (key, name) = (await world.KeyAsync(), $"worded{Guid.NewGuid():N}");
        world.AddUser(name, Policy([Statement("Allow", "", "kms:Encrypt", condition)]));
        var report = await CallAsync(
            "DescribeKeyAccess",
            new()
            {
                ["KeyId"] = key,
                ["Change"] = new JsonObject { ["AddedAlias"] = "alias/any" },
            }
        );
        Assert.Equal(words, Entries(report, "Access", world.UserArn(name)).Single().Text("Conditions"));
    }

    [Fact]
    public async Task Change_names_who_gains_and_who_loses()
    {
        var key = await world.KeyAsync();
        world.AddUser("by-tag", Policy([Statement("Allow", "", "kms:Decrypt", """ "StringEquals":{"aws:ResourceTag/gains":"yes"} """)]));
        world.AddUser("without-tag", Policy([Statement("Allow", "", "kms:Encrypt", """ "Null":{"aws:ResourceTag/gains":"true"} """)]));
        var change = JsonNode.Parse("""{"Tags": [{"TagKey": "gains", "TagValue": "yes"}]}""");
        var report = await CallAsync("DescribeKeyAccess", new() { ["KeyId"] = key, ["Change"] = change });
        Assert.Equal(["Decrypt"], Entries(report, "Gains", world.UserArn("by-tag")).Single().Texts("Actions"));
        Assert.Equal(["Encrypt"], Entries(report, "Losses", world.UserArn("without-tag")).Single().Texts("Actions"));
        Assert.Empty(Entries(report, "Gains", world.UserArn("admin")));
        Assert.Empty((await CallAsync("ListResourceTags", new() { ["KeyId"] = key }))["Tags"]!.AsArray());
    }

    // Each row has the statements before and after a change that gives USER, SESSION or another account more. Its reverse takes that away.
    [Theory]
    [InlineData("Allow OTHER team", "Allow OTHER")]
    [InlineData("Allow OTHER, Deny OTHER team", "Allow OTHER")]
    [InlineData("Allow USER team, Deny USER plain", "Allow USER team, Allow USER, Deny USER plain")]
    [InlineData("Allow USER team", "Allow USER team, Allow USER alias")]
    [InlineData("Allow ROLE, Deny SESSION team", "Allow ROLE")]
    [InlineData("Allow ROLE, Deny SESSION", "Allow ROLE")]
    [InlineData("Deny SESSION", "Allow ROLE, Deny SESSION")]
    public async Task Wider_policy_is_a_gain_and_its_reverse_a_loss(string narrow, string wide)
    {
        var (key, name) = (await world.KeyAsync(), $"wider{Guid.NewGuid():N}");
        world.AddUser(name, null);
        await world.AddRoleAsync(name, null);
        await CallAsync("CreateAlias", new() { ["TargetKeyId"] = key, ["AliasName"] = $"alias/{name}" });
        var words = new Dictionary<string, string>
        {
            ["OTHER"] = world.OtherAccount,
            ["USER"] = world.UserArn(name),
            ["ROLE"] = $"arn:aws:iam::{world.Account}:role/{name}",
            ["SESSION"] = $"arn:aws:sts::{world.Account}:assumed-role/{name}/one",
            ["team"] = """ "StringEquals":{"kms:EncryptionContext:team":"a"} """,
            ["plain"] = """ "Bool":{"aws:SecureTransport":"false"} """,
            ["alias"] = $$""" "StringEquals":{"kms:RequestAlias":"alias/{{name}}"} """,
        };
        foreach (var (before, after, list) in new[] { (narrow, wide, "Gains"), (wide, narrow, "Losses") })
        {
            await CallAsync("PutKeyPolicy", new() { ["KeyId"] = key, ["Policy"] = PolicyOf(before) });
            var report = await CallAsync(
                "DescribeKeyAccess",
                new()
                {
                    ["KeyId"] = key,
                    ["Change"] = new JsonObject { ["Policy"] = PolicyOf(after) },
                }
            );
            Assert.Equal(["Decrypt"], Assert.Single(report[list]!.AsArray())!.AsObject().Texts("Actions"));
            Assert.True(
                narrow.StartsWith("Allow USER", StringComparison.Ordinal) || report[list == "Gains" ? "Losses" : "Gains"]!.AsArray().Count == 0,
                $"{report}"
            );
        }

        string PolicyOf(string text) =>
            Policy(
                text.Split(", ")
                    .Select(one => one.Split(' '))
                    .Select(one => Statement(one[0], words[one[1]], "kms:Decrypt", one.Length > 2 ? words[one[2]] : ""))
                    .Append(Statement("Allow", world.UserArn("admin"), "kms:*", ""))
            );
    }

    [Theory]
    [InlineData("grant", "Deny", "*", "Allow", "arn:aws:kms:*:*:key/other")]
    [InlineData("", "Allow", "arn:aws:kms:*:*:key/other", "Allow", "*")]
    [InlineData("", "Allow", "arn:aws:kms:*:*:key/${aws:username}", "Allow", "*")]
    [InlineData("grant", "Deny", "arn:aws:kms:*:*:key/*${aws:username}", "Allow", "arn:aws:kms:*:*:key/other")]
    public async Task Other_account_gains_when_a_statement_begins_or_ends_to_apply(
        string grant,
        string effect,
        string resource,
        string newEffect,
        string newResource
    )
    {
        var key = await world.KeyAsync();
        var grantee = $"arn:aws:iam::{world.OtherAccount}:root";
        _ = grant is ""
            ? null
            : await CallAsync(
                "CreateGrant",
                new()
                {
                    ["KeyId"] = key,
                    ["GranteePrincipal"] = grantee,
                    ["Operations"] = new JsonArray("Decrypt"),
                }
            );
        await CallAsync("PutKeyPolicy", new() { ["KeyId"] = key, ["Policy"] = PolicyOf(effect, resource) });

        var report = await CallAsync(
            "DescribeKeyAccess",
            new()
            {
                ["KeyId"] = key,
                ["Change"] = new JsonObject { ["Policy"] = PolicyOf(newEffect, newResource) },
            }
        );

        Assert.Equal(["Decrypt"], Entries(report, "Gains", grantee).Single().Texts("Actions"));

        string PolicyOf(string kind, string named) =>
            Policy([
                Statement("Allow", world.UserArn("admin"), "kms:*", ""),
                Statement(kind, grantee, "kms:Decrypt", "").Replace("\"Resource\":\"*\"", $"\"Resource\":\"{named}\"", StringComparison.Ordinal),
            ]);
    }

    [Theory]
    [InlineData(""" "StringEquals":{"kms:EncryptionContext:t":"${aws:ResourceTag/t}"} """)]
    [InlineData(""" "StringEquals":{"aws:ResourceTag/t":"${kms:EncryptionContext:t}"} """)]
    public async Task Tag_in_an_open_condition_is_a_change(string condition)
    {
        var (key, name) = (await world.KeyAsync(), $"variable{Guid.NewGuid():N}");
        world.AddUser(name, Policy([Statement("Allow", "", "kms:Encrypt", condition)]));
        var change = JsonNode.Parse("""{"Tags": [{"TagKey": "t", "TagValue": "shop"}]}""");

        var report = await CallAsync("DescribeKeyAccess", new() { ["KeyId"] = key, ["Change"] = change });

        Assert.EndsWith("(aws:ResourceTag/t is \"shop\")", Entries(report, "Gains", world.UserArn(name)).Single().Text("Conditions"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("t", "if aws:ResourceTag/t is \"b\" (the key has the tag t=b)")]
    [InlineData("other", null)]
    public async Task Other_account_gains_only_by_a_tag_that_its_condition_reads(string tag, string? words)
    {
        var (key, other) = (await world.KeyAsync(), $"arn:aws:iam::{world.OtherAccount}:root");
        var policy = Policy([
            Statement("Allow", world.UserArn("admin"), "kms:*", ""),
            Statement("Allow", other, "kms:Decrypt", """ "StringEquals":{"aws:ResourceTag/t":"b"} """),
        ]);
        await CallAsync("PutKeyPolicy", new() { ["KeyId"] = key, ["Policy"] = policy });
        var change = JsonNode.Parse($$"""{"Tags": [{"TagKey": "{{tag}}", "TagValue": "b"}]}""");

        var report = await CallAsync("DescribeKeyAccess", new() { ["KeyId"] = key, ["Change"] = change });

        Assert.Equal(words, Entries(report, "Gains", other).SingleOrDefault()?.Text("Conditions"));
    }

    [Fact]
    public async Task Grant_of_a_deleted_user_of_another_account_gives_its_successor_nothing()
    {
        var (key, name) = (await world.KeyAsync(), $"successor{Guid.NewGuid():N}");
        var grantee = $"arn:aws:iam::{world.OtherAccount}:user/{name}";
        JsonObject Grant() => new() { ["GranteePrincipal"] = grantee, ["Operations"] = new JsonArray("Decrypt") };
        world.AddUser(name, null, world.OtherAccount);
        var input = Grant();
        input["KeyId"] = key;
        await CallAsync("CreateGrant", input);
        world.DeleteUser(name, world.OtherAccount);
        world.AddUser(name, null, world.OtherAccount);

        Assert.Empty(Entries(await CallAsync("DescribeKeyAccess", new() { ["KeyId"] = key }), "OtherAccounts", grantee));
        Assert.Single(
            Entries(
                await CallAsync(
                    "DescribeKeyAccess",
                    new()
                    {
                        ["KeyId"] = key,
                        ["Change"] = new JsonObject { ["Grant"] = Grant() },
                    }
                ),
                "Gains",
                grantee
            )
        );
    }

    [Fact]
    public async Task Report_says_that_replicas_have_their_own_access()
    {
        var key = (await CallAsync("CreateKey", new() { ["MultiRegion"] = true }))["KeyMetadata"]!["KeyId"]!.ToString();

        Assert.Contains((await CallAsync("DescribeKeyAccess", new() { ["KeyId"] = key })).Texts("Notes"), note =>
            note.Contains("replica", StringComparison.Ordinal)
        );
    }

    [Fact]
    public async Task Grants_are_shown_only_to_callers_who_may_list_them()
    {
        var (key, grantee) = (await world.KeyAsync(), world.UserArn("hidden-grantee"));
        world.AddUser("hidden-grantee", null);
        var asker = world.AddUser("without-grants", """{"Statement":{"Effect":"Allow","Action":["iam:*","kms:GetKeyPolicy"],"Resource":"*"} }""");
        await CallAsync(
            "CreateGrant",
            new()
            {
                ["KeyId"] = key,
                ["GranteePrincipal"] = grantee,
                ["Operations"] = new JsonArray("Decrypt"),
            }
        );
        var report = (await world.CallAsync(asker, "DescribeKeyAccess", new() { ["KeyId"] = key })).Ok;
        Assert.Empty(Entries(report, "Access", grantee));
        Assert.Equal(["kms:ListGrants", "kms:ListKmipClients"], report.Texts("MissingPermissions"));
        Assert.Single(Entries(await CallAsync("DescribeKeyAccess", new() { ["KeyId"] = key }), "Access", grantee));
    }

    [Theory]
    [InlineData("kms:*", "AccessDeniedException")]
    [InlineData("iam:SimulatePrincipalPolicy", "AccessDeniedException")]
    [InlineData("iam:SimulatePrincipalPolicy\",\"kms:GetKeyPolicy", "OK")]
    public async Task Caller_needs_both_permissions(string actions, string result)
    {
        var asker = world.AddUser($"asker{Guid.NewGuid():N}", $$"""{"Statement":{"Effect":"Allow","Action":["{{actions}}"],"Resource":"*"} }""");
        Assert.Equal(result, (await world.CallAsync(asker, "DescribeKeyAccess", new() { ["KeyId"] = await world.KeyAsync() })).Result);
    }

    // Each page has one user or role with access. Together, the pages have the entries of the whole report.
    private async Task AssertPagesAsync(string key, string region, JsonObject whole)
    {
        List<string> entries = [];
        for (var (offset, count) = (0, 1); offset < count; offset++)
        {
            var page = await CallAsync(
                "DescribeKeyAccess",
                new()
                {
                    ["KeyId"] = key,
                    ["Text"] = "/reported",
                    ["Offset"] = offset,
                    ["Limit"] = 1,
                },
                region
            );
            count = (int)page["Count"]!;
            Assert.Equal(count > 0, OwnEntries(page).Any());
            entries.AddRange(OwnEntries(page));
        }

        Assert.Equal(OwnEntries(whole).Order(StringComparer.Ordinal), entries.Order(StringComparer.Ordinal));
    }

    // Other tests add users meanwhile.
    private static IEnumerable<string> OwnEntries(JsonObject report) =>
        report["Access"]!.AsArray().Select(entry => $"{entry}").Where(entry => entry.Contains("/reported", StringComparison.Ordinal));

    private static string Policy(IEnumerable<string> statements) => $$"""{"Version":"2012-10-17","Statement":[{{string.Join(',', statements)}}]}""";

    private static string Statement(string effect, string principal, string action, string condition) =>
        $$"""{"Effect":"{{effect}}",{{(principal is "" ? "" : $$"""  "Principal":{"AWS":"{{principal}}"}, """)}}"Action":"{{action}}","Resource":"*"{{(condition is "" ? "" : $$""","Condition":{ {{condition}} }""")}} }""";

    private static IEnumerable<string> Statements(Random random, string[] principals) =>
        Enumerable
            .Range(0, random.Next(1, 5))
            .Select(_ =>
                Statement(
                    random.Next(4) == 0 ? "Deny" : "Allow",
                    Pick(random, principals),
                    Pick(random, ["kms:*", "kms:Encrypt", "kms:*r*"]),
                    Pick(random, Conditions)
                )
            );

    private static string Pick(Random random, string[] items) => items[random.Next(items.Length)];

    private static IEnumerable<JsonObject> InputsOf(string operation, List<string> names) =>
        from name in operation == "ListResourceTags" ? names[..1] : names
        from team in operation == "Encrypt" ? ["shop", "mail", null] : new string?[] { null }
        select Members.Compact(
            new()
            {
                ["KeyId"] = name,
                ["Plaintext"] = operation == "Encrypt" ? "aGk=" : null,
                ["EncryptionContext"] = team is null ? null : new JsonObject { ["team"] = team },
            }
        );

    private static IEnumerable<JsonObject> Entries(JsonObject report, string list, string principal) =>
        report[list]!.AsArray().OfType<JsonObject>().Where(one => one.Text("Principal") == principal);

    // A session has its role's permissions, unless it has an entry of its own.
    private string Said(JsonObject report, string principal, string operation)
    {
        string[] names = principal.Contains(":sts:", StringComparison.Ordinal) ? [principal, $"arn:aws:iam::{world.Account}:role/reported"] : [principal];
        var entry = names.SelectMany(name => Entries(report, "Access", name)).FirstOrDefault(one => one.Texts("Actions").Contains(operation));
        return entry is null || entry.Text("Through") == "Denied to this session" ? "never"
            : entry["Conditions"] is null ? "always"
            : "sometimes";
    }

    private IEnumerable<(string Operation, JsonObject Input, JsonObject Change)> Changes(Random random, string key, int round, string[] principals)
    {
        var policy = Policy([Statement("Allow", random.Next(3) == 0 ? world.UserArn("admin") : world.Account, "kms:*", ""), .. Statements(random, principals)]);
        yield return ("PutKeyPolicy", new() { ["KeyId"] = key, ["Policy"] = policy }, new() { ["Policy"] = policy });
        foreach (var alias in ((string[])["alias/shop", "alias/mail"]).Where(_ => random.Next(3) > 0).Select(name => name + round))
        {
            yield return ("CreateAlias", new() { ["TargetKeyId"] = key, ["AliasName"] = alias }, new() { ["AddedAlias"] = alias });
        }

        var tags = $$"""[{"TagKey": "team", "TagValue": "{{Pick(random, ["shop", "mail"])}}"}]""";
        yield return ("TagResource", new() { ["KeyId"] = key, ["Tags"] = JsonNode.Parse(tags) }, new() { ["Tags"] = JsonNode.Parse(tags) });

        var grant = new JsonObject { ["GranteePrincipal"] = Pick(random, principals), ["Operations"] = new JsonArray("Encrypt", "DescribeKey") };
        grant["Constraints"] = random.Next(2) == 0 ? JsonNode.Parse("""{"EncryptionContextSubset": {"team": "mail"} }""") : null;
        var input = Members.Compact(grant).DeepClone().AsObject();
        input["KeyId"] = key;
        yield return ("CreateGrant", input, new() { ["Grant"] = Members.Compact(grant) });
    }

    private async Task<JsonObject> CallAsync(string operation, JsonObject input, string region = KmsWorld.Region) =>
        (await world.CallAsync(operation, input, region)).Ok;
}
