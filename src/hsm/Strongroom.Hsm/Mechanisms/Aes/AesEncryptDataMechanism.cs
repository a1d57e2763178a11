using Strongroom.Hsm.Keys;

namespace Strongroom.Hsm.Mechanisms.Aes;

/// <summary>
/// The family of derivations by encryption (PKCS#11 3.2, 6.28). The base key encrypts the caller's data, which must consist of whole
/// blocks. The derived key is the beginning of the result.
/// So a caller who may derive a key and read it can encrypt any data. Therefore a base key that wraps or unwraps keys can't be used for
/// this (KeyRing). Otherwise a caller could compute the key stream with which GCM has wrapped another key.
/// SP 800-108 does not have this function, so it is only available in NON_FIPS clusters.
/// </summary>
/// <param name="cipher">ECB for CK_KEY_DERIVATION_STRING_DATA, CBC for CK_AES_CBC_ENCRYPT_DATA_PARAMS.</param>
public sealed class AesEncryptDataMechanism(ulong number, string name, CipherAlgorithm cipher) : Mechanism(number, name)
{
    private const int BlockSize = 16;

    public override MechanismFlags Flags => MechanismFlags.Derive;

    public override KeySizes KeySizes => KeySizes.Aes;

    public override FipsApproval Approval => FipsApproval.None;

    public override ParameterShape Shape => ParameterShape.EncryptData;

    public override bool EncryptsChosenData => true;

    protected override bool AcceptsKey(Use use, ObjectClass objectClass, KeyType type) => objectClass == ObjectClass.SecretKey && type == KeyType.Aes;

    protected override Outcome CheckCall(Use use, in MechanismCall call, KeyMaterial key, ClusterMode mode)
    {
        if (call.Iv.GetValueOrDefault().Length != cipher.IvSize)
        {
            return MechanismRefusals.IvLength;
        }

        var data = call.Aad.GetValueOrDefault(); // Aad carries the data to encrypt
        if (data.IsEmpty)
        {
            return MechanismRefusals.ParameterShape;
        }

        return data.Length % BlockSize == 0 ? Outcome.Ok : MechanismRefusals.DataLength;
    }

    protected override int? DefaultKeyLength(in MechanismCall call, KeyMaterial baseKey) => call.Aad!.Value.Length;

    protected override Outcome<SecretBuffer> DeriveChecked(in MechanismCall call, KeyMaterial baseKey, int length)
    {
        var data = call.Aad!.Value.Span;
        if (length > data.Length)
        {
            return MechanismRefusals.DataLength;
        }

        int neededBlocks = (length + BlockSize - 1) / BlockSize;
        data = data[..(neededBlocks * BlockSize)];
        using var output = SecretBuffer.Allocate(data.Length + 2 * BlockSize);
        BlockCipher.Encrypt(cipher, ((SecretKey)baseKey).Value, call.Iv.GetValueOrDefault().Span, padding: false, data, output.Span);
        return SecretBuffer.CopyOf(output.Span[..length]);
    }
}
