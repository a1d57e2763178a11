using System.Collections.Concurrent;
using System.Globalization;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Strongroom.Aws;
using Strongroom.Kms.Tests.ImportAndRotation;

namespace Strongroom.Kms.Tests;

/// <summary>The KMS returns the same errors for wrong requests as AWS did (observed-errors.json), word for word.</summary>
[SystemTest(Needs.Computing)]
public sealed partial class ObservedErrorsTests(KmsWorld world)
{
    private static readonly string Hello = Convert.ToBase64String("hello"u8);
    private static readonly JsonArray Rows = Load();
    private static readonly ConcurrentDictionary<(string, string), Task<string>> SharedKeys = new();

    public static TheoryData<int> All => [.. Enumerable.Range(0, Rows.Count)];

    [Theory]
    [MemberData(nameof(All))]
    public async Task Each_error_matches_the_one_observed_at_AWS(int row)
    {
        var (code, message) = (Rows[row]!["code"]!.GetValue<string>(), Rows[row]!["message"]!.GetValue<string>());
        var answer = await ProvokeAsync(code, message);
        Assert.Equal((400, code), (answer.Status, answer.Code));

        // AWS's lists of values have grown since.
        var wanted = message.Contains(" enum value set: ", StringComparison.Ordinal)
            ? message[..(message.IndexOf('[', StringComparison.Ordinal) + 1)]
            : message;

        // The recording has replaced the whole ARN here.
        Assert.DoesNotMatch("into KMS key (?!arn:)", answer.Message);
        Assert.Matches($@"\A{Placeholder().Replace(Regex.Escape(wanted), ".+")}{(wanted == message ? @"\z" : "")}", answer.Message);
    }

    // For rows that don't change their key, because generating an RSA key takes up to seconds.
    private Task<string> SharedKeyAsync(string spec, string usage) => SharedKeys.GetOrAdd((spec, usage), _ => world.KeyAsync(spec, usage));

