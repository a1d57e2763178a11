using System.Text.Json.Nodes;
using Strongroom.Aws.Identities;

namespace Strongroom.Kms.Tests.Access;

/// <summary>Who may do what with a key: callers, operations, key policies, grants and encryption contexts, each row as a request to the real server.</summary>
public sealed partial class AccessTableTests(KmsWorld world)
{
    private const string Admin = "admin",
        Bystander = "table-other";
    private static readonly JsonObject Red = new() { ["team"] = "red" };

    [Fact]
    public async Task Access_matches_every_row_of_the_table()
    {
        var callers = await MakeCallersAsync();
        var other = await OtherKeyAsync();
        var wrong = new List<string>();
        foreach (var row in Table.Split('\n').Skip(1).Where(row => row.Length > 0 && row[0] != '#'))
        {
            var cells = row.Split("  ", StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

            // The longest names leave one blank to the next column.
            cells =
                cells.Length == 6 ? cells : [.. cells.SelectMany(cell => cell.Split(' ') is [var one, var two] && two != "to" ? [one, two] : (string[])[cell])];
            var answer = await TryAsync(callers[cells[0]], cells[1], cells[2], cells[3], cells[4], other);
            if (answer.Result != (cells[5] == "yes" ? "OK" : "AccessDeniedException"))
            {
                wrong.Add($"{row}: {answer.Result} {answer.Message}");
            }
        }

        Assert.Empty(wrong);
    }

    private async Task<Answer> TryAsync(Who caller, string operation, string policy, string grant, string context, string other)
    {
        var key = (await world.CallAsync("CreateKey", new JsonObject { ["Policy"] = PolicyFor(policy, caller) })).Ok["KeyMetadata"]![
            "KeyId"
        ]!.GetValue<string>();
        var granted = grant == "-" ? null : await GrantAsync(key, caller, grant);
        var request = await RequestAsync(operation, key, granted, context, other);
        return await world.CallAsync(caller.Key, KeyRequests.NameOf(operation), request);
    }

    // The same requests as in the other tests, with the context. The key is named by its ARN, so that another account finds it.
    private async Task<JsonObject> RequestAsync(string operation, string key, string? grant, string context, string other)
    {
        var entries = context switch
        {
            "-" => null,
            "blue" => new JsonObject { ["team"] = "blue" },
            "red,x" => new JsonObject { ["team"] = "red", ["x"] = "y" },
            _ => Red.DeepClone().AsObject(),
        };
        async Task<JsonNode> EncryptAsync(string under, JsonNode? bound) =>
            (
                await world.CallAsync(
                    "Encrypt",
                    new JsonObject
                    {
                        ["KeyId"] = under,
                        ["Plaintext"] = "aGk=",
                        ["EncryptionContext"] = bound?.DeepClone(),
                    }
                )
            ).Ok["CiphertextBlob"]!.DeepClone();
        var request = operation switch
        {
            "Encrypt" => new JsonObject { ["Plaintext"] = "aGk=", ["EncryptionContext"] = entries },
            "Decrypt" => new JsonObject { ["CiphertextBlob"] = await EncryptAsync(key, entries), ["EncryptionContext"] = entries },
            "GenerateDataKey" => new JsonObject { ["KeySpec"] = "AES_256", ["EncryptionContext"] = entries },
            "ReEncrypt" => new JsonObject
            {
                ["CiphertextBlob"] = await EncryptAsync(key, entries),
                ["SourceEncryptionContext"] = entries,
                ["DestinationKeyId"] = other,
                ["DestinationEncryptionContext"] = Red.DeepClone(),
            },
            "ReEncrypt to" => new JsonObject
            {
                ["SourceKeyId"] = other,
                ["CiphertextBlob"] = await EncryptAsync(other, Red),
                ["SourceEncryptionContext"] = Red.DeepClone(),
                ["DestinationKeyId"] = world.Arn(key),
                ["DestinationEncryptionContext"] = entries,
            },
            "CreateGrant" => new JsonObject { ["GranteePrincipal"] = world.UserArn(Bystander), ["Operations"] = new JsonArray("Encrypt") },
            "RetireGrant" or "RevokeGrant" when grant is not null => new JsonObject { ["GrantId"] = grant },
            _ => await KeyRequests.MakeAsync(world, operation, key),
        };
        request[operation == "CreateAlias" ? "TargetKeyId" : "KeyId"] = world.Arn(key);
        return request;
    }

    // Everybody may use this key, and it meets the conditions in the table.
    private async Task<string> OtherKeyAsync()
    {
        var key = (
            await world.CallAsync(
                "CreateKey",
                new JsonObject
                {
                    ["Policy"] = Policy(Statement("Allow", "*")),
                    ["Tags"] = new JsonArray(new JsonObject { ["TagKey"] = "team", ["TagValue"] = "red" }),
                }
            )
        ).Ok["KeyMetadata"]!["KeyId"]!.GetValue<string>();
        var alias = $"alias/table-{Guid.NewGuid()}";
        Assert.Equal("OK", (await world.CallAsync("CreateAlias", new JsonObject { ["AliasName"] = alias, ["TargetKeyId"] = key })).Result);
        return $"arn:aws:kms:{KmsWorld.Region}:{world.Account}:{alias}";
    }

    // OPERATION,…=red or +red, granted to the caller unless the text names a grantee.
    private async Task<string> GrantAsync(string key, Who caller, string grant)
    {
        var (to, what) = grant.Split(':') is [var named, var rest] ? (named, rest) : ("", grant);
        var request = new JsonObject
        {
            ["KeyId"] = key,
            ["GranteePrincipal"] = to switch
            {
                "other" => world.UserArn(Bystander),
                "account" => $"arn:aws:iam::{world.Account}:root",
                _ => caller.Arn,
            },
            ["Operations"] = new JsonArray([.. what.Split('=', '+')[0].Split(',').Select(operation => (JsonNode)operation)]),
        };
        if (what.IndexOfAny(['=', '+']) is >= 0 and var at)
        {
            request["Constraints"] = new JsonObject { [what[at] == '=' ? "EncryptionContextEquals" : "EncryptionContextSubset"] = Red.DeepClone() };
        }

        return (await world.CallAsync("CreateGrant", request)).Ok["GrantId"]!.GetValue<string>();
    }

    private string PolicyFor(string kind, Who caller)
    {
        var admin = Statement("Allow", world.UserArn(Admin));
        return kind switch
        {
            "nobody" => Policy(admin),
            "account" => Policy(admin, Statement("Allow", $"arn:aws:iam::{world.Account}:root")),
            "denied" => Policy(admin, Statement("Allow", $"arn:aws:iam::{world.Account}:root"), Statement("Deny", caller.Arn)),
            "callers-account" => Policy(admin, Statement("Allow", caller.Arn.Split(':')[4])),
            "caller-if-red" => Policy(admin, Statement("Allow", caller.Arn, "kms:EncryptionContext:team", "red")),
            "caller-if-tagged" => Policy(admin, Statement("Allow", caller.Arn, "aws:ResourceTag/team", "red")),
            "caller-if-alias" => Policy(admin, Statement("Allow", caller.Arn, "kms:RequestAlias", "alias/*")),
            _ => Policy(admin, Statement("Allow", caller.Arn)),
        };
    }

    private static string Policy(params JsonObject[] statements) =>
        new JsonObject { ["Version"] = "2012-10-17", ["Statement"] = new JsonArray([.. statements]) }.ToJsonString();

    private static JsonObject Statement(string effect, string principal, string? condition = null, string? value = null)
    {
        var statement = new JsonObject
        {
            ["Effect"] = effect,
            ["Principal"] = new JsonObject { ["AWS"] = principal },
            ["Action"] = "kms:*",
            ["Resource"] = "*",
        };
        if (condition is not null)
        {
            statement["Condition"] = new JsonObject { ["StringLike"] = new JsonObject { [condition] = value } };
        }

        return statement;
    }

    private async Task<Dictionary<string, Who>> MakeCallersAsync()
    {
        const string All = """{"Statement":{"Effect":"Allow","Action":"kms:*","Resource":"*"}}""";
        world.AddUser(Bystander, null);
        Who User(string name, string? policy, string? account = null) =>
            new(world.AddUser($"table-{name}", policy, account), $"arn:aws:iam::{account ?? world.Account}:user/table-{name}");
        async Task<Who> RoleAsync(string name, string? policy) =>
            new(await world.AddRoleAsync($"table-{name}", policy), $"arn:aws:iam::{world.Account}:role/table-{name}");
        return new()
        {
            ["may"] = User("may", All),
            ["none"] = User("none", null),
            ["never"] = User("never", """{"Statement":{"Effect":"Deny","Action":"kms:*","Resource":"*"}}"""),
            ["red"] = User(
                "red",
                """{"Statement":{"Effect":"Allow","Action":"kms:*","Resource":"*","Condition":{"StringEquals":{"kms:EncryptionContext:team":"red"}}}}"""
            ),
            ["role"] = await RoleAsync("role", All),
            ["norole"] = await RoleAsync("norole", null),
            ["foreign"] = User("foreign", All, world.OtherAccount),
            ["noforeign"] = User("noforeign", null, world.OtherAccount),
        };
    }

    /// <param name="Key">signs the requests</param>
    /// <param name="Arn">the caller's name in policies and grants</param>
    private sealed record Who(AccessKey Key, string Arn);
}
