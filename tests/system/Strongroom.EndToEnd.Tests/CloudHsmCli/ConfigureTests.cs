using System.Collections.Specialized;
using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Strongroom.EndToEnd.Tests.CloudHsmEngine;
using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.CloudHsmCli;

/// <summary>
/// configure-cli, configure-pkcs11 and configure-dyn: they take all of CloudHSM's options, pin the cluster's key and keep the file's other settings.
/// </summary>
[Collection(typeof(SharedDeployment))]
public sealed class ConfigureTests(QuickstartDeployment deployment) : IDisposable
{
    private readonly Scratch _scratch = new();

    private string Ca => Path.Combine(deployment.Dir, "customer", "customerCA.crt");

    private string CaKey => Path.ChangeExtension(Ca, ".key");

    private string Written => _scratch["written.cfg"];

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public void CLI_and_library_work_with_the_written_configuration_and_the_key_is_pinned()
    {
        Configure("configure-cli", "-a", deployment.Address(), "--hsm-ca-cert", Ca).MustSucceed();
        Assert.Equal(64, ((string)Cluster()["cluster_key_sha256"]!).Length);
        var environment = new Dictionary<string, string>(deployment.Variables) { ["STRONGROOM_CLI_CONFIG"] = Written };
        Assert.Equal(0, Programs.Run(CommandLine.Executable, ["user", "list"], environment).ExitCode);

        File.Delete(Written);
        Configure("configure-pkcs11", "-a", deployment.Address(), "--hsm-ca-cert", Ca, "--log-type", "term", "--enable-certificate-storage").MustSucceed();
        environment["STRONGROOM_PKCS11_CONFIG"] = Written;
        Assert.Contains(
            deployment.TokenLabel,
            Programs.Run("pkcs11-tool", ["--module", deployment.Module, "--list-token-slots"], environment).MustSucceed().Output,
            StringComparison.Ordinal
        );
        Assert.True((bool)Cluster()["options"]!["enable_certificate_storage"]!);

        // A certificate from the right CA but with another key is refused: the cluster's key is pinned.
        var file = File.ReadAllText(Written);
        File.WriteAllText(Written, file.Replace((string)Cluster()["cluster_key_sha256"]!, new string('0', 64), StringComparison.Ordinal));
        Configure("configure-pkcs11", "-a", deployment.Address(), "--hsm-ca-cert", Ca).MustFail("another key");
    }

    /// <summary>All kinds of client programs read that file.</summary>
    [Fact]
    public void Configuration_file_of_the_deployment_keeps_its_format()
    {
        File.Copy(deployment.Variables["STRONGROOM_PKCS11_CONFIG"], Written);
        Configure("configure-cli", "-a", deployment.Address()).MustSucceed();
        var environment = new Dictionary<string, string>(deployment.Variables) { ["STRONGROOM_CLI_CONFIG"] = Written, ["STRONGROOM_PKCS11_CONFIG"] = Written };
        CommandLine.Data(Programs.Run(CommandLine.Executable, ["user", "list"], environment));
        Assert.Contains(
            deployment.TokenLabel,
            Programs.Run("pkcs11-tool", ["--module", deployment.Module, "--list-token-slots"], environment).MustSucceed().Output,
            StringComparison.Ordinal
        );

        // Both programs log where they are told to.
        Configure("configure-cli", "--log-file", _scratch["chosen.log"], "--log-level", "debug").MustSucceed();
        CommandLine.Data(Programs.Run(CommandLine.Executable, ["user", "list"], environment));
        Programs.Run("pkcs11-tool", ["--module", deployment.Module, "--list-token-slots"], environment).MustSucceed();
        var log = File.ReadAllText(_scratch["chosen.log"]);
        Assert.Contains("user list: done", log, StringComparison.Ordinal);
        Assert.Contains("strongroom-pkcs11[", log, StringComparison.Ordinal);
    }