    // Each row's request. Quoted values and the algorithm's name are taken from the message.
    private async Task<Answer> ProvokeAsync(string code, string message) =>
        (code, message) switch
        {
            ("DisabledException", _) => await WithKeyAsync("RotateKeyOnDemand", await DisabledAsync()),
            ("DryRunOperationException", _) => await WithKeyAsync(
                "GenerateDataKeyPair",
                await world.KeyAsync(),
                ("KeyPairSpec", "ECC_NIST_P256"),
                ("DryRun", true)
            ),
            ("IncorrectKeyException", _) => await WithKeyAsync("Decrypt", await world.KeyAsync(), ("CiphertextBlob", await EncryptedAsync())),
            ("InvalidCiphertextException", _) => await world.CallAsync(
                "Decrypt",
                new JsonObject
                {
                    ["CiphertextBlob"] = await EncryptedAsync(),
                    ["EncryptionContext"] = new JsonObject { ["other"] = "context" },
                }
            ),
            ("InvalidKeyUsageException", _) when Usage().Match(message) is { Success: true } wrong => await UseAsync(
                wrong.Groups[2].Value,
                await SharedKeyAsync(SpecFor(wrong.Groups[1].Value), wrong.Groups[1].Value)
            ),
            ("InvalidKeyUsageException", _) when Incompatible().Match(message) is { Success: true } wrong => await WithKeyAsync(
                "GenerateMac",
                await world.KeyAsync(wrong.Groups[2].Value, "GENERATE_VERIFY_MAC"),
                ("Message", Hello),
                ("MacAlgorithm", wrong.Groups[1].Value)
            ),
            ("KMSInvalidMacException", _) => await WithKeyAsync(
                "VerifyMac",
                await world.KeyAsync("HMAC_256", "GENERATE_VERIFY_MAC"),
                ("Message", Hello),
                ("MacAlgorithm", "HMAC_SHA_256"),
                ("Mac", Hello)
            ),
            ("KMSInvalidSignatureException", _) => await WithKeyAsync(
                "Verify",
                await world.KeyAsync("ECC_NIST_P256", "SIGN_VERIFY"),
                ("Message", Hello),
                ("SigningAlgorithm", "ECDSA_SHA_256"),
                ("Signature", Hello)
            ),
            (_, var text) when text.StartsWith("New key material", StringComparison.Ordinal) => await SecondPendingAsync(),
            (_, var text) when text.StartsWith("No available key material", StringComparison.Ordinal) => await WithKeyAsync(
                "RotateKeyOnDemand",
                await ImportTests.ImportedAsync(world)
            ),
            (_, var text) when text.EndsWith("is pending import.", StringComparison.Ordinal) => await UseAsync(
                "Encrypt",
                await world.KeyAsync(more: new JsonObject { ["Origin"] = "EXTERNAL" })
            ),
            ("LimitExceededException", _) => await RotateTooOftenAsync(),
            (_, "Invalid arn <secondary-region>") => await WithKeyAsync("DescribeKey", world.Arn(await world.KeyAsync(), "yy-north-1")),
            (_, var text) when Quoted().Match(text) is { Success: true } quoted && text.StartsWith("Invalid keyId", StringComparison.Ordinal) =>
                await WithKeyAsync("DescribeKey", quoted.Groups[1].Value),
            (_, "Key '<mrk-key-arn>' does not exist") => await WithKeyAsync("DescribeKey", "mrk-0123456789abcdef0123456789abcdef"),
            (_, var text) when text.StartsWith("Key 'arn:<partition>:kms:ap-southeast-1", StringComparison.Ordinal) => await world.CallAsync(
                "DescribeKey",
                new JsonObject { ["KeyId"] = await world.KeyAsync() },
                "ap-southeast-1"
            ),
            (_, var text) when text.EndsWith("does not exist", StringComparison.Ordinal) => await WithKeyAsync("DescribeKey", Guid.NewGuid().ToString()),
            (_, "Duplicate tag keys") => await TagAsync(("a", "1"), ("a", "2")),
            (_, "Tags beginning with aws: are reserved") => await TagAsync(("aws:a", "1")),
            (_, "Too many tags") => await world.CallAsync(
                "CreateKey",
                new JsonObject { ["Tags"] = Tags([.. Enumerable.Range(0, 51).Select(number => ($"t{number}", ""))]) }
            ),
            ("UnsupportedOperationException", "") => await WithKeyAsync("RotateKeyOnDemand", await world.KeyAsync("HMAC_256", "GENERATE_VERIFY_MAC")),
            (_, "<key-arn> origin is AWS_KMS which is not valid for this operation.") => await WithKeyAsync(
                "GetParametersForImport",
                await world.KeyAsync(),
                ("WrappingAlgorithm", "RSAES_OAEP_SHA_256"),
                ("WrappingKeySpec", "RSA_2048")
            ),
            (_, "<key-arn> origin is EXTERNAL which is not valid for this operation.") => await WithKeyAsync(
                "EnableKeyRotation",
                await ImportTests.ImportedAsync(world)
            ),
            (_, "<mrk-key-arn> is not a multi-region primary key.") => await ReplicateReplicaAsync(),
            (_, "") => await WithKeyAsync(
                "DeriveSharedSecret",
                await world.KeyAsync("ECC_NIST_P256", "KEY_AGREEMENT"),
                ("KeyAgreementAlgorithm", "ECDH"),
                ("PublicKey", Hello)
            ),
            (_, var text) when text.Contains("'numberOfBytes'", StringComparison.Ordinal) => await world.CallAsync(
                "GenerateRandom",
                new JsonObject { ["NumberOfBytes"] = int.Parse(Quoted().Match(text).Groups[1].Value, CultureInfo.InvariantCulture) }
            ),
            (_, var text) when text.Contains("'keySpec'", StringComparison.Ordinal) => await world.CallAsync(
                "CreateKey",
                new JsonObject { ["KeySpec"] = "HMAC_random" }
            ),
            (_, var text) when text.Contains("'keyUsage'", StringComparison.Ordinal) => await world.CallAsync(
                "CreateKey",
                new JsonObject { ["KeyUsage"] = "RANDOM" }
            ),
            (_, var text) when text.Contains("'keyAgreementAlgorithm'", StringComparison.Ordinal) => await WithKeyAsync(
                "DeriveSharedSecret",
                "x",
                ("KeyAgreementAlgorithm", "INVALID"),
                ("PublicKey", Hello)
            ),
            (_, var text) when text.Contains("'macAlgorithm'", StringComparison.Ordinal) => await WithKeyAsync(
                "GenerateMac",
                "x",
                ("MacAlgorithm", "INVALID"),
                ("Message", Hello)
            ),
            (_, var text) when text.Contains("tagKey'", StringComparison.Ordinal) => await TagAsync((Quoted().Match(text).Groups[1].Value, "")),
            (_, var text) when text.Contains("tagValue'", StringComparison.Ordinal) => await TagAsync(("a", Quoted().Match(text).Groups[1].Value)),
            (_, var text) when text.Contains("'plaintext'", StringComparison.Ordinal) => await WithKeyAsync(
                "Encrypt",
                await world.KeyAsync(),
                ("Plaintext", Convert.ToBase64String(new byte[4097]))
            ),
            (_, var text) when text.StartsWith("A validTo date", StringComparison.Ordinal) => await WithKeyAsync(
                "ImportKeyMaterial",
                await world.KeyAsync(more: new JsonObject { ["Origin"] = "EXTERNAL" }),
                ("ImportToken", Hello),
                ("EncryptedKeyMaterial", Hello)
            ),
            (_, var text) when TooLong().Match(text) is { Success: true } size => await WithKeyAsync(
                "Encrypt",
                await SharedKeyAsync(size.Groups[2].Value, "ENCRYPT_DECRYPT"),
                ("EncryptionAlgorithm", size.Groups[1].Value),
                ("Plaintext", Convert.ToBase64String(new byte[int.Parse(size.Groups[3].Value, CultureInfo.InvariantCulture) + 1]))
            ),
            (_, var text) when text.StartsWith("Alias must start", StringComparison.Ordinal) => await world.CallAsync(
                "CreateAlias",
                new JsonObject { ["AliasName"] = "noprefix", ["TargetKeyId"] = await world.KeyAsync() }
            ),
            (_, var text) when text.StartsWith("Digest is invalid length", StringComparison.Ordinal) && text[..^1].Split(' ')[^1] is var algorithm =>
                await WithKeyAsync(
                    "Sign",
                    await SharedKeyAsync(
                        algorithm switch
                        {
                            "ECDSA_SHA_256" => "ECC_NIST_P256",
                            "ECDSA_SHA_384" => "ECC_NIST_P384",
                            _ => "RSA_2048",
                        },
                        "SIGN_VERIFY"
                    ),
                    ("Message", Hello),
                    ("MessageType", "DIGEST"),
                    ("SigningAlgorithm", algorithm)
                ),
            (_, "KeyUsage KEY_AGREEMENT is not compatible with KeySpec RSA_2048") => await world.CallAsync(
                "CreateKey",
                new JsonObject { ["KeySpec"] = "RSA_2048", ["KeyUsage"] = "KEY_AGREEMENT" }
            ),
            (_, "NumberOfBytes is required.") => await world.CallAsync("GenerateRandom"),
            (_, var text) when text.StartsWith("You must specify a KeyUsage", StringComparison.Ordinal) => await world.CallAsync(
                "CreateKey",
                new JsonObject { ["KeySpec"] = "HMAC_256" }
            ),
            _ => throw new InvalidOperationException($"No request is known that leads to {code}: {message}"),
        };

