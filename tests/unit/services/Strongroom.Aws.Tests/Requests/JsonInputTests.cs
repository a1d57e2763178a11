using System.Text;
using Strongroom.Aws.ApiModels;
using Strongroom.Aws.Requests;

namespace Strongroom.Aws.Tests.Requests;

public sealed class JsonInputTests
{
    private static readonly Shape CreateCluster = ServiceModel.CloudHsm.Operations["CreateCluster"].Input;

    [Theory]
    [InlineData("", "{}")]
    [InlineData("""{"HsmType":"hsm2m.medium","Foo":{"Bar":[1,{}]},"Mode":null}""", """{"HsmType":"hsm2m.medium"}""")]
    [InlineData("""{"SubnetIds":["a",null,"b"]}""", """{"SubnetIds":["a","b"]}""")]
    public void Read_returns_the_members_of_the_model(string body, string read) => Assert.Equal(read, Read(body));

    [Theory]
    [InlineData("[]")]
    [InlineData("null")]
    [InlineData("{")]
    [InlineData("{} {}")]
    [InlineData("""{"HsmType":5}""")]
    [InlineData("""{"HsmType":{}}""")]
    [InlineData("""{"HsmType":["a"]}""")]
    [InlineData("""{"SubnetIds":"a"}""")]
    [InlineData("""{"SubnetIds":{"a":"b"}}""")]
    [InlineData("""{"BackupRetentionPolicy":"a"}""")]
    [InlineData("""{"BackupRetentionPolicy":true}""")]
    [InlineData("""{"HsmType":"a","HsmType":"b"}""")]
    [InlineData("""{"HsmType":"\ud800"}""")]
    [InlineData("""{"\ud800":"a"}""")]
    public void Read_refuses_malformed_JSON(string body) => Assert.Equal("SerializationException", Assert.Throws<AwsException>(() => Read(body)).Code);

    [Fact]
    public void Read_refuses_invalid_UTF8() => Assert.Throws<AwsException>(() => JsonInput.Read([.. "{\"HsmType\":\""u8, 0xFF, .. "\"}"u8], CreateCluster));

    [Theory]
    [InlineData("Foo")]
    [InlineData("SubnetIds")]
    public void Read_refuses_deeply_nested_JSON(string member) =>
        Assert.Throws<AwsException>(() => Read($$"""{"{{member}}":{{new string('[', 100_000)}}{{new string(']', 100_000)}}}"""));

    [Fact]
    public void Read_refuses_a_request_with_too_many_values() =>
        Assert.Contains(
            "more than",
            Assert.Throws<AwsException>(() => Read($$"""{"SubnetIds":[{{string.Join(',', Enumerable.Repeat("\"\"", 100_000))}}]}""")).Message,
            StringComparison.Ordinal
        );

    /// <summary>Generated from the models: for each member of each operation, including nested members, a value of each wrong type.</summary>
    [Theory]
    [InlineData("cloudhsm", 200)]
    [InlineData("kms", 1200)]
    public void Read_refuses_values_of_another_type(string service, int least)
    {
        var tried = 0;
        foreach (var operation in (service == "kms" ? ServiceModel.Kms : ServiceModel.CloudHsm).Operations.Values)
        {
            foreach (var (before, shape, after) in Places("", operation.Input, ""))
            {
                foreach (var value in Wrong[shape.Kind])
                {
                    var body = before + value + after;
                    Assert.True(
                        Record.Exception(() => JsonInput.Read(Encoding.UTF8.GetBytes(body), operation.Input))
                            is AwsException { Code: "SerializationException" },
                        $"{operation.Name}: {body}"
                    );
                    tried++;
                }
            }
        }

        Assert.True(tried > least, $"{tried} values were tried");
    }

    [Theory]
    [InlineData("aGk")]
    [InlineData("aGk==")]
    [InlineData("a-k_")]
    [InlineData("hello!")]
    public void Read_refuses_a_blob_that_is_not_base64(string blob) =>
        Assert.Equal(
            "SerializationException",
            Assert
                .Throws<AwsException>(() =>
                    JsonInput.Read(Encoding.UTF8.GetBytes($$"""{"Plaintext":"{{blob}}"}"""), ServiceModel.Kms.Operations["Encrypt"].Input)
                )
                .Code
        );

    private static readonly Dictionary<ShapeKind, string[]> Wrong = new()
    {
        [ShapeKind.String] = ["1", "true", "{}", "[]"],
        [ShapeKind.Blob] = ["1", "true", "{}", "[]", "\"?\""],
        [ShapeKind.Integer] = ["\"1\"", "1.5", "99999999999", "1e99", "true", "{}", "[]"],
        [ShapeKind.Timestamp] = ["\"2030-01-01\"", "1e999", "true", "{}", "[]"],
        [ShapeKind.Boolean] = ["\"true\"", "1", "{}", "[]"],
        [ShapeKind.List] = ["\"a\"", "1", "true", "{}"],
        [ShapeKind.Map] = ["\"a\"", "1", "true", "[]"],
        [ShapeKind.Structure] = ["\"a\"", "1", "true", "[]"],
    };

    // Returns every position in a request that can have a value, with the JSON before and after it.
    private static IEnumerable<(string Before, Shape Shape, string After)> Places(string before, Shape shape, string after)
    {
        var within = shape.Kind switch
        {
            ShapeKind.Structure => shape.Members.Select(member => ($$"""{"{{member.Key}}":""", member.Value, "}")),
            ShapeKind.List => [("[", shape.Item!, "]")],
            ShapeKind.Map => [("""{"a":""", shape.Item!, "}")],
            _ => Enumerable.Empty<(string, Shape, string)>(),
        };
        return within.SelectMany(place => Places(before + place.Item1, place.Item2, place.Item3 + after)).Append((before, shape, after));
    }

    private static string Read(string body) => JsonInput.Read(Encoding.UTF8.GetBytes(body), CreateCluster).ToJsonString();
}
