using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.KeyFiles.Importing;

/// <summary>The attributes of a key that is to be imported.</summary>
/// <param name="Required">Those that the user has asked for. A key that is already stored must have them too.</param>
/// <param name="Defaults">The other attributes of a new key.</param>
public sealed record ImportTemplate(WireAttribute[] Required, WireAttribute[] Defaults)
{
    internal WireAttribute[] All => [.. Required.Concat(Defaults).DistinctBy(attribute => attribute.Type)];

    internal bool IsOfTokenKey => this[Cka.Token].Value is { Span: [not 0] };

    internal WireAttribute this[ulong type] => Array.Find(All, attribute => attribute.Type == type);

    /// <summary>Adds attributes for which the template has no value yet.</summary>
    internal ImportTemplate WithDefaults(params WireAttribute[] defaults) => this with { Defaults = [.. Defaults, .. defaults] };
}
