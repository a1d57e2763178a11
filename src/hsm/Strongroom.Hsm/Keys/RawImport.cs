namespace Strongroom.Hsm.Keys;

// Imports Ed25519 and X25519 keys from templates (PKCS#11 3.2, 6.3.5 to 6.3.8). For a private key, the 32 bytes are sufficient: the point
// is computed. If the template contains a point, it must be the same.
internal static class RawImport
{
    /// <summary>Returns the curve in CKA_EC_PARAMS, if keys of this type can use it.</summary>
    public static Outcome<RawCurve> FindCurve(KeyType type, ReadOnlySpan<RawAttribute> template)
    {
        if (!template.TryFind(AttributeType.EcParams, out var parameters))
        {
            return KeyRefusals.ComponentMissing.On(AttributeType.EcParams);
        }

        var curve = type == KeyType.EcEdwards ? RawCurve.Ed25519 : RawCurve.X25519;
        return curve.IsNamedBy(parameters) ? curve : KeyRefusals.CurveUnknown.On(AttributeType.EcParams);
    }

    public static Outcome<KeyMaterial> FromTemplate(ObjectClass objectClass, KeyType type, ReadOnlySpan<RawAttribute> template, ClusterMode mode)
    {
        var curve = FindCurve(type, template);
        if (!curve.IsOk)
        {
            return curve.Cause;
        }

        // SP 800-186 approves Ed25519 for signatures. SP 800-56A does not approve X25519.
        if (mode == ClusterMode.Fips && curve.Value == RawCurve.X25519)
        {
            return KeyRefusals.CurveNotApproved.On(AttributeType.EcParams);
        }

        var component = objectClass == ObjectClass.PublicKey ? AttributeType.EcPoint : AttributeType.Value;
        if (!template.TryFind(component, out var value))
        {
            return KeyRefusals.ComponentMissing.On(component);
        }

        return objectClass == ObjectClass.PublicKey ? ImportPublic(curve.Value, value) : ImportPrivate(curve.Value, value, template);
    }

    /// <summary>Returns the 32 bytes of a point, which may be in a DER OCTET STRING. Empty if the value has another form.</summary>
    public static ReadOnlySpan<byte> ReadPoint(ReadOnlySpan<byte> value)
    {
        if (value.Length == RawCurve.KeySize)
        {
            return value;
        }

        bool isWrapped = value.Length == RawCurve.KeySize + 2 && value.SequenceEqual(EcPoint.ToOctetString(value[2..]));
        return isWrapped ? value[2..] : default;
    }

    private static Outcome<KeyMaterial> ImportPublic(RawCurve curve, ReadOnlySpan<byte> value)
    {
        var point = ReadPoint(value);
        return !point.IsEmpty && EvpKey.TryOpenRawPublic(curve, point, out var key)
            ? new RawKey(ObjectClass.PublicKey, key)
            : KeyRefusals.ComponentInvalid.On(AttributeType.EcPoint);
    }

    private static Outcome<KeyMaterial> ImportPrivate(RawCurve curve, ReadOnlySpan<byte> value, ReadOnlySpan<RawAttribute> template)
    {
        if (value.Length != RawCurve.KeySize)
        {
            return KeyRefusals.ComponentInvalid.On(AttributeType.Value);
        }

        var key = EvpKey.OpenRawPrivate(curve, value);
        if (template.TryFind(AttributeType.EcPoint, out var given) && !ReadPoint(given).SequenceEqual(key.ReadRawPublic()))
        {
            key.Dispose();
            return KeyRefusals.Inconsistent.On(AttributeType.EcPoint);
        }

        return new RawKey(ObjectClass.PrivateKey, key);
    }
}
