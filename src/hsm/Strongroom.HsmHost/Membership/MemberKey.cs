namespace Strongroom.HsmHost.Membership;

/// <summary>
/// The wrapping key of an HSM: the P-384 key pair under which other members encrypt cluster keys for it. It is separate from the identity
/// key, which is used only for signatures.
/// </summary>
internal static class MemberKey
{
    private const string Item = "wrapping-key.sealed";

    /// <summary>Returns the key pair. The first call generates it.</summary>
    public static EvpKey Open(StateDirectory state, RootKey root)
    {
        if (!state.Has(Item))
        {
            using var drawn = EvpKey.GenerateEc(EcCurve.P384);
            using var pkcs8 = drawn.ToPkcs8();
            state.WriteSealed(root, Item, pkcs8.Span);
        }

        using var encoded = state.ReadSealed(root, Item);
        return EvpKey.FromPkcs8(encoded.Span) ?? throw new StateException($"{state.File(Item)} holds no key");
    }
}
