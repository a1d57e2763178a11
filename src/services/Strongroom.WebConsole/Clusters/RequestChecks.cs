using System.Text;
using Strongroom.Client;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Clusters.Users;
using Strongroom.Files;
using Strongroom.Wire;

namespace Strongroom.WebConsole.Clusters;

/// <summary>Finds mistakes in a change before people are asked to approve it. The HSM checks a change only after its approval, and has the last word.</summary>
internal static class RequestChecks
{
    public static async Task CheckUserChangeAsync(Visit visit, HsmClient client, string name, Role role, string heir)
    {
        if (visit["do"] != "delete" && !IsValidPassword(visit.NewPassword()))
        {
            throw new RefusedException($"The password must have {PasswordRule.MinLength} to {PasswordRule.MaxLength} bytes, and no colon.");
        }

        await RequireUserAsync(visit, client, name, role, mustExist: visit["do"] != "create");
        if (visit["do"] == "delete" && heir.Length > 0)
        {
            await RequireUserAsync(visit, client, heir, Role.CryptoUser);
            if (await KeyInheritance.FindConflictAsync(client, name, heir, visit.Cancel) is { } conflict)
            {
                throw new RefusedException($"{conflict} Choose another owner, or rename these objects.");
            }
        }
    }

    private static bool IsValidPassword(string password)
    {
        using var encoded = new ClearedBytes(Encoding.UTF8.GetBytes(password));
        return PasswordRule.IsValid(encoded.Bytes.Span);
    }

    public static async Task CheckQuorumChangeAsync(Visit visit, HsmClient client, QuorumService service, ulong value)
    {
        var approvers = (await client.ListUsersAsync(visit.Cancel)).Count(user => (Role)user.Role == Role.Admin && user.Approves);
        var max = Math.Max(1, approvers);
        if (value < 1 || value > (ulong)max)
        {
            throw new RefusedException($"Choose 1 to {max} approvals. Only admins who have registered a key can approve.");
        }

        var quorum = await client.GetQuorumSettingsAsync(visit.Cancel);
        var highestOtherQuorum = Math.Max(quorum.User, quorum.Cluster);
        var isUnbalanced = service == QuorumService.Quorum ? value < highestOtherQuorum : value > quorum.Quorum;
        if (isUnbalanced)
        {
            throw new RefusedException("Changes of the quorum must need at least as many approvals as other changes.");
        }
    }

    public static async Task RequireUserAsync(Visit visit, HsmClient hsm, string name, Role role, bool mustExist = true)
    {
        var users = await hsm.ListUsersAsync(visit.Cancel);
        var exists = users.Any(user => user.Name == name && (Role)user.Role == role);
        if (exists != mustExist)
        {
            var fault = exists ? "already exists" : "does not exist";
            throw new RefusedException($"The {RoleName.Of(role)} {name} {fault}.");
        }
    }
}