    private Task<Answer> WithKeyAsync(string operation, string key, params (string Name, JsonNode Value)[] members) =>
        world.CallAsync(
            operation,
            new JsonObject([
                KeyValuePair.Create<string, JsonNode?>("KeyId", key),
                .. members.Select(member => KeyValuePair.Create<string, JsonNode?>(member.Name, member.Value)),
            ])
        );

    private Task<Answer> UseAsync(string operation, string key) =>
        operation switch
        {
            "DeriveSharedSecret" => WithKeyAsync(operation, key, ("KeyAgreementAlgorithm", "ECDH"), ("PublicKey", Hello)),
            "GenerateMac" => WithKeyAsync(operation, key, ("Message", Hello), ("MacAlgorithm", "HMAC_SHA_256")),
            "Sign" => WithKeyAsync(operation, key, ("Message", Hello), ("SigningAlgorithm", "ECDSA_SHA_256")),
            "Verify" => WithKeyAsync(operation, key, ("Message", Hello), ("SigningAlgorithm", "ECDSA_SHA_256"), ("Signature", Hello)),
            _ => WithKeyAsync(operation, key, ("Plaintext", Hello)),
        };

    private async Task<string> DisabledAsync()
    {
        var key = await world.KeyAsync();
        Assert.Equal("OK", (await WithKeyAsync("DisableKey", key)).Result);
        return key;
    }

