using System.Text.Json.Nodes;
using Strongroom.EndToEnd.Tests.Machine;
using Strongroom.EndToEnd.Tests.Pkcs11Binding;

namespace Strongroom.EndToEnd.Tests.CloudHsmCli;

/// <summary>
/// cluster mtls with certificates made by openssl, and the PKCS#11 library in a cluster that enforces them. These tests have their own deployment.
/// </summary>
public sealed class MtlsTests(QuickstartDeployment deployment) : IClassFixture<QuickstartDeployment>
{
    private readonly CommandLine _cli = new(deployment);

    [Fact]
    public void Enforced_mTLS_admits_only_programs_with_a_configured_certificate()
    {
        using var scratch = new Scratch();
        Client(scratch, "client", Anchor(scratch, "ca", 2));
        var anchor = _cli.AsAdmin("cluster", "mtls", "register-trust-anchor", "--path", scratch["ca.crt"]).GetProperty("trust_anchor");
        Assert.Equal(["certificate-reference", "certificate", "cluster-coverage"], anchor.EnumerateObject().Select(property => property.Name));
        Assert.Equal("0x01", anchor.GetProperty("certificate-reference").GetString());
        Assert.Equal("none", _cli.AsUser("cluster", "mtls", "get-enforcement").GetProperty("mtls-enforcement-level").GetString());
        Assert.Equal(
            "Invalid Certificate: Trust anchor already exists.",
            _cli.Refused(["cluster", "mtls", "register-trust-anchor", "--path", scratch["ca.crt"]], "admin", _cli.AdminPin)
        );
        Assert.Equal(
            "Failed to set the mtls enforcement. Current connection must be mtls to set this enforcement.",
            _cli.Refused(["cluster", "mtls", "set-enforcement", "--level", "cluster"], "admin", _cli.AdminPin)
        );

        using var admin = new InteractiveShell(deployment, WithCertificate("STRONGROOM_CLI_CONFIG", scratch));
        admin.LogIn("admin", _cli.AdminPin);
        Assert.Equal(
            "Mtls enforcement level set to Cluster successfully",
            admin.Data("cluster", "mtls", "set-enforcement", "--level", "cluster").GetProperty("message").GetString()
        );
        Assert.Equal(1, _cli.Run(["key", "list"], null, null).ExitCode);
        Assert.NotEqual(0, deployment.Pkcs11("--list-objects").ExitCode);
        var variables = new Dictionary<string, string>(deployment.Variables)
        {
            ["STRONGROOM_PKCS11_CONFIG"] = WithCertificate("STRONGROOM_PKCS11_CONFIG", scratch),
        };
        Programs
            .Run(
                "pkcs11-tool",
                ["--module", deployment.Module, "--token-label", deployment.TokenLabel, "--login", "--pin", "env:STRONGROOM_PIN", "--list-objects"],
                variables
            )
            .MustSucceed();

        Assert.Equal("cluster", admin.Data("cluster", "mtls", "get-enforcement").GetProperty("mtls-enforcement-level").GetString());
        Assert.Single(admin.Data("cluster", "mtls", "list-trust-anchors").GetProperty("trust_anchors").EnumerateArray());
        Assert.Contains(
            "the only trust anchor",
            admin.Refused("cluster", "mtls", "deregister-trust-anchor", "--certificate-reference", "0x01"),
            StringComparison.Ordinal
        );
        Assert.Equal(
            "Mtls enforcement level set to None successfully",
            admin.Data("cluster", "mtls", "set-enforcement", "--level", "none").GetProperty("message").GetString()
        );
        Assert.Equal(
            "Trust anchor with reference 0x01 deregistered successfully",
            _cli.AsAdmin("cluster", "mtls", "deregister-trust-anchor", "--certificate-reference", "1").GetProperty("message").GetString()
        );
    }

    [Fact]
    public void Connected_programs_with_certificates_continue_when_mTLS_is_enabled()
    {
        using var scratch = new Scratch();
        Client(scratch, "client", Anchor(scratch, "ca", 2));
        using var application = Token.Of(deployment.Module, deployment.Pin, "STRONGROOM_PKCS11_CONFIG", WithCertificate("STRONGROOM_PKCS11_CONFIG", scratch));
        using var admin = new InteractiveShell(deployment, WithCertificate("STRONGROOM_CLI_CONFIG", scratch));
        admin.LogIn("admin", _cli.AdminPin);
        var keys = application.CountObjects();
        admin.Data("cluster", "mtls", "register-trust-anchor", "--path", scratch["ca.crt"]);
        foreach (var level in (string[])["cluster", "none", "cluster", "none"])
        {
            admin.Data("cluster", "mtls", "set-enforcement", "--level", level);
            Assert.Equal(keys, application.CountObjects());
        }

        admin.Data("cluster", "mtls", "deregister-trust-anchor", "--certificate-reference", "0x01");
    }

