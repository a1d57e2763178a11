using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Tests.Cluster;
using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Tests.Authorization;

/// <summary>
/// Maps use, role, ownership and key attribute to the expected result. Written by hand from PKCS#11 3.2 (section 4) and the AWS CloudHSM
/// user guide (roles, shared keys), not from the code's own tables.
/// </summary>
public sealed class UseTableTests
{
    private const Rv Ok = Rv.Ok;
    private const Rv In = Rv.UserNotLoggedIn;
    private const Rv May = Rv.KeyFunctionNotPermitted;
    private const Rv Key = Rv.KeyHandleInvalid;
    private const Rv WKey = Rv.WrappingKeyHandleInvalid;
    private const Rv UKey = Rv.UnwrappingKeyHandleInvalid;

    private static readonly string[] Callers = ["nobody", "unactivated", "admin", "appliance", "owner", "shared", "other"];

    private static readonly (ObjectClass Class, Use Use, ObjectFlags Flag, Rv[] Expected)[] Table =
    [
        //                                                                            nobody unact. admin appl. owner shared other
        (ObjectClass.SecretKey, Use.Encrypt, ObjectFlags.Encrypt, [In, In, In, In, Ok, Ok, Key]),
        (ObjectClass.SecretKey, Use.Decrypt, ObjectFlags.Decrypt, [In, In, In, In, Ok, Ok, Key]),
        (ObjectClass.SecretKey, Use.Sign, ObjectFlags.Sign, [In, In, In, In, Ok, Ok, Key]),
        (ObjectClass.SecretKey, Use.Verify, ObjectFlags.Verify, [In, In, In, In, Ok, Ok, Key]),
        (ObjectClass.SecretKey, Use.Wrap, ObjectFlags.Wrap, [In, In, In, In, Ok, Ok, WKey]),
        (ObjectClass.SecretKey, Use.Unwrap, ObjectFlags.Unwrap, [In, In, In, In, Ok, Ok, UKey]),
        (ObjectClass.SecretKey, Use.Derive, ObjectFlags.Derive, [In, In, In, In, Ok, May, Key]),
        (ObjectClass.PrivateKey, Use.Decrypt, ObjectFlags.Decrypt, [In, In, In, In, Ok, Ok, Key]),
        (ObjectClass.PrivateKey, Use.Sign, ObjectFlags.Sign, [In, In, In, In, Ok, Ok, Key]),
        (ObjectClass.PrivateKey, Use.SignRecover, ObjectFlags.SignRecover, [In, In, In, In, Ok, Ok, Key]),
        (ObjectClass.PrivateKey, Use.Unwrap, ObjectFlags.Unwrap, [In, In, In, In, Ok, Ok, UKey]),
        (ObjectClass.PrivateKey, Use.Derive, ObjectFlags.Derive, [In, In, In, In, Ok, May, Key]),
        (ObjectClass.PublicKey, Use.Encrypt, ObjectFlags.Encrypt, [In, In, In, In, Ok, Ok, Ok]),
        (ObjectClass.PublicKey, Use.Verify, ObjectFlags.Verify, [In, In, In, In, Ok, Ok, Ok]),
        (ObjectClass.PublicKey, Use.VerifyRecover, ObjectFlags.VerifyRecover, [In, In, In, In, Ok, Ok, Ok]),
        (ObjectClass.PublicKey, Use.Wrap, ObjectFlags.Wrap, [In, In, In, In, Ok, Ok, Ok]),
        (ObjectClass.PublicKey, Use.Encapsulate, ObjectFlags.Encapsulate, [In, In, In, In, Ok, Ok, Ok]),
        (ObjectClass.PrivateKey, Use.Decapsulate, ObjectFlags.Decapsulate, [In, In, In, In, Ok, Ok, Key]),
        // A public key with a flag that its class does not have, such as CKA_DECRYPT: only its owner may use it for that.
        (ObjectClass.PublicKey, Use.Decrypt, ObjectFlags.Decrypt, [In, In, In, In, Ok, May, May]),
        (ObjectClass.PublicKey, Use.Sign, ObjectFlags.Sign, [In, In, In, In, Ok, May, May]),
        (ObjectClass.PublicKey, Use.Unwrap, ObjectFlags.Unwrap, [In, In, In, In, Ok, May, May]),
        (ObjectClass.PublicKey, Use.Derive, ObjectFlags.Derive, [In, In, In, In, Ok, May, May]),
        (ObjectClass.PublicKey, Use.SignRecover, ObjectFlags.SignRecover, [In, In, In, In, Ok, May, May]),
        (ObjectClass.PublicKey, Use.Decapsulate, ObjectFlags.Decapsulate, [In, In, In, In, Ok, May, May]),
    ];

