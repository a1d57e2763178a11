using System.Text.Json.Nodes;
using Strongroom.AdminCli.Clusters;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Approvals;

/// <summary><c>strongroom quorum</c> shows and changes how many admins must approve.</summary>
internal static class QuorumCommands
{
    private static readonly Argument<uint> Approvals = new("APPROVALS") { Description = "how many admins must approve, up to 8; 1: none" };
    private static readonly Option<string?> Service = new Option<string?>("--service")
    {
        Description = "set it only for changes of users, of the cluster, or of the quorum itself",
        HelpName = "SERVICE",
    }.AcceptOnlyFromAmong("user", "cluster", "quorum");

    public static Command Create()
    {
        var show = DeploymentCommand.Create(
            "show",
            "Show how many admins must approve, and who can. Needs no login.",
            "strongroom quorum show",
            ShowAsync,
            ClusterCommand.Cluster,
            CommandLineOptions.Json
        );
        var set = CommandLineOptions.Command(
            "set",
            "Set how many admins must approve.",
            "strongroom quorum set 2 --as alice",
            SetAsync,
            [Service, .. CommandApprovals.LoginOptions, Approvals]
        );
        return ExampleHelp.Group("quorum", "Show and change how many admins must approve a change.", show, set);
    }

    private static async Task ShowAsync(ParseResult parsed, CancellationToken cancel)
    {
        await using var client = await new ClusterControl(parsed.Layout()).ConnectAsync(parsed.FindCluster(), cancel);
        var quorum = await client.GetQuorumSettingsAsync(cancel);
        var users = await client.ListUsersAsync(cancel);
        var approvingAdmins = users.Where(user => user is { Role: (ulong)Role.Admin, Approves: true });
        var approvers = approvingAdmins.Select(user => user.Name).ToArray();
        if (parsed.WantsJson())
        {
            var document = new JsonObject
            {
                ["user"] = quorum.User,
                ["cluster"] = quorum.Cluster,
                ["quorum"] = quorum.Quorum,
                ["approvers"] = new JsonArray([.. approvers.Select(name => (JsonNode)name)]),
            };
            Results.Print(document);
            return;
        }

        static Cell[] Row(string service, ulong count) => [service, $"{count}"];
        Cell[][] rows = [Row("user", quorum.User), Row("cluster", quorum.Cluster), Row("quorum", quorum.Quorum)];
        Screen.Table(["service", "approvals"], rows);
        Screen.Line(approvers is [] ? "No admin has an approval key." : $"These admins can approve: {string.Join(", ", approvers)}");
    }

    private static async Task SetAsync(ParseResult parsed, CancellationToken cancel)
    {
        var value = parsed.GetValue(Approvals);
        var serviceName = parsed.GetValue(Service);
        var service = serviceName is null ? QuorumService.OfAdmins : Enum.Parse<QuorumService>(serviceName, ignoreCase: true);
        using var approvals = new CommandApprovals(parsed) { WaitsOnTerminal = true };
        await using var admin = await approvals.LoginAsync(Role.Admin, cancel);
        var quorum = await admin.GetQuorumSettingsAsync(cancel);
        ulong[] currentValues = serviceName switch
        {
            "user" => [quorum.User],
            "cluster" => [quorum.Cluster],
            "quorum" => [quorum.Quorum],
            _ => [quorum.User, quorum.Cluster, quorum.Quorum],
        };
        if (currentValues.Any(current => current != value))
        {
            await approvals.RunRequestedAsync(() => admin.SetQuorumValueAsync(service, value, cancel), cancel);
        }

        var changes = serviceName is null ? "all changes" : $"changes of the service {serviceName}";
        var count = value == 1 ? "no" : $"{value}";
        Screen.Done($"{changes} need {count} approvals");
    }
}
