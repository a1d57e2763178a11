using Strongroom.Deployment.Hsms.Fips;

namespace Strongroom.AdminCli.Clusters;

/// <summary><c>strongroom fips use</c> names this machine's FIPS provider.</summary>
internal static class FipsCommand
{
    private const string Example = "strongroom fips use --fips-module /opt/fips/fips.so --fips-config /opt/fips/fipsmodule.cnf";

    private static readonly Option<string> Module = new("--fips-module")
    {
        Description = "fips.so of OpenSSL",
        HelpName = "FILE",
        Required = true,
    };
    private static readonly Option<string> Config = new("--fips-config")
    {
        Description = "the file that `openssl fipsinstall` wrote for it",
        HelpName = "FILE",
        Required = true,
    };
    private static readonly Option<int?> Certificate = new("--fips-certificate") { Description = "number of its CMVP certificate", HelpName = "NUMBER" };

    public static Command Create() =>
        ExampleHelp.Add(
            new Command("fips", "Choose this machine's FIPS provider.")
            {
                CommandLineOptions.Command(
                    "use",
                    "Try a FIPS provider, and name it for this machine's HSMs in FIPS mode. They use it from their next start. The servers restart with it. New clusters in FIPS mode then require a FIPS provider, also those of the CloudHSM API.",
                    Example,
                    UseAsync,
                    CommandLineOptions.Directory,
                    Module,
                    Config,
                    Certificate
                ),
            },
            Example
        );

    private static async Task<int> UseAsync(ParseResult parsed, CancellationToken cancel)
    {
        if (parsed.GetValue(Module) is not { Length: > 0 } module || parsed.GetValue(Config) is not { Length: > 0 } config)
        {
            throw new RefusalException("--fips-module and --fips-config each need a file.");
        }

        var certificate = parsed.GetValue(Certificate);
        if (certificate is < 1 or > 99_999)
        {
            throw new RefusalException("--fips-certificate is a number from 1 to 99999.");
        }

        await new FipsChoice(parsed.Layout(), Screen.Progress, TimeProvider.System).RunAsync(
            new(Path.GetFullPath(module), Path.GetFullPath(config), certificate),
            cancel
        );
        return 0;
    }
}
