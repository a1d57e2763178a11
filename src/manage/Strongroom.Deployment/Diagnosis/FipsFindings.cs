using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Reporting;
using Strongroom.Deployment.Status;

namespace Strongroom.Deployment.Diagnosis;

/// <summary>The health rules of clusters in FIPS mode.</summary>
internal static class FipsFindings
{
    private const string Strict = "strongroom_fips_strict",
        Provider = "strongroom_fips_provider",
        Required = "strongroom_fips_provider_required";

    public static bool RequiresProvider(IReadOnlyDictionary<string, ulong> counters) => counters.GetValueOrDefault(Required) == 1;

    /// <summary>Returns why the HSM would fail at its next start because of its FIPS provider, or null.</summary>
    public static async Task<string?> FindObstacleAsync(Layout layout, HsmStatus hsm, CancellationToken cancel) =>
        FipsFiles.Of(layout, HsmId.Parse(hsm.Hsm)) is { } fips ? await fips.FindFaultAsync(layout, cancel)
        : RequiresProvider(hsm.Counters) ? "its cluster requires a FIPS provider, and its hsm.json names none"
        : null;

    public static string HowToRepair(Layout layout) => $"Repair the module, or name another one:\n    {FipsFiles.HowToName(layout)}";

    public static async Task<List<DoctorFinding>> FindAsync(Layout layout, DeploymentStatus status, CancellationToken cancel)
    {
        List<DoctorFinding> findings = [];
        foreach (var hsm in status.Hsms)
        {
            if (await FindObstacleAsync(layout, hsm, cancel) is { } obstacle)
            {
                findings.Add(new($"{hsm.Hsm} would fail at its next start: {obstacle}", HowToRepair(layout), IsFault: true));
            }
            else if (FipsFiles.Of(layout, HsmId.Parse(hsm.Hsm)) is { } fips)
            {
                var restart = OwnCommand.In(layout, "hsm restart", "--cluster", hsm.Cluster, "--hsm", hsm.Hsm);
                findings.Add(
                    Is(hsm, Provider, 0) ? new($"{hsm.Hsm} does not use its FIPS module yet", restart)
                    : hsm.Counters.TryGetValue(FipsMark.Counter, out var mark) && mark != FipsMark.Of(fips.Module, fips.Config, fips.Certificate)
                        ? new($"{hsm.Hsm} still uses an earlier FIPS module, or its earlier settings", restart)
                    : new($"{hsm.Hsm}: the FIPS module {fips.Module} passes its self-tests")
                );
            }
        }

        return [.. findings, .. status.Hsms.GroupBy(hsm => hsm.Cluster).SelectMany(OfCluster)];
    }

    private static IEnumerable<DoctorFinding> OfCluster(IGrouping<string, HsmStatus> cluster)
    {
        if (cluster.Any(hsm => Is(hsm, Strict, 0)))
        {
            yield return new(
                $"{cluster.Key} is in FIPS mode, but strict-fips is off. It signs SHA-1 hashes that callers computed, and accepts other uses that are not approved",
                "docs/security/fips.md lists them. To refuse them, an admin runs: cloudhsm-cli cluster setting set --strict-fips on"
            );
        }

        if (cluster.Any(hsm => Is(hsm, Provider, 1) && Is(hsm, Required, 0)))
        {
            yield return new(
                $"{cluster.Key} does not require a FIPS provider, so a new or restored HSM can serve without one",
                "When all its HSMs have one, an admin runs: cloudhsm-cli cluster setting set --require-fips-provider on"
            );
        }
    }

    // Only HSMs in FIPS mode report these counters.
    private static bool Is(HsmStatus hsm, string counter, ulong value) => hsm.Counters.TryGetValue(counter, out var found) && found == value;
}