    [Fact]
    public void Each_use_by_each_caller_matches_the_table()
    {
        using var world = new PolicyWorld();
        foreach ((ObjectClass objectClass, Use use, ObjectFlags flag, Rv[] expected) in Table)
        {
            foreach (ObjectFlags privacy in (ObjectFlags[])[ObjectFlags.Private, ObjectFlags.None])
            {
                HsmObject key = world.AddKey(objectClass, flag | privacy);
                Rv[] actual = [.. Callers.Select(caller => Try(world, key, use, caller))];
                Assert.True(
                    expected.SequenceEqual(actual),
                    $"{objectClass}, {use}, {privacy}: expected {string.Join(' ', expected)}, was {string.Join(' ', actual)}"
                );
            }
        }
    }

    [Fact]
    public void Each_use_needs_its_own_attribute()
    {
        using var world = new PolicyWorld();
        foreach ((ObjectClass objectClass, Use use, ObjectFlags flag, _) in Table)
        {
            HsmObject key = world.AddKey(objectClass, (ObjectFlags)uint.MaxValue & ~flag & ~ObjectFlags.AlwaysAuthenticate);
            Assert.Equal(May, Try(world, key, use, "owner"));
        }
    }

    [Fact]
    public void Wrapping_key_cannot_derive_by_encrypting_chosen_data()
    {
        using var world = new PolicyWorld();
        Rv refused = Refusals.WrappingKeyEncryptsNoData.Rv;
        (ObjectFlags Flags, ulong Mechanism, Rv Expected)[] table =
        [
            (ObjectFlags.None, Ckm.AesEcbEncryptData, Ok),
            (ObjectFlags.Wrap, Ckm.AesEcbEncryptData, refused),
            (ObjectFlags.Unwrap, Ckm.AesEcbEncryptData, refused),
            (ObjectFlags.Wrap | ObjectFlags.Unwrap, Ckm.HkdfDerive, Ok),
        ];
        foreach ((ObjectFlags flags, ulong mechanism, Rv expected) in table)
        {
            HsmObject key = world.AddKey(ObjectClass.SecretKey, flags | ObjectFlags.Derive);
            Assert.Equal(expected, Release(world.Ring.Use(key.Handle, Use.Derive, world["owner"], mechanism)));
        }
    }

    [Theory]
    [InlineData("owner", false, true)]
    [InlineData("owner", true, false)]
    [InlineData("other", false, false)]
    public void Key_counts_as_used_only_when_an_operation_starts(string caller, bool judgeOnly, bool isUsed)
    {
        using var world = new PolicyWorld();
        HsmObject key = world.AddKey(ObjectClass.SecretKey, ObjectFlags.Sign);
        _ = Release(world.Ring.Use(key.Handle, Use.Sign, world[caller], 1, judgeOnly));
        Assert.Equal(isUsed, world.Ring.TimeSinceLastUse(key) is not null);
    }

    [Fact]
    public void Every_use_needs_the_approvals_for_use_and_those_that_can_copy_a_key_also_those_for_management()
    {
        using var world = new PolicyWorld();
        foreach ((ObjectClass objectClass, Use use, ObjectFlags flag, _) in Table.Append((ObjectClass.SecretKey, Use.Digest, ObjectFlags.Extractable, [])))
        {
            HsmObject key = world.AddKey(objectClass, flag);
            bool isManagement = use is Use.Wrap or Use.Unwrap or Use.Digest;
            world.Put(key with { ManageQuorum = 2 });
            Assert.Equal(isManagement ? Rv.FunctionRejected : Ok, TryAny(use));
            world.Put(key with { UseQuorum = 2 });
            Assert.Equal(Rv.FunctionRejected, TryAny(use));

            Rv TryAny(Use use) => Release(world.Ring.Use(key.Handle, use, world["owner"], use == Use.Digest ? null : 1));
        }
    }

