using System.Globalization;
using Strongroom.Aws.Identities;

namespace Strongroom.AdminCli.Iam;

/// <summary><c>strongroom iam role</c> manages roles, which callers can assume for a limited time with AssumeRole of STS.</summary>
internal static class RoleCommands
{
    private static readonly Option<string> Trust = NewOption.Required(
        "--trust-policy-file",
        "the trust policy in JSON. It lists the principals that may assume the role",
        "FILE"
    );
    private static readonly Option<int> MaxSession = NewOption.WithDefault(
        "--longest-session",
        "the maximum duration of a session, in seconds",
        "SECONDS",
        3600
    );
    private static readonly Option<string?> NewTrust = new("--trust-policy-file")
    {
        Description = "the new trust policy in JSON. Default: unchanged",
        HelpName = "FILE",
    };
    private static readonly Option<int?> NewMaxSession = new("--longest-session")
    {
        Description = "the new maximum duration of a session, in seconds. Default: unchanged",
        HelpName = "SECONDS",
    };
    private static readonly Argument<string> Role = new("NAME") { Description = "the role's name" };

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
        ExampleHelp.Group(
            "role",
            "Manage roles: permissions that a user can assume for a limited time.",
            "strongroom iam role list",
            DeploymentCommand.Create(
                "create",
                "Create a role. It has no permissions until it has a policy.",
                "strongroom iam role create backup --trust-policy-file trust.json",
                CreateAsync,
                IamCommand.Account,
                Role,
                IamCommand.Path,
                Trust,
                MaxSession
            ),
            DeploymentCommand.Create(
                "set",
                "Change who may assume a role, and for how long. Existing sessions continue.",
                "strongroom iam role set backup --trust-policy-file trust.json",
                SetAsync,
                IamCommand.Account,
                Role,
                NewTrust,
                NewMaxSession
            ),
            DeploymentCommand.Create(
                "list",
                "List the roles of all accounts. With --json, also show their trust policies.",
                "strongroom iam role list --json",
                List,
                CommandLineOptions.Json
            ),
            DeploymentCommand.Create(
                "delete",
                "Delete a role. Its sessions end at once.",
                "strongroom iam role delete backup",
                DeleteAsync,
                IamCommand.Account,
                Role
            )
        );

    private static async Task CreateAsync(ParseResult parsed, CancellationToken cancel)
    {
        var trust = await PolicyFile.ReadAsync(parsed.GetValue(Trust)!, cancel);
        var arn = await ChangeAsync(parsed, "CreateRole", trust, parsed.GetValue(MaxSession), parsed.GetValue(IamCommand.Path), cancel);
        Screen.Done($"created the role {arn}");
    }

    private static async Task SetAsync(ParseResult parsed, CancellationToken cancel)
    {
        var file = parsed.GetValue(NewTrust);
        var maxSession = parsed.GetValue(NewMaxSession);
        if (file is null && maxSession is null)
        {
            throw new RefusalException("Nothing would change: give --trust-policy-file, --longest-session or both.");
        }

        var trust = file is null ? null : await PolicyFile.ReadAsync(file, cancel);
        var arn = await ChangeAsync(parsed, "UpdateAssumeRolePolicy", trust, maxSession, path: null, cancel);
        Screen.Done($"changed the role {arn}");
    }

    // Changes a role and returns its ARN. Warns of providers that are not registered.
    private static async Task<string> ChangeAsync(ParseResult parsed, string operation, string? trust, int? seconds, string? path, CancellationToken cancel)
    {
        var role = await IamCommand.RunOperationAsync(
            parsed,
            operation,
            cancel,
            ("RoleName", parsed.GetValue(Role)),
            ("PolicyDocument", trust),
            ("MaxSessionDuration", seconds?.ToString(CultureInfo.InvariantCulture)),
            ("Path", path)
        );
        foreach (var principal in role["UnknownPrincipals"].Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            Screen.Warning($"The trust policy names {principal}, which is not registered. Run: strongroom iam oidc-provider create");
        }

        return role["Arn"];
    }

    private static async Task DeleteAsync(ParseResult parsed, CancellationToken cancel)
    {
        await IamCommand.RunOperationAsync(parsed, "DeleteRole", cancel, ("RoleName", parsed.GetValue(Role)));
        Screen.Done($"deleted the role {parsed.GetValue(Role)}; its sessions are refused");
    }

    private static PrintedRole Describe(IdentityRecord record, Role role)
    {
        var trust = record.Show(role.Trust, role.TrustedIds);
        string[] policies = [.. record.PoliciesOf(role).Select(policy => policy.Name)];
        return new(role.Account, role.Name, role.Arn, role.Id, role.Created, role.LongestSession, trust, policies);
    }

    private static void List(ParseResult parsed)
    {
        var record = IamCommand.ReadRecord(parsed);
        PrintedRole[] roles = [.. record.AllRoles().Select(role => Describe(record, role))];
        Results.Print(parsed, roles, PrintedJson.Default.PrintedRoleArray, ["role", "longest session", "policies"], RowOf);
    }

    private static Cell[] RowOf(PrintedRole role) => [role.Arn, $"{role.LongestSession} s", string.Join(", ", role.Policies)];
}
