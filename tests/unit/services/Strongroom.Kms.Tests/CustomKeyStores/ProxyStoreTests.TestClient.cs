using System.Diagnostics;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;

namespace Strongroom.Kms.Tests.CustomKeyStores;

// The facts that AWS's test client for proxies checks (github.com/aws-samples/aws-kms-xksproxy-test-client).
public sealed partial class ProxyStoreTests
{
    private const string Additional = "additionalAuthenticatedData",
        Integrity = "ciphertextDataIntegrityValueAlgorithm";

    [Fact]
    public async Task Proxy_gives_the_answers_that_the_test_client_of_AWS_expects()
    {
        await CheckEveryOperationAsync();
        await CheckRoundTripsAsync();
        await CheckKeyUsagesAsync();

        // The specification allows only AES-256, even if a smaller key has replaced a checked one.
        await RefusesAsync(400, "InvalidKeyUsageException", "keys/short/metadata", Metadata());
        await RefusesAsync(400, "InvalidKeyUsageException", "keys/short/encrypt", Encryption());

        // A second key gets the label of a key that is in use.
        await AddKeysAsync("ext-2");
        await Waiting.UntilAsync(async () => (await AskAsync("keys/ext-2/encrypt", Encryption())).Answer["errorName"]?.ToString() == "InvalidStateException");
    }

    [Fact]
    public async Task Handshake_ends_with_an_alert_when_the_client_certificate_is_wrong()
    {
        using TestAuthority root = new("root"),
            stranger = new("stranger");
        using var between = new TestAuthority("between", issuer: root);
        await File.WriteAllTextAsync(_folder.File("root.crt"), root.Pem, TestContext.Current.CancellationToken);
        Write("good", between.IssueServer(_address), between.Pem);
        Write("expired", root.IssueServer(_address, to: DateTimeOffset.UtcNow.AddMinutes(-30)));
        Write("foreign", stranger.IssueServer(_address), stranger.Pem);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        Write(
            "self-signed",
            new CertificateRequest("CN=server", key, HashAlgorithmName.SHA256).CreateSelfSigned(
                DateTimeOffset.UtcNow.AddDays(-1),
                DateTimeOffset.UtcNow.AddDays(1)
            )
        );
        _file.Change(record => record! with { ClientAuthority = _folder.File("root.crt"), ClientName = "server" });
        await Waiting.UntilAsync(async () => (await CurlAsync(null, "1.3")).Contains("certificate required", StringComparison.Ordinal));
        foreach (var version in (string[])["1.2", "1.3"])
        {
            Assert.Contains("\"healthStatus\":", await CurlAsync("good", version), StringComparison.Ordinal);
            foreach (var wrong in (string[])["expired", "foreign", "self-signed"])
            {
                Assert.Contains("TLS alert, handshake failure", await CurlAsync(wrong, version), StringComparison.Ordinal);
            }
        }

        // The server's certificate is renewed under another CA, and sent with its intermediate certificate.
        Write("server", between.IssueServer(_address), between.Pem);
        File.Copy(_folder.File("root.crt"), _folder.File("ca.crt"), overwrite: true);
        Assert.Contains("\"healthStatus\":", await CurlAsync("good", "1.3"), StringComparison.Ordinal);
        _file.Change(record => record! with { ClientName = "cks.kms.eu-central-1.amazonaws.com" });
        await Waiting.UntilAsync(async () => (await CurlAsync("good", "1.3")).Contains("TLS alert, handshake failure", StringComparison.Ordinal));

        void Write(string name, X509Certificate2 certificate, string chain = "")
        {
            using (certificate)
            {
                File.WriteAllText(_folder.File($"{name}.crt"), $"{certificate.ExportCertificatePem()}\n{chain}");
                File.WriteAllText(_folder.File($"{name}.key"), certificate.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem());
            }
        }
    }

    private static JsonObject Encryption(params (string Name, string Value)[] more) => Metadata([("plaintext", "aGk="), .. more]);

    private static JsonObject Decryption(JsonObject made, params (string Name, string Value)[] more) =>
        Metadata([.. ((string[])["ciphertext", "initializationVector", "authenticationTag"]).Select(member => (member, Text(made, member))), .. more]);

