using System.Security.Cryptography;
using System.Text;
using Strongroom.Aws.Policies;

namespace Strongroom.Aws.Identities;

/// <summary>
/// Lists all that a change does to the identities, so that an approval fits only that change. It omits new ids, secrets and times, because they differ
/// when a command is repeated.
/// </summary>
internal static class IdentityDifference
{
    private const int MaxRepeatedLength = 100;

    /// <summary>Returns a sorted line for each fact that the change adds, sets or removes.</summary>
    /// <param name="summary">The summary above these lines. Long values in it are repeated only as hashes.</param>
    public static IEnumerable<string> Describe(IdentityRecord? before, IdentityRecord? after, string summary)
    {
        var oldKeys = (before?.Users ?? []).SelectMany(user => user.Keys).Select(key => key.Id).ToHashSet();
        var oldFacts = FactsOf(before, oldKeys);
        var newFacts = FactsOf(after, oldKeys);
        var removedSubjects = oldFacts.Select(fact => fact.Subject).Except(newFacts.Select(fact => fact.Subject));
        var removed = removedSubjects.Select(subject => $"remove {subject}");
        var added = newFacts
            .Except(oldFacts)
            .Select(fact => fact.Value is "" ? $"add {fact.Subject}" : $"set {fact.Subject} to {Show(PolicyText.Format(fact.Value!))}");
        return added.Concat(removed).Order(StringComparer.Ordinal);

        string Show(string value) =>
            value.Length > MaxRepeatedLength && summary.Contains(value, StringComparison.Ordinal) ? $"the text above with {DescribeHash(value)}" : value;
    }

    // Flattens a record into facts that can be compared. Access keys whose ids are not in oldKeys count as new.
    private static List<Fact> FactsOf(IdentityRecord? record, HashSet<string> oldKeys)
    {
        if (record is null)
        {
            return [];
        }

        IIamEntity[] entities = [.. record.Users, .. record.AllRoles(), .. record.AllGroups(), .. record.ManagedPolicies ?? [], .. record.Providers ?? []];
        List<Fact> facts = [.. record.Accounts.Select(account => new Fact($"the account {account}")), new("the IAM API", record.ServesApi ? "on" : null)];
        foreach (var entity in entities)
        {
            facts.Add(new(entity.Arn));
            facts.AddRange(
                CommonFactsOf(entity).Concat(KindSpecificFactsOf(entity, oldKeys)).Select(fact => fact with { Subject = $"{fact.Subject} of {entity.Arn}" })
            );
        }

        return facts.FindAll(fact => fact.Value is not null); // A null value means that the subject does not exist.
    }

    private static Fact[] CommonFactsOf(IIamEntity entity)
    {
        var holder = entity as IPolicyHolder;
        var tags = (entity.Tags ?? []).Select(tag => new Fact($"the tag {Quote(tag.Key)}", Quote(tag.Value)));
        var policies = (holder?.Policies ?? []).Select(policy => new Fact($"the policy {Quote(policy.Name)}", policy.Document));
        return [.. tags, .. policies, .. FactForEach("the attached policy", holder?.Attached)];
    }

    private static Fact[] KindSpecificFactsOf(IIamEntity entity, HashSet<string> oldKeys) =>
        entity switch
        {
            User user => [.. user.Keys.Select(key => FactOfKey(key, oldKeys))],
            Group team => [.. FactForEach("the member", team.Members)],
            Role role =>
            [
                new("the trust policy", role.Trust),
                new("the longest session", $"{role.LongestSession} s"),
                new("the description", Quote(role.Description)),
                .. FactForEach("the excluded principal", role.NoLongerTrusted),
            ],
            ManagedPolicy policy =>
            [
                new("the default version", policy.DefaultVersion),
                new("the description", Quote(policy.Description)),
                .. policy.Versions.Select(version => new Fact($"the version {version.Id}", version.Document)),
            ],
            OidcProvider provider =>
            [
                new("the source of keys", $"the settings with {DescribeHash(provider.KeySource)}"),
                .. FactForEach("the audience", provider.Audiences),
            ],
            _ => throw new ArgumentException($"{entity.Arn} is of an unknown kind.", nameof(entity)),
        };

    // The id of a new key is left out, because it differs when the command is repeated.
    private static Fact FactOfKey(AccessKey key, HashSet<string> oldKeys) =>
        new(oldKeys.Contains(key.Id) ? $"the access key {key.Id}" : "a new access key", key.IsDisabled ? "disabled" : "enabled");

    private static IEnumerable<Fact> FactForEach(string kind, string[]? names) => (names ?? []).Select(name => new Fact($"{kind} {Quote(name)}"));

    private static string? Quote(string? text) => text is null ? null : RightsText.Quote(text);

    private static string DescribeHash(string text) => $"the SHA-256 {Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)))}";

    // The value is empty if the subject only exists, and null if it does not.
    private sealed record Fact(string Subject, string? Value = "");
}
