using System.Security.Cryptography;
using Strongroom.Client;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Client;

/// <content>The longest input that works, and input that is too long.</content>
public sealed partial class KeyTypesTests
{
    private const int MiB = 1 << 20;

    [Theory]
    [InlineData(MiB - 28, 0)]
    [InlineData(MiB - 27, 0)]
    [InlineData(MiB, 0)]
    [InlineData(MiB, 63 << 10)]
    [InlineData(0, MiB)]
    [InlineData(63 << 10, MiB)]
    public async Task AES_key_decrypts_whatever_it_has_encrypted(int length, int associatedLength)
    {
        var aes = await _keys.CreateAesGcmAsync($"long-{length}-{associatedLength}", Cancel);
        var (plaintext, associated) = (RandomNumberGenerator.GetBytes(length), RandomNumberGenerator.GetBytes(associatedLength));
        var encrypted = await aes.EncryptAsync(plaintext, associated, Cancel);
        var decrypted = await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => aes.DecryptAsync(encrypted, associated, Cancel)));
        Assert.All(decrypted, one => Assert.True(plaintext.AsSpan().SequenceEqual(one)));

        encrypted[^1] ^= 1;
        await Assert.ThrowsAsync<AuthenticationTagMismatchException>(() => aes.DecryptAsync(encrypted, associated, Cancel));
    }

    [Theory]
    [InlineData(MiB + 29)]
    [InlineData(2 * MiB)]
    public async Task Input_that_is_too_long_is_refused_before_it_is_sent(int length)
    {
        var aes = await _keys.CreateAesGcmAsync($"limit-aes-{length}", Cancel);
        using var rsa = await _keys.CreateRsaAsync($"limit-rsa-{length}", 2048, Cancel);
        using var ecdsa = await _keys.CreateECDsaAsync($"limit-ec-{length}", ECCurve.NamedCurves.nistP256, Cancel);
        var (input, encrypted) = (new byte[length], aes.Encrypt(Message));
        Func<byte[]>[] calls =
        [
            () => aes.Encrypt(input),
            () => aes.Encrypt(Message, input),
            () => aes.Decrypt(input),
            () => aes.Decrypt(encrypted, input),
            () => rsa.Decrypt(input, RSAEncryptionPadding.OaepSHA256),
            () => rsa.Decrypt(input, RSAEncryptionPadding.Pkcs1),
            () => ecdsa.SignHash(input),
        ];
        Assert.All(calls, call => Assert.Contains("too long", Assert.ThrowsAny<CryptographicException>(call).Message, StringComparison.Ordinal));
        Assert.Equal(Message, aes.Decrypt(encrypted));

        await using var client = new HsmClient(hsm.Options with { Connections = 1, TriesAgain = false });
        await Assert.ThrowsAsync<HsmRefusedException>(() => client.CallAsync<EchoRequest, EchoReply>(new(input), Cancel));
        await Assert.ThrowsAsync<HsmRefusedException>(() => client.LoginAsync(UserType.User, new string('a', 5000), Message, Cancel));
        Assert.Equal(Message, (await client.CallAsync<EchoRequest, EchoReply>(new(Message), Cancel)).Data.ToArray());
    }
}
