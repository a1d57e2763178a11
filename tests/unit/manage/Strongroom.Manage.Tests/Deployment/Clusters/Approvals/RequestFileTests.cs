using System.Text.Json.Nodes;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Files;

namespace Strongroom.Manage.Tests.Deployment.Clusters.Approvals;

public sealed class RequestFileTests
{
    private static readonly RequestFile Request = RequestFile.Of("cluster", new(7, "id", 100, "delete bob", "", "", "", 2, false));

    private readonly JsonObject _file = JsonNode.Parse(Request.Format())!.AsObject();

    [Fact]
    public void File_gives_its_signatures_only_to_its_own_request()
    {
        _file["signatures"]!.AsArray().Add(JsonNode.Parse("""{"username":"alice","signature":"AQI="}"""));

        var (admin, signature) = Assert.Single(Request.ReadSignatures(_file, "path"));

        Assert.Equal("alice 0102", $"{admin} {Convert.ToHexString(signature)}");
        Assert.Equal(OperationTexts.Digest("cluster", "id", 100, "delete bob"), RequestFile.Find(_file, "path")!.Digest());
        Assert.Throws<InvalidDataException>(() => (Request with { Acts = "delete carl" }).ReadSignatures(_file, "path"));
        Assert.Null(RequestFile.Find(new JsonObject(), "path"));
    }

    [Theory]
    [InlineData("cluster", "null")]
    [InlineData("cluster", "\"a\\nb\"")]
    [InlineData("id", "1")]
    [InlineData("id", "\"a b\"")]
    [InlineData("acts", "null")]
    [InlineData("expires", "0")]
    public void Incomplete_request_is_refused(string member, string json)
    {
        _file["request"]![member] = JsonNode.Parse(json);

        Assert.Throws<InvalidDataException>(() => RequestFile.Find(_file, "path"));
    }
}
