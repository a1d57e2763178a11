using System.Security.Cryptography;
using Strongroom.Kmip;
using Strongroom.Kmip.Objects;
using Strongroom.Kms.Tests.ImportAndRotation;
using Strongroom.Store.Sqlite;
using static Strongroom.Kmip.KmipTag;
using static Strongroom.Kms.Tests.Kmip.Items;
using ObjectType = Strongroom.Kmip.ObjectType;
using Operation = Strongroom.Kmip.Operation;

namespace Strongroom.Kms.Tests.Kmip;

public sealed class KmipObjectTests(KmsWorld world)
{
    // A is Activate, R is Revoke, C is Revoke for a compromise, and D is Destroy. A small letter is refused.
    [Theory]
    [InlineData("", ObjectState.PreActive, "OK PermissionDenied PermissionDenied")]
    [InlineData("Aad", ObjectState.Active, "OK OK OK")]
    [InlineData("ARRa", ObjectState.Deactivated, "OK PermissionDenied OK")]
    [InlineData("ARCra", ObjectState.Compromised, "OK PermissionDenied OK")]
    [InlineData("RDdar", ObjectState.Destroyed, "ItemNotFound ItemNotFound ItemNotFound")]
    [InlineData("DC", ObjectState.DestroyedCompromised, "ItemNotFound ItemNotFound ItemNotFound")]
    public async Task State_follows_the_operations_and_limits_Get_Encrypt_and_Decrypt(string steps, ObjectState state, string uses)
    {
        using var user = await KmipUser.CreateAsync(world);
        var id = await user.RegisterAsync();
        foreach (var step in steps)
        {
            var response = await (
                char.ToUpperInvariant(step) switch
                {
                    'A' => user.AskAsync(Operation.Activate, id),
                    'D' => user.AskAsync(Operation.Destroy, id),
                    var revoke => user.AskAsync(Operation.Revoke, id, Because(revoke == 'C' ? Revocation.KeyCompromise : Revocation.Superseded)),
                }
            );
            Assert.Equal(char.IsUpper(step), response.Result() == "OK");
        }

        Assert.Equal(state, await user.StateAsync(id));
        var batch = Message(
            14,
            Ttlv.Of(BatchErrorContinuationOption, Continuation.Continue),
            Sample(Operation.Get, id),
            Sample(Operation.Encrypt, id),
            Sample(Operation.Decrypt, id)
        );
        Assert.Equal(uses, (await user.SendAsync(batch)).Result());
    }

    [Fact]
    public async Task Name_has_one_key_when_nodes_create_and_replace_it_at_the_same_time()
    {
        using var user = await KmipUser.CreateAsync(world);
        async Task<Ttlv> OneWinsAsync(Operation operation, params Ttlv[] fields) =>
            Assert
                .Single(await Task.WhenAll(Enumerable.Range(0, 12).Select(_ => user.AskAsync(operation, fields))), response => response.Result() == "OK")
                .One(UniqueIdentifier);
        var first = await OneWinsAsync(Operation.Create, NewKey(Named("master"), Active));
        var second = await OneWinsAsync(Operation.ReKey, first, Ttlv.Of(Offset, ItemType.Interval, 3600));
        Assert.Equal([second.Text], await user.LocateAsync(Old(Named("master"))));
        Assert.Equal([first.Text], await user.LocateAsync(Old(Ttlv.Of(Link, Ttlv.Of(LinkedObjectIdentifier, second.Text)))));
        Assert.NotEqual(await user.GetAsync(first), await user.GetAsync(second));
        Assert.Equal((ObjectState.Active, ObjectState.PreActive), (await user.StateAsync(first), await user.StateAsync(second)));
    }

