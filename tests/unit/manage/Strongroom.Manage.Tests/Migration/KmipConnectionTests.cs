using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Kmip;
using Strongroom.Migration.KmipObjects;

namespace Strongroom.Manage.Tests.Migration;

public sealed class KmipConnectionTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Call_reads_a_response_above_the_limits_for_requests()
    {
        const int Objects = 10_000;
        var ids = Enumerable.Repeat(Ttlv.Of(KmipTag.UniqueIdentifier, $"{Guid.NewGuid()}"), Objects);
        var success = Ttlv.Of(KmipTag.ResultStatus, ItemType.Enumeration, 0);
        var item = Ttlv.Of(KmipTag.BatchItem, success, Ttlv.Of(KmipTag.ResponsePayload, ids));
        using var folder = new TemporaryDirectory();
        using var certificate = CreateCertificate(folder);
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var serving = AnswerOnceAsync(listener, certificate, TtlvCodec.Write(Ttlv.Of(KmipTag.ResponseMessage, item)));
        using var connection = new KmipConnection(new KmipAddress($"{listener.LocalEndpoint}", folder.Path), Cancel);
        using var buffers = new KmipBatch();

        var answer = await connection.CallAsync(buffers, Strongroom.Kmip.Operation.Locate);

        Assert.Equal(Objects, answer.All(KmipTag.UniqueIdentifier).Length);
        await serving;
    }

    // One certificate is the CA's, the server's and the client's.
    private static X509Certificate2 CreateCertificate(TemporaryDirectory folder)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        var request = new CertificateRequest("CN=old", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        var now = DateTimeOffset.UtcNow;
        var certificate = request.CreateSelfSigned(now.AddDays(-1), now.AddDays(1));
        var pem = certificate.ExportCertificatePem();
        File.WriteAllText(folder["ca.crt"], pem);
        File.WriteAllText(folder["client.pem"], $"{pem}\n{key.ExportPkcs8PrivateKeyPem()}");
        return certificate;
    }

    private static async Task AnswerOnceAsync(TcpListener listener, X509Certificate2 certificate, byte[] response)
    {
        using var client = await listener.AcceptTcpClientAsync(Cancel);
        await using var tls = new SslStream(client.GetStream());
        var options = new SslServerAuthenticationOptions { ServerCertificate = certificate };
        await tls.AuthenticateAsServerAsync(options, Cancel);
        var head = new byte[TtlvCodec.HeadSize];
        await tls.ReadExactlyAsync(head, Cancel);
        await tls.ReadExactlyAsync(new byte[TtlvCodec.SizeOfRequest(head) - head.Length], Cancel);
        await tls.WriteAsync(response, Cancel);
    }
}
