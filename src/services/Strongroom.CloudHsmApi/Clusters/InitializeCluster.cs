using Strongroom.Client;
using Strongroom.CloudHsmApi.Hsms;

namespace Strongroom.CloudHsmApi.Clusters;

/// <summary>The operation InitializeCluster. The HSM itself checks both certificates, so the answer says what is wrong with them.</summary>
internal sealed class InitializeCluster(ApiFile records, IHsmFleet fleet, ClusterWatch watch)
{
    public async Task<JsonObject> AnswerAsync(AwsCall call, CancellationToken cancel)
    {
        var id = call.Input.Text("ClusterId");
        var (cluster, snapshot) = await watch.RefreshAsync(ClusterOperations.RequireNotDeleting(records.Current.OwnCluster(call, id)), cancel);
        if (cluster.Stage != ClusterStage.New)
        {
            throw Refusal.Invalid(
                $"Cluster {id} is in state {ClusterDocument.State(cluster, snapshot).State}. Only a cluster in state UNINITIALIZED can be initialized."
            );
        }

        if (!snapshot.Hsms.Any(hsm => hsm.State == Wire.HsmState.Uninitialized) || cluster.Tasks.Length > 0)
        {
            throw Refusal.Invalid($"Cluster {id} has no HSM in state ACTIVE. Create one, then sign the cluster's certificate signing request.");
        }

        try
        {
            await fleet.InitializeAsync(cluster, call.Input.Text("SignedCert"), call.Input.Text("TrustAnchor"), cancel);
        }
        catch (HsmRefusedException refusal)
        {
            throw Refusal.Invalid($"The certificates were refused: {refusal.Cause}");
        }

        await watch.RefreshAsync(cluster, cancel); // Records the cluster's new stage.
        return new JsonObject
        {
            ["State"] = "INITIALIZE_IN_PROGRESS",
            ["StateMessage"] = "Cluster is initializing. State will change to INITIALIZED upon completion.",
        };
    }
}
