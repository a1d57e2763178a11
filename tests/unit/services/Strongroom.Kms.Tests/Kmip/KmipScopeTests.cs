using System.Text.Json.Nodes;
using Strongroom.Aws.Identities;
using Strongroom.Kmip;
using static Strongroom.Kmip.KmipTag;
using static Strongroom.Kms.Tests.Kmip.Items;
using Operation = Strongroom.Kmip.Operation;

namespace Strongroom.Kms.Tests.Kmip;

/// <summary>Each test has its own KMS, because a fault of any scope is reported.</summary>
[SystemTest(Needs.Processes)]
public sealed class KmipScopeTests : IAsyncLifetime
{
    private readonly KmsWorld _world = new();

    private string Trouble => _world.Kms.FindTroubleOfClients(new(new IdentityStore(_world.Folder), _world.Kms, TimeProvider.System))?.Text ?? "";

    public ValueTask InitializeAsync() => _world.InitializeAsync();

    public ValueTask DisposeAsync() => _world.DisposeAsync();

    [Fact]
    public async Task New_client_gets_the_key_of_its_scope_and_needs_the_permission_for_it()
    {
        using var user = await KmipUser.CreateAsync(_world);
        await user.RegisterAsync();
        var other = await _world.KeyAsync();
        var outsider = _world.AddUser("outsider", $$"""{"Statement":{"Effect":"Allow","Action":"*","NotResource":"{{_world.Arn(user.Key)}}"} }""");
        _ = (await _world.CallAsync("RevokeKmipClient", new() { ["ClientName"] = user.Name })).Ok;
        foreach (var name in (string[])["first", "second"])
        {
            var request = KmipUser.NewClient(name, user.Name, other);
            request["Scope"] = user.Name;
            Assert.Equal("AccessDeniedException", (await _world.CallAsync(outsider, "CreateKmipClient", request)).Result);
            Assert.Equal("AccessDeniedException", (await _world.CallAsync(outsider, "MoveKmipScope", request)).Result);
            Assert.Equal("ValidationException", (await _world.CallAsync("CreateKmipClient", request)).Result);
            request["PreferKeyOfScope"] = true;
            Assert.Equal("AccessDeniedException", (await _world.CallAsync(outsider, "CreateKmipClient", request)).Result);
            Assert.Equal(_world.Arn(user.Key), (string?)(await _world.CallAsync("CreateKmipClient", request)).Ok["KeyId"]);
        }
    }

    [Fact]
    public async Task Interrupted_move_keeps_every_object_and_frees_the_old_key_when_it_is_repeated()
    {
        using var user = await KmipUser.CreateAsync(_world);
        var ids = await Task.WhenAll(Enumerable.Range(0, 55).Select(_ => user.RegisterAsync()));
        await user.ExpectAsync("OK", Operation.Destroy, ids[0]);
        var (move, old) = (new JsonObject { ["Scope"] = user.Name, ["KeyId"] = await _world.KeyAsync() }, new JsonObject { ["KeyId"] = user.Key });
        Assert.NotNull((await _world.CallAsync("MoveKmipScope", move)).Ok["After"]);
        await _world.RestartAsync();
        Assert.Equal("KMSInvalidStateException", (await _world.CallAsync("ScheduleKeyDeletion", old)).Result);
        _ = (await _world.CallAsync("DisableKey", old)).Ok;
        Assert.Contains(user.Key, Trouble, StringComparison.Ordinal);
        _ = (await _world.CallAsync("EnableKey", old)).Ok;
        Assert.Null((await _world.CallAsync("MoveKmipScope", move)).Ok["After"]);
        _ = (await _world.CallAsync("ScheduleKeyDeletion", old)).Ok;
        _ = (await _world.CallAsync("RestoreKmipObject", new() { ["ObjectId"] = ids[0].Text })).Ok;
        Assert.All(await Task.WhenAll(ids.Append(await user.RegisterAsync()).Select(user.GetAsync)), material => Assert.Equal(Secret, material));
        Assert.Equal("", Trouble);
    }

