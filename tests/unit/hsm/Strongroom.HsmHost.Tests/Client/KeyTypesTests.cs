using System.Security.Cryptography;
using System.Security.Cryptography.Pkcs;
using System.Security.Cryptography.X509Certificates;
using System.Security.Cryptography.Xml;
using System.Text;
using System.Xml;
using Strongroom.Client;
using Strongroom.Client.Keys;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Client;

/// <summary>Keys of a cluster as the types that .NET programs use, with what such programs do with them.</summary>
[SystemTest(Needs.Processes)]
public sealed partial class KeyTypesTests(TestHsm hsm) : IClassFixture<TestHsm>, IAsyncLifetime
{
    private const string User = "dotnet",
        OtherUser = "other",
        Password = "dotnetpassword";
    private static readonly byte[] Message = Encoding.UTF8.GetBytes("for our eyes only");
    private HsmKeyStore _keys = null!;
    private HsmKeyStore _others = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        await using (var admin = new HsmClient(hsm.Options))
        {
            await admin.LoginAsync(UserType.So, "admin", "adminpassword"u8.ToArray(), Cancel);
            if (!(await admin.ListUsersAsync(Cancel)).Any(user => user.Name == User))
            {
                await admin.CreateUserAsync(User, Role.CryptoUser, Encoding.UTF8.GetBytes(Password), Cancel);
                await admin.CreateUserAsync(OtherUser, Role.CryptoUser, Encoding.UTF8.GetBytes(Password), Cancel);
            }
        }

