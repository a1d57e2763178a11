using System.Diagnostics;
using System.Globalization;
using System.Text.Json.Nodes;

namespace Strongroom.Bench;

/// <summary>
/// `bench/run kms`: measures the requests per second of the KMS API, and compares it with a web server that only checks the signature.
/// </summary>
/// <param name="root">The repository.</param>
/// <param name="directory">DIR of a running deployment with a KMS.</param>
/// <param name="withMillion">Whether to also measure with a million keys.</param>
internal sealed class KmsRun(string root, string directory, bool withMillion)
{
    private const int Rounds = 11;
    private const double Seconds = 1;
    private const double WarmUpSeconds = 4;
    private const int Makers = 64;
    private const string Vault = "Vault's encrypt";

    // Size of a response to Encrypt, in bytes.
    private const string AnswerSize = "330";
    private static readonly int[] Connections = [1, 16, 64];
    private static readonly string Data = Convert.ToBase64String(new byte[32]);
    private readonly string _folder = Directory.CreateTempSubdirectory("kms-").FullName;

    /// <summary>Runs all measurements.</summary>
    /// <returns>The page with the results.</returns>
    public string Measure()
    {
        var kms = new KmsLoad(Path.Combine(root, "bench/load/kms"), new Uri(Environment.GetEnvironmentVariable("AWS_ENDPOINT_URL_KMS")!).Authority, _folder);
        var symmetric = MakeKeys(kms, 10, new JsonObject());
        var encrypt = Requests(symmetric, "Plaintext", Data);
        (string Name, string Operation, string Requests)[] works =
        [
            ("Encrypt", "Encrypt", kms.Write(encrypt)),
            (
                "Decrypt",
                "Decrypt",
                kms.Write(kms.Ask("Encrypt", encrypt).Select(made => new JsonObject { ["CiphertextBlob"] = made["CiphertextBlob"]!.DeepClone() }))
            ),
            ("GenerateDataKey", "GenerateDataKey", kms.Write(Requests(symmetric, "KeySpec", "AES_256"))),
            ("Sign, P-256", "Sign", kms.Write(Signing(kms, "ECC_NIST_P256", "ECDSA_SHA_256"))),
            ("Sign, RSA-2048", "Sign", kms.Write(Signing(kms, "RSA_2048", "RSASSA_PSS_SHA_256"))),
        ];
        using var bare = StartBare(out var host);
        var limit = new KmsLoad(Path.Combine(root, "bench/load/kms"), host, _folder);
        Environment.SetEnvironmentVariable("VAULT_TOKEN", Guid.NewGuid().ToString());
        using var vault = Start(Path.Combine(root, "bench/vault-peer"), [Environment.GetEnvironmentVariable("STRONGROOM_BENCH_VAULT")!, _folder], out host);
        var peer = new KmsLoad(Path.Combine(root, "bench/load/kms"), host, _folder, ["--service", "vault", "--path", "/v1/transit/encrypt/measured"]);
        var ofVault = peer.Write([new JsonObject { ["plaintext"] = Data }]);
        var names = works.Select(work => work.Name).Prepend(Vault).ToArray();
        var measured = names
            .Prepend("bare")
            .SelectMany(name => Connections.Select(connections => (name, connections)))
            .ToDictionary(place => place, _ => new List<KmsMeasurement>());

        // Round 0 is a warm-up, because the web server is compiled while it runs.
        for (var round = 0; round <= Rounds; round++)
        {
            Progress.Say($"round {round} of {Rounds}");
            foreach (var connections in Connections)
            {
                // The machine's speed changes within seconds, so Encrypt runs between its two peers.
                Keep(round, measured[("bare", connections)], limit.Measure("Encrypt", works[0].Requests, connections, round == 0 ? WarmUpSeconds : Seconds));
                foreach (var (name, operation, requests) in works)
                {
                    Keep(round, measured[(name, connections)], kms.Measure(operation, requests, connections, Seconds));
                    if (name == "Encrypt")
                    {
                        Keep(round, measured[(Vault, connections)], peer.Measure("encrypt", ofVault, connections, Seconds));
                    }
                }
            }
        }

        bare.StandardInput.Close();
        vault.StandardInput.Close();
        bare.WaitForExit();
        vault.WaitForExit();
        var populations = Populations(kms, symmetric.Length);
        Directory.Delete(_folder, recursive: true);
        return Page(names, measured, populations);
    }

