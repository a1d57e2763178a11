using System.Buffers;
using System.Net;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Strongroom.Aws.SigV4;

namespace Strongroom.Bench;

/// <summary>
/// A web server that does the minimum that a KMS must do: TLS, a check of the request's signature, and a response of the same size. Its
/// speed is the reference for the KMS's figures, so it keeps .NET's own TLS.
/// </summary>
internal static class BareEndpoint
{
    /// <summary>`strongroom-bench bare CERTIFICATE KEY BYTES`: prints its address and serves until its standard input ends.</summary>
    public static async Task RunAsync(string certificate, string key, int bytes)
    {
        var secret = Environment.GetEnvironmentVariable("AWS_SECRET_ACCESS_KEY")!;
        var answer = new byte[bytes];
        answer.AsSpan().Fill((byte)' ');
        using var identity = X509Certificate2.CreateFromPemFile(certificate, key);
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.Configure<SocketTransportOptions>(options => options.UnsafePreferInlineScheduling = true); // the same setting as the KMS
        builder
            .WebHost.UseKestrelCore()
            .UseKestrelHttpsConfiguration()
            .ConfigureKestrel(options =>
            {
                options.AddServerHeader = false;
                options.Listen(IPAddress.Loopback, 0, listen =>
                {
                    listen.Protocols = HttpProtocols.Http1;
                    listen.UseHttps(https => (https.ServerCertificate, https.SslProtocols) = (identity, SslProtocols.Tls12 | SslProtocols.Tls13));
                });
            });
        await using var application = builder.Build();
        application.Run(async http =>
        {
            var length = (int)http.Request.ContentLength!;
            var body = ArrayPool<byte>.Shared.Rent(length);
            await http.Request.Body.ReadExactlyAsync(body.AsMemory(0, length), http.RequestAborted);
            var request = SignedRequest.Of(http.Request);
            SignatureCheck.Check(request, Strongroom.Aws.SigV4.Authorization.Read(request, mayBePresigned: false), secret, body.AsSpan(0, length));
            ArrayPool<byte>.Shared.Return(body);
            http.Response.ContentType = "application/x-amz-json-1.1";
            http.Response.ContentLength = answer.Length;
            await http.Response.Body.WriteAsync(answer, http.RequestAborted);
        });
        await application.StartAsync();
        Console.WriteLine(new Uri(application.Urls.Single()).Authority);
        await Console.In.ReadToEndAsync();
    }
}
