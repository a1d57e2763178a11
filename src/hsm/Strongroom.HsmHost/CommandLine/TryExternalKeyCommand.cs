using Strongroom.HsmHost.RootsOfTrust.External;

namespace Strongroom.HsmHost.CommandLine;

/// <summary>strongroom-hsm try-external-key: opens the root key with the external key, as the next start will.</summary>
internal static class TryExternalKeyCommand
{
    public static int Run(Arguments arguments)
    {
        var state = Path.GetFullPath(arguments["--state"]);
        var hsm = HsmFile.Read(Path.Combine(state, StateDirectory.HsmFileName));
        if (RootOfTrust.Of(hsm.RootOfTrust, state, hsm.Hsm) is not DescribedRootOfTrust { Described.External: not null } trust)
        {
            throw new StateException($"{hsm.Hsm} has no external key");
        }

        hsm.Fips?.Load();
        SecretArena.Initialize();
        trust.OpenWithExternalKey(arguments.Has("--unattended") ? ExternalUse.Check : ExternalUse.Try).Dispose();
        return 0;
    }
}
