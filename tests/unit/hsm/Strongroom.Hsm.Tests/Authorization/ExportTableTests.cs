using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.KmsState;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Tests.Cluster;

namespace Strongroom.Hsm.Tests.Authorization;

/// <summary>The callers that may export, read, change, copy, destroy or trust each object. Written by hand.</summary>
public sealed class ExportTableTests
{
    private static readonly string[] Callers = ["nobody", "unactivated", "admin", "appliance", "owner", "shared", "other"];

    [Fact]
    public void Only_the_owner_can_export_a_key_and_only_as_its_attributes_allow()
    {
        using var world = new PolicyWorld();
        HsmObject plain = world.AddKey(ObjectClass.SecretKey, ObjectFlags.Wrap);
        HsmObject trusted = world.AddKey(ObjectClass.SecretKey, ObjectFlags.Wrap | ObjectFlags.Trusted);
        HsmObject free = world.AddKey(ObjectClass.SecretKey, ObjectFlags.Extractable | ObjectFlags.Sensitive);
        HsmObject fixedKey = world.AddKey(ObjectClass.SecretKey, (ObjectFlags)uint.MaxValue & ~ObjectFlags.Extractable);
        HsmObject careful = world.AddKey(ObjectClass.PrivateKey, ObjectFlags.Extractable | ObjectFlags.WrapWithTrusted);

        Assert.Equal(
            [Refusals.NotLoggedIn, Refusals.RoleMayNot, Refusals.RoleMayNot, Refusals.RoleMayNot, null, Refusals.OwnerOnlyUse, Refusals.KeyUnknown],
            Callers.Select(caller => Export(free, plain, caller))
        );
        Assert.Equal(Refusals.Unextractable, Export(fixedKey, trusted, "owner"));
        Assert.Equal(Refusals.WrapsUnderTrustedOnly, Export(careful, plain, "owner"));
        Assert.Null(Export(careful, trusted, "owner"));
        Assert.Equal(Refusals.PublicNotWrapped, Export(world.AddKey(ObjectClass.PublicKey, (ObjectFlags)uint.MaxValue), trusted, "owner"));
        Assert.Equal(Refusals.NotAKey, Export(world.AddCertificate((ObjectFlags)uint.MaxValue), trusted, "owner"));

        Cause? Export(HsmObject key, HsmObject under, string caller) => Release(world.Ring.LeaseForExport(key.Handle, under, world[caller]));
    }

    [Fact]
    public void Wrap_template_allows_only_matching_keys()
    {
        using var world = new PolicyWorld();
        byte[] wanted = Template
            .Decode([AttributeType.WrapTemplate.Is(AttributeType.Label.Is("out"), AttributeType.Sign.Is(true))])
            .Value.Values[AttributeType.WrapTemplate]
            .ToArray();
        HsmObject wrapping = world.AddKey(ObjectClass.SecretKey, ObjectFlags.Wrap, AttributeType.WrapTemplate.Is(wanted));
        HsmObject fits = world.AddKey(ObjectClass.SecretKey, ObjectFlags.Extractable | ObjectFlags.Sign, AttributeType.Label.Is("out"));
        HsmObject otherLabel = world.AddKey(ObjectClass.SecretKey, ObjectFlags.Extractable | ObjectFlags.Sign, AttributeType.Label.Is("in"));
        HsmObject otherFlag = world.AddKey(ObjectClass.SecretKey, ObjectFlags.Extractable, AttributeType.Label.Is("out"));
        Assert.Null(Release(world.Ring.LeaseForExport(fits.Handle, wrapping, world["owner"])));
        Assert.Equal(Refusals.WrapTemplateRefuses, Release(world.Ring.LeaseForExport(otherLabel.Handle, wrapping, world["owner"])));
        Assert.Equal(Refusals.WrapTemplateRefuses, Release(world.Ring.LeaseForExport(otherFlag.Handle, wrapping, world["owner"])));
    }

    [Fact]
    public void Secret_components_can_be_read_only_by_the_owner_of_an_extractable_key_that_is_not_sensitive()
    {
        using var world = new PolicyWorld();
        HsmObject open = world.AddKey(ObjectClass.SecretKey, ObjectFlags.Extractable);
        Assert.Equal(["owner"], Callers.Where(caller => Release(world.Ring.LeaseForReading(open, world[caller])) is null));
        Assert.Equal(
            Refusals.Secret,
            Release(world.Ring.LeaseForReading(world.AddKey(ObjectClass.SecretKey, ObjectFlags.Extractable | ObjectFlags.Sensitive), world["owner"]))
        );
        Assert.Equal(Refusals.Secret, Release(world.Ring.LeaseForReading(world.AddKey(ObjectClass.SecretKey, ObjectFlags.None), world["owner"])));
    }