    // HKDF's steps: 1 extracts, 2 expands, 3 does both.
    [Theory]
    [InlineData(Ckm.HkdfDerive, 1, true)]
    [InlineData(Ckm.HkdfData, 1, true)]
    [InlineData(Ckm.HkdfDerive, 2, false)]
    [InlineData(Ckm.HkdfDerive, 3, false)]
    [InlineData(Ckm.Sp800_108CounterKdf, 1, false)]
    public void Derivation_needs_the_approvals_for_management_only_when_its_result_can_replace_the_key(ulong mechanism, ulong steps, bool isRefused)
    {
        using var world = new PolicyWorld();
        HsmObject key = world.Put(world.AddKey(ObjectClass.SecretKey, ObjectFlags.Derive) with { ManageQuorum = 2 });
        Rv result = Release(world.Ring.UseWith(key.Handle, Use.Derive, world["owner"], new MechanismCall(mechanism, Bits: steps)));
        Assert.Equal(isRefused ? Rv.FunctionRejected : Ok, result);
    }

    [Fact]
    public void Active_operation_continues_only_while_the_caller_may_use_the_key()
    {
        using var world = new PolicyWorld();
        HsmObject key = world.AddKey(ObjectClass.SecretKey, ObjectFlags.Unwrap);
        using HeldKey held = world.Ring.Hold(key.Handle, world["owner"]);
        Assert.Equal([UKey, UKey, UKey, UKey, Ok, Ok, UKey], Callers.Select(GoOn));
        world.Put(key with { SharedWith = [] });
        Assert.Equal([UKey, UKey, UKey, UKey, Ok, UKey, UKey], Callers.Select(GoOn));
        world.Put(key with { Flags = ObjectFlags.None });
        Assert.Equal(May, GoOn("owner"));
        Assert.Equal(Refusals.UseUnknown, world.Ring.CheckStillUsable(held, Use.None, world["owner"], 1).Cause);

        Rv GoOn(string caller) => world.Ring.CheckStillUsable(held, Use.Unwrap, world[caller], 1).Rv;
    }

    [Fact]
    public void Active_operation_finishes_after_its_key_is_destroyed_unless_it_was_unshared()
    {
        using var world = new PolicyWorld();
        HsmObject shared = world.AddKey(ObjectClass.SecretKey, ObjectFlags.Unwrap),
            withdrawn = world.AddKey(ObjectClass.SecretKey, ObjectFlags.Unwrap);
        using HeldKey heldShared = world.Ring.Hold(shared.Handle, world["owner"]),
            heldWithdrawn = world.Ring.Hold(withdrawn.Handle, world["owner"]);
        world.Put(withdrawn with { SharedWith = [] });
        world.Destroy(shared);
        world.Destroy(withdrawn);
        Assert.Equal([UKey, UKey, UKey, UKey, Ok, Ok, UKey], Callers.Select(caller => GoOn(heldShared, caller)));
        Assert.Equal([UKey, UKey, UKey, UKey, Ok, UKey, UKey], Callers.Select(caller => GoOn(heldWithdrawn, caller)));

        // No new use of the destroyed key can begin, and the HSM forgets the key once no operation holds it.
        Assert.Equal(UKey, Release(world.Ring.Use(shared.Handle, Use.Unwrap, world["owner"], 1)));
        heldShared.Dispose();
        using HeldKey late = world.Ring.Hold(shared.Handle, world["owner"]);
        Assert.Equal(UKey, GoOn(late, "owner"));

        Rv GoOn(HeldKey key, string caller) => world.Ring.CheckStillUsable(key, Use.Unwrap, world[caller], 1).Rv;
    }

    [Fact]
    public void Table_contains_every_use_except_digesting()
    {
        Assert.Equal(Enum.GetValues<Use>().Except([Use.None, Use.Digest]), Table.Select(row => row.Use).Distinct().Order());
        using var world = new PolicyWorld();
        Assert.Equal(Rv.ArgumentsBad, Try(world, world.AddKey(ObjectClass.SecretKey, (ObjectFlags)uint.MaxValue), Use.None, "owner"));
    }

