using Strongroom.AdminCli.Approvals;
using Strongroom.Deployment.Clients.Credentials;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Apps;

/// <summary>The argument and the login that the commands of <c>strongroom app</c> share.</summary>
internal static class AppOptions
{
    public static Argument<string> Name { get; } = new("NAME") { Description = "the name of its crypto-user and of its IAM user" };

    public static async Task<AppAdmin> LoginAsync(CommandApprovals approvals, CancellationToken cancel)
    {
        var client = await approvals.LoginAsync(Role.Admin, cancel);
        return new(client, (change, operation) => approvals.RunInLoginAsync(new AdminApprovals(client, QuorumService.User), change, operation, cancel));
    }

    /// <summary>Logs in as an admin if the application has a crypto-user. Otherwise only checks --as, and returns null.</summary>
    public static async Task<AppAdmin?> LoginIfNeededAsync(bool hasCryptoUser, CommandApprovals approvals, CancellationToken cancel)
    {
        if (hasCryptoUser)
        {
            return await LoginAsync(approvals, cancel);
        }

        await approvals.ProveRequesterAsync(cancel);
        return null;
    }
}
