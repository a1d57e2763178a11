using Strongroom.Kmip;
using Strongroom.Kmip.Objects;
using static Strongroom.Kmip.KmipTag;
using static Strongroom.Kms.Tests.Kmip.Items;
using ObjectType = Strongroom.Kmip.ObjectType;
using Operation = Strongroom.Kmip.Operation;

namespace Strongroom.Kms.Tests.Kmip;

public sealed class KmipTransferTests(KmsWorld world)
{
    [Theory]
    [InlineData("44")]
    [InlineData("../keys/ä b")]
    [InlineData("imported-1")]
    public async Task Each_scope_can_import_an_identifier_once(string identifier)
    {
        var id = Ttlv.Of(UniqueIdentifier, identifier);
        foreach (var material in (byte[][])[Secret, new byte[32]])
        {
            using var user = await KmipUser.CreateAsync(world);
            await user.ExpectAsync("ItemNotFound", Operation.Get, id);
            await user.ExpectAsync("OK", Operation.Import, Imported(identifier, material, Named("a"), Ttlv.Of(State, ObjectState.Compromised)));
            Ttlv[] again = [.. Imported(identifier, [.. Secret.Reverse()]), Ttlv.Of(ReplaceExisting, true)];
            await user.ExpectAsync("ObjectAlreadyExists", Operation.Import, again);
            Assert.Equal(material, await user.GetAsync(id));
            Assert.Equal([identifier], await user.LocateAsync(Old(Named("a")), Old(id), Old(Ttlv.Of(State, ObjectState.Compromised))));
            Assert.Equal(identifier, (await user.AskAsync(Operation.Destroy, id)).One(UniqueIdentifier).Text);
            await user.ExpectAsync("ObjectAlreadyExists", Operation.Import, again);
        }
    }

    [Fact]
    public async Task Data_that_the_server_does_not_understand_returns_as_it_came()
    {
        using var user = await KmipUser.CreateAsync(world);
        static Ttlv BlockOf(int format, Ttlv value, Ttlv? wrapping = null) =>
            Ttlv.Of(
                KeyBlock,
                Ttlv.Of(KeyFormatType, ItemType.Enumeration, format),
                value,
                Ttlv.Of(CryptographicAlgorithm, Algorithm.Aes),
                Ttlv.Of(CryptographicLength, 256),
                wrapping
            );
        Ttlv[] table =
        [
            Ttlv.Of(SymmetricKey, BlockOf(2, Ttlv.Of(KeyValue, Ttlv.Of(KeyMaterial, new byte[128])))), // Rook
            Ttlv.Of(SymmetricKey, BlockOf(1, Ttlv.Of(KeyValue, Ttlv.Of(KeyMaterial, Secret), Custom("x-a", "1")))),
            Ttlv.Of(
                SymmetricKey,
                BlockOf(1, Ttlv.Of(KeyValue, new byte[40]), Wrapping(Ttlv.Of(UniqueIdentifier, "elsewhere"), 13, 1).WithTag(KeyWrappingData))
            ),
            Ttlv.Of(PrivateKey, BlockOf(10, Ttlv.Of(KeyValue, Ttlv.Of(KeyMaterial, Ttlv.Of((KmipTag)0x420052, Secret))))),
            Ttlv.Of(SplitKey, Ttlv.Of((KmipTag)0x42008B, 3), Block(Secret)),
            Ttlv.Of(Certificate, Ttlv.Of(CertificateType, ItemType.Enumeration, 1), Ttlv.Of(CertificateValue, Secret)),
        ];
        foreach (var content in table)
        {
            var register = Item(
                Operation.Register,
                Ttlv.Of(KmipTag.ObjectType, Enum.Parse<ObjectType>($"{content.Tag}")),
                NewKey(Mode(BlockMode.Cbc, Ttlv.Of(SaltLength, 20)))[1],
                content
            );
            Assert.Equal(TtlvCodec.Write(content), TtlvCodec.Write((await user.SendAsync(Message(14, null, register, Item(Operation.Get)))).One(content.Tag)));
        }
    }

