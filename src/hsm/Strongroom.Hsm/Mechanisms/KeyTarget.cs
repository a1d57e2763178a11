using Strongroom.Hsm.Keys;

namespace Strongroom.Hsm.Mechanisms;

/// <summary>The class, type and length that the template requires for an unwrapped or derived key.</summary>
/// <param name="Class">CKA_CLASS.</param>
/// <param name="Type">CKA_KEY_TYPE.</param>
/// <param name="Length">CKA_VALUE_LEN in bytes; null if the template does not contain it.</param>
public readonly record struct KeyTarget(ObjectClass Class, KeyType Type, int? Length = null)
{
    private const int Des3Length = 24;

    /// <summary>Returns the length of the secret key in bytes. Refuses if a key of this type can't have that length.</summary>
    /// <param name="natural">The default length if the template does not contain one; null if there is no default.</param>
    internal Outcome<int> LengthOr(int? natural)
    {
        var length = Length ?? (Type == KeyType.Des3 ? Des3Length : natural);
        return Class != ObjectClass.SecretKey || !KeyImport.IsSecretType(Type) ? KeyRefusals.TypeUnknown
            : length is not { } wanted ? KeyRefusals.ComponentMissing.On(AttributeType.ValueLen)
            : SecretKey.IsLengthValid(Type, wanted) ? wanted
            : KeyRefusals.LengthInvalid.On(AttributeType.ValueLen);
    }
}
