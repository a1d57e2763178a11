using System.Text.Json;
using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.CloudHsmCli;

/// <summary>
/// The cluster's certificate and the customer's CA are replaced while an application runs. Clients and monitoring are warned before a certificate expires.
/// </summary>
[Trait("Suite", "stories")]
public sealed class CertificateTests : IDisposable
{
    private readonly Scratch _scratch = new();
    private readonly QuickstartDeployment _deployment = new();
    private readonly CommandLine _cli;

    public CertificateTests() => _cli = new CommandLine(_deployment);

    private string OldCa => Path.Combine(_deployment.Dir, "customer", "customerCA.crt");

    public void Dispose()
    {
        _deployment.Dispose();
        _scratch.Dispose();
    }

    [Fact]
    public void Certificate_is_renewed_and_moves_to_another_CA_without_recreating_the_cluster()
    {
        _cli.AsAdmin("cluster", "certificate", "request", "--path", _scratch["cluster.csr"]);
        Assert.Equal("ok", Health().GetProperty("status").GetString());

        // A certificate from the same CA for less than a month causes warnings.
        Sign(OldCa, Path.ChangeExtension(OldCa, ".key"), 29);
        Install(OldCa);
        Assert.Equal("warning", Health().GetProperty("status").GetString());
        Assert.Contains("the cluster certificate ends within 30 days", Warnings(), StringComparison.Ordinal);
        Assert.Equal(30 * 86400, _deployment.Metric("strongroom_certificate_expiry_warning_seconds", "certificate=\"cluster\""));
        Assert.Equal(0, _deployment.Metric("strongroom_certificate_expiry_warning_seconds", "certificate=\"hardware-owner\""));

        // A certificate from another CA: clients that trust both CAs keep working; clients that trust only the old CA refuse it.
        NewCa();
        Sign(_scratch["new-ca.crt"], _scratch["new-ca.key"], 6);
        File.WriteAllText(_scratch["both.crt"], File.ReadAllText(OldCa) + File.ReadAllText(_scratch["new-ca.crt"]));
        var old = Configuration("old.cfg", OldCa);
        var both = Configuration("both.cfg", _scratch["both.crt"]);
        Assert.Equal(0, Run(both, "user", "list").ExitCode);
        Install(_scratch["new-ca.crt"], "admin", both);
        Assert.Equal(0, Run(both, "user", "list").ExitCode);
        Run(old, "user", "list").MustFail("customer CA");
        Assert.Contains("ends within 7 days", JsonElement.Parse(Run(both, "cluster", "health").Output).ToString(), StringComparison.Ordinal);

        // The configuration tool writes the new CA into the file. It refuses a CA that the cluster's certificate does not match.
        Configure(old, "--hsm-ca-cert", _scratch["new-ca.crt"]).MustSucceed();
        Assert.Equal(0, Run(old, "user", "list").ExitCode);
        Configure(old, "--hsm-ca-cert", OldCa).MustFail("customer CA");
        Assert.Equal(0, Run(old, "user", "list").ExitCode);

        // A restart keeps the certificate, users and keys; the cluster is not created again.
        var before = Run(old, "key", "list").Output;
        _deployment.Strongroom("stop").MustSucceed();
        _deployment.Strongroom("up").MustSucceed();
        Assert.Equal(before, Run(old, "key", "list").Output);

        // The deployment's own commands and servers pick up the change automatically.
        _deployment.Strongroom("user", "list").MustSucceed();
    }

    [Fact]
    public void Cluster_key_is_replaced_while_clients_accept_the_current_and_the_next_key()
    {
        var told = Configuration("told.cfg", OldCa);
        var untold = Configuration("untold.cfg", OldCa);
        var next = _cli.AsAdmin("cluster", "certificate", "request", "--next-key", "--no-wait", "--path", _scratch["cluster.csr"])
            .GetProperty("next-cluster-key")
            .GetString()!;
        Configure(told, "--next-cluster-key", next).MustSucceed();
        Configure(untold, "--next-cluster-key", "none").MustFail("hexadecimal");
        Assert.Equal(0, Run(told, "user", "list").ExitCode);

        Sign(OldCa, Path.ChangeExtension(OldCa, ".key"), 3000);
        Install(OldCa);
        Assert.Equal(0, Run(told, "user", "list").ExitCode);
        Run(untold, "user", "list").MustFail("belongs to another server or cluster");
        told["STRONGROOM_PKCS11_CONFIG"] = _scratch["told.cfg"];
        Assert.Contains(
            "hsm1",
            Programs.Run("pkcs11-tool", ["--module", _deployment.Module, "--list-token-slots"], told).MustSucceed().Output,
            StringComparison.Ordinal
        );

        // After the client is configured again, it no longer accepts the former key.
        Configure(told, "-a", _deployment.Address()).MustSucceed();
        var file = File.ReadAllText(_scratch["told.cfg"]);
        Assert.Contains($"\"cluster_key_sha256\": \"{next}\"", file, StringComparison.Ordinal);
        Assert.DoesNotContain("next_cluster_key", file, StringComparison.Ordinal);
    }

