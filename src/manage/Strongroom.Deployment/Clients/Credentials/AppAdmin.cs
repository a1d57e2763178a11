using Strongroom.Client;
using Strongroom.Deployment.Clusters.Approvals;

namespace Strongroom.Deployment.Clients.Credentials;

/// <summary>The admin who changes an application's crypto-user.</summary>
/// <param name="Approve">Runs a change with the approvals that the cluster's quorum requires.</param>
public sealed record AppAdmin(HsmClient Client, Func<ApprovedChange, Func<Task>, Task> Approve) : IAsyncDisposable
{
    public ValueTask DisposeAsync() => Client.DisposeAsync();
}
