using System.Text.Json;
using System.Text.RegularExpressions;
using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.Monitoring;

/// <summary>The metrics of HSMs and servers and the files in monitoring/ that use them, checked by Prometheus' own promtool.</summary>
[Collection(typeof(SharedDeployment))]
public sealed partial class MonitoringTests(QuickstartDeployment deployment) : IDisposable
{
    // An HSM has these metrics only if a receiver of the audit log is configured.
    private const string OfForwarding = "strongroom_audit_forward";

    // Only if the cluster's records are in etcd.
    private const string OfEtcd = "strongroom_store_member_up";

    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public void Rules_are_valid_and_alerts_fire_as_their_tests_expect()
    {
        Promtool("check", "rules", Monitoring("strongroom.rules.yml")).MustSucceed();
        Promtool("test", "rules", Monitoring("strongroom.rules.test.yml")).MustSucceed();
    }

    [Fact]
    public void Dashboard_queries_are_valid()
    {
        var rules = Queries()
            .Select(
                (query, i) =>
                    $"      - record: query_{i}\n        expr: {JsonSerializer.Serialize(query.Replace("$__rate_interval", "5m", StringComparison.Ordinal))}\n"
            )
            .ToList();
        Assert.True(rules.Count > 15);
        Promtool("check", "rules", _scratch.Write("dashboard.yml", $"groups:\n  - name: dashboard\n    rules:\n{string.Concat(rules)}")).MustSucceed();
    }

    [Fact]
    public void Metrics_are_well_formed_and_have_every_name_that_rules_and_dashboard_use()
    {
        var cli = new CloudHsmCli.CommandLine(deployment);
        cli.AsUser(
            "key",
            "generate-asymmetric-pair",
            "ec",
            "--curve",
            "secp256r1",
            "--public-label",
            "metered-pub",
            "--private-label",
            "metered",
            "--private-attributes",
            "sign=true"
        );
        string[] sign = ["crypto", "sign", "ecdsa", "--key-filter", "attr.label=metered", "--hash-function", "sha256", "--data", "aGk="];
        cli.AsUser(sign);
        cli.Refused(["crypto", "sign", "ecdsa", "--key-filter", "attr.label=metered-pub", "--hash-function", "sha256", "--data", "aGk="]);
        var text = deployment.MetricsText();
        Programs.Run("promtool", ["check", "metrics"], input: text).MustSucceed();

        // quickstart has encrypted something with a KMS key.
        Assert.StartsWith("403 ", Get("/"), StringComparison.Ordinal); // an error to be counted
        var servers = "";
        Waiting.Until(
            () =>
            {
                servers = Programs.Run("curl", ["--silent", "--fail", $"http://{Endpoint.Host}:9224/metrics"]).MustSucceed().Output;
                return servers.Contains("strongroom_findings{code=\"root-in-file\"", StringComparison.Ordinal)
                    && servers.Contains("strongroom_server_up{server=\"kms\"} 1\n", StringComparison.Ordinal);
            },
            "the metrics say that the KMS is up"
        );
        Programs.Run("promtool", ["check", "metrics"], input: servers).MustSucceed();
        Assert.Matches("strongroom_calls_total\\{api=\"kms\",operation=\"Encrypt\",result=\"ok\"\\} [1-9]", servers);
        Assert.True(deployment.Metric("strongroom_operations_total", "use=\"encrypt\"", "role=\"kms-server\"", "result=\"ok\"") > 0);

        Assert.DoesNotContain($"\"{deployment.Variables["STRONGROOM_PIN"].Split(':')[0]}\"", text, StringComparison.Ordinal);
        Assert.True(deployment.Metric("strongroom_operations_total", "use=\"sign\"", "mechanism=\"CKM_ECDSA", "role=\"crypto-user\"", "result=\"ok\"") > 0);
        Assert.True(deployment.Metric("strongroom_operation_seconds_count", "use=\"sign\"", "mechanism=\"CKM_ECDSA") > 0);
        Assert.True(deployment.Metric("strongroom_logins_total", "result=\"ok\"") > 0);
        Assert.True(
            deployment.Metric("strongroom_certificate_expiry_timestamp_seconds", "certificate=\"cluster\"") > DateTimeOffset.UtcNow.ToUnixTimeSeconds()
        );

        var used = Queries().Append(File.ReadAllText(Monitoring("strongroom.rules.yml"))).SelectMany(t => Name().Matches(t)).Select(m => m.Value).Distinct();
        text += servers;
        foreach (var name in used.Where(name => name != OfEtcd && !name.StartsWith(OfForwarding, StringComparison.Ordinal)))
        {
            Assert.True(
                text.Contains($"\n{name}{{", StringComparison.Ordinal) || text.Contains($"\n{name} ", StringComparison.Ordinal),
                $"{name} is used, but neither HSMs nor servers have it"
            );
        }
    }

    [Fact]
    public void Status_and_health_checks_report_an_unwritable_call_log()
    {
        deployment.WaitUntilServing();
        Waiting.Until(() => Get("/healthz") == "200 ok\n", "the server is healthy");
        var trail = Path.Combine(deployment.Dir, "trail");
        Directory.Move(trail, trail + ".away");
        File.CreateSymbolicLink(trail, "nowhere"); // The servers would create a missing folder again.
        try
        {
            const string Cause = "KMS: not serving: the trail can't be written";
            Finished status = null!;
            Waiting.Until(() => (status = deployment.Strongroom("status")).Output.Contains(Cause, StringComparison.Ordinal), $"status shows '{Cause}'");
            Assert.Equal(1, status.ExitCode);
            Waiting.Until(() => Get("/healthz") == "503 the trail can't be written\n", "the load balancer was told");
            deployment.WaitForText("status", "[trail-cut]");
        }
        finally
        {
            File.Delete(trail);
            Directory.Move(trail + ".away", trail);
        }

        deployment.WaitUntilServing();
        Waiting.Until(() => Get("/healthz") == "200 ok\n", "the server is healthy again");
    }

    private Uri Endpoint => new(deployment.Variables["AWS_ENDPOINT_URL"]);

    // Status and text.
    private string Get(string path)
    {
        var run = Programs
            .Run("curl", ["--silent", "--cacert", deployment.Variables["AWS_CA_BUNDLE"], "--write-out", "%{http_code}", new Uri(Endpoint, path).ToString()])
            .MustSucceed();
        return $"{run.Output[^3..]} {run.Output[..^3]}";
    }

    [GeneratedRegex(@"\bstrongroom_[a-z_]+")]
    private static partial Regex Name();

    private static string Monitoring(string file) => Path.Combine(Programs.Repository, "monitoring", file);

    private static Finished Promtool(params string[] arguments) => Programs.Run("promtool", arguments);

    private static List<string> Queries()
    {
        using var dashboard = JsonDocument.Parse(File.ReadAllText(Monitoring("grafana-dashboard.json")));
        return
        [
            .. dashboard
                .RootElement.GetProperty("panels")
                .EnumerateArray()
                .SelectMany(panel => panel.GetProperty("targets").EnumerateArray())
                .Select(target => target.GetProperty("expr").GetString()!),
        ];
    }
}
