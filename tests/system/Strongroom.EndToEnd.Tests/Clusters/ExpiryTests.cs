using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.Clusters;

/// <summary>A deployment whose certificates have expired is backed up, restored and renewed.</summary>
[Trait("Suite", "stories")]
public sealed class ExpiryTests : IDisposable
{
    private readonly QuickstartDeployment _old = new();
    private readonly TestDeployment _new = new();
    private readonly Scratch _scratch = new();

    private string Roots => Path.Combine(_old.Dir, "ceremony");

    private string Ca => Path.Combine(_old.Dir, "customer", "customerCA");

    private string[] Admin => ["--as-password-file", Path.Combine(_old.Dir, "customer", "admin.password")];

    [Fact]
    public void Expired_certificates_are_reported_and_can_be_renewed_also_after_a_restore()
    {
        Expire();
        _old.Strongroom("status").MustFail("the cluster certificate expired");
        _old.Strongroom("doctor").MustFail("the hardware-owner certificate expired");
        _old.Strongroom("user", "list").MustFail("strongroom certificate list");
        _old.Strongroom(["hsm", "create", .. Admin]).MustFail("ceremony renew");
        var first = _old.Status().GetProperty("hsms")[0].GetProperty("hsm").GetString()!;
        _old.Strongroom("backup", "create", "--out", _scratch["old.backup"]).MustSucceed();

        // The same machine: cloudhsm-cli recognises the cluster by its key.
        Sign(_old);
        var admin = new Dictionary<string, string>(_old.Variables)
        {
            ["CLOUDHSM_ROLE"] = "admin",
            ["CLOUDHSM_PIN"] = $"admin:{File.ReadAllText(Admin[1]).Trim()}",
        };
        string[] install = ["cluster", "certificate", "install", "--certificate", _scratch["cluster.crt"], "--trust-anchor", _scratch["renewedCA.crt"]];
        Programs.Run(Path.Combine(_old.Dir, "bin", "cloudhsm-cli"), install, admin).MustSucceed();
        _old.Strongroom("ceremony", "renew").MustSucceed();
        _old.Strongroom(["hsm", "create", .. Admin]).MustFail("has expired");
        _old.Strongroom("hsm", "certificate", "renew").MustSucceed();
        _old.Strongroom(["hsm", "create", .. Admin]).MustSucceed();
        _old.WaitUntilServing();
        Assert.Empty(Ending(_old));
        _old.Strongroom("stop").MustSucceed();

        // A new machine, with the backup that has the expired certificate.
        _new.Strongroom("restore", "--backup", _scratch["old.backup"], "--ceremony", Roots, "--root-key", Path.Combine(_old.Dir, "hsms", first, "root.key"))
            .MustSucceed();
        Sign(_new);
        string[] renew = ["cluster", "certificate", "renew", "--certificate", _scratch["cluster.crt"], "--trust-anchor", _scratch["renewedCA.crt"], .. Admin];
        _new.Strongroom(renew).MustFail("store accept");
        _new.Strongroom(["store", "accept", .. Admin]);
        _new.Strongroom("status").MustFail("strongroom cluster certificate request");
        _new.Strongroom(renew).MustSucceed();
        _new.WaitForKms();
        _new.WaitUntilServing();
        FirstMessage.MustOpen(_old.Dir, _old.Dir);
        Assert.Empty(Ending(_new));
    }

    public void Dispose()
    {
        _old.Dispose();
        _new.Dispose();
        _scratch.Dispose();
    }

    private static string[] Ending(TestDeployment deployment) =>
        [
            .. JsonElement
                .Parse(deployment.Strongroom("certificate", "list", "--json").MustSucceed().Output)
                .EnumerateArray()
                .Where(row => row.GetProperty("days_left").GetInt64() < 3000)
                .Select(row => row.GetProperty("certificate").GetString()!),
        ];

    // Runs the openssl commands that `cluster certificate request` prints.
    private void Sign(TestDeployment deployment)
    {
        File.Copy($"{Ca}.crt", _scratch["customerCA.crt"], overwrite: true);
        File.Copy($"{Ca}.key", _scratch["customerCA.key"], overwrite: true);
        var printed = deployment.Strongroom("cluster", "certificate", "request", "--out", _scratch["cluster.csr"]).MustSucceed().Output.Split('\n');
        foreach (var command in printed.Where(line => line.StartsWith("  $ openssl", StringComparison.Ordinal)))
        {
            Programs.Run("bash", ["-c", command[4..]], folder: _scratch.Folder).MustSucceed();
        }
    }

    // An HSM accepts only valid certificates. So they last a few seconds, and longer if a slow machine did not install them in time.
    private void Expire()
    {
        _old.Strongroom("cluster", "certificate", "request", "--out", _scratch["cluster.csr"]).MustSucceed();
        var request = CertificateRequest.LoadSigningRequestPem(File.ReadAllText(_scratch["cluster.csr"]), HashAlgorithmName.SHA256);
        for (var seconds = 4; ; seconds *= 2)
        {
            var end = DateTimeOffset.UtcNow.AddSeconds(seconds);
            File.WriteAllText(_scratch["short.crt"], Issue(request, Ca, end));
            foreach (var root in (string[])[Path.Combine(Roots, "owner-root"), Path.Combine(Roots, "manufacturer-root")])
            {
                using var present = X509Certificate2.CreateFromPem(File.ReadAllText($"{root}.crt"));
                var shorter = new CertificateRequest(present.SubjectName, present.PublicKey, HashAlgorithmName.SHA384);
                present.Extensions.ToList().ForEach(shorter.CertificateExtensions.Add);
                File.WriteAllText($"{root}.crt", Issue(shorter, root, end));
            }

            var hsms = _old.Strongroom("hsm", "certificate", "renew");
            var cluster = _old.Strongroom(["cluster", "certificate", "renew", "--certificate", _scratch["short.crt"], "--trust-anchor", $"{Ca}.crt", .. Admin]);
            if ((hsms.ExitCode, cluster.ExitCode) == (0, 0) || seconds > 100)
            {
                hsms.MustSucceed();
                cluster.MustSucceed();
                Waiting.Until(() => DateTimeOffset.UtcNow > end.AddSeconds(1), "the certificates have expired", TimeSpan.FromSeconds(seconds + 60));
                return;
            }
        }
    }

    private static string Issue(CertificateRequest request, string authority, DateTimeOffset end)
    {
        using var signer = X509Certificate2.CreateFromPemFile($"{authority}.crt", $"{authority}.key");
        var generator = signer.GetRSAPrivateKey() is { } rsa
            ? X509SignatureGenerator.CreateForRSA(rsa, RSASignaturePadding.Pkcs1)
            : X509SignatureGenerator.CreateForECDsa(signer.GetECDsaPrivateKey()!);
        using var issued = request.Create(signer.SubjectName, generator, signer.NotBefore, end, [0x40, .. RandomNumberGenerator.GetBytes(11)]);
        return issued.ExportCertificatePem() + "\n";
    }
}
