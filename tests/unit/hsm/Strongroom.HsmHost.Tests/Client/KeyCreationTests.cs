using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Client;
using Strongroom.Client.Keys;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Client;

/// <summary>Creating, replacing and deleting keys while other programs do the same.</summary>
[SystemTest(Needs.Processes)]
public sealed class KeyCreationTests(TwoHsms hsms) : IClassFixture<TwoHsms>
{
    private static readonly ECCurve P256 = ECCurve.NamedCurves.nistP256;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Replicas_at_several_hsms_get_the_same_key()
    {
        var user = await hsms.AddUserAsync();
        await using var first = await hsms.OpenAsync(user, 0);
        await using var second = await hsms.OpenAsync(user, 1);
        HsmKeyStore[] replicas = [first, second, first, second, first, second];
        for (var round = 0; round < 20; round++)
        {
            var secrets = await Task.WhenAll(replicas.Select(keys => keys.GetOrCreateAesGcmAsync($"key {round}", Cancel)));
            var pairs = await Task.WhenAll(replicas.Select(keys => keys.GetOrCreateECDsaAsync($"key {round}", P256, Cancel)));
            Assert.All(secrets, key => Assert.Equal([1], key.Decrypt(secrets[0].Encrypt(new byte[] { 1 }))));
            Assert.Single(pairs.Select(key => key.ExportSubjectPublicKeyInfoPem()).Distinct());
        }

        Assert.Equal(40, (await first.ListAsync(Cancel)).Count);
    }

    [Fact]
    public async Task GetOrCreate_refuses_a_different_key_and_ignores_a_shared_one()
    {
        var (user, other) = (await hsms.AddUserAsync(), await hsms.AddUserAsync());
        await using var keys = await hsms.OpenAsync(user);
        using var rsa = await keys.GetOrCreateRsaAsync("one", 2048, Cancel);
        using var agreement = await keys.GetOrCreateECDiffieHellmanAsync("one", P256, Cancel);
        (Func<Task> Call, string Cause)[] wrong =
        [
            (() => keys.GetOrCreateRsaAsync("one", 3072, Cancel), "has 2048 bits, not 3072"),
            (() => keys.GetOrCreateECDiffieHellmanAsync("one", ECCurve.NamedCurves.nistP384, Cancel), "not the curve 1.3.132.0.34"),
            (() => keys.GetOrCreateECDsaAsync("one", P256, Cancel), "does not permit this use"),
        ];
        foreach (var (call, cause) in wrong)
        {
            Assert.Contains(cause, (await Assert.ThrowsAsync<CryptographicException>(call)).Message, StringComparison.Ordinal);
        }

        var session = await hsms.OpenSessionAsync(other);
        await using var owner = session.Client;
        await session.GenerateKeyAsync(new(Ckm.AesKeyGen, 0), KeyTemplate.Aes("planted").BuildKeyAttributes(), new KeyTerms([user]), Cancel);
        var planted = await keys.GetAesGcmAsync("planted", Cancel);
        var secret = (await keys.GetOrCreateAesGcmAsync("planted", Cancel)).Encrypt(new byte[1]);
        Assert.Throws<AuthenticationTagMismatchException>(() => planted.Decrypt(secret));
    }

    [Fact]
    public async Task Cancelled_call_returns_its_key_or_has_created_none()
    {
        var user = await hsms.AddUserAsync();
        await using var keys = await hsms.OpenAsync(user);
        List<string> returned = [];
        for (var round = 0; round < 40; round++)
        {
            using var cancel = new CancellationTokenSource(round);
            Task call = round % 8 == 7 ? keys.CreateRsaAsync($"key {round}", 2048, cancel.Token) : keys.CreateAesGcmAsync($"key {round}", cancel.Token);
            var failure = await Record.ExceptionAsync(() => call);
            Assert.True(failure is null or OperationCanceledException, $"{failure}");
            returned.AddRange(failure is null ? [$"key {round}"] : []);
        }

        using var last = await keys.CreateRsaAsync("last", 3072, Cancel);
        Assert.Equal(returned.Append("last").Order(), (await keys.ListAsync(Cancel)).Select(key => key.Label).Order());
    }

    [Fact]
    public async Task Hsm_stores_nothing_after_a_cancellation_and_reports_an_earlier_key()
    {
        var session = await hsms.OpenSessionAsync(await hsms.AddUserAsync());
        await using var client = session.Client;
        Assert.Null(await CancelAsync(1_000_001));
        Assert.Equal(Ckr.FunctionCanceled, (await Assert.ThrowsAsync<HsmRefusedException>(() => GenerateAsync(1_000_001))).Rv);

        var made = Assert.NotNull(await GenerateAsync(1_000_002));
        Assert.Equal(made, await CancelAsync(1_000_002));
        Assert.Equal(made, await GenerateAsync(1_000_002));
        Assert.Null(await GenerateAsync(1_000_003));

        async Task<ulong?> CancelAsync(ulong creation) => (await client.CallAsync<CancelCreationRequest, CancelCreationReply>(new(creation), Cancel)).Handle;

        async Task<ulong?> GenerateAsync(ulong creation)
        {
            var pair = KeyTemplate.ECDsa("pair", P256);
            return (
                await client.CallAsync<GenerateUniqueKeyRequest, GenerateUniqueKeyReply>(
                    new(session.Id, creation, new(pair.Mechanism, 0), pair.BuildKeyAttributes(), pair.PublicKeyAttributes),
                    Cancel
                )
            ).Handle;
        }
    }

