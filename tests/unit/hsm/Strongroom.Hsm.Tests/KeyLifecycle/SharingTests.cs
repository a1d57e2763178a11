using System.Buffers;
using System.Formats.Cbor;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.KeyLifecycle;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Tests.Cluster;

namespace Strongroom.Hsm.Tests.KeyLifecycle;

public sealed class SharingTests
{
    private static readonly byte[] Data = "some data"u8.ToArray();
    private static readonly RawAttribute[] Everything =
    [
        AttributeType.Token.Is(true),
        AttributeType.Sign.Is(true),
        AttributeType.Verify.Is(true),
        AttributeType.Encrypt.Is(true),
        AttributeType.Decrypt.Is(true),
        AttributeType.Wrap.Is(true),
        AttributeType.Unwrap.Is(true),
        AttributeType.Derive.Is(true),
        AttributeType.Label.Is("shared key"),
    ];

    [Fact]
    public async Task User_with_a_shared_key_can_only_find_and_use_it()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice", "bob", "carol");
        (TestInstance alice, TestInstance bob) = (await hsm.UserAsync("alice"), await hsm.UserAsync("bob"));
        ObjectHandle key = await hsm.AesAsync(alice, Everything);
        ObjectHandle other = await hsm.AesAsync(alice, Everything);
        Assert.Empty(hsm.Find(bob));
        Assert.Equal(Outcome.Ok, await hsm.Module.Keys.ShareAsync(alice.Caller, key, "BOB", TestHsm.Cancel));
        Assert.Equal([key], hsm.Find(bob));
        Assert.Equal([key], hsm.Find(bob, AttributeType.Label.Is("shared key")));

        byte[] encrypted = hsm.Perform(bob, Use.Encrypt, TestCalls.AesCbcPad, key, Data).Value;
        Assert.Equal(Data, hsm.Perform(bob, Use.Decrypt, TestCalls.AesCbcPad, key, encrypted).Value);
        Assert.True(hsm.Module.Keys.Wrap(bob.Caller, bob.ReadWrite, TestCalls.AesKeyWrap, key, await hsm.AesAsync(bob)).IsOk);

