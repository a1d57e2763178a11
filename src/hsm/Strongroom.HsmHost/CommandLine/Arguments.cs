namespace Strongroom.HsmHost.CommandLine;

/// <summary>A command of strongroom-hsm and its options. Each command accepts only its own options.</summary>
internal sealed class Arguments
{
    private static readonly Dictionary<string, string[]> Required = new()
    {
        ["run"] = ["--state"],
        ["create"] = ["--state", "--hsm", "--address", "--store", "--root-of-trust"],
        ["unseal"] = ["--state"],
        ["restore"] = ["--state", "--backup"],
        ["provision"] = ["--steps"],
        ["create-shares"] = ["--out", "--holders", "--threshold"],
        ["set-root-of-trust"] = ["--state"],
        ["zeroize"] = ["--state", "--hsm"],
        ["try-fips"] = ["--fips-module", "--fips-config"],
        ["try-external-key"] = ["--state"],
        ["try-start"] = ["--state"],
        ["help"] = [],
    };

    private static readonly Dictionary<string, string[]> Optional = new()
    {
        ["create"] =
        [
            "--zone",
            "--share-set",
            "--tpm",
            "--pcrs",
            "--external-key",
            "--external-key-env",
            "--like",
            "--fips-module",
            "--fips-config",
            "--fips-certificate",
            "--fips-like",
        ],
        ["set-root-of-trust"] = ["--root-of-trust", "--share-set", "--tpm", "--pcrs", "--external-key", "--external-key-env"],
        ["zeroize"] = ["--reason"],
        ["run"] = ["--key-from"],
        ["try-start"] = ["--fips-module", "--fips-config"],
        ["restore"] = ["--root-key", "--kms-store", "--kms-files", "--at-least"],
    };

    private static readonly Dictionary<string, string[]> Switches = new()
    {
        ["run"] = ["--exit-with-parent", "--development"],
        ["create"] = ["--passphrase-stdin", "--store-exists", "--store-later", "--development"],
        ["unseal"] = ["--passphrase-stdin", "--shares", "--siblings", "--unattended", "--detailed-exit-code"],
        ["set-root-of-trust"] = ["--passphrase-stdin", "--shares"],
        ["try-external-key"] = ["--unattended"],
        ["restore"] = ["--passphrase-stdin"],
    };

    private readonly Dictionary<string, string> _values = [];
    private readonly HashSet<string> _switches = [];

    private Arguments(string verb) => Verb = verb;

    public string Verb { get; }

    /// <summary>Reads a command line. The default command is "run".</summary>
    /// <exception cref="UsageException">A command or option is unknown, missing or given twice.</exception>
    public static Arguments Parse(string[] arguments)
    {
        var hasVerb = arguments.Length > 0 && !arguments[0].StartsWith('-');
        var verb = arguments switch
        {
            ["--help"] or ["-h"] => "help",
            _ when hasVerb => arguments[0],
            _ => "run",
        };
        if (!Required.TryGetValue(verb, out var required))
        {
            throw new UsageException($"there is no command {verb}");
        }

        var parsed = new Arguments(verb);
        var firstOption = hasVerb || verb == "help" ? 1 : 0;
        for (var i = firstOption; i < arguments.Length; i++)
        {
            var option = arguments[i];
            if (Switches.GetValueOrDefault(verb, []).Contains(option))
            {
                parsed._switches.Add(option);
                continue;
            }

            if (!required.Contains(option) && !Optional.GetValueOrDefault(verb, []).Contains(option))
            {
                throw new UsageException($"{verb} has no option {option}");
            }

            i++; // The option's value.
            if (i == arguments.Length || !parsed._values.TryAdd(option, arguments[i]))
            {
                throw new UsageException($"{option} needs one value, once");
            }
        }

        if (required.FirstOrDefault(option => !parsed._values.ContainsKey(option)) is { } missing)
        {
            throw new UsageException($"{verb} needs {missing}");
        }

        return parsed;
    }

    public string this[string option] => _values[option];

    /// <summary>Returns the value of an optional option, or null if it was not given.</summary>
    public string? Find(string option) => _values.GetValueOrDefault(option);

    public bool Has(string name) => _switches.Contains(name);
}
