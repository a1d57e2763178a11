using System.Security.Cryptography;
using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Settings;
using Strongroom.Hsm.Tests.Cluster;

namespace Strongroom.Hsm.Tests.Authorization;

/// <summary>
/// C_Decrypt with PKCS#1 v1.5: every failure gets the same answer, each user may have only a few failures, and an admin can forbid the
/// mechanism.
/// </summary>
public sealed class OracleGuardTests
{
    private static readonly MechanismCall Pkcs1 = new(0x1);
    private static readonly MechanismCall Raw = new(0x3);
    private static readonly MechanismCall ImplicitRejection = new(0xD3520001);

    [Fact]
    public async Task All_failures_have_the_same_code_and_message_unless_the_length_is_wrong()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        TestInstance alice = await hsm.UserAsync("alice");
        KeyPairHandles pair = await RsaPairAsync(hsm, alice);
        byte[] good = hsm.Perform(alice, Use.Encrypt, Pkcs1, pair.Public, [1, 2, 3]).Value;
        Assert.Equal([1, 2, 3], hsm.Perform(alice, Use.Decrypt, Pkcs1, pair.Private, good).Value);
        byte[][] bad =
        [
            Padded(hsm, alice, pair, 1, 2),
            Padded(hsm, alice, pair, 0, 1),
            Padded(hsm, alice, pair, 0, 2),
            [.. Enumerable.Repeat((byte)0xFF, 256)],
        ];
        Assert.All(bad, wrong => Assert.Equal(MechanismRefusals.DecryptionFailed, hsm.Perform(alice, Use.Decrypt, Pkcs1, pair.Private, wrong).Cause));
        byte[][] odd = [good[..^1], [.. good, 0], []];
        Assert.All(odd, wrong => Assert.Equal(MechanismRefusals.EncryptedDataLength, hsm.Perform(alice, Use.Decrypt, Pkcs1, pair.Private, wrong).Cause));
    }

    [Fact]
    public async Task Only_the_user_with_too_many_failures_has_to_wait()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice", "bob");
        TestInstance alice = await hsm.UserAsync("alice");
        TestInstance bob = await hsm.UserAsync("bob");
        KeyPairHandles pair = await RsaPairAsync(hsm, alice);
        KeyPairHandles others = await RsaPairAsync(hsm, bob);
        byte[] good = hsm.Perform(alice, Use.Encrypt, Pkcs1, pair.Public, [1]).Value;
        var bad = new byte[256];
        for (int failure = 0; failure < OracleGuard.Burst; failure++)
        {
            Assert.Equal(Rv.Ok, hsm.Perform(alice, Use.Decrypt, Pkcs1, pair.Private, good).Rv); // a success is not counted
            Assert.Equal(Rv.EncryptedDataInvalid, hsm.Perform(alice, Use.Decrypt, Pkcs1, pair.Private, bad).Rv);
        }

        Assert.Equal(Refusals.TooManyFailures, hsm.Perform(alice, Use.Decrypt, Pkcs1, pair.Private, bad).Cause);
        Assert.Equal(Refusals.TooManyFailures, hsm.Perform(alice, Use.Decrypt, Pkcs1, pair.Private, good).Cause);
        Assert.Equal(Refusals.TooManyFailures, hsm.Module.Crypto.Prepare(alice.Caller, alice.ReadWrite, Use.Decrypt, Pkcs1, pair.Private).Cause);

        // Another instance of the same user.
        Assert.Equal(Refusals.TooManyFailures, hsm.Perform(await hsm.UserAsync("alice"), Use.Decrypt, Pkcs1, pair.Private, good).Cause);
        Assert.Equal(Rv.EncryptedDataInvalid, hsm.Perform(bob, Use.Decrypt, Pkcs1, others.Private, bad).Rv);
        Assert.Equal(Rv.Ok, hsm.Perform(alice, Use.Decrypt, Raw, pair.Private, good).Rv);
        Assert.Equal(Rv.Ok, hsm.Perform(alice, Use.Decrypt, ImplicitRejection, pair.Private, bad).Rv);

        hsm.Clock.Jump(OracleGuard.Refill);
        Assert.Equal(Rv.EncryptedDataInvalid, hsm.Perform(alice, Use.Decrypt, Pkcs1, pair.Private, bad).Rv);
        Assert.Equal(Refusals.TooManyFailures, hsm.Perform(alice, Use.Decrypt, Pkcs1, pair.Private, good).Cause);
        hsm.Clock.Jump(OracleGuard.Burst * OracleGuard.Refill);
        Assert.Equal(Rv.Ok, hsm.Perform(alice, Use.Decrypt, Pkcs1, pair.Private, good).Rv);
    }

    [Fact]
    public void Harmless_failures_are_not_counted()
    {
        var guard = new OracleGuard(new TestClock(), () => ClusterSettings.Default);
        Mechanism pkcs1 = MechanismCatalog.Find(Pkcs1.Number, Use.Decrypt)!,
            cbcPad = MechanismCatalog.Find(TestCalls.AesCbcPad.Number, Use.Decrypt)!;
        for (int failure = 0; failure <= OracleGuard.Burst; failure++)
        {
            guard.CountIfFailed(cbcPad, Use.Decrypt, "alice", Rv.EncryptedDataInvalid);
            guard.CountIfFailed(pkcs1, Use.Encrypt, "alice", Rv.EncryptedDataInvalid);
            guard.CountIfFailed(pkcs1, Use.Decrypt, "alice", Rv.DataLenRange);
        }

        Assert.Equal(Outcome.Ok, guard.Admit(pkcs1, Use.Decrypt, "alice"));
        for (int failure = 0; failure < OracleGuard.Burst; failure++)
        {
            guard.CountIfFailed(pkcs1, Use.Decrypt, "alice", Rv.EncryptedDataInvalid);
        }

        Assert.Equal(Refusals.TooManyFailures, guard.Admit(pkcs1, Use.Decrypt, "alice").Cause);
        Assert.Equal(Outcome.Ok, guard.Admit(pkcs1, Use.Decrypt, "bob"));
        Assert.Equal(Outcome.Ok, guard.Admit(cbcPad, Use.Decrypt, "alice"));
    }

    [Fact]
    public async Task Admin_can_turn_it_off_and_on_permanently()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        TestInstance admin = await hsm.AdminAsync();
        TestInstance alice = await hsm.UserAsync("alice");
        KeyPairHandles pair = await RsaPairAsync(hsm, alice, token: true);
        byte[] good = hsm.Perform(alice, Use.Encrypt, Pkcs1, pair.Public, [1]).Value;
        const string Setting = "pkcs1-decryption";
        Assert.Equal(ClusterSettings.Default, hsm.Module.Cluster.GetSettings(alice.Caller).Value);
        Assert.Equal(Rv.UserNotLoggedIn, hsm.Module.Cluster.GetSettings(hsm.Nobody().Caller).Rv);
        Assert.Equal(Rv.UserNotLoggedIn, (await hsm.Module.Cluster.ChangeSettingsAsync(alice.Caller, [(Setting, "off")], TestHsm.Cancel)).Rv);
        Assert.Equal(Rv.Ok, hsm.Perform(alice, Use.Decrypt, Pkcs1, pair.Private, good).Rv);

        Assert.Equal(Outcome.Ok, await hsm.Module.Cluster.ChangeSettingsAsync(admin.Caller, [(Setting, "off")], TestHsm.Cancel));
        await hsm.RestartAsync();
        alice = await hsm.UserAsync("alice");
        Assert.Equal(new ClusterSettings(Pkcs1Decryption: false), hsm.Module.Cluster.GetSettings(alice.Caller).Value);
        Assert.Equal(Refusals.Pkcs1Off, hsm.Perform(alice, Use.Decrypt, Pkcs1, pair.Private, good).Cause);
        Assert.Equal(Refusals.Pkcs1Off, hsm.Perform(alice, Use.Decrypt, ImplicitRejection, pair.Private, good).Cause);
        Assert.Equal(Refusals.Pkcs1Off, hsm.Module.Crypto.Prepare(alice.Caller, alice.ReadWrite, Use.Decrypt, Pkcs1, pair.Private).Cause);
        Assert.Equal(Rv.Ok, hsm.Perform(alice, Use.Encrypt, Pkcs1, pair.Public, [1]).Rv);
        Assert.Equal(
            Refusals.Pkcs1Off,
            (await hsm.Module.Keys.UnwrapAsync(alice.Caller, alice.ReadWrite, alice.NextCreation(), Pkcs1, pair.Private, good, [], TestHsm.Cancel)).Cause
        );
        Assert.Equal(0UL, FlagsOf(hsm) & (ulong)(MechanismFlags.Decrypt | MechanismFlags.Unwrap));

        Assert.Equal(Outcome.Ok, await hsm.Module.Cluster.ChangeSettingsAsync((await hsm.AdminAsync()).Caller, [(Setting, "on")], TestHsm.Cancel));
        Assert.Equal(Rv.Ok, hsm.Perform(alice, Use.Decrypt, Pkcs1, pair.Private, good).Rv);
        Assert.Equal((ulong)MechanismFlags.Decrypt, FlagsOf(hsm) & (ulong)MechanismFlags.Decrypt);
    }

    private static ulong FlagsOf(TestHsm hsm) => hsm.Module.Crypto.GetMechanisms().Single(mechanism => mechanism.Number == Pkcs1.Number).Flags;

    private static async Task<KeyPairHandles> RsaPairAsync(TestHsm hsm, TestInstance who, bool token = false) =>
        (
            await hsm.Module.Keys.GeneratePairAsync(
                who.Caller,
                who.ReadWrite,
                who.NextCreation(),
                TestCalls.RsaKeyPairGen,
                [AttributeType.ModulusBits.Is(2048UL), AttributeType.Encrypt.Is(true), AttributeType.Token.Is(token)],
                [AttributeType.Decrypt.Is(true), AttributeType.Token.Is(token)],
                TestHsm.Cancel
            )
        ).Value;

    // Returns a ciphertext whose encoded message begins with these two bytes and has no zero after them.
    private static byte[] Padded(TestHsm hsm, TestInstance who, KeyPairHandles pair, byte first, byte second)
    {
        byte[] block = [.. RandomNumberGenerator.GetBytes(256).Select(octet => (byte)(octet | 1))];
        (block[0], block[1]) = (first, second);
        MechanismCall encrypt = Raw;
        return hsm.Perform(who, Use.Encrypt, encrypt, pair.Public, block).Value;
    }
}
