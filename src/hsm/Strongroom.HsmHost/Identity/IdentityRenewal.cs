using System.Text;

namespace Strongroom.HsmHost.Identity;

/// <summary>
/// Replaces the HSM's two hardware certificates and its statement about the cluster's key. All three are first written into one encrypted
/// item, so an HSM that is killed meanwhile completes the change at its next start.
/// </summary>
internal static class IdentityRenewal
{
    /// <summary>The caller removes this item after it has updated the digests of the public files (<see cref="CreationItem"/>).</summary>
    public const string Item = "identity-renewal.sealed";

    private static readonly string[] Files = [HardwareIdentity.OwnerItem, HardwareIdentity.ManufacturerItem, ClusterIdentity.HsmCertificateItem];

    /// <summary>Stores the three new certificates (PEM) in one file, for <see cref="Finish"/> to install.</summary>
    public static void Begin(StateDirectory state, RootKey root, string owner, string manufacturer, string statement) =>
        state.WriteSealed(root, Item, Encoding.ASCII.GetBytes(owner + manufacturer + statement));

    /// <summary>Completes a renewal. Returns the public files that it replaced, or none if there was no renewal.</summary>
    public static string[] Finish(StateDirectory state, RootKey root)
    {
        if (!state.Has(Item))
        {
            return [];
        }

        using var item = state.ReadSealed(root, Item);
        var certificates = Pem.Certificates(Encoding.ASCII.GetString(item.Span), Item, maxCount: Files.Length);
        foreach (var (file, certificate) in Files.Zip(certificates))
        {
            state.WriteText(file, Pem.Certificate(certificate));
        }

        return Files;
    }
}