    [Fact]
    public void C_DigestKey_accepts_only_the_owners_extractable_secret_keys()
    {
        using var world = new PolicyWorld();
        HsmObject key = world.AddKey(ObjectClass.SecretKey, ObjectFlags.Extractable);
        Assert.Equal([In, In, In, In, Ok, May, Key], Callers.Select(caller => Digest(key, caller)));
        Assert.Equal(May, Digest(world.AddKey(ObjectClass.SecretKey, (ObjectFlags)uint.MaxValue & ~ObjectFlags.Extractable), "owner"));
        Assert.Equal(Rv.KeyIndigestible, Digest(world.AddKey(ObjectClass.PrivateKey, ObjectFlags.Extractable), "owner"));

        Rv Digest(HsmObject item, string caller) => Release(world.Ring.Use(item.Handle, Use.Digest, world[caller], null));
    }

    [Fact]
    public void Handles_of_certificates_and_unknown_objects_are_refused_as_keys()
    {
        using var world = new PolicyWorld();
        HsmObject certificate = world.AddCertificate((ObjectFlags)uint.MaxValue);
        Assert.Equal(Rv.KeyHandleInvalid, Try(world, certificate, Use.Sign, "owner"));
        Assert.Equal(Refusals.NotAKey, world.Ring.Use(certificate.Handle, Use.Sign, world["owner"], 1).Cause);
        Assert.Equal(Refusals.KeyUnknown, world.Ring.Use(new ObjectHandle(999), Use.Sign, world["owner"], 1).Cause);
        Assert.Equal(Refusals.KeyUnknown, world.Ring.Use(ObjectHandle.ForSession(1), Use.Sign, world["owner"], 1).Cause);
    }

    [Fact]
    public void Only_allowed_mechanisms_can_be_used()
    {
        using var world = new PolicyWorld();
        byte[] list = [.. BitConverter.GetBytes(0x1044UL), .. BitConverter.GetBytes(0x1041UL)];
        HsmObject some = world.AddKey(ObjectClass.PrivateKey, ObjectFlags.Sign, AttributeType.AllowedMechanisms.Is(list));
        HsmObject unrestricted = world.AddKey(ObjectClass.PrivateKey, ObjectFlags.Sign, AttributeType.AllowedMechanisms.Is(Templates.Empty));
        Assert.Equal(
            [Ok, Ok, Rv.MechanismInvalid],
            ((ulong[])[0x1041, 0x1044, 0x1045]).Select(mechanism => Release(world.Ring.Use(some.Handle, Use.Sign, world["owner"], mechanism)))
        );

        // A key without allowed mechanisms also shows an empty list, and programs copy such values into the templates of new keys.
        Assert.Equal(Ok, Release(world.Ring.Use(unrestricted.Handle, Use.Sign, world["owner"], 0x1041)));
    }

    [Fact]
    public void Key_that_always_authenticates_needs_a_context_specific_login_for_each_use()
    {
        using var world = new PolicyWorld();
        HsmObject key = world.AddKey(ObjectClass.PrivateKey, ObjectFlags.Sign | ObjectFlags.AlwaysAuthenticate);
        Assert.Equal(Refusals.NeedsContextLogin, world.Ring.Use(key.Handle, Use.Sign, world["owner"], 1).Cause);
        Assert.Equal(Ok, Release(world.Ring.Use(key.Handle, Use.Sign, world["owner"], 1, judgeOnly: true)));
        world["owner"].GrantContextLogin(ofAnyKind: true);
        Assert.Equal(Ok, Try(world, key, Use.Sign, "owner"));
        Assert.Equal(Refusals.NeedsContextLogin, world.Ring.Use(key.Handle, Use.Sign, world["owner"], 1).Cause);
    }

    [Fact]
    public void Key_that_is_destroyed_while_it_is_opened_is_closed()
    {
        using var world = new PolicyWorld();
        for (int round = 0; round < 4000; round++)
        {
            HsmObject key = world.AddKey(ObjectClass.SecretKey, ObjectFlags.Sign);
            Parallel.Invoke(() => Try(world, key, Use.Sign, "owner"), () => world.Destroy(key));
            Assert.Equal(0, world.LiveKeys);
        }
    }

    private static Rv Try(PolicyWorld world, HsmObject key, Use use, string caller) => Release(world.Ring.Use(key.Handle, use, world[caller], 0x1));

    private static Rv Release(Outcome<KeyLease> lease)
    {
        if (lease.IsOk)
        {
            lease.Value.Dispose();
        }

        return lease.Rv;
    }
}
