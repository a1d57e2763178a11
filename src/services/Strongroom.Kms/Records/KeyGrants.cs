using System.Collections.Immutable;

namespace Strongroom.Kms.Records;

/// <summary>The grants of one key. This object does not change: each change returns a new one.</summary>
/// <param name="ById">All grants, in the order of their ids.</param>
/// <param name="ByContext">For key uses. Stays fast if a grantee has thousands of grants, one per context.</param>
internal sealed record KeyGrants(
    ImmutableSortedDictionary<string, GrantRecord> ById,
    ImmutableDictionary<string, ImmutableList<GrantRecord>> ByGrantee,
    ImmutableDictionary<KeyGrants.Subject, ImmutableList<GrantRecord>> ByContext
)
{
    public static KeyGrants None { get; } = new(ImmutableSortedDictionary.Create<string, GrantRecord>(StringComparer.Ordinal), ByGrantee: [], ByContext: []);

    /// <summary>Adds grants with different ids. Each replaces a grant with the same id.</summary>
    public KeyGrants With(params IEnumerable<GrantRecord> grants)
    {
        var withoutReplaced = grants.Aggregate(this, (rest, grant) => rest.Without(grant.Id));
        var byId = withoutReplaced.ById.ToBuilder();
        var byGrantee = withoutReplaced.ByGrantee.ToBuilder();
        var byContext = withoutReplaced.ByContext.ToBuilder();
        foreach (var grant in grants)
        {
            var subject = Subject.Of(grant);
            byId.Add(grant.Id, grant);
            byGrantee[grant.Grantee] = byGrantee.GetValueOrDefault(grant.Grantee, []).Add(grant);
            byContext[subject] = byContext.GetValueOrDefault(subject, []).Add(grant);
        }

        return new KeyGrants(byId.ToImmutable(), byGrantee.ToImmutable(), byContext.ToImmutable());
    }

    public KeyGrants Without(string id) =>
        ById.TryGetValue(id, out var removed)
            ? new KeyGrants(
                ById.Remove(id),
                ByGrantee.SetItem(removed.Grantee, ForGrantee(removed.Grantee).Remove(removed)),
                ByContext.SetItem(Subject.Of(removed), WithSameSubject(removed).Remove(removed))
            )
            : this;

    public ImmutableList<GrantRecord> ForGrantee(string grantee) => ByGrantee.GetValueOrDefault(grantee, []);

    /// <summary>Returns a grantee's grants that may match this context. The caller must check each of them.</summary>
    public IEnumerable<GrantRecord> ForGrantee(string grantee, IEnumerable<KeyValuePair<string, string>> context)
    {
        var withoutConstraint = new Subject(grantee);
        var subjects = context.Select(entry => new Subject(grantee, entry)).Prepend(withoutConstraint);
        return subjects.SelectMany(subject => ByContext.GetValueOrDefault(subject, []));
    }

    /// <summary>Returns the grants with the same grantee and the same first required context entry, if any.</summary>
    public ImmutableList<GrantRecord> WithSameSubject(GrantRecord grant) => ByContext.GetValueOrDefault(Subject.Of(grant), []);

    /// <summary>A grantee, and one entry of the encryption context that a grant requires. The names of entries are not case-sensitive.</summary>
    internal readonly record struct Subject(string Grantee, string? Name = null, string? Value = null)
    {
        public Subject(string grantee, KeyValuePair<string, string> entry)
            : this(grantee, entry.Key.ToUpperInvariant(), entry.Value) { }

        // A grant is indexed under only one of its required entries: the one that sorts first.
        public static Subject Of(GrantRecord grant) =>
            grant.RequiredContext is { Count: > 0 } wanted
                ? wanted.Select(entry => new Subject(grant.Grantee, entry)).MinBy(subject => (subject.Name, subject.Value), ByNameAndValue)
                : new Subject(grant.Grantee);

        private static readonly IComparer<(string? Name, string? Value)> ByNameAndValue = Comparer<(string? Name, string? Value)>.Create(
            (left, right) => left.Name == right.Name ? string.CompareOrdinal(left.Value, right.Value) : string.CompareOrdinal(left.Name, right.Name)
        );
    }
}
