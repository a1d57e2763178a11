using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Hsms;

namespace Strongroom.Deployment.Health.Rules;

/// <summary>The public facts about one HSM's root of trust.</summary>
/// <param name="ShareSet">The id of its set of shares; null if it has none.</param>
public sealed record RootFacts(string? ShareSet = null, IReadOnlyDictionary<string, bool>? Pcrs = null, string? KeyCopy = null, bool HasTpmLeftovers = false)
{
    internal static RootFacts Read(Layout layout, HsmStatus hsm)
    {
        var hsmFolder = layout.Hsm(hsm.Id);
        return new(
            RootOfTrustFiles.ReadShareSetId(hsmFolder),
            RootOfTrustFiles.PcrsOf(hsmFolder),
            RootOfTrustFiles.FindRootKeyCopy(layout, hsm.Hsm),
            RootOfTrustFiles.HasTpmLeftovers(hsmFolder)
        );
    }
}
