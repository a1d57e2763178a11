using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Aws.Serving;
using Strongroom.Aws.Tls;

namespace Strongroom.Kms.Tests;

/// <summary>
/// A third party's external key store proxy: it answers as a test says, or returns its input as the ciphertext. Its IVs and metadata are as long as the
/// specification allows.
/// </summary>
internal sealed class FakeProxy : IAsyncDisposable
{
    private static readonly byte[] Iv = new byte[16],
        Tag = new byte[16],
        Metadata = new byte[20];
    private readonly WebApplication _application;

    private FakeProxy(IPEndPoint endPoint, TestAuthority authority)
    {
        EndPoint = endPoint;
        var chain = SslStreamCertificateContext.Create(authority.IssueServer(endPoint.Address), null, offline: true);
        _application = WebServer.Create(endPoint, new TlsServer(() => chain), AnswerAsync, NullLoggerFactory.Instance);
    }

    public IPEndPoint EndPoint { get; }

    /// <summary>Replaces the proxy's answers. If null, the proxy answers normally.</summary>
    public RequestDelegate? Instead { get; set; }

    /// <summary>For each request: its path, the operation of KMS that it is for, and the access key that signed it.</summary>
    public ConcurrentQueue<(string Path, string Operation, string Signer)> Requests { get; } = [];

    /// <summary>The awsPrincipalArn of each request about a key.</summary>
    public ConcurrentQueue<string> Principals { get; } = [];

    /// <summary>Bytes that it appends to each ciphertext and plaintext, as a broken proxy might.</summary>
    public byte[] Padding { get; set; } = [];

    public static async Task<FakeProxy> StartAsync(TestAuthority authority)
    {
        var proxy = new FakeProxy(new IPEndPoint(TestHsm.RandomLoopback(), 8443), authority);
        await proxy._application.StartAsync(TestContext.Current.CancellationToken);
        return proxy;
    }

    /// <summary>Answers with an error of the specification.</summary>
    public static RequestDelegate Refuse(int status, string name) =>
        http => WriteAsync(http, status, new JsonObject { ["errorName"] = name, ["errorMessage"] = "for the log" });

    public ValueTask DisposeAsync() => _application.DisposeAsync();

    private static Task WriteAsync(HttpContext http, int status, JsonObject answer)
    {
        (http.Response.StatusCode, http.Response.ContentType) = (status, "application/json");
        return http.Response.WriteAsync(answer.ToJsonString(), http.RequestAborted);
    }

    private async Task AnswerAsync(HttpContext http)
    {
        if (Instead is { } answer)
        {
            await answer(http);
            return;
        }

        var request = (await JsonNode.ParseAsync(http.Request.Body, cancellationToken: http.RequestAborted))!;
        var path = http.Request.Path.Value!;
        if (request["requestMetadata"]!["awsPrincipalArn"] is { } principal)
        {
            Principals.Enqueue(principal.GetValue<string>());
        }

        Requests.Enqueue(
            (
                path,
                request["requestMetadata"]!["kmsOperation"]!.GetValue<string>(),
                http.Request.Headers.Authorization.ToString().Split("Credential=")[1].Split('/')[0]
            )
        );
        await WriteAsync(
            http,
            200,
            path.Split('/')[^1] switch
            {
                "health" => new JsonObject
                {
                    ["xksProxyFleetSize"] = 1,
                    ["xksProxyVendor"] = "V",
                    ["xksProxyModel"] = "M",
                    ["ekmVendor"] = "V",
                    ["ekmFleetDetails"] = new JsonArray(
                        new JsonObject
                        {
                            ["id"] = "1",
                            ["model"] = "M",
                            ["healthStatus"] = "DEGRADED",
                        }
                    ),
                },
                "metadata" => new JsonObject
                {
                    ["keySpec"] = "AES_256",
                    ["keyUsage"] = new JsonArray("ENCRYPT", "DECRYPT", "WRAP"),
                    ["keyStatus"] = "ENABLED",
                },
                "encrypt" => Encrypted([.. Bytes(request, "plaintext"), .. Padding], Bytes(request, "additionalAuthenticatedData")),
                _ => new JsonObject
                {
                    ["plaintext"] =
                        Bytes(request, "ciphertextMetadata").Length == Metadata.Length
                            ? Convert.ToBase64String([.. Bytes(request, "ciphertext"), .. Padding])
                            : null,
                },
            }
        );
    }

    private static JsonObject Encrypted(byte[] plaintext, byte[] associated) =>
        new()
        {
            ["ciphertext"] = Convert.ToBase64String(plaintext),
            ["initializationVector"] = Convert.ToBase64String(Iv),
            ["authenticationTag"] = Convert.ToBase64String(Tag),
            ["ciphertextMetadata"] = Convert.ToBase64String(Metadata),
            ["ciphertextDataIntegrityValue"] = Convert.ToBase64String(SHA256.HashData([.. associated, .. Metadata, .. Iv, .. plaintext, .. Tag])),
        };

    private static byte[] Bytes(JsonNode request, string member) => Convert.FromBase64String(request[member]?.GetValue<string>() ?? "");
}
