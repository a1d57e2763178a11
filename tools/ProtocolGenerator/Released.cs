namespace Strongroom.ProtocolGenerator;

/// <summary>
/// Compares protocol.json with protocol.released.json, which is its copy from the last release. A released field never changes. A message
/// can get further fields at its end, in a newer version.
/// </summary>
internal static class Released
{
    /// <summary>Lists the differences that a released program would not understand, one in each line.</summary>
    public static IEnumerable<string> Broken(Schema released, Schema now)
    {
        var version = released.Versions[^1];
        if (!now.Versions.Contains(version))
        {
            yield return $"version {version} is gone";
        }

        foreach (var old in released.Functions)
        {
            if (now.Functions.FirstOrDefault(f => f.Number == old.Number) is not { } function)
            {
                yield return $"function {old.Number} ({old.Name}) is gone";
            }
            else if (!SameFields(old.Request, function.Request, version, mayGrow: true) || !SameFields(old.Reply, function.Reply, version, mayGrow: false))
            {
                yield return $"function {old.Number} ({old.Name}) has other fields";
            }
        }

        foreach (var old in released.Structs)
        {
            if (now.Structs.FirstOrDefault(s => s.Name == old.Name) is { } type && !SameFields(old.Fields, type.Fields, version, mayGrow: false))
            {
                yield return $"{old.Name} has other fields";
            }
        }

        foreach (var old in released.Enums)
        {
            var values = now.Enums.FirstOrDefault(e => e.Name == old.Name)?.Values.Select(v => v.Value).ToHashSet() ?? [];
            foreach (var (name, _) in old.Values.Where(v => !values.Contains(v.Value)))
            {
                yield return $"{old.Name}.{name} is gone";
            }
        }
    }

    // Names and documentation may change, because only types, order and limits matter on the wire. The limits of a request may grow. Those
    // of a reply may not, because released clients would refuse it.
    private static bool SameFields(IReadOnlyList<SchemaField> old, IReadOnlyList<SchemaField> now, int version, bool mayGrow) =>
        old.Count == now.Count(field => field.Since <= version)
        && old.Zip(now)
            .All(pair =>
                pair.First.Type == pair.Second.Type
                && pair.First.Optional == pair.Second.Optional
                && pair.First.Since == pair.Second.Since
                && pair.First.IsList == pair.Second.IsList
                && (
                    mayGrow
                        ? pair.Second.Max >= pair.First.Max && pair.Second.List >= pair.First.List
                        : pair.Second.Max == pair.First.Max && pair.Second.List == pair.First.List
                )
            );
}
