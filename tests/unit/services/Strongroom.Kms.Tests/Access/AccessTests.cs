using System.Text.Json.Nodes;
using Strongroom.Aws.Identities;
using Strongroom.Trail;

namespace Strongroom.Kms.Tests.Access;

/// <summary>Who may use a key: key policy, the caller's own policies, and grants, written by hand from AWS's rules.</summary>
public sealed partial class AccessTests : IClassFixture<AccessTests.Callers>
{
    private readonly KmsWorld _world;
    private readonly Callers _callers;

    public AccessTests(KmsWorld world, Callers callers)
    {
        (_world, _callers) = (world, callers);
        callers.Make(world);
    }

    /// <summary>The users of these tests.</summary>
    public sealed class Callers
    {
        private readonly Dictionary<string, AccessKey> _keys = [];

        internal AccessKey this[string name] => _keys[name];

        public void Make(KmsWorld world)
        {
            if (_keys.Count > 0)
            {
                return;
            }

            _keys["allowed"] = world.AddUser("allowed", """{"Statement":{"Effect":"Allow","Action":"kms:*","Resource":"*"}}""");
            _keys["nothing"] = world.AddUser("nothing", null);
            _keys["denied"] = world.AddUser("denied", """{"Statement":{"Effect":"Deny","Action":"kms:Encrypt","Resource":"*"}}""");
            _keys["stranger"] = world.Stranger;
        }
    }

    // Principal of the key policy, whether it allows or denies, who asks, whether Encrypt is allowed.
    [Theory]
    [InlineData("account", "Allow", "allowed", true)]
    [InlineData("account", "Allow", "nothing", false)] // the account allows, but nobody allowed the user
    [InlineData("account", "Allow", "denied", false)]
    [InlineData("account", "Allow", "stranger", false)]
    [InlineData("nothing", "Allow", "nothing", true)] // the policy names the user itself
    [InlineData("nothing", "Allow", "allowed", false)] // the key does not leave it to the account
    [InlineData("denied", "Allow", "denied", false)] // a denial wins
    [InlineData("nobody", "Allow", "allowed", false)]
    [InlineData("other account", "Allow", "stranger", true)]
    [InlineData("other account", "Allow", "allowed", false)]
    [InlineData("everybody", "Allow", "nothing", true)]
    [InlineData("everybody", "Allow", "stranger", true)]
    [InlineData("everybody", "Deny", "allowed", false)]
    public async Task Key_use_depends_on_the_key_policy_and_the_policies_of_the_caller(string principal, string effect, string caller, bool isAllowed)
    {
        var named = principal switch
        {
            "account" => $"arn:aws:iam::{_world.Account}:root",
            "other account" => _world.OtherAccount,
            "everybody" => "*",
            "nobody" => _world.UserArn("admin"),
            _ => _world.UserArn(principal),
        };
        var key = await KeyAsync(effect, named, "kms:Encrypt");
        Assert.Equal(isAllowed ? "OK" : "AccessDeniedException", (await EncryptAsync(_callers[caller], key)).Result);
    }

    [Theory]
    [InlineData("""{"StringEquals":{"kms:EncryptionContext:team":"red"}}""", "red", true)]
    [InlineData("""{"StringEquals":{"kms:EncryptionContext:team":"red"}}""", "blue", false)]
    [InlineData("""{"ForAllValues:StringEquals":{"kms:EncryptionContextKeys":["team"]}}""", "blue", true)]
    [InlineData("""{"Null":{"kms:EncryptionContext:team":"true"}}""", "blue", false)]
    [InlineData("""{"StringEquals":{"kms:EncryptionAlgorithm":"SYMMETRIC_DEFAULT","kms:KeySpec":"SYMMETRIC_DEFAULT"}}""", "blue", true)]
    [InlineData("""{"StringEquals":{"kms:ViaService":"s3.us-east-1.amazonaws.com"}}""", "blue", false)]
    [InlineData("""{"StringEquals":{"aws:ResourceTag/team":"red"}}""", "blue", true)]
    [InlineData("""{"StringLike":{"kms:RequestAlias":"alias/*"}}""", "blue", false)]
    public async Task Conditions_evaluate_the_request_and_the_key(string condition, string team, bool isAllowed)
    {
        var key = await KeyAsync("Allow", _world.UserArn("nothing"), "kms:Encrypt", condition);
        Assert.Equal(isAllowed ? "OK" : "AccessDeniedException", (await EncryptAsync(_callers["nothing"], key, team)).Result);
    }