    [Fact]
    public async Task Move_continues_only_with_its_own_marker()
    {
        using var user = await KmipUser.CreateAsync(_world);
        await Task.WhenAll(Enumerable.Range(0, 55).Select(_ => user.RegisterAsync()));
        var (open, closed) = (await _world.KeyAsync(), await _world.KeyAsync());
        await DenyAsync(closed, "GenerateDataKeyPair", $$"""{"ArnLike":{"aws:PrincipalArn":"arn:aws:iam::*:user/{{user.Name}}"} }""");
        var marker = (string)(await _world.CallAsync("MoveKmipScope", new() { ["Scope"] = user.Name, ["KeyId"] = open })).Ok["After"]!;
        foreach (var other in (string[])[marker, marker.Split(' ')[0], user.Name + "/"])
        {
            var refused = await _world.CallAsync(
                "MoveKmipScope",
                new()
                {
                    ["Scope"] = user.Name,
                    ["KeyId"] = closed,
                    ["After"] = other,
                }
            );
            Assert.Contains("kms:GenerateDataKeyPair", refused.Message, StringComparison.Ordinal); // checked only at the beginning
        }

        await _world.RestartAsync();
        await DenyAsync(open, "GenerateDataKeyPair", $$"""{"ArnLike":{"aws:PrincipalArn":"arn:aws:iam::*:user/{{user.Name}}"} }""");
        Assert.Null(
            (
                await _world.CallAsync(
                    "MoveKmipScope",
                    new()
                    {
                        ["Scope"] = user.Name,
                        ["KeyId"] = open,
                        ["After"] = marker,
                    }
                )
            ).Ok["After"]
        );
    }

    [Theory]
    [InlineData("Decrypt", """{"ArnLike":{"aws:PrincipalArn":"arn:aws:iam::*:user/CLIENT"}}""", "ValidationException")]
    [InlineData("Decrypt", """{"StringNotEquals":{"kms:EncryptionContext:kmip:scope":"another"}}""", "ValidationException")]
    [InlineData("Decrypt", """{"StringEquals":{"kms:EncryptionContext:kmip:object":"OBJECT"}}""", "ValidationException")]
    [InlineData("Decrypt", """{"StringNotEquals":{"kms:EncryptionContext:kmip:object":"OBJECT"}}""", "ValidationException")]
    [InlineData("Decrypt", """{"ForAnyValue:StringEquals":{"kms:EncryptionContextKeys":"kmip:scope"}}""", "ValidationException")]
    [InlineData("GenerateDataKey", """{"ArnLike":{"aws:PrincipalArn":"arn:aws:iam::*:user/CLIENT"}}""", "ValidationException")]
    [InlineData("Decrypt", """{"NotIpAddress":{"aws:SourceIp":"127.0.0.1"}}""", "ValidationException")]
    [InlineData("Decrypt", """{"DateGreaterThan":{"aws:CurrentTime":"2020-01-01T00:00:00Z"}}""", "ValidationException")]
    [InlineData("GenerateDataKeyPair", """{"ArnLike":{"aws:PrincipalArn":"arn:aws:iam::*:user/CLIENT"}}""", "ValidationException")]
    [InlineData("Decrypt", """{"ArnNotLike":{"aws:PrincipalArn":"arn:aws:iam::*:user/CLIENT"}}""", "AccessDeniedException")]
    public async Task Scope_does_not_move_to_a_key_that_its_clients_may_not_use(string action, string condition, string refusal)
    {
        using var user = await KmipUser.CreateAsync(_world);
        var (id, key) = (await user.RegisterAsync(), await _world.KeyAsync());
        await DenyAsync(key, action, condition.Replace("CLIENT", user.Name, StringComparison.Ordinal).Replace("OBJECT", id.Text, StringComparison.Ordinal));
        Assert.Equal(refusal, (await _world.CallAsync("MoveKmipScope", new() { ["Scope"] = user.Name, ["KeyId"] = key })).Result);
        Assert.Equal(Secret, await user.GetAsync(id));
        Assert.Equal(Secret, await user.GetAsync(await user.RegisterAsync()));
    }

