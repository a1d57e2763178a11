namespace Strongroom.Deployment.Backups.Catalog;

/// <summary>How far the setup of a cluster has come. A cluster returns to an earlier stage only when it loses its last HSM before it has users.</summary>
public enum ClusterStage
{
    /// <summary>The cluster has no certificate from the customer's CA.</summary>
    New,

    /// <summary>The cluster has this certificate, but no admin yet.</summary>
    Initialized,

    /// <summary>The cluster has an admin.</summary>
    Active,
}
