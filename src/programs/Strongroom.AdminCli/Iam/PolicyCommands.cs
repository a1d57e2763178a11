using System.Text.Json;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Policies;

namespace Strongroom.AdminCli.Iam;

/// <summary><c>strongroom iam policy</c> manages what users, roles and groups may do, in AWS's policy language.</summary>
internal static class PolicyCommands
{
    private static readonly Option<string> Name = new("--name")
    {
        Description = "the policy's name",
        HelpName = "NAME",
        Required = true,
    };
    private static readonly Option<string> Document = new("--file")
    {
        Description = "the policy, JSON",
        HelpName = "FILE",
        Required = true,
    };

    /// <summary>
    /// One policy, as <c>--json</c> prints it. The document is the text that was given. User is empty if the policy belongs to a role or group.
    /// </summary>
    public sealed record PrintedPolicy(string Account, string User, string Name, string Document, string? Role = null, string? Group = null);

    public static Command Create() =>
        ExampleHelp.Add(
            new Command("policy", "Manage policies. A user without a policy has no permissions.")
            {
                CommandLineOptions.Command(
                    "put",
                    "Give a user, role or group a policy. It replaces a policy with the same name.",
                    "strongroom iam policy put --user app --name clusters --file policy.json",
                    PutAsync,
                    CommandLineOptions.Directory,
                    IamCommand.Account,
                    PolicyOwner.User,
                    PolicyOwner.Role,
                    PolicyOwner.Group,
                    Name,
                    Document
                ),
                CommandLineOptions.Command(
                    "list",
                    "List all policies. With --json, also show their documents.",
                    "strongroom iam policy list --json",
                    ListAsync,
                    CommandLineOptions.Directory,
                    CommandLineOptions.Json
                ),
                CommandLineOptions.Command(
                    "delete",
                    "Remove a policy from a user, role or group. To detach a managed policy, give its ARN as the name.",
                    "strongroom iam policy delete --user app --name clusters",
                    DeleteAsync,
                    CommandLineOptions.Directory,
                    IamCommand.Account,
                    PolicyOwner.User,
                    PolicyOwner.Role,
                    PolicyOwner.Group,
                    Name
                ),
            },
            "strongroom iam policy list --json"
        );

    private static async Task<int> PutAsync(ParseResult parsed, CancellationToken cancel)
    {
        var name = parsed.GetValue(Name)!;
        var file = parsed.GetValue(Document)!;
        var document = await PolicyFile.ReadAsync(file, cancel);
        await PolicyOwner.ChangeAsync(parsed, "Put", name, document, cancel);
        Screen.Done($"{PolicyOwner.NameOf(parsed)} has the policy {name}");
        foreach (var idle in Policy.Parse(document).FindIdleStatements())
        {
            Screen.Warning($"The policy's {idle}.");
        }

        return 0;
    }

    private static async Task<int> DeleteAsync(ParseResult parsed, CancellationToken cancel)
    {
        await PolicyOwner.ChangeAsync(parsed, "Delete", parsed.GetValue(Name), null, cancel);
        Screen.Done($"{PolicyOwner.NameOf(parsed)} no longer has the policy {parsed.GetValue(Name)}");
        return 0;
    }

    private static Task<int> ListAsync(ParseResult parsed, CancellationToken cancel)
    {
        var identities = IamCommand.Open(parsed);
        var record = identities.Read().Record;
        PrintedPolicy[] policies =
        [
            .. record.Users.SelectMany(user =>
                record.PoliciesOf(user).Select(policy => new PrintedPolicy(user.Account, user.Name, policy.Name, policy.Document))
            ),
            .. record
                .AllRoles()
                .SelectMany(role =>
                    record.PoliciesOf(role).Select(policy => new PrintedPolicy(role.Account, "", policy.Name, policy.Document, Role: role.Name))
                ),
            .. record
                .AllGroups()
                .SelectMany(group =>
                    record.PoliciesOf(group).Select(policy => new PrintedPolicy(group.Account, "", policy.Name, policy.Document, Group: group.Name))
                ),
        ];
        if (parsed.GetValue(CommandLineOptions.Json))
        {
            Screen.Line(JsonSerializer.Serialize(policies, PrintedJson.Default.PrintedPolicyArray));
        }
        else
        {
            Screen.Table(
                ["policy", "of", "account"],
                [
                    .. policies.Select(policy =>
                        new Cell[]
                        {
                            policy.Name,
                            policy switch
                            {
                                { Role: not null } => $"role {policy.Role}",
                                { Group: not null } => $"group {policy.Group}",
                                _ => policy.User,
                            },
                            policy.Account,
                        }
                    ),
                ]
            );
        }

        return Task.FromResult(0);
    }
}