    [Fact(Explicit = true)]
    public async Task Move_of_a_large_scope_does_not_begin_when_its_last_object_would_stop_it()
    {
        using var user = await KmipUser.CreateAsync(_world);
        var (oldest, key) = (await user.RegisterAsync(), await _world.KeyAsync());
        _world.PassUntil(TimeSpan.FromMinutes(1));
        await Parallel.ForAsync(0, 5000, new ParallelOptions { MaxDegreeOfParallelism = 8 }, async (_, _) => await user.RegisterAsync());
        await DenyAsync(key, "Decrypt", $$"""{"StringEquals":{"kms:EncryptionContext:kmip:object":"{{oldest.Text}}"} }""");
        var refusal = await _world.CallAsync("MoveKmipScope", new() { ["Scope"] = user.Name, ["KeyId"] = key });
        Assert.EndsWith($"The scope's keys now: {user.Key}.", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("StringEquals", true)]
    [InlineData("StringNotEquals", false)]
    public async Task Status_applies_conditions_on_the_scope(string comparison, bool isReported)
    {
        using var user = await KmipUser.CreateAsync(_world);
        await user.RegisterAsync();
        await DenyAsync(user.Key, "Decrypt", $$"""{"{{comparison}}":{"kms:EncryptionContext:kmip:scope":"{{user.Name}}"} }""");
        Assert.Equal(isReported, Trouble.Contains(user.Name, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("DestroyKmipObject")]
    [InlineData("RevokeKmipObject")]
    [InlineData("RenameKmipObject")]
    [InlineData("RestoreKmipObject")]
    public async Task Identifier_of_two_scopes_needs_the_scope(string operation)
    {
        using KmipUser first = await KmipUser.CreateAsync(_world),
            second = await KmipUser.CreateAsync(_world);
        await first.ExpectAsync("OK", Operation.Import, Imported("1", Secret));
        await second.ExpectAsync("OK", Operation.Import, Imported("1", Secret));
        var request = new JsonObject
        {
            ["ObjectId"] = "1",
            ["Force"] = true,
            ["Compromised"] = true,
            ["Names"] = new JsonArray("new"),
        };
        Assert.Equal("ValidationException", (await _world.CallAsync(operation, request)).Result);
        foreach (var scope in (string[])[second.Name, first.Name])
        {
            request["Scope"] = scope;
            Assert.Equal(scope, (string?)(await _world.CallAsync(operation, request)).Ok["Scope"]);
        }
    }

    [Fact]
    public async Task Scope_moves_if_both_keys_have_the_same_conditional_denial()
    {
        using var user = await KmipUser.CreateAsync(_world);
        var (id, key) = (await user.RegisterAsync(), await _world.KeyAsync());
        await Task.WhenAll(new[] { user.Key, key }.Select(one => DenyAsync(one, "Decrypt", """{"IpAddress":{"aws:SourceIp":"198.51.100.7"}}""")));
        Assert.Null((await _world.CallAsync("MoveKmipScope", new() { ["Scope"] = user.Name, ["KeyId"] = key })).Ok["After"]);
        Assert.Equal(Secret, await user.GetAsync(id));
    }

    [Fact]
    public async Task Destroyed_object_keeps_its_name_until_it_is_renamed()
    {
        using var user = await KmipUser.CreateAsync(_world);
        var (destroyed, other) = (await user.RegisterAsync(Named("master")), await user.RegisterAsync());
        await user.ExpectAsync("OK", Operation.Destroy, destroyed);
        var rename = new JsonObject { ["ObjectId"] = other.Text, ["Names"] = new JsonArray("master") };
        Assert.Equal("AlreadyExistsException", (await _world.CallAsync("RenameKmipObject", rename)).Result);
        _ = (await _world.CallAsync("RenameKmipObject", new() { ["ObjectId"] = destroyed.Text, ["Names"] = new JsonArray("former") })).Ok;
        _ = (await _world.CallAsync("RenameKmipObject", rename)).Ok;
    }

    [Theory]
    [InlineData("", false)]
    [InlineData("-mistyped", true)]
    public async Task Status_applies_the_resources_of_the_users_policy(string ending, bool isReported)
    {
        using var writer = await KmipUser.CreateAsync(_world, "\"Action\":\"kmip:Register\"");
        await writer.RegisterAsync();
        _world.AddUser("reader", $$"""{"Statement":{"Effect":"Allow","Action":"kmip:*","Resource":"arn:aws:kmip:*:*:object/{{writer.Name}}{{ending}}/*"} }""");
        var request = KmipUser.NewClient("reader", "reader", writer.Key);
        request["Scope"] = writer.Name;
        _ = (await _world.CallAsync("CreateKmipClient", request)).Ok;

        Assert.Equal(isReported, Trouble.Contains(writer.Name, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Status_reports_a_scope_whose_clients_may_not_read_it()
    {
        using var writer = await KmipUser.CreateAsync(_world, "\"Action\":\"kmip:Register\"");
        void Expect(bool isReported) => Assert.Equal(isReported, Trouble.Contains(writer.Name, StringComparison.Ordinal));
        Expect(false);
        await writer.RegisterAsync();
        Expect(true);
        using var reader = await KmipUser.CreateAsync(_world, scope: writer.Name, key: writer.Key);
        foreach (var denied in (string[])["Decrypt", "Sign"])
        {
            var policy =
                $$"""{"Statement":[{"Effect":"Allow","Principal":"*","Action":"kms:*","Resource":"*"},{"Effect":"Deny","Principal":"*","Action":"kms:{{denied}}","Resource":"*"}]}""";
            _ = (await _world.CallAsync("PutKeyPolicy", new() { ["KeyId"] = writer.Key, ["Policy"] = policy })).Ok;
            Expect(denied == "Decrypt");
        }

        _world.DeleteUser(reader.Name);
        Expect(true);
    }

    [Fact]
    public async Task Nothing_counts_as_absent_or_free_while_an_object_is_set_aside()
    {
        using var user = await KmipUser.CreateAsync(_world);
        var id = await user.RegisterAsync(Named("kept"));
        var setAside = new Strongroom.Kms.Maintenance.SetAsideRecords(Path.Combine(_world.Folder, "kms"), null);
        setAside.Add(["kmip-objects/lost"]);
        (string Result, Operation Operation, Ttlv[] Fields)[] table =
        [
            ("OK", Operation.Get, [id]),
            ("OK", Operation.Locate, [Old(Named("kept"))]),
            ("OK", Operation.Create, NewKey()),
            ("GeneralFailure", Operation.Get, [Ttlv.Of(UniqueIdentifier, "lost")]),
            ("GeneralFailure", Operation.Import, Imported("lost", Secret)),
            ("GeneralFailure", Operation.Locate, []),
            ("GeneralFailure", Operation.Locate, [Old(Named("master"))]),
            ("GeneralFailure", Operation.Create, NewKey(Named("master"))),
            ("GeneralFailure", Operation.AddAttribute, [id, Old(Named("master"))]),
        ];
        foreach (var (result, operation, fields) in table)
        {
            await user.ExpectAsync(result, operation, fields);
        }

        Assert.Contains("kmip-objects/lost", Trouble, StringComparison.Ordinal);
    }

    private async Task DenyAsync(string key, string action, string condition)
    {
        var policy = $$"""
            {"Statement":[{"Effect":"Allow","Principal":"*","Action":"kms:*","Resource":"*"},
            {"Effect":"Deny","Principal":"*","Action":"kms:{{action}}","Resource":"*","Condition":{{condition}} }]}
            """;
        _ = (await _world.CallAsync("PutKeyPolicy", new() { ["KeyId"] = key, ["Policy"] = policy })).Ok;
    }
}
