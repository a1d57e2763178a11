using System.Text.Json.Nodes;

namespace Strongroom.WebConsole.Tests.Browser;

/// <summary>A key store behind the deployment's own XKS proxy. The console serves TLS itself here.</summary>
[Collection<InBrowser>]
public sealed class ProxyStoreTests(ServedConsole console) : IDisposable
{
    private readonly Scratch _files = new();

    [Fact]
    public async Task External_store_is_created_connected_disconnected_and_deleted_over_tls()
    {
        var (before, port) = (console.Settings, Ports.Free());
        var credential = ServeProxy();
        console
            .Deployment.Strongroom(
                "console",
                "enable",
                "--listen",
                $"127.0.0.1:{port}",
                "--public-url",
                $"https://localhost:{port}",
                "--certificate",
                _files["tls.crt"],
                "--certificate-key",
                _files["tls.key"]
            )
            .MustSucceed();
        try
        {
            await using var tab = await console.LogInAsync();
            Assert.StartsWith($"https://localhost:{port}/", tab.Page.Url, StringComparison.Ordinal);
            await tab.FollowAsync("Key stores");
            await tab.DoAsync(
                "Create external store",
                null,
                ("Name", "outside"),
                ("Proxy endpoint", "https://xks.example.com"),
                ("Access key id", (string)credential["AccessKeyId"]!),
                ("Secret access key", (string)credential["RawSecretAccessKey"]!)
            );
            await tab.SubmitAsync("Connect");
            await tab.Page.Locator("main[data-watch=''] .badge.good:text-is('Connected')").WaitForAsync();
            await tab.DoAsync("Disconnect");
            await tab.DoAsync("Delete");
            await tab.SeeAsync("No key stores yet");
        }
        finally
        {
            new ConsoleFiles(console.Layout).Write(before);
            console.Deployment.Strongroom("console", "enable").MustSucceed();
        }
    }

    public void Dispose() => _files.Dispose();

    // Returns the store's credential.
    private JsonNode ServeProxy()
    {
        var (dir, address) = (console.Deployment.Dir, $"127.0.0.1:{Ports.Free()}");
        var commands = $"""
            . {dir}/env
            openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -subj /CN=xks.example.com \
                -addext subjectAltName=DNS:xks.example.com,DNS:localhost -keyout tls.key -out tls.crt
            cp tls.crt {dir}/xks.crt && cp tls.key {dir}/xks.key
            strongroom xks enable --listen {address} --certificate {dir}/xks.crt --certificate-key {dir}/xks.key --cluster {console.Cluster} --hsm-user crypto_user --password-file {dir}/customer/crypto_user.password
            cloudhsm-cli key generate-symmetric aes --label outside --key-length-bytes 32 --attributes encrypt=true decrypt=true
            strongroom xks key-store create --hsm-key outside >store.json
            """;
        Programs.Run("sh", ["-ec", commands], folder: _files.Folder).MustSucceed();
        var path = Path.Combine(dir, "kms", "kms.json");
        var settings = JsonNode.Parse(File.ReadAllText(path))!;
        (settings["proxy_addresses"], settings["proxy_authorities"]) = (new JsonObject { ["xks.example.com"] = address }, Path.Combine(dir, "xks.crt"));
        settings["proxy_timeout_ms"] = 60_000; // a busy machine can exceed the usual limit
        File.WriteAllText(path, settings.ToJsonString());
        console.Deployment.Strongroom("stop").MustSucceed();
        console.Deployment.Strongroom("up").MustSucceed();
        console.Deployment.WaitForKms();
        Waiting.Until(() => Programs.Run("curl", ["--silent", "--insecure", "--noproxy", "*", $"https://{address}"]).ExitCode == 0, "the proxy listens");
        return JsonNode.Parse(File.ReadAllText(_files["store.json"]))!["XksProxyAuthenticationCredential"]!;
    }
}
