using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Kms.Kmip;

namespace Strongroom.Kms.Tests.Kmip;

public sealed class KmipOperationTextsTests
{
    [Fact]
    public void Each_field_changes_the_text()
    {
        var client = new KmipClient("111122223333", "us-east-1", "db", "id", "user/a", "shop", "key", []);
        KmipClient[] clients =
        [
            client,
            client with
            {
                Name = "b",
            },
            client with
            {
                UserArn = "user/b",
            },
            client with
            {
                Scope = "b",
            },
            client with
            {
                Key = "b",
            },
            client with
            {
                Region = "b",
            },
        ];
        byte[][] certificates = [Certificate(1), Certificate(1), Certificate(2)];

        Assert.Distinct(Texts());
        Assert.Equal(Texts(), Texts());
        Assert.EndsWith("valid until 1970-01-03 00:00:00Z", KmipOperationTexts.CreateClient(client, certificates[2]), StringComparison.Ordinal);

        List<string> Texts() =>
            [
                .. clients.SelectMany(_ => certificates, KmipOperationTexts.CreateClient),
                .. clients.SelectMany(_ => certificates, KmipOperationTexts.RenewClient),
                KmipOperationTexts.MoveScope("a", "a"),
                KmipOperationTexts.MoveScope("a", "b"),
                KmipOperationTexts.MoveScope("b", "a"),
                KmipOperationTexts.AllowGet("a", activates: false, keepsNames: true),
                KmipOperationTexts.AllowGet("b", activates: false, keepsNames: true),
                KmipOperationTexts.AllowGet("a", activates: true, keepsNames: true),
                KmipOperationTexts.AllowGet("a", activates: false, keepsNames: false),
            ];
    }

    private static byte[] Certificate(int days)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=db", key, HashAlgorithmName.SHA256).CreateSelfSigned(
            DateTimeOffset.UnixEpoch,
            DateTimeOffset.UnixEpoch.AddDays(days)
        );
        return certificate.RawData;
    }
}
