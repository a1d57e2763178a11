using System.Buffers.Binary;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Aws;
using Strongroom.Deployment.Servers.KmipServing;
using Strongroom.Files;
using Strongroom.Kmip;
using static Strongroom.Kmip.KmipTag;
using Operation = Strongroom.Kmip.Operation;

namespace Strongroom.Migration.KmipObjects;

/// <summary>A client for KMIP 1.x. It connects at its first call.</summary>
internal sealed class KmipConnection(KmipAddress address, CancellationToken cancel) : IDisposable
{
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromMinutes(2);

    private X509Certificate2? _certificate;
    private SslStream? _tls;

    /// <summary>The protocol version without its dot: 14 is KMIP 1.4.</summary>
    public int Version { get; private set; } = 14;

    /// <summary>Chooses the newest version 1.x that the server speaks.</summary>
    public async Task NegotiateAsync()
    {
        using var buffers = new KmipBatch();
        try
        {
            Version = 11; // 11 means KMIP 1.1, the first version with Discover Versions.
            var offered = (await CallAsync(buffers, Operation.DiscoverVersions)).All(ProtocolVersion);
            Version = offered.Select(Versions.Read).Where(version => version < 20).Max() ?? 11;
        }
        catch (AwsException)
        {
            Version = 10; // KMIP 1.0 lacks this operation.
        }
    }

    /// <param name="secrets">Takes the buffers of the request and the response, and clears them later.</param>
    /// <exception cref="AwsException">The server has refused the request. The code is its <see cref="Reason"/>.</exception>
    /// <exception cref="RefusalException">The connection has failed.</exception>
    public async Task<Ttlv> CallAsync(KmipBatch secrets, Operation operation, params Ttlv?[] fields)
    {
        var request = Ttlv.Of(
            RequestMessage,
            Ttlv.Of(RequestHeader, Versions.Write(Version), Ttlv.Of(BatchCount, 1)),
            Ttlv.Of(BatchItem, Ttlv.Of(KmipTag.Operation, operation), Ttlv.Of(RequestPayload, fields))
        );
        var response = await ExchangeAsync(secrets.ClearAfterResponse(TtlvCodec.WriteSecret(request)), secrets);
        var answer = TtlvCodec.ReadResponse(response).Require(BatchItem, ItemType.Structure);
        var reason = unchecked((Reason?)answer.Find(ResultReason, type: null)?.Number) ?? Reason.GeneralFailure;
        if (answer.Require(ResultStatus, ItemType.Enumeration).Number != 0)
        {
            var message = answer.Find(ResultMessage, type: null)?.Text ?? $"{reason}";
            throw Refusals.Of(reason, $"{address.Server} refused {operation}: {message}");
        }

        return answer.Find(ResponsePayload, ItemType.Structure) ?? Ttlv.Of(ResponsePayload);
    }

    public void Dispose()
    {
        _tls?.Dispose();
        _certificate?.Dispose();
    }

    private async Task<byte[]> ExchangeAsync(ReadOnlyMemory<byte> request, KmipBatch secrets)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        timeout.CancelAfter(AnswerWithin);
        try
        {
            var tls = _tls ?? await ConnectAsync(timeout.Token);
            var head = new byte[TtlvCodec.HeadSize];
            await tls.WriteAsync(request, timeout.Token);
            await tls.ReadExactlyAsync(head, timeout.Token);
            var length = BinaryPrimitives.ReadInt32BigEndian(head.AsSpan(4)); // after the tag and the type
            if (length is < 0 or > TtlvCodec.MaxResponseSize - TtlvCodec.HeadSize)
            {
                throw new IOException("Its response is too large, or is not KMIP.");
            }

            var response = secrets.NewSecret(head.Length + length);
            head.CopyTo(response, 0);
            await tls.ReadExactlyAsync(response.AsMemory(head.Length), timeout.Token);
            return response;
        }
        catch (Exception failed)
            when (!cancel.IsCancellationRequested
                && failed is IOException or SocketException or AuthenticationException or CryptographicException or OperationCanceledException
            )
        {
            var cause = timeout.IsCancellationRequested ? "it does not answer." : failed.GetBaseException().Message;
            throw new RefusalException(
                $"The connection to {address.Server} has failed: {cause}",
                $"Check the address, and ca.crt and client.pem in {address.Folder}.",
                failed
            );
        }
    }

    private async Task<SslStream> ConnectAsync(CancellationToken timeout)
    {
        if (!Uri.TryCreate($"kmip://{address.Server}", UriKind.Absolute, out var server) || server is not { PathAndQuery: "/", Host.Length: > 0 })
        {
            throw new RefusalException($"'{address.Server}' does not have the form HOST:PORT.");
        }

        var clientPem = Path.Combine(address.Folder, "client.pem");
        var chain = new X509Certificate2Collection();
        chain.ImportFromPemFile(clientPem);
        _certificate = X509Certificate2.CreateFromPemFile(clientPem);
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = address.Name ?? server.IdnHost,
            ClientCertificateContext = CertificateContext.Create(_certificate, chain),
            CertificateChainPolicy = PrivateCa.Policy(SavedText.ReadPemFile(Path.Combine(address.Folder, "ca.crt")), offline: true),
        };
        var port = server.Port < 0 ? KmipSetup.DefaultPort : server.Port;
        _tls = await new Outgoing { ReadTls = () => options }.ConnectTlsAsync(new(server.IdnHost, port), timeout);
        return _tls;
    }
}
