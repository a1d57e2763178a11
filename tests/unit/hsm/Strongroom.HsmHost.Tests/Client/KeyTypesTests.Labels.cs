using System.Security.Cryptography;
using System.Text;
using Strongroom.Client;
using Strongroom.Client.Keys;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Client;

// Other users can give their keys any label, and share them with anybody.
public sealed partial class KeyTypesTests
{
    private const ulong Class = 0x0,
        Token = 0x1,
        Label = 0x3,
        Encrypt = 0x104,
        Decrypt = 0x105,
        ValueLength = 0x161,
        Extractable = 0x162;
    private const ulong SecretKey = 4,
        AesKeyGeneration = 0x1080,
        AesGcm = 0x80001087,
        GcmShape = 2;

    // Handles are random: a search finds the other user's pair first for half of the labels.
    [Fact]
    public async Task Public_key_belongs_to_the_users_own_private_key_when_others_use_the_label()
    {
        foreach (var label in Enumerable.Range(0, 8).Select(number => $"popular {number}"))
        {
            using var agreement = await _keys.CreateECDiffieHellmanAsync(label, ECCurve.NamedCurves.nistP256, Cancel);
            using var foreign = await _others.CreateECDsaAsync(label, ECCurve.NamedCurves.nistP256, Cancel);
            using var again = await _keys.GetECDiffieHellmanAsync(label, Cancel);
            using var signing = await _keys.GetECDsaAsync(label, Cancel);
            Assert.Equal(agreement.PublicKey.ExportSubjectPublicKeyInfo(), again.PublicKey.ExportSubjectPublicKeyInfo());
            Assert.Equal(agreement.PublicKey.ExportSubjectPublicKeyInfo(), signing.ExportSubjectPublicKeyInfo());
            await _keys.DeleteAsync(label, Cancel);
            await Assert.ThrowsAsync<KeyNotFoundException>(() => _keys.GetECDsaAsync(label, Cancel));
            using var left = await _others.GetECDsaAsync(label, Cancel);
        }
    }

    [Fact]
    public async Task Own_keys_come_before_shared_ones()
    {
        foreach (var label in Enumerable.Range(0, 6).Select(number => $"backups {number}"))
        {
            await _others.CreateAesGcmAsync(label, Cancel);
            await ShareAsync(label);
            var shared = (await _keys.GetAesGcmAsync(label, Cancel)).Encrypt(Message);
            Assert.Equal(Message, (await _others.GetAesGcmAsync(label, Cancel)).Decrypt(shared));
            await _keys.CreateAesGcmAsync(label, Cancel);
            var secret = (await _keys.GetAesGcmAsync(label, Cancel)).Encrypt(Message);
            Assert.Throws<AuthenticationTagMismatchException>(() => _others.GetAesGcmAsync(label, Cancel).Result.Decrypt(secret));
        }
    }

    [Fact]
    public async Task Two_keys_with_the_same_label_are_refused()
    {
        using var first = await _keys.CreateRsaAsync("twice", 2048, Cancel);
        Assert.Contains(
            "already has a private key",
            (await Assert.ThrowsAsync<CryptographicException>(() => _keys.CreateRsaAsync("twice", 3072, Cancel))).Message,
            StringComparison.Ordinal
        );
        await _keys.CreateAesGcmAsync("twice", Cancel); // of another kind
        Assert.Contains(
            "already has a secret key",
            (await Assert.ThrowsAsync<CryptographicException>(() => _keys.CreateAesGcmAsync("twice", Cancel))).Message,
            StringComparison.Ordinal
        );
        await GenerateAsync(User, "twice");
        Assert.Contains(
            "can use 2 secret keys",
            (await Assert.ThrowsAsync<CryptographicException>(() => _keys.GetAesGcmAsync("twice", Cancel))).Message,
            StringComparison.Ordinal
        );
        Assert.Equal(2048, (await _keys.GetRsaAsync("twice", Cancel)).KeySize);
    }

