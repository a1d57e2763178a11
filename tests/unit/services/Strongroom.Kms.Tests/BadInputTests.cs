using System.Text.Json.Nodes;
using Strongroom.Aws.ApiModels;

namespace Strongroom.Kms.Tests;

/// <summary>
/// Values of the wrong type for every member of every operation, generated from the model. The result must be one of AWS's errors, never an internal failure.
/// </summary>
[SystemTest(Needs.Computing)]
public sealed class BadInputTests(KmsWorld world)
{
    public static TheoryData<string> Operations => [.. ServiceModel.Kms.Operations.Keys.Order(StringComparer.Ordinal)];

    [Theory]
    [MemberData(nameof(Operations))]
    public async Task Wrong_value_in_any_member_is_refused_with_the_error_of_AWS(string operation)
    {
        var key = await world.KeyAsync();
        foreach (var (name, shape) in ServiceModel.Kms.Operations[operation].Input.Members)
        {
            foreach (
                var wrong in (string[])
                    ["true", "-1", "1e400", "\"\\u0000\"", "\"" + new string('x', 9000) + "\"", "[]", "[[]]", "{}", "{\"a\":{}}", "[null]", "\"\\ud800\""]
            )
            {
                var answer = await world.SendAsync(
                    world.Admin,
                    operation,
                    $$"""{"KeyId":"{{key}}","{{(name == "KeyId" ? "keyid" : name)}}":{{wrong}}{{(name == "KeyId" ? $",\"KeyId\":{wrong}" : "")}}}"""
                );
                Assert.True(answer.Status is 200 or 400, $"{operation} {name}={wrong}: {answer.Status} {answer.Body.ToJsonString()}");
                Assert.False(answer.Status == 200 && IsOtherType(wrong, shape.Kind), $"{operation} took {wrong} for {name}, a {shape.Kind}");
            }
        }
    }

    [Fact]
    public async Task Every_operation_of_the_model_is_answered()
    {
        foreach (var operation in ServiceModel.Kms.Operations.Keys)
        {
            var answer = await world.CallAsync(operation, new JsonObject());
            Assert.NotEqual(500, answer.Status);
            Assert.NotEqual("UnknownOperationException", answer.Code);
        }
    }

    private static bool IsOtherType(string value, ShapeKind kind) =>
        value[0] switch
        {
            't' => kind != ShapeKind.Boolean,
            '[' => kind != ShapeKind.List,
            '{' => kind is not (ShapeKind.Structure or ShapeKind.Map),
            '"' => kind is not (ShapeKind.String or ShapeKind.Blob),
            _ => kind is not (ShapeKind.Integer or ShapeKind.Long or ShapeKind.Timestamp or ShapeKind.Double or ShapeKind.Float),
        };
}
