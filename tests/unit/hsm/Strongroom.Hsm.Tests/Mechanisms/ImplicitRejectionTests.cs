using System.Security.Cryptography;
using System.Text.Json;
using Strongroom.Hsm.Cluster;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Keys;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Tests.Cluster;

namespace Strongroom.Hsm.Tests.Mechanisms;

public sealed class ImplicitRejectionTests
{
    private static readonly MechanismCall Call = new(0xD3520001);
    private static readonly Mechanism Rejection = MechanismCatalog.Find(Call.Number)!;

    // The length and the beginning of the SHA-256 of what `openssl pkeyutl -decrypt` returns in version 3.5.
    [Theory]
    [InlineData("rsa_pkcs1_2048", 0, 177, "9885614C873D2A37CF5D1423017035CA")]
    [InlineData("rsa_pkcs1_2048", 1, 144, "384DEF48A40C548E5A5DFC4462EA9B9B")]
    [InlineData("rsa_pkcs1_2048", 2, 101, "C1D8E345DE11E68C07F76FB48CADD149")]
    [InlineData("rsa_pkcs1_2048", 3, 55, "D3C2EB8324B5DC56CAB89A3EC815DB81")]
    [InlineData("rsa_oaep_3072_sha512_mgf1sha512", 0, 130, "342E4AF1BEB4EEDA79A8B63C708AB629")]
    [InlineData("rsa_oaep_3072_sha512_mgf1sha512", 1, 367, "74DF375A3AB7CFD63CAD62F4A7DDD32A")]
    [InlineData("rsa_oaep_3072_sha512_mgf1sha512", 2, 246, "1E8D1B1F73E06469B214B3DA57A10CFC")]
    [InlineData("rsa_oaep_3072_sha512_mgf1sha512", 3, 195, "9D2DF24DCBF93817DC2AF7B3F1CC91CC")]
    public void Wrong_padding_gives_the_same_message_as_OpenSSL(string file, byte repeated, int length, string hash)
    {
        using var key = Import(FirstGroup(file));
        var message = TestKeys.Must(Rejection, Use.Decrypt, Call, key, [.. Enumerable.Repeat(repeated, key.Bits / 8)]);
        Assert.Equal((length, hash), (message.Length, Convert.ToHexString(SHA256.HashData(message), 0, 16)));
    }

    [Fact]
    public void Only_ciphertexts_that_do_not_fit_the_modulus_are_refused()
    {
        var group = FirstGroup("rsa_pkcs1_2048");
        using var key = Import(group);
        var modulus = Hex(group.GetProperty("privateKey"), "modulus")[^256..];
        foreach (var test in group.GetProperty("tests").EnumerateArray())
        {
            var ciphertext = Hex(test, "ct");
            var expected =
                ciphertext.Length != modulus.Length ? Rv.EncryptedDataLenRange
                : ciphertext.AsSpan().SequenceCompareTo(modulus) >= 0 ? Rv.EncryptedDataInvalid
                : Rv.Ok;
            Assert.Equal(expected, TestKeys.Try(Rejection, Use.Decrypt, Call, key, ciphertext, null, out var message));
            Assert.Equal(test.GetProperty("result").ValueEquals("valid"), expected == Rv.Ok && message.SequenceEqual(Hex(test, "msg")));
        }
    }

    [Theory]
    [InlineData(0x1, 0xD3520001, true)]
    [InlineData(0xD3520001, 0xD3520001, true)]
    [InlineData(0x9, 0xD3520001, false)]
    [InlineData(0xD3520001, 0x1, false)]
    public async Task Key_must_allow_this_mechanism_or_CKM_RSA_PKCS(ulong listed, ulong used, bool allowed)
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        TestInstance alice = await hsm.UserAsync("alice");
        var numbers = FirstGroup("rsa_pkcs1_2048").GetProperty("privateKey");
        string[] names = ["modulus", "publicExponent", "privateExponent", "prime1", "prime2", "exponent1", "exponent2", "coefficient"];
        var key = await hsm.CreateAsync(
            alice,
            [
                AttributeType.Class.Is((ulong)ObjectClass.PrivateKey),
                AttributeType.KeyType.Is((ulong)KeyType.Rsa),
                AttributeType.Decrypt.Is(true),
                AttributeType.AllowedMechanisms.Is(listed),
                .. names.Select(name => Enum.Parse<AttributeType>(name, ignoreCase: true).Is(Hex(numbers, name))),
            ]
        );
        var done = hsm.Perform(alice, Use.Decrypt, new MechanismCall(used), key.Value, new byte[256]);
        Assert.Equal(allowed ? null : Refusals.KeyNotForMechanism, done.Cause);
    }

    private static KeyMaterial Import(JsonElement group) =>
        KeyImport.FromUnwrapped(ObjectClass.PrivateKey, KeyType.Rsa, Hex(group, "privateKeyPkcs8"), ClusterMode.NonFips).Value;

    private static byte[] Hex(JsonElement parent, string name) => Convert.FromHexString(parent.GetProperty(name).GetString()!);

    private static JsonElement FirstGroup(string file)
    {
        using var document = Wycheproof.Read(file);
        return document.RootElement.GetProperty("testGroups")[0].Clone();
    }
}
