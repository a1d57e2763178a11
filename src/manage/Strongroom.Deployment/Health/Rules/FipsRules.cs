using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Hsms;

namespace Strongroom.Deployment.Health.Rules;

/// <summary>The rules for clusters in FIPS mode. Only their HSMs report these counters.</summary>
internal static class FipsRules
{
    private const string Strict = "strongroom_fips_strict";
    private const string Provider = "strongroom_fips_provider";

    public static IEnumerable<Finding> Find(HealthFacts facts) =>
        [.. facts.Status.Hsms.Select(hsm => OfModule(hsm, facts)).OfType<Finding>(), .. facts.Status.Hsms.SelectMany(OfSettings)];

    private static Finding? OfModule(HsmStatus hsm, HealthFacts facts)
    {
        return facts.Trials.GetValueOrDefault(hsm.Hsm) switch
        {
            { FipsFault: { } fault } => new(
                FindingKind.FipsModuleFailing,
                hsm.Hsm,
                $"{hsm.Hsm} would fail at its next start: {fault}",
                FipsTrial.HowToRepair(facts.Layout)
            ),
            null or { FipsModule: null } => null,
            _ when Is(hsm, Provider, 0) => NeedsRestart("does not use its FIPS module yet"),
            var trial when hsm.Counters.TryGetValue(FipsMark.Counter, out var mark) && mark != trial.Mark => NeedsRestart(
                "still uses an earlier FIPS module, or its earlier settings"
            ),
            var trial => Finding.Passed($"{hsm.Hsm}: the FIPS module {trial.FipsModule} passes its self-tests"),
        };

        Finding NeedsRestart(string text) => new(FindingKind.HsmNeedsRestart, hsm.Hsm, $"{hsm.Hsm} {text}", facts.CommandFor(hsm, "hsm restart"));
    }

    private static IEnumerable<Finding> OfSettings(HsmStatus hsm)
    {
        if (Is(hsm, Strict, 0))
        {
            yield return new(
                FindingKind.FipsLenient,
                hsm.Cluster,
                $"{hsm.Cluster} is in FIPS mode, but strict-fips is off. It signs SHA-1 hashes that callers computed, and accepts other uses that are not approved",
                "docs/security/fips.md lists them. To refuse them, an admin runs: cloudhsm-cli cluster setting set --strict-fips on"
            );
        }

        if (Is(hsm, Provider, 1) && Is(hsm, FipsTrial.Required, 0))
        {
            yield return new(
                FindingKind.FipsLenient,
                hsm.Cluster,
                $"{hsm.Cluster} does not require a FIPS provider, so a new or restored HSM can serve without one",
                "When all its HSMs have one, an admin runs: cloudhsm-cli cluster setting set --require-fips-provider on"
            );
        }
    }

    private static bool Is(HsmStatus hsm, string counter, ulong value) => hsm.Counters.TryGetValue(counter, out var found) && found == value;
}