    [Fact]
    public async Task DeleteKey_deletes_one_key_with_its_public_key_and_certificate()
    {
        var user = await hsms.AddUserAsync();
        await using var keys = await hsms.OpenAsync(user);
        using var signing = await keys.CreateECDsaAsync(user, P256, Cancel);
        using var certificate = Certify(signing, "CN=one");
        await keys.SetCertificateAsync(signing, certificate, Cancel);
        await keys.CreateAesGcmAsync(user, Cancel);
        await keys.DeleteKeyAsync(user, HsmKeyKind.EllipticCurve, Cancel);

        var session = await hsms.OpenSessionAsync(user);
        await using var client = session.Client;
        Assert.Single(await session.FindAsync([KeyTemplate.Label(user)], Cancel));
        await Assert.ThrowsAsync<KeyNotFoundException>(() => keys.DeleteKeyAsync(user, HsmKeyKind.EllipticCurve, Cancel));
        Assert.Throws<HsmKeyRefusedException>(() => signing.SignHash(new byte[32]));

        await session.GenerateKeyAsync(new(Ckm.AesKeyGen, 0), KeyTemplate.Aes(user).BuildKeyAttributes(), Cancel);
        await Assert.ThrowsAsync<CryptographicException>(() => keys.DeleteKeyAsync(user, HsmKeyKind.Aes, Cancel));
        Assert.Equal(2, (await keys.ListAsync(Cancel)).Count);
    }

    [Fact]
    public async Task Stored_certificate_replaces_the_former_one_and_hides_those_of_other_users()
    {
        await using var keys = await hsms.OpenAsync(await hsms.AddUserAsync());
        using var key = await keys.CreateECDsaAsync("certified", P256, Cancel);
        await Assert.ThrowsAsync<KeyNotFoundException>(() => keys.GetCertificateAsync(key, Cancel));

        var session = await hsms.OpenSessionAsync(await hsms.AddUserAsync());
        await using var other = session.Client;
        using var ofOther = Certify(key, "CN=public");
        using var software = ECDsa.Create(P256);
        using var forOtherKey = Certify(software, "CN=wrong");

        // The certificate for another key is the newest, so only the check of its public key excludes it.
        foreach (var value in new[] { ofOther.RawData, forOtherKey.RawData, [1, 2, 3] })
        {
            await session.CreateObjectAsync(
                [
                    KeyTemplate.Number(Cka.Class, Cko.Certificate),
                    KeyTemplate.Number(Cka.CertificateType, 0),
                    KeyTemplate.Flag(Cka.Token),
                    KeyTemplate.Flag(Cka.Private, false),
                    KeyTemplate.Label("certified"),
                    new(Cka.Subject, ofOther.SubjectName.RawData),
                    new(Cka.Value, value),
                ],
                Cancel
            );
        }

        await Assert.ThrowsAsync<KeyNotFoundException>(() => keys.GetCertificateAsync(key, Cancel));
        foreach (var subject in new[] { "CN=first", "CN=second", "CN=third" })
        {
            await keys.SetCertificateAsync(key, Certify(key, subject), Cancel);
            Assert.Equal(subject, (await keys.GetCertificateAsync(key, Cancel)).Subject);
        }

        await Assert.ThrowsAsync<CryptographicException>(() => keys.SetCertificateAsync(key, forOtherKey, Cancel));
        await Assert.ThrowsAsync<ArgumentException>(() => keys.GetCertificateAsync(software, Cancel));
        Assert.Contains(
            "X509SignatureGenerator",
            Assert.Throws<CryptographicException>(() => ofOther.CopyWithPrivateKey(key)).Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Derived_secret_leaves_no_object_and_obeys_the_derive_template()
    {
        var session = await hsms.OpenSessionAsync(await hsms.AddUserAsync());
        await using var client = session.Client;
        using var peer = ECDiffieHellman.Create(P256);
        var (point, template) = (peer.ExportParameters(false).Q, KeyTemplate.ECDiffieHellman("base", P256));
        var mechanism = new WireMechanism(Ckm.Ecdh1Derive, (ulong)Shape.Ecdh, Iv: (byte[])[4, .. point.X!, .. point.Y!], Hash: Ckd.Null);
        await hsms.AsAdminAsync(admin => admin.ChangeSettingsAsync([new("wrap-with-trusted", "on")], Cancel));
        try
        {
            Assert.Equal(32, (await DeriveAsync(template.BuildKeyAttributes())).Secret.Length);
        }
        finally
        {
            await hsms.AsAdminAsync(admin => admin.ChangeSettingsAsync([new("wrap-with-trusted", "off")], Cancel));
        }

        Assert.Empty(await session.FindAsync([KeyTemplate.Flag(Cka.Token, false)], Cancel));
        await Assert.ThrowsAsync<HsmRefusedException>(() =>
            DeriveAsync([.. template.BuildKeyAttributes().Select(given => given.Type == Cka.Derive ? KeyTemplate.Flag(Cka.Derive, false) : given)])
        );
        await Assert.ThrowsAsync<HsmRefusedException>(() =>
            DeriveAsync([.. template.BuildKeyAttributes(), new(Cka.DeriveTemplate, default, [KeyTemplate.Flag(Cka.Sensitive)])])
        );

        async Task<DeriveSecretReply> DeriveAsync(WireAttribute[] ofKey)
        {
            var pair = await session.GenerateKeyPairAsync(new(template.Mechanism, 0), template.PublicKeyAttributes, ofKey, Cancel);
            return await client.CallAsync<DeriveSecretRequest, DeriveSecretReply>(new(session.Id, mechanism, pair.PrivateHandle, 32), Cancel);
        }
    }

    private static X509Certificate2 Certify(ECDsa key, string subject) =>
        new CertificateRequest(subject, key, HashAlgorithmName.SHA256).Create(
            new(subject),
            X509SignatureGenerator.CreateForECDsa(key),
            DateTimeOffset.UnixEpoch,
            DateTimeOffset.MaxValue,
            [0x80, 1]
        );
}
