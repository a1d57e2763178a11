namespace Strongroom.Files;

/// <summary>The jobs in which every machine of a cluster does a part. A cluster has at most one open job of each name.</summary>
public static class JobNames
{
    /// <summary>Restarts each machine into the programs that its root has installed. Only this job needs no approvals.</summary>
    public const string Restart = "upgrade";

    /// <summary>Gives each HSM another set of shares.</summary>
    public const string Shares = "shares";

    /// <summary>Renews the certificates of the HSMs and of the cluster.</summary>
    public const string Certificates = "certificates";

    /// <summary>Moves the backups to another repository.</summary>
    public const string Repository = "repository";

    /// <summary>Adds a receiver of the audit logs.</summary>
    public const string Receiver = "receiver";
}
