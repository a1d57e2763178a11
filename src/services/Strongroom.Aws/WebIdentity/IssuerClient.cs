using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;
using Strongroom.Aws.Identities;
using Strongroom.Files;

namespace Strongroom.Aws.WebIdentity;

/// <summary>Fetches the keys of a registered issuer (OpenID Connect Discovery 4). It uses only https, and follows no redirects.</summary>
internal static class IssuerClient
{
    // Both requests must end within the minute for which SDKs wait.
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(25);

    /// <summary>Returns the issuer's key set, which may have no usable key.</summary>
    /// <exception cref="IdentityException">The issuer can't be reached, or does not answer with a key set.</exception>
    public static async Task<string> FetchAsync(OidcProvider provider)
    {
        var address = new Uri(provider.Url.TrimEnd('/') + "/.well-known/openid-configuration");
        using var handler = new Outgoing().CreateHandler();
        handler.UseProxy = !address.IsLoopback;
        handler.SslOptions.CertificateChainPolicy = provider.Authorities is { } pem ? PrivateCa.Policy(pem) : MachineCas.Policy();
        bool IsTrustedOrPinned(X509Chain? chain, SslPolicyErrors errors) =>
            errors == SslPolicyErrors.None || (errors == SslPolicyErrors.RemoteCertificateChainErrors && IsPinned(chain!, provider.Thumbprints));
        handler.SslOptions.RemoteCertificateValidationCallback = provider.Thumbprints is [] ? null : (_, _, chain, errors) => IsTrustedOrPinned(chain, errors);
        using var http = new HttpClient(handler) { Timeout = AnswerWithin, MaxResponseContentBufferSize = IssuerFiles.MaxLength };

        // Web application firewalls often refuse requests without this header.
        http.DefaultRequestHeaders.UserAgent.ParseAdd("Strongroom");
        try
        {
            var discovery = new OpenIdConnectConfiguration(Encoding.UTF8.GetString(await http.GetByteArrayAsync(address)));
            if (discovery.Issuer != provider.Url)
            {
                throw new IdentityException($"It names another issuer: {discovery.Issuer}");
            }

            if (!Uri.TryCreate(discovery.JwksUri, UriKind.Absolute, out var keys) || keys.Scheme != Uri.UriSchemeHttps)
            {
                throw new IdentityException("Its jwks_uri is missing, or is not an https URL.");
            }

            address = keys; // The catch block below reports this address.
            var published = Encoding.UTF8.GetString(await http.GetByteArrayAsync(address));
            var isKeySet = JsonNode.Parse(published) is JsonObject json && json.TryGetPropertyValue("keys", out var list) && list is (null or JsonArray);
            return isKeySet ? published : throw new IdentityException("The answer is not a JSON Web Key Set.");
        }
        catch (Exception failed) when (IsFetchFailure(failed))
        {
            var cause = failed is HttpRequestException ? failed.GetBaseException() : failed;
            throw new IdentityException($"{address}: {cause.Message}", failed);
        }
    }

    private static bool IsFetchFailure(Exception failed) =>
        failed is HttpRequestException or OperationCanceledException or JsonException or ArgumentException or InvalidOperationException or IdentityException;

    /// <summary>Whether the chain has one of these certificates, and its only fault is that it reaches no trusted root.</summary>
    public static bool IsPinned(X509Chain chain, string[] thumbprints) =>
        chain.ChainStatus.All(fault => fault.Status is X509ChainStatusFlags.UntrustedRoot or X509ChainStatusFlags.PartialChain)
        && chain.ChainElements.Any(element => thumbprints.Contains(element.Certificate.Thumbprint, StringComparer.OrdinalIgnoreCase));
}