    [Fact]
    public void Services_of_the_deployment_present_the_configured_client_certificate()
    {
        using var scratch = new Scratch();
        Client(scratch, "client", Anchor(scratch, "ca", 2));
        _cli.AsAdmin("cluster", "mtls", "register-trust-anchor", "--path", scratch["ca.crt"]);
        var configuration = deployment.Variables["STRONGROOM_CLI_CONFIG"];
        var before = File.ReadAllText(configuration);
        File.Copy(WithCertificate("STRONGROOM_CLI_CONFIG", scratch), configuration, overwrite: true);
        using var admin = new InteractiveShell(deployment, configuration);
        admin.LogIn("admin", _cli.AdminPin);
        admin.Data("cluster", "mtls", "set-enforcement", "--level", "cluster");
        FirstMessage.MustOpen(deployment.Dir, deployment.Dir);
        deployment.Strongroom("kms", "server", "list", "--as-password-file", Path.Combine(deployment.Dir, "customer", "admin.password")).MustSucceed();
        admin.Data("cluster", "mtls", "set-enforcement", "--level", "none");
        File.WriteAllText(configuration, before);
        _cli.AsAdmin("cluster", "mtls", "deregister-trust-anchor", "--certificate-reference", "0x01");
    }

    [Fact]
    public void Client_changes_its_certificate_and_anchor_while_the_cluster_keeps_serving()
    {
        using var scratch = new Scratch();
        var first = Client(scratch, "first", Anchor(scratch, "old", 2));
        var renewed = Client(scratch, "renewed", scratch["old"]);
        var moved = Client(scratch, "moved", Anchor(scratch, "new", 2));
        _cli.AsAdmin("cluster", "mtls", "register-trust-anchor", "--path", scratch["old.crt"]);
        var configuration = new Dictionary<string, string>(deployment.Variables)
        {
            ["STRONGROOM_CLI_CONFIG"] = scratch.Write("cli.cfg", File.ReadAllText(deployment.Variables["STRONGROOM_CLI_CONFIG"])),
        };
        Show(first);
        using var admin = new InteractiveShell(deployment, configuration["STRONGROOM_CLI_CONFIG"]);
        admin.LogIn("admin", _cli.AdminPin);
        admin.Data("cluster", "mtls", "set-enforcement", "--level", "cluster");
        Works();

        // Another certificate under the same anchor.
        Show(renewed);
        Works();

        // Add a second trust anchor. Before it is registered, client certificates issued under it are refused.
        Show(moved);
        Assert.Equal(1, Programs.Run(CommandLine.Executable, ["user", "list"], configuration).ExitCode);
        admin.Data("cluster", "mtls", "register-trust-anchor", "--path", scratch["new.crt"]);
        Works();

        // Removing the first anchor also disconnects the clients that are connected under it. The connection that removes it came in under the second anchor
        // and survives.
        using var late = new InteractiveShell(deployment, configuration["STRONGROOM_CLI_CONFIG"]);
        late.LogIn("admin", _cli.AdminPin);
        using var old = new InteractiveShell(deployment, With(first));
        old.LogIn("admin", _cli.AdminPin);
        Assert.Single(old.Data("key", "list", "--filter", "attr.label=nothing").EnumerateObject(), member => member.Name == "total_key_count");
        late.Data("cluster", "mtls", "deregister-trust-anchor", "--certificate-reference", "0x01");
        Waiting.Until(() => old.IsRefused("key", "list", "--filter", "attr.label=nothing"), "the client under the removed anchor is disconnected");
        Works();
        Show(renewed);
        Assert.Equal(1, Programs.Run(CommandLine.Executable, ["user", "list"], configuration).ExitCode);
        late.Data("cluster", "mtls", "set-enforcement", "--level", "none");
        late.Data("cluster", "mtls", "deregister-trust-anchor", "--certificate-reference", "0x02");

        void Show(string name) =>
            Programs
                .Run(
                    Path.Combine(deployment.Dir, "bin", "configure-cli"),
                    [
                        "--client-cert-hsm-tls-file",
                        name + ".crt",
                        "--client-key-hsm-tls-file",
                        name + ".key",
                        "--config-file",
                        configuration["STRONGROOM_CLI_CONFIG"],
                    ],
                    configuration
                )
                .MustSucceed();

        void Works() => CommandLine.Data(Programs.Run(CommandLine.Executable, ["key", "list", "--filter", "attr.label=nothing"], configuration));

        string With(string name)
        {
            var (now, other) = (File.ReadAllText(configuration["STRONGROOM_CLI_CONFIG"]), scratch["other.cfg"]);
            Show(name);
            File.Copy(configuration["STRONGROOM_CLI_CONFIG"], other);
            File.WriteAllText(configuration["STRONGROOM_CLI_CONFIG"], now);
            return other;
        }
    }

