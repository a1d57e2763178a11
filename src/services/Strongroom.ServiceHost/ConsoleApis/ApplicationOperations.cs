using System.Text.Json.Nodes;
using Strongroom.Aws;
using Strongroom.Aws.Delegation;
using Strongroom.Aws.Identities;
using Strongroom.Client;
using Strongroom.Deployment.Clients.Credentials;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.ControlPlane;
using Strongroom.Kms.Maintenance;

namespace Strongroom.ServiceHost.ConsoleApis;

/// <summary>The operations ListApplications and DescribeApplication: what <c>app list</c> and <c>app show</c> say about the KMS's cluster.</summary>
internal sealed class ApplicationOperations(Layout layout, ControlPlaneClient control, IdentityStore identities)
{
    private static readonly TimeSpan ReachWithin = TimeSpan.FromSeconds(5);

    private readonly AppDescription _description = new(layout);

    /// <summary>Returns the resource of both operations. All applications belong to the first account, so other accounts are refused.</summary>
    public static string ResourceOf(AwsCall call)
    {
        if (call.Caller.AccountId != call.Rights.FirstAccount)
        {
            throw call.Rights.Denied($"strongroom:{call.Operation}", "*", "because the applications belong to another account");
        }

        return "*";
    }

    public async Task<JsonObject> ListAsync(AwsCall call, CancellationToken cancel)
    {
        var (cluster, all) = await FindAllAsync(cancel);
        return new() { ["Cluster"] = cluster, ["Applications"] = Members.Array(all.Select(ToJson)) };
    }

    public async Task<JsonObject> DescribeAsync(AwsCall call, CancellationToken cancel)
    {
        // The keys show what policies allow, as DescribeKeyAccess does.
        var withKeys = call.Input.ContainsKey("WithKeys");
        if (withKeys)
        {
            call.Rights.Require("iam:SimulatePrincipalPolicy", "*");
            call.Rights.Require("kms:ListKeys", "*");
        }

        var name = call.Input.Text("Name");
        var (cluster, all) = await FindAllAsync(cancel);
        var application = ApplicationList.Find(all, name) ?? throw new AwsException("NotFoundException", $"There is no application {name}.");
        var answer = ToJson(application);
        answer["Cluster"] = cluster;
        answer["Revoked"] = RevocationMark.Read(identities.Records.Read(), application.Name)?.PasswordEnded?.ToUnixTimeSeconds();
        if (application.IamUser is { } user)
        {
            var origin = ForwardedCall.Of(call).Origin;
            var request = new UserRequest(user.Id) { ListsKeys = withKeys, Viewer = new(call.Caller, origin) };
            var report = await AskKmsAsync(request, cancel);
            var credentials = _description.ListIamCredentials(user, identities.Records.Read()).Concat(AppDescription.ListKmipCredentials(report.Clients));
            answer["Credentials"] = Members.Array(credentials.Select(ToJson));
            answer["Keys"] = Members.Array(report.Keys.Select(ToJson));
            answer["HiddenKeys"] = report.HiddenKeys;
        }

        return answer;
    }

    private static JsonObject ToJson(Application application) =>
        new()
        {
            ["Name"] = application.Name,
            ["CryptoUser"] = application.CryptoUser?.Name,
            ["IamUser"] = application.IamUser?.Name,
            ["AccessKeys"] = application.IamUser?.Keys.Length,
        };

    private static JsonObject ToJson(Credential credential) =>
        new()
        {
            ["Kind"] = credential.Kind,
            ["Name"] = credential.Name,
            ["State"] = credential.State,
            ["LastUsed"] = credential.LastUsed?.ToUnixTimeSeconds(),
            ["Ends"] = credential.Ends?.ToUnixTimeSeconds(),
        };

    private static JsonObject ToJson(UsableKey key) =>
        new()
        {
            ["Arn"] = key.Arn,
            ["Alias"] = key.Aliases.FirstOrDefault(),
            ["State"] = key.State,
            ["Through"] = string.Join(", ", key.Through),
            ["Actions"] = Members.TextArray(key.Operations),
            ["Conditions"] = key.Conditions,
        };

    private async Task<UserReport> AskKmsAsync(UserRequest request, CancellationToken cancel)
    {
        try
        {
            return await _description.AskKmsAsync(request, cancel);
        }
        catch (RefusalException refusal)
        {
            throw new AwsException(AwsException.Unavailable, refusal.Message);
        }
    }

    private async Task<(string Cluster, Application[] All)> FindAllAsync(CancellationToken cancel)
    {
        var cluster = new KmsFiles(layout).Read()?.Cluster
            ?? throw new AwsException("NotFoundException", "The deployment has no KMS. Each cluster's tab Users lists its applications.");
        try
        {
            var options = await ClusterAccess.AskAsync(control, cluster, cancel);
            await using var client = new HsmClient(options with { Connections = 1, ReachWithin = ReachWithin });
            return (cluster, ApplicationList.FromUsers(await client.ListUsersAsync(cancel), identities.Records.Read()));
        }
        catch (Exception failure) when (failure is RefusalException or HsmUnreachableException or HsmRefusedException or HsmNotTrustedException)
        {
            throw new AwsException(AwsException.Unavailable, $"The users of {cluster} can't be listed: {failure.Message.TrimEnd('.')}. Run: strongroom status");
        }
    }
}
