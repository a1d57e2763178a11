using System.Net;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Nodes;
using Strongroom.Files;

namespace Strongroom.Aws.Clients;

/// <summary>
/// Sends requests to a KMS, either Strongroom's or AWS's. The AWS SDK can't replace this class: it reads plaintext keys into strings, which can't be
/// cleared, and it lacks Strongroom's own operations, such as CreateKeyWithId.
/// </summary>
/// <param name="retries">Null: only throttled requests are repeated.</param>
public sealed class KmsConnection(KmsAccess access, TimeProvider? time = null, KmsRetries? retries = null) : IDisposable
{
    private const int MaxAnswerSize = 1 << 20;
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(20);
    private readonly TimeProvider _time = time ?? TimeProvider.System;
    private readonly KmsRetries _retries = retries ?? KmsRetries.Throttled;
    private readonly RequestSigner _signer = new(access.AccessKeyId, access.Secret, access.Region, "kms", access.SessionToken);
    private readonly HttpClient _http = new(PrivateCa.Handler(access.Authorities)) { Timeout = RequestTimeout, MaxResponseContentBufferSize = MaxAnswerSize };

    /// <summary>Returns the answer as JSON in UTF-8. The caller must clear an answer that contains a secret.</summary>
    /// <exception cref="KmsClientException">The KMS refused the request or does not answer.</exception>
    public async Task<byte[]> CallAsync(string operation, JsonObject input, CancellationToken cancel)
    {
        var pause = new RetryPause(_retries.FirstPause, MaxPause);
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await SendAsync(operation, input, cancel);
            }
            catch (KmsClientException failed) when (attempt < _retries.Attempts && _retries.AppliesTo(failed))
            {
                var jitter = _retries.HasJitter ? RandomNumberGenerator.GetInt32(50, 101) / 100.0 : 1;
                await Task.Delay(pause.Length * jitter, _time, cancel);
                pause = pause.Next;
            }
        }
    }

    /// <summary>Calls an operation whose answer contains no secret.</summary>
    public async Task<JsonObject> CallJsonAsync(string operation, JsonObject input, CancellationToken cancel)
    {
        var answer = await CallAsync(operation, input, cancel);
        try
        {
            return answer is [] ? [] : JsonNode.Parse(answer) as JsonObject ?? [];
        }
        catch (JsonException)
        {
            throw new KmsClientException($"The server at {access.Endpoint} is not a KMS: its answer to {operation} is not JSON.");
        }
    }

    /// <summary>Returns the items of the array <paramref name="member"/> from all pages of a list.</summary>
    public async Task<List<JsonObject>> ListAsync(string operation, string member, JsonObject input, CancellationToken cancel)
    {
        List<JsonObject> items = [];
        while (true)
        {
            var page = await CallJsonAsync(operation, input, cancel);
            items.AddRange((page[member] as JsonArray ?? []).OfType<JsonObject>());
            var next = $"{page["NextMarker"]}";
            if (next is "" || next == $"{input["Marker"]}") // The last page, or a marker that would repeat forever.
            {
                return items;
            }

            input["Marker"] = next;
        }
    }

    public void Dispose() => _http.Dispose();

    private async Task<byte[]> SendAsync(string operation, JsonObject input, CancellationToken cancel)
    {
        using var request = _signer.Post(access.Endpoint, JsonText.Bytes(input), _time.GetUtcNow(), $"TrentService.{operation}");
        try
        {
            using var response = await _http.SendAsync(request, cancel);
            var answer = await response.Content.ReadAsByteArrayAsync(cancel);
            return response.StatusCode == HttpStatusCode.OK ? answer : throw ParseRefusal(operation, response.StatusCode, answer);
        }
        catch (HttpRequestException failed)
        {
            throw new KmsClientException($"The KMS at {access.Endpoint} does not answer: {ConnectionFault.Describe(failed)}")
            {
                IsTransient = failed.InnerException is not AuthenticationException,
            };
        }
        catch (TaskCanceledException) when (!cancel.IsCancellationRequested)
        {
            throw new KmsClientException($"The KMS at {access.Endpoint} did not answer {operation} within {RequestTimeout.TotalSeconds:0} s.")
            {
                IsTransient = true,
            };
        }
    }

    private static KmsClientException ParseRefusal(string operation, HttpStatusCode status, byte[] answer)
    {
        var isTransient = status is HttpStatusCode.TooManyRequests or >= HttpStatusCode.InternalServerError;
        try
        {
            var error = JsonNode.Parse(answer)!.AsObject();
            var message = (error["message"] ?? error["Message"])?.GetValue<string>() ?? "";
            var code = error["__type"]?.GetValue<string>().Split('#')[^1]; // CODE or NAMESPACE#CODE
            return new KmsClientException($"The KMS refused {operation}: {code}{(message.Length > 0 ? ": " : "")}{message}")
            {
                Code = code ?? "",
                Status = status,
                IsTransient = isTransient || code == "ThrottlingException",
            };
        }
        catch (Exception notAwsError) when (notAwsError is JsonException or InvalidOperationException or NullReferenceException)
        {
            return new KmsClientException($"The server at the KMS's address is not a KMS: it answered {operation} with HTTP status {(int)status}.")
            {
                Status = status,
                IsTransient = isTransient,
            };
        }
    }
}
