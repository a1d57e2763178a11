using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Settings;

namespace Strongroom.Hsm.Authorization;

/// <summary>
/// Defines who can use a key and how. The required attributes follow PKCS#11 3.2, section 4 ("key objects"). The required relation follows
/// the AWS CloudHSM user guide on shared keys: a user with whom a key is shared can encrypt, decrypt, sign, verify and wrap other keys with
/// it, but can't derive from it, export it or change it. All crypto-users can encrypt, verify and wrap with public keys.
/// The approvals follow its guide on quorum: wrapping and unwrapping are key management, every other use is key usage. (AWS only mentions
/// signing, because its CLI offers nothing else.)
/// </summary>
internal static partial class UseRules
{
    private static UseRule[] Rows =>
        [
            new(Use.Encrypt, ObjectFlags.Encrypt, Refusals.KeyUnknown, Standing.Public, QuorumService.KeyUsage),
            new(Use.Decrypt, ObjectFlags.Decrypt, Refusals.KeyUnknown, Standing.Shared, QuorumService.KeyUsage),
            new(Use.Sign, ObjectFlags.Sign, Refusals.KeyUnknown, Standing.Shared, QuorumService.KeyUsage),
            new(Use.Verify, ObjectFlags.Verify, Refusals.KeyUnknown, Standing.Public, QuorumService.KeyUsage),
            new(Use.SignRecover, ObjectFlags.SignRecover, Refusals.KeyUnknown, Standing.Shared, QuorumService.KeyUsage),
            new(Use.VerifyRecover, ObjectFlags.VerifyRecover, Refusals.KeyUnknown, Standing.Public, QuorumService.KeyUsage),
            new(Use.Wrap, ObjectFlags.Wrap, Refusals.WrappingKeyUnknown, Standing.Public, QuorumService.KeyManagement),
            new(Use.Unwrap, ObjectFlags.Unwrap, Refusals.UnwrappingKeyUnknown, Standing.Shared, QuorumService.KeyManagement),
            new(Use.Derive, ObjectFlags.Derive, Refusals.KeyUnknown, Standing.Owner, QuorumService.KeyUsage),
            new(Use.Encapsulate, ObjectFlags.Encapsulate, Refusals.KeyUnknown, Standing.Public, QuorumService.KeyUsage),
            new(Use.Decapsulate, ObjectFlags.Decapsulate, Refusals.KeyUnknown, Standing.Shared, QuorumService.KeyUsage),
            // C_DigestKey has no attribute in the standard. If a key has little entropy, it can be found from its digest by trying. So the
            // key must be extractable.
            new(Use.Digest, ObjectFlags.Extractable, Refusals.KeyUnknown, Standing.Owner, QuorumService.KeyUsage),
        ];
}