    private async Task<string> EncryptedAsync() =>
        (await WithKeyAsync("Encrypt", await world.KeyAsync(), ("Plaintext", Hello))).Ok["CiphertextBlob"]!.GetValue<string>();

    private async Task<Answer> TagAsync(params (string, string)[] tags) => await WithKeyAsync("TagResource", await world.KeyAsync(), ("Tags", Tags(tags)));

    private static JsonArray Tags((string Key, string Value)[] tags) =>
        Members.Array(tags.Select(tag => new JsonObject { ["TagKey"] = tag.Key, ["TagValue"] = tag.Value }));

    private async Task<Answer> SecondPendingAsync()
    {
        var key = await ImportTests.ImportedAsync(world);
        Assert.Equal("OK", (await ImportTests.ImportAsync(world, key, RandomNumberGenerator.GetBytes(32), isNew: true)).Result);
        return await ImportTests.ImportAsync(world, key, RandomNumberGenerator.GetBytes(32), isNew: true);
    }

    private async Task<Answer> RotateTooOftenAsync()
    {
        var key = await world.KeyAsync();
        for (var i = 0; i < 25; i++)
        {
            Assert.Equal("OK", (await WithKeyAsync("RotateKeyOnDemand", key)).Result);
        }

        return await WithKeyAsync("RotateKeyOnDemand", key);
    }

    private async Task<Answer> ReplicateReplicaAsync()
    {
        var key = await world.KeyAsync(more: new JsonObject { ["MultiRegion"] = true });
        Assert.Equal("OK", (await WithKeyAsync("ReplicateKey", key, ("ReplicaRegion", "yy-north-1"))).Result);
        return await world.CallAsync("ReplicateKey", new JsonObject { ["KeyId"] = key, ["ReplicaRegion"] = "zz-south-1" }, "yy-north-1");
    }

    private static string SpecFor(string usage) =>
        usage switch
        {
            "SIGN_VERIFY" => "ECC_NIST_P256",
            "GENERATE_VERIFY_MAC" => "HMAC_256",
            _ => "SYMMETRIC_DEFAULT",
        };

    private static JsonArray Load()
    {
        using var file = typeof(ObservedErrorsTests).Assembly.GetManifestResourceStream("observed-errors.json")!;
        return JsonSerializer.Deserialize<JsonArray>(file)!;
    }

    // <key-arn> and similar placeholders, an account's number, and regions, as Regex.Escape writes them.
    [GeneratedRegex(@"<[^>]+>|1{12}")]
    private static partial Regex Placeholder();

    [GeneratedRegex("key usage is (\\w+) which is not valid for (\\w+)")]
    private static partial Regex Usage();

    [GeneratedRegex("Algorithm (\\w+) is incompatible with key spec (\\w+)\\.")]
    private static partial Regex Incompatible();

    [GeneratedRegex("'([^']*)'")]
    private static partial Regex Quoted();

    [GeneratedRegex("Algorithm (\\w+) and key spec (\\w+) cannot encrypt data larger than (\\d+) bytes")]
    private static partial Regex TooLong();
}
