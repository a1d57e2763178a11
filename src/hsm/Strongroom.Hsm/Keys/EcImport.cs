namespace Strongroom.Hsm.Keys;

// Imports EC keys from templates (PKCS#11 3.2, 6.3.3 and 6.3.4). For a private key, the scalar is sufficient: the point is computed. If the
// template contains a point, it must be the same.
internal static class EcImport
{
    public static Outcome<EcCurve> FindCurve(ReadOnlySpan<RawAttribute> template, ClusterMode mode)
    {
        if (!template.TryFind(AttributeType.EcParams, out var oid))
        {
            return KeyRefusals.ComponentMissing.On(AttributeType.EcParams);
        }

        if (EcCurve.FromOid(oid) is not { } curve)
        {
            return KeyRefusals.CurveUnknown.On(AttributeType.EcParams);
        }

        return mode == ClusterMode.Fips && !curve.Approved ? KeyRefusals.CurveNotApproved.On(AttributeType.EcParams) : curve;
    }

    public static Outcome<KeyMaterial> FromTemplate(ObjectClass objectClass, ReadOnlySpan<RawAttribute> template, ClusterMode mode)
    {
        var curve = FindCurve(template, mode);
        if (!curve.IsOk)
        {
            return curve.Cause;
        }

        return objectClass == ObjectClass.PublicKey ? ImportPublic(curve.Value, template) : ImportPrivate(curve.Value, template);
    }

    private static Outcome<KeyMaterial> ImportPublic(EcCurve curve, ReadOnlySpan<RawAttribute> template)
    {
        if (!template.TryFind(AttributeType.EcPoint, out var value))
        {
            return KeyRefusals.ComponentMissing.On(AttributeType.EcPoint);
        }

        var point = EcPoint.FromAttribute(curve, value);
        if (point.IsEmpty || !EvpKey.TryOpenEcPublic(curve, point, out var key))
        {
            return KeyRefusals.ComponentInvalid.On(AttributeType.EcPoint);
        }

        return new EcKey(ObjectClass.PublicKey, key);
    }

    private static Outcome<KeyMaterial> ImportPrivate(EcCurve curve, ReadOnlySpan<RawAttribute> template)
    {
        if (!template.TryFind(AttributeType.Value, out var value))
        {
            return KeyRefusals.ComponentMissing.On(AttributeType.Value);
        }

        var significant = value.TrimStart((byte)0);
        if (significant.Length > curve.Size)
        {
            return KeyRefusals.ComponentInvalid.On(AttributeType.Value);
        }

        using var scalar = SecretBuffer.Allocate(curve.Size);
        significant.CopyTo(scalar.Span[(curve.Size - significant.Length)..]);
        scalar.Span.Reverse(); // libcrypto needs little-endian numbers
        Span<byte> point = stackalloc byte[curve.PointSize];
        if (!curve.TryMultiplyBase(scalar.Span, point))
        {
            return KeyRefusals.ComponentInvalid.On(AttributeType.Value);
        }

        if (template.TryFind(AttributeType.EcPoint, out var given) && !EcPoint.FromAttribute(curve, given).SequenceEqual(point))
        {
            return KeyRefusals.Inconsistent.On(AttributeType.EcPoint);
        }

        return new EcKey(ObjectClass.PrivateKey, EvpKey.OpenEcPrivate(curve, scalar.Span, point));
    }
}