    private static void Keep(int round, List<KmsMeasurement> into, KmsMeasurement one)
    {
        if (round > 0)
        {
            into.Add(one);
        }
    }

    // As in AWS, an account can have 100,000 keys in a region. The other keys are in further regions and are not used.
    private const int MaxOfRegion = 100_000;

    // Keys that the other measurements have already created.
    private const int Others = 100;

    // Measures with an increasing number of keys. Returns their number, how fast they were created, and the speed of Encrypt with 16
    // connections.
    private List<(int Keys, double MadePerSecond, KmsMeasurement Encrypt)> Populations(KmsLoad kms, int there)
    {
        var rows = new List<(int, double, KmsMeasurement)>();
        var keys = new List<string>();
        foreach (var size in withMillion ? [100_000, 1_000_000] : (int[])[100_000])
        {
            Progress.Say($"{size} keys");
            var clock = Stopwatch.StartNew();
            var more = size - there;
            for (var region = 0; more > 0; region++)
            {
                var here = region == 0 ? Math.Min(more, MaxOfRegion - keys.Count - Others) : Math.Min(more, MaxOfRegion);
                var made = MakeKeys(region == 0 ? kms : In($"xx-{(region % 2 == 0 ? "east" : "west")}-{(region + 1) / 2}"), here, new JsonObject());
                keys.AddRange(region == 0 ? made : []);
                more -= here;
            }

            more = size - there;
            var speed = more / clock.Elapsed.TotalSeconds;
            there = size;

            // One long measurement, because each one starts with the first key.
            rows.Add((size, speed, kms.Measure("Encrypt", kms.Write(Requests(keys, "Plaintext", Data)), 16, Rounds * Seconds)));
        }

        return rows;
    }

    private KmsLoad In(string region) =>
        new(
            Path.Combine(root, "bench/load/kms"),
            new Uri(Environment.GetEnvironmentVariable("AWS_ENDPOINT_URL_KMS")!).Authority,
            _folder,
            environment: new Dictionary<string, string> { ["AWS_REGION"] = region, ["AWS_DEFAULT_REGION"] = region }
        );

    private static string[] MakeKeys(KmsLoad kms, int count, JsonObject request) =>
        [.. kms.Ask("CreateKey", Enumerable.Repeat(request, count), Math.Min(count, Makers)).Select(made => made["KeyMetadata"]!["KeyId"]!.GetValue<string>())];

    private static IEnumerable<JsonObject> Signing(KmsLoad kms, string spec, string algorithm) =>
        MakeKeys(kms, 10, new JsonObject { ["KeySpec"] = spec, ["KeyUsage"] = "SIGN_VERIFY" })
            .Select(key => new JsonObject
            {
                ["KeyId"] = key,
                ["SigningAlgorithm"] = algorithm,
                ["Message"] = Data,
            });

    private static JsonObject[] Requests(IEnumerable<string> keys, string member, string value) =>
        [.. keys.Select(key => new JsonObject { ["KeyId"] = key, [member] = value })];

    private Process StartBare(out string host)
    {
        var endpoint = Path.Combine(directory, "endpoint");
        return Start(Environment.ProcessPath!, ["bare", Path.Combine(endpoint, "server.crt"), Path.Combine(endpoint, "server.key"), AnswerSize], out host);
    }

