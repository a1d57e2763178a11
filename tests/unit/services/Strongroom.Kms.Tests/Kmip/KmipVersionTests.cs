using Strongroom.Kmip;
using Strongroom.Kmip.Objects;
using static Strongroom.Kmip.KmipTag;
using static Strongroom.Kms.Tests.Kmip.Items;
using ObjectType = Strongroom.Kmip.ObjectType;
using Operation = Strongroom.Kmip.Operation;

namespace Strongroom.Kms.Tests.Kmip;

/// <summary>The reasons and attributes that depend on the client's version.</summary>
public sealed class KmipVersionTests(KmsWorld world)
{
    private static readonly Ttlv X509 = Ttlv.Of(CertificateType, ItemType.Enumeration, 1);

    [Theory]
    [InlineData(14, "PermissionDenied")]
    [InlineData(20, "PermissionDenied")]
    [InlineData(21, "WrongKeyLifecycleState")]
    public async Task Wrong_state_has_the_reason_of_the_versions_profiles(int version, string reason)
    {
        using var user = await KmipUser.CreateAsync(world);
        var (active, waiting) = (await user.RegisterAsync(Active), await user.RegisterAsync());
        user.Version = version;
        await user.ExpectAsync(reason, Operation.Destroy, active);
        await user.ExpectAsync(reason, Operation.Encrypt, waiting, Mode(BlockMode.Ecb), Ttlv.Of(Data, Secret));
    }

    [Theory]
    [InlineData(20)]
    [InlineData(21)]
    public async Task Get_Attributes_returns_all_that_are_listed(int version)
    {
        using var user = await KmipUser.CreateAsync(world);
        var id = await user.RegisterAsync(Ttlv.Of(Comment, "PyKMIP can't read this"));
        user.Version = version;
        Assert.Equal(
            (await user.AskAsync(Operation.GetAttributeList, id)).Deep(AttributeReference).Select(name => (KmipTag)name.Number),
            (await user.AskAsync(Operation.GetAttributes, id)).One(Attributes).Items.Select(one => one.Tag)
        );
    }

    [Theory]
    [InlineData(14)]
    [InlineData(20)]
    [InlineData(21)]
    public async Task Certificate_has_the_given_attributes_and_the_derived_ones(int version)
    {
        using var user = await KmipUser.CreateAsync(world);
        user.Version = version;
        Ttlv[] given =
        [
            X509,
            Ttlv.Of(DigitalSignatureAlgorithm, ItemType.Enumeration, 14),
            Ttlv.Of(X509CertificateIdentifier, Ttlv.Of(IssuerDistinguishedName, Secret), Ttlv.Of(CertificateSerialNumber, Secret)),
            Ttlv.Of(X509CertificateSubject, Ttlv.Of(SubjectAlternativeName, Secret), Ttlv.Of(SubjectAlternativeName, Secret.AsMemory(1..))),
            Ttlv.Of(CertificateIssuerCN, "client"),
        ];
        Ttlv[] derived = [Ttlv.Of(CertificateLength, user.Certificate.RawData.Length), Ttlv.Of(CertificateSubjectCN, "client")];

        Assert.Equal("InvalidField", (await RegisterAsync(user, Ttlv.Of(CertificateLength, 1))).Result());
        var id = (await RegisterAsync(user, given)).One(UniqueIdentifier);

        foreach (var one in given.Concat(derived).Select(KmipAttribute.Read))
        {
            var written = one.Write(version);
            Assert.True((await user.AskAsync(Operation.GetAttributes, id, one.WriteName(version))).One(written.Tag).IsSameAs(written), one.Name);
            Assert.Equal([id.Text], await user.LocateAsync(version < 20 ? written : Ttlv.Of(Attributes, written)));
            await user.ExpectAsync(version < 20 ? "PermissionDenied" : "AttributeReadOnly", Operation.DeleteAttribute, id, one.WriteName(version));
        }
    }

    [Fact]
    public void Attribute_of_a_certificate_is_stored_as_a_custom_one()
    {
        var attributes = new AttributeSet();
        attributes.Add(X509);
        Assert.Equal("Strongroom", TtlvCodec.Read(attributes.Serialize()).One(VendorIdentification).Text);
        Assert.True(AttributeSet.Deserialize(attributes.Serialize()).Require(CertificateType).IsSameAs(X509));
    }

    private static Task<Ttlv> RegisterAsync(KmipUser user, params Ttlv[] attributes) =>
        user.AskAsync(
            Operation.Register,
            Ttlv.Of(KmipTag.ObjectType, ObjectType.Certificate),
            user.Version < 20 ? Ttlv.Of(TemplateAttribute, attributes.Select(Old)) : Ttlv.Of(Attributes, attributes),
            Ttlv.Of(Certificate, X509, Ttlv.Of(CertificateValue, user.Certificate.RawData))
        );
}
