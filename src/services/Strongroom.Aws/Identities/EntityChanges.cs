namespace Strongroom.Aws.Identities;

/// <summary>The changes that are the same for several kinds of <see cref="IIamEntity"/>.</summary>
internal static class EntityChanges
{
    public static IEnumerable<IPolicyHolder> Holders(this IdentityRecord record) =>
        record.Users.Concat<IPolicyHolder>(record.AllGroups()).Concat(record.AllRoles());

    public static IEnumerable<Group> GroupsOf(this IdentityRecord record, User user) =>
        record.AllGroups().Where(group => group.Account == user.Account && group.Members.Contains(user.Name));

    /// <summary>Replaces the entity with the same account and name, or adds it.</summary>
    public static IdentityRecord With(this IdentityRecord record, IIamEntity changed) =>
        changed switch
        {
            User user => record with { Users = ReplaceOrAdd(record.Users, user) },
            Group group => record with { Groups = ReplaceOrAdd(record.AllGroups(), group) },
            Role role => record with { Roles = ReplaceOrAdd(record.AllRoles(), role) },
            ManagedPolicy policy => record with { ManagedPolicies = ReplaceOrAdd(record.AllManagedPolicies(), policy) },
            _ => record with { Providers = ReplaceOrAdd(record.AllProviders(), (OidcProvider)changed) },
        };

    public static IdentityRecord WithTags(this IdentityRecord record, IIamEntity entity, Dictionary<string, string>? tags) =>
        record.With(
            entity switch
            {
                User user => user with { Tags = tags },
                Role role => role with { Tags = tags },
                ManagedPolicy policy => policy with { Tags = tags },
                _ => (OidcProvider)entity with { Tags = tags },
            }
        );

    public static IdentityRecord WithAttached(this IdentityRecord record, IPolicyHolder holder, string[]? arns) =>
        record.With(
            holder switch
            {
                User user => user with { Attached = arns },
                Role role => role with { Attached = arns },
                _ => (Group)holder with { Attached = arns },
            }
        );

    /// <summary>Throws if a user, group or role still has policies, keys or members, as AWS does.</summary>
    public static void RequireEmpty(this IdentityRecord record, IPolicyHolder holder)
    {
        var requiredStep = holder switch
        {
            { Attached: not null } => "detach all policies",
            { Policies: not [] } => "delete policies",
            User { Keys: not [] } => "delete access keys",
            User user when record.GroupsOf(user).Any() => "remove user from all groups",
            Group { Members: not [] } => "remove users from group",
            _ => null,
        };
        if (requiredStep is not null)
        {
            throw IdentityException.InUse($"Cannot delete entity, must {requiredStep} first.");
        }
    }

    /// <summary>Returns null for no items. A record fits the older format 1 only if its newer lists are null.</summary>
    public static T[]? ToArrayOrNull<T>(this IEnumerable<T> items) => items.ToArray() is [_, ..] some ? some : null;

    private static T[] ReplaceOrAdd<T>(T[] all, T changed)
        where T : IIamEntity
    {
        var index = Array.FindIndex(all, entity => entity.Account == changed.Account && entity.Name == changed.Name);
        return index >= 0 ? [.. all[..index], changed, .. all[(index + 1)..]] : [.. all, changed];
    }
}