    [Fact]
    public void OpenSSL_engine_works_with_the_written_configuration()
    {
        Configure("configure-dyn", "-a", deployment.Address(), "--hsm-ca-cert", Ca).MustSucceed();
        Assert.Equal("term", (string?)JsonNode.Parse(File.ReadAllText(Written))!["logging"]!["log_type"]);
        var engine = new EngineCommand(deployment) { Environment = { ["STRONGROOM_PKCS11_CONFIG"] = Written } };
        Assert.Contains("[Success]: LOGIN", engine.OpenSsl("engine", "-t", "-post", "LOGIN", "cloudhsm").MustSucceed().Output, StringComparison.Ordinal);

        Configure("configure-dyn", "--log-type", "file", "--log-file", _scratch["engine.log"], "--log-level", "debug").MustSucceed();
        engine.OpenSsl("engine", "-t", "-post", "LOGIN", "cloudhsm").MustSucceed();
        Assert.True(new FileInfo(_scratch["engine.log"]).Length > 0, "the engine logs where it was told to");
        Configure("configure-dyn", "--enable-certificate-storage").MustFail("enable-certificate-storage");
    }

    [Fact]
    public void OpenSSL_provider_works_with_the_written_configuration()
    {
        const string tool = "configure-openssl-provider";
        Configure(tool, "-a", deployment.Address(), "--hsm-ca-cert", Ca, "--disable-key-availability-check", "--default-retry-mode", "off").MustSucceed();
        Configure(tool, "--log-type", "file", "--log-file", _scratch["provider.log"], "--log-level", "debug", "--log-rotation", "daily").MustSucceed();
        var environment = new Dictionary<string, string>(deployment.Variables)
        {
            ["CLOUDHSM_PIN"] = deployment.Pin,
            ["STRONGROOM_PKCS11_CONFIG"] = Written,
            ["OPENSSL_MODULES"] = Path.Combine(Programs.Repository, "artifacts", "strongroom", "providers"),
        };
        Programs.Run("openssl", ["storeutl", "-noout", "-provider", "cloudhsm", "-provider", "default", "pkcs11:type=public"], environment).MustSucceed();
        Assert.True(new FileInfo(_scratch["provider.log"]).Length > 0, "the provider logs where it was told to");
        Configure(tool, "--enable-certificate-storage").MustFail("enable-certificate-storage");
    }

    [Fact]
    public void Changing_one_setting_keeps_the_rest_of_the_file()
    {
        Configure("configure-cli", "--log-level", "debug").MustFail("-a ADDRESS");
        Configure("configure-cli", "-a", deployment.Address(), "--hsm-ca-cert", Ca).MustSucceed();
        var servers = Cluster()["servers"]!.ToJsonString();
        var document = JsonNode.Parse(File.ReadAllText(Written))!;
        document["of-somebody-else"] = 1;
        File.WriteAllText(Written, document.ToJsonString());

        Configure(
                "configure-cli",
                "--log-level",
                "debug",
                "--log-rotation",
                "weekly",
                "--log-file",
                "/tmp/x.log",
                "--disable-key-availability-check",
                "--default-retry-mode",
                "off",
                "--disable-validate-key-at-init",
                "--enable-ecdsa-with-weak-hash-function",
                "--client-cert-hsm-tls-file",
                Ca,
                "--client-key-hsm-tls-file",
                CaKey
            )
            .MustSucceed();
        var logging = JsonNode.Parse(File.ReadAllText(Written))!["logging"]!;
        Assert.Equal(("debug", "weekly", "/tmp/x.log"), ((string?)logging["log_level"], (string?)logging["log_interval"], (string?)logging["log_file"]));
        var options = Cluster()["options"]!;
        Assert.Equal(
            (true, true, true, "off"),
            (
                (bool)options["disable_key_availability_check"]!,
                (bool)options["disable_validate_key_at_init"]!,
                (bool)options["enable_ecdsa_with_weak_hash_function"]!,
                (string?)options["retry_mode"]
            )
        );
        Assert.Equal((Ca, CaKey), ((string?)Cluster()["client_cert_path"], (string?)Cluster()["client_key_path"]));
        Configure("configure-cli", "--enable-key-availability-check").MustSucceed();
        Assert.False((bool)Cluster()["options"]!["disable_key_availability_check"]!);
        Assert.Equal(servers, Cluster()["servers"]!.ToJsonString());
        Assert.Equal(1, (int)JsonNode.Parse(File.ReadAllText(Written))!["of-somebody-else"]!);

        foreach (
            var (bad, why) in new[]
            {
                (new[] { "--log-level", "loud" }, "loud"),
                (["--enable-key-availability-check", "--disable-key-availability-check"], "either"),
                (["--client-cert-hsm-tls-file", Ca], "go together"),
                (["--enable-certificate-storage"], "enable-certificate-storage"),
                (["-a", "127.0.99.98", "--hsm-ca-cert", Ca], "127.0.99.98"),
                (["-a", deployment.Address(), "--hsm-ca-cert", "/no/such/ca"], "/no/such/ca"),
            }
        )
        {
            var before = File.ReadAllText(Written);
            Configure("configure-cli", bad).MustFail(why);
            Assert.Equal(before, File.ReadAllText(Written));
        }
    }