    // If a request omits a parameter, conditions also see its default value.
    [Theory]
    [InlineData("ScheduleKeyDeletion", "kms:ScheduleKeyDeletionPendingWindowInDays", "30", "{}")]
    [InlineData("EnableKeyRotation", "kms:RotationPeriodInDays", "365", "{}")]
    [InlineData("Sign", "kms:MessageType", "RAW", """{"Message":"aGk=","SigningAlgorithm":"ECDSA_SHA_256"}""")]
    [InlineData("PutKeyPolicy", "kms:BypassPolicyLockoutSafetyCheck", "false", """{"Policy":"{}"}""")]
    [InlineData("CreateGrant", "kms:EncryptionContext:team", "red", """{"Operations":["Encrypt"],"Constraints":{"EncryptionContextSubset":{"team":"red"}}}""")]
    [InlineData("CreateGrant", "kms:EncryptionContextKeys", "team", """{"Operations":["Encrypt"],"Constraints":{"EncryptionContextEquals":{"team":"red"}}}""")]
    [InlineData("DescribeCustomKeyStores", "kms:CallerAccount", "", null)]
    [InlineData("ListAliases", "kms:CallerAccount", "", null)]
    public async Task Denial_applies_to_implicit_values_of_a_request(string operation, string condition, string value, string? input)
    {
        value = condition == "kms:CallerAccount" ? _world.Account : value;
        var user = _world.AddUser(
            $"unsaid-{Guid.NewGuid():N}",
            $$$"""{"Statement":[{"Effect":"Allow","Action":"kms:*","Resource":"*"},{"Effect":"Deny","Action":"kms:*","Resource":"*","Condition":{"StringEquals":{"{{{condition}}}":"{{{value}}}"} } } ] }"""
        );
        var request = input is null ? null : JsonNode.Parse(input)!.AsObject();
        if (request is not null)
        {
            request["KeyId"] = await (operation == "Sign" ? _world.KeyAsync("ECC_NIST_P256", "SIGN_VERIFY") : _world.KeyAsync());
            if (operation == "CreateGrant")
            {
                request["GranteePrincipal"] = _world.UserArn("nothing");
            }
        }

        Assert.Equal("AccessDeniedException", (await _world.CallAsync(user, operation, request)).Result);
    }

    // A client chooses these names, and may send several that differ only in upper and lower case.
    [Theory]
    [InlineData("Deny", "StringEquals", "red", "blue", false)]
    [InlineData("Deny", "StringEquals", "blue", "red", false)]
    [InlineData("Deny", "StringNotEquals", "red", "blue", false)]
    [InlineData("Deny", "StringEquals", "blue", "green", true)]
    [InlineData("Allow", "StringEquals", "red", "blue", false)]
    [InlineData("Allow", "StringEquals", "blue", "red", false)]
    [InlineData("Allow", "StringEquals", "red", "red", true)]
    public async Task Conditions_check_all_values_when_names_differ_only_in_case(string effect, string comparison, string first, string second, bool isAllowed)
    {
        var context = new JsonObject { ["team"] = first, ["Team"] = second };
        var policy = JsonNode.Parse(
            Policy(effect, _world.UserArn("nothing"), "kms:Encrypt", $$"""{"{{comparison}}":{"kms:EncryptionContext:TEAM":"red"} }""")
        )!;
        if (effect == "Deny")
        {
            policy["Statement"]!.AsArray().Add(JsonNode.Parse(Policy("Allow", _world.UserArn("nothing"), "kms:Encrypt"))!["Statement"]![0]!.DeepClone());
        }

        var key = await _world.KeyAsync(more: new JsonObject { ["Policy"] = policy.ToJsonString(), ["BypassPolicyLockoutSafetyCheck"] = true });
        Assert.Equal(
            isAllowed ? "OK" : "AccessDeniedException",
            (
                await _world.CallAsync(
                    _callers["nothing"],
                    "Encrypt",
                    new JsonObject
                    {
                        ["KeyId"] = key,
                        ["Plaintext"] = "aGk=",
                        ["EncryptionContext"] = context,
                    }
                )
            ).Result
        );

        // The same for tags of a request and of a key.
        var tags = new JsonArray(new JsonObject { ["TagKey"] = "team", ["TagValue"] = first }, new JsonObject { ["TagKey"] = "Team", ["TagValue"] = second });
        var tagged = await _world.KeyAsync(more: new JsonObject { ["Tags"] = tags.DeepClone() });
        var statement = $$"""{"Effect":"{{effect}}","Action":"kms:*","Resource":"*","Condition":{"{{comparison}}":{"aws:FAMILY/TEAM":"red"} } }""";
        string[] statements =
        [
            statement.Replace("FAMILY", "RequestTag", StringComparison.Ordinal),
            statement.Replace("FAMILY", "ResourceTag", StringComparison.Ordinal),
            .. effect == "Deny" ? ["""{"Effect":"Allow","Action":"kms:*","Resource":"*"}"""] : Array.Empty<string>(),
        ];
        var user = _world.AddUser($"tags-{Guid.NewGuid():N}", $$"""{"Statement":[{{string.Join(',', statements)}}]}""");
        Assert.Equal(isAllowed ? "OK" : "AccessDeniedException", (await _world.CallAsync(user, "CreateKey", new JsonObject { ["Tags"] = tags })).Result);
        Assert.Equal(isAllowed ? "OK" : "AccessDeniedException", (await _world.CallAsync(user, "DescribeKey", new JsonObject { ["KeyId"] = tagged })).Result);
    }

