using System.ComponentModel;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Client;
using Strongroom.Client.Connections;

namespace Strongroom.HsmHost.Client;

/// <summary>The client's code for Windows and macOS that Wine can't run.</summary>
public sealed class OtherSystemsTests
{
    [Fact]
    public void Certificate_for_Schannel_keeps_its_private_key()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var issued = new CertificateRequest("CN=client", key, HashAlgorithmName.SHA256).CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UtcNow);

        using var imported = SchannelCertificate.Import(issued.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem());

        using var signer = imported.GetECDsaPrivateKey()!;
        Assert.Equal(issued.RawData, imported.RawData);
        Assert.True(key.VerifyHash(new byte[32], signer.SignHash(new byte[32])));
    }

    [Fact]
    public void Missing_TLS_13_names_the_setting_for_macOS()
    {
        var error = Tls13Support.Explain("hsm", new AuthenticationException("failed", new PlatformNotSupportedException()));
        Assert.Contains("USENETWORKFRAMEWORK=1", Assert.IsType<PlatformNotSupportedException>(error).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0x80090331, "Enable TLS 1.3")]
    [InlineData(0x8009030E, "Schannel's reason")]
    public void Error_of_Schannel_is_explained(uint code, string text)
    {
        var error = Tls13Support.Explain("hsm", new AuthenticationException("failed", new Win32Exception(unchecked((int)code), "Schannel's reason")));
        Assert.Contains(text, Assert.IsType<HsmUnreachableException>(error).Message, StringComparison.Ordinal);
    }
}
