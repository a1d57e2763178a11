using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.Backups;

public sealed class RestoredSettingsTests : IDisposable
{
    private const string Script = """
        api() { curl -fsS --cacert "$AWS_CA_BUNDLE" --aws-sigv4 "aws:amz:$AWS_REGION:cloudhsm" --user "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY" \
            -H 'Content-Type: application/x-amz-json-1.1' -H "X-Amz-Target: BaldrApiService.$1" -d "$2" "$AWS_ENDPOINT_URL"; }
        . "$DIR/env"

        """;

    private readonly QuickstartDeployment _old = new();
    private readonly TestDeployment _new = new();
    private readonly Scratch _safe = new();

    [Fact]
    public void Trial_restore_has_the_retention_the_rules_and_the_console_but_not_the_store()
    {
        var (cluster, hsm) = (_old.OnlyHsm().GetProperty("cluster").GetString()!, _old.OnlyHsm().GetProperty("hsm").GetString()!);
        _old.WaitForKms();
        Directory.CreateDirectory(_safe["store"]);
        _old.Strongroom("backup", "repository", "set", _safe["store"], "--region", "xx-central-1", "--region-key", _safe["region.key"]).MustSucceed();
        Run($$"""api ModifyCluster '{"ClusterId": "{{cluster}}", "BackupRetentionPolicy": {"Type": "DAYS", "Value": "365"} }'""");
        File.WriteAllText(Path.Combine(_old.Dir, "key-rules.json"), "{}");
        _old.Strongroom("backup", "create", "--out", _safe["backup"]).MustSucceed();
        _old.Strongroom("stop").MustSucceed();

        string[] secrets = ["--ceremony", Path.Combine(_old.Dir, "ceremony"), "--root-key", Path.Combine(_old.Dir, "hsms", hsm, "root.key")];
        _new.Strongroom(["restore", "--backup", _safe["backup"], "--drill", .. secrets]).MustSucceed();
        _new.Strongroom("store", "accept", "--as-password-file", Path.Combine(_old.Dir, "customer", "admin.password")).MustSucceed();

        Assert.Contains("\"365\"", Run("api DescribeClusters {}"), StringComparison.Ordinal);
        Assert.True(File.Exists(Path.Combine(_new.Dir, "key-rules.json")));
        _new.Strongroom("console", "login").MustSucceed();
        _new.Strongroom("backup", "create", "--region", "xx-central-1").MustSucceed();
        Assert.DoesNotContain(_safe["store"], _new.Strongroom("backup", "repository", "list").MustSucceed().Output, StringComparison.Ordinal);
    }

    public void Dispose()
    {
        _old.Dispose();
        _new.Dispose();
        _safe.Dispose();
    }

    // The restored endpoint has the address and the access keys of the lost one.
    private string Run(string command) =>
        Programs.Run("bash", ["-ec", Script + command], new Dictionary<string, string> { ["DIR"] = _old.Dir }).MustSucceed().Output;
}
