using System.CommandLine;
using Strongroom.AdminCli.Clusters;
using Strongroom.AdminCli.Terminal;
using Strongroom.Aws.Identities;
using Strongroom.Deployment;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Endpoint;
using Strongroom.Deployment.Kms;
using Strongroom.Deployment.Reporting;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Kms;

/// <summary><c>strongroom kms create</c> in a deployment that has a KMS: enrols its server with a new identity if it was withdrawn.</summary>
internal static class KmsReplacement
{
    public static async Task RunAsync(ParseResult parsed, KmsRecord kms, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var files = new KmsFiles(layout);
        var cluster = new ClusterControl(layout).Find(parsed.GetValue(ClusterCommand.Cluster) ?? kms.Cluster);
        var exists = $"{layout.Root} already has a KMS; its keys are made in {kms.Cluster}.";
        if (cluster.Cluster != kms.Cluster)
        {
            throw new RefusalException(exists);
        }

        await using var admin = await Actor.LoginAdminAsync(parsed, cancel);
        using var turn = files.TakeTurn();
        var enrolled = await admin.ListKmsServersAsync(cancel);
        if (files.IsAmong(enrolled))
        {
            throw new RefusalException(
                $"{exists} To give its server a new identity, first withdraw the server:",
                OwnCommand.In(layout, "kms withdraw", "--cluster", kms.Cluster, "--name", files.Read()!.Server)
            );
        }

        if (enrolled.Count == 0 && (await admin.ListTokenEpochsAsync(cancel)).Count == 0)
        {
            throw new RefusalException(
                $"The store of {kms.Cluster} is from before this KMS was created. It lacks the secret that opens the KMS's records.",
                $"Put a newer store back, or restore a newer backup. To give up all KMS keys instead, move {files.Folder} away and repeat this command."
            );
        }

        if (kms.IsShared)
        {
            // The server may not have run since it was withdrawn.
            using var identities = new IdentityStore(new EndpointFiles(layout).Folder);
            identities.Freeze();
        }

        var name = await files.ServerNameAsync(cluster, admin, cancel);
        await KmsCommand.ChangeAsync(parsed, admin, ApprovedOperation.EnrolKmsServer, name, () => files.ReplaceIdentityAsync(cluster, admin, cancel), cancel);
        Screen.Line($"The admins of {kms.Cluster} now know this server as {name}.");
        if (enrolled.Where(server => server.Name != name).Select(server => server.Name).ToArray() is { Length: > 0 } others)
        {
            Screen.Line($"Also enrolled: {string.Join(", ", others)}. If one of these is an earlier identity of this server, withdraw it.");
        }

        await KmsReturn.AwaitAsync(layout, approve: null, cancel);
    }
}
