using Strongroom.Kmip;
using static Strongroom.Kmip.KmipTag;
using static Strongroom.Kms.Tests.Kmip.Items;
using Operation = Strongroom.Kmip.Operation;

namespace Strongroom.Kms.Tests.Kmip;

public sealed class KmipAccessTests(KmsWorld world)
{
    public static TheoryData<Operation> Guarded => [.. Operations.AvailableIn(21).Except([Operation.Query, Operation.DiscoverVersions])];

    [Theory]
    [MemberData(nameof(Guarded))]
    public async Task Operation_needs_its_permission_and_the_scope_and_is_logged(Operation operation)
    {
        using var owner = await KmipUser.CreateAsync(world);
        using var without = await KmipUser.CreateAsync(world, $"\"NotAction\":\"kmip:{operation}\"", owner.Name, owner.Key);
        using var only = await KmipUser.CreateAsync(world, $"\"Action\":\"kmip:{operation}\"", owner.Name, owner.Key);
        using var stranger = await KmipUser.CreateAsync(world, key: owner.Key);
        var id = await owner.RegisterAsync(operation is Operation.Activate or Operation.Destroy ? [] : [Active, Custom("x-a", "1")]);
        var message = Message(21, null, Sample(operation, id));
        var foreign = await stranger.SendAsync(message);
        Assert.Equal(
            operation is Operation.Create or Operation.CreateKeyPair or Operation.Register or Operation.Import or Operation.Locate ? "OK" : "ItemNotFound",
            foreign.Result()
        );
        Assert.DoesNotContain(foreign.Deep(UniqueIdentifier), found => found.Text == id.Text);
        Assert.Equal("PermissionDenied", (await without.SendAsync(message)).Result());
        Assert.Equal("OK", (await only.SendAsync(message)).Result());
        Assert.Equal("AccessDeniedException", (string?)world.EventsOf(without.Name)[^1]["errorCode"]);
        var logged = world.EventsOf(only.Name)[^1];
        Assert.Equal(
            ($"Kmip{operation}", world.UserArn(only.Name), null),
            ((string?)logged["eventName"], (string?)logged["userIdentity"]!["arn"], (string?)logged["errorCode"])
        );
    }

    [Fact]
    public async Task Get_reaches_no_KMS_key()
    {
        using var user = await KmipUser.CreateAsync(world);
        foreach (var id in (string[])[user.Key, world.Arn(user.Key), $"../keys/{KmsWorld.Region}/{user.Key}", "1", "*", ""])
        {
            await user.ExpectAsync("ItemNotFound", Operation.Get, Ttlv.Of(UniqueIdentifier, id));
        }
    }

    [Theory]
    [InlineData("DisableKey", "PermissionDenied")]
    [InlineData("PutKeyPolicy", "PermissionDenied")]
    [InlineData("RevokeKmipClient", "AuthenticationNotSuccessful")]
    [InlineData("RotateKeyOnDemand", "OK")]
    public async Task Change_in_the_KMS_applies_to_the_next_request(string operation, string result)
    {
        const string Denial =
            """{"Statement":[{"Effect":"Allow","Principal":"*","Action":"kms:*","Resource":"*"},{"Effect":"Deny","Principal":"*","Action":["kms:Decrypt","kms:Generate*"],"Resource":"*"}]}""";
        using var user = await KmipUser.CreateAsync(world);
        var id = await user.RegisterAsync(Active);
        Assert.Equal(Secret, await user.GetAsync(id));
        Assert.Equal(
            "OK",
            (
                await world.CallAsync(
                    operation,
                    new()
                    {
                        ["KeyId"] = user.Key,
                        ["ClientName"] = user.Name,
                        ["Policy"] = Denial,
                    }
                )
            ).Result
        );
        foreach (
            var use in (Operation[])
                [Operation.Get, Operation.Encrypt, Operation.Decrypt, Operation.Create, Operation.CreateKeyPair, Operation.Register, Operation.ReKey]
        )
        {
            Assert.Equal((use, result), (use, (await user.SendAsync(Message(21, null, Sample(use, id)))).Result()));
        }
    }

    [Fact]
    public async Task Later_user_with_the_same_name_gets_neither_the_client_nor_the_objects()
    {
        using var user = await KmipUser.CreateAsync(world);
        await user.RegisterAsync();
        world.DeleteUser(user.Name);
        world.AddUser(user.Name, """{"Statement":{"Effect":"Allow","Action":"*","Resource":"*"}}""");
        await user.ExpectAsync("AuthenticationNotSuccessful", Operation.Query);
        var request = KmipUser.NewClient($"{user.Name}-2", user.Name, user.Key);
        Assert.Contains("older than this user", (await world.CallAsync("CreateKmipClient", request)).Message, StringComparison.Ordinal);
        request["Scope"] = user.Name;
        Assert.Equal("OK", (await world.CallAsync("CreateKmipClient", request)).Result);
    }

