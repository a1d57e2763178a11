using System.Net;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.Json.Nodes;
using Strongroom.Aws.Signatures;

namespace Strongroom.Aws.Clients;

/// <summary>Sends requests to a KMS, either Strongroom's or AWS's.</summary>
public sealed class KmsConnection : IDisposable
{
    private const string Service = "kms";
    private const int LongestAnswer = 1 << 20;
    private static readonly TimeSpan Within = TimeSpan.FromSeconds(30);
    private readonly KmsAccess _access;
    private readonly HttpClient _http;

    public KmsConnection(KmsAccess access)
    {
        ArgumentNullException.ThrowIfNull(access);
        _access = access;
        var handler = new SocketsHttpHandler { UseProxy = false };
        if (access.Authorities is { } file)
        {
            var authorities = new X509Certificate2Collection();
            authorities.ImportFromPemFile(file);
            handler.SslOptions.CertificateChainPolicy = new X509ChainPolicy
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                RevocationMode = X509RevocationMode.NoCheck,
            };
            handler.SslOptions.CertificateChainPolicy.CustomTrustStore.AddRange(authorities);
        }

        _http = new HttpClient(handler) { Timeout = Within, MaxResponseContentBufferSize = LongestAnswer };
    }

    /// <param name="operation">Name of an operation of the KMS API.</param>
    /// <param name="input">The operation's input.</param>
    /// <returns>The response in JSON.</returns>
    /// <exception cref="KmsClientException">The KMS refused the request or does not answer.</exception>
    public async Task<byte[]> CallAsync(string operation, JsonObject input, CancellationToken cancel)
    {
        var body = JsonText.Bytes(input);
        var date = ClientSignature.Date(DateTimeOffset.UtcNow);
        List<(string Name, string Value)> headers = [("X-Amz-Target", $"TrentService.{operation}")];
        if (_access.SessionToken is { } token)
        {
            headers.Add(("X-Amz-Security-Token", token));
        }

        using var request = new HttpRequestMessage(HttpMethod.Post, _access.Endpoint)
        {
            Content = new ByteArrayContent(body) { Headers = { { "Content-Type", "application/x-amz-json-1.1" } } },
        };
        request.Headers.TryAddWithoutValidation("X-Amz-Date", date);
        headers.ForEach(header => request.Headers.TryAddWithoutValidation(header.Name, header.Value));
        request.Headers.TryAddWithoutValidation(
            "Authorization",
            ClientSignature.Of(_access.AccessKeyId, _access.Secret, (_access.Region, Service), request.RequestUri!, date, body, headers)
        );
        try
        {
            using var response = await _http.SendAsync(request, cancel);
            var answer = await response.Content.ReadAsByteArrayAsync(cancel);
            return response.StatusCode == HttpStatusCode.OK ? answer : throw Refusal(operation, response.StatusCode, answer);
        }
        catch (HttpRequestException failed)
        {
            throw new KmsClientException($"The KMS at {_access.Endpoint} does not answer: {failed.InnerException?.Message ?? failed.Message}")
            {
                IsTransient = failed.InnerException is not AuthenticationException,
            };
        }
        catch (TaskCanceledException) when (!cancel.IsCancellationRequested)
        {
            throw new KmsClientException($"The KMS at {_access.Endpoint} did not answer {operation} within {Within.TotalSeconds:0} s.") { IsTransient = true };
        }
    }

    public void Dispose() => _http.Dispose();

    private static KmsClientException Refusal(string operation, HttpStatusCode status, byte[] answer)
    {
        var isTransient = status is HttpStatusCode.TooManyRequests or >= HttpStatusCode.InternalServerError;
        try
        {
            var error = JsonNode.Parse(answer)!.AsObject();
            var message = (error["message"] ?? error["Message"])?.GetValue<string>() ?? "";
            var code = error["__type"]?.GetValue<string>().Split('#')[^1];
            return new KmsClientException($"The KMS refused {operation}: {code}{(message.Length > 0 ? ": " : "")}{message}")
            {
                IsTransient = isTransient || code == "ThrottlingException",
            };
        }
        catch (Exception other) when (other is JsonException or InvalidOperationException or NullReferenceException)
        {
            return new KmsClientException($"The server at the KMS's address is not a KMS: it answered {operation} with HTTP status {(int)status}.")
            {
                IsTransient = isTransient,
            };
        }
    }
}