    [Fact]
    public async Task Programs_that_create_one_label_at_the_same_time_get_one_key()
    {
        var results = await Task.WhenAll(
            Enumerable
                .Range(0, 4)
                .Select(_ =>
                    Task.Run(async () =>
                    {
                        await using var program = await HsmKeyStore.OpenAsync(hsm.Options, User.ToUpperInvariant(), Password, Cancel);
                        try
                        {
                            return (await program.CreateAesGcmAsync("at once", Cancel)).Encrypt(Message);
                        }
                        catch (CryptographicException)
                        {
                            return null;
                        }
                    })
                )
        );
        Assert.Equal(Message, (await _keys.GetAesGcmAsync("at once", Cancel)).Decrypt(Assert.Single(results, result => result is not null)!));
    }

    [Fact]
    public async Task Created_keys_are_not_extractable()
    {
        using var rsa = await _keys.CreateRsaAsync("stays", 2048, Cancel);
        using var ec = await _keys.CreateECDsaAsync("stays", ECCurve.NamedCurves.nistP256, Cancel);
        await _keys.CreateAesGcmAsync("stays", Cancel);
        await AsUserAsync(User, async session =>
        {
            foreach (var objectClass in (ulong[])[3, SecretKey])
            {
                foreach (var key in await session.FindAsync([Number(Class, objectClass), Name("stays")], Cancel))
                {
                    Assert.Equal([0], Assert.Single(await session.GetAttributesAsync(key, [Extractable], Cancel)).Value!.Value.ToArray());
                }
            }
        });
    }

    [Fact]
    public async Task Server_switches_from_a_shared_key_to_its_own_key_within_a_second()
    {
        var clock = new TestClock();
        await using var login = new StandingLogin(new HsmClient(hsm.Options), User, Encoding.UTF8.GetBytes(Password)) { Time = clock };
        await _others.CreateAesGcmAsync("served", Cancel);
        await ShareAsync("served");
        var shared = await EncryptAsync();
        Assert.Equal(Message, (await _others.GetAesGcmAsync("served", Cancel)).Decrypt(shared));
        await _keys.CreateAesGcmAsync("served", Cancel);
        clock.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(Message, (await _keys.GetAesGcmAsync("served", Cancel)).Decrypt(await EncryptAsync()));
        await GenerateAsync(User, "served");
        clock.Advance(TimeSpan.FromSeconds(1));
        Assert.Contains("can use 2 secret keys", (await Assert.ThrowsAsync<HsmRefusedException>(EncryptAsync)).Message, StringComparison.Ordinal);

        async Task<byte[]> EncryptAsync() =>
            (await login.PerformAsync(null, Use.Encrypt, new WireMechanism(AesGcm, GcmShape, Bits: 128), "served", Message, Cancel))!.Value.Data.ToArray();
    }

    // Uses the protocol directly, because it permits what the key store refuses.
    private Task GenerateAsync(string user, string label) =>
        AsUserAsync(user, session =>
            session.GenerateKeyAsync(
                new WireMechanism(AesKeyGeneration, 0),
                [Name(label), Flag(Token), Flag(Encrypt), Flag(Decrypt), Number(ValueLength, 32)],
                Cancel
            )
        );

    private Task ShareAsync(string label) =>
        AsUserAsync(OtherUser, async session =>
            await session.Client.ShareKeyAsync(Assert.Single(await session.FindAsync([Number(Class, SecretKey), Name(label)], Cancel)), User, Cancel)
        );

    private async Task AsUserAsync(string user, Func<HsmSession, Task> operation)
    {
        await using var client = new HsmClient(hsm.Options);
        await client.LoginAsync(UserType.User, user, Encoding.UTF8.GetBytes(Password), Cancel);
        await operation(await client.OpenSessionAsync(readWrite: true, Cancel));
    }

    private static WireAttribute Name(string label) => new(Label, Encoding.UTF8.GetBytes(label));

    private static WireAttribute Number(ulong type, ulong value) => new(type, BitConverter.GetBytes(value));

    private static WireAttribute Flag(ulong type) => new(type, new byte[] { 1 });
}
