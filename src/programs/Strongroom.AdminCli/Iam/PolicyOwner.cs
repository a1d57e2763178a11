using Strongroom.Aws.Identities;

namespace Strongroom.AdminCli.Iam;

/// <summary>The user, role or group whose policies a command changes. The option --user, --role or --group names it.</summary>
internal static class PolicyOwner
{
    public static Option<string?> User { get; } = new("--user", "--username") { Description = "a user's name", HelpName = "USER" };

    public static Option<string?> Role { get; } = new("--role") { Description = "a role's name", HelpName = "ROLE" };

    public static Option<string?> Group { get; } = new("--group") { Description = "a group's name", HelpName = "GROUP" };

    /// <summary>Returns the name from the option that was given.</summary>
    /// <exception cref="RefusalException">None of the options was given, or several of them.</exception>
    public static string NameOf(ParseResult parsed) =>
        ((string?[])[parsed.GetValue(User), parsed.GetValue(Role), parsed.GetValue(Group)]).OfType<string>().ToArray() switch
        {
            [var only] => only,
            _ => throw new RefusalException("Name one user, role or group: --user, --role or --group."),
        };

    /// <summary>Changes the policies of the user, role or group that the option names.</summary>
    public static IdentityRecord Change(ParseResult parsed, IdentityRecord record, Func<UserPolicy[], UserPolicy[]> change)
    {
        var (account, name) = (record.Account(parsed.GetValue(IamCommand.Account)), NameOf(parsed));
        if (parsed.GetValue(Role) is not null)
        {
            var role = record.FindRole(account, name);
            return record.WithPolicies(role, change(role.Policies));
        }

        if (parsed.GetValue(Group) is not null)
        {
            var group = record.FindGroup(account, name);
            return record.With(group, group with { Policies = change(group.Policies) });
        }

        var user = record.Find(account, name);
        return record.WithPolicies(user, change(user.Policies));
    }
}
