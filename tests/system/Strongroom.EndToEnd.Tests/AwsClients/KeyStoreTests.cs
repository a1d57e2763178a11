using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.AwsClients;

/// <summary>The examples of docs/use/key-stores.md: a custom key store in a cluster of its own, and the external key store proxy.</summary>
[Collection(typeof(SharedDeployment))]
public sealed class KeyStoreTests(QuickstartDeployment deployment) : IDisposable
{
    private readonly Scratch _scratch = new();

    // Most of this test's time is spent on the S3 server.
    [Fact(Explicit = true)]
    public void Example_also_encrypts_an_object() => Assert.Contains("an object in the bucket", RunExample(withoutS3: "").Output, StringComparison.Ordinal);

    [Fact]
    public void Example_data_is_readable_only_while_the_key_store_is_connected()
    {
        var run = RunExample(withoutS3: "1");
        Assert.EndsWith("\n== Done\n", run.Output, StringComparison.Ordinal);
        Assert.Equal(2, run.Output.Split("for our eyes only\n").Length - 1);
        Assert.Equal(Environment.IsPrivilegedProcess ? 1 : 0, run.Output.Split("a file on the volume\n").Length - 1);
        Assert.Contains("\"extractable\": false", run.Output, StringComparison.Ordinal);
        Assert.Contains("is unavailable", run.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public void The_proxy_answers_requests_that_are_signed_as_AWS_signs_them()
    {
        var address = $"127.0.0.1:{Ports.Free()}";
        var manual = string.Concat(ManualPage.Examples("use/key-stores.md", "Use your keys in AWS KMS").Select(example => example.Text))
            .Replace("127.0.0.1:8443", address, StringComparison.Ordinal);

        // The supervisor checks once a second whether there is something to serve.
        var wait = $"for try in $(seq 500); do curl --silent --insecure https://{address} >/dev/null && break; sleep 0.2; done\n";
        var at = manual.IndexOf("value()", StringComparison.Ordinal);
        var run = Programs
            .Run(
                "bash",
                ["-e", "-o", "pipefail", "-c", ". \"$DIR/env\"\n" + manual[..at] + wait + manual[at..]],
                new Dictionary<string, string> { ["DIR"] = deployment.Dir, ["PATH"] = "/usr/bin:/bin" },
                folder: _scratch.Folder
            )
            .MustSucceed();
        Assert.Contains("\"healthStatus\":\"ACTIVE\"", run.Output, StringComparison.Ordinal);
        Assert.Contains("backups", deployment.Strongroom("xks", "key-store", "list").MustSucceed().Output, StringComparison.Ordinal);
    }

    public void Dispose() => _scratch.Dispose();

    private Finished RunExample(string withoutS3) =>
        Programs
            .Run(
                Path.Combine(Programs.Repository, "examples/custom-key-store/run"),
                [],
                new Dictionary<string, string> { ["AWS_EC2_METADATA_DISABLED"] = "true", ["WITHOUT_S3"] = withoutS3 },
                folder: _scratch.Folder
            )
            .MustSucceed();
}