    // The server prints its address, and ends with its standard input.
    private static Process Start(string program, string[] arguments, out string host)
    {
        var process = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardInput = true, RedirectStandardOutput = true })!;
        host = process.StandardOutput.ReadLine() ?? throw new InvalidOperationException($"{program} did not start: see its output above");
        return process;
    }

    private static string Comparison(Dictionary<(string Name, int Connections), List<KmsMeasurement>> measured, int connections)
    {
        var (ours, vault) = (measured[("Encrypt", connections)], measured[(Vault, connections)]);
        var shares = Ratios(ours, measured[("bare", connections)]);
        var (share, speed) = (Results.Median(shares), Results.Median(Ratios(ours, vault)));
        var time = Results.Median(ours.Zip(vault, (one, other) => one.P99 / other.P99));
        return $"| {connections} | {share:F2} | {shares.Min():F2} | {shares.Max():F2} | {speed:F2} | {time:F2} |";
    }

    private static string Page(
        IEnumerable<string> works,
        Dictionary<(string Name, int Connections), List<KmsMeasurement>> measured,
        List<(int Keys, double Made, KmsMeasurement Encrypt)> populations
    )
    {
        var heads = Cells(connections => connections == 1 ? "1 connection" : $"{connections} connections");
        var rule = string.Concat(Connections.Select(_ => "---|"));
        var speeds = works.Select(name => $"| {name} | {Cells(connections => Text(PerSecond(measured[(name, connections)])))} |");
        var shares = works.Select(name => $"| {name} | {Cells(connections => Share(measured[(name, connections)], measured[("bare", connections)]))} |");
        var times = works.SelectMany(name => Connections.Select(connections => $"| {name} | {connections} | {Times(measured[(name, connections)])} |"));
        return $"""
            # The KMS API

            Written by `./bench/run kms`. The requests use persistent TLS connections. Each is signed, authorised, executed by an HSM and logged. The load generator, the KMS and one HSM share {Environment.ProcessorCount} cores.
            For comparison, a bare endpoint is measured alternately: Kestrel with .NET's own TLS. It only checks the signature and returns the same number of bytes. The tables call its speed the limit.
            Vault's transit engine takes turns with them, with TLS, one key in memory, the root token and its audit log in a file.

            | requests a second | {heads} |
            |---|{rule}
            | the limit | {Cells(connections => Text(PerSecond(measured[("bare", connections)])))} |
            {string.Join('\n', speeds)}

            | speed relative to the limit | {heads} |
            |---|{rule}
            {string.Join('\n', shares)}

            Median of {Rounds} rounds of {Seconds} s, with 10 keys. Each ratio is the median of the rounds' ratios.

            | connections that call Encrypt | speed relative to the limit | lowest round | highest round | speed relative to Vault | 99th percentile relative to Vault |
            |---|---|---|---|---|---|
            {Comparison(measured, 16)}
            {Comparison(measured, 64)}

            | request | connections | median, ms | 99th percentile, ms | longest, ms | failed |
            |---|---|---|---|---|---|
            {string.Join('\n', times)}

            Each row of the next table is from one run. Encrypt uses 16 connections and up to 100,000 different keys.

            | keys in the KMS | keys created a second | Encrypt requests a second | 99th percentile, ms |
            |---|---|---|---|
            {string.Join(
                '\n',
                populations.Select(row => $"| {Text(row.Keys)} | {Text(row.Made)} | {Text(row.Encrypt.PerSecond)} | {Milliseconds(row.Encrypt.P99)} |")
            )}

            """;
    }

    private static string Cells(Func<int, string> cell) => string.Join(" | ", Connections.Select(cell));

    private static string Share(List<KmsMeasurement> ours, List<KmsMeasurement> limit) => $"{Results.Median(Ratios(ours, limit)):F2}";

    private static double[] Ratios(List<KmsMeasurement> ours, List<KmsMeasurement> theirs) =>
        [.. ours.Zip(theirs, (one, other) => one.PerSecond / other.PerSecond)];

    private static string Times(List<KmsMeasurement> rounds) =>
        $"{Milliseconds(Results.Median(rounds.Select(round => round.P50)))} | {Milliseconds(Results.Median(rounds.Select(round => round.P99)))} | {Milliseconds(rounds.Max(round => round.Max))} | {rounds.Sum(round => round.Failures)}";

    private static double PerSecond(List<KmsMeasurement> rounds) => Results.Median(rounds.Select(round => round.PerSecond));

    private static string Milliseconds(double microseconds) => string.Create(CultureInfo.InvariantCulture, $"{microseconds / 1000:N1}");

    private static string Text(double value) => value.ToString("N0", CultureInfo.InvariantCulture);
}
