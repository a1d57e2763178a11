namespace Strongroom.Store;

/// <summary>The id of an HSM, in the form that AWS uses: <c>hsm-…</c>.</summary>
public readonly record struct StoreHsmId(string Value)
{
    public override string ToString() => Value;
}
