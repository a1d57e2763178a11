using Strongroom.CloudHsmCli.Logins;

namespace Strongroom.CloudHsmCli.Users;

/// <summary>user list: lists the users. Needs no login.</summary>
internal static class ListUsersCommand
{
    public static Command Create(CommandShell shell) => shell.Define("list", "List the users of the cluster", RunAsync);

    private static async Task<JsonNode> RunAsync(Call call)
    {
        var users = await call.Cluster().Client.ListUsersAsync(call.Cancel);
        return new JsonObject { ["users"] = new JsonArray([.. users.Select(Describe)]) };
    }

    // All HSMs of a cluster have the same users, so the coverage is always "full". "locked" is a string, as in CloudHSM's answer.
    private static JsonObject Describe(WireUser user) =>
        new()
        {
            ["username"] = user.Name,
            ["role"] = Identity.RoleName((Role)user.Role),
            ["locked"] = user.Locked ? "true" : "false",
            ["mfa"] = DescribeStrategies(user.MultiFactor),
            ["quorum"] = DescribeStrategies(user.Approves),
            ["cluster-coverage"] = "full",
        };

    private static JsonArray DescribeStrategies(bool tokenSign) =>
        tokenSign ? new JsonArray(new JsonObject { ["strategy"] = "token-sign", ["status"] = "enabled" }) : new JsonArray();
}
