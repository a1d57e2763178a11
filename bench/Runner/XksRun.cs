using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using System.Text.Json.Nodes;

namespace Strongroom.Bench;

/// <summary>`bench/run xks`: measures the requests per second of the external key store proxy, with requests like those of AWS KMS.</summary>
/// <param name="root">The repository.</param>
/// <param name="directory">DIR of a running deployment with an endpoint.</param>
internal sealed class XksRun(string root, string directory)
{
    private const int Rounds = 3;
    private const double Seconds = 2;
    private const string Port = "8443",
        Key = "measured",
        Path = "/kms/xks/v1";

    // AWS KMS sends one data key at a time, which it has already encrypted once.
    private const int DataSize = 300;
    private static readonly int[] Connections = [1, 16, 32];
    private readonly string _folder = Directory.CreateTempSubdirectory("xks-").FullName;

    /// <summary>Measures encryption and decryption.</summary>
    /// <returns>The page with the results.</returns>
    public string Measure()
    {
        var address = new Uri(Environment.GetEnvironmentVariable("AWS_ENDPOINT_URL_KMS")!).Host;
        var endpoint = System.IO.Path.Combine(directory, "endpoint");
        Run("cloudhsm-cli", "key", "generate-symmetric", "aes", "--label", Key, "--key-length-bytes", "32", "--attributes", "encrypt=true", "decrypt=true");
        Run(
            "strongroom",
            "xks",
            "enable",
            "--listen",
            $"{address}:{Port}",
            "--certificate",
            System.IO.Path.Combine(endpoint, "server.crt"),
            "--certificate-key",
            System.IO.Path.Combine(endpoint, "server.key"),
            "--hsm-user",
            "crypto_user",
            "--password-file",
            System.IO.Path.Combine(directory, "customer/crypto_user.password")
        );
        var credential = JsonNode.Parse(Run("strongroom", "xks", "key-store", "create", "--hsm-key", Key))!["XksProxyAuthenticationCredential"]!;
        var environment = new Dictionary<string, string>
        {
            ["AWS_ACCESS_KEY_ID"] = credential["AccessKeyId"]!.GetValue<string>(),
            ["AWS_SECRET_ACCESS_KEY"] = credential["RawSecretAccessKey"]!.GetValue<string>(),
        };
        Thread.Sleep(TimeSpan.FromSeconds(3)); // the supervisor checks once a second whether there is something to serve

        var encrypt = Load("encrypt");
        var request = Request(("plaintext", Convert.ToBase64String(RandomNumberGenerator.GetBytes(DataSize))));
        var made = encrypt.Ask("Encrypt", [request])[0];
        (string Name, KmsLoad Load, string Requests)[] works =
        [
            ("encrypt", encrypt, encrypt.Write([request])),
            (
                "decrypt",
                Load("decrypt"),
                encrypt.Write([Request(((string Name, string Value)[])[.. made.Select(member => (member.Key, member.Value!.GetValue<string>()))])])
            ),
        ];
        var rows = new List<string>();
        foreach (var (name, load, requests) in works)
        {
            foreach (var connections in Connections)
            {
                Progress.Say($"{name}, {connections} connections");
                load.Measure(name, requests, connections, 0.5);
                var rounds = Enumerable.Range(0, Rounds).Select(_ => load.Measure(name, requests, connections, Seconds)).ToArray();
                rows.Add(
                    string.Create(
                        CultureInfo.InvariantCulture,
                        $"| {name} | {connections} | {Results.Median(rounds.Select(round => round.PerSecond)):N0} | {Results.Median(rounds.Select(round => round.P50)) / 1000:N1} | {Results.Median(rounds.Select(round => round.P99)) / 1000:N1} | {rounds.Max(round => round.Max) / 1000:N1} | {rounds.Sum(round => round.Failures)} |"
                    )
                );
            }
        }

        Directory.Delete(_folder, recursive: true);
        return $"""
            # The proxy for AWS's own KMS

            Written by `./bench/run xks`. The requests are like those of AWS KMS, with {DataSize} bytes each. They use persistent TLS connections, and each is signed. The load generator, the proxy and one HSM share {Environment.ProcessorCount} cores. AWS KMS waits 250 ms for a response, and requires 1,800 requests per second.

            | request | connections | requests a second | median, ms | 99th percentile, ms | longest, ms | failed |
            |---|---|---|---|---|---|---|
            {string.Join('\n', rows)}

            Median of {Rounds} rounds of {Seconds} s.

            """;

        KmsLoad Load(string operation) =>
            new(
                System.IO.Path.Combine(root, "bench/load/kms"),
                $"{address}:{Port}",
                _folder,
                ["--service", "kms-xks-proxy", "--path", $"{Path}/keys/{Key}/{operation}"],
                environment
            );
    }

    private static JsonObject Request(params (string Name, string Value)[] members)
    {
        var request = new JsonObject
        {
            ["requestMetadata"] = new JsonObject
            {
                ["awsPrincipalArn"] = "arn:aws:iam::123456789012:user/alice",
                ["kmsOperation"] = "Encrypt",
                ["kmsRequestId"] = Guid.NewGuid().ToString(),
                ["kmsKeyArn"] = "arn:aws:kms:xx-central-1:123456789012:key/1",
            },
            ["encryptionAlgorithm"] = "AES_GCM",
        };
        foreach (var (name, value) in members)
        {
            request[name] = value;
        }

        return request;
    }

    private static string Run(string program, params string[] arguments)
    {
        using var process = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true })!;
        var output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        return process.ExitCode == 0 ? output : throw new InvalidOperationException($"{program} {string.Join(' ', arguments)} failed; see its output above");
    }
}