    private async Task CheckEveryOperationAsync()
    {
        foreach (
            var (path, member) in ((string, string)[])
                [("health", "ekmFleetDetails"), ("keys/ext-2/metadata", "keyStatus"), ("keys/ext-2/encrypt", "ciphertext")]
        )
        {
            foreach (var operation in (string[])["CreateKey", "DescribeKey", "KmsHealthCheck"])
            {
                var request = Encryption();
                request["requestMetadata"]!["kmsOperation"] = operation;
                Assert.NotNull((await AskAsync(path, request)).Answer[member]);
            }

            await RefusesAsync(400, "ValidationException", path, []);
            await RefusesAsync(400, "ValidationException", path, new JsonObject { ["requestMetadata"] = new JsonObject() });
            await RefusesAsync(401, "AuthenticationFailedException", path, Encryption(), First with { AccessKeyId = "Invalid" + First.AccessKeyId });
            await RefusesAsync(401, "AuthenticationFailedException", path, Encryption(), First with { Secret = "Invalid" + First.Secret });
            Assert.Equal("InvalidUriPathException", Text((await AskAsync(path, Encryption(), prefix: "/tenant/invalid/kms/xks/v1")).Answer, "errorName"));
        }

        await RefusesAsync(404, "KeyNotFoundException", "keys/non_existing_key/metadata", Metadata());
        await RefusesAsync(404, "KeyNotFoundException", "keys/non_existing_key/encrypt", Encryption());
        await RefusesAsync(400, "ValidationException", "keys/ext-2/encrypt", Metadata());
    }

    private async Task CheckRoundTripsAsync()
    {
        (string, string)[][] contexts =
        [
            [],
            [(Additional, "b25l")],
            [(Additional, "dHdv")],
        ];
        foreach (var context in contexts)
        {
            foreach (var hasIntegrity in (bool[])[false, true])
            {
                var made = (await AskAsync("keys/ext-2/encrypt", hasIntegrity ? Encryption([.. context, (Integrity, "SHA_256")]) : Encryption(context))).Answer;
                Assert.Equal(2, Bytes(made, "ciphertext").Length);
                byte[] whole =
                [
                    .. context.SelectMany(member => Convert.FromBase64String(member.Item2)),
                    .. Bytes(made, "initializationVector"),
                    .. Bytes(made, "ciphertext"),
                    .. Bytes(made, "authenticationTag"),
                ];
                Assert.Equal(hasIntegrity ? Convert.ToBase64String(SHA256.HashData(whole)) : null, made["ciphertextDataIntegrityValue"]?.ToString());
                foreach (var other in contexts)
                {
                    var opened = (await AskAsync("keys/ext-2/decrypt", Decryption(made, other))).Answer;
                    Assert.Equal(other == context ? "aGk=" : "InvalidCiphertextException", (opened["plaintext"] ?? opened["errorName"])!.ToString());
                }
            }
        }
    }

    private async Task CheckKeyUsagesAsync()
    {
        const string Usage = "InvalidKeyUsageException";
        foreach (
            var context in ((string, string)[][])
                [
                    [],
                    [(Additional, "b25l")],
                ]
        )
        {
            var made = (await AskAsync("keys/encrypts/encrypt", Encryption(context))).Answer;
            await RefusesAsync(400, Usage, "keys/encrypts/decrypt", Decryption(made, context));
            await RefusesAsync(400, Usage, "keys/decrypts/encrypt", Encryption(context));
            await RefusesAsync(400, Usage, "keys/neither/encrypt", Encryption(context));

            // An integrity value requires a decryption too.
            foreach (var key in (string[])["encrypts", "decrypts", "neither"])
            {
                await RefusesAsync(400, Usage, $"keys/{key}/encrypt", Encryption([.. context, (Integrity, "SHA_256")]));
            }
        }
    }

    // Returns what curl tells about a health check. AWS's test client uses curl too.
    private async Task<string> CurlAsync(string? client, string version)
    {
        string[] arguments =
        [
            "--disable",
            "--silent",
            "--verbose",
            "--stderr",
            "-",
            "--noproxy",
            "*",
            "--max-time",
            "60",
            "--tls-max",
            version,
            "--cacert",
            _folder.File("ca.crt"),
            "--aws-sigv4",
            "aws:amz:us-east-1:kms-xks-proxy",
            "--user",
            $"{First.AccessKeyId}:{First.Secret}",
            "--header",
            "Content-Type: application/json",
            "--data",
            Metadata().ToJsonString(),
            .. client is null ? [] : (string[])["--cert", _folder.File($"{client}.crt"), "--key", _folder.File($"{client}.key")],
            $"https://{_address}:8443{KeyPath}/health",
        ];
        using var curl = Process.Start(new ProcessStartInfo("curl", arguments) { RedirectStandardOutput = true })!;
        return await curl.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken);
    }
}
