using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Strongroom.Kms.Tests.Kmip;

namespace Strongroom.Kms.Tests.Access;

/// <summary>Gives each IAM policy in the manual and the examples to a user, who then tries the keys and secrets of another application.</summary>
public sealed partial class ManualPolicyTests(KmsWorld world)
{
    // These are for people who look after all keys.
    private static readonly string[] OfPeople = ["auditor.json", "key-administrator.json"];

    [Fact]
    public async Task No_policy_for_an_application_opens_the_keys_of_another()
    {
        var requests = (await EveryOperation.PrepareAsync(world, policy: null)).Where(one => one.Key != "DescribeKey").ToList();
        requests.Add(await DecryptAsync(await world.KeyAsync(), new() { ["EncryptionContext"] = new JsonObject { ["vault:secret"] = "mariadb2/1" } }));

        // RSA does not bind a ciphertext to a context. So a caller could state the context that its own policy asks for.
        var ofRsa = await DecryptAsync(await world.KeyAsync("RSA_2048", "ENCRYPT_DECRYPT"), new() { ["EncryptionAlgorithm"] = "RSAES_OAEP_SHA_256" });
        ofRsa.Value["EncryptionContext"] = new JsonObject { ["vault:secret"] = "mariadb/1", ["kubernetes-cluster"] = "production" };
        using var database = await KmipUser.CreateAsync(world);
        var stored = await database.RegisterAsync();

        var (policies, opened) = (ReadPolicies().ToArray(), new List<string>());
        Assert.Contains(policies, one => one.File.EndsWith("databases.md", StringComparison.Ordinal));
        foreach (var (file, policy) in policies)
        {
            // Even a KMIP client in the other application's scope must get nothing.
            using var client = new KmipUser(world);
            var user = world.AddUser(client.Name, policy);
            var enrolment = KmipUser.NewClient(client.Name, client.Name, database.Key, client.Certificate);
            enrolment["Scope"] = database.Name;
            Assert.Equal("OK", (await world.CallAsync("CreateKmipClient", enrolment)).Result);
            Assert.NotEqual((file, "OK"), (file, (await client.AskAsync(Strongroom.Kmip.Operation.Get, stored)).Result()));
            Assert.NotEqual((file, "OK"), (file, (await world.CallAsync(user, ofRsa.Key, ofRsa.Value)).Result));
            foreach (var (operation, request) in requests)
            {
                if (await world.CallAsync(user, operation, request) is { Result: not "AccessDeniedException" } answer)
                {
                    opened.Add($"{file}: {operation}: {answer.Result}");
                }
            }
        }

        Assert.True(opened is [], string.Join('\n', opened));
    }

    [Theory]
    [InlineData("databases.md", "alias/moved-away", false)] // The operator creates a database's secret.
    [InlineData("objects.md", "alias/objects", true)]
    public async Task Policy_opens_the_applications_own_key(string page, string alias, bool generatesDataKey)
    {
        var user = world.AddUser(page, ReadPolicies().Single(one => Path.GetFileName(one.File) == page).Policy);
        Assert.Equal("OK", (await world.CallAsync("CreateAlias", new() { ["AliasName"] = alias, ["TargetKeyId"] = await world.KeyAsync() })).Result);
        var request = new JsonObject
        {
            ["KeyId"] = alias,
            ["KeySpec"] = "AES_256",
            ["EncryptionContext"] = new JsonObject { ["vault:secret"] = "mariadb/1" },
        };

        var generated = generatesDataKey ? await world.CallAsync(user, "GenerateDataKey", request) : await world.CallAsync("GenerateDataKey", request);
        request["CiphertextBlob"] = generated.Ok["CiphertextBlob"]!.DeepClone();

        Assert.Equal("OK", (await world.CallAsync(user, "Decrypt", request)).Result);
    }

    private async Task<KeyValuePair<string, JsonObject>> DecryptAsync(string key, JsonObject request)
    {
        (request["KeyId"], request["Plaintext"]) = (key, "aGk=");
        request["CiphertextBlob"] = (await world.CallAsync("Encrypt", request)).Ok["CiphertextBlob"]!.DeepClone();
        return new("Decrypt", request);
    }

    // Policies with a principal belong to one key or role, so they are left out.
    private static IEnumerable<(string File, string Policy)> ReadPolicies() =>
        from folder in (string[])["docs", "examples"]
        from file in Directory.EnumerateFiles(Path.Combine(Repository.Folder, folder), "*", SearchOption.AllDirectories)
        where !OfPeople.Contains(Path.GetFileName(file)) && Path.GetExtension(file) != ".png" && !file.Contains("/.terraform/", StringComparison.Ordinal)
        from found in Statements().Matches(File.ReadAllText(file))
        where !found.Value.Contains("Principal", StringComparison.Ordinal)
        select (file, $"{{\"Statement\": {TerraformName().Replace(found.Groups["body"].Value, "\"$1\":")}}}");

    // The value of Statement in JSON or Terraform, up to its closing bracket.
    [GeneratedRegex("""\bStatement"?\s*[:=]\s*(?<body>[\[{](?>[^\[\]{}]+|(?<open>[\[{])|(?<-open>[\]}]))*(?(open)(?!))[\]}])""")]
    private static partial Regex Statements();

    [GeneratedRegex(@"(\w+) +=")]
    private static partial Regex TerraformName();
}
