using Strongroom.Hsm.Keys;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Settings;
using Strongroom.Metrics;

namespace Strongroom.Hsm.Authorization;

/// <summary>Applies <see cref="FipsRules"/> as the cluster's mode and settings demand.</summary>
internal sealed class FipsGuard(ClusterMode mode, bool hasProvider, Func<ClusterSettings> settings)
{
    /// <summary>Returns why the use is not approved, or null.</summary>
    public Cause? RefuseUnapproved(Use use, in MechanismCall call, KeyMaterial key, ReadOnlySpan<byte> data)
    {
        if (mode != ClusterMode.Fips)
        {
            return null;
        }

        bool isStrict = settings().StrictFips;
        return isStrict || hasProvider ? FipsRules.Refuse(use, call, key, data, onlyOfProvider: !isStrict) : null;
    }

    /// <summary>Returns why FIPS rules forbid the use, or null.</summary>
    /// <remarks>Also null if the mechanism itself refuses the call, so that the caller reports that refusal.</remarks>
    public Cause? RefuseUnapproved(Mechanism mechanism, Use use, in MechanismCall call, KeyLease key, ReadOnlySpan<byte> data) =>
        mode == ClusterMode.Fips && key.HasMaterial && mechanism.Check(use, call, key.Material, mode).IsOk
            ? RefuseUnapproved(use, call, key.Material, data)
            : null;

    public FipsReport ReadReport() => new(settings().StrictFips, hasProvider, settings().RequireFipsProvider);

    public Counter[] ReadCounters() =>
        [
            new("strongroom_fips_strict", settings().StrictFips ? 1UL : 0, IsGauge: true),
            new("strongroom_fips_provider", hasProvider ? 1UL : 0, IsGauge: true),
            new("strongroom_fips_provider_required", settings().RequireFipsProvider ? 1UL : 0, IsGauge: true),
        ];
}
