using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Hsms;

namespace Strongroom.Deployment.Health.Rules;

/// <summary>The rules for clusters in FIPS mode.</summary>
internal static class FipsRules
{
    public static IEnumerable<Finding> Find(HealthFacts facts) =>
        [.. facts.Status.Hsms.Select(hsm => CheckModule(hsm, facts)).OfType<Finding>(), .. facts.Status.Hsms.SelectMany(CheckSettings)];

    private static Finding? CheckModule(HsmStatus hsm, HealthFacts facts)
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
            _ when hsm.Report.Module.Fips is { HasProvider: false } => NeedsRestart("does not use its FIPS module yet"),
            var trial when hsm.Report.FipsMark is { } mark && mark != trial.Mark => NeedsRestart("still uses an earlier FIPS module, or its earlier settings"),
            var trial => Finding.Passed($"{hsm.Hsm}: the FIPS module {trial.FipsModule} passes its self-tests"),
        };

        Finding NeedsRestart(string text) => new(FindingKind.HsmNeedsRestart, hsm.Hsm, $"{hsm.Hsm} {text}", facts.CommandToRestart(hsm));
    }

    private static IEnumerable<Finding> CheckSettings(HsmStatus hsm)
    {
        if (hsm.Report.Module.Fips is { IsStrict: false })
        {
            yield return new(
                FindingKind.FipsLenient,
                hsm.Cluster,
                $"{hsm.Cluster} is in FIPS mode, but strict-fips is off. It signs SHA-1 hashes that callers computed, and accepts other uses that are not approved",
                "docs/security/fips.md lists them. To refuse them, an admin runs: cloudhsm-cli cluster setting set --strict-fips on"
            );
        }

        if (hsm.Report.Module.Fips is { HasProvider: true, RequiresProvider: false })
        {
            yield return new(
                FindingKind.FipsLenient,
                hsm.Cluster,
                $"{hsm.Cluster} does not require a FIPS provider, so a new or restored HSM can serve without one",
                "When all its HSMs have one, an admin runs: cloudhsm-cli cluster setting set --require-fips-provider on"
            );
        }
    }
}