    [Fact]
    public void Objects_are_visible_to_the_callers_in_the_table()
    {
        using var world = new PolicyWorld();

        // Whatever CKA_PRIVATE says, only the owner, the users it is shared with and admins see a secret or private key.
        foreach (ObjectFlags privacy in (ObjectFlags[])[ObjectFlags.Private, ObjectFlags.None])
        {
            Assert.Equal(["admin", "owner", "shared"], Seers(world.AddKey(ObjectClass.SecretKey, privacy)));
            Assert.Equal(["admin", "owner", "shared"], Seers(world.AddKey(ObjectClass.PrivateKey, privacy)));
        }

        Assert.Equal(["admin", "owner", "shared", "other"], Seers(world.AddKey(ObjectClass.PublicKey, ObjectFlags.Private)));
        Assert.Equal(Callers.Except(["unactivated"]), Seers(world.AddKey(ObjectClass.PublicKey, ObjectFlags.None)));
        Assert.Equal(Callers.Except(["unactivated"]), Seers(world.AddCertificate(ObjectFlags.None)));
        Assert.Equal(["admin", "owner"], Seers(world.AddCertificate(ObjectFlags.Private)));

        IEnumerable<string> Seers(HsmObject item) => Callers.Where(caller => world.Ring.FindVisible(item.Handle, world[caller]).IsOk);
    }

    [Fact]
    public void Relation_of_each_caller_to_an_object_matches_the_table()
    {
        using var world = new PolicyWorld();
        const Standing None = Standing.None,
            Admin = Standing.Admin,
            Public = Standing.Public,
            Shared = Standing.Shared,
            Owner = Standing.Owner;

        //             nobody  unact.  admin   appl.   owner  shared  other
        Assert.Equal([None, None, Admin, None, Owner, Shared, None], Of(world.AddKey(ObjectClass.SecretKey, ObjectFlags.None)));
        Assert.Equal([None, None, Admin, None, Owner, Shared, None], Of(world.AddKey(ObjectClass.PrivateKey, ObjectFlags.Private)));
        Assert.Equal([None, None, Admin, None, Owner, Public, Public], Of(world.AddKey(ObjectClass.PublicKey, ObjectFlags.Private)));
        Assert.Equal([Public, Public, Public, Public, Owner, Public, Public], Of(world.AddKey(ObjectClass.PublicKey, ObjectFlags.None)));
        Assert.Equal([Public, Public, Public, Public, Owner, Public, Public], Of(world.AddCertificate(ObjectFlags.None)));
        Assert.Equal([None, None, Admin, None, Owner, None, None], Of(world.AddCertificate(ObjectFlags.Private)));

        IEnumerable<Standing> Of(HsmObject item) => Callers.Select(caller => Standings.Of(world.Logins.Current(world[caller]), item));
    }

    [Fact]
    public void Only_the_owner_can_change_copy_or_destroy_and_only_an_admin_can_trust()
    {
        using var world = new PolicyWorld();
        HsmObject key = world.AddKey(ObjectClass.SecretKey, ObjectFlags.Copyable);
        Cause?[] expected =
        [
            Refusals.NotLoggedIn,
            Refusals.RoleMayNot,
            Refusals.RoleMayNot,
            Refusals.RoleMayNot,
            null,
            Refusals.NotOwner,
            Refusals.ObjectUnknown,
        ];
        foreach (Permission permission in (Permission[])[Permission.SetAttributes, Permission.DestroyObjects])
        {
            Assert.Equal(expected, Callers.Select(caller => world.Ring.FindOwned(key.Handle, world[caller], permission).Cause));
        }

        Assert.Equal(expected, Callers.Select(caller => Release(world.Ring.LeaseForCopy(key.Handle, world[caller]))));
        Assert.Equal(Refusals.NotCopyable, Release(world.Ring.LeaseForCopy(world.AddKey(ObjectClass.SecretKey, ObjectFlags.None).Handle, world["owner"])));
        Assert.Equal(["admin"], Callers.Where(caller => world.Ring.FindForTrusting(key.Handle, world[caller]).IsOk));
        HsmObject open = world.AddKey(ObjectClass.PublicKey, ObjectFlags.None);
        Assert.Equal(Refusals.NotOwner, world.Ring.FindOwned(open.Handle, world["other"], Permission.DestroyObjects).Cause);
    }

