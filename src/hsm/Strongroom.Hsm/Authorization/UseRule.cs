using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Settings;

namespace Strongroom.Hsm.Authorization;

/// <summary>The conditions for one use of a key. The mechanism checks later whether key, mechanism and cluster mode fit together.</summary>
/// <param name="Flag">The attribute of the key that must be true.</param>
/// <param name="Unknown">The refusal if the key does not exist.</param>
/// <param name="Least">The minimum relation of the caller to the key.</param>
/// <param name="Service">The service whose approvals are needed, if the key needs approvals.</param>
internal sealed record UseRule(Use Use, ObjectFlags Flag, Cause Unknown, Standing Least, QuorumService Service)
{
    /// <summary>Returns the service that must approve this use of a key.</summary>
    public QuorumService ServiceFor(HsmObject key, bool onlyExtracts)
    {
        // In HMAC, a key's hash can replace the key. So can HKDF's extracted key. Both count as an export.
        // Other derivations reveal no more than a MAC or an encryption.
        bool canCopy = onlyExtracts || Use is Use.Digest;
        return canCopy && key.UseQuorum < key.HighestQuorum ? QuorumService.KeyManagement : Service;
    }
}
