using System.Buffers;
using System.Diagnostics;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Strongroom.Client.Connections;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Protocol;

/// <summary>The .NET client's connection when the server updates the TLS keys. The server is s_server, and the test types its replies.</summary>
[SystemTest(Needs.Processes)]
public sealed class KeyUpdateTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Calls_continue_in_both_directions_after_key_updates(bool hasOwnThread)
    {
        using var folder = new TestFolder();
        using var customer = new TestAuthority("customer");
        using var certificate = customer.IssueServer(IPAddress.Loopback);
        using var key = (AsymmetricAlgorithm?)certificate.GetECDsaPrivateKey() ?? certificate.GetRSAPrivateKey()!;
        File.WriteAllText(folder.File("server.pem"), $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}");
        var at = new IPEndPoint(TestHsm.RandomLoopback(), 2223);
        using var server = Process.Start(
            new ProcessStartInfo("stdbuf", ["-o0", "openssl", "s_server", "-accept", at.ToString(), "-cert", folder.File("server.pem")])
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
                StandardOutputEncoding = Encoding.Latin1,
            }
        )!;
        try
        {
            await ExpectAsync(server, "ACCEPT");
            var stream = await SecureStream.OpenAsync(at, null, TestHsm.Trust(customer, null), null, Cancel, Cancel);
            await using var connection = new Connection(stream, "s_server", new SeenPosition(), hasOwnThread);
            for (var id = 1UL; id <= 3; id++)
            {
                var data = Encoding.ASCII.GetBytes($"request {id}");
                var call = connection.CallAsync<EchoRequest, EchoReply>(id, new(data), Waiting.Limit, Cancel);
                await ExpectAsync(server, $"request {id}");

                // K sends a KeyUpdate that asks the client to update its keys too.
                await TypeAsync(server, "K\n"u8.ToArray());
                await ExpectAsync(server, "SSL_do_handshake -> 1");
                var reply = new ArrayBufferWriter<byte>();
                new FrameWriter().Reply(reply, id, 1, 1, new EchoReply(data));
                await TypeAsync(server, reply.WrittenMemory);
                Assert.Equal(data, (await call).Data.ToArray());
            }
        }
        finally
        {
            server.Kill();
        }
    }

    private static async Task TypeAsync(Process server, ReadOnlyMemory<byte> input)
    {
        await server.StandardInput.BaseStream.WriteAsync(input, Cancel);
        await server.StandardInput.BaseStream.FlushAsync(Cancel);
    }

    private static async Task ExpectAsync(Process server, string text)
    {
        var (output, next) = ("", new char[1]);
        while (!output.EndsWith(text, StringComparison.Ordinal))
        {
            Assert.True(await server.StandardOutput.ReadAsync(next, Cancel).AsTask().WaitAsync(Waiting.Limit, Cancel) > 0, output);
            output += next[0];
        }
    }
}
