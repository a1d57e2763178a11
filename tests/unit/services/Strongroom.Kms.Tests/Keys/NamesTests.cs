using System.Text.Json.Nodes;

namespace Strongroom.Kms.Tests.Keys;

/// <summary>Aliases, tags, and keys in several regions.</summary>
public sealed class NamesTests(KmsWorld world)
{
    [Fact]
    public async Task An_alias_names_a_key_and_can_be_moved_to_another_of_its_kind()
    {
        var (one, other, signing) = (await world.KeyAsync(), await world.KeyAsync(), await world.KeyAsync("ECC_NIST_P256", "SIGN_VERIFY"));
        var alias = $"alias/{Guid.NewGuid()}";
        Assert.Equal("OK", (await AliasAsync("CreateAlias", alias, one)).Result);
        Assert.Equal("AlreadyExistsException", (await AliasAsync("CreateAlias", alias, other)).Result);
        Assert.Equal("NotAuthorizedException", (await AliasAsync("CreateAlias", "alias/aws/mine", other)).Result);
        Assert.Equal(world.Arn(one), await KeyOfAsync(alias));
        Assert.Equal(world.Arn(one), await KeyOfAsync($"arn:aws:kms:{KmsWorld.Region}:{world.Account}:{alias}"));

        Assert.Equal("ValidationException", (await AliasAsync("UpdateAlias", alias, signing)).Result);
        Assert.Equal("OK", (await AliasAsync("UpdateAlias", alias, other)).Result);
        Assert.Equal(world.Arn(other), await KeyOfAsync(alias));
        Assert.Empty((await world.CallAsync("ListAliases", new JsonObject { ["KeyId"] = one })).Ok["Aliases"]!.AsArray());
        Assert.Equal("OK", (await world.CallAsync("DeleteAlias", new JsonObject { ["AliasName"] = alias })).Result);
        Assert.Equal("NotFoundException", (await world.CallAsync("Encrypt", new JsonObject { ["KeyId"] = alias, ["Plaintext"] = "aGk=" })).Result);
    }

    [Fact]
    public async Task An_alias_moves_between_keys_of_one_kind_and_usage()
    {
        (string, string?)[] kinds =
        [
            ("SYMMETRIC_DEFAULT", null),
            ("RSA_2048", "ENCRYPT_DECRYPT"),
            ("ECC_NIST_P256", "SIGN_VERIFY"),
            ("ECC_NIST_P256", "KEY_AGREEMENT"),
            ("ML_KEM_768", "ENCAPSULATE_DECAPSULATE"),
            ("HMAC_256", "GENERATE_VERIFY_MAC"),
        ];
        var (keys, moved) = (new List<string>(), new List<(int, int)>());
        foreach (var (spec, usage) in kinds)
        {
            keys.Add(await world.KeyAsync(spec, usage));
        }

        for (var from = 0; from < kinds.Length; from++)
        {
            var alias = $"alias/{Guid.NewGuid()}";
            Assert.Equal("OK", (await AliasAsync("CreateAlias", alias, keys[from])).Result);
            for (var to = 0; to < kinds.Length; to++)
            {
                if ((await AliasAsync("UpdateAlias", alias, keys[to])).Result == "OK")
                {
                    moved.Add((from, to));
                }
            }
        }

        Assert.Equal(Enumerable.Range(0, kinds.Length).Select(kind => (kind, kind)), moved);
    }