    [Fact]
    public void Sharing_approvals_and_key_info_match_the_table()
    {
        using var world = new PolicyWorld();
        ObjectHandle key = world.AddKey(ObjectClass.SecretKey, ObjectFlags.Private).Handle;
        ObjectHandle open = world.AddKey(ObjectClass.PublicKey, ObjectFlags.None).Handle;
        ObjectHandle certificate = world.AddCertificate(ObjectFlags.None).Handle;
        Assert.Equal(
            [Refusals.NotLoggedIn, Refusals.RoleMayNot, Refusals.RoleMayNot, Refusals.RoleMayNot, null, Refusals.NotOwner, Refusals.ObjectUnknown],
            Callers.Select(caller => world.Ring.FindForSharing(key, world[caller]).Cause)
        );
        Assert.Equal(
            [Refusals.NotLoggedIn, Refusals.RoleMayNot, Refusals.RoleMayNot, Refusals.RoleMayNot, null, null, Refusals.ObjectUnknown],
            Callers.Select(caller => world.Ring.FindForApproval(key, world[caller]).Cause)
        );
        Assert.Equal(
            [Refusals.NotLoggedIn, Refusals.RoleMayNot, null, Refusals.RoleMayNot, null, null, Refusals.ObjectUnknown],
            Callers.Select(caller => world.Ring.FindForKeyInfo(key, world[caller]).Cause)
        );
        Assert.Equal(Refusals.NotAKey, world.Ring.FindForSharing(certificate, world["owner"]).Cause);
        Assert.Equal(Refusals.NotAKey, world.Ring.FindForKeyInfo(certificate, world["owner"]).Cause);
        Assert.Equal(Refusals.KeyUnknown, world.Ring.FindForApproval(open, world["other"]).Cause);
    }

    [Fact]
    public void Roles_have_exactly_the_permissions_of_the_reference()
    {
        using var world = new PolicyWorld();
        string[] all = Callers;
        string[] admin = ["admin"];
        string[] users = ["owner", "shared", "other"];
        var expected = new Dictionary<Permission, string[]>
        {
            [Permission.ReadClusterInfo] = [.. all.Except(["unactivated"])],
            [Permission.ReadSettings] = [.. all.Except(["nobody", "unactivated"])],
            [Permission.ChangeSettings] = ["admin"],
            [Permission.ListUsers] = [.. all.Except(["unactivated"])],
            [Permission.Digest] = [.. all.Except(["unactivated"])],
            [Permission.DrawRandom] = [.. all.Except(["unactivated"])],
            [Permission.UseLocalSocket] = [.. all.Except(["unactivated", "nobody"])],
            [Permission.SeedRandom] = [.. all.Except(["unactivated"])],
            [Permission.SeeObjects] = [.. all.Except(["unactivated"])],
            [Permission.UseKeys] = users,
            [Permission.MakeObjects] = users,
            [Permission.DestroyObjects] = users,
            [Permission.SetAttributes] = users,
            [Permission.ShareKeys] = users,
            [Permission.SeeKeyInfo] = ["admin", .. users],
            [Permission.SetTrusted] = admin,
            [Permission.ListAllObjects] = admin,
            [Permission.ChangeOwnPassword] = ["appliance", .. users],
            [Permission.ChangePasswords] = admin,
            [Permission.CreateUsers] = admin,
            [Permission.DeleteUsers] = admin,
            [Permission.RegisterQuorumKey] = ["admin", .. users],
            [Permission.ChangeOwnMfa] = users,
            [Permission.ChangeMfa] = admin,
            [Permission.ReadTrustAnchors] = [.. all.Except(["unactivated"])],
            [Permission.ChangeTrustAnchors] = admin,
            [Permission.ReadMtlsEnforcement] = ["admin", .. users],
            [Permission.SetMtlsEnforcement] = admin,
            [Permission.GenerateAdminTokens] = admin,
            [Permission.GenerateKeyTokens] = users,
            [Permission.ListTokens] = ["admin", "appliance", .. users],
            [Permission.DeleteTokens] = admin,
            [Permission.ReadQuorumSettings] = [.. all.Except(["unactivated"])],
            [Permission.SetQuorumValues] = admin,
            [Permission.SetQuorumTimeouts] = admin,
            [Permission.ReadAudit] = admin,
            [Permission.RequestCertificate] = admin,
            [Permission.RenewCertificate] = admin,
            [Permission.CheckTpm] = admin,
            [Permission.ZeroizeHsm] = admin,
            [Permission.RotateClusterKey] = admin,
            [Permission.ManageKmsServers] = admin,
            [Permission.Replicate] = admin,
            [Permission.ListKmsServers] = admin,
            [Permission.UseKeyTokens] = [],
        };
        Assert.Equal(Enum.GetValues<Permission>(), expected.Keys.Order());
        foreach ((Permission permission, string[] callers) in expected)
        {
            Assert.Equal(callers, all.Where(caller => Permissions.CheckRole(world.Logins.Current(world[caller]), permission).IsOk));

            // A KMS server is not a user, and has only one permission.
            Assert.Equal(permission == Permission.UseKeyTokens, Permissions.Check(new EnrolledKmsServer("kms", default), permission).IsOk);
            Assert.Equal(callers.Contains("nobody"), Permissions.Check((EnrolledKmsServer?)null, permission).IsOk);
        }
    }

    private static Cause? Release(Outcome<KeyLease> lease)
    {
        if (lease.IsOk)
        {
            lease.Value.Dispose();
        }

        return lease.Cause;
    }
}
