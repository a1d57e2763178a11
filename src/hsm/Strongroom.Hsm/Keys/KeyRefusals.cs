namespace Strongroom.Hsm.Keys;

/// <summary>Refusals of keys whose values are not valid.</summary>
public static class KeyRefusals
{
    public static readonly Cause NoSuchComponent = new(Rv.AttributeTypeInvalid, "a key of this type does not have this component");
    public static readonly Cause NotWrappable = new(Rv.KeyNotWrappable, "only secret and private keys can be wrapped");
    public static readonly Cause ComponentMissing = new(Rv.TemplateIncomplete, "a component of the key is missing in the template");
    public static readonly Cause ComponentInvalid = new(Rv.AttributeValueInvalid, "a component of the key has an invalid value");
    public static readonly Cause Inconsistent = new(Rv.AttributeValueInvalid, "the components of the key do not belong together");
    public static readonly Cause InconsistentInProvider = new(
        Rv.AttributeValueInvalid,
        "the FIPS provider refuses the RSA key: its components do not belong together, or it was not generated as SP 800-56B demands"
    );
    public static readonly Cause LengthInvalid = new(Rv.KeySizeRange, "a key of this type can't have this length");
    public static readonly Cause ValueLength = new(
        Rv.AttributeValueInvalid,
        "a key of this type can't have a value of this length: AES keys have 16, 24 or 32 bytes, triple DES keys 24, other secret keys 1 to 800"
    );
    public static readonly Cause CurveUnknown = new(
        Rv.CurveNotSupported,
        "this HSM does not support the curve, or the curve is not given by its object identifier"
    );
    public static readonly Cause ParameterSetUnknown = new(Rv.ParameterSetNotSupported, "this HSM does not support the parameter set");
    public static readonly Cause CurveNotApproved = new(Rv.CurveNotSupported, "the curve is not approved, and the cluster is in FIPS mode");
    public static readonly Cause TypeUnknown = new(Rv.AttributeValueInvalid, "this HSM does not support keys of this class and type");
    public static readonly Cause WrappedInvalid = new(Rv.WrappedKeyInvalid, "the wrapped key can't be unwrapped as a key of the template's class and type");
    public static readonly Cause ArenaFull = new(Rv.DeviceMemory, "the HSM's memory for keys is full");
}
