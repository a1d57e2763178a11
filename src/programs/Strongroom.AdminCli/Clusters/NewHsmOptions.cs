using System.CommandLine.Parsing;
using System.Globalization;
using Strongroom.Deployment.Hsms;

namespace Strongroom.AdminCli.Clusters;

/// <summary>The options for a new HSM that only its own program evaluates: the details of the root of trust, and the FIPS provider.</summary>
internal static class NewHsmOptions
{
    private static readonly Option<string?> Module = new("--fips-module")
    {
        Description =
            "fips.so of OpenSSL, for a cluster in FIPS mode (docs/security/fips.md); a new cluster then requires a FIPS provider. Default: that of the cluster's other HSMs on this machine. Except for `hsm enroll`, otherwise that of `fips enable`",
        HelpName = "FILE",
    };
    private static readonly Option<string?> Config = new("--fips-config")
    {
        Description = "the file that `openssl fipsinstall` wrote for it",
        HelpName = "FILE",
    };
    private static readonly Option<int?> Certificate = new("--fips-certificate")
    {
        Description = "with --fips-module: number of its CMVP certificate",
        HelpName = "NUMBER",
    };

    public static Option[] All => [.. RootOfTrustOptions.Details, Module, Config, Certificate];

    /// <summary>Adds the arguments for strongroom-hsm. Also stores the typed options, to compare on a retry.</summary>
    public static NewHsm WithTypedOptions(this NewHsm hsm, ParseResult parsed) =>
        hsm with
        {
            Options = ToHsmArguments(parsed),
            Given = ListTypedOptions(parsed),
        };

    /// <summary>Returns the options that were given, as arguments of strongroom-hsm create.</summary>
    public static string[] ToHsmArguments(ParseResult parsed) =>
        [
            .. RootOfTrustOptions.ToHsmArguments(parsed),
            .. OptionWords.Of(parsed, Module),
            .. OptionWords.Of(parsed, Config),
            .. OptionWords.Of(Certificate, parsed.GetValue(Certificate)?.ToString(CultureInfo.InvariantCulture)),
        ];

    /// <summary>Returns all options of the command that were typed with one value.</summary>
    public static (string Name, string Value)[] ListTypedOptions(ParseResult parsed) =>
        [
            .. parsed
                .CommandResult.Children.OfType<OptionResult>()
                .Where(result => !result.Implicit && result.Tokens.Count == 1)
                .Select(result => (result.Option.Name, result.Tokens[0].Value)),
        ];
}