    [Fact]
    public async Task Locate_applies_every_condition_or_refuses_it()
    {
        using var user = await KmipUser.CreateAsync(world);
        Ttlv[] ids =
        [
            await user.RegisterAsync(Named("a"), Custom("x-a", "1"), Active),
            await user.RegisterAsync(Named("b"), Custom("x-a", "2"), Custom("x-a", "1")),
            await user.RegisterAsync(Named("c")),
        ];
        await user.ExpectAsync("OK", Operation.Destroy, ids[2]);
        await user.GetAsync(ids[0]);
        (string Found, Ttlv[] Fields)[] table =
        [
            ("ab", []),
            ("b", [Old(Named("b"))]),
            ("", [Old(Named("c"))]),
            ("c", [Ttlv.Of(StorageStatusMask, 4)]),
            ("", [Ttlv.Of(StorageStatusMask, 2)]),
            ("", [Old(Named("a")), Old(Named("b"))]),
            ("", [Old(ids[0]), Custom("x-a", "2")]),
            ("ab", [Custom("x-a", "1")]),
            ("b", [Ttlv.Of(TemplateAttribute, Custom("x-a", "2"))]),
            ("a", [Old(Ttlv.Of(State, ObjectState.Active))]),
            ("b", [Ttlv.Of(ObjectGroupMember, ItemType.Enumeration, 1)]),
            ("ab", [Old(Ttlv.Of(CryptographicUsageMask, Usage.Encrypt))]),
            ("", [Old(Ttlv.Of(CryptographicUsageMask, Usage.Encrypt | 1))]),
            ("a", [Old(Ttlv.Of(ActivationDate, ItemType.DateTime, -5)), Old(Ttlv.Of(ActivationDate, ItemType.DateTime, 5))]),
        ];
        foreach (var (found, fields) in table)
        {
            Assert.Equal(found.Select(letter => ids[letter - 'a'].Text).Order(), (await user.LocateAsync(fields)).Order());
        }

        string[] pages = [.. await user.LocateAsync(Ttlv.Of(MaximumItems, 1)), .. await user.LocateAsync(Ttlv.Of(OffsetItems, 1))];
        Assert.Equal(await user.LocateAsync(), pages);
        foreach (
            var field in (Ttlv[])
                [Named("a"), Custom("Colour", "red"), Custom("State", "Active"), Ttlv.Of(MaximumItems, -1), Ttlv.Of(TemplateAttribute, Named("a"))]
        )
        {
            await user.ExpectAsync("InvalidField", Operation.Locate, field);
        }
    }

    [Fact]
    public async Task Attributes_keep_their_indexes_and_each_version_gets_only_its_own()
    {
        using var user = await KmipUser.CreateAsync(world);
        var id = await user.RegisterAsync(Custom("x-a", "0"), Custom("x-a", "1"), Ttlv.Of(Comment, "from 1.4"), Ttlv.Of(OperationPolicyName, "default"));
        Assert.Equal("0", (await user.AskAsync(Operation.DeleteAttribute, id, Ttlv.Of(AttributeName, "x-a"))).One(AttributeValue).Text);
        await user.ExpectAsync("ItemNotFound", Operation.ModifyAttribute, id, Custom("x-a", "new"));
        Assert.Equal(1, (await user.AskAsync(Operation.ModifyAttribute, id, Custom("x-a", "new", 1))).One(AttributeIndex).Number);
        Assert.Equal([id.Text], await user.LocateAsync(Custom("x-a", "new"), Old(Ttlv.Of(Comment, "from 1.4"))));
        Assert.Empty(await user.LocateAsync(Custom("x-a", "1")));
        await user.ExpectAsync("IllegalOperation", Operation.AddAttribute, id, Old(Ttlv.Of(Comment, "second")));
        await user.ExpectAsync("PermissionDenied", Operation.ModifyAttribute, id, Old(Ttlv.Of(State, ObjectState.Active)));
        foreach (var version in Versions.All)
        {
            var response = await user.SendAsync(Message(version, null, Item(Operation.GetAttributes, id)));
            var all = (version < 20 ? response.Deep(KmipTag.Attribute) : response.One(Attributes).Items)
                .Select(KmipAttribute.Read)
                .ToDictionary(one => one.Name);
            Assert.Equal(version, Versions.Read(response.One(ProtocolVersion)));
            Assert.Equal(
                ("new", version >= 11, version >= 14, version < 20),
                (all["x-a"].Value.Text, all.ContainsKey("Fresh"), all.ContainsKey("Comment"), all.ContainsKey("Operation Policy Name"))
            );
            Assert.Equal(version >= 20, all.ContainsKey("Key Format Type"));
            Assert.Equal(SHA256.HashData(Secret), response.BytesOf(DigestValue));
        }
    }

    [Fact]
    public async Task Template_gives_its_attributes_to_new_keys()
    {
        using var user = await KmipUser.CreateAsync(world);
        var template = Ttlv.Of(Template, NewKey(Named("disks"))[1].Items);
        await user.ExpectAsync("OK", Operation.Register, Ttlv.Of(KmipTag.ObjectType, ObjectType.Template), template);
        var made = await user.AskAsync(Operation.Create, NewKey()[0], Ttlv.Of(TemplateAttribute, Named("disks"), Old(Ttlv.Of(CryptographicLength, 128))));
        Assert.Equal(16, (await user.GetAsync(made.One(UniqueIdentifier))).Length);
        await user.ExpectAsync("ItemNotFound", Operation.Create, NewKey()[0], Ttlv.Of(TemplateAttribute, Named("tapes")));
    }

