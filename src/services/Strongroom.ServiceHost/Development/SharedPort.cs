using System.Buffers;
using System.IO.Pipelines;
using System.Net.Sockets;
using System.Text;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;
using Strongroom.Aws.Serving;
using Strongroom.Aws.Tls;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Wire;

namespace Strongroom.ServiceHost.Development;

/// <summary>Serves HTTP, HTTPS and the HSM's protocol on one port, so a container needs to publish only one.</summary>
/// <param name="started">Waits until the deployment serves.</param>
internal sealed class SharedPort(Layout layout, Func<Task> started, ILogger log)
{
    // RFC 8446 5.1. No HTTP request begins with this byte. The header's last two bytes limit a record to 64 KiB.
    private const byte TlsHandshake = 22;
    private const int RecordHeader = 5;

    // The HSM's clients name its protocol in their ClientHello (RFC 7301), which is not encrypted.
    private static readonly byte[] HsmProtocol = Encoding.ASCII.GetBytes(ProtocolLimits.Alpn);

    private readonly ServedCertificate _certificate = new(new EndpointFiles(layout).Certificate, new EndpointFiles(layout).Key, log);

    // The certificate exists only after the start.
    private TlsServer Https => field ??= new(() => _certificate.Current);

    public async Task AcceptAsync(ConnectionContext connection, ConnectionDelegate http)
    {
        try
        {
            if (await PeekTlsRecordAsync(connection.Transport.Input) is not { } hello)
            {
                await http(connection);
                return;
            }

            await started();
            if (hello.AsSpan().IndexOf(HsmProtocol) >= 0)
            {
                await HsmRelay.RelayAsync(layout, connection);
                return;
            }

            await Https.ServeAsync(connection, http, (failed, cause) => log.HandshakeFailed(failed.RemoteEndPoint, cause));
        }
        catch (Exception closed) when (closed is IOException or SocketException or OperationCanceledException)
        {
            // One side has left. Clients of the HSM connect again by themselves.
        }
    }

    // Returns null if the connection does not begin with a whole TLS record. All bytes stay unread.
    private static async Task<byte[]?> PeekTlsRecordAsync(PipeReader input)
    {
        while (true)
        {
            var read = await input.ReadAsync();
            var bytes = read.Buffer.FirstSpan is [TlsHandshake, ..] ? read.Buffer.ToArray() : [];
            var isWhole =
                bytes is [_, _, _, var lengthHigh, var lengthLow, ..] // type, version (2 bytes), length (2 bytes)
                && bytes.Length >= RecordHeader + (lengthHigh << 8 | lengthLow);
            if (isWhole || bytes is [] || read.IsCompleted)
            {
                input.AdvanceTo(read.Buffer.Start);
                return isWhole ? bytes : null;
            }

            input.AdvanceTo(read.Buffer.Start, read.Buffer.End); // The next read waits for more of the record.
        }
    }
}