    [Fact]
    public void An_invalid_certificate_is_refused_and_the_old_one_stays()
    {
        _cli.AsAdmin("cluster", "certificate", "request", "--path", _scratch["cluster.csr"]);
        Assert.Contains("role", _cli.Refused(["cluster", "certificate", "request", "--path", _scratch["x"]]), StringComparison.Ordinal);
        var before = Health().GetProperty("hsms")[0].GetProperty("certificates").ToString();

        NewCa();
        Sign(_scratch["new-ca.crt"], _scratch["new-ca.key"], 30);
        Assert.Contains("is not valid under the trust anchor", Refused(_scratch["new.crt"], OldCa), StringComparison.Ordinal);
        Assert.Contains("public key is not the one", Refused(_scratch["new-ca.crt"], _scratch["new-ca.crt"]), StringComparison.Ordinal);
        Assert.Contains("no PEM certificate", Refused(_scratch.Write("none", "nothing"), OldCa), StringComparison.Ordinal);
        Assert.NotEmpty(_cli.Refused(["cluster", "certificate", "install", "--certificate", _scratch["new.crt"], "--trust-anchor", _scratch["new-ca.crt"]]));
        Assert.Equal(before, Health().GetProperty("hsms")[0].GetProperty("certificates").ToString());
    }

    private void NewCa() =>
        OpenSslCommand
            .Run(
                "req",
                "-x509",
                "-newkey",
                "ec",
                "-pkeyopt",
                "ec_paramgen_curve:P-384",
                "-noenc",
                "-days",
                "3000",
                "-subj",
                "/CN=the next CA",
                "-keyout",
                _scratch["new-ca.key"],
                "-out",
                _scratch["new-ca.crt"]
            )
            .MustSucceed();

    private void Sign(string ca, string key, int days) =>
        OpenSslCommand
            .Run(
                "x509",
                "-req",
                "-in",
                _scratch["cluster.csr"],
                "-CA",
                ca,
                "-CAkey",
                key,
                "-CAcreateserial",
                "-CAserial",
                _scratch["serial"],
                "-days",
                $"{days}",
                "-out",
                _scratch["new.crt"]
            )
            .MustSucceed();

    private void Install(string anchor, string role = "admin", Dictionary<string, string>? environment = null)
    {
        string[] arguments = ["cluster", "certificate", "install", "--certificate", _scratch["new.crt"], "--trust-anchor", anchor];
        var run = new Dictionary<string, string>(environment ?? _deployment.Variables) { ["CLOUDHSM_ROLE"] = role, ["CLOUDHSM_PIN"] = _cli.AdminPin };
        Assert.Equal(
            "Certificate installed successfully",
            CommandLine.Data(Programs.Run(CommandLine.Executable, arguments, run)).GetProperty("message").GetString()
        );
    }

    private string Refused(string certificate, string anchor) =>
        _cli.Refused(["cluster", "certificate", "install", "--certificate", certificate, "--trust-anchor", anchor], "admin", _cli.AdminPin);

    private JsonElement Health() => _cli.AsUser("cluster", "health");

    private string Warnings() => Health().GetProperty("warnings").ToString();

    private Dictionary<string, string> Configuration(string name, string ca)
    {
        var environment = new Dictionary<string, string>(_deployment.Variables) { ["STRONGROOM_CLI_CONFIG"] = _scratch[name] };
        Configure(environment, "-a", _deployment.Address(), "--hsm-ca-cert", ca).MustSucceed();
        return environment;
    }

    private Finished Configure(Dictionary<string, string> environment, params string[] arguments) =>
        Programs.Run(Path.Combine(_deployment.Dir, "bin", "configure-cli"), arguments, environment);

    private static Finished Run(Dictionary<string, string> environment, params string[] arguments) =>
        Programs.Run(CommandLine.Executable, arguments, environment);
}
