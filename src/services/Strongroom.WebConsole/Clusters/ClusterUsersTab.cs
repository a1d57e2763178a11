using System.Text;
using Strongroom.Deployment.Clusters;
using Strongroom.Wire;

namespace Strongroom.WebConsole.Clusters;

/// <summary>A cluster's users, and how many admins must approve a change.</summary>
internal static class ClusterUsersTab
{
    private const int MaxShown = 100;

    private static readonly (string Value, string Text)[] Services =
    [
        ("User", "Changes of users"),
        ("Quorum", "Changes of the quorum"),
        ("Cluster", "Changes of the cluster"),
    ];

    public static async Task<Html> ShowAsync(Visit visit, ShownCluster cluster, ClusterLogin login)
    {
        var all = await login.Client.ListUsersAsync(visit.Cancel);
        var quorum = await login.Client.GetQuorumSettingsAsync(visit.Cancel);
        var users = all.Where(user => user.Name.Contains(visit["text"], StringComparison.OrdinalIgnoreCase)).ToArray();
        var isAdmin = login.Role == Role.Admin;
        var filter = Form.Filter("cluster", Field.Hidden("id", cluster.Id), Field.Hidden("tab", "users"), Field.Optional("Name", "text", visit["text"]));
        var rows = users.Take(MaxShown).Select(user => Row(cluster, login, user));
        var list = Join(
            When(all.Count > MaxShown, filter),
            Table(["User", "Role", "State", "Second factor", "Can approve", "Actions"], rows, "No user matches."),
            When(users.Length > MaxShown, Hint($"{users.Length - MaxShown} more users match. Search by name to see them."))
        );
        var createUser = Form.Dialog(
            "Create user",
            "Create a user of the cluster",
            cluster.FormAddress("user", "create"),
            Field.Text("Name", "user"),
            Field.Choice("Role", "role", RoleName.Creatable, "crypto-user"),
            Field.NewPassword()
        );
        ulong[] quorums = [quorum.User, quorum.Quorum, quorum.Cluster]; // in the order of Services
        var approvals = Services.Zip(quorums, (service, value) => (service.Text, (Html?)(value > 1 ? $"{value} approvals" : "No approval needed")));
        var changeQuorum = Form.Dialog(
            "Change quorum",
            "Change how many admins must approve",
            cluster.FormAddress("user", "quorum"),
            Field.Choice("For", "service", Services),
            Field.Number("Approvals", "value", 2, 1, 8, "Raise the number for changes of the quorum first. `strongroom admin create` adds approvers.")
        );
        return Join(Card("Users", list, When(isAdmin, createUser)), Card("Quorum", Facts(approvals), When(isAdmin, changeQuorum)));
    }

    public static async Task<Reply> ChangeAsync(Visit visit)
    {
        var (cluster, login) = await ClusterLogin.RequireAsync(visit);
        var quorum = await login.Client.GetQuorumSettingsAsync(visit.Cancel);
        var settings = await login.Client.ListSettingsAsync(visit.Cancel);

        // With named approvals, there is no token for changing the quorum. A quorum of 1 makes the console try the
        // change at once. The HSM then refuses it, and names the request that admins must approve.
        var neededForQuorum = settings.Contains(new("named-approvals", "on")) ? 1 : quorum.Quorum;
        var change = visit["do"] == "quorum" ? CreateQuorumChange(visit, login, neededForQuorum) : CreateUserChange(visit, login, quorum.User);
        return await ApprovalsTab.RunOrRequestAsync(visit, cluster, login, change, cluster.Address("users"));
    }

    private static ClusterChange CreateQuorumChange(Visit visit, ClusterLogin login, ulong needed)
    {
        var value = (ulong)visit.Number("value");
        var service = Array.Find(Services, row => row.Value == visit["service"]);
        var serviceName = service.Value ?? throw new RefusedException("Choose what the quorum is for.");
        var quorumService = Enum.Parse<QuorumService>(serviceName);
        return new ClusterChange(
            $"require {value} approvals for {service.Text.ToLowerInvariant()}",
            needed,
            () => login.Client.GenerateQuorumTokenAsync(QuorumService.Quorum, key: null),
            () => login.Client.SetQuorumValueAsync(quorumService, value)
        )
        {
            Check = () => RequestChecks.CheckQuorumChangeAsync(visit, login.Client, quorumService, value),
        };
    }

    private static ClusterChange CreateUserChange(Visit visit, ClusterLogin login, ulong needed)
    {
        var client = login.Client;
        var name = visit["user"].ToLowerInvariant();
        var role = RoleName.Parse(visit["role"]);
        var heir = visit["heir"].ToLowerInvariant();
        var user = $"the {RoleName.Of(role)} {name}";
        var password = Encoding.UTF8.GetBytes(visit.NewPassword());
        var isSelf = name == login.User && role == login.Role;
        var neededForPassword = isSelf && role != Role.Admin ? 1 : needed; // A non-admin's own password needs no quorum.
        return visit["do"] switch
        {
            "create" => Plan($"create {user}", ApprovedOperation.CreateUser, name, () => client.CreateUserAsync(name, role, password)),
            "password" => Plan($"set a new password for {user}", ApprovedOperation.ChangePassword, name, () =>
                client.ChangePasswordAsync(name, role, password)
            ) with
            {
                Needed = neededForPassword,
            },
            "delete" when heir.Length > 0 => Plan($"delete {user} and give its keys to {heir}", ApprovedOperation.DeleteKeyOwner, $"{name} {heir}", () =>
                client.DeleteUserAsync(name, heir)
            ),
            "delete" => Plan($"delete {user}", ApprovedOperation.DeleteUser, name, () => client.DeleteUserAsync(name, role)),
            var other => throw new RefusedException($"The console can't do '{other}'."),
        };

        ClusterChange Plan(string text, ApprovedOperation operation, string target, Func<Task> run)
        {
            if (visit["do"] == "delete")
            {
                visit.RequireConfirmation(name);
            }

            return new(text, needed, () => client.GenerateQuorumTokenAsync(operation, target, role), run)
            {
                Check = () => RequestChecks.CheckUserChangeAsync(visit, client, name, role, heir),
                Secret = password,
            };
        }
    }

    private static Html?[] Row(ShownCluster cluster, ClusterLogin login, WireUser user)
    {
        var role = (Role)user.Role;
        var userFields = Join(Field.Hidden("user", user.Name), Field.Hidden("role", RoleName.Of(role)));
        var mayManage = login.Role == Role.Admin && (role is Role.Admin or Role.CryptoUser);
        var isSelf = user.Name == login.User && role == login.Role;
        var password = Field.NewPassword("This also unlocks the user.");
        var setPassword = Form.Dialog("Set password", $"Set a new password for {user.Name}", cluster.FormAddress("user", "password"), userFields, password);
        var heir = When(role == Role.CryptoUser, Field.Optional("New owner of its keys", "heir", hint: "Needed if the user owns keys."));
        var delete = Form.Danger(
            "Delete",
            $"Delete the user {user.Name}?",
            cluster.FormAddress("user", "delete"),
            userFields,
            heir,
            Field.Confirmation(user.Name)
        );
        return
        [
            user.Name,
            RoleName.Of(role),
            Badge(user.Locked ? "Locked" : "Active"),
            user.MultiFactor ? "Yes" : "No",
            user.Approves ? "Yes" : "No",
            Actions(When(mayManage || isSelf, setPassword), When(mayManage, delete)),
        ];
    }
}
