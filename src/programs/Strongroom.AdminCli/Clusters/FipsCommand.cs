using Strongroom.Deployment.Hsms.Fips;

namespace Strongroom.AdminCli.Clusters;

/// <summary><c>strongroom fips enable</c> names this machine's FIPS provider.</summary>
internal static class FipsCommand
{
    private static readonly Option<string> Module = NewOption.Required("--fips-module", "fips.so of OpenSSL", "FILE");
    private static readonly Option<string> Config = NewOption.Required("--fips-config", "the file that `openssl fipsinstall` wrote for it", "FILE");
    private static readonly Option<int?> Certificate = new("--fips-certificate") { Description = "number of its CMVP certificate", HelpName = "NUMBER" };

    public static Command Create() =>
        ExampleHelp.Group(
            "fips",
            "Choose this machine's FIPS provider.",
            DeploymentCommand.Create(
                "enable",
                "Try a FIPS provider, and name it for this machine's HSMs in FIPS mode. They use it from their next start. The servers restart with it. New clusters in FIPS mode then require a FIPS provider, also those of the CloudHSM API.",
                "strongroom fips enable --fips-module /opt/fips/fips.so --fips-config /opt/fips/fipsmodule.cnf",
                EnableAsync,
                Module,
                Config,
                Certificate
            )
        );

    private static async Task EnableAsync(ParseResult parsed, CancellationToken cancel)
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

        var choice = new FipsChoice(parsed.Layout(), Screen.Progress, TimeProvider.System);
        await choice.RunAsync(new(Path.GetFullPath(module), Path.GetFullPath(config), certificate), cancel);
    }
}