    [Fact]
    public async Task Halves_of_a_pair_belong_together()
    {
        using var user = await KmipUser.CreateAsync(world);
        var pair = await user.AskAsync(Operation.CreateKeyPair, NewPair(Algorithm.Ec, 384));
        var id = pair.One(PrivateKeyUniqueIdentifier).WithTag(UniqueIdentifier);
        using var key = ECDsa.Create();
        key.ImportECPrivateKey((await user.AskAsync(Operation.Get, id, Ttlv.Of(KeyFormatType, KeyFormat.EcPrivateKey))).BytesOf(KeyMaterial), out _);
        Assert.Equal(key.ExportSubjectPublicKeyInfo(), await user.GetAsync(pair.One(PublicKeyUniqueIdentifier).WithTag(UniqueIdentifier)));
        await user.ExpectAsync("KeyFormatTypeNotSupported", Operation.Get, id, Ttlv.Of(KeyFormatType, KeyFormat.Pkcs1));
    }

    [Fact]
    public async Task Servers_that_share_records_see_each_other_s_objects_at_once()
    {
        using var folder = new TestFolder();
        await using var first = await SharedServer.StartAsync(world, "first", new SqliteStoreKind(), folder.File("kms.db"));
        await Waiting.UntilAsync(() => first.IsImported);
        await using var second = await SharedServer.StartAsync(world, "second", new SqliteStoreKind(), folder.File("kms.db"));
        using var certificate = KmipUser.NewCertificate();
        using var peer = new KmipPeer(KmipPeer.FingerprintOf(certificate.RawData), "127.0.0.1");
        var key = (string)(await first.CallAsync(first.Admin, "CreateKey", [])).Ok["KeyMetadata"]!["KeyId"]!;
        Assert.Equal("OK", (await first.CallAsync(first.Admin, "CreateKmipClient", KmipUser.NewClient("node", "first", key, certificate))).Result);
        Task<Ttlv> SendAsync(SharedServer server, params Ttlv[] items) => KmipUser.SendAsync(server.Kms, server.Identities, peer, Message(14, null, items));
        await Waiting.UntilAsync(async () => (await SendAsync(second, Item(Operation.Locate))).Result() == "OK");
        foreach (var name in Enumerable.Range(0, 10).Select(number => Named($"{number}")))
        {
            var made = await Task.WhenAll(
                new[] { first, second }.Select(server => SendAsync(server, Item(Operation.Create, NewKey(name)), Item(Operation.Get)))
            );
            var found = await SendAsync(second, Item(Operation.Locate, Old(name)), Item(Operation.Get));
            Assert.Equal(Assert.Single(made, response => response.Result() == "OK OK").BytesOf(KeyMaterial), found.BytesOf(KeyMaterial));
        }
    }

    [Fact]
    public async Task Repeated_CreateKmipKey_never_gives_the_name_to_another_key()
    {
        using var user = await KmipUser.CreateAsync(world);
        Task<Answer> CreateAsync() => world.CallAsync("CreateKmipKey", new() { ["ClientName"] = user.Name, ["Name"] = "objects" });
        var id = Ttlv.Of(UniqueIdentifier, (string)(await CreateAsync()).Ok["ObjectId"]!);
        Assert.Equal(id.Text, (string?)(await CreateAsync()).Ok["ObjectId"]);
        await user.ExpectAsync("OK", Operation.Revoke, id, Because(Revocation.Superseded));
        Assert.Equal("AlreadyExistsException", (await CreateAsync()).Result);
        await user.ExpectAsync("OK", Operation.Destroy, id);
        Assert.Equal("AlreadyExistsException", (await CreateAsync()).Result);
    }

    [Fact]
    public async Task Client_can_not_depend_on_imported_key_material()
    {
        var key = await world.KeyAsync(more: new() { ["Origin"] = "EXTERNAL" });
        Assert.Equal("OK", (await ImportTests.ImportAsync(world, key, new byte[32])).Result);
        Assert.Contains(
            "imported key material",
            (await world.CallAsync("CreateKmipClient", KmipUser.NewClient(key, "admin", key))).Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Default_name_of_PyKMIP_can_repeat()
    {
        using var user = await KmipUser.CreateAsync(world);
        Ttlv[] ids = [await user.RegisterAsync(Named("Symmetric Key")), await user.RegisterAsync(Named("Symmetric Key"))];
        Assert.Equal(ids.Select(id => id.Text).Order(), (await user.LocateAsync(Old(Named("Symmetric Key")))).Order());
    }
}
