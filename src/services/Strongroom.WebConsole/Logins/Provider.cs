using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using Microsoft.IdentityModel.Protocols;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;
using Strongroom.Files;

namespace Strongroom.WebConsole.Logins;

/// <summary>Sends requests to an OpenID Connect provider.</summary>
internal sealed class Provider(ProviderSettings settings) : IDocumentRetriever, IDisposable
{
    private readonly HttpClient _http = new(CreateHandler(settings)) { Timeout = TimeSpan.FromSeconds(30), MaxResponseContentBufferSize = 1 << 20 };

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

    /// <summary>Reads the provider's endpoints and keys. Nothing is cached, so a new or withdrawn key counts from the next login.</summary>
    public async Task<OpenIdConnectConfiguration> DiscoverAsync(CancellationToken cancel)
    {
        try
        {
            var address = settings.Issuer.TrimEnd('/') + "/.well-known/openid-configuration";
            var found = await OpenIdConnectConfigurationRetriever.GetAsync(address, retriever: this, cancel);
            return found.Issuer == settings.Issuer
                ? found
                : throw new RefusedException($"The identity provider calls itself '{found.Issuer}', but the console expects '{settings.Issuer}'.");
        }
        catch (Exception malformed) when (malformed is JsonException or ArgumentException)
        {
            throw new RefusedException($"The identity provider's configuration or keys can't be read: {malformed.Message}");
        }
    }

    public static Uri RequireHttps(string? endpoint) =>
        Uri.TryCreate(endpoint, UriKind.Absolute, out var address) && ConsoleSettings.IsSecureUrl(address)
            ? address
            : throw new RefusedException($"The identity provider's endpoint '{endpoint}' is not an https URL.");

    public async Task<string> GetDocumentAsync(string address, CancellationToken cancel) => (await GetAsync(address, accessToken: null, cancel)).ToJsonString();

    public async Task<JsonObject> GetAsync(string address, string? accessToken, CancellationToken cancel)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, RequireHttps(address));
        request.Headers.Authorization = accessToken is null ? null : new AuthenticationHeaderValue("Bearer", accessToken);
        return await SendAsync(request, cancel);
    }

    public async Task<(string Id, string Access)> RedeemCodeAsync(OpenIdConnectConfiguration discovered, OpenIdConnectMessage grant, CancellationToken cancel)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, RequireHttps(discovered.TokenEndpoint));
        var methods = discovered.TokenEndpointAuthMethodsSupported;
        var prefersBasic = methods.Contains("client_secret_basic") || !methods.Contains("client_secret_post");
        if (settings.ClientSecret is { } secret && prefersBasic)
        {
            // RFC 6749 2.3.1
            var credentials = $"{Uri.EscapeDataString(settings.ClientId)}:{Uri.EscapeDataString(secret)}";
            request.Headers.Authorization = new AuthenticationHeaderValue("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(credentials)));
        }
        else
        {
            grant.ClientId = settings.ClientId;
            grant.ClientSecret = settings.ClientSecret;
        }

        request.Content = new FormUrlEncodedContent(grant.Parameters);
        var tokens = await SendAsync(request, cancel);
        return (tokens.Text("id_token"), tokens.Text("access_token"));
    }

    public void Dispose() => _http.Dispose();

    private static SocketsHttpHandler CreateHandler(ProviderSettings settings)
    {
        var handler = new Outgoing().CreateHandler();
        handler.UseProxy = !new Uri(settings.Issuer).IsLoopback;
        handler.SslOptions.CertificateChainPolicy = settings.Authorities is { } pem ? PrivateCa.Policy(pem) : MachineCas.Policy();
        return handler;
    }

    private async Task<JsonObject> SendAsync(HttpRequestMessage request, CancellationToken cancel)
    {
        try
        {
            using var response = await _http.SendAsync(request, cancel);
            var answer = Parse(Encoding.UTF8.GetString(await response.Content.ReadAsByteArrayAsync(cancel)));
            if (!response.IsSuccessStatusCode || answer is null)
            {
                var status = (int)response.StatusCode;
                throw new RefusedException($"The identity provider answered {request.RequestUri} with status {status}. {answer.Text("error")}");
            }

            return answer;
        }
        catch (Exception failed) when (failed is HttpRequestException || (failed is TaskCanceledException && !cancel.IsCancellationRequested))
        {
            throw new RefusedException($"The identity provider at {request.RequestUri} can't be reached: {failed.GetBaseException().Message}");
        }
    }
}
