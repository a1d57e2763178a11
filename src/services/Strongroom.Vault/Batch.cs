using Microsoft.AspNetCore.Http;
using Strongroom.Aws;

namespace Strongroom.Vault;

/// <summary>Vault's batch requests. The results are in the same order as the items, and each item has its own result or error.</summary>
internal static class Batch
{
    private const string Input = "batch_input";

    /// <summary>Processes the request itself, or each item of its batch.</summary>
    /// <param name="kind">the parameters that the request can have</param>
    /// <param name="work">called after the parameters were checked</param>
    /// <exception cref="VaultRefusal">The request is empty, or the client may not do this.</exception>
    public static async Task<VaultAnswer> AnswerAsync(JsonObject request, TransitRequest kind, Func<JsonObject, Task<JsonObject>> work)
    {
        if (!request.ContainsKey(Input))
        {
            kind.Check(request);
            return new VaultAnswer(StatusCodes.Status200OK, await work(request));
        }

        if (request[Input] is not JsonArray { Count: > 0 } batch || batch.Any(item => item is not JsonObject))
        {
            throw Parameters.Invalid($"{Input} is not a list of objects");
        }

        kind.CheckBatch(request);
        var results = new JsonArray();
        var failed = 0;
        foreach (var item in batch.OfType<JsonObject>())
        {
            JsonObject result;
            try
            {
                kind.Check(item);
                result = await work(item);
            }
            catch (Exception wrong) when (ToRefusal(wrong) is { Status: StatusCodes.Status400BadRequest } refusal)
            {
                result = new JsonObject { ["error"] = refusal.Message };
                failed++;
            }

            if (item["reference"] is { } reference)
            {
                result["reference"] = reference.DeepClone();
            }

            results.Add((JsonNode)result);
        }

        return new VaultAnswer(StatusOf(request, failed, batch.Count), new JsonObject { ["batch_results"] = results });
    }

    // A client can choose the status of a partial failure. If all items fail, it is always 400.
    private static int StatusOf(JsonObject request, int failed, int total)
    {
        if (failed == 0)
        {
            return StatusCodes.Status200OK;
        }

        var wanted = failed < total ? request.Number("partial_failure_response_code") : null;
        return wanted is >= 200 and < 600 ? wanted.Value : StatusCodes.Status400BadRequest;
    }

    private static VaultRefusal? ToRefusal(Exception error) => error is AwsException refusal ? VaultRefusal.Of(refusal) : error as VaultRefusal;
}
