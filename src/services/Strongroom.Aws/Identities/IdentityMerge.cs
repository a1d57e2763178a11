namespace Strongroom.Aws.Identities;

/// <summary>
/// For the import of a machine's identities: merges the changes that two servers have made since they last had the same ones. It compares single access keys, policies and
/// group members. What one server deleted stays deleted, even if the other server changed it. If both changed the same policy or setting,
/// the second server's value is kept.
/// </summary>
public static class IdentityMerge
{
    /// <param name="common">The last identities that both servers had. Null if they never had the same.</param>
    public static IdentityRecord Join(IdentityRecord? common, IdentityRecord first, IdentityRecord second)
    {
        var users = MergeLists(common?.Users, first.Users, second.Users, user => user.Id, MergeUser);
        var roles = MergeLists(common?.Roles, first.AllRoles(), second.AllRoles(), role => role.Id, MergeRole);
        var joined = second with
        {
            Accounts = MergeLists(common?.Accounts, first.Accounts, second.Accounts, account => account, PickChanged),
            ManagedPolicies = Union(first.ManagedPolicies, second.ManagedPolicies, policy => policy.Arn),
            Providers = Union(first.Providers, second.Providers, provider => provider.Arn),
            Users = MergeSameNames(users, user => (user.Account, user.Name), MergeUser),
            Roles = MergeSameNames(roles, role => (role.Account, role.Name), MergeRole),
        };

        // Groups list their members by name, but a name can be reused. So merge the members by user id.
        // Then turn the ids back into names, and drop deleted users.
        var mergedNames = joined.Users.ToDictionary(user => (user.Account, user.Name.ToUpperInvariant()), user => user.Name);
        var namesById = users.ToDictionary(user => user.Id, user => mergedNames[(user.Account, user.Name.ToUpperInvariant())]);
        var commonGroups = common is null ? null : GroupsWithMemberIds(common);
        var groups = MergeLists(commonGroups, GroupsWithMemberIds(first), GroupsWithMemberIds(second), group => $"{group.Account}/{group.Name}", MergeGroup);
        string[] NamesOf(string[] ids) => [.. ids.Where(namesById.ContainsKey).Select(id => namesById[id]).Distinct()];
        return joined with { Groups = [.. groups.Select(group => group with { Members = NamesOf(group.Members) })] };
    }

    // Three-way merge of a user. old is the last version that both servers had, or null.
    private static User MergeUser(User? old, User first, User second) =>
        second with
        {
            Attached = Union(first.Attached, second.Attached, arn => arn),
            Tags = Union(first.Tags, second.Tags, tag => tag.Key.ToUpperInvariant())?.ToDictionary(),
            Keys = MergeLists(old?.Keys, first.Keys, second.Keys, key => key.Id, PickChanged),
            Policies = MergeLists(old?.Policies, first.Policies, second.Policies, policy => policy.Name, PickChanged),
        };

    // Three-way merge. The trust policy and its ids are taken together from the server that has changed them.
    private static Role MergeRole(Role? old, Role first, Role second)
    {
        var secondKeptTrust = old is not null && ComparableTrust(old) == ComparableTrust(second);
        var trustSource = secondKeptTrust ? first : second;
        return second with
        {
            Attached = Union(first.Attached, second.Attached, arn => arn),
            Tags = Union(first.Tags, second.Tags, tag => tag.Key.ToUpperInvariant())?.ToDictionary(),
            HasCurrentTrust = trustSource.HasCurrentTrust,
            Trust = trustSource.Trust,
            TrustedIds = trustSource.TrustedIds,
            NoLongerTrusted = trustSource.NoLongerTrusted,
            Policies = MergeLists(old?.Policies, first.Policies, second.Policies, policy => policy.Name, PickChanged),
            LongestSession = old?.LongestSession == second.LongestSession ? first.LongestSession : second.LongestSession,
        };
    }

    private static Group MergeGroup(Group? old, Group first, Group second) =>
        second with
        {
            Attached = Union(first.Attached, second.Attached, arn => arn),
            Members = MergeLists(old?.Members, first.Members, second.Members, id => id, PickChanged),
            Policies = MergeLists(old?.Policies, first.Policies, second.Policies, policy => policy.Name, PickChanged),
        };

    // Keeps all items of both servers. A deletion could be detected only against a common version. Only release 0.1
    // saved such a version, and that release had no tags, managed policies or providers.
    private static T[]? Union<T>(IEnumerable<T>? first, IEnumerable<T>? second, Func<T, string> id) => (second ?? []).UnionBy(first ?? [], id).ToArrayOrNull();

    // Keeps the version that was changed, or the second if both were.
    private static T PickChanged<T>(T? old, T first, T second) => Equals(old, second) ? first : second;

    /// <summary>Three-way merge of lists whose items are matched by id. Deleted items stay deleted.</summary>
    /// <param name="second">The items of the other server. Their order is kept, so that both servers get equal bytes.</param>
    /// <param name="merge">Merges the two versions of an item that both servers still have.</param>
    private static T[] MergeLists<T>(T[]? common, T[] first, T[] second, Func<T, string> id, Func<T?, T, T, T> merge)
        where T : class
    {
        var commonById = (common ?? []).ToDictionary(id);
        var firstById = first.ToDictionary(id);
        var secondById = second.ToDictionary(id);

        // If only one server has an item, keep it only if it is new. Otherwise the other server has deleted it.
        bool IsNew(T item) => !commonById.ContainsKey(id(item));
        var keptOfSecond =
            from item in second
            let inFirst = firstById.GetValueOrDefault(id(item))
            where inFirst is not null || IsNew(item)
            select inFirst is null ? item : merge(commonById.GetValueOrDefault(id(item)), inFirst, item);
        var newInFirst = first.Where(item => !secondById.ContainsKey(id(item)) && IsNew(item));
        return [.. keptOfSecond, .. newInFirst];
    }

    // Both servers may have created a user or role with the same name. Names must be unique, so merge the two.
    private static T[] MergeSameNames<T>(T[] items, Func<T, (string Account, string Name)> name, Func<T?, T, T, T> merge)
        where T : class =>
        [
            .. items
                .GroupBy(item => (name(item).Account, name(item).Name.ToUpperInvariant()))
                .Select(sameName => sameName.Aggregate((merged, other) => merge(null, other, merged))),
        ];

    // Replaces members' names by their ids, so that a later user with the same name does not inherit the groups.
    private static Group[] GroupsWithMemberIds(IdentityRecord record)
    {
        var ids = record.Users.ToDictionary(user => (user.Account, user.Name), user => user.Id);
        return Array.ConvertAll(record.AllGroups(), group => group with { Members = [.. IdsOf(group)] });

        IEnumerable<string> IdsOf(Group group) => group.Members.Select(name => ids.GetValueOrDefault((group.Account, name))).OfType<string>();
    }

    private static string ComparableTrust(Role role)
    {
        var ids = (role.TrustedIds ?? []).Select(pair => $"{pair.Key} {pair.Value}").Order(StringComparer.Ordinal);
        return string.Join('\n', [role.Trust, $"{role.HasCurrentTrust}", .. ids]);
    }
}