    [Fact]
    public async Task Concurrent_requests_for_one_alias_name_create_one_alias()
    {
        string[] keys = [.. await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => _world.KeyAsync()))];
        var made = await Task.WhenAll(
            keys.Select(key => _world.CallAsync("CreateAlias", new JsonObject { ["AliasName"] = "alias/at-once", ["TargetKeyId"] = key }))
        );
        Assert.Equal([.. Enumerable.Repeat("AlreadyExistsException", 7), "OK"], made.Select(answer => answer.Result).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Grants_and_policies_may_name_one_session_of_a_role()
    {
        var session = await _world.AddRoleAsync("named-session", null);
        var (arn, other) = (
            $"arn:aws:sts::{_world.Account}:assumed-role/named-session/test",
            $"arn:aws:sts::{_world.Account}:assumed-role/named-session/other"
        );
        var (granted, allowing) = (await KeyAsync("Allow", _world.UserArn("admin"), "kms:*"), await KeyAsync("Allow", arn, "kms:Encrypt"));
        foreach (var (grantee, result) in ((string, string)[])[(other, "AccessDeniedException"), (arn, "OK")])
        {
            Assert.Equal(
                "OK",
                (
                    await _world.CallAsync(
                        "CreateGrant",
                        new JsonObject
                        {
                            ["KeyId"] = granted,
                            ["GranteePrincipal"] = grantee,
                            ["Operations"] = new JsonArray("Encrypt"),
                        }
                    )
                ).Result
            );
            Assert.Equal(result, (await EncryptAsync(session, granted)).Result);
        }

        Assert.Equal("OK", (await EncryptAsync(session, allowing)).Result);
        Assert.Equal("AccessDeniedException", (await EncryptAsync(session, await KeyAsync("Allow", other, "kms:Encrypt"))).Result);
    }

    [Fact]
    public async Task Call_log_names_the_user_who_assumed_a_role()
    {
        var session = await _world.AddRoleAsync("logged", """{"Statement":{"Effect":"Allow","Action":"kms:GenerateRandom","Resource":"*"}}""");
        Assert.Equal("OK", (await _world.CallAsync(session, "GenerateRandom", new JsonObject { ["NumberOfBytes"] = 1 })).Result);
        var line = TrailSearch
            .All.Read(Path.Combine(_world.Folder, "kms", "trail"))
            .Single(line => line.Contains("assumed-role/logged/test", StringComparison.Ordinal));
        var context = JsonNode.Parse(line)!["userIdentity"]!["sessionContext"]!;
        Assert.Equal($"arn:aws:iam::{_world.Account}:role/logged", context["sessionIssuer"]!["arn"]!.GetValue<string>());
        Assert.Equal(_world.UserArn("admin"), context["sourceIdentity"]!.GetValue<string>());
    }

    [Fact]
    public async Task Policy_that_locks_out_the_caller_by_mistake_is_refused()
    {
        var key = await _world.KeyAsync();
        var policy = Policy("Allow", _world.UserArn("nothing"), "kms:*");
        Assert.Equal(
            "MalformedPolicyDocumentException",
            (await _world.CallAsync("PutKeyPolicy", new JsonObject { ["KeyId"] = key, ["Policy"] = policy })).Result
        );
        Assert.Equal(
            "OK",
            (
                await _world.CallAsync(
                    "PutKeyPolicy",
                    new JsonObject
                    {
                        ["KeyId"] = key,
                        ["Policy"] = policy,
                        ["BypassPolicyLockoutSafetyCheck"] = true,
                    }
                )
            ).Result
        );
        Assert.Equal("AccessDeniedException", (await _world.CallAsync("DescribeKey", new JsonObject { ["KeyId"] = key })).Result);
        Assert.Equal("OK", (await _world.CallAsync(_callers["nothing"], "DescribeKey", new JsonObject { ["KeyId"] = key })).Result);

        foreach (
            var wrong in (string[])
                [
                    "{",
                    "{}",
                    Policy("Allow", $"arn:aws:iam::{_world.Account}:user/who", "kms:*"),
                    Policy("Allow", "*", "kms:*", """{"StringEquals":{"kms:Unknown":"x"}}"""),
                ]
        )
        {
            Assert.Equal("MalformedPolicyDocumentException", (await _world.CallAsync("CreateKey", new JsonObject { ["Policy"] = wrong })).Result);
        }
    }

    [Fact]
    public async Task Caller_without_permission_learns_nothing_about_the_key_state()
    {
        var key = await _world.KeyAsync();
        var before = await EncryptAsync(_callers["nothing"], key);
        Assert.Equal("OK", (await _world.CallAsync("ScheduleKeyDeletion", new JsonObject { ["KeyId"] = key })).Result);
        Assert.Equal(before.Body.ToJsonString(), (await EncryptAsync(_callers["nothing"], key)).Body.ToJsonString());

        // The caller also does not learn whether a key of another account exists.
        Assert.Equal(
            (await EncryptAsync(_callers["stranger"], key)).Code,
            (await EncryptAsync(_callers["stranger"], _world.Arn(Guid.NewGuid().ToString()))).Code
        );
    }

    private Task<Answer> GrantAsync(AccessKey who, string key, string grantee, params string[] operations) =>
        _world.CallAsync(
            who,
            "CreateGrant",
            new JsonObject
            {
                ["KeyId"] = key,
                ["GranteePrincipal"] = _world.UserArn(grantee),
                ["Operations"] = new JsonArray([.. operations.Select(operation => (JsonNode)operation)]),
            }
        );

    private Task<Answer> EncryptAsync(AccessKey who, string key, string team = "red") =>
        _world.CallAsync(
            who,
            "Encrypt",
            new JsonObject
            {
                ["KeyId"] = key.StartsWith("arn:", StringComparison.Ordinal) ? key : _world.Arn(key),
                ["Plaintext"] = "aGk=",
                ["EncryptionContext"] = new JsonObject { ["team"] = team },
            }
        );

    private async Task<string> KeyAsync(string effect, string principal, string action, string condition = "{}") =>
        (
            await _world.CallAsync(
                "CreateKey",
                new JsonObject
                {
                    ["Policy"] = Policy(effect, principal, action, condition),
                    ["BypassPolicyLockoutSafetyCheck"] = true,
                    ["Tags"] = new JsonArray(new JsonObject { ["TagKey"] = "team", ["TagValue"] = "red" }),
                }
            )
        ).Ok["KeyMetadata"]!["KeyId"]!.GetValue<string>();

    private static string Policy(string effect, string principal, string action, string condition = "{}") =>
        new JsonObject
        {
            ["Version"] = "2012-10-17",
            ["Statement"] = new JsonArray(
                new JsonObject
                {
                    ["Effect"] = effect,
                    ["Principal"] = new JsonObject { ["AWS"] = principal },
                    ["Action"] = action,
                    ["Resource"] = "*",
                    ["Condition"] = JsonNode.Parse(condition),
                }
            ),
        }.ToJsonString();
}
