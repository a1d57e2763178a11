using System.Security.Cryptography;
using Strongroom.EndToEnd.Tests.Machine;
using Strongroom.EndToEnd.Tests.Pkcs11Binding;
using Strongroom.EndToEnd.Tests.Wycheproof;

namespace Strongroom.EndToEnd.Tests.Library;

/// <summary>Keys derived from AES keys through the library, with the parameter structures that applications pass.</summary>
public sealed class BlockDerivationTests(QuickstartDeployment deployment) : Suite(deployment)
{
    private const ulong CloudHsmCounterKdf = 0x80000001,
        AesCmac = 0x108A,
        Sha512Hmac = 0x271;
    private static readonly byte[] Key = [.. Enumerable.Range(0, 32).Select(value => (byte)value)];
    private static readonly byte[] Label = [0x01, 0xAB, 0xE1],
        Context = [0x0C, 0x09, 0x7E, 0x07];

    // The call of AWS's sample aes_cmac_kdf.c: label, counter, context and length, by the types 3, 1, 3 and 2. Expected: each block i by
    // printf '\x01\xab\xe1\x00\x00\x00\x0i\x0c\x09\x7e\x07\x00\x00\x01\x00' | openssl mac -cipher AES-256-CBC -macopt hexkey:0001…1f -in - CMAC
    [Fact]
    public void CloudHSM_cmac_sample_derives_the_same_key_as_OpenSSL()
    {
        var sample = new Mechanism(CloudHsmCounterKdf, m =>
            m.Words(
                (nint)AesCmac,
                4,
                m.Put(m.Words(3, m.Put(Label), Label.Length, 1, m.Put(m.Words(32)), 8, 3, m.Put(Context), Context.Length, 2, m.Put(m.Words(1, 32)), 16))
            )
        );
        Assert.Equal("1243AEEEAD2285EDD8B4018ADDB18C4A9C8742A8E7901B8A54BDAD7973041E20", Convert.ToHexString(Derive(sample)));
    }

    // The call of AWS's sample hmac_kdf.c, of the older types 4, 7, 5 and 6: openssl mac -digest SHA512 … HMAC over 00000001 01ABE1 00 0C097E07 00000100.
    [Fact]
    public void CloudHSM_hmac_sample_derives_the_same_key_as_OpenSSL()
    {
        var sample = new Mechanism(CloudHsmCounterKdf, m =>
            m.Words(
                (nint)Sha512Hmac,
                4,
                m.Put(m.Words(4, m.Put(m.Words(32)), 8, 7, m.Put(m.Words(1, 32)), 16, 5, m.Put(Label), Label.Length, 6, m.Put(Context), Context.Length))
            )
        );
        Assert.Equal("8D4B50E5A625282AF1A70F3805F0EA13B5E3AD94333ACDAAAB301624407B75D2", Convert.ToHexString(Derive(sample)));
    }

    [Fact]
    public void Encrypted_data_becomes_a_key()
    {
        byte[] data = RandomNumberGenerator.GetBytes(32),
            iv = RandomNumberGenerator.GetBytes(16);
        using var aes = System.Security.Cryptography.Aes.Create();
        aes.Key = Key;
        Assert.Equal(aes.EncryptEcb(data, PaddingMode.None), Derive(new Mechanism(0x1104, m => m.Words(m.Put(data), data.Length))));
        Assert.Equal(aes.EncryptCbc(data, iv, PaddingMode.None), Derive(new Mechanism(0x1105, m => [.. iv, .. m.Words(m.Put(data), data.Length)])));
    }

    private byte[] Derive(Mechanism mechanism)
    {
        var (rv, derived) = Token.Derive(mechanism, Secret(Ck.Aes, Key, Cka.Derive), Readable(32));
        Assert.Equal(Ck.Ok, rv);
        return Token.Read(Remember(derived), Cka.Value);
    }
}
