using System.Text.Json;
using System.Text.Json.Nodes;

namespace Strongroom.Simulation.Acts;

/// <summary>The life of KMS keys. A key's description is its name in the model.</summary>
internal static class KmsKeyActs
{
    public const string Keys = $"{Model.Kms}/keys",
        Pending = "PendingDeletion";

    private const int MaxKeys = 4;
    private const string Empty = "PendingImport",
        Denied = "AccessDeniedException",
        Signature = "ECDSA_SHA_256";

    private static readonly byte[] Message = "a message"u8.ToArray();

    public static Act[] All =>
        [
            new("create-kms-key", 50, 30, (site, number) => site.Model.Facts.In(Keys).Length < MaxKeys ? Create(site, number) : null),
            OnKey("import-material", 50, Empty, (site, key) =>
                new($"import the material of {key}", _ => ImportAsync(site, IdOf(site, key))) { Change = (key, Model.Enabled) }
            ),
            OnKey("use-kms-key", 900, Model.Enabled, Use),
            OnKey("rotate-kms-key", 15, Model.Enabled, (site, key) => !Rotates(key) ? null : new($"rotate {key}", _ => RotateAsync(site, key))),
            OnKey("rotate-yearly", 5, Model.Enabled, (site, key) => !Rotates(key) ? null : Call(site, "EnableKeyRotation", key)),
            OnKey("disable-kms-key", 8, Model.Enabled, (site, key) => Call(site, "DisableKey", key) with { Change = (key, Model.Disabled) }),
            OnKey("enable-kms-key", 30, Model.Disabled, (site, key) => Call(site, "EnableKey", key) with { Change = (key, Model.Enabled) }),
            OnKey("schedule-deletion", 20, Model.Enabled, (site, key) => key == Kept(site) ? null : Schedule(site, key)),
            OnKey("cancel-deletion", 12, Pending, (site, key) =>
                site.Model.Deleted.Contains(key) ? null : Call(site, "CancelKeyDeletion", key) with { Change = (key, Model.Disabled) }
            ),
            OnKey("change-grant", 30, Model.Enabled, ChangeGrant),
            OnKey("change-policy", 30, Model.Enabled, ChangePolicy),
        ];

    public static async Task CheckAsync(Site site)
    {
        var (model, keys) = (site.Model, await ListAsync(site));
        foreach (var key in model.Facts.In(Keys).Where(key => model.Facts[key].Contains(Pending)))
        {
            model.Deleted.UnionWith(keys.ContainsKey(Path.GetFileName(key)) ? [] : [key]);
            WaitingPeriods.AllowEnd(site, key, days: 7);
        }

        model.SeeAll(Keys, keys.ToDictionary(key => key.Key, key => (string)key.Value["KeyState"]!));
        foreach (var (key, id) in keys.Select(key => ($"{Keys}/{key.Key}", (string)key.Value["KeyId"]!)))
        {
            model.Set($"{key}/id", id);
            model.See($"{key}/policy", await MayGuestAsync(site, "ListResourceTags", id));
            model.See($"{key}/grant", await MayGuestAsync(site, "DescribeKey", id));
            foreach (var message in model.Is(key, Model.Enabled) ? model.Facts.In($"{key}/messages") : [])
            {
                await model.TryAsync(message, result => OpensAsync(site, key, result));
            }

            var isUsable = await UseAsync(site, key, "DisabledException", "KMSInvalidStateException") is not null;
            BrokenRuleException.ThrowIf(isUsable != model.Is(key, Model.Enabled), "a KMS key does not behave as its state says", key);
        }
    }

    /// <summary>The key whose deletion is never scheduled. It is the oldest AES key, if the story began with one.</summary>
    public static string? Kept(Site site) => site.Model.Facts.In(Keys).MinBy(one => one.Length);

    private static Act OnKey(string name, int weight, string state, Func<Site, string, Plan?> plan) =>
        new(name, weight, 30, (site, number) => Act.On(site.Model.Facts.In(Keys).Where(key => site.Model.Is(key, state)), number, key => plan(site, key)));

    private static Plan Create(Site site, int number)
    {
        var kind =
            number % 12 == 11 ? "imported"
            : number % 4 == 3 ? "ecdsa"
            : "aes";
        var name = site.Model.NewName(kind);
        object input = Signs(name)
            ? new
            {
                Description = name,
                KeySpec = "ECC_NIST_P256",
                KeyUsage = "SIGN_VERIFY",
            }
            : new { Description = name, Origin = Rotates(name) ? "AWS_KMS" : "EXTERNAL" };
        return new($"create {Keys}/{name}", _ => site.Aws.CallAsync("CreateKey", input))
        {
            Change = ($"{Keys}/{name}", kind == "imported" ? Empty : Model.Enabled),
        };
    }

    private static async Task ImportAsync(Site site, string id)
    {
        var given = await site.Aws.CallAsync(
            "GetParametersForImport",
            new
            {
                KeyId = id,
                WrappingAlgorithm = "RSAES_OAEP_SHA_256",
                WrappingKeySpec = "RSA_2048",
            }
        );
        using var wrapping = RSA.Create();
        wrapping.ImportSubjectPublicKeyInfo(Convert.FromBase64String((string)given["PublicKey"]!), out _);
        var material = wrapping.Encrypt(SHA256.HashData(Encoding.UTF8.GetBytes(id)), RSAEncryptionPadding.OaepSHA256);
        await site.Aws.CallAsync(
            "ImportKeyMaterial",
            new
            {
                KeyId = id,
                ImportToken = (string)given["ImportToken"]!,
                EncryptedKeyMaterial = material,
                ExpirationModel = "KEY_MATERIAL_DOES_NOT_EXPIRE",
            }
        );
    }

