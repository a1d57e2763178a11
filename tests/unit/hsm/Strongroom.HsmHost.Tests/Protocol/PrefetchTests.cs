using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Protocol;

[SystemTest(Needs.Processes)]
public sealed class PrefetchTests(TestHsm hsm) : IClassFixture<TestHsm>
{
    [Fact]
    public async Task Prefetch_has_no_secret_value_and_no_key_of_another_user()
    {
        using RawUser user = await RawUser.CreateAsync(hsm),
            other = await RawUser.CreateAsync(hsm);
        ulong[] keys = [await KeyAsync(user, isSensitive: true), await KeyAsync(other, isSensitive: false), await KeyAsync(user, isSensitive: false), 404];

        var reply = await user.AskAsync<PrefetchAttributesRequest, PrefetchAttributesReply>(new(RawUser.Session, keys, [Cka.Value, Cka.ValueLen, Cka.Modulus]));

        Assert.Equal([keys[0], keys[2]], reply.Objects.Select(item => item.Handle));
        Assert.Equal([Ckr.AttributeSensitive, Ckr.Ok, Ckr.AttributeTypeInvalid], reply.Objects[0].Attributes.Select(one => one.Rv));
        Assert.Equal([Cka.ValueLen, Cka.Modulus], reply.Objects[1].Attributes.Select(one => one.Type));
        Assert.InRange(reply.ValidFor, 1UL, 1000UL);
    }

    [Fact]
    public async Task Prefetch_leaves_out_objects_that_do_not_fit()
    {
        using var user = await RawUser.CreateAsync(hsm);
        WireAttribute[] data = [new(Cka.Class, BitConverter.GetBytes(Cko.Data)), new(Cka.Value, new byte[64 << 10])];
        var item = await user.AskAsync<CreateObjectRequest, CreateObjectReply>(new(RawUser.Session, user.NextCreation(), data));

        var reply = await user.AskAsync<PrefetchAttributesRequest, PrefetchAttributesReply>(
            new(RawUser.Session, [.. Enumerable.Repeat(item.Handle, 128)], [Cka.Value])
        );

        Assert.Equal(2, reply.Objects.Length);
    }

    private static async Task<ulong> KeyAsync(RawUser user, bool isSensitive)
    {
        WireAttribute[] template =
        [
            new(Cka.ValueLen, BitConverter.GetBytes(32UL)),
            RawUser.Flag(Cka.Token, true),
            RawUser.Flag(Cka.Sensitive, isSensitive),
            RawUser.Flag(Cka.Extractable, true),
        ];
        return (await user.AskAsync<GenerateKeyRequest, GenerateKeyReply>(new(RawUser.Session, user.NextCreation(), new(Ckm.AesKeyGen, 0), template))).Handle;
    }
}
