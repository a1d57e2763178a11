using System.Numerics;
using Strongroom.Hsm.Keys;
using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Mechanisms.Des3;

// CKM_DES3_KEY_GEN, PKCS#11 3.2, 6.16.3. The key has 24 random bytes, each with odd parity (SP 800-67 2). Only in NON_FIPS clusters.
public sealed class Des3KeyGen() : Mechanism(Ckm.Des3KeyGen, "CKM_DES3_KEY_GEN")
{
    private const int Size = 24;

    public override MechanismFlags Flags => MechanismFlags.Generate;

    public override KeySizes KeySizes => KeySizes.Des3;

    public override FipsApproval Approval => FipsApproval.None;

    public override KeyType? GeneratedType => KeyType.Des3;

    protected override Outcome<KeyMaterial> GenerateKeyChecked(in MechanismCall call, ReadOnlySpan<RawAttribute> template, ClusterMode mode)
    {
        using var value = SecretBuffer.Random(Size);
        foreach (ref var octet in value.Span)
        {
            octet ^= (byte)(~BitOperations.PopCount(octet) & 1); // DES needs odd parity: if it is even, flip the last bit
        }

        return new SecretKey(KeyType.Des3, value.Move());
    }
}
