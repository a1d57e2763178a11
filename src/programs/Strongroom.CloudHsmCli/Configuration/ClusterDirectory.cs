using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using Strongroom.Files;

namespace Strongroom.CloudHsmCli.Configuration;

/// <summary>
/// Asks the CloudHSM API for the addresses of a cluster's HSMs (DescribeClusters, AWS JSON 1.1), as AWS's configure tools do. The
/// credentials come from the environment: AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and optionally AWS_SESSION_TOKEN. The variables for the
/// endpoint and AWS_CA_BUNDLE work as in the AWS SDKs.
/// </summary>
internal static class ClusterDirectory
{
    private const string Service = "cloudhsm";
    private const string Target = "BaldrApiService.DescribeClusters";
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(15);

    /// <exception cref="CommandRefusedException">No credentials, no answer, or no address of this cluster.</exception>
    public static async Task<HostAndPort[]> FetchAddressesAsync(string clusterId, string? region, string? endpoint, CancellationToken cancel)
    {
        region ??= Variable("AWS_REGION") ?? Variable("AWS_DEFAULT_REGION") ?? "us-east-1";
        var ignoresVariables = string.Equals(Variable("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS"), "true", StringComparison.OrdinalIgnoreCase);
        if (!ignoresVariables)
        {
            endpoint ??= Variable("AWS_ENDPOINT_URL_CLOUDHSM_V2") ?? Variable("AWS_ENDPOINT_URL");
        }

        if (!Uri.TryCreate(endpoint ?? $"https://cloudhsmv2.{region}.amazonaws.com", UriKind.Absolute, out var url) || url.Scheme is not ("http" or "https"))
        {
            throw new CommandRefusedException(
                $"The endpoint (--endpoint, AWS_ENDPOINT_URL_CLOUDHSM_V2, AWS_ENDPOINT_URL) must be the URL of a CloudHSM API, not {endpoint}"
            );
        }

        var body = new JsonObject { ["Filters"] = new JsonObject { ["clusterIds"] = new JsonArray(JsonValue.Create(clusterId)) } }.ToJsonString();
        using var connections = new SocketsHttpHandler { SslOptions = new SslClientAuthenticationOptions { CertificateChainPolicy = ReadCaBundlePolicy() } };
        using var http = new HttpClient(connections) { Timeout = RequestTimeout };
        using var request = CreateSignedRequest(url, region, Encoding.UTF8.GetBytes(body));
        try
        {
            using var answer = await http.SendAsync(request, cancel);
            var text = await answer.Content.ReadAsStringAsync(cancel);
            return answer.IsSuccessStatusCode
                ? ReadAddresses(clusterId, JsonNode.Parse(text))
                : throw new CommandRefusedException($"The CloudHSM API at {url.Host} refused: {ReadErrorMessage(text)} (HTTP {(int)answer.StatusCode})");
        }
        catch (Exception e)
            when ((e is HttpRequestException or TaskCanceledException or JsonException or InvalidOperationException) && !cancel.IsCancellationRequested)
        {
            throw new CommandRefusedException(
                $"The CloudHSM API at {url.Host} did not return the addresses of {clusterId}: {e.Message}. Give the address of an HSM instead: -a ADDRESS",
                e
            );
        }
    }

    // Returns null to use the CAs of the system.
    private static X509ChainPolicy? ReadCaBundlePolicy()
    {
        if (Variable("AWS_CA_BUNDLE") is not { } file)
        {
            return null;
        }

        try
        {
            return PrivateCa.Policy(SavedText.ReadPemFile(file), offline: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or CryptographicException or InvalidDataException)
        {
            throw new CommandRefusedException($"AWS_CA_BUNDLE: {file} can't be read: {e.Message}", e);
        }
    }

    private static HostAndPort[] ReadAddresses(string clusterId, JsonNode? answer)
    {
        var cluster = answer?["Clusters"]?.AsArray().FirstOrDefault(entry => (string?)entry?["ClusterId"] == clusterId)
            ?? throw new CommandRefusedException($"The CloudHSM API knows no cluster {clusterId}");
        var hsms = cluster["Hsms"]?.AsArray() ?? [];
        var ips = hsms.Select(hsm => (string?)hsm?["EniIp"]).OfType<string>();
        var addresses = ips.Select(ip => new HostAndPort(ip, HostAndPort.DefaultPort)).ToArray();
        return addresses.Length > 0 ? addresses : throw new CommandRefusedException($"{clusterId} has no HSM with an address");
    }

    private static string ReadErrorMessage(string text)
    {
        try
        {
            var error = JsonNode.Parse(text);
            return (string?)error?["message"] ?? (string?)error?["Message"] ?? (string?)error?["__type"] ?? "without a reason";
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return "without a reason";
        }
    }

    private static HttpRequestMessage CreateSignedRequest(Uri url, string region, byte[] body)
    {
        var id = Variable("AWS_ACCESS_KEY_ID");
        var secret = Variable("AWS_SECRET_ACCESS_KEY");
        if (id is null || secret is null)
        {
            throw new CommandRefusedException(
                "To ask the CloudHSM API, set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. Or give the address of an HSM instead: -a ADDRESS"
            );
        }

        return new RequestSigner(id, secret, region, Service, Variable("AWS_SESSION_TOKEN")).Post(url, body, DateTimeOffset.UtcNow, Target);
    }

    private static string? Variable(string name) => Environment.GetEnvironmentVariable(name) is { Length: > 0 } value ? value : null;
}
