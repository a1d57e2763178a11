using System.Formats.Cbor;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Hsms.Adding;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Joining;

namespace Strongroom.Manage.Tests.Deployment.Machines.Joining;

/// <summary>Builds the requests of a new machine.</summary>
internal static class Applicant
{
    public const string Hsm = "hsm-abcdefghijk";
    public const string Address = "127.200.0.9";

    public static JoinRequest RequestTo(string cluster, string token)
    {
        var (_, certificate) = MemberFiles.GenerateIdentity("new", IPAddress.Parse(Address));
        return new(token, new Machine("new", "z", Address, certificate, "other"), ApplicationTo(cluster), "file", []);
    }

    /// <summary>The application has no signature, because only an HSM verifies that.</summary>
    public static SentApplication ApplicationTo(string cluster)
    {
        var (content, statement) = (new CborWriter(), new CborWriter());
        content.WriteStartArray(5);
        content.WriteInt32(1);
        content.WriteTextString(cluster);
        content.WriteTextString(Hsm);
        content.WriteByteString([]);
        content.WriteTextString(Address);
        content.WriteEndArray();
        statement.WriteStartArray(1);
        statement.WriteByteString(content.Encode());
        statement.WriteEndArray();
        return new(cluster, Hsm, Address, SigningRequestOn(ECCurve.NamedCurves.nistP256), statement.Encode());
    }

    public static string SigningRequestOn(ECCurve curve)
    {
        using var key = ECDsa.Create(curve);
        return new CertificateRequest("CN=hsm", key, HashAlgorithmName.SHA384).CreateSigningRequestPem();
    }
}
