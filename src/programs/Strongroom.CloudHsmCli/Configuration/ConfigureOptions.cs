namespace Strongroom.CloudHsmCli.Configuration;

/// <summary>The options of the configure tools, which are the same as in CloudHSM.</summary>
internal static class ConfigureOptions
{
    public static readonly Option<string[]> Addresses = new("-a", "--address")
    {
        Description = "addresses of the cluster's HSMs, each HOST or HOST:PORT",
        HelpName = "ADDRESS",
        AllowMultipleArgumentsPerToken = true,
        Arity = ArgumentArity.OneOrMore,
    };

    public static readonly Option<string?> ClusterId = Text("--cluster-id", "the cluster's id; without -a, the CloudHSM API is asked for its addresses", "ID");
    public static readonly Option<string?> Region = Text("--region", "region of the CloudHSM API; else AWS_REGION, AWS_DEFAULT_REGION, us-east-1", "REGION");
    public static readonly Option<string?> Endpoint = Text(
        "--endpoint",
        "URL of the CloudHSM API (default: AWS_ENDPOINT_URL_CLOUDHSM_V2, then AWS_ENDPOINT_URL, then AWS's endpoint for the region)",
        "URL"
    );
    public static readonly Option<string?> CaFile = Text(
        "--hsm-ca-cert",
        $"the customer's CA certificate (default: the configured one, or {DefaultPaths.CustomerCa})",
        "PATH"
    );
    public static readonly Option<string?> NextKey = Text(
        "--next-cluster-key",
        "SHA-256 of the cluster's next key, as `cluster certificate request --next-key` printed it. Both keys are accepted until you configure the cluster with -a again",
        "HASH"
    );
    public static readonly Option<string?> ClientCertificate = Text(
        "--client-cert-hsm-tls-file",
        "the client's certificate, for clusters that enforce mTLS",
        "PATH"
    );
    public static readonly Option<string?> ClientKey = Text("--client-key-hsm-tls-file", "the private key of that certificate", "PATH");
    public static readonly Option<string?> LogFile = Text("--log-file", "the log", "PATH");
    public static readonly Option<string?> LogLevel = Choice("--log-level", "how much is logged", "error", "warn", "info", "debug", "trace");
    public static readonly Option<string?> LogType = Choice("--log-type", "where the log goes", "file", "term");
    public static readonly Option<string?> LogRotation = Choice(
        "--log-rotation",
        "when a new log file starts; the date is appended to the old file's name",
        "never",
        "hourly",
        "daily",
        "weekly"
    );
    public static readonly Option<string?> RetryMode = Choice(
        "--default-retry-mode",
        "whether calls that no HSM served are retried for a few seconds",
        "off",
        "standard"
    );
    public static readonly Option<string[]> KeyTypes = new Option<string[]>("--key-types")
    {
        Description =
            "searches return only keys of these types, unless the application asks for another type. Use RSA EC for the OpenSSL engine of libp11 0.4.12, which stops at a key type that it does not know",
        HelpName = "TYPE",
        AllowMultipleArgumentsPerToken = true,
    }.AcceptOnlyFromAmong("ALL", "RSA", "EC", "EC_EDWARDS", "EC_MONTGOMERY", "ML_DSA", "ML_KEM", "AES", "DES3", "GENERIC_SECRET");

    public static readonly Option<string?> File = Text(
        "--config-file",
        "the file to write (default: the one in the component's environment variable, or its usual path)",
        "PATH"
    );

    public static IReadOnlyList<ConfigureSwitch> Switches(Component component) =>
        [.. ConfigureSwitch.All.Where(toggle => toggle.OnlyFor is null || toggle.OnlyFor.Contains(component))];

    public static IEnumerable<Option> ClusterOptions(Component component) =>
        [
            Addresses,
            ClusterId,
            Region,
            Endpoint,
            CaFile,
            NextKey,
            ClientCertificate,
            ClientKey,
            RetryMode,
            .. component == Component.Pkcs11 ? [KeyTypes] : Array.Empty<Option>(),
            .. Switches(component).SelectMany(toggle => toggle.Options),
        ];

    public static IEnumerable<Option> LogOptions => [LogFile, LogLevel, LogType, LogRotation];

    /// <summary>Returns the log settings that the options change, with their names in the file.</summary>
    public static IReadOnlyDictionary<string, string> LogChanges(ParseResult parsed)
    {
        (string Name, Option<string?> Option)[] settings =
        [
            ("log_type", LogType),
            ("log_file", LogFile),
            ("log_level", LogLevel),
            ("log_interval", LogRotation),
        ];
        var given = settings.Where(setting => parsed.GetValue(setting.Option) is not null);
        return given.ToDictionary(setting => setting.Name, setting => parsed.GetValue(setting.Option)!);
    }

    private static Option<string?> Text(string name, string description, string helpName) => new(name) { Description = description, HelpName = helpName };

    private static Option<string?> Choice(string name, string description, params string[] values) =>
        new Option<string?>(name) { Description = description, HelpName = string.Join('|', values) }.AcceptOnlyFromAmong(values);
}
