namespace Strongroom.Store;

/// <summary>The id of a cluster, in the form that AWS uses: <c>cluster-…</c>.</summary>
public readonly record struct StoreClusterId(string Value)
{
    public override string ToString() => Value;
}
