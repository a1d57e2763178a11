using System.Text;
using System.Text.Json.Nodes;
using Strongroom.Aws;
using Strongroom.Aws.ApiModels;
using Strongroom.Kms.CustomKeyStores;
using Strongroom.Kms.Records;
using Strongroom.Kms.Trail;

namespace Strongroom.Kms.Tests.Trail;

/// <summary>The trail records the details of each request.</summary>
public sealed class TrailEventTests
{
    private const string Secret = "5ecre7",
        Plain = "pla1n";

    [Fact]
    public void No_blob_or_sensitive_member_is_logged_at_any_depth()
    {
        var secrets = 0;
        foreach (var operation in ServiceModel.Kms.Operations.Values)
        {
            var input = Fill(operation.Input, isSecret: false)!.AsObject();
            secrets += input.ToJsonString().Split(Secret).Length - 1;
            var written = Encoding.UTF8.GetString(
                TrailEvent
                    .Write(
                        new AwsCall(
                            operation.Name,
                            input,
                            new Caller("000000000001", "arn:aws:iam::000000000001:user/alice", "AIDAALICE"),
                            "xx-central-1",
                            "1"
                        ),
                        DateTimeOffset.UnixEpoch,
                        null,
                        null
                    )
                    .Span
            );
            Assert.DoesNotContain(Secret, written, StringComparison.Ordinal);
            Assert.Equal(input.ToJsonString().Contains(Plain, StringComparison.Ordinal), written.Contains(Plain, StringComparison.Ordinal));
        }

        Assert.True(secrets > 20, $"only {secrets} secrets were tried");
    }

    [Fact]
    public void Operator_is_warned_about_credentials_that_an_earlier_release_logged()
    {
        const string Earlier =
            """{"account":"000000000001","region":"xx-central-1","id":"cks-1","name":"vault","created":"2026-01-01T00:00:00Z","format":1,"proxy":{"endpoint":"https://xks.example","path":"/kms/xks/v1","access_key_id":"A","secret":"s","connectivity":"PUBLIC_ENDPOINT"} }""";
        var store = (KeyStoreRecord)RecordJson.Read("stores/", Encoding.UTF8.GetBytes(Earlier));
        Assert.Contains("replace the proxy credential of cks-1 (xx-central-1)", LoggedSecrets.Advise([store]), StringComparison.Ordinal);
        Assert.Null(LoggedSecrets.Advise([store with { Proxy = store.Proxy! with { IsUnlogged = true } }, store with { Proxy = null }]));
    }

    // A value for every member. Structures are at most a few levels deep.
    private static JsonNode? Fill(Shape shape, bool isSecret)
    {
        isSecret |= shape.IsSensitive || shape.Kind == ShapeKind.Blob;
        return shape.Kind switch
        {
            ShapeKind.Structure => new JsonObject(shape.Members.Select(member => KeyValuePair.Create(member.Key, Fill(member.Value, isSecret)))),
            ShapeKind.List => new JsonArray(Fill(shape.Item!, isSecret)),
            ShapeKind.Map => new JsonObject { ["name"] = Fill(shape.Item!, isSecret) },
            ShapeKind.String or ShapeKind.Blob => isSecret ? Secret : Plain,
            ShapeKind.Boolean => true,
            _ => 1,
        };
    }
}
