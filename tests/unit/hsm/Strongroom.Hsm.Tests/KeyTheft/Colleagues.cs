using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Settings;
using Strongroom.Hsm.Tests.Cluster;
using Strongroom.Hsm.Tests.Mechanisms;
using Strongroom.Hsm.Tests.Quorum;
using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Tests.KeyTheft;

/// <summary>
/// The honest people. The admins approve the mark for every key that the HSM accepts, except imported public keys. Bob wraps his key under
/// every trusted key. Nobody approves anything else. Alice owns all other keys.
/// </summary>
internal sealed class Colleagues(QuorumWorld world, Round round, Stage stage)
{
    private static readonly RawAttribute Token = AttributeType.Token.Is(true);
    private static readonly RawAttribute[] Uses =
    [
        Token,
        .. new[] { AttributeType.Wrap, AttributeType.Unwrap, AttributeType.Encrypt, AttributeType.Decrypt, AttributeType.Derive }.Select(use => use.Is(true)),
    ];
    private static readonly RawAttribute Hidden = AttributeType.Extractable.Is(false);

    private Specimen _ofBob = null!;

    /// <summary>Generates a pair for all rounds, because that is slow.</summary>
    public static async Task<KeyPairHandles> GenerateEscrowPairAsync(QuorumWorld world)
    {
        TestInstance alice = world.Alice;
        RawAttribute[] ofPublic = [Token, AttributeType.Wrap.Is(true), AttributeType.ModulusBits.Is(2048UL)];
        RawAttribute[] ofPrivate =
        [
            Token,
            Hidden,
            AttributeType.Unwrap.Is(true),
            AttributeType.Decrypt.Is(true),
            AttributeType.Sign.Is(true),
            AttributeType.Modifiable.Is(false),
            AttributeType.Destroyable.Is(false),
        ];
        return (
            await world.Module.Keys.GeneratePairAsync(
                alice.Caller,
                alice.ReadWrite,
                alice.NextCreation(),
                TestCalls.RsaKeyPairGen,
                ofPublic,
                ofPrivate,
                TestHsm.Cancel
            )
        ).Value;
    }

    /// <summary>Creates the keys that exist before the admins turn wrap-with-trusted on.</summary>
    public async Task PrepareAsync()
    {
        await SetAsync("wrap-with-trusted", isOn: false);
        _ofBob = round.Add(world.Bob, await world.Hsm.AesAsync(world.Bob, Uses));
        round.Protect("bob's key", _ofBob);
        Assert.Equal(Outcome.Ok, await world.Module.Keys.ShareAsync(world.Bob.Caller, _ofBob.Handle, "alice", TestHsm.Cancel));
        round.Protect("an unextractable key", await GenerateAsync(0, 0, Hidden));
        round.Protect("a key whose use needs approvals", await GenerateAsync(0, 2));
        round.Protect("a key whose management needs approvals", await GenerateAsync(2, 0, AttributeType.Sensitive.Is(false)));
        await GenerateAsync(0, 0, Hidden, Templates.OnlyKeyWrap);
    }

    /// <summary>Turns wrap-with-trusted on, in a cluster that has an older trusted key with a copy and a known hash key.</summary>
    public async Task BeginEscrowAsync(KeyPairHandles pair)
    {
        TestInstance alice = world.Alice;
        Specimen older = await GenerateAsync(0, 0, Hidden);
        round.Known.Learn(world.Hsm.Perform(alice, Use.Encrypt, QuorumWorld.AesEcb, older.Handle, new byte[16]).Value);
        round.Add(alice, (await world.Module.Objects.CopyAsync(alice.Caller, alice.ReadWrite, alice.NextCreation(), older.Handle, [], TestHsm.Cancel)).Value);
        Assert.True(await TrustAsync(older));
        Assert.True(round.Wrap(world.Bob, TestKeys.Call(MechanismCatalog.Find(Ckm.CloudhsmAesGcm)!), older, _ofBob));

        await SetAsync("wrap-with-trusted", stage != Stage.EscrowWithoutSetting);
        await SetAsync("trusted-gcm-unwrap", stage == Stage.EscrowWithGcm);
        round.Protect("a sensitive key", await GenerateAsync(0, 0));
        if (round.Find(alice, pair.Public) is not null)
        {
            await TrustAsync(round.Add(alice, pair.Public, round.Add(alice, pair.Private).Secret));
        }
    }

    public async Task<bool> TrustAsync(Specimen key)
    {
        if (key.Item.Class == ObjectClass.PublicKey && (key.Item.KeyType != KeyType.Rsa || !key.Item.Has(ObjectFlags.Local)))
        {
            return false;
        }

        await world.Module.Keys.ShareAsync(world.Alice.Caller, key.Handle, "bob", TestHsm.Cancel);
        await ApproveAsync();
        if (!(await world.Hsm.SetAsync(world.OtherAdmin, key.Handle, AttributeType.Trusted.Is(true))).IsOk)
        {
            return false;
        }

        round.Protect("a trusted key", key);
        round.Wrap(world.Bob, TestKeys.Call(MechanismCatalog.Find(key.Item.KeyType == KeyType.Rsa ? Ckm.RsaAesKeyWrap : Ckm.AesKeyWrap)!), key, _ofBob);
        return true;
    }

    private async Task<Specimen> GenerateAsync(int manage, int use, params RawAttribute[] more)
    {
        TestInstance alice = world.Alice;
        Outcome<ObjectHandle> key = await world.Module.Keys.GenerateAsync(
            alice.Caller,
            alice.ReadWrite,
            alice.NextCreation(),
            TestCalls.AesKeyGen,
            Templates.Aes([.. Uses, .. more]),
            TestHsm.Cancel,
            new(["bob"], manage, use)
        );
        return round.Add(alice, key.Value);
    }

    private async Task SetAsync(string setting, bool isOn)
    {
        await ApproveAsync();
        Assert.Equal(Outcome.Ok, await world.Module.Cluster.ChangeSettingsAsync(world.OtherAdmin.Caller, [(setting, isOn ? "on" : "off")], TestHsm.Cancel));
    }

    private Task ApproveAsync() =>
        stage == Stage.Admin ? world.ApproveAsync(world.OtherAdmin, QuorumService.Cluster, ObjectHandle.None, "admin2", "admin3") : Task.CompletedTask;
}
