using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.Cluster;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Settings;
using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Tests.Mechanisms;

public sealed class FipsRulesTests
{
    // RFC 8017 9.2, note 1
    private const string Md5 = "3020300c06082a864886f70d020505000410",
        Sha1 = "3021300906052b0e03021a05000414",
        Sha256 = "3031300d060960864801650304020105000420",
        Sha256WithoutNull = "302f300b06096086480165030402010420",
        Sha512 = "3051300d060960864801650304020305000440",
        Sha3 = "3041300d060960864801650304020905000430";

    private static readonly FipsGuard Strict = new(ClusterMode.Fips, hasProvider: false, () => ClusterSettings.Default with { StrictFips = true });

    [Theory]
    [InlineData(Sha256, 32, true)]
    [InlineData(Sha256WithoutNull, 32, true)]
    [InlineData(Sha512, 64, true)]
    [InlineData(Sha3, 48, true)]
    [InlineData(Sha1, 20, false)]
    [InlineData(Md5, 16, false)]
    [InlineData(Sha256, 20, false)]
    [InlineData(Sha256, 33, false)]
    [InlineData("", 36, false)] // TLS 1.1
    [InlineData("", 32, false)]
    [InlineData("", 0, false)]
    public void RSA_signs_only_the_DigestInfo_of_an_approved_hash(string prefix, int size, bool isApproved)
    {
        byte[] info = [.. Convert.FromHexString(prefix), .. Filled(size)];
        byte[] block = [0, 1, .. Enumerable.Repeat((byte)0xFF, 256 - 3 - info.Length), 0, .. info];

        foreach (Use use in (Use[])[Use.Sign, Use.SignRecover])
        {
            Assert.Equal(isApproved ? null : MechanismRefusals.SignedHashWeak, Strict.RefuseUnapproved(use, new(Ckm.RsaPkcs), TestKeys.Rsa.Private, info));
            Assert.Equal(isApproved ? null : MechanismRefusals.SignedBlockWeak, Strict.RefuseUnapproved(use, new(Ckm.RsaX509), TestKeys.Rsa.Private, block));
            Assert.Equal(isApproved, Strict.RefuseUnapproved(use, new(Ckm.RsaX509), TestKeys.Rsa.Private, block.AsSpan(1)) is null);
        }

        Assert.Null(Strict.RefuseUnapproved(Use.Verify, new(Ckm.RsaPkcs), TestKeys.Rsa.Public, info));
    }

    // The public key recovers the encoded message from a signature that libcrypto has padded.
    [Theory]
    [InlineData(Ckm.Sha256, 2, 32, 32, true)]
    [InlineData(Ckm.Sha256, 2, 32, 0, true)]
    [InlineData(Ckm.Sha512, 4, 64, 64, true)]
    [InlineData(Ckm.Sha384, 2, 48, 48, true)]
    [InlineData(Ckm.Sha3_224, 6, 28, 28, true)]
    [InlineData(Ckm.Sha256, 2, 32, 200, false)]
    public void Raw_RSA_signs_PSS_only_with_an_approved_salt(ulong hash, ulong mgf, int size, ulong salt, bool isApproved)
    {
        FipsProvider.SkipUnless(isApproved);
        Assert.Equal(isApproved, Strict.RefuseUnapproved(Use.Sign, new(Ckm.RsaX509), TestKeys.Rsa.Private, PssMessage(hash, mgf, size, salt)) is null);
    }

    [Theory]
    [InlineData(Ckm.Sha1, 1, 20)]
    [InlineData(Ckm.Sha1, 2, 20)]
    [InlineData(Ckm.Sha256, 1, 32)]
    public void Raw_RSA_refuses_PSS_with_SHA_1(ulong hash, ulong mgf, int size)
    {
        FipsProvider.SkipUnless(isApproved: false);
        Assert.Equal(
            MechanismRefusals.SignedBlockWeak,
            Strict.RefuseUnapproved(Use.Sign, new(Ckm.RsaX509), TestKeys.Rsa.Private, PssMessage(hash, mgf, size, 20))
        );
    }

    [Fact]
    public void Raw_RSA_refuses_other_numbers()
    {
        foreach (
            byte[] data in (byte[][])
                [
                    [],
                    [0xBC],
                    [1],
                    Filled(256),
                    [.. Filled(255), 0xBC],
                    [.. Filled(300), 0xBC],
                ]
        )
        {
            Assert.Equal(MechanismRefusals.SignedBlockWeak, Strict.RefuseUnapproved(Use.Sign, new(Ckm.RsaX509), TestKeys.Rsa.Private, data));
        }
    }

    [Theory]
    [InlineData(256, 0, 32, true)]
    [InlineData(256, 0, 64, true)]
    [InlineData(256, 7, 25, true)]
    [InlineData(256, 32, 0, true)]
    [InlineData(384, 0, 48, true)]
    [InlineData(256, 0, 20, false)]
    [InlineData(256, 0, 28, false)]
    [InlineData(256, 12, 20, false)]
    [InlineData(256, 44, 20, false)]
    [InlineData(384, 0, 32, false)]
    [InlineData(384, 16, 32, false)]
    public void ECDSA_signs_only_a_hash_that_is_as_strong_as_the_curve(int bits, int zeros, int size, bool isApproved) =>
        Assert.Equal(
            isApproved ? null : MechanismRefusals.SignedHashShort,
            Strict.RefuseUnapproved(Use.Sign, new(Ckm.Ecdsa), (bits == 256 ? TestKeys.P256 : TestKeys.P384).Private, [.. new byte[zeros], .. Filled(size)])
        );

    [Theory]
    [InlineData(ClusterMode.Fips, true, false, true, true)]
    [InlineData(ClusterMode.Fips, false, true, false, true)]
    [InlineData(ClusterMode.Fips, false, false, false, false)]
    [InlineData(ClusterMode.NonFips, true, false, false, false)]
    public void Without_the_setting_only_the_rules_of_a_provider_apply(ClusterMode mode, bool isStrict, bool hasProvider, bool refusesHash, bool refusesKdf)
    {
        var guard = new FipsGuard(mode, hasProvider, () => ClusterSettings.Default with { StrictFips = isStrict });

        Assert.Equal(refusesHash, guard.RefuseUnapproved(Use.Sign, new(Ckm.Ecdsa), TestKeys.P256.Private, Filled(20)) is not null);
        Assert.Equal(refusesKdf, guard.RefuseUnapproved(Use.Derive, new(Ckm.Ecdh1Derive, Hash: Ckd.Sha1Kdf), TestKeys.P256.Private, default) is not null);
    }

    private static byte[] Filled(int length) => [.. Enumerable.Repeat((byte)0x5A, length)];

    private static byte[] PssMessage(ulong hash, ulong mgf, int size, ulong salt)
    {
        var call = new MechanismCall(Ckm.RsaPkcsPss, ParameterShape.Pss, Bits: salt, Hash: hash, Mgf: mgf);
        byte[] signature = TestKeys.Must(MechanismCatalog.Find(call.Number)!, Use.Sign, call, TestKeys.Rsa.Private, Filled(size));
        return TestKeys.Must(MechanismCatalog.Find(Ckm.RsaX509)!, Use.Encrypt, new(Ckm.RsaX509), TestKeys.Rsa.Public, signature);
    }
}
