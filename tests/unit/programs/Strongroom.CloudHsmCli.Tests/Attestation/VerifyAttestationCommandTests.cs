using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Strongroom.CloudHsmCli.Attestation;
using Strongroom.CloudHsmCli.Shell;
using Strongroom.CloudHsmCli.Terminal;

namespace Strongroom.CloudHsmCli.Tests.Attestation;

/// <summary>Anybody can add a certificate to an attestation's files. Only the one that the root certifies may count.</summary>
public sealed class VerifyAttestationCommandTests : IDisposable
{
    private const string Verified = "Attestation verified successfully";

    private readonly TemporaryDirectory _folder = new();
    private readonly ECDsa _hsm = ECDsa.Create(ECCurve.NamedCurves.nistP384);
    private readonly ECDsa _cluster = ECDsa.Create(ECCurve.NamedCurves.nistP256);
    private readonly ECDsa _stranger = ECDsa.Create(ECCurve.NamedCurves.nistP256);

    private AttestationFiles Files => new(_folder.Path);

    [Theory]
    [InlineData(true, false, Verified)]
    [InlineData(false, false, Verified)]
    [InlineData(true, true, "was not made by the cluster")]
    [InlineData(false, true, "was not made by the cluster")]
    public async Task Only_the_certified_key_signs_for_the_cluster(bool isAddedFirst, bool strangerSigns, string expected)
    {
        WriteAttestation("hsm-real", strangerSigns ? _stranger : _cluster);
        AddSelfSigned(Files.ClusterCertificate, "CN=cluster", _stranger, isAddedFirst);

        Assert.Contains(expected, await VerifyAsync(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, "hsm-real", Verified)]
    [InlineData(false, "hsm-real", Verified)]
    [InlineData(true, "hsm-other", "but the statement is from hsm-other")]
    [InlineData(false, "hsm-other", "but the statement is from hsm-other")]
    public async Task Only_the_certified_name_identifies_the_HSM(bool isAddedFirst, string statedHsm, string expected)
    {
        WriteAttestation(statedHsm, _cluster);
        AddSelfSigned(Files.HsmCertificates, "CN=HSM:hsm-other", _hsm, isAddedFirst);

        Assert.Contains(expected, await VerifyAsync(), StringComparison.Ordinal);
    }

    public void Dispose()
    {
        _hsm.Dispose();
        _cluster.Dispose();
        _stranger.Dispose();
        _folder.Dispose();
    }

    private string RootFile => Path.Combine(_folder.Path, "root.crt");

    private void WriteAttestation(string statedHsm, ECDsa clusterSigner)
    {
        using var rootKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var rootRequest = new CertificateRequest("CN=root", rootKey, HashAlgorithmName.SHA256);
        rootRequest.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        using var root = rootRequest.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        File.WriteAllText(RootFile, root.ExportCertificatePem());
        File.WriteAllText(Files.HsmCertificates, Certify(root, "CN=HSM:hsm-real", _hsm));
        File.WriteAllText(Files.ClusterCertificate, Certify(root, "CN=cluster", _cluster));

        const DSASignatureFormat Der = DSASignatureFormat.Rfc3279DerSequence;
        var statement = Encoding.UTF8.GetBytes($$"""{"format": "strongroom-key-attestation-v1", "hsm": "{{statedHsm}}"}""");
        File.WriteAllBytes(Files.Statement, statement);
        File.WriteAllBytes(Files.HsmSignature, _hsm.SignData(statement, HashAlgorithmName.SHA384, Der));
        File.WriteAllBytes(Files.ClusterSignature, clusterSigner.SignData(statement, HashAlgorithmName.SHA256, Der));
    }

    private static string Certify(X509Certificate2 root, string subject, ECDsa key)
    {
        using var certificate = new CertificateRequest(subject, key, HashAlgorithmName.SHA256).Create(root, root.NotBefore, root.NotAfter, [1]);
        return certificate.ExportCertificatePem() + "\n";
    }

    private static void AddSelfSigned(string file, string subject, ECDsa key, bool isFirst)
    {
        var request = new CertificateRequest(subject, key, HashAlgorithmName.SHA256);
        using var certificate = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        var added = certificate.ExportCertificatePem() + "\n";
        var present = File.ReadAllText(file);
        File.WriteAllText(file, isFirst ? added + present : present + added);
    }

    private async Task<string> VerifyAsync()
    {
        var output = new StringWriter();
        await using var shell = new CommandShell(new Prompt(TextReader.Null, TextWriter.Null, isTerminal: false), output, _ => null);
        string[] words = ["key", "attest", "verify", "--path", _folder.Path, "--hardware-root", RootFile, "--hsm-ca-cert", RootFile];
        var exitCode = await CommandLineRun.RunAsync(CommandTree.Create(shell), shell, words);
        Assert.Equal(exitCode == 0, output.ToString().Contains(Verified, StringComparison.Ordinal));
        return output.ToString();
    }
}
