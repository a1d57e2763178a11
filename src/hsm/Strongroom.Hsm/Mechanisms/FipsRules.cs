using Strongroom.Hsm.Keys;
using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Mechanisms;

/// <summary>
/// The uses that FIPS mode refuses under the setting strict-fips, in addition to those that each mechanism refuses. Operations of KMS keys
/// are checked as the mechanism that computes the same. The table in docs/security/fips.md lists all refusals.
/// </summary>
internal static class FipsRules
{
    /// <summary>Stands for a PSS salt of any length.</summary>
    public const ulong AnySalt = ulong.MaxValue;

    private static readonly Rule[] All =
    [
        // SP 800-131A r2, 9: no new signatures with SHA-1. FIPS 186-5, 5.4: only the paddings of PKCS#1 v1.5 and PSS.
        new(Ckm.RsaPkcs, MechanismRefusals.SignedHashWeak, (use, _, _, data) => IsSigning(use) && !SignedHashes.IsApprovedDigestInfo(data)),
        new(Ckm.RsaX509, MechanismRefusals.SignedBlockWeak, (use, _, key, data) => IsSigning(use) && !SignedHashes.IsApprovedBlock(data, key.Bits)),
        // FIPS 186-5, 5.4: a salt is not longer than the hash.
        new(Ckm.RsaPkcsPss, MechanismRefusals.NotApproved, (_, call, _, _) => call.Bits == AnySalt) { IsOfProvider = true },
        // FIPS 186-5, 6.1.1
        new(Ckm.Ecdsa, MechanismRefusals.SignedHashShort, (use, _, key, data) => IsSigning(use) && !SignedHashes.IsAsStrongAsCurve(data, key.Bits)),
        new(Ckm.Eddsa, MechanismRefusals.NotApproved, (_, call, _, _) => Ec.Eddsa.IsVariant(call)),
        // SP 800-135 r1, 4.1 approves the function of X9.63 only with SHA-2.
        new(Ckm.Ecdh1Derive, MechanismRefusals.KdfWeak, (_, call, _, _) => call.Hash == Ckd.Sha1Kdf) { IsOfProvider = true },
        new(Ckm.Ecdh1CofactorDerive, MechanismRefusals.KdfWeak, (_, call, _, _) => call.Hash == Ckd.Sha1Kdf) { IsOfProvider = true },
    ];

    private delegate bool Breach(Use use, MechanismCall call, KeyMaterial key, ReadOnlySpan<byte> data);

    public static IEnumerable<ulong> Mechanisms => All.Select(rule => rule.Mechanism);

    /// <summary>Returns why the use is not approved, or null.</summary>
    /// <param name="onlyOfProvider">Whether to apply only the rules that a FIPS provider enforces itself.</param>
    public static Cause? Refuse(Use use, in MechanismCall call, KeyMaterial key, ReadOnlySpan<byte> data, bool onlyOfProvider)
    {
        foreach (Rule rule in All)
        {
            bool isEnforced = !onlyOfProvider || rule.IsOfProvider;
            if (rule.Mechanism == call.Number && isEnforced && rule.IsBroken(use, call, key, data))
            {
                return rule.Refusal;
            }
        }

        return null;
    }

    private static bool IsSigning(Use use) => use is Use.Sign or Use.SignRecover;

    private sealed record Rule(ulong Mechanism, Cause Refusal, Breach IsBroken)
    {
        public bool IsOfProvider { get; init; }
    }
}
