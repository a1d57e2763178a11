namespace Strongroom.Hsm.Objects;

/// <summary>
/// The default uses of keys in SoftHSM: all except derivation (setDefault in its P11Attributes.cpp), whichever function creates the key.
/// Only for ML-KEM keys the function matters: generated ones can encapsulate and decapsulate, imported ones can't.
/// </summary>
internal static class SoftHsmUses
{
    /// <returns>False if the attribute is not a use of keys.</returns>
    public static bool TryGet(AttributeType type, KeyType? keyType, Origin origin, out bool allowed)
    {
        allowed = type switch
        {
            AttributeType.Encrypt
            or AttributeType.Decrypt
            or AttributeType.Sign
            or AttributeType.SignRecover
            or AttributeType.Verify
            or AttributeType.VerifyRecover
            or AttributeType.Wrap
            or AttributeType.Unwrap => true,
            AttributeType.Encapsulate or AttributeType.Decapsulate => keyType == KeyType.MlKem && origin == Origin.Generate,
            _ => false,
        };
        return allowed || type is AttributeType.Derive or AttributeType.Encapsulate or AttributeType.Decapsulate;
    }
}
