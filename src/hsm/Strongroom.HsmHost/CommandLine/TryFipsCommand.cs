namespace Strongroom.HsmHost.CommandLine;

/// <summary>strongroom-hsm try-fips: loads a FIPS module and runs the self-tests, as the start of an HSM does.</summary>
internal static class TryFipsCommand
{
    public static int Run(Arguments arguments)
    {
        var fips = new FipsSettings { Module = arguments["--fips-module"], Config = arguments["--fips-config"] };
        if (fips.Check() is { } fault)
        {
            throw new StateException(fault);
        }

        fips.Load();
        SecretArena.Initialize();
        SelfTests.Run();
        Console.WriteLine(fips.Describe());
        return 0;
    }
}