    // The file from CloudHSM's client packages. It has one cluster, without an id.
    [Fact]
    public void CloudHSM_configuration_file_works_unchanged_and_keeps_a_single_cluster_after_configure()
    {
        var own = $$"""
            { "clusters": [{ "type": "hsm1", "cluster": { "hsm_ca_file": "{{Ca}}", "servers": [{ "hostname": "{{deployment.Address()}}", "port": "2223", "enable": true }], "options": { "kept": 1 } } }],
              "logging": { "log_type": "file", "log_file": "{{_scratch["cli.log"]}}", "log_level": "info", "log_interval": "daily" } }
            """;
        File.WriteAllText(Written, own);
        var environment = new Dictionary<string, string>(deployment.Variables) { ["STRONGROOM_CLI_CONFIG"] = Written };
        var id = CommandLine.Data(Programs.Run(CommandLine.Executable, ["cluster", "health"], environment)).GetProperty("cluster-id").GetString()!;
        Assert.StartsWith("cluster-", id, StringComparison.Ordinal);
        CommandLine.Data(Programs.Run(CommandLine.Executable, ["user", "list", "--cluster-id", id], environment));
        Assert.Contains(
            "belongs to " + id,
            Programs.Run(CommandLine.Executable, ["user", "list", "--cluster-id", "cluster-another2345"], environment).Output,
            StringComparison.Ordinal
        );

        // The customer's CA that the file names is kept.
        foreach (var tool in new[] { "configure-cli", "configure-pkcs11" })
        {
            File.WriteAllText(Written, own.Replace(deployment.Address(), "", StringComparison.Ordinal));
            Configure(tool, "-a", deployment.Address()).MustSucceed();
            Assert.Equal([id], Ids());
            Assert.Equal((Ca, 1), ((string?)Cluster()["hsm_ca_file"], (int)Cluster()["options"]!["kept"]!));
        }

        CommandLine.Data(Programs.Run(CommandLine.Executable, ["user", "list"], environment));
        environment["STRONGROOM_PKCS11_CONFIG"] = Written;
        Assert.Single(Programs.Run("pkcs11-tool", ["--module", deployment.Module, "--list-slots"], environment).MustSucceed().Output.Split('\n'), line =>
            line.StartsWith("Slot ", StringComparison.Ordinal)
        );
        Configure("configure-pkcs11", "--enable-ecdh-without-kdf").MustSucceed();
        Assert.True((bool)Cluster()["options"]!["enable_ecdh_without_kdf"]!);
    }

    [Fact]
    public void Clusters_are_added_and_removed()
    {
        Configure("configure-cli", "-a", deployment.Address(), "--hsm-ca-cert", Ca).MustSucceed();
        var id = (string)Cluster()["cluster_id"]!;
        File.WriteAllText(Written, File.ReadAllText(Written).Replace(id, "cluster-another2345", StringComparison.Ordinal));
        Configure("configure-cli", "add-cluster", "--cluster-id", id, "-a", deployment.Address(), "--hsm-ca-cert", Ca).MustSucceed();
        Assert.Equal(["cluster-another2345", id], Ids());
        Configure("configure-cli", "add-cluster", "--cluster-id", "cluster-third234567", "-a", deployment.Address(), "--hsm-ca-cert", Ca)
            .MustFail($"serves {id}");
        Configure("configure-cli", "remove-cluster", "--cluster-id", "cluster-another2345").MustSucceed();
        Assert.Equal([id], Ids());
        Configure("configure-cli", "remove-cluster", "--cluster-id", "cluster-another2345").MustFail("no cluster");
    }