        _keys = await HsmKeyStore.OpenAsync(hsm.Options, User, Password, Cancel);
        _others = await HsmKeyStore.OpenAsync(hsm.Options, OtherUser, Password, Cancel);
    }

    public async ValueTask DisposeAsync()
    {
        await _keys.DisposeAsync();
        await _others.DisposeAsync();
    }

    [Fact]
    public async Task An_RSA_key_signs_decrypts_and_certifies()
    {
        using var rsa = await _keys.CreateRsaAsync("rsa", 2048, Cancel);
        foreach (var padding in (RSASignaturePadding[])[RSASignaturePadding.Pkcs1, RSASignaturePadding.Pss])
        {
            foreach (var hash in (HashAlgorithmName[])[HashAlgorithmName.SHA256, HashAlgorithmName.SHA384, HashAlgorithmName.SHA512])
            {
                Assert.True(rsa.VerifyData(Message, rsa.SignData(Message, hash, padding), hash, padding));
            }
        }

        Assert.Equal(Message, rsa.Decrypt(rsa.Encrypt(Message, RSAEncryptionPadding.OaepSHA256), RSAEncryptionPadding.OaepSHA256));
        Assert.Throws<CryptographicException>(() => rsa.Decrypt(rsa.Encrypt(Message, RSAEncryptionPadding.OaepSHA256), RSAEncryptionPadding.OaepSHA384));
        Assert.Throws<CryptographicException>(() => rsa.ExportParameters(includePrivateParameters: true));
        Assert.Throws<CryptographicException>(() => rsa.SignHash(new byte[5], HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1));

        // A certificate authority whose key is in the HSM, and a signed message (CMS).
        var request = new CertificateRequest("CN=Test", rsa, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(certificateAuthority: true, false, 0, critical: true));
        using var certificate = request.Create(
            request.SubjectName,
            X509SignatureGenerator.CreateForRSA(rsa, RSASignaturePadding.Pkcs1),
            DateTimeOffset.UtcNow,
            DateTimeOffset.UtcNow.AddDays(1),
            [1]
        );
        var cms = new SignedCms(new ContentInfo(Message));
        cms.ComputeSignature(new CmsSigner(SubjectIdentifierType.IssuerAndSerialNumber, certificate, rsa) { IncludeOption = X509IncludeOption.EndCertOnly });
        var received = new SignedCms();
        received.Decode(cms.Encode());
        received.CheckSignature([certificate], verifySignatureOnly: true);
        SignXml(rsa);
    }

    [Fact]
    public async Task Keys_are_listed_and_deleted_by_their_label()
    {
        using (await _keys.CreateECDsaAsync("old", ECCurve.NamedCurves.nistP256, Cancel))
        {
            Assert.Contains(new HsmKeyDescription("old", HsmKeyKind.EllipticCurve), await _keys.ListAsync(Cancel));
        }

        await _keys.DeleteAsync("old", Cancel);
        Assert.DoesNotContain(await _keys.ListAsync(Cancel), key => key.Label == "old");
        await Assert.ThrowsAsync<KeyNotFoundException>(() => _keys.GetECDsaAsync("old", Cancel));
        await Assert.ThrowsAsync<KeyNotFoundException>(() => _keys.DeleteAsync("old", Cancel));
    }

    private static void SignXml(HsmRsa rsa)
    {
        var document = new XmlDocument();
        document.LoadXml("<invoice><sum>12</sum></invoice>");
        var signed = new SignedXml(document) { SigningKey = rsa };
        signed.SignedInfo!.SignatureMethod = SignedXml.XmlDsigRSASHA256Url;
        var all = new Reference("") { DigestMethod = SignedXml.XmlDsigSHA256Url };
        all.AddTransform(new XmlDsigEnvelopedSignatureTransform());
        signed.AddReference(all);
        signed.ComputeSignature();
        document.DocumentElement!.AppendChild(document.ImportNode(signed.GetXml(), deep: true));
        var received = new SignedXml(document);
        received.LoadXml((XmlElement)document.GetElementsByTagName("Signature")[0]!);
        using var anybody = RSA.Create(rsa.ExportParameters(includePrivateParameters: false));
        Assert.True(received.CheckSignature(anybody));
        document.GetElementsByTagName("sum")[0]!.InnerText = "13";
        Assert.False(received.CheckSignature(anybody));
    }

    [Fact]
    public async Task Elliptic_curve_key_signs()
    {
        foreach (var curve in (ECCurve[])[ECCurve.NamedCurves.nistP256, ECCurve.NamedCurves.nistP384, ECCurve.NamedCurves.nistP521])
        {
            using var key = await _keys.CreateECDsaAsync($"ec-{curve.Oid.FriendlyName}", curve, Cancel);
            var hash = new HashAlgorithmName($"SHA{Math.Min(key.KeySize, 512)}");
            var signature = key.SignData(Message, hash);
            Assert.True(key.VerifyData(Message, signature, hash));
            Assert.False(key.VerifyData((byte[])[.. Message, 0], signature, hash));

            // The cluster is in FIPS mode, which refuses a hash that is weaker than the curve.
            Assert.Equal(key.KeySize > 256, Record.Exception(() => key.SignData(Message, HashAlgorithmName.SHA256)) is CryptographicException);

            // Anybody with the public key can verify this.
            using var anybody = ECDsa.Create();
            anybody.ImportSubjectPublicKeyInfo(key.ExportSubjectPublicKeyInfo(), out _);
            Assert.True(
                anybody.VerifyData(
                    Message,
                    key.SignData(Message, HashAlgorithmName.SHA512, DSASignatureFormat.Rfc3279DerSequence),
                    HashAlgorithmName.SHA512,
                    DSASignatureFormat.Rfc3279DerSequence
                )
            );
        }
    }

    [Fact]
    public async Task Two_sides_agree_on_a_secret()
    {
        using var ours = await _keys.CreateECDiffieHellmanAsync("agreement", ECCurve.NamedCurves.nistP256, Cancel);
        using var other = ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256);
        Assert.Equal(other.DeriveRawSecretAgreement(ours.PublicKey), ours.DeriveRawSecretAgreement(other.PublicKey));
        Assert.Equal(other.DeriveKeyMaterial(ours.PublicKey), ours.DeriveKeyMaterial(other.PublicKey));
        Assert.Equal(
            other.DeriveKeyFromHmac(ours.PublicKey, HashAlgorithmName.SHA384, [1], [2], [3]),
            ours.DeriveKeyFromHmac(other.PublicKey, HashAlgorithmName.SHA384, [1], [2], [3])
        );
    }

    [Fact]
    public async Task AES_key_encrypts_after_the_HSM_was_restarted()
    {
        var made = await _keys.CreateAesGcmAsync("aes", Cancel);
        var encrypted = made.Encrypt(Message, new byte[] { 1 });
        await hsm.RestartAsync();
        var aes = await _keys.GetAesGcmAsync("aes", Cancel);
        Assert.Equal(Message, aes.Decrypt(encrypted, new byte[] { 1 }));
        Assert.Throws<AuthenticationTagMismatchException>(() => aes.Decrypt(encrypted));
        await Assert.ThrowsAsync<KeyNotFoundException>(() => _keys.GetAesGcmAsync("none", Cancel));
        await Assert.ThrowsAsync<KeyNotFoundException>(() => _keys.GetRsaAsync("aes", Cancel));
    }

    [Fact]
    public async Task Many_threads_share_one_store()
    {
        using var key = await _keys.CreateECDsaAsync("shared", ECCurve.NamedCurves.nistP256, Cancel);
        var signatures = await Task.WhenAll(
            Enumerable.Range(0, 200).Select(number => Task.Run(() => key.SignData(BitConverter.GetBytes(number), HashAlgorithmName.SHA256)))
        );
        Assert.All(signatures.Index(), signed => Assert.True(key.VerifyData(BitConverter.GetBytes(signed.Index), signed.Item, HashAlgorithmName.SHA256)));
    }

    [Fact]
    public void The_configuration_file_of_applications_is_read()
    {
        using var folder = new TestFolder();
        File.WriteAllText(folder.File("ca.crt"), hsm.Customer.Pem);
        File.WriteAllText(
            folder.File("one"),
            $$"""{"clusters":[{"cluster_id":"{{TestHsm.Cluster}}","ca_file":"{{folder.File("ca.crt")}}","cluster_key_sha256":"{{new string('a', 64)}}","hsms":[{"address":"127.1.2.3" } ] } ], "log": { } }"""
        );
        var options = HsmClientOptions.FromFile(folder.File("one"));
        Assert.Equal((TestHsm.Cluster, "127.1.2.3:2223"), (options.ClusterId, Assert.Single(options.Hsms).ToString()));
        Assert.Contains(
            "0 clusters with the id other",
            Assert.Throws<InvalidDataException>(() => HsmClientOptions.FromFile(folder.File("one"), "other")).Message,
            StringComparison.Ordinal
        );
        File.WriteAllText(
            folder.File("cloudhsm"),
            $$"""{"clusters":[{"type":"hsm1","cluster":{"cluster_id":"{{TestHsm.Cluster}}","hsm_ca_file":"{{folder.File("ca.crt")}}","servers":[{"hostname":"127.1.2.3","port":"2224","enable":true},{"hostname":"127.1.2.4","enable":false}] } } ] }"""
        );
        options = HsmClientOptions.FromFile(folder.File("cloudhsm"), TestHsm.Cluster);
        Assert.Equal((TestHsm.Cluster, "127.1.2.3:2224"), (options.ClusterId, Assert.Single(options.Hsms).ToString()));
        File.WriteAllText(folder.File("two"), """{"clusters":[{"hsms":1}]}""");
        Assert.Throws<InvalidDataException>(() => HsmClientOptions.FromFile(folder.File("two")));
    }
}
