namespace Strongroom.Deployment.Hsms;

/// <summary>Tries the FIPS modules of HSMs. A running HSM has loaded its module, so a changed file would otherwise show only at the next start.</summary>
internal static class FipsTrial
{
    /// <summary>Only HSMs in FIPS mode report this counter.</summary>
    public const string Required = "strongroom_fips_provider_required";

    public static bool RequiresProvider(IReadOnlyDictionary<string, ulong> counters) => counters.GetValueOrDefault(Required) == 1;

    /// <summary>Returns why the HSM would fail at its next start because of its FIPS provider, or null.</summary>
    public static async Task<string?> FindObstacleAsync(Layout layout, HsmStatus hsm, CancellationToken cancel)
    {
        if (FipsFiles.Of(layout, hsm.Id) is { } fips)
        {
            return await fips.FindFaultAsync(layout, cancel);
        }

        return RequiresProvider(hsm.Counters) ? "its cluster requires a FIPS provider, and its hsm.json names none" : null;
    }

    public static string HowToRepair(Layout layout) => $"Repair the module, or name another one:\n    {FipsFiles.HowToName(layout)}";
}
