using Strongroom.Hsm.Keys;

namespace Strongroom.Hsm.Mechanisms;

/// <summary>
/// Generates keys that consist of random bytes (SP 800-133 4). CKA_VALUE_LEN contains their number.
/// CKM_AES_KEY_GEN (PKCS#11 3.2, 6.13.3): 16, 24 or 32 bytes.
/// CKM_GENERIC_SECRET_KEY_GEN (6.10.3), and CKM_HKDF_KEY_GEN (6.62), whose keys can only be used for HKDF: 1 to 800
/// bytes. In FIPS mode they have at least the 112 bits that an HMAC key needs.
/// </summary>
public sealed class SecretKeyGeneration(ulong number, string name, KeyType type) : Mechanism(number, name)
{
    public override MechanismFlags Flags => MechanismFlags.Generate;

    public override KeySizes KeySizes => type == KeyType.Aes ? KeySizes.Aes : KeySizes.Secret;

    public override KeyType? GeneratedType => type;

    protected override Outcome<KeyMaterial> GenerateKeyChecked(in MechanismCall call, ReadOnlySpan<RawAttribute> template, ClusterMode mode)
    {
        var length = template.FindNumber(AttributeType.ValueLen);
        if (!length.IsOk)
        {
            return length.Cause;
        }

        bool isStrongEnough = mode != ClusterMode.Fips || length.Value >= MinApprovedBits / 8;
        return SecretKey.IsLengthValid(type, length.Value) && isStrongEnough
            ? new SecretKey(type, SecretBuffer.Random(length.Value))
            : KeyRefusals.LengthInvalid.On(AttributeType.ValueLen);
    }
}
