using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Strongroom.Aws.Clients;
using Strongroom.WebConsole.Serving;

namespace Strongroom.WebConsole.Tests.Browser;

/// <summary>The deployment of a small online shop: three HSMs, 30 keys, a developer, an auditor and an officer. The manual's pictures show it.</summary>
public sealed class ShopConsole : ServedConsole
{
    private static readonly (string Name, string Description, string Team, string Spec, string Usage)[] Purposes =
    [
        ("payments", "Card data", "checkout", "SYMMETRIC_DEFAULT", "ENCRYPT_DECRYPT"),
        ("orders", "Order database", "checkout", "SYMMETRIC_DEFAULT", "ENCRYPT_DECRYPT"),
        ("customers", "Names and addresses", "accounts", "SYMMETRIC_DEFAULT", "ENCRYPT_DECRYPT"),
        ("backups", "Nightly backups", "platform", "SYMMETRIC_DEFAULT", "ENCRYPT_DECRYPT"),
        ("secrets", "Kubernetes secrets", "platform", "SYMMETRIC_DEFAULT", "ENCRYPT_DECRYPT"),
        ("invoices", "Archive of invoices", "finance", "SYMMETRIC_DEFAULT", "ENCRYPT_DECRYPT"),
        ("releases", "Container images", "platform", "ECC_NIST_P256", "SIGN_VERIFY"),
        ("tokens", "Login tokens", "accounts", "ECC_NIST_P384", "SIGN_VERIFY"),
        ("webhooks", "Calls to partners", "checkout", "HMAC_256", "GENERATE_VERIFY_MAC"),
        ("exports", "Reports for partners", "finance", "SYMMETRIC_DEFAULT", "ENCRYPT_DECRYPT"),
    ];

    /// <summary>The ids of the keys, by alias without its prefix.</summary>
    public Dictionary<string, string> Keys { get; } = [];

    protected override int Hsms => 3;

    protected override string TimeZone => "UTC";

    public override async ValueTask InitializeAsync()
    {
        await base.InitializeAsync();
        var developer = AddUser("dana", "kms:ListAliases");
        AddUser("olivia", "kms:*", "cloudhsm:*", "iam:*", "cloudtrail:*", "strongroom:*");
        AddUser(
            "aaron",
            [
                .. from api in (string[])["kms", "cloudhsm", "iam", "strongroom"] from verb in (string[])["List*", "Get*", "Describe*"] select $"{api}:{verb}",
                "cloudtrail:*",
            ]
        );
        AddUser("checkout-service", "kms:Encrypt", "kms:Decrypt", "kms:GenerateDataKey");
        foreach (
            var (stage, (name, description, team, spec, usage)) in from stage in (string[])["prod", "staging", "test"]
            from one in Purposes
            select (stage, one)
        )
        {
            var tags = new JsonArray(new JsonObject { ["TagKey"] = "team", ["TagValue"] = team });
            var input = new JsonObject
            {
                ["Description"] = description,
                ["KeySpec"] = spec,
                ["KeyUsage"] = usage,
                ["Tags"] = tags,
                ["MultiRegion"] = name == "backups",
            };
            var id = Keys[$"{stage}/{name}"] = (await KmsAsync("olivia", "CreateKey", input))!["KeyMetadata"].Text("KeyId");
            await KmsAsync("olivia", "CreateAlias", new() { ["AliasName"] = $"alias/{stage}/{name}", ["TargetKeyId"] = id });
            if (stage == "prod" && usage == "ENCRYPT_DECRYPT")
            {
                await KmsAsync("olivia", "EnableKeyRotation", new() { ["KeyId"] = id });
            }
        }

        foreach (var (name, operations) in new[] { ("payments", "Encrypt Decrypt"), ("releases", "Sign Verify"), ("webhooks", "GenerateMac") })
        {
            await KmsAsync(
                "olivia",
                "CreateGrant",
                new()
                {
                    ["KeyId"] = Keys["staging/" + name],
                    ["GranteePrincipal"] = developer,
                    ["Operations"] = operations.Split(' ').ToJson(),
                }
            );
        }

        await KmsAsync("olivia", "ReplicateKey", new() { ["KeyId"] = Keys["prod/backups"], ["ReplicaRegion"] = "xx-west-1" });
        await KmsAsync("olivia", "DisableKey", new() { ["KeyId"] = Keys["staging/exports"] });
        await KmsAsync("olivia", "ScheduleKeyDeletion", new() { ["KeyId"] = Keys["test/exports"] });
        using var officer = await HttpPerson.LogInAsync(this, "olivia");
        await officer.PostAsync($"cluster/change?do=TagResource&id={Cluster}", "name=production");
        Deployment.Strongroom("backup", "create", "--region", "xx-central-1").MustSucceed();
        await UseKeysAsync(int.TryParse(Environment.GetEnvironmentVariable("STRONGROOM_TRAFFIC_MINUTES"), out var minutes) ? minutes : 0);
    }

    // The charts of the pictures need many minutes of calls.
    private async Task UseKeysAsync(int minutes)
    {
        var end = DateTime.UtcNow.AddMinutes(minutes);
        for (var call = 0; call < 20 || DateTime.UtcNow < end; call++)
        {
            var input = new JsonObject { ["KeyId"] = $"alias/prod/{Purposes[call % 5].Name}", ["KeySpec"] = "AES_256" };
            await (
                call == 17 || RandomNumberGenerator.GetInt32(100) == 0
                    ? Assert.ThrowsAsync<KmsClientException>(() => KmsAsync("dana", "GenerateDataKey", input))
                    : (Task)KmsAsync("checkout-service", "GenerateDataKey", input)
            );
            await RealTime.PassAsync(
                TimeSpan.FromSeconds(minutes == 0 ? 0 : RandomNumberGenerator.GetInt32(100) / 100.0 * (1.2 + (0.5 * Math.Sin(call / 400.0))))
            );
        }
    }
}

[CollectionDefinition]
public sealed class InShop : ICollectionFixture<ShopConsole>;
