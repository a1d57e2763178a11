using System.Text;
using System.Text.RegularExpressions;
using Strongroom.Aws.ApiModels;
using Strongroom.Aws.Requests;

namespace Strongroom.Aws.Tests.Requests;

/// <summary>The requests are in hex. A word in quotes is a short text string.</summary>
public sealed class CborInputTests
{
    [Theory]
    [InlineData("Encrypt", "", "{}")]
    [InlineData("Encrypt", "bf ff", "{}")]
    [InlineData("Encrypt", "a2 'KeyId' 'a' 'Plaintext' 42 6869", """{"KeyId":"a","Plaintext":"aGk="}""")]
    [InlineData("Encrypt", "bf 7f 'Key' 'Id' ff 7f 'a' 'b' ff 'Plaintext' 5f 4168 4169 ff ff", """{"KeyId":"ab","Plaintext":"aGk="}""")]
    [InlineData("Encrypt", "a3 'KeyId' f6 'Plaintext' f7 'DryRun' f5", """{"DryRun":true}""")]
    [InlineData(
        "Encrypt",
        "a2 'GrantTokens' 9f 'a' f6 f7 ff 'EncryptionContext' bf 'k' 'v' 'n' f6 ff",
        """{"GrantTokens":["a"],"EncryptionContext":{"k":"v"}}"""
    )]
    [InlineData("Encrypt", "a3 'New' c1 c2 82 a1 01 c1 00 9f f93c00 ff '__type' 'x' 'KeyId' 'a'", """{"KeyId":"a"}""")]
    [InlineData("ListKeys", "a1 'Limit' 1b 0000000000000005", """{"Limit":5}""")]
    [InlineData("ListKeys", "a1 'Limit' 24", """{"Limit":-5}""")]
    [InlineData("ListKeys", "a1 'Limit' f9 4500", """{"Limit":5}""")]
    [InlineData("ImportKeyMaterial", "a1 'ValidTo' c1 1a 514b67b0", """{"ValidTo":1363896240}""")]
    [InlineData("ImportKeyMaterial", "a1 'ValidTo' c1 fb 41d452d9ec200000", """{"ValidTo":1363896240.5}""")]
    [InlineData("ImportKeyMaterial", "a1 'ValidTo' c1 fa 47c35000", """{"ValidTo":100000}""")]
    [InlineData("ImportKeyMaterial", "a1 'ValidTo' c1 f9 3e00", """{"ValidTo":1.5}""")]
    public void Read_returns_the_same_as_for_JSON(string operation, string cbor, string json)
    {
        var shape = ServiceModel.Kms.Operations[operation].Input;
        var read = CborInput.Read(Bytes(cbor), shape);
        Assert.Equal(JsonText.Bytes(JsonInput.Read(Encoding.UTF8.GetBytes(json), shape)), JsonText.Bytes(read));

        // The validation reads each value as the type that the model gives it.
        Assert.True(Record.Exception(() => InputValidation.Check(read, shape)) is null or AwsException);
    }

    [Theory]
    [InlineData("Encrypt", "f6")]
    [InlineData("Encrypt", "80")]
    [InlineData("Encrypt", "a0 a0")]
    [InlineData("Encrypt", "bf 'KeyId' ff")]
    [InlineData("Encrypt", "a1 01 01")]
    [InlineData("Encrypt", "a2 'KeyId' 'a' 'KeyId' 'b'")]
    [InlineData("Encrypt", "a2 'KeyId' 'a' 7f 'KeyId' ff 'b'")]
    [InlineData("Encrypt", "a1 'KeyId' 61 ff")]
    [InlineData("Encrypt", "a1 'KeyId' 41 61")]
    [InlineData("Encrypt", "a1 'KeyId' f0")]
    [InlineData("Encrypt", "a1 'Plaintext' 'aGk='")]
    [InlineData("Encrypt", "a1 'Plaintext' 5b 7fffffffffffffff")]
    [InlineData("Encrypt", "a1 'GrantTokens' 9a 7fffffff")]
    [InlineData("ListKeys", "a1 'Limit' 1a 80000000")]
    [InlineData("ListKeys", "a1 'Limit' 3b ffffffffffffffff")]
    [InlineData("ListKeys", "a1 'Limit' f9 3e00")]
    [InlineData("ListKeys", "a1 'Limit' c2 41 05")]
    [InlineData("ImportKeyMaterial", "a1 'ValidTo' 05")]
    [InlineData("ImportKeyMaterial", "a1 'ValidTo' c0 'now'")]
    [InlineData("ImportKeyMaterial", "a1 'ValidTo' c1 'now'")]
    [InlineData("ImportKeyMaterial", "a1 'ValidTo' c1 f9 7e00")]
    public void Read_refuses_malformed_requests(string operation, string cbor) => Refusal(operation, Bytes(cbor));

    [Fact]
    public void Read_limits_depth_and_count()
    {
        Assert.Contains("nested too deeply", Refusal("Encrypt", [.. Bytes("a1 'New'"), .. Enumerable.Repeat((byte)0x81, 100), 0]), StringComparison.Ordinal);
        byte[] many = [.. Bytes("a1 'GrantTokens' 9f"), .. Enumerable.Repeat((byte)0x60, RequestLimits.Values), 0xff];
        Assert.Contains("values", Refusal("Encrypt", many), StringComparison.Ordinal);
    }

    [Fact]
    public void Read_accepts_or_refuses_each_cut_and_each_changed_byte()
    {
        var whole = Bytes("bf 'KeyId' 7f 'a' ff 'ImportToken' 5f 4168 ff 'ValidTo' c1 fa 47c35000 'New' c1 82 a1 01 02 9f f5 ff ff");
        var changed =
            from at in Enumerable.Range(0, whole.Length)
            from value in Enumerable.Range(0, 257)
            select value == 256 ? whole[..at] : [.. whole[..at], (byte)value, .. whole[(at + 1)..]];
        var shape = ServiceModel.Kms.Operations["ImportKeyMaterial"].Input;
        Assert.Empty(changed.Where(body => Record.Exception(() => CborInput.Read(body, shape)) is not (null or AwsException)).Select(Convert.ToHexString));
    }

    internal static byte[] Bytes(string cbor) =>
        Convert.FromHexString(
            Regex
                .Replace(cbor, "'([^']*)'", text => $"{0x60 + text.Length - 2:x2}{Convert.ToHexString(Encoding.ASCII.GetBytes(text.Groups[1].Value))}")
                .Replace(" ", "", StringComparison.Ordinal)
        );

    private static string Refusal(string operation, byte[] body)
    {
        var refusal = Assert.Throws<AwsException>(() => CborInput.Read(body, ServiceModel.Kms.Operations[operation].Input));
        Assert.Equal("SerializationException", refusal.Code);
        return refusal.Message;
    }
}
