using System.Text;
using System.Text.Json.Nodes;
using Strongroom.Aws.ApiModels;
using Strongroom.Aws.Serving;
using Strongroom.Aws.Tests.Requests;

namespace Strongroom.Aws.Tests.Serving;

public sealed class CborProtocolTests(ServedApi api)
{
    private const string Operations = "/service/BaldrApiService/operation/",
        Errors = "com.amazonaws.cloudhsmv2#";

    [Theory]
    [InlineData(Operations + "DescribeClusters", "", 200, "Clusters")]
    [InlineData("/v1/service/com.amazonaws.cloudhsmv2.BaldrApiService/operation/DescribeClusters", "a0", 200, "Clusters")]
    [InlineData(Operations + "com.amazonaws.cloudhsmv2.DescribeClusters", "a0", 400, Errors + "UnknownOperationException")]
    [InlineData(Operations + "Foo", "a0", 400, Errors + "UnknownOperationException")]
    [InlineData("/service/GraniteServiceVersion20100801/operation/ListMetrics", "a0", 400, "This is Strongroom, not AWS")]
    [InlineData("/", "a0", 400, "#UnknownOperationException")]
    [InlineData("/service/AWSSecurityTokenServiceV20110615/operation/GetCallerIdentity", "a0", 403, "com.amazonaws.sts#SignatureDoesNotMatch")]
    [InlineData(Operations + "DescribeClusters", "7b7d", 400, Errors + "SerializationException")]
    [InlineData(Operations + "DescribeClusters", "a1 'MaxResults' 18 63", 400, Errors + "ValidationException")]
    [InlineData(Operations + "DeleteBackup", "a1 'BackupId' 'backup-abcdefghijk'", 500, Errors + "CloudHsmInternalFailureExceptiongMessageiIt broke.")]
    [InlineData(Operations + "GetResourcePolicy", "a0", 500, Errors + "InternalFailuregmessage")]
    public async Task Path_selects_the_operation_and_errors_have_absolute_types(string path, string body, int status, string text) =>
        await ExpectAsync(Request(path, body), status, text);

    [Theory]
    [InlineData("Smithy-Protocol", null, "Smithy-Protocol must be rpc-v2-cbor")]
    [InlineData("Smithy-Protocol", "rpc-v2-json", "Smithy-Protocol must be rpc-v2-cbor")]
    [InlineData("Content-Type", null, "Content-Type must be application/cbor")]
    [InlineData("Content-Type", "application/cbor-seq", "Content-Type must be application/cbor")]
    [InlineData("X-Amz-Target", "BaldrApiService.DescribeClusters", "must not have the header X-Amz-Target")]
    [InlineData("X-Amzn-Target", "BaldrApiService.DescribeClusters", "must not have the header X-Amz-Target")]
    public async Task Wrong_header_is_refused(string name, string? value, string cause)
    {
        var request = Request(Operations + "DescribeClusters", "a0");
        request.Headers.Remove(name);
        if (value is not null)
        {
            request.Headers[name] = value;
        }

        await ExpectAsync(request, 400, cause);
    }

    [Fact]
    public async Task Signature_permissions_and_size_are_checked_as_for_JSON()
    {
        var (changed, large, denied, get) = (Describe(), Describe(), Request(Operations + "DescribeBackups", "a0"), Describe());
        (changed.SentBody, large.SentBody, denied.Key, get.Method) = ([0xbf, 0xff], new byte[1 << 20], api.Reader, "GET");
        await ExpectAsync(changed, 400, "#InvalidSignatureException");
        await ExpectAsync(large, 400, "#RequestEntityTooLargeException");
        await ExpectAsync(denied, 400, "#AccessDeniedException");
        await ExpectAsync(get, 400, "#UnknownOperationException");

        // The server counts a call after it has sent the answer.
        const string Denied = "\"DescribeBackups\",code=\"AccessDeniedException\"";
        await Waiting.UntilAsync(() => api.Calls.Read().Any(counter => counter.Name.Contains(Denied, StringComparison.Ordinal)));

        TestRequest Describe() => Request(Operations + "DescribeClusters", "a0");
    }

    [Fact]
    public async Task Page_of_an_allowed_origin_can_read_the_protocol_header()
    {
        var request = Request(Operations + "DescribeClusters", "");
        request.Headers.Remove("Content-Type");
        request.Headers["Origin"] = "https://app.example";
        using var answer = await request.ExchangeAsync(api.Url);
        Assert.True(answer.IsSuccessStatusCode);
        Assert.Contains("Smithy-Protocol", answer.Headers.GetValues("Access-Control-Expose-Headers").Single(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(
        "ScheduleKeyDeletion",
        """{"KeyId":null,"DeletionDate":1363896240,"PendingWindowInDays":7}""",
        "a2 'DeletionDate' c1 1a514b67b0 'PendingWindowInDays' 07"
    )]
    [InlineData("ScheduleKeyDeletion", """{"DeletionDate":1363896240.5}""", "a1 'DeletionDate' c1 fb41d452d9ec200000")]
    [InlineData("Encrypt", """{"CiphertextBlob":"aGk=","KeyId":"aGk="}""", "a2 'CiphertextBlob' 426869 'KeyId' 'aGk='")]
    [InlineData("ListAliases", """{"Aliases":[{"CreationDate":1}],"Truncated":false}""", "a2 'Aliases' 81 a1 'CreationDate' c101 'Truncated' f4")]
    public void Output_has_the_types_of_the_model(string operation, string json, string cbor) =>
        Assert.Equal(CborInputTests.Bytes(cbor), CborOutput.Encode(JsonNode.Parse(json)!.AsObject(), ServiceModel.Kms.Operations[operation].Output));

    private TestRequest Request(string path, string body)
    {
        var request = new TestRequest
        {
            Key = api.Admin,
            Path = path,
            BinaryBody = CborInputTests.Bytes(body),
        };
        request.Headers.Remove("X-Amz-Target");
        (request.Headers["Smithy-Protocol"], request.Headers["Content-Type"]) = ("rpc-v2-cbor", "application/cbor");
        return request;
    }

    private async Task ExpectAsync(TestRequest request, int status, string text)
    {
        using var answer = await request.ExchangeAsync(api.Url);
        var body = Encoding.Latin1.GetString(await answer.Content.ReadAsByteArrayAsync(TestContext.Current.CancellationToken));
        Assert.Contains(text, body, StringComparison.Ordinal);
        Assert.Equal(
            (status, "rpc-v2-cbor", "application/cbor"),
            ((int)answer.StatusCode, answer.Headers.GetValues("Smithy-Protocol").Single(), answer.Content.Headers.ContentType?.MediaType)
        );
    }
}
