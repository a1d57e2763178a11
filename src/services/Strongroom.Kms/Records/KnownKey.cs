using System.Runtime.CompilerServices;
using Strongroom.Aws.Policies;

namespace Strongroom.Kms.Records;

/// <summary>A key with its parsed policy.</summary>
internal sealed class KnownKey(KeyRecord record)
{
    // Most keys have the same policy, as the same string object (see RepeatedText). So it is parsed only once.
    private static readonly ConditionalWeakTable<string, ResourcePolicy> ParsedPolicies = [];

    private readonly DateTimeOffset? _firstExpiry = record.Materials is [var only] ? only.ValidTo : record.Materials.Min(material => material.ValidTo);

    public KeyRecord Record => record;

    // Arn and Policy are set when they are first read, by one thread or by several.
    public string Arn => field ??= record.Arn;

    public ResourcePolicy Policy => field ??= ReadPolicy();

    /// <summary>Returns the key without expired imported material, which stays in the record up to a minute.</summary>
    public KnownKey WithoutExpired(TimeProvider time)
    {
        if (_firstExpiry is not { } first)
        {
            return this;
        }

        var now = time.GetUtcNow();
        if (now < first)
        {
            return this;
        }

        var expired = record.Materials.Where(material => material.ValidTo <= now);
        return new KnownKey(expired.Aggregate(record, (key, material) => key.WithoutMaterial(material.Id)));
    }

    private ResourcePolicy ReadPolicy()
    {
        var parsed = ParsedPolicies.GetValue(record.Policy, static policy => ResourcePolicy.Parse(policy, ResourcePolicy.MaxKeyPolicyLength));
        return record.PrincipalIds is { } ids ? parsed.WithPrincipalIds(ids) : parsed;
    }

    /// <summary>The sequence of the commit that wrote the record.</summary>
    public ulong Version { get; init; }
}
