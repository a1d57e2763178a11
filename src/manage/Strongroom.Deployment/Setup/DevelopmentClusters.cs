using Strongroom.Deployment.Hsms;

namespace Strongroom.Deployment.Setup;

/// <summary>A development cluster is one whose HSMs have their root keys in files. It begins without the protections of a production cluster.</summary>
public static class DevelopmentClusters
{
    public const string Notice =
        "This is a development cluster: its root of trust is a file, so anyone who copies the disk has the keys. For production, choose another root of trust: docs/operate/roots-of-trust.md";

    /// <summary>Refuses a new development cluster in a deployment that has a production HSM. Its users could not tell the two apart.</summary>
    /// <param name="rootOfTrust">That of the new cluster's first HSM.</param>
    public static void RefuseBesideProduction(Layout layout, string rootOfTrust)
    {
        var production = Array.Find(DeploymentFile.Read(layout).Hsms, hsm => hsm.RootOfTrust != RootsOfTrust.InFile);
        if (rootOfTrust == RootsOfTrust.InFile && production is not null)
        {
            throw new RefusalException(
                $"A development cluster, whose root of trust is a file, can't be created beside the production cluster {production.Cluster}. "
                    + $"Use another deployment, or run `strongroom cluster create` with --root-of-trust {production.RootOfTrust}."
            );
        }
    }
}
