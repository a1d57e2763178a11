using Strongroom.Hsm.Keys;

namespace Strongroom.Hsm.Mechanisms;

/// <summary>The class, type and length that the template requires for an unwrapped or derived key.</summary>
/// <param name="Length">CKA_VALUE_LEN in bytes; null if the template does not contain it.</param>
public readonly record struct KeyTarget(ObjectClass Class, KeyType Type, int? Length = null)
{
    private const int Des3Length = 24;

    /// <summary>Returns the length of the secret key in bytes. Refuses if a key of this type can't have that length.</summary>
    /// <param name="mechanismDefault">Used if the template has no length. Null if there is no default.</param>
    internal Outcome<int> ResolveLength(int? mechanismDefault, ClusterMode mode)
    {
        if (Class != ObjectClass.SecretKey || !KeyImport.IsSecretType(Type))
        {
            return KeyRefusals.TypeUnknown;
        }

        // SP 800-131A r2, 2: triple DES only decrypts old data, so FIPS mode computes no new key for it.
        if (Type == KeyType.Des3 && mode == ClusterMode.Fips)
        {
            return MechanismRefusals.NoNewDes3Key;
        }

        int? defaultLength = Type == KeyType.Des3 ? Des3Length : mechanismDefault;
        if ((Length ?? defaultLength) is not { } length)
        {
            return KeyRefusals.ComponentMissing.On(AttributeType.ValueLen);
        }

        return SecretKey.IsLengthValid(Type, length) ? length : KeyRefusals.LengthInvalid.On(AttributeType.ValueLen);
    }
}