    [Theory]
    [InlineData("CreateKmipClient", "kms:CreateKmipClient")]
    [InlineData("CreateKmipClient", "kms:CreateGrant")]
    [InlineData("CreateKmipClient", "iam:CreateAccessKey")]
    [InlineData("RenewKmipClient", "kms:RenewKmipClient")]
    [InlineData("RenewKmipClient", "iam:CreateAccessKey")]
    [InlineData("RevokeKmipClient", "kms:RevokeKmipClient")]
    [InlineData("ListKmipClients", "kms:ListKmipClients")]
    [InlineData("CreateKmipKey", "kms:CreateKmipKey")]
    [InlineData("ListKmipObjects", "kms:ListKmipObjects")]
    [InlineData("DestroyKmipObject", "kms:DestroyKmipObject")]
    [InlineData("RestoreKmipObject", "kms:RestoreKmipObject")]
    [InlineData("RestoreKmipObject", "kms:UnlockKmipObject")]
    [InlineData("DestroyKmipObject", "kms:RevokeKmipObject")]
    [InlineData("RenameKmipObject", "kms:RenameKmipObject")]
    [InlineData("RevokeKmipObject", "kms:RevokeKmipObject")]
    [InlineData("ListKmipScopes", "kms:ListKmipScopes")]
    [InlineData("MoveKmipScope", "kms:MoveKmipScope")]
    [InlineData("MoveKmipScope", "kms:CreateGrant")]
    public async Task Management_needs_each_permission_and_the_same_account(string operation, string permission)
    {
        using var user = await KmipUser.CreateAsync(world);
        var id = await user.RegisterAsync();
        await user.ExpectAsync("OK", Operation.Destroy, id);
        var request = KmipUser.NewClient(user.Name, user.Name, world.Arn(user.Key), user.Certificate);
        (request["Name"], request["ObjectId"], request["Scope"]) = ("key", id.Text, user.Name);
        (request["Names"], request["Force"], request["AllowGet"], request["Compromised"]) = (new System.Text.Json.Nodes.JsonArray("a"), true, true, true);
        var lacking = world.AddUser($"{Guid.NewGuid()}", $$"""{"Statement":{"Effect":"Allow","NotAction":"{{permission}}","Resource":"*"} }""");
        Assert.Equal("AccessDeniedException", (await world.CallAsync(lacking, operation, request)).Result);
        var foreign = await world.CallAsync(world.Stranger, operation, request);
        Assert.True(
            operation.StartsWith("List", StringComparison.Ordinal)
                ? !foreign.Ok.ToJsonString().Contains(user.Name, StringComparison.Ordinal)
                : foreign.Status == 400
        );
        Assert.Equal("OK", (await world.CallAsync(operation, request)).Result);
        foreach (var scope in operation is "ListKmipClients" or "ListKmipScopes" ? [] : (string[])["other", user.Name])
        {
            // The first call may have revoked the client.
            _ = (await world.CallAsync("CreateKmipClient", request)).Ok;
            var limited = world.AddUser(
                $"{Guid.NewGuid()}",
                $$"""{"Statement":{"Effect":"Allow","Action":"*","Resource":["arn:aws:kmip:*:*:scope/{{scope}}","arn:aws:kms:*:*:key/*","arn:aws:iam::*:user/*"]} }"""
            );
            Assert.Equal(scope == user.Name ? "OK" : "AccessDeniedException", (await world.CallAsync(limited, operation, request)).Result);
        }
    }

    [Theory]
    [InlineData(Sensitive, true, "Sensitive")]
    [InlineData(Extractable, false, "NotExtractable")]
    public async Task Protected_key_encrypts_but_can_not_be_fetched_or_unprotected(KmipTag attribute, bool value, string refusal)
    {
        using var user = await KmipUser.CreateAsync(world);
        var id = await user.RegisterAsync(Active, Ttlv.Of(attribute, value));
        await user.ExpectAsync("PermissionDenied", Operation.ModifyAttribute, id, Old(Ttlv.Of(attribute, !value)));
        await user.ExpectAsync("PermissionDenied", Operation.DeleteAttribute, id, Ttlv.Of(AttributeName, attribute.ToString()));
        await user.ExpectAsync(refusal, Operation.Get, id);
        Assert.Equal("OK PermissionDenied", (await user.SendAsync(Message(12, null, Sample(Operation.Encrypt, id), Item(Operation.Get, id)))).Result());
    }
}
