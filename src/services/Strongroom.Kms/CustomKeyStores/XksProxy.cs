using System.Net;
using System.Security.Authentication;
using System.Text.Json;
using Strongroom.Files;

namespace Strongroom.Kms.CustomKeyStores;

/// <summary>Sends requests to an external key store proxy, as AWS's specification for such proxies defines them.</summary>
internal sealed class XksProxy(ProxySettings settings, string region, ProxyNetwork network) : IDisposable
{
    private const string Service = "kms-xks-proxy";
    private const int MaxAnswerLength = 32 * 1024;

    private readonly HttpClient _http = new(network.CreateHandler()) { Timeout = network.AnswerWithin, MaxResponseContentBufferSize = MaxAnswerLength };

    /// <exception cref="ProxyRefusal">The proxy is not healthy, or is not what the settings say.</exception>
    public async Task CheckHealthAsync(string request, string operation, CancellationToken cancel)
    {
        var metadata = new JsonObject { ["kmsRequestId"] = request, ["kmsOperation"] = operation };
        var answer = await AskAsync("health", new JsonObject { ["requestMetadata"] = metadata }, cancel);
        if (answer["ekmFleetDetails"] is not JsonArray { Count: > 0 } fleet || answer["xksProxyFleetSize"] is null)
        {
            throw new ProxyRefusal(ProxyRefusal.Malformed, "the health status lacks members");
        }

        if (fleet.All(manager => manager?["healthStatus"]?.ToString() == "UNAVAILABLE"))
        {
            throw new ProxyRefusal(ProxyRefusal.Unreachable, "the external key manager is not available");
        }
    }

    /// <summary>Sends a metadata, encrypt or decrypt request for the external key with this id.</summary>
    /// <exception cref="ProxyRefusal">The proxy refuses, or does not give a valid answer.</exception>
    public Task<JsonObject> AskAsync(string key, string operation, JsonObject body, CancellationToken cancel) =>
        AskAsync($"keys/{key}/{operation}", body, cancel);

    public void Dispose() => _http.Dispose();

    private async Task<JsonObject> AskAsync(string path, JsonObject body, CancellationToken cancel)
    {
        var target = new Uri($"{settings.Endpoint}{settings.Path}/{path}");
        using var request = new RequestSigner(settings.AccessKeyId, settings.Secret, region, Service).Post(target, JsonText.Bytes(body), DateTimeOffset.UtcNow);
        try
        {
            using var response = await _http.SendAsync(request, cancel);
            var content = await response.Content.ReadAsByteArrayAsync(cancel);
            var answer = JsonNode.Parse(content, documentOptions: new() { MaxDepth = 8 }) as JsonObject;
            if (response.StatusCode == HttpStatusCode.OK && answer is not null)
            {
                return answer;
            }

            var error = answer?.OptionalText("errorName") ?? ProxyRefusal.Malformed;
            var message = answer?.OptionalText("errorMessage");
            throw new ProxyRefusal(error, $"{target}: {(int)response.StatusCode} {message}");
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            throw new ProxyRefusal(ProxyRefusal.TimedOut, $"{target}: no answer within {_http.Timeout.TotalMilliseconds} ms");
        }
        catch (HttpRequestException invalid) when (invalid.HttpRequestError is HttpRequestError.InvalidResponse or HttpRequestError.ConfigurationLimitExceeded)
        {
            throw new ProxyRefusal(ProxyRefusal.Malformed, $"{target}: {invalid.Message}");
        }
        catch (HttpRequestException failed)
        {
            var error = failed.InnerException is AuthenticationException ? ProxyRefusal.Tls : ProxyRefusal.Unreachable;
            throw new ProxyRefusal(error, $"{target}: {ConnectionFault.Describe(failed)}");
        }
        catch (Exception malformed) when (malformed is JsonException or InvalidOperationException or FormatException)
        {
            throw new ProxyRefusal(ProxyRefusal.Malformed, $"{target}: {malformed.Message}");
        }
    }
}