        Assert.Equal(
            Refusals.OwnerOnlyUse,
            hsm.Module.Keys.Wrap(bob.Caller, bob.ReadWrite, TestCalls.AesKeyWrap, await hsm.AesAsync(bob, Everything), key).Cause
        );
        Assert.Equal(Refusals.NotOwner, (await hsm.DestroyAsync(bob, key)).Cause);
        Assert.Equal(Refusals.NotOwner, (await hsm.SetAsync(bob, key, AttributeType.Label.Is("mine"))).Cause);
        Assert.Equal(Refusals.NotOwner, (await hsm.Module.Objects.CopyAsync(bob.Caller, bob.ReadWrite, bob.NextCreation(), key, [], TestHsm.Cancel)).Cause);
        Assert.Equal(Refusals.NotOwner, (await hsm.Module.Keys.ShareAsync(bob.Caller, key, "carol", TestHsm.Cancel)).Cause);
        Assert.Equal(Refusals.NotOwner, (await hsm.Module.Keys.UnshareAsync(bob.Caller, key, "bob", TestHsm.Cancel)).Cause);
        Assert.Equal(Refusals.ObjectUnknown, (await hsm.Module.Keys.ShareAsync(bob.Caller, other, "carol", TestHsm.Cancel)).Cause);
        Assert.Equal(Rv.AttributeSensitive, hsm.Read(bob, key, AttributeType.Value).Rv);
    }

    [Fact]
    public async Task Unsharing_takes_effect_immediately_in_open_sessions_and_operations()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice", "bob");
        (TestInstance alice, TestInstance bob) = (await hsm.UserAsync("alice"), await hsm.UserAsync("bob"));
        ObjectHandle key = await hsm.AesAsync(alice, Everything);
        await hsm.Module.Keys.ShareAsync(alice.Caller, key, "bob", TestHsm.Cancel);
        Assert.True(hsm.Module.Crypto.Begin(bob.Caller, bob.ReadWrite, Use.Encrypt, TestCalls.AesCbcPad, key).IsOk);
        Assert.Equal(
            Outcome.Ok,
            hsm.Module.Crypto.Update(bob.Caller, bob.ReadWrite, Use.Encrypt, new byte[64], ObjectHandle.None, new ArrayBufferWriter<byte>())
        );
        Assert.True(hsm.Module.Crypto.Begin(bob.Caller, bob.ReadWrite, Use.Decrypt, TestCalls.AesCbcPad, key).IsOk);
        ulong judged = hsm.Module.Crypto.Prepare(bob.Caller, bob.ReadWrite, Use.Sign, new(0x108A, ParameterShape.None), key).Value.KeyVersion;

        Assert.Equal(Outcome.Ok, await hsm.Module.Keys.UnshareAsync(alice.Caller, key, "bob", TestHsm.Cancel));
        Assert.Equal(
            Refusals.KeyUnknown,
            hsm.Module.Crypto.Update(bob.Caller, bob.ReadWrite, Use.Encrypt, new byte[64], ObjectHandle.None, new ArrayBufferWriter<byte>()).Cause
        );
        Assert.Equal(Refusals.KeyUnknown, hsm.Perform(bob, Use.Encrypt, TestCalls.AesCbcPad, key, Data).Cause);
        Assert.Equal(Refusals.KeyUnknown, hsm.Module.Crypto.Finish(bob.Caller, bob.ReadWrite, Use.Decrypt, default, new ArrayBufferWriter<byte>()).Cause);
        Assert.Equal(Refusals.KeyUnknown, hsm.Module.Crypto.Prepare(bob.Caller, bob.ReadWrite, Use.Sign, new(0x108A, ParameterShape.None), key).Cause);
        Assert.NotEqual(judged, hsm.Module.Crypto.Prepare(alice.Caller, alice.ReadWrite, Use.Sign, new(0x108A, ParameterShape.None), key).Value.KeyVersion);
        Assert.Empty(hsm.Find(bob));
        Assert.Equal(Refusals.ObjectUnknown, hsm.Read(bob, key, AttributeType.Label).Cause);
        await hsm.RestartAsync();
        Assert.Empty(hsm.Find(await hsm.UserAsync("bob")));
    }

    [Fact]
    public async Task Keys_can_be_shared_only_with_existing_crypto_users()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice", "bob");
        (TestInstance alice, TestInstance bob, TestInstance admin) = (await hsm.UserAsync("alice"), await hsm.UserAsync("bob"), await hsm.AdminAsync());
        ObjectHandle key = await hsm.AesAsync(alice, Everything);
        Assert.Equal(Refusals.ShareUserUnknown, await ShareAsync("nobody"));
        Assert.Equal(Refusals.ShareUserUnknown, await ShareAsync("admin"));
        Assert.Equal(Refusals.SharedWithOwner, await ShareAsync("alice"));
        Assert.Equal(Refusals.NotShared, (await hsm.Module.Keys.UnshareAsync(alice.Caller, key, "bob", TestHsm.Cancel)).Cause);
        Assert.Null(await ShareAsync("bob"));
        Assert.Equal(Refusals.AlreadyShared, await ShareAsync("bob"));
        ObjectHandle session = await hsm.AesAsync(alice);
        Assert.Equal(Refusals.SessionKeyNotShared, (await hsm.Module.Keys.ShareAsync(alice.Caller, session, "bob", TestHsm.Cancel)).Cause);
        Assert.Equal(Refusals.RoleMayNot, (await hsm.Module.Keys.ShareAsync(admin.Caller, key, "bob", TestHsm.Cancel)).Cause);
        Assert.Equal(Refusals.NotLoggedIn, (await hsm.Module.Keys.ShareAsync(hsm.Nobody().Caller, key, "bob", TestHsm.Cancel)).Cause);
        Assert.Equal(
            ("alice", "bob"),
            (hsm.Module.Keys.GetInfo(bob.Caller, key).Value.Owner, Assert.Single(hsm.Module.Keys.GetInfo(alice.Caller, key).Value.SharedWith))
        );
        Assert.Equal("alice", hsm.Module.Keys.GetInfo(admin.Caller, key).Value.Owner);
        Assert.Equal(Refusals.NotLoggedIn, hsm.Module.Keys.GetInfo(hsm.Nobody().Caller, key).Cause);

        Assert.Equal(Refusals.UserOwnsKeys, (await hsm.Module.Users.DeleteAsync(admin.Caller, "alice", Role.CryptoUser, TestHsm.Cancel)).Cause);
        Assert.Equal(Outcome.Ok, await hsm.Module.Users.DeleteAsync(admin.Caller, "bob", Role.CryptoUser, TestHsm.Cancel));
        Assert.Equal(Outcome.Ok, await hsm.Module.Users.CreateAsync(admin.Caller, "bob", Role.CryptoUser, TestHsm.Bytes(TestHsm.UserPassword), TestHsm.Cancel));
        Assert.Empty(hsm.Find(await hsm.UserAsync("bob")));
        Assert.Empty(hsm.Module.Keys.GetInfo((await hsm.UserAsync("alice")).Caller, key).Value.SharedWith);

        async Task<Cause?> ShareAsync(string name) => (await hsm.Module.Keys.ShareAsync(alice.Caller, key, name, TestHsm.Cancel)).Cause;
    }

    [Fact]
    public async Task New_key_is_shared_when_it_is_created_or_not_created_at_all()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice", "bob");
        (TestInstance alice, TestInstance bob) = (await hsm.UserAsync("alice"), await hsm.UserAsync("bob"));
        Assert.Equal(Refusals.ShareUserUnknown, (await GenerateAsync(new(["bob", "nobody"]), token: true)).Cause);
        Assert.Equal(Refusals.SessionKeyNotShared, (await GenerateAsync(new(["bob"]), token: false)).Cause);
        Assert.Empty(hsm.Find(alice));
        ObjectHandle key = (await GenerateAsync(new(["Bob", "bob"]), token: true)).Value;
        Assert.Equal([key], hsm.Find(bob));
        KeyPairHandles pair = (
            await hsm.Module.Keys.GeneratePairAsync(
                alice.Caller,
                alice.ReadWrite,
                alice.NextCreation(),
                TestCalls.EcKeyPairGen,
                [AttributeType.EcParams.Is(Templates.P256), AttributeType.Token.Is(true)],
                [AttributeType.Sign.Is(true), AttributeType.Token.Is(true)],
                TestHsm.Cancel,
                new(["bob"])
            )
        ).Value;
        Assert.True(hsm.Sign(bob, pair.Private, Data).IsOk);
        Assert.Empty(hsm.Module.Keys.GetInfo(alice.Caller, pair.Public).Value.SharedWith);

        ValueTask<Outcome<ObjectHandle>> GenerateAsync(KeyTerms terms, bool token) =>
            hsm.Module.Keys.GenerateAsync(
                alice.Caller,
                alice.ReadWrite,
                alice.NextCreation(),
                TestCalls.AesKeyGen,
                Templates.Aes(AttributeType.Token.Is(token)),
                TestHsm.Cancel,
                terms
            );
    }

    [Fact]
    public void Record_of_the_first_format_is_a_key_without_approvals()
    {
        var writer = new CborWriter(CborConformanceMode.Canonical);
        writer.WriteStartArray(12);
        writer.WriteInt32(1);
        writer.WriteUInt64((ulong)ObjectClass.SecretKey);
        writer.WriteUInt64((ulong)KeyType.Aes);
        writer.WriteUInt32((uint)ObjectFlags.Token);
        writer.WriteUInt64(3);
        writer.WriteStartArray(1);
        writer.WriteUInt64(4);
        writer.WriteEndArray();
        writer.WriteByteString(new byte[32]);
        writer.WriteUInt64(7);
        writer.WriteInt32(0);
        writer.WriteInt64(1000);
        writer.WriteByteString(AttributeBlob.Read([]).Bytes.Span);
        writer.WriteNull();
        writer.WriteEndArray();
        HsmObject old = ObjectRecord.Read("objects/0000000000000009", writer.Encode());
        Assert.Equal((new UserId(3), new UserId(4), 0, 0), (old.Owner, Assert.Single(old.SharedWith), old.ManageQuorum, old.UseQuorum));
        HsmObject again = ObjectRecord.Read("objects/0000000000000009", ObjectRecord.Write(old with { ManageQuorum = 2, UseQuorum = 3 }));
        Assert.Equal((2, 3, old.Creation), (again.ManageQuorum, again.UseQuorum, again.Creation));
        byte[] unknown = ObjectRecord.Write(old);
        unknown[1] = 3;
        Assert.Throws<FormatException>(() => ObjectRecord.Read("objects/0000000000000009", unknown));
    }
}
