using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Hsms;
using Strongroom.AdminCli.Tests.Terminal;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Tests.Ceremony;

[Collection(typeof(AloneInProcess))]
public sealed class CeremonyCommandTests
{
    [Fact]
    public async Task Certify_opens_the_encrypted_cas_for_a_new_hsm()
    {
        await using var machine = new AnsweringMachine();
        var roots = machine.PathOf("roots");
        var phrase = machine.PathOf("phrase");
        CreateLockedRoots(roots, phrase);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=hsm", key, HashAlgorithmName.SHA256).CreateSigningRequestPem();
        var hsm = machine.Add();
        hsm.On((GetCertificatesRequest _) => new GetCertificatesReply("", "", "", "", "", ""));
        hsm.On((GetIdentityRequestsRequest _) => new GetIdentityRequestsReply(request));
        hsm.On((InstallIdentityRequest _) => new InstallIdentityReply());
        var line = $"ceremony certify --ceremony {roots} --passphrase-file {phrase} --hsm-dir {hsm.Folder}";

        var printed = await Printed.RunAsync(machine.Layout.Root, line);

        Assert.Equal("ok the HSM has its two hardware certificates", printed.Text);
    }

    // The product's own encryption has too many iterations for a quick test.
    private static void CreateLockedRoots(string folder, string passphraseFile)
    {
        const string Passphrase = "the passphrase of the CAs";
        File.WriteAllText(passphraseFile, Passphrase);
        new CeremonyRoots(folder).Create("Test", [], DateTimeOffset.UtcNow);
        var encryption = new PbeParameters(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, 1000);
        foreach (var file in Directory.GetFiles(folder, "*.key"))
        {
            using var key = ECDsa.Create();
            key.ImportFromPem(File.ReadAllText(file));
            File.WriteAllText(file, key.ExportEncryptedPkcs8PrivateKeyPem(Passphrase.AsSpan(), encryption));
        }
    }
}
