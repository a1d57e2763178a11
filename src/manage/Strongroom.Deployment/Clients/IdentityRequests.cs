using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Disk.Clients;
using Strongroom.Deployment.Disk.Servers;

namespace Strongroom.Deployment.Clients;

/// <summary>Runs the commands' changes of accounts, users, roles and groups.</summary>
public sealed class IdentityRequests(Layout layout, TimeProvider time)
{
    private readonly EndpointFiles _files = new(layout);

    /// <summary>Lets the servers run an operation, or runs it in this process if they are stopped. Returns its output.</summary>
    /// <exception cref="IdentityException">The operation is refused, or was not committed.</exception>
    public async Task<Dictionary<string, string>> SendAsync(IdentityOperation operation, CancellationToken cancel)
    {
        if (!_files.Exist)
        {
            throw EndpointFiles.NoEndpointRefusal(layout);
        }

        return await new RecordSocket(layout.RecordsSocket).RunAsync(operation, cancel) ?? Run(operation);
    }

    // Also updates DIR/env, because the operation may affect the access key that this file exports.
    private Dictionary<string, string> Run(IdentityOperation operation)
    {
        var output = _files.Identities.Run(operation, time.GetUtcNow());
        EndpointEnvironment.Write(layout);
        return output;
    }
}
