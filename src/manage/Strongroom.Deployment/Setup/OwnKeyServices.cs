using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Disk.Servers;

namespace Strongroom.Deployment.Setup;

/// <summary>Recognizes the deployment's own KMS and tokens. They serve only while an HSM is unsealed, so they can't be a root of trust.</summary>
public static class OwnKeyServices
{
    /// <param name="serial">The serial number of a token of Strongroom's PKCS#11 library.</param>
    public static bool HasToken(Layout layout, string serial) => DeploymentFile.Read(layout).Clusters.Any(cluster => cluster.Cluster == $"cluster-{serial}");

    /// <summary>Whether an endpoint is this deployment's KMS. Compares access keys, which works even behind a load
    /// balancer. A machine that is still joining has no access keys, so it compares host names instead.</summary>
    public static bool HasKms(Layout layout, Uri endpoint, string accessKeyId)
    {
        if (new EndpointFiles(layout) is { Exist: true } files)
        {
            return files.Identities.Read().Record.Users.SelectMany(user => user.Keys).Any(key => key.Id == accessKeyId);
        }

        var joins = DeploymentFile.Read(layout).Clusters.Select(cluster => new JoinFiles(layout, cluster.Id));
        var offers = joins.Where(joined => joined.HasOffer).Select(joined => joined.ReadOffer());
        return offers.Any(offer =>
        {
            var hasName = offer.Endpoint?.AllNames.Contains(endpoint.IdnHost, StringComparer.OrdinalIgnoreCase) == true;
            var hasPort = offer.Endpoint?.Port == endpoint.Port;
            return hasName || (hasPort && offer.Machines.Any(machine => machine.Address == endpoint.IdnHost));
        });
    }
}
