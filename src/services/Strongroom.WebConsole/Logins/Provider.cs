using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using Strongroom.Files;

namespace Strongroom.WebConsole.Logins;

/// <summary>Sends requests to an OpenID Connect provider.</summary>
internal sealed class Provider(ProviderSettings settings) : IDisposable
{
    private readonly HttpClient _http = new(HandlerOf(settings)) { Timeout = TimeSpan.FromSeconds(30), MaxResponseContentBufferSize = 1 << 20 };

    /// <summary>Returns null if the text is not a JSON object.</summary>
    public static JsonObject? Parse(string json)
    {
        try
        {
            return JsonNode.Parse(json, documentOptions: new JsonDocumentOptions { AllowDuplicateProperties = false }) as JsonObject;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>OpenID Connect Discovery 4.</summary>
    public async Task<(Uri Authorization, Uri Token)> DiscoverAsync(CancellationToken cancel)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, settings.Issuer.TrimEnd('/') + "/.well-known/openid-configuration");
        var document = await SendAsync(request, cancel);
        return document.Text("issuer") == settings.Issuer
            ? (Endpoint("authorization_endpoint"), Endpoint("token_endpoint"))
            : throw new RefusedException($"The identity provider calls itself '{document.Text("issuer")}', but the console expects '{settings.Issuer}'.");

        Uri Endpoint(string name) =>
            Uri.TryCreate(document.Text(name), UriKind.Absolute, out var address) && ConsoleSettings.IsProtected(address)
                ? address
                : throw new RefusedException($"The identity provider's {name} is not an https URL.");
    }

    /// <summary>Returns the ID token for an authorization code.</summary>
    public async Task<string> RedeemAsync(string code, string verifier, string callback, CancellationToken cancel)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, (await DiscoverAsync(cancel)).Token);
        Dictionary<string, string> form = new()
        {
            ["grant_type"] = "authorization_code",
            ["code"] = code,
            ["redirect_uri"] = callback,
            ["code_verifier"] = verifier,
        };
        if (settings.ClientSecret is { } secret)
        {
            // RFC 6749 2.3.1
            var credentials = $"{Uri.EscapeDataString(settings.ClientId)}:{Uri.EscapeDataString(secret)}";
            request.Headers.Authorization = new AuthenticationHeaderValue("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(credentials)));
        }
        else
        {
            form["client_id"] = settings.ClientId;
        }

        request.Content = new FormUrlEncodedContent(form);
        return (await SendAsync(request, cancel)).Text("id_token");
    }

    public void Dispose() => _http.Dispose();

    private static SocketsHttpHandler HandlerOf(ProviderSettings settings)
    {
        var handler = new SocketsHttpHandler { AllowAutoRedirect = false, UseProxy = !new Uri(settings.Issuer).IsLoopback };
        if (settings.Authorities is { } authorities)
        {
            handler.SslOptions.CertificateChainPolicy = PrivateCa.Policy(authorities);
        }

        return handler;
    }

    private async Task<JsonObject> SendAsync(HttpRequestMessage request, CancellationToken cancel)
    {
        try
        {
            using var response = await _http.SendAsync(request, cancel);
            var answer = Parse(Encoding.UTF8.GetString(await response.Content.ReadAsByteArrayAsync(cancel)));
            return response.IsSuccessStatusCode && answer is not null
                ? answer
                : throw new RefusedException(
                    $"The identity provider answered {request.RequestUri} with status {(int)response.StatusCode}. {answer.Text("error")}"
                );
        }
        catch (Exception failed) when (failed is HttpRequestException || (failed is TaskCanceledException && !cancel.IsCancellationRequested))
        {
            throw new RefusedException($"The identity provider at {request.RequestUri} can't be reached: {failed.GetBaseException().Message}");
        }
    }
}