    [Fact]
    public async Task Service_key_is_created_on_first_request()
    {
        const string Quiet = "zz-west-4"; // where no other test makes keys
        var listed = (await world.CallAsync("ListAliases", new JsonObject { ["Limit"] = 100 }, Quiet)).Ok["Aliases"]!.AsArray();
        Assert.Contains(listed, alias => alias!["AliasName"]!.GetValue<string>() == "alias/aws/s3");

        // Parallel requests must create only the key that has the alias, because nobody could delete an extra key.
        var asking = Task.WhenAll(
            Enumerable.Range(0, 8).Select(_ => world.CallAsync("DescribeKey", new JsonObject { ["KeyId"] = "alias/aws/dynamodb" }, Quiet))
        );
        do
        {
            Assert.InRange((await world.CallAsync("ListKeys", region: Quiet)).Ok["Keys"]!.AsArray().Count, 0, 1);
        } while (!asking.IsCompleted);
        var first = await asking;
        Assert.Single(first.Select(answer => answer.Ok["KeyMetadata"]!["KeyId"]!.GetValue<string>()).Distinct());
        Assert.Equal("AWS", first[0].Ok["KeyMetadata"]!["KeyManager"]!.GetValue<string>());
        // Only the service could use the key. Nobody can change or delete it.
        var named = new JsonObject
        {
            ["KeyId"] = first[0].Ok["KeyMetadata"]!["KeyId"]!.DeepClone(),
            ["Description"] = "mine",
            ["Plaintext"] = "aGk=",
        };
        Assert.Equal("OK", (await world.CallAsync("GetKeyPolicy", named.DeepClone().AsObject(), Quiet)).Result);
        foreach (var operation in (string[])["Encrypt", "DisableKey", "UpdateKeyDescription", "DisableKeyRotation", "RotateKeyOnDemand", "ScheduleKeyDeletion"])
        {
            Assert.Equal((operation, "AccessDeniedException"), (operation, (await world.CallAsync(operation, named.DeepClone().AsObject(), Quiet)).Result));
        }

        Assert.Equal(
            "AccessDeniedException",
            (await world.CallAsync("CreateAlias", new JsonObject { ["AliasName"] = "alias/mine", ["TargetKeyId"] = named["KeyId"]!.DeepClone() }, Quiet)).Result
        );
    }

    [Fact]
    public async Task Replicas_decrypt_ciphertexts_of_other_regions()
    {
        var key = await world.KeyAsync(more: new JsonObject { ["MultiRegion"] = true });
        Assert.Equal("OK", (await world.CallAsync("ReplicateKey", new JsonObject { ["KeyId"] = key, ["ReplicaRegion"] = "yy-north-1" })).Result);
        Assert.Equal("OK", (await world.CallAsync("RotateKeyOnDemand", new JsonObject { ["KeyId"] = key })).Result);
        var blob = (await world.CallAsync("Encrypt", new JsonObject { ["KeyId"] = key, ["Plaintext"] = "aGk=" })).Ok["CiphertextBlob"]!;
        var opened = (await world.CallAsync("Decrypt", new JsonObject { ["CiphertextBlob"] = blob.DeepClone() }, "yy-north-1")).Ok;
        Assert.Equal(("aGk=", world.Arn(key, "yy-north-1")), (opened["Plaintext"]!.GetValue<string>(), opened["KeyId"]!.GetValue<string>()));

        // Each region has its own state for whether the key is enabled.
        Assert.Equal("OK", (await world.CallAsync("DisableKey", new JsonObject { ["KeyId"] = key })).Result);
        Assert.Equal("OK", (await world.CallAsync("Decrypt", new JsonObject { ["CiphertextBlob"] = blob.DeepClone() }, "yy-north-1")).Result);

        Assert.Equal("OK", (await world.CallAsync("EnableKey", new JsonObject { ["KeyId"] = key })).Result);
        Assert.Contains(
            "already",
            (await world.CallAsync("UpdatePrimaryRegion", new JsonObject { ["KeyId"] = key, ["PrimaryRegion"] = KmsWorld.Region })).Message,
            StringComparison.Ordinal
        );

        // A replica in a region for which no client can sign requests could never be deleted.
        Assert.Equal(
            "ValidationException",
            (await world.CallAsync("ReplicateKey", new JsonObject { ["KeyId"] = key, ["ReplicaRegion"] = "us-nowhere-9" })).Result
        );
        Assert.Equal("OK", (await world.CallAsync("UpdatePrimaryRegion", new JsonObject { ["KeyId"] = key, ["PrimaryRegion"] = "yy-north-1" })).Result);
        foreach (var (region, kind) in ((string, string)[])[(KmsWorld.Region, "REPLICA"), ("yy-north-1", "PRIMARY")])
        {
            var shown = (await world.CallAsync("DescribeKey", new JsonObject { ["KeyId"] = key }, region)).Ok["KeyMetadata"]!["MultiRegionConfiguration"]!;
            Assert.Equal(
                (kind, world.Arn(key, "yy-north-1")),
                (shown["MultiRegionKeyType"]!.GetValue<string>(), shown["PrimaryKey"]!["Arn"]!.GetValue<string>())
            );
        }
    }

    private Task<Answer> AliasAsync(string operation, string alias, string key) =>
        world.CallAsync(operation, new JsonObject { ["AliasName"] = alias, ["TargetKeyId"] = key });

    private async Task<string> KeyOfAsync(string name) =>
        (await world.CallAsync("Encrypt", new JsonObject { ["KeyId"] = name, ["Plaintext"] = "aGk=" })).Ok["KeyId"]!.GetValue<string>();
}
