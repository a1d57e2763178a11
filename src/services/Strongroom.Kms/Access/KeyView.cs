using System.Collections.Immutable;

namespace Strongroom.Kms.Access;

/// <summary>All of a key that decides who can use it: as it is now, or as it would be after a change.</summary>
internal sealed record KeyView(KnownKey Key, ImmutableSortedSet<string> Aliases, KeyGrants Grants)
{
    public static KeyView Of(KmsState state, KnownKey key) => new(key, state.AliasesOf(key.Record.Name), state.GrantsOf(key.Record.Name));
}
