using Strongroom.HsmHost.RootsOfTrust.External;

namespace Strongroom.HsmHost.CommandLine;

/// <summary>The commands of strongroom-hsm that try a part of an HSM's start.</summary>
internal static class TryCommands
{
    /// <summary>try-external-key: opens the root key with the external key, as the next start will.</summary>
    public static int TryExternalKey(Arguments arguments)
    {
        var state = Path.GetFullPath(arguments["--state"]);
        var hsm = HsmFile.ReadFrom(state);
        if (RootOfTrust.Of(hsm.RootOfTrust, state, hsm.Hsm) is not DescribedRootOfTrust { Described.External: not null } trust)
        {
            throw new StateException($"{hsm.Hsm} has no external key");
        }

        hsm.Fips?.Load();
        SecretArena.Initialize();
        trust.OpenWithExternalKey(arguments.Has("--unattended") ? ExternalUse.Check : ExternalUse.Try).Dispose();
        return 0;
    }

    /// <summary>try-fips: loads a FIPS module and runs the self-tests.</summary>
    public static int TryFips(Arguments arguments)
    {
        var fips = new FipsSettings { Module = arguments["--fips-module"], Config = arguments["--fips-config"] };
        if (fips.FindProblem() is { } fault)
        {
            throw new StateException(fault);
        }

        fips.Load();
        SecretArena.Initialize();
        SelfTests.Run();
        Console.WriteLine(fips.Describe());
        return 0;
    }

    /// <summary>try-start: does the first steps of the start, and prints the version. It changes nothing, so the HSM may be running.</summary>
    public static int TryStart(Arguments arguments)
    {
        var state = Path.GetFullPath(arguments["--state"]);
        var hsm = HsmFile.ReadFrom(state);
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
