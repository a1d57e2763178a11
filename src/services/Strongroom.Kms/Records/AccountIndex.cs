namespace Strongroom.Kms.Records;

/// <summary>The keys and aliases of one account in one region, for lists and searches.</summary>
internal sealed class AccountIndex
{
    public OrderedNames KeyIds { get; } = new();

    public OrderedNames AliasNames { get; } = new();

    public ScanList<KnownKey> Keys { get; } = new();

    public ScanList<AliasRecord> Aliases { get; } = new();

    public void Put(KnownKey key)
    {
        KeyIds.Add(key.Record.Id);
        Keys.Put(key.Record.Id, key);
    }

    public void Put(AliasRecord alias)
    {
        AliasNames.Add(alias.Name);
        Aliases.Put(alias.Name, alias);
    }

    public void Remove(KnownKey key)
    {
        KeyIds.Remove(key.Record.Id);
        Keys.Remove(key.Record.Id);
    }

    public void Remove(AliasRecord alias)
    {
        AliasNames.Remove(alias.Name);
        Aliases.Remove(alias.Name);
    }
}
