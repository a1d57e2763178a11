using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.KmipServing;
using Strongroom.Files;
using Strongroom.Kmip;

namespace Strongroom.Simulation.People;

/// <summary>A database that calls the KMIP server over TLS.</summary>
internal sealed class KmipDatabase(Site site)
{
    private SslStream? _idle;

    /// <summary>It is valid for longer than any story.</summary>
    public static X509Certificate2 Certificate { get; } = CreateCertificate();

    /// <summary>Turns the server on, without the KMS key that <c>kmip enable</c> would add to the story's keys.</summary>
    public void StartServer()
    {
        using var free = new TcpListener(new EndpointFiles(site.Layout).Read()!.Listens.Address, 0);
        free.Start();
        var port = ((IPEndPoint)free.LocalEndpoint).Port;
        free.Stop();
        var records = new EndpointFiles(site.Layout).Records;
        records.Change(all => all.With(ServiceSettings.Kind, new ServiceSettings(ServiceSettings.Kmip, records.Machine, port) { Key = KmipSetup.DefaultKey }));
    }

    /// <returns>The response's payload, or null if the server answers with the <paramref name="refusal"/>.</returns>
    public async Task<Ttlv?> CallAsync(Kmip.Operation operation, Ttlv[] payload, Reason? refusal = null)
    {
        var request = Ttlv.Of(
            KmipTag.RequestMessage,
            Ttlv.Of(KmipTag.RequestHeader, Versions.Write(20), Ttlv.Of(KmipTag.BatchCount, 1)),
            Ttlv.Of(KmipTag.BatchItem, Ttlv.Of(KmipTag.Operation, operation), Ttlv.Of(KmipTag.RequestPayload, payload))
        );
        var answer = TtlvCodec.Read(await ExchangeAsync(TtlvCodec.Write(request))).Require(KmipTag.BatchItem, null);
        return answer.Choice<Reason>(KmipTag.ResultReason) is not { } reason ? answer.Require(KmipTag.ResponsePayload, null)
            : reason == refusal ? null
            : throw new IOException($"{operation}: {reason}: {answer.Require(KmipTag.ResultMessage, null).Text}");
    }

    public void Disconnect() => Interlocked.Exchange(ref _idle, null)?.Dispose();

    private static X509Certificate2 CreateCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return new CertificateRequest("CN=database", key, HashAlgorithmName.SHA256).CreateSelfSigned(
            DateTimeOffset.UnixEpoch,
            DateTimeOffset.UnixEpoch.AddYears(1000)
        );
    }

    // Two acts that run together get a connection each.
    private async Task<byte[]> ExchangeAsync(byte[] request)
    {
        var stream = Interlocked.Exchange(ref _idle, null) ?? await ConnectAsync();
        try
        {
            await stream.WriteAsync(request);
            var response = new byte[TtlvCodec.HeadSize];
            await stream.ReadExactlyAsync(response);
            Array.Resize(ref response, TtlvCodec.HeadSize + System.Buffers.Binary.BinaryPrimitives.ReadInt32BigEndian(response.AsSpan(4)));
            await stream.ReadExactlyAsync(response.AsMemory(TtlvCodec.HeadSize));
            stream = Interlocked.Exchange(ref _idle, stream);
            return response;
        }
        finally
        {
            stream?.Dispose();
        }
    }

    private async Task<SslStream> ConnectAsync()
    {
        var files = new EndpointFiles(site.Layout);
        var tcp = new TcpClient { NoDelay = true };
        try
        {
            var host = new Uri(files.Read()!.Url).Host;
            await tcp.ConnectAsync(host, new KmipSetup(site.Layout, TimeProvider.System).Read().Listens.Port);
            var stream = new SslStream(tcp.GetStream());
            await stream.AuthenticateAsClientAsync(
                new SslClientAuthenticationOptions
                {
                    TargetHost = host,
                    ClientCertificateContext = SslStreamCertificateContext.Create(Certificate, null, offline: true),
                    CertificateChainPolicy = PrivateCa.Policy(await File.ReadAllTextAsync(files.Authority), offline: true),
                }
            );
            return stream;
        }
        catch
        {
            tcp.Dispose();
            throw;
        }
    }
}
