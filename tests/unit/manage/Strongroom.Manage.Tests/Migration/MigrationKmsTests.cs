using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Strongroom.Aws.Clients;
using Strongroom.Migration.KmsKeys;

namespace Strongroom.Manage.Tests.Migration;

/// <summary>Refusals that the servers of the system tests do not send.</summary>
public sealed class MigrationKmsTests
{
    private const string Free = "11111111-1111-4111-8111-111111111111";
    private const string Taken = "22222222-2222-4222-8222-222222222222";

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

    [Theory]
    [InlineData(Free, false)]
    [InlineData(Taken, false)]
    [InlineData(Taken, true)]
    [InlineData("not-a-uuid", false)]
    [InlineData(null, false)]
    public async Task Deleted_copy_is_replaced_only_on_request(string? originalId, bool isMultiRegion)
    {
        HashSet<string> deleted = [];
        await using var server = await ScriptedServer.StartAsync(async http =>
        {
            var id = (await JsonNode.ParseAsync(http.Request.Body, cancellationToken: http.RequestAborted))!["NewKeyId"]!.ToString();
            var isValid = isMultiRegion ? id.StartsWith("mrk-", StringComparison.Ordinal) : Guid.TryParse(id, out _);
            var refusal = id switch
            {
                Taken => """{"__type":"AlreadyExistsException","message":"The key id is in use in this deployment."}""",
                _ when !isValid => """{"__type":"ValidationException","message":"NewKeyId must be a UUID."}""",
                _ when deleted.Contains(id) => """{"__type":"AlreadyExistsException","message":"The key id belonged to a deleted key."}""",
                _ => null,
            };
            http.Response.StatusCode = refusal is null ? 200 : 400;
            await http.Response.WriteAsync(refusal ?? $$$"""{"KeyMetadata":{"KeyId":"{{{id}}}"}}""", http.RequestAborted);
        });
        using var kms = Connect(server);
        async Task<string> CopyAsync(string origin, bool replacesDeleted) =>
            (await kms.CreateCopyAsync(new() { ["MultiRegion"] = isMultiRegion }, origin, originalId, replacesDeleted)).Field("KeyId");

        var first = await CopyAsync("original", replacesDeleted: false);
        deleted.Add(first);

        var refused = await Assert.ThrowsAsync<KmsClientException>(() => CopyAsync("original", replacesDeleted: false));
        Assert.Contains($"{first} was deleted in the target; --loosen", refused.Message, StringComparison.Ordinal);
        Assert.NotEqual(first, await CopyAsync("original", replacesDeleted: true));
        Assert.Equal(originalId == Free, first == originalId);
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