    [Theory]
    [InlineData(6, 7)]
    [InlineData(29, 30)]
    [InlineData(59, 60)]
    [InlineData(89, 90)]
    [InlineData(91, 0)]
    public void Anchor_that_expires_soon_causes_a_warning(int days, int within)
    {
        using var scratch = new Scratch();
        var reference = _cli.AsAdmin("cluster", "mtls", "register-trust-anchor", "--path", Anchor(scratch, "ca", days) + ".crt")
            .GetProperty("trust_anchor")
            .GetProperty("certificate-reference")
            .GetString()!;
        var name = $"client-ca-{Convert.ToInt32(reference, 16)}";
        try
        {
            var health = _cli.AsUser("cluster", "health");
            Assert.Equal(within == 0 ? "ok" : "warning", health.GetProperty("status").GetString());
            if (within > 0)
            {
                Assert.Contains($"the {name} certificate ends within {within} days", health.GetProperty("warnings").ToString(), StringComparison.Ordinal);
            }

            Assert.Equal(within * 86400, deployment.Metric("strongroom_certificate_expiry_warning_seconds", $"certificate=\"{name}\""));
            Assert.InRange(
                deployment.Metric("strongroom_certificate_expiry_timestamp_seconds", $"certificate=\"{name}\""),
                DateTimeOffset.UtcNow.AddDays(days - 1).ToUnixTimeSeconds(),
                DateTimeOffset.UtcNow.AddDays(days).ToUnixTimeSeconds()
            );
        }
        finally
        {
            _cli.AsAdmin("cluster", "mtls", "deregister-trust-anchor", "--certificate-reference", reference);
        }
    }

    private static string Anchor(Scratch scratch, string name, int days)
    {
        OpenSslCommand
            .Run(
                "req",
                "-x509",
                "-newkey",
                "ec",
                "-pkeyopt",
                "ec_paramgen_curve:P-256",
                "-nodes",
                "-keyout",
                scratch[name + ".key"],
                "-out",
                scratch[name + ".crt"],
                "-subj",
                "/CN=" + name,
                "-days",
                $"{days}"
            )
            .MustSucceed();
        return scratch[name];
    }

    private static string Client(Scratch scratch, string name, string anchor)
    {
        OpenSslCommand
            .Run(
                "req",
                "-newkey",
                "ec",
                "-pkeyopt",
                "ec_paramgen_curve:P-256",
                "-nodes",
                "-keyout",
                scratch[name + ".key"],
                "-out",
                scratch[name + ".csr"],
                "-subj",
                "/CN=" + name
            )
            .MustSucceed();
        OpenSslCommand
            .Run(
                "x509",
                "-req",
                "-in",
                scratch[name + ".csr"],
                "-CA",
                anchor + ".crt",
                "-CAkey",
                anchor + ".key",
                "-CAcreateserial",
                "-out",
                scratch[name + ".crt"],
                "-days",
                "1"
            )
            .MustSucceed();
        return scratch[name];
    }

    // The configuration of the deployment, with the client's certificate added under the names of CloudHSM's own file.
    private string WithCertificate(string variable, Scratch scratch)
    {
        var document = JsonNode.Parse(File.ReadAllText(deployment.Variables[variable]))!;
        var entry = document["clusters"]![0]!;
        var cluster = entry["cluster"] ?? entry;
        (cluster["client_cert_hsm_tls_path"], cluster["client_key_hsm_tls_path"]) = (scratch["client.crt"], scratch["client.key"]);
        return scratch.Write(variable, document.ToJsonString());
    }
}
