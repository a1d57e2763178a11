using System.Globalization;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Aws.Identities;

namespace Strongroom.Kms.Kmip;

/// <summary>The texts that admins approve for KMIP. A generated certificate stays in the command's folder, so a repeated command gets the same text.</summary>
internal static class KmipOperationTexts
{
    public static string CreateClient(KmipClient client, byte[] certificate) => $"create {Describe(client, certificate)}";

    public static string RenewClient(KmipClient client, byte[] certificate) => $"renew {Describe(client, certificate)}";

    public static string MoveScope(string scope, string keyArn) => $"move the KMIP scope {scope} to {keyArn}";

    public static string AllowGet(string objectArn, bool activates, bool keepsNames) =>
        $"let KMIP clients fetch {objectArn}"
        + (activates ? ", and activate it" : "")
        + (keepsNames ? "" : ", without the names that other objects have taken");

    private static string Describe(KmipClient client, byte[] encoded)
    {
        using var certificate = X509CertificateLoader.LoadCertificate(encoded);
        var end = certificate.NotAfter.ToUniversalTime().ToString("u", CultureInfo.InvariantCulture);
        return $"the KMIP client {client.Name} for {client.UserArn}, with the scope {client.Scope} in {client.Region}, the KMS key {client.Key}, "
            + $"and the certificate {RightsText.DescribeCertificate(certificate)}, valid until {end}";
    }
}
