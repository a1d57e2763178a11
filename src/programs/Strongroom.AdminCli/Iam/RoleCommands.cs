using System.Globalization;
using System.Text.Json;
using Strongroom.Aws.Identities;

namespace Strongroom.AdminCli.Iam;

/// <summary><c>strongroom iam role</c> manages roles, which callers can assume for a limited time with AssumeRole of STS.</summary>
internal static class RoleCommands
{
    private static readonly Option<string> Trust = new("--trust")
    {
        Description = "the trust policy in JSON. It lists the principals that may assume the role",
        HelpName = "FILE",
        Required = true,
    };
    private static readonly Option<int> MaxSession = new("--longest-session")
    {
        Description = "the maximum duration of a session, in seconds",
        HelpName = "SECONDS",
        DefaultValueFactory = _ => 3600,
    };
    private static readonly Option<string?> NewTrust = new("--trust") { Description = "the new trust policy in JSON. Default: unchanged", HelpName = "FILE" };
    private static readonly Option<int?> NewMaxSession = new("--longest-session")
    {
        Description = "the new maximum duration of a session, in seconds. Default: unchanged",
        HelpName = "SECONDS",
    };
    private static readonly Option<string> Role = new("--role")
    {
        Description = "the role's name",
        HelpName = "ROLE",
        Required = true,
    };

    /// <summary>One role, as <c>--json</c> prints it. If a principal in its trust policy was deleted, the policy shows the principal's unique id.</summary>
    public sealed record PrintedRole(
        string Account,
        string Role,
        string Arn,
        string RoleId,
        DateTimeOffset Created,
        int LongestSession,
        string Trust,
        string[] Policies
    );

    public static Command Create() =>
        ExampleHelp.Add(
            new Command("role", "Manage roles: permissions that a user can assume for a limited time.")
            {
                CommandLineOptions.Command(
                    "create",
                    "Create a role. It has no permissions until it has a policy.",
                    "strongroom iam role create --role backup --trust trust.json",
                    CreateAsync,
                    CommandLineOptions.Directory,
                    IamCommand.Account,
                    Role,
                    IamCommand.Path,
                    Trust,
                    MaxSession
                ),
                CommandLineOptions.Command(
                    "update",
                    "Change who may assume a role, and for how long. Existing sessions continue.",
                    "strongroom iam role update --role backup --trust trust.json",
                    UpdateAsync,
                    CommandLineOptions.Directory,
                    IamCommand.Account,
                    Role,
                    NewTrust,
                    NewMaxSession
                ),
                CommandLineOptions.Command(
                    "list",
                    "List the roles of all accounts. With --json, also show their trust policies.",
                    "strongroom iam role list --json",
                    List,
                    CommandLineOptions.Directory,
                    CommandLineOptions.Json
                ),
                CommandLineOptions.Command(
                    "delete",
                    "Delete a role. Its sessions end at once.",
                    "strongroom iam role delete --role backup",
                    Delete,
                    CommandLineOptions.Directory,
                    IamCommand.Account,
                    Role
                ),
            },
            "strongroom iam role list"
        );

    private static async Task<int> CreateAsync(ParseResult parsed, CancellationToken cancel)
    {
        var trust = await PolicyFile.ReadAsync(parsed.GetValue(Trust)!, cancel);
        Screen.Done(
            $"created the role {await ChangeAsync(parsed, "CreateRole", trust, parsed.GetValue(MaxSession), parsed.GetValue(IamCommand.Path), cancel)}"
        );
        return 0;
    }

    private static async Task<int> UpdateAsync(ParseResult parsed, CancellationToken cancel)
    {
        var file = parsed.GetValue(NewTrust);
        var longest = parsed.GetValue(NewMaxSession);
        if (file is null && longest is null)
        {
            throw new RefusalException("Nothing would change: give --trust, --longest-session or both.");
        }

        var trust = file is null ? null : await PolicyFile.ReadAsync(file, cancel);
        Screen.Done($"changed the role {await ChangeAsync(parsed, "UpdateAssumeRolePolicy", trust, longest, null, cancel)}");
        return 0;
    }

    // Changes a role and returns its ARN. Warns of providers that are not registered.
    private static async Task<string> ChangeAsync(ParseResult parsed, string operation, string? trust, int? seconds, string? path, CancellationToken cancel)
    {
        var longest = seconds?.ToString(CultureInfo.InvariantCulture);
        var role = await IamCommand.RunAsync(
            parsed,
            operation,
            cancel,
            ("RoleName", parsed.GetValue(Role)),
            ("PolicyDocument", trust),
            ("MaxSessionDuration", longest),
            ("Path", path)
        );
        foreach (var principal in role["UnknownPrincipals"].Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            Screen.Warning($"The trust policy names {principal}, which is not registered. Run: strongroom iam provider put");
        }

        return role["Arn"];
    }

    private static async Task<int> Delete(ParseResult parsed, CancellationToken cancel)
    {
        await IamCommand.RunAsync(parsed, "DeleteRole", cancel, ("RoleName", parsed.GetValue(Role)));
        Screen.Done($"deleted the role {parsed.GetValue(Role)}; its sessions are refused");
        return 0;
    }

    private static Task<int> List(ParseResult parsed, CancellationToken cancel)
    {
        var identities = IamCommand.Open(parsed);
        var record = identities.Read().Record;
        if (parsed.GetValue(CommandLineOptions.Json))
        {
            PrintedRole[] printed =
            [
                .. record
                    .AllRoles()
                    .Select(role => new PrintedRole(
                        role.Account,
                        role.Name,
                        role.Arn,
                        role.Id,
                        role.Created,
                        role.LongestSession,
                        record.Show(role.Trust, role.TrustedIds),
                        [.. record.PoliciesOf(role).Select(policy => policy.Name)]
                    )),
            ];
            Screen.Line(JsonSerializer.Serialize(printed, PrintedJson.Default.PrintedRoleArray));
            return Task.FromResult(0);
        }

        Screen.Table(
            ["role", "longest session", "policies"],
            [
                .. record
                    .AllRoles()
                    .Select(role =>
                        new Cell[]
                        {
                            role.Arn,
                            role.LongestSession.ToString(CultureInfo.InvariantCulture) + " s",
                            string.Join(", ", record.PoliciesOf(role).Select(policy => policy.Name)),
                        }
                    ),
            ]
        );
        return Task.FromResult(0);
    }
}
