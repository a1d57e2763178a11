using System.Text;
using Strongroom.Xks;

namespace Strongroom.Kms.Tests.CustomKeyStores;

public sealed class XksRequestTests
{
    [Theory]
    [InlineData("", "")]
    [InlineData("+/8=", "FBFF")]
    [InlineData(@"\u002B\/8=", "FBFF")]
    [InlineData(@"AAEC\r\nAw==", "00010203")]
    [InlineData("QR==", "41")]
    public void Bytes_reads_each_spelling_of_base64(string text, string hex) =>
        Assert.Equal(hex, Convert.ToHexString(Read($"{{'requestMetadata':{{'kmsRequestId':'1'}},'plaintext':'{text}','new':[1]}}")));

    [Theory]
    [InlineData("")]
    [InlineData("null")]
    [InlineData("[]")]
    [InlineData("{'requestMetadata':1,'plaintext':''}")]
    [InlineData("{'requestMetadata':{'kmsRequestId':''},'plaintext':''}")]
    [InlineData("{'requestMetadata':{'kmsRequestId':1},'plaintext':''}")]
    [InlineData("{'requestMetadata':{'kmsRequestId':'1','kmsRequestId':'2'},'plaintext':''}")]
    [InlineData(@"{'requestMetadata':{'kmsRequestId':'\ud800'},'plaintext':''}")]
    [InlineData("{'requestMetadata':{'kmsRequestId':'1'}}")]
    [InlineData("{'requestMetadata':{'kmsRequestId':'1'},'plaintext':null}")]
    [InlineData("{'requestMetadata':{'kmsRequestId':'1'},'plaintext':'A'}")]
    [InlineData(@"{'requestMetadata':{'kmsRequestId':'1'},'plaintext':'\ud800'}")]
    [InlineData(@"{'requestMetadata':{'kmsRequestId':'1'},'plaintext':'','\ud800':1}")]
    [InlineData(@"{'requestMetadata':{'kmsRequestId':'1'},'plaintext':'','\u0070laintext':''}")]
    [InlineData("{'requestMetadata':{'kmsRequestId':'1'},'plaintext':''} 1")]
    public void Malformed_request_is_refused_as_invalid(string json) => Assert.Equal("ValidationException", Assert.Throws<XksRefusal>(() => Read(json)).Name);

    private static byte[] Read(string json)
    {
        using var request = new XksRequest(Encoding.UTF8.GetBytes(json.Replace('\'', '"')), "kmsRequestId");
        return request.Bytes("plaintext", isRequired: true);
    }
}
