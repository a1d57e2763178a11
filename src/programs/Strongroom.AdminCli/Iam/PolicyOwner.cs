namespace Strongroom.AdminCli.Iam;

/// <summary>The user, role or group whose policies a command changes. The option --user, --iam-role or --group names it.</summary>
internal static class PolicyOwner
{
    public static Option<string?> User { get; } = new("--user") { Description = "a user's name", HelpName = "USER" };

    public static Option<string?> Role { get; } = new("--iam-role") { Description = "a role's name", HelpName = "ROLE" };

    public static Option<string?> Group { get; } = new("--group") { Description = "a group's name", HelpName = "GROUP" };

    /// <summary>Returns the name from the option that was given.</summary>
    /// <exception cref="RefusalException">None of the options was given, or several of them.</exception>
    public static string NameOf(ParseResult parsed)
    {
        string?[] names = [parsed.GetValue(User), parsed.GetValue(Role), parsed.GetValue(Group)];
        var given = names.OfType<string>().ToArray();
        return given.Length == 1 ? given[0] : throw new RefusalException("Name one user, role or group: --user, --iam-role or --group.");
    }

    /// <summary>Runs an operation such as PutUserPolicy. Deleting a policy by its ARN detaches it instead.</summary>
    public static Task ChangeAsync(ParseResult parsed, string verb, string? policy, string? document, CancellationToken cancel)
    {
        var kind = KindOf(parsed);
        var detachesManagedPolicy = document is null && policy?.StartsWith("arn:", StringComparison.Ordinal) == true;
        var owner = ($"{kind}Name", NameOf(parsed));
        return detachesManagedPolicy
            ? IamCommand.RunOperationAsync(parsed, $"Detach{kind}Policy", cancel, owner, ("PolicyArn", policy))
            : IamCommand.RunOperationAsync(parsed, $"{verb}{kind}Policy", cancel, owner, ("PolicyName", policy), ("PolicyDocument", document));
    }

    private static string KindOf(ParseResult parsed)
    {
        if (parsed.GetValue(Role) is not null)
        {
            return "Role";
        }

        return parsed.GetValue(Group) is null ? "User" : "Group";
    }
}
