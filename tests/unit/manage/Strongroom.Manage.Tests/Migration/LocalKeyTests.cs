using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Strongroom.Migration.LocalKms;

namespace Strongroom.Manage.Tests.Migration;

public sealed class LocalKeyTests
{
    private const string Secret = "000102030405060708090a0b0c0d0e0f101112131415161718191A1B1C1D1E1F";

    [Theory]
    [InlineData($"Keys: [{{ Metadata: {{ KeyId: one }}, BackingKeys: [ff, {Secret}] }}]", "SYMMETRIC_DEFAULT")]
    [InlineData($"Keys: {{ Symmetric: {{ Aes: [{{ Metadata: {{ KeyId: one }}, BackingKeys: [{Secret}] }}] }} }}", "SYMMETRIC_DEFAULT")]
    [InlineData($"Keys: {{ Symmetric: {{ Hmac: [{{ Metadata: {{ KeyId: one }}, BackingKeys: [{Secret}] }}] }} }}", "HMAC_256")]
    [InlineData($"Version: 2\nKeys: [{{ KeyId: one, Metadata: {{ KeySpec: HMAC_256 }}, Material: {{ BackingKeys: [{Secret}] }} }}]", "HMAC_256")]
    public void Read_finds_the_newest_backing_key_in_each_layout(string seed, string spec)
    {
        var entry = Assert.Single(SeedEntry.ReadAll((JsonObject)YamlTree.Parse(seed)!));
        var key = LocalKey.Read(entry)!;

        Assert.Equal(("one", spec), (entry.Id, key.Spec));
        Assert.Equal(Convert.FromHexString(Secret), key.Material);
    }

    [Theory]
    [InlineData("BackingKeys: [0011]", "must be 64 hexadecimal digits")]
    [InlineData($"BackingKey: [{Secret}]", "neither a list BackingKeys nor a PrivateKeyPem")]
    [InlineData($"Metadata: {{ KeySpec: HMAC_512 }}\nBackingKeys: [{Secret}]", "its spec is HMAC_512, but its material is HMAC_256")]
    [InlineData("Metadata: { KeySpec: RSA_2048 }\nPrivateKeyPem: none", "not a private key of the kind RSA_2048")]
    [InlineData("Metadata: { KeySpec: ECC_NIST_EDWARDS25519 }\nPrivateKeyPem: none", "not a private key of the kind ECC_NIST_EDWARDS25519")]
    public void Read_refuses_wrong_material(string entry, string message) =>
        Assert.Contains(
            message,
            Assert.Throws<FormatException>(() => LocalKey.Read(new SeedEntry("", (JsonObject)YamlTree.Parse(entry)!))).Message,
            StringComparison.Ordinal
        );

    [Fact]
    public void Read_takes_the_spec_of_an_RSA_key_from_its_material()
    {
        using var rsa = RSA.Create(2048);
        var key = LocalKey.Read(new SeedEntry("Rsa", new JsonObject { ["PrivateKeyPem"] = rsa.ExportRSAPrivateKeyPem() }))!;

        Assert.Equal(("RSA_2048", "SIGN_VERIFY"), (key.Spec, key.Usage));
        Assert.Equal(rsa.ExportSubjectPublicKeyInfo(), key.PublicKey);
    }

    [Fact]
    public void Read_refuses_an_X25519_key_when_the_spec_is_Ed25519()
    {
        const string Spec = "ECC_NIST_EDWARDS25519";
        const string Ed25519Oid = "2B6570";
        const string X25519Oid = "2B656E";

        Assert.Equal(Spec, LocalKey.Read(EntryOf(Ed25519Oid))!.Spec);
        var refusal = Assert.Throws<FormatException>(() => LocalKey.Read(EntryOf(X25519Oid)));
        Assert.Equal($"PrivateKeyPem is not a private key of the kind {Spec}", refusal.Message);

        static SeedEntry EntryOf(string oid)
        {
            var pkcs8 = Convert.FromHexString($"302E02010030050603{oid}04220420{Secret}"); // RFC 8410 7
            var entry = new JsonObject { ["Metadata"] = new JsonObject { ["KeySpec"] = Spec } };
            entry["PrivateKeyPem"] = PemEncoding.WriteString("PRIVATE KEY", pkcs8);
            return new("", entry);
        }
    }
}
