using System.Net;
using System.Text.Json;
using Strongroom.Aws;
using Strongroom.Files;

namespace Strongroom.Migration.Tokens;

/// <summary>Calls the transit engine of the Vault that the variables of Vault's own client name.</summary>
internal sealed class TransitClient : IDisposable
{
    private const int MaxAnswerLength = 32 << 20;
    private readonly HttpClient _http;
    private readonly CancellationToken _cancel;

    public TransitClient(string mount, Func<string, string?> variable, CancellationToken cancel)
    {
        _cancel = cancel;
        var address = Required("VAULT_ADDR");
        if (!Uri.TryCreate($"{address.TrimEnd('/')}/v1/{mount.Trim('/')}/", UriKind.Absolute, out var engine) || engine.Scheme is not ("https" or "http"))
        {
            throw new RefusalException($"VAULT_ADDR is not a URL: {address}");
        }

        var handler = PrivateCa.Handler(variable("VAULT_CACERT") is { Length: > 0 } authorities ? authorities : null);
        handler.AllowAutoRedirect = false; // a redirect would take the token to another server
        _http = new HttpClient(handler) { BaseAddress = engine, MaxResponseContentBufferSize = MaxAnswerLength };
        _http.DefaultRequestHeaders.TryAddWithoutValidation("X-Vault-Token", Required("VAULT_TOKEN"));
        if (variable("VAULT_NAMESPACE") is { Length: > 0 } vaultNamespace)
        {
            _http.DefaultRequestHeaders.TryAddWithoutValidation("X-Vault-Namespace", vaultNamespace);
        }

        string Required(string name) =>
            variable(name) is { Length: > 0 } value ? value : throw new RefusalException($"{name} is not set.", "Set it as for Vault's own client.");
    }

    /// <summary>Returns the member <c>data</c> of the answer, which is empty if Vault sent none.</summary>
    /// <exception cref="RefusalException">Vault refused the request or did not answer.</exception>
    public Task<JsonObject> CallAsync(HttpMethod method, string path, JsonObject? input = null) => SendAsync(method, path, input, _cancel);

    /// <summary>Makes a call even if the migration is cancelled. The timeout of HttpClient still applies.</summary>
    /// <exception cref="RefusalException">Vault refused the request or did not answer.</exception>
    public Task CallDespiteCancelAsync(HttpMethod method, string path, JsonObject? input = null) => SendAsync(method, path, input, CancellationToken.None);

    public void Dispose() => _http.Dispose();

    private async Task<JsonObject> SendAsync(HttpMethod method, string path, JsonObject? input, CancellationToken cancel)
    {
        using var request = new HttpRequestMessage(method, path) { Content = input is null ? null : new ByteArrayContent(JsonText.Bytes(input)) };
        try
        {
            using var response = await _http.SendAsync(request, cancel);
            var body = await response.Content.ReadAsByteArrayAsync(cancel);
            var answer = body is [] ? [] : JsonNode.Parse(body) as JsonObject ?? throw new JsonException("The answer is not an object.");
            var errors = answer["errors"] as JsonArray;

            // Vault answers an empty list with 404 and no errors.
            var isEmptyList = response.StatusCode == HttpStatusCode.NotFound && errors is [] && path.EndsWith("list=true", StringComparison.Ordinal);
            if (!response.IsSuccessStatusCode && !isEmptyList)
            {
                var causes = string.Join("; ", errors ?? []).Trim();
                throw new RefusalException($"Vault refused {method} {path} with status {(int)response.StatusCode}: {causes}");
            }

            return answer["data"] as JsonObject ?? [];
        }
        catch (Exception error) when (error is HttpRequestException or JsonException || (error is TaskCanceledException && !cancel.IsCancellationRequested))
        {
            throw new RefusalException(
                $"There is no answer of a Vault at {_http.BaseAddress}: {error.GetBaseException().Message}",
                "Check VAULT_ADDR and VAULT_CACERT.",
                error
            );
        }
    }
}
