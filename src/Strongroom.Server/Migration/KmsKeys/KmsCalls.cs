using System.Text.Json;
using System.Text.Json.Nodes;
using Strongroom.Aws.Clients;

namespace Strongroom.Server.Migration.KmsKeys;

/// <summary>Calls a KMS. Waits when the KMS throttles, and follows the pages of lists.</summary>
internal sealed class KmsCalls(KmsAccess access, CancellationToken cancel) : IDisposable
{
    private const int Attempts = 8;
    private readonly KmsConnection _connection = new(access);

    /// <exception cref="KmsClientException">The KMS refused the call or did not answer.</exception>
    public async Task<JsonObject> CallAsync(string operation, JsonObject input)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                var answer = await _connection.CallAsync(operation, input, cancel).ConfigureAwait(false);
                return answer is [] ? [] : JsonNode.Parse(answer) as JsonObject ?? [];
            }
            catch (KmsClientException refused) when (attempt < Attempts && refused.Message.Contains("ThrottlingException", StringComparison.Ordinal))
            {
                await Task.Delay(TimeSpan.FromMilliseconds(100 << attempt), cancel).ConfigureAwait(false);
            }
            catch (JsonException)
            {
                throw new KmsClientException($"The server at {access.Endpoint} is not a KMS: its answer to {operation} is not JSON.");
            }
        }
    }

    public Task<JsonObject> CallAsync(string operation, string key, JsonObject? more = null)
    {
        more ??= [];
        more["KeyId"] = key;
        return CallAsync(operation, more);
    }

    public async Task<JsonObject> DescribeAsync(string key) => (await CallAsync("DescribeKey", key).ConfigureAwait(false))["KeyMetadata"] as JsonObject ?? [];

    /// <summary>Calls List<paramref name="member"/>, or <paramref name="operation"/>, until the last page.</summary>
    public async Task<List<JsonObject>> ListAsync(string member, string? key = null, string? operation = null)
    {
        JsonObject input = key is null ? [] : new() { ["KeyId"] = key };
        List<JsonObject> items = [];
        while (true)
        {
            var page = await CallAsync(operation ?? $"List{member}", input).ConfigureAwait(false);
            items.AddRange((page[member] as JsonArray ?? []).OfType<JsonObject>());
            if (page.Field("NextMarker") is not { Length: > 0 } next || next == input.Field("Marker"))
            {
                return items;
            }

            input["Marker"] = next;
        }
    }

    public Task<List<JsonObject>> TagsAsync(string key) => ListAsync("Tags", key, "ListResourceTags");

    public async Task<string> PolicyAsync(string key) =>
        (await CallAsync("GetKeyPolicy", key, new() { ["PolicyName"] = "default" }).ConfigureAwait(false)).Field("Policy");

    public void Dispose() => _connection.Dispose();
}
