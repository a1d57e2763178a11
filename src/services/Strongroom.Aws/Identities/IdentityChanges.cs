using System.Text.RegularExpressions;
using Strongroom.Aws.Policies;

namespace Strongroom.Aws.Identities;

/// <summary>Administrators' changes to accounts and users. Each function returns a changed record.</summary>
public static partial class IdentityChanges
{
    private const int MaxAccounts = 1000;
    private const int MaxUsers = 5000;

    public static User FindUser(this IdentityRecord record, string account, string name) =>
        Array.Find(record.Users, user => user.Account == account && user.Name == name)
        ?? throw IdentityException.Missing($"The user with name {name} cannot be found in account {account}.");

    /// <summary>Returns the account that a command applies to: the named one, or else the first one.</summary>
    public static string ResolveAccount(this IdentityRecord record, string? named)
    {
        if (named is not null && !record.Accounts.Contains(named))
        {
            throw IdentityException.Missing($"There is no account {named}. The accounts are: {string.Join(", ", record.Accounts)}.");
        }

        return named ?? record.Accounts[0];
    }

    public static IdentityRecord WithAccount(this IdentityRecord record, out string account)
    {
        do
        {
            account = UniqueId.NewAccountId();
        } while (record.Accounts.Contains(account));
        return record.WithAccount(account);
    }

    public static IdentityRecord WithAccount(this IdentityRecord record, string account)
    {
        if (!IsAccount(account))
        {
            throw IdentityException.Invalid($"'{account}' is not an account number, which has 12 digits.");
        }

        if (record.Accounts.Contains(account))
        {
            throw IdentityException.Exists($"The account {account} already exists.");
        }

        if (record.Accounts.Length == MaxAccounts)
        {
            throw IdentityException.Limit($"There are already {MaxAccounts} accounts, which is the maximum.");
        }

        return record with
        {
            Accounts = [.. record.Accounts, account],
        };
    }

    public static bool IsAccount(string text) => text.Length == 12 && text.All(char.IsAsciiDigit);

    public static IdentityRecord WithUser(this IdentityRecord record, string account, string name, DateTimeOffset now, string path = "/")
    {
        CheckName(name, "user");
        if (record.Users.Length == MaxUsers)
        {
            throw IdentityException.Limit($"There are already {MaxUsers} users, which is the maximum.");
        }

        if (record.Users.Any(user => user.Account == account && user.Name.Equals(name, StringComparison.OrdinalIgnoreCase)))
        {
            throw IdentityException.Exists($"User with name {name} already exists.");
        }

        return record.DistrustMissingPrincipals().With(new User(account, name, UniqueId.Generate("AIDA"), now, [], []) { Path = CheckPath(path) });
    }

    /// <summary>Deletes a user and removes it from its groups, because a later user with the same name must not be a member.</summary>
    public static IdentityRecord WithoutUser(this IdentityRecord record, User user)
    {
        var groups = record.Groups?.Select(group =>
            group.Account == user.Account ? group with { Members = [.. group.Members.Where(name => name != user.Name)] } : group
        );
        return record with { Users = [.. record.Users.Where(other => other != user)], Groups = groups?.ToArray() };
    }

    public static IdentityRecord WithKey(this IdentityRecord record, User user, AccessKey key) =>
        user.Keys.Length < User.MaxKeys
            ? record.With(user with { Keys = [.. user.Keys, key] })
            : throw IdentityException.Limit(
                $"{user.Name} already has {User.MaxKeys} access keys, which is the maximum. Delete the one that is no longer used."
            );

    public static IdentityRecord WithKeyDisabled(this IdentityRecord record, string id, bool isDisabled)
    {
        var user = record.OwnerOfKey(id);
        return record.With(user with { Keys = [.. user.Keys.Select(key => key.Id == id ? key with { IsDisabled = isDisabled } : key)] });
    }

    public static IdentityRecord WithoutKey(this IdentityRecord record, string id)
    {
        var user = record.OwnerOfKey(id);
        return record.With(user with { Keys = [.. user.Keys.Where(key => key.Id != id)] });
    }

    public static IdentityRecord WithPolicy(this IdentityRecord record, User user, UserPolicy policy) =>
        record.WithPolicies(user, AddPolicy(user.Policies, policy, user.Name));

    public static IdentityRecord WithPolicies(this IdentityRecord record, User user, UserPolicy[] policies) => record.With(user with { Policies = policies });

    /// <summary>Adds a policy to those of a user, role or group, or replaces the one with the same name. The policy is checked first.</summary>
    public static UserPolicy[] AddPolicy(UserPolicy[] policies, UserPolicy policy, string owner)
    {
        CheckPolicy(policy);

        UserPolicy[] changed = [.. policies.Where(other => other.Name != policy.Name), policy];
        return changed.Length <= User.MaxPolicies
            ? changed
            : throw IdentityException.Limit($"{owner} already has {User.MaxPolicies} policies, which is the maximum.");
    }

    public static UserPolicy[] RemovePolicy(UserPolicy[] policies, string name) =>
        policies.Any(policy => policy.Name == name)
            ? [.. policies.Where(policy => policy.Name != name)]
            : throw IdentityException.Missing($"The policy with name {name} cannot be found.");

    /// <exception cref="IdentityException">The name or the document of a new policy is not valid.</exception>
    internal static void CheckPolicy(UserPolicy policy)
    {
        if (!PolicyName().IsMatch(policy.Name))
        {
            throw IdentityException.Invalid($"'{policy.Name}' is not a valid policy name. Use 1 to 128 letters, digits and +=,.@-_");
        }

        try
        {
            Policy.Parse(policy.Document).RequireValidAsNew();
        }
        catch (PolicyException malformed)
        {
            throw IdentityException.Malformed($"The policy is not valid: {malformed.Message}", malformed);
        }
    }

    internal static void CheckName(string name, string kind)
    {
        if (!UserName().IsMatch(name))
        {
            throw IdentityException.Invalid($"'{name}' is not a valid {kind} name. Use 1 to 64 letters, digits and +=,.@-_");
        }
    }

    /// <returns>The path as it is stored: null for /.</returns>
    /// <exception cref="IdentityException">This is not a valid path for a user or role.</exception>
    internal static string? CheckPath(string path)
    {
        if (path != "/" && !ValidPath().IsMatch(path))
        {
            throw IdentityException.Invalid(
                $"'{path}' is not a valid path. Begin and end it with /, and use up to 510 letters, digits and +=,.@-_/ between them."
            );
        }

        return path == "/" ? null : path;
    }

    internal static User? FindOwner(this IdentityRecord record, string account, string keyId) =>
        Array.Find(record.Users, user => user.Account == account && user.Keys.Any(key => key.Id == keyId));

    private static User OwnerOfKey(this IdentityRecord record, string id) =>
        Array.Find(record.Users, user => user.Keys.Any(key => key.Id == id))
        ?? throw IdentityException.Missing($"The Access Key with id {id} cannot be found.");

    [GeneratedRegex(@"\A[A-Za-z0-9+=,.@_-]{1,64}\z")]
    private static partial Regex UserName();

    [GeneratedRegex(@"\A[A-Za-z0-9+=,.@_-]{1,128}\z")]
    private static partial Regex PolicyName();

    [GeneratedRegex(@"\A/[A-Za-z0-9+=,.@_/-]{1,510}/\z")]
    private static partial Regex ValidPath();
}
