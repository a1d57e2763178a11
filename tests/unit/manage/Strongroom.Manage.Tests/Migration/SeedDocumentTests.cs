using Strongroom.Migration.Seeds;

namespace Strongroom.Manage.Tests.Migration;

public sealed class SeedDocumentTests
{
    private const string Secret = "000102030405060708090A0B0C0D0E0F101112131415161718191A1B1C1D1E1F";

    [Theory]
    [InlineData($$"""/* test */ {"keys":[{"id":"1","material":"{{Secret}}","aliases":["alias/a"],}]}""")]
    [InlineData($"keys: [{{ id: 1, material: {Secret}, aliases: [alias/a] }}]")]
    [InlineData($"Keys: [{{ Metadata: {{ KeyId: 1 }}, BackingKeys: [{Secret}] }}]\nAliases: [{{ AliasName: a, TargetKeyId: 1 }}]")]
    public void Parse_reads_the_same_key_from_each_format(string text)
    {
        var key = Assert.Single(SeedDocument.Parse(text).Keys!);
        Assert.Equal(("1", Secret, "alias/a"), (key.Id, key.Material, Assert.Single(key.Aliases!)));
    }

    [Theory]
    [InlineData("Keys: [{KEY}]\nAlias: []", "Alias in the file")]
    [InlineData("Keys: [{KEY}]\nAliases: {AliasName: a}", "Aliases")]
    [InlineData("Keys: [{KEY}, b]", "entry 2 of Keys")]
    [InlineData("Keys: [{KEY, KeyUsage: SIGN_VERIFY}]", "KeyUsage in the key a")]
    [InlineData("Keys: [{KEY, Metadata: {Enabled: false}}]", "Enabled in the Metadata of the key a")]
    [InlineData("Keys: {Symmetric: {Aes: [{KEY}]}, Aliases: [{AliasName: a}]}", "Keys.Aliases")]
    [InlineData("Keys: {Symmetric: {Aes: [{KEY}], Hmac: {KeyId: b}}}", "Keys.Symmetric.Hmac")]
    public void Parse_refuses_what_would_have_no_effect_in_a_file_of_local_kms(string text, string place)
    {
        var seed = text.Replace("KEY", $"KeyId: a, BackingKeys: [{Secret}]", StringComparison.Ordinal);

        var refusal = Assert.Throws<FormatException>(() => SeedDocument.Parse(seed));

        Assert.StartsWith($"{place} would have no effect", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "1 to 1000 keys")]
    [InlineData("keys: [~]", "1 to 1000 keys")]
    [InlineData("keys: [{id: a, material: }]", "material is empty")]
    [InlineData("keys: [{id: a, policy: }]", "policy is empty")]
    [InlineData("roles: [{name: a, trust: }]", "trust is empty")]
    [InlineData("keys: [{}]", "\"id\" must")]
    [InlineData("""{"keys":[],"keys":[]}""", "twice")]
    [InlineData("keys: [{id: a}, {id: a}]", "two keys have this id")]
    [InlineData("keys: [{id: a, spec: }]", "Known specs")]
    [InlineData("keys: [{id: a, usage: SIGN_VERIFY}]", "must be ENCRYPT_DECRYPT")]
    [InlineData("keys: [{id: a, rotation_days: 1}]", "90 to 2560")]
    [InlineData("keys: [{id: a, aliases: [alias/aws/s3]}]", "alias/aws/")]
    [InlineData("keys: [{id: a, aliases: [alias/a]}, {id: b, aliases: [alias/a]}]", "Two keys have the alias")]
    [InlineData("Keys: []\nAliases: [{AliasName: a, TargetKeyId: b}]", "no such key")]
    [InlineData("Keys: [{KeyId: a, PrivateKeyHex: 12}]", "key 'a': PrivateKeyHex")]
    [InlineData("hsm: {user: []}", "unknown member \"user\"")]
    [InlineData("hsm: {users: [{name: a}]}", "\"password\"")]
    [InlineData("hsm: {users: [{name: a, password: b, role: c}]}", "role of a")]
    [InlineData("hsm: {keys: [{label: a, spec: DES}]}", "AES_128")]
    [InlineData("hsm: {keys: [{label: a, spec: AES_128, id: 1}]}", "pairs of hexadecimal")]
    [InlineData($"hsm: {{keys: [{{label: a, spec: AES_128, material: {Secret}}}]}}", "32 hexadecimal")]
    [InlineData("keys:\n  - id: a\n\tspec: b", "line 3 is indented with a tab")]
    [InlineData("keys:\n  - id: 'a'\n\n\t- id: b", "line 4 is indented with a tab")]
    [InlineData("keys: [{id: a, replica_regions: [eu-west-1]}]", "mrk-")]
    [InlineData("keys: [{id: a, policy: {Statement: 1}}]", "key 'a'")]
    [InlineData("roles: [{name: a}, {name: a}]", "of its own")]
    [InlineData("hsm: {users: [{name: a, password: b}]}", "8 to 32")]
    [InlineData("hsm: {keys: [{label: a, spec: HMAC_256, uses: [wrap]}]}", "only sign, verify")]
    [InlineData("hsm: {keys: [{label: a, spec: RSA_2048, certificate: b}]}", "not a certificate")]
    public void Parse_names_the_cause(string text, string cause) =>
        Assert.Contains(cause, Assert.Throws<FormatException>(() => SeedDocument.Parse(text)).Message, StringComparison.Ordinal);
}