    [Theory]
    [InlineData(13, 1, "28C9F404C4B810F4CBCCB35CFB87F8263F5786E2D80ED326CBC7F0E71A99F43BFB988B9B7A02DD21")] // RFC 3394, 4.6
    [InlineData(13, 2, "")]
    [InlineData(12, 1, "")]
    [InlineData(12, 2, "")]
    public async Task Wrapped_key_can_be_imported_again(int mode, int encoding, string expected)
    {
        using var user = await KmipUser.CreateAsync(world);
        var material = Convert.FromHexString("00112233445566778899AABBCCDDEEFF000102030405060708090A0B0C0D0E0F");
        var id = (await user.AskAsync(Operation.Import, Imported("wrapped", material))).One(UniqueIdentifier);
        var wrapped = (await user.AskAsync(Operation.Get, id, Wrapping(await WrappingKeyAsync(user), mode, encoding))).One(SymmetricKey);
        Assert.StartsWith(expected, Convert.ToHexString(wrapped.BytesOf(KeyValue)), StringComparison.Ordinal);
        Ttlv[] import = [Ttlv.Of(UniqueIdentifier, "copy"), NewKey()[0], Ttlv.Of(KeyWrapType, WrapType.NotWrapped)];
        var damaged = Ttlv.Of(KeyBlock, wrapped.One(KeyBlock).Items.Select(field => field.Tag == KeyValue ? Ttlv.Of(KeyValue, new byte[40]) : field));
        await user.ExpectAsync("CryptographicFailure", Operation.Import, [.. import, Ttlv.Of(SymmetricKey, damaged)]);
        await user.ExpectAsync("OK", Operation.Import, [.. import, wrapped]);
        Assert.Equal(material, await user.GetAsync(import[0]));
        await user.ExpectAsync("PermissionDenied", Operation.Get, id, Wrapping(await user.RegisterAsync(Active), mode, encoding));
    }

    [Theory]
    [InlineData(Sensitive, true, "Destroy", "OK")]
    [InlineData(Sensitive, true, "GetSensitive", "PermissionDenied")]
    [InlineData(Sensitive, false, "GetSensitive", "OK")]
    [InlineData(Sensitive, false, "Encrypt", "PermissionDenied")]
    [InlineData(Extractable, false, "Destroy", "NotExtractable")]
    public async Task Wrapping_follows_attributes_and_permissions(KmipTag attribute, bool value, string lacking, string result)
    {
        using var user = await KmipUser.CreateAsync(world, $"\"NotAction\":\"kmip:{lacking}\"");
        await user.ExpectAsync(result, Operation.Get, await user.RegisterAsync(Ttlv.Of(attribute, value)), Wrapping(await WrappingKeyAsync(user), 13, 2));
    }

    [Theory]
    [InlineData("kmip:Get*", "PermissionDenied")]
    [InlineData("kmip:GetSensitive", "OK")]
    public async Task No_wildcard_exports_a_key_that_was_always_sensitive(string action, string result)
    {
        using var user = await KmipUser.CreateAsync(world, $"\"Action\":[\"kmip:*\",\"{action}\"]");
        var key = (await user.AskAsync(Operation.Create, NewKey(Ttlv.Of(Sensitive, true)))).One(UniqueIdentifier);
        await user.ExpectAsync(result, Operation.Get, key, Wrapping(await WrappingKeyAsync(user), 13, 2));
    }

    [Theory]
    [InlineData(Sensitive, true, "Sensitive")]
    [InlineData(Extractable, false, "NotExtractable")]
    public async Task Operator_unlocks_a_key_unless_it_was_generated_locked(KmipTag attribute, bool value, string refusal)
    {
        using var user = await KmipUser.CreateAsync(world);
        var (stored, generated) = (
            await user.RegisterAsync(),
            (await user.AskAsync(Operation.Create, NewKey(Ttlv.Of(attribute, value)))).One(UniqueIdentifier)
        );
        await user.ExpectAsync("OK", Operation.ModifyAttribute, stored, Old(Ttlv.Of(attribute, value)));
        foreach (var (id, allows, result) in new[] { (stored, false, refusal), (stored, true, "OK"), (generated, true, refusal) })
        {
            Assert.Equal(
                result != "OK",
                (bool)(await world.CallAsync("RestoreKmipObject", new() { ["ObjectId"] = id.Text, ["AllowGet"] = allows })).Ok["ForbidsGet"]!
            );
            await user.ExpectAsync(result, Operation.Get, id);
        }
    }

    private static Ttlv Wrapping(Ttlv key, int mode, int encoding) =>
        Ttlv.Of(
            KeyWrappingSpecification,
            Ttlv.Of(WrappingMethod, ItemType.Enumeration, 1),
            Ttlv.Of(EncryptionKeyInformation, key, Mode((BlockMode)mode)),
            Ttlv.Of(EncodingOption, ItemType.Enumeration, encoding)
        );

    private static async Task<Ttlv> WrappingKeyAsync(KmipUser user)
    {
        var fields = Imported("wrapping", [.. Enumerable.Range(0, 32).Select(number => (byte)number)], Active);
        fields[^2] = Old(Ttlv.Of(CryptographicUsageMask, Usage.WrapKey | Usage.UnwrapKey));
        return (await user.AskAsync(Operation.Import, fields)).One(UniqueIdentifier);
    }
}
