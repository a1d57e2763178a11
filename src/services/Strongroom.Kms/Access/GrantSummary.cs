using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;

namespace Strongroom.Kms.Access;

/// <summary>A key's grants, reduced to one for each grantee and operation. So a report's time does not grow with grants times users.</summary>
internal sealed class GrantSummary
{
    private const int MaxNamed = 5;
    private static readonly Dictionary<string, string> NeverMet = new() { [""] = "" };

    // A key's grants are immutable, so their summary is valid for as long as they exist.
    private static readonly ConditionalWeakTable<KeyGrants, GrantSummary> Summaries = [];

    private readonly Dictionary<string, (string Words, string Hash)> _constraints = [];

    private GrantSummary(KeyGrants grants)
    {
        var groups = from grant in grants.ById.Values from operation in grant.Operations group grant by (grant.Grantee, grant.GranteeId, Operation: operation);
        foreach (var (index, sameUse) in groups.Index())
        {
            string?[] constraints = [.. sameUse.Select(DescribeConstraint).Distinct().Order(StringComparer.Ordinal)];
            var isConstrained = !constraints.Contains(null); // Null stands for a grant without a constraint.
            var summary = sameUse.First() with
            {
                Id = $"{index}",
                Operations = [sameUse.Key.Operation],
                ContextSubset = null,
                ContextEquals = isConstrained ? NeverMet : null,
            };
            Grants = Grants.With(summary);
            if (isConstrained)
            {
                var more = constraints.Length > MaxNamed ? $" or meets one of {constraints.Length - MaxNamed} more grants" : "";
                var hash = Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', constraints))));
                _constraints[summary.Id] = ($"if the encryption context {string.Join(" or ", constraints.Take(MaxNamed))}{more}", hash);
            }
        }
    }

    /// <summary>The reduced grants. A constrained one has a placeholder constraint that no request meets.</summary>
    public KeyGrants Grants { get; } = KeyGrants.None;

    public static GrantSummary Of(KeyGrants grants) => Summaries.GetValue(grants, static all => new(all));

    /// <summary>Describes the constraints of the real grants that an entry of <see cref="Grants"/> stands for.</summary>
    /// <returns>Their description and their hash. Both are empty if there are no constraints.</returns>
    public (string Words, string Hash) ConstraintsOf(GrantRecord grant) => _constraints.GetValueOrDefault(grant.Id, ("", ""));

    // Completes the sentence "if the encryption context…". Null if the grant accepts every context.
    private static string? DescribeConstraint(GrantRecord grant)
    {
        if (grant.ContextEquals is { Count: 0 })
        {
            return "is empty";
        }

        if (grant.RequiredContext is not { Count: > 0 } wanted)
        {
            return null;
        }

        var entries = string.Join(", ", wanted.Select(entry => $"{entry.Key}={entry.Value}").Order(StringComparer.Ordinal));
        return grant.ContextEquals is null ? $"contains {entries}" : $"is {entries}";
    }
}
