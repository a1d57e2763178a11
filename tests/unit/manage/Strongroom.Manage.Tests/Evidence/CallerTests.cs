using System.Text.Json.Nodes;
using Strongroom.Evidence.Sections;

namespace Strongroom.Manage.Tests.Evidence;

/// <summary>The evidence never names a caller only by a name that the caller chose.</summary>
public sealed class CallerTests
{
    private const string Otto = "arn:aws:iam::111111111111:user/otto",
        Session = "arn:aws:sts::222222222222:assumed-role/admins/carol";

    [Theory]
    [InlineData(Otto, null, Otto)]
    [InlineData(Session, Otto, $"{Otto} as {Session}")]
    public void Statements_name_the_user_who_assumed_the_role(string arn, string? assumedBy, string shown)
    {
        var call = JsonNode.Parse("""{"eventTime":"2026-11-24T12:00:00Z","eventName":"DisableKey"}""")!.AsObject();
        call["userIdentity"] = new JsonObject
        {
            ["arn"] = arn,
            ["sessionContext"] = new JsonObject { ["sourceIdentity"] = assumedBy },
        };
        Assert.Contains($": {shown} called DisableKey", KmsStatements.DescribeCall(call, []).Text, StringComparison.Ordinal);

        var exports = new KmipExports();
        exports.Add(call, DateTimeOffset.UnixEpoch);
        var export = Assert.Single(exports.Statements());
        Assert.Contains($"of {shown} requested", export.Text, StringComparison.Ordinal);
        Assert.Equal((arn, assumedBy), ((string?)export.Facts["user"], (string?)export.Facts["assumed_by"]));
    }
}
