using Strongroom.Hsm.Membership;

namespace Strongroom.HsmHost.Membership;

/// <summary>The P-384 key for which members encrypt cluster keys to this HSM. Its identity key only signs.</summary>
internal static class MemberKey
{
    public const string Item = "wrapping-key.sealed";

    /// <summary>Returns the key pair. The first call generates it.</summary>
    public static EvpKey Open(StateDirectory state, RootKey root)
    {
        if (!state.Has(Item))
        {
            using var newKey = Generate();
            state.WriteSealed(root, Item, newKey.Span);
        }

        return state.ReadKeyPair(root, Item);
    }

    public static bool WasReplaced(StateDirectory state) => FormerItems(state).Any();

    /// <summary>Generates a new key pair. Keeps the old one: admins may accept an older store that needs it.</summary>
    /// <param name="write">Writes an item. All items must take effect together.</param>
    public static void Replace(StateDirectory state, RootKey root, Action<string, ReadOnlySpan<byte>> write)
    {
        using var key = Open(state, root);
        using var present = key.ToPkcs8();
        using var newKey = Generate();
        var nextNumber = FormerItems(state).Count() + 1;
        write(FormerItem(nextNumber), present.Span);
        write(Item, newKey.Span);
    }

    /// <summary>Opens an envelope for the present key pair or a former one. Returns null if it is for none of them.</summary>
    public static SecretBuffer? TryOpenEnvelope(StateDirectory state, RootKey root, string purpose, ReadOnlySpan<byte> envelope)
    {
        foreach (var item in FormerItems(state).Prepend(Item))
        {
            using var key = state.ReadKeyPair(root, item);
            if (KeyEnvelope.TryOpen(key, purpose, envelope) is { } content)
            {
                return content;
            }
        }

        return null;
    }

    private static string FormerItem(int number) => $"wrapping-key-{number}.sealed";

    // Returns the files of the former keys, which are numbered from 1 without gaps.
    private static IEnumerable<string> FormerItems(StateDirectory state) => Enumerable.Range(1, int.MaxValue).Select(FormerItem).TakeWhile(state.Has);

    private static SecretBuffer Generate()
    {
        using var key = EvpKey.GenerateEc(EcCurve.P384);
        return key.ToPkcs8();
    }
}
