namespace Strongroom.Kms.Grants;

/// <summary>Reads the constraint on the encryption context from a CreateGrant request.</summary>
internal static class GrantConstraint
{
    public const string Equal = "EncryptionContextEquals";
    public const string Subset = "EncryptionContextSubset";
    private const int MaxPairs = 8;
    private const int MaxValueLength = 384;

    /// <summary>Lists the constraints. Old Java SDKs send both kinds, one of them empty. That one is omitted.</summary>
    public static IEnumerable<KeyValuePair<string, JsonNode?>> ListEffective(JsonObject constraints)
    {
        var unused = (constraints[Equal], constraints[Subset]) switch
        {
            (JsonObject, JsonObject { Count: 0 }) => Subset,
            (JsonObject { Count: 0 }, JsonObject) => Equal,
            _ => null,
        };
        return constraints.Where(constraint => constraint.Key != unused);
    }

    /// <returns>At most one of the two is not null.</returns>
    /// <exception cref="AwsException">The constraint is not valid.</exception>
    public static (Dictionary<string, string>? Equal, Dictionary<string, string>? Subset) Read(JsonObject input)
    {
        if (input["Constraints"] is not JsonObject constraints)
        {
            return (null, null);
        }

        if (constraints.ContainsKey("SourceArn"))
        {
            throw KmsErrors.Invalid("The constraint SourceArn is not supported, because it requires a service principal.");
        }

        return ListEffective(constraints).ToArray() switch
        {
            [] => (null, null),
            [(Equal, var pairs)] => (ReadPairs(pairs!), null),
            [(_, var pairs)] => (null, ReadPairs(pairs!)),
            _ => throw KmsErrors.Invalid("More than one constraint supplied"),
        };
    }

    private static Dictionary<string, string> ReadPairs(JsonNode constraint)
    {
        var pairs = constraint.AsObject().ToDictionary(pair => pair.Key, pair => pair.Value!.GetValue<string>(), StringComparer.Ordinal);
        if (pairs.Count > MaxPairs)
        {
            throw KmsErrors.Invalid($"A grant constraint can have at most {MaxPairs} encryption context pairs.");
        }

        if (pairs.Values.Any(value => value.Length > MaxValueLength))
        {
            throw KmsErrors.Invalid($"An encryption context value in a grant constraint can have at most {MaxValueLength} characters.");
        }

        return pairs;
    }
}
