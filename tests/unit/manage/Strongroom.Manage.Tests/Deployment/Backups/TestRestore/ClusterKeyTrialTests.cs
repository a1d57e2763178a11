using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Backups.TestRestore;
using Strongroom.Manage.Tests.Deployment.Clusters.Settings;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Backups.TestRestore;

[Collection(nameof(TwoMachines))]
public sealed class ClusterKeyTrialTests(TestHsm hsm)
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Trial_uses_only_a_key_that_may_encrypt_or_sign()
    {
        byte[] yes = [1];
        var password = "trialpassword"u8.ToArray();
        await using var admin = new HsmClient(hsm.Options);
        await admin.LoginAsync(UserType.So, "admin", "adminpassword"u8.ToArray(), Cancel);
        await admin.CreateUserAsync("trial", Role.CryptoUser, password, Cancel);
        await using var client = new HsmClient(hsm.Options);
        await client.LoginAsync(UserType.User, "trial", password, Cancel);
        await using var session = await client.OpenSessionAsync(readWrite: true, Cancel);
        WireAttribute[] aes = [new(Cka.ValueLen, BitConverter.GetBytes(32UL)), new(Cka.Token, yes)];
        WireAttribute[] p256 = [new(Cka.EcParams, Convert.FromHexString("06082a8648ce3d030107")), new(Cka.Token, yes)];

        await session.GenerateKeyAsync(new(Ckm.AesKeyGen, 0), aes, Cancel);
        Assert.Contains("has no AES key that may encrypt", (await Assert.ThrowsAsync<RefusalException>(() => TryAsync())).Message, StringComparison.Ordinal);

        WireAttribute onlyCbc = new(Cka.AllowedMechanisms, BitConverter.GetBytes(Ckm.AesCbc));
        await session.GenerateKeyAsync(new(Ckm.AesKeyGen, 0), [.. aes, new(Cka.Encrypt, yes), onlyCbc], Cancel);
        var refusal = await Assert.ThrowsAsync<RefusalException>(() => TryAsync());
        Assert.DoesNotContain("has no AES key", refusal.Message, StringComparison.Ordinal);

        WireAttribute[] signs = [new(Cka.Token, yes), new(Cka.Sign, yes)];
        WireAttribute[] rsa2048 = [new(Cka.ModulusBits, BitConverter.GetBytes(2048UL)), new(Cka.PublicExponent, new byte[] { 1, 0, 1 }), new(Cka.Token, yes)];
        var rsa = await session.GenerateKeyPairAsync(new(Ckm.RsaPkcsKeyPairGen, 0), rsa2048, signs, Cancel);
        Assert.Equal($"trial has signed with the cluster's key 0x{rsa.PrivateHandle:x16}", await TryAsync());

        var ec = await session.GenerateKeyPairAsync(new(Ckm.EcKeyPairGen, 0), p256, signs, Cancel);
        Assert.Equal($"trial has signed with the cluster's key 0x{ec.PrivateHandle:x16}", await TryAsync());

        await session.GenerateKeyAsync(new(Ckm.AesKeyGen, 0), [.. aes, new(Cka.Encrypt, yes)], Cancel);
        Assert.StartsWith("trial has encrypted", await TryAsync(), StringComparison.Ordinal);

        Task<string> TryAsync() => ClusterKeyTrial.RunAsync(hsm.Options, "trial", password, Cancel);
    }
}