    [Fact]
    public async Task Configure_gets_the_cluster_addresses_from_the_CloudHSM_API()
    {
        Configure("configure-cli", "-a", deployment.Address(), "--hsm-ca-cert", Ca).MustSucceed();
        var id = (string)Cluster()["cluster_id"]!;
        var port = Ports.Free();
        using var api = new HttpListener { Prefixes = { $"http://127.0.0.1:{port}/" } };
        api.Start();
        string[] arguments =
        [
            "--cluster-id",
            id,
            "--endpoint",
            $"http://127.0.0.1:{port}",
            "--region",
            "eu-test-1",
            "--hsm-ca-cert",
            Ca,
            "--config-file",
            _scratch["api.cfg"],
        ];
        Run("configure-cli", arguments).MustFail("AWS_ACCESS_KEY_ID");
        Run("configure-cli", ["--region", "eu-test-1", "--config-file", _scratch["api.cfg"]]).MustFail("name the cluster");
        foreach (var token in (string[])["", "a/session+token=="])
        {
            // Without --endpoint, the endpoint comes from the environment.
            arguments = token.Length > 0 ? [.. arguments.Where(word => word != "--endpoint" && !word.StartsWith("http", StringComparison.Ordinal))] : arguments;
            File.Delete(_scratch["api.cfg"]);
            var asked = AnswerAsync(api, id, deployment.Address());
            Run(
                    "configure-cli",
                    arguments,
                    ("AWS_ACCESS_KEY_ID", "AKIDEXAMPLE"),
                    ("AWS_SECRET_ACCESS_KEY", "secret/Key+1"),
                    ("AWS_SESSION_TOKEN", token),
                    ("AWS_ENDPOINT_URL", $"http://127.0.0.1:{port}")
                )
                .MustSucceed();
            var (headers, body) = await asked;
            Assert.Equal("BaldrApiService.DescribeClusters", headers["X-Amz-Target"]);
            Assert.Equal(id, (string?)JsonNode.Parse(body)!["Filters"]!["clusterIds"]![0]);
            Assert.Contains(deployment.Address(), File.ReadAllText(_scratch["api.cfg"]), StringComparison.Ordinal);
            Assert.Equal(await AsCurlSignsAsync(api, port, headers, body), headers["Authorization"]);
        }
    }

    // The same request, signed by curl's own Signature Version 4.
    private async Task<string?> AsCurlSignsAsync(HttpListener api, int port, NameValueCollection headers, string body)
    {
        var asked = AnswerAsync(api, "", "");
        string[] names = ["X-Amz-Date", "X-Amz-Target", "X-Amz-Security-Token", "Content-Type"];
        Programs
            .Run(
                "curl",
                [
                    "-s",
                    "--aws-sigv4",
                    "aws:amz:eu-test-1:cloudhsm",
                    "--user",
                    "AKIDEXAMPLE:secret/Key+1",
                    "--data-binary",
                    body,
                    .. names.Where(name => headers[name] is not null).SelectMany(name => new[] { "-H", $"{name}: {headers[name]}" }),
                    $"http://127.0.0.1:{port}/",
                ],
                deployment.Variables
            )
            .MustSucceed();
        return (await asked).Headers["Authorization"];
    }

    private static async Task<(NameValueCollection Headers, string Body)> AnswerAsync(HttpListener api, string id, string address)
    {
        var context = await api.GetContextAsync();
        var body = await new StreamReader(context.Request.InputStream).ReadToEndAsync();
        var answer = Encoding.UTF8.GetBytes(
            JsonSerializer.Serialize(new { Clusters = new[] { new { ClusterId = id, Hsms = new[] { new { EniIp = address } } } } })
        );
        await context.Response.OutputStream.WriteAsync(answer);
        context.Response.Close();
        return (context.Request.Headers, body);
    }

    private JsonNode Cluster() => JsonNode.Parse(File.ReadAllText(Written))!["clusters"]![0]!["cluster"]!;

    private IEnumerable<string> Ids() =>
        JsonNode.Parse(File.ReadAllText(Written))!["clusters"]!.AsArray().Select(entry => (string)entry!["cluster"]!["cluster_id"]!);

    private Finished Configure(string tool, params string[] arguments) => Run(tool, [.. arguments, "--config-file", Written]);

    private Finished Run(string tool, string[] arguments, params (string Name, string Value)[] variables)
    {
        var environment = new Dictionary<string, string>(deployment.Variables)
        {
            ["AWS_ACCESS_KEY_ID"] = "",
            ["AWS_SECRET_ACCESS_KEY"] = "",
            ["AWS_SESSION_TOKEN"] = "",
            ["AWS_ENDPOINT_URL_CLOUDHSM_V2"] = "",
        };
        foreach (var (name, value) in variables)
        {
            environment[name] = value;
        }

        return Programs.Run(Path.Combine(deployment.Dir, "bin", tool), arguments, environment);
    }
}