    private static Plan Use(Site site, string key)
    {
        var result = "";
        return new($"use {key}", async _ => result = (await UseAsync(site, key))!)
        {
            ChangesNothing = true,
            Acknowledged = () =>
            {
                // The message is always the same, so a repeated nonce would repeat the whole result.
                site.Model.RequireNew(SHA256.HashData(Convert.FromBase64String(result)));
                site.Model.KeepMessage(key, result);
            },
        };
    }

    private static Task<JsonNode?> RotateAsync(Site site, string key) =>
        site.Aws.TryAsync(site.Aws.Admin, "RotateKeyOnDemand", new { KeyId = IdOf(site, key) }, "LimitExceededException", "ConflictException");

    private static Plan Schedule(Site site, string key)
    {
        site.Model.Scheduled[key] = Clock.Passed;
        return Call(site, "ScheduleKeyDeletion", key, new { PendingWindowInDays = 7 }) with { Change = (key, Pending) };
    }

    private static Plan ChangeGrant(Site site, string key) =>
        site.Model.Is($"{key}/grant", Facts.Absent)
            ? Call(
                site,
                "CreateGrant",
                key,
                new
                {
                    Name = "guest",
                    GranteePrincipal = site.Aws.GuestArn,
                    Operations = (string[])["DescribeKey"],
                }
            ) with
            {
                Change = ($"{key}/grant", Model.Present),
            }
            : new($"RevokeGrant {key}", async _ =>
            {
                var grants = await site.Aws.CallAsync("ListGrants", new { KeyId = IdOf(site, key) });
                await site.Aws.CallAsync("RevokeGrant", new { KeyId = IdOf(site, key), GrantId = (string)grants["Grants"]!.AsArray().Single()!["GrantId"]! });
            }) { Change = ($"{key}/grant", Facts.Absent) };

    private static Plan ChangePolicy(Site site, string key)
    {
        var allows = site.Model.Is($"{key}/policy", Facts.Absent);
        object[] statements =
        [
            new
            {
                Effect = "Allow",
                Principal = new { AWS = $"arn:aws:iam::{site.Aws.Account}:root" },
                Action = "kms:*",
                Resource = "*",
            },
            new
            {
                Effect = "Allow",
                Principal = new { AWS = site.Aws.GuestArn },
                Action = "kms:ListResourceTags",
                Resource = "*",
            },
        ];
        var policy = JsonSerializer.Serialize(new { Version = "2012-10-17", Statement = statements[..(allows ? 2 : 1)] });
        return Call(site, "PutKeyPolicy", key, new { Policy = policy }) with { Change = ($"{key}/policy", allows ? Model.Present : Facts.Absent) };
    }

    private static Plan Call(Site site, string operation, string key, object? parameters = null)
    {
        var input = JsonSerializer.SerializeToNode(parameters ?? new())!;
        input["KeyId"] = IdOf(site, key);
        return new($"{operation} {key}", _ => site.Aws.CallAsync(operation, input));
    }

    private static async Task<string?> UseAsync(Site site, string key, params string[] refusals) =>
        Signs(key)
            ? (string?)
                (
                    await site.Aws.TryAsync(
                        site.Aws.Admin,
                        "Sign",
                        new
                        {
                            KeyId = IdOf(site, key),
                            Message,
                            SigningAlgorithm = Signature,
                        },
                        refusals
                    )
                )?["Signature"]
            : (string?)(await site.Aws.TryAsync(site.Aws.Admin, "Encrypt", new { KeyId = IdOf(site, key), Plaintext = Message }, refusals))?["CiphertextBlob"];

    private static async Task<bool> OpensAsync(Site site, string key, string result) =>
        Signs(key)
            ? (bool)
                (
                    await site.Aws.CallAsync(
                        "Verify",
                        new
                        {
                            KeyId = IdOf(site, key),
                            Message,
                            Signature = result,
                            SigningAlgorithm = Signature,
                        }
                    )
                )["SignatureValid"]!
            : (string?)(await site.Aws.TryAsync(site.Aws.Admin, "Decrypt", new { CiphertextBlob = result }, "InvalidCiphertextException"))?["Plaintext"]
                == Convert.ToBase64String(Message);

    private static async Task<string> MayGuestAsync(Site site, string operation, string id) =>
        await site.Aws.TryAsync(site.Aws.Guest, operation, new { KeyId = id }, Denied) is null ? Facts.Absent : Model.Present;

    private static async Task<Dictionary<string, JsonNode>> ListAsync(Site site)
    {
        var listed = (await site.Aws.CallAsync("ListKeys", new()))["Keys"]!.AsArray();
        var keys = new Dictionary<string, JsonNode>();
        foreach (var key in listed)
        {
            var metadata = (await site.Aws.CallAsync("DescribeKey", new { KeyId = (string)key!["KeyId"]! }))["KeyMetadata"]!;
            keys.Add((string)metadata["Description"]!, metadata);
        }

        return keys;
    }

    public static bool Rotates(string key) => key.Contains("aes", StringComparison.Ordinal);

    private static bool Signs(string key) => key.Contains("ecdsa", StringComparison.Ordinal);

    public static string IdOf(Site site, string key) => site.Model.Facts[$"{key}/id"].Single();
}
