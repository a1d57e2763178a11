using System.Security.Cryptography;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Tests.Cluster;

namespace Strongroom.Hsm.Tests.Objects;

/// <summary>Attributes that PKCS#11 tells a token to check, to leave out or to protect.</summary>
public sealed class ProtectedAttributeTests
{
    [Fact]
    public async Task Owner_must_give_up_the_trust_to_change_a_certificate_or_the_templates_of_a_key()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        (TestInstance alice, TestInstance admin) = (await hsm.UserAsync("alice"), await hsm.AdminAsync());
        RawAttribute[] strict = [AttributeType.Sensitive.Is(true)],
            loose = [AttributeType.Sensitive.Is(false)];
        ObjectHandle key = await hsm.AesAsync(alice, AttributeType.Token.Is(true), AttributeType.UnwrapTemplate.Is(strict));
        ObjectHandle certificate = (
            await hsm.CreateAsync(
                alice,
                AttributeType.Class.Is(ObjectClass.Certificate),
                AttributeType.Token.Is(true),
                AttributeType.CertificateType.Is(0UL),
                AttributeType.Subject.Is([1]),
                AttributeType.Value.Is([2])
            )
        ).Value;
        Assert.Equal(Outcome.Ok, await hsm.SetAsync(admin, key, AttributeType.Trusted.Is(true)));
        Assert.Equal(Outcome.Ok, await hsm.SetAsync(admin, certificate, AttributeType.Trusted.Is(true)));

        // A first template only restricts the key.
        Assert.Equal(
            Outcome.Ok,
            await hsm.SetAsync(alice, key, AttributeType.Label.Is("new"), AttributeType.UnwrapTemplate.Is(strict), AttributeType.WrapTemplate.Is(strict))
        );
        (ObjectHandle Item, RawAttribute Change)[] changes =
        [
            (key, AttributeType.UnwrapTemplate.Is(loose)),
            (key, AttributeType.WrapTemplate.Is(loose)),
            (certificate, AttributeType.Id.Is([3])),
        ];
        foreach ((ObjectHandle item, RawAttribute change) in changes)
        {
            Assert.Equal(Refusals.AttributeReadOnly.On(change.Type), (await hsm.SetAsync(alice, item, change)).Cause);
            Assert.Equal(Rv.AttributeReadOnly, (await hsm.SetAsync(alice, item, change, AttributeType.Trusted.Is(true))).Rv);
        }

        foreach ((ObjectHandle item, RawAttribute change) in changes)
        {
            Assert.Equal(Outcome.Ok, await hsm.SetAsync(alice, item, change, AttributeType.Trusted.Is(false)));
            Assert.False(hsm.IsSet(alice, item, AttributeType.Trusted));
        }
    }

    [Fact]
    public async Task Imported_key_accepts_only_its_own_public_key_info()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        TestInstance alice = await hsm.UserAsync("alice");
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256),
            other = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        ECParameters numbers = key.ExportParameters(includePrivateParameters: true);
        RawAttribute[][] halves =
        [
            [AttributeType.Class.Is(ObjectClass.PrivateKey), AttributeType.Value.Is(numbers.D!)],
            [AttributeType.Class.Is(ObjectClass.PublicKey), AttributeType.EcPoint.Is((byte[])[4, .. numbers.Q.X!, .. numbers.Q.Y!])],
        ];
        foreach (RawAttribute[] half in halves)
        {
            Assert.Equal(key.ExportSubjectPublicKeyInfo(), hsm.Read(alice, (await CreateAsync(half, key)).Value, AttributeType.PublicKeyInfo).Value);
            Assert.Equal(Refusals.AttributeContradictsKey.On(AttributeType.PublicKeyInfo), (await CreateAsync(half, other)).Cause);
        }

        ValueTask<Outcome<ObjectHandle>> CreateAsync(RawAttribute[] half, ECDsa named) =>
            hsm.CreateAsync(
                alice,
                [
                    .. half,
                    AttributeType.KeyType.Is(KeyType.Ec),
                    AttributeType.EcParams.Is(Templates.P256),
                    AttributeType.PublicKeyInfo.Is(named.ExportSubjectPublicKeyInfo()),
                ]
            );
    }

    [Fact]
    public async Task Generated_key_has_no_check_value_if_the_template_has_an_empty_one()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        TestInstance alice = await hsm.UserAsync("alice");
        ObjectHandle key = await hsm.AesAsync(alice, AttributeType.CheckValue.Is(Templates.Empty));
        Assert.Equal(Rv.AttributeTypeInvalid, hsm.Read(alice, key, AttributeType.CheckValue).Rv);
        Assert.Equal(Rv.AttributeValueInvalid, (await hsm.GenerateAesAsync(alice, AttributeType.CheckValue.Is([1, 2, 3, 4]))).Rv);
    }

    // docs/reference/pkcs11.md states this limit.
    [Fact]
    public async Task Data_object_has_up_to_64_KiB()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        TestInstance alice = await hsm.UserAsync("alice");
        byte[] value = RandomNumberGenerator.GetBytes(65_536);
        RawAttribute[] data = [AttributeType.Class.Is(ObjectClass.Data), AttributeType.Token.Is(true)];
        Assert.Equal(value, hsm.Read(alice, (await hsm.CreateAsync(alice, [.. data, AttributeType.Value.Is(value)])).Value, AttributeType.Value).Value);
        Assert.Equal(Rv.AttributeValueInvalid, (await hsm.CreateAsync(alice, [.. data, AttributeType.Value.Is(new byte[65_537])])).Rv);
    }
}
