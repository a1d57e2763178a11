using Strongroom.CloudHsmCli.Configuration;
using Strongroom.CloudHsmCli.Keys;
using Strongroom.CloudHsmCli.Logins;
using Strongroom.CloudHsmCli.Quorum;
using Strongroom.Pkcs11;

namespace Strongroom.CloudHsmCli.Clusters;

/// <summary>
/// key replicate and user replicate: copy a key or a user from a cluster to a cluster that was created from its backup, or back. This needs
/// an admin of both clusters. Both clusters have the same id, so the other one is named by its configuration file. The login for the other
/// cluster comes from DESTINATION_CLOUDHSM_ROLE and DESTINATION_CLOUDHSM_PIN. If they are not set, the login for the first cluster is used.
/// </summary>
internal static class ReplicateCommands
{
    private const string DestinationPrefix = "DESTINATION_";
    private static readonly Option<string[]> Filter = CommonOptions.Filter();
    private static readonly Option<string> Username = CommonOptions.Username();
    private static readonly Option<string> Role = CommonOptions.Role();
    private static readonly Option<string> Destination = CommonOptions.Required<string>(
        "--destination-config",
        "configuration of the other cluster, as configure-cli writes it",
        "PATH"
    );
    private static readonly Option<string?> Approval = ApprovalFile.CreateOption("--approval", "sending");

    // A token is valid only in the login that created it, and the command logs in to the destination itself.
    private static readonly Option<string?> DestinationApproval = new("--destination-approval")
    {
        Description = "refused: if the destination has a quorum, its admins approve a request",
        HelpName = "PATH",
    };

    public static Command CreateForKey(CommandShell shell) =>
        shell.Define("replicate", "Copy a key to a clone of the cluster", ReplicateKeyAsync, Filter, Destination, Approval, DestinationApproval);

    public static Command CreateForUser(CommandShell shell) =>
        shell.Define("replicate", "Copy a user to a clone of the cluster", ReplicateUserAsync, Username, Role, Destination, Approval, DestinationApproval);

    private static async Task<JsonNode> ReplicateKeyAsync(Call call)
    {
        var filter = KeyFilter.Parse(call.Need(Filter));
        var source = await call.LoggedInAsync();
        var key = await filter.FindOneAsync(await source.SessionAsync(call.Cancel), call.Cancel);
        return await CopyAsync(call, source, new SendReplicaRequest(key, Role: 0, User: ""), async (destination, handle) =>
            new JsonObject
            {
                ["key"] = await KeyView.ReadAsync(await destination.SessionAsync(call.Cancel), handle, call.Cancel),
                ["message"] = "Successfully replicated key",
            }
        );
    }

    private static async Task<JsonNode> ReplicateUserAsync(Call call)
    {
        var identity = Identity.Of(call.Need(Username), call.Need(Role));
        var source = await call.LoggedInAsync();
        return await CopyAsync(call, source, new SendReplicaRequest(Key: 0, (ulong)identity.Role, identity.Name), (_, _) =>
            Task.FromResult(new JsonObject { ["user"] = identity.ToJson(), ["message"] = "Successfully replicated user" })
        );
    }

    private static async Task<JsonNode> CopyAsync(Call call, ClusterLink source, SendReplicaRequest request, Func<ClusterLink, ulong, Task<JsonObject>> report)
    {
        if (call.Get(DestinationApproval) is not null)
        {
            throw new CommandRefusedException(
                "--destination-approval can't work, because a token is valid only in the login that created it. Repeat the command without it. The destination then opens a request for its admins."
            );
        }

        var destinationConfig = call.Need(Destination);

        // The destination has its own configuration file. For any other variable X, it prefers DESTINATION_X.
        string? DestinationVariable(string name) =>
            name == CliConfiguration.Variable ? destinationConfig : call.Shell.Variable(DestinationPrefix + name) ?? call.Shell.Variable(name);

        await using var destinationShell = new CommandShell(call.Prompt, call.Shell.Output, DestinationVariable);

        var destination = await destinationShell.LoggedInAsync(id: null, call.Cancel);
        await ApprovalFile.SendIfGivenAsync(call, Approval);
        var sent = await ExplainRefusalAsync("source", source.Client.CallAsync<SendReplicaRequest, SendReplicaReply>(request, call.Cancel));
        var received = await ExplainRefusalAsync(
            "destination",
            destination.Client.CallAsync<ReceiveReplicaRequest, ReceiveReplicaReply>(new(sent.Path, sent.Content), call.Cancel)
        );
        return await report(destination, received.Key);
    }

    // Says whether the source or the destination needs approvals. The HSM can't tell: both clusters have the same id.
    private static async Task<T> ExplainRefusalAsync<T>(string cluster, Task<T> call)
    {
        try
        {
            return await call;
        }
        catch (HsmRefusedException refused) when (refused.Rv == Ckr.FunctionRejected)
        {
            throw new CommandRefusedException(
                $"{refused.Cause}. Admins approve this in the {cluster} cluster. Each runs: strongroom approve --key NAME.key --address IP-OF-THE-{cluster.ToUpperInvariant()}. Then repeat this command.",
                refused
            );
        }
    }
}
