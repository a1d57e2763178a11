using System.Runtime.CompilerServices;
using Strongroom.Crypto;
using Strongroom.Hsm.Mechanisms;

namespace Strongroom.Hsm.Tests.Mechanisms;

/// <summary>tests/system/fips/cluster.sh and tests/system/debian/fips.sh name a FIPS module, so that it computes everything in these tests.</summary>
internal static class FipsProvider
{
    public static bool IsLoaded => FipsModule.Loaded is not null;

    /// <summary>Whether the module computes this use. An HSM with a module is in FIPS mode, so it refuses the others itself.</summary>
    public static bool Offers(Mechanism mechanism, Use use) => !IsLoaded || mechanism.IsApproved(use);

    public static void SkipUnless(bool isApproved) => Assert.SkipWhen(IsLoaded && !isApproved, "A FIPS provider does not compute this.");

    [ModuleInitializer]
    public static void Load()
    {
        if (Environment.GetEnvironmentVariable("STRONGROOM_FIPS_MODULE") is { } module)
        {
            FipsModule.Load(module, Environment.GetEnvironmentVariable("STRONGROOM_FIPS_CONFIG")!);
        }
    }
}
