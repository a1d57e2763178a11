using System.Security.Cryptography;
using Strongroom.Files;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Tests.Cluster;

namespace Strongroom.Hsm.Tests.KeyLifecycle;

public sealed class KeyPairIdTests
{
    private static readonly RawAttribute Token = AttributeType.Token.Is(true);

    [Fact]
    public async Task Provisional_id_of_both_keys_becomes_the_id_of_the_public_key()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        TestInstance alice = await hsm.UserAsync("alice");
        RawAttribute[] template = [Token, AttributeType.Id.Is(KeyPairId.CreateProvisional())];

        KeyPairHandles pair = await hsm.EcPairAsync(alice, template, template);

        byte[] id = SHA256.HashData(hsm.Read(alice, pair.Public, AttributeType.PublicKeyInfo).Value)[..20];
        Assert.Equal(new[] { pair.Public, pair.Private }.Order(), hsm.Find(alice, AttributeType.Id.Is(id)));
    }

    [Fact]
    public async Task Report_names_private_keys_only_while_their_owner_has_several_without_an_id()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice", "bob");
        TestInstance alice = await hsm.UserAsync("alice");
        await hsm.EcPairAsync(await hsm.UserAsync("bob"), [Token], [Token]);
        ObjectHandle[] keys = [(await hsm.EcPairAsync(alice, [Token], [Token])).Private, (await hsm.EcPairAsync(alice, [Token], [Token])).Private];

        (string owner, string[] named) = Assert.Single(hsm.Module.ReadReport().KeysWithoutId);
        Assert.Equal("alice", owner);
        Assert.Equal(keys.Order().Select(key => key.ToString()), named);

        Assert.True((await hsm.SetAsync(alice, keys[0], AttributeType.Id.Is([1]))).IsOk);
        Assert.Empty(hsm.Module.ReadReport().KeysWithoutId);
    }

    [Theory]
    [InlineData("alice", "data", 1, Rv.AttributeValueInvalid)]
    [InlineData("alice", "data", 2, Rv.Ok)]
    [InlineData("alice", "other", 1, Rv.Ok)]
    [InlineData("bob", "data", 1, Rv.Ok)]
    public async Task Unique_import_is_refused_only_for_an_own_copy(string user, string label, byte value, Rv expected)
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice", "bob");
        async Task<Rv> ImportAsync(string name, string keyLabel, byte first) =>
            (
                await hsm.CreateAsync(
                    await hsm.UserAsync(name),
                    Token,
                    AttributeType.Class.Is(ObjectClass.SecretKey),
                    AttributeType.KeyType.Is(KeyType.Aes),
                    AttributeType.Label.Is(keyLabel),
                    AttributeType.Value.Is([first, .. new byte[31]]),
                    AttributeType.SrUnique.Is(true)
                )
            ).Rv;

        Assert.Equal(Rv.Ok, await ImportAsync("alice", "data", 1));
        Assert.Equal(expected, await ImportAsync(user, label, value));
    }
}
