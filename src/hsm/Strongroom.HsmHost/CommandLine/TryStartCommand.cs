namespace Strongroom.HsmHost.CommandLine;

/// <summary>strongroom-hsm try-start: does the first steps of an HSM's start, and prints the version. It changes nothing, so the HSM may be running.</summary>
internal static class TryStartCommand
{
    public static int Run(Arguments arguments)
    {
        var state = Path.GetFullPath(arguments["--state"]);
        var hsm = HsmFile.Read(Path.Combine(state, StateDirectory.HsmFileName));
        if (arguments.Find("--fips-module") is { } module)
        {
            new FipsSettings { Module = module, Config = arguments.Find("--fips-config") ?? "" }.Load();
        }

        SecretArena.Initialize();
        SelfTests.Run();
        _ = RootOfTrust.Of(hsm.RootOfTrust, state, hsm.Hsm);
        Console.WriteLine(Product.Version);
        return 0;
    }
}
