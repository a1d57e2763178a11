#:sdk Microsoft.NET.Sdk.Web
#:property PublishAot=false
// HTTPS with Kestrel and a key in the HSM: dotnet run server.cs CERTIFICATE KEY PORT
// CERTIFICATE is a PEM file. KEY is a URI such as pkcs11:object=LABEL for the OpenSSL provider. For the OpenSSL engine, it is a file from
// `cloudhsm-cli key generate-file --encoding reference-pem`. Both need the package strongroom-pkcs11, their configuration and CLOUDHSM_PIN.
using System.Net;
using System.Runtime.Versioning;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

[assembly: SupportedOSPlatform("linux")]

using var handle = args[1].StartsWith("pkcs11:", StringComparison.Ordinal)
    ? SafeEvpPKeyHandle.OpenKeyFromProvider("cloudhsm", args[1])
    : SafeEvpPKeyHandle.OpenPrivateKeyFromEngine("cloudhsm", args[1]);
using var withoutKey = X509Certificate2.CreateFromPem(File.ReadAllText(args[0]));
using var certificate = withoutKey.GetRSAPublicKey() is null
    ? withoutKey.CopyWithPrivateKey(new ECDsaOpenSsl(handle))
    : withoutKey.CopyWithPrivateKey(new RSAOpenSsl(handle));

var builder = WebApplication.CreateSlimBuilder();
builder
    .WebHost.UseKestrelHttpsConfiguration()
    .ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, int.Parse(args[2]), listen => listen.UseHttps(certificate)));
var server = builder.Build();
server.MapGet("/", () => "served by a key in the HSM\n");
server.Run();
