using Microsoft.AspNetCore.Http;
using Strongroom.Aws.Clients;
using Strongroom.Migration.KmsKeys;

namespace Strongroom.Manage.Tests.Migration;

/// <summary>Refusals that the servers of the system tests do not send.</summary>
public sealed class MigrationKmsTests
{
    // The answers of older and newer versions of local-kms.
    [Theory]
    [InlineData("Passed X-Amz-Target (TrentService.ListGrants) is not implemented")]
    [InlineData("""{"__type":"UnsupportedOperationException","message":"Passed X-Amz-Target (TrentService.ListGrants) is not implemented"}""")]
    public async Task Grants_are_empty_when_the_source_does_not_implement_them(string answer)
    {
        await using var server = await RefuseAsync("ListGrants", 501, answer);
        using var kms = Connect(server);

        Assert.Empty(await kms.ListGrantsAsync("key"));
    }

    [Fact]
    public async Task CreateKey_replaces_a_deleted_copy_only_on_request()
    {
        await using var server = await RefuseAsync(
            "CreateKeyWithId",
            400,
            """{"__type":"AlreadyExistsException","message":"The key id old belonged to a deleted key."}"""
        );
        using var kms = Connect(server);

        var refused = await Assert.ThrowsAsync<KmsClientException>(() => kms.CreateKeyAsync([], "old", replacesDeleted: false));
        Assert.Contains("--loosen", refused.Message, StringComparison.Ordinal);
        Assert.Equal("new", (await kms.CreateKeyAsync([], "old", replacesDeleted: true)).Field("KeyId"));
    }

    private static MigrationKms Connect(ScriptedServer server) =>
        new(new KmsAccess(server.Url, "xx-central-1", "id", "secret", null, null), TimeProvider.System, TestContext.Current.CancellationToken);

    private static Task<ScriptedServer> RefuseAsync(string operation, int status, string answer) =>
        ScriptedServer.StartAsync(http =>
        {
            var isRefused = http.Request.Headers["X-Amz-Target"] == $"TrentService.{operation}";
            http.Response.StatusCode = isRefused ? status : 200;
            return http.Response.WriteAsync(isRefused ? answer : """{"KeyMetadata":{"KeyId":"new"}}""", http.RequestAborted);
        });
}
