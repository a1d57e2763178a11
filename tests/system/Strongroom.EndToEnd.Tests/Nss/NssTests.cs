using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.Nss;

/// <summary>
/// NSS (Firefox, Chromium, Red Hat's servers): modutil adds the module, certutil makes a key and a certificate on the token, pk12util imports both.
/// </summary>
[Collection(typeof(SharedDeployment))]
[Trait("Suite", "other-programs")]
public sealed class NssTests : IDisposable
{
    private readonly Scratch _scratch = new();
    private readonly QuickstartDeployment _deployment;

    public NssTests(QuickstartDeployment deployment) => _deployment = deployment;

    [Fact]
    public void Certutil_creates_a_key_and_a_certificate_on_the_token()
    {
        var database = $"sql:{Directory.CreateDirectory(_scratch["nss"]).FullName}";
        var pin = _scratch.Write("pin", _deployment.Pin + "\n");
        var noise = _scratch.Write("noise", new byte[64]);
        Run("certutil", "-N", "-d", database, "--empty-password");
        Run("modutil", "-force", "-dbdir", database, "-add", "Strongroom", "-libfile", _deployment.Module);
        Assert.Contains(_deployment.TokenLabel, Run("modutil", "-force", "-dbdir", database, "-list", "Strongroom").Output, StringComparison.Ordinal);

        Run(
            "certutil",
            "-S",
            "-d",
            database,
            "-h",
            _deployment.TokenLabel,
            "-f",
            pin,
            "-z",
            noise,
            "-n",
            "nss-rsa",
            "-k",
            "rsa",
            "-g",
            "2048",
            "-s",
            "CN=nss-rsa",
            "-x",
            "-t",
            "u,u,u",
            "-v",
            "1"
        );

        Assert.Contains(
            $"{_deployment.TokenLabel}:nss-rsa",
            Run("certutil", "-L", "-d", database, "-h", _deployment.TokenLabel, "-f", pin).Output,
            StringComparison.Ordinal
        );
        Assert.Contains("rsa", Run("certutil", "-K", "-d", database, "-h", _deployment.TokenLabel, "-f", pin).Output, StringComparison.Ordinal);
        File.WriteAllText(
            _scratch["nss.pem"],
            Run("certutil", "-L", "-d", database, "-h", _deployment.TokenLabel, "-f", pin, "-n", $"{_deployment.TokenLabel}:nss-rsa", "-a").Output
        );
        OpenSslCommand.Run("verify", "-check_ss_sig", "-CAfile", _scratch["nss.pem"], _scratch["nss.pem"]).MustSucceed();
        Run("certutil", "-F", "-d", database, "-h", _deployment.TokenLabel, "-f", pin, "-n", $"{_deployment.TokenLabel}:nss-rsa");
    }

    // PBES2, the default form of OpenSSL 3 and NSS. NSS lets the token derive the key from the password.
    [Fact]
    public void Pk12util_puts_the_key_of_a_PKCS12_file_onto_the_token()
    {
        var database = $"sql:{Directory.CreateDirectory(_scratch["nss12"]).FullName}";
        var pin = _scratch.Write("pin", _deployment.Pin + "\n");
        OpenSslCommand
            .Run(
                "req",
                "-x509",
                "-newkey",
                "ec",
                "-pkeyopt",
                "ec_paramgen_curve:P-256",
                "-noenc",
                "-keyout",
                _scratch["12.key"],
                "-out",
                _scratch["12.crt"],
                "-subj",
                "/CN=nss-12"
            )
            .MustSucceed();
        OpenSslCommand
            .Run(
                "pkcs12",
                "-export",
                "-in",
                _scratch["12.crt"],
                "-inkey",
                _scratch["12.key"],
                "-name",
                "nss-12",
                "-passout",
                "pass:secret",
                "-out",
                _scratch["nss.p12"]
            )
            .MustSucceed();
        Run("certutil", "-N", "-d", database, "--empty-password");
        Run("modutil", "-force", "-dbdir", database, "-add", "Strongroom", "-libfile", _deployment.Module);

        Run("pk12util", "-i", _scratch["nss.p12"], "-d", database, "-h", _deployment.TokenLabel, "-k", pin, "-W", "secret");

        Assert.Contains("nss-12", Run("certutil", "-K", "-d", database, "-h", _deployment.TokenLabel, "-f", pin).Output, StringComparison.Ordinal);
        Run("certutil", "-F", "-d", database, "-h", _deployment.TokenLabel, "-f", pin, "-n", $"{_deployment.TokenLabel}:nss-12");
    }

    public void Dispose() => _scratch.Dispose();

    private Finished Run(string program, params string[] arguments) => Programs.Run(program, arguments, _deployment.Variables).MustSucceed();
}
