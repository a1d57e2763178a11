namespace Strongroom.Deployment;

/// <summary>Why the control plane refused, for cases in which a client can suggest a next step.</summary>
public enum Problem
{
    /// <summary>All other cases. The message says everything that is known.</summary>
    Other,

    /// <summary>The deployment has no cluster.</summary>
    NoCluster,

    /// <summary>The deployment has several clusters, and none was named.</summary>
    SeveralClusters,

    /// <summary>The cluster has no HSM. Subject: cluster id.</summary>
    NoHsm,

    /// <summary>The cluster has no certificate of the customer's CA. Subject: cluster id.</summary>
    NotInitialized,

    /// <summary>There are no roots that can certify HSMs. Subject: the folder.</summary>
    NoRoots,

    /// <summary>A root already exists, and HSMs may be certified under it.</summary>
    RootExists,

    /// <summary>No loopback address has free ports. Subject: one of the ports.</summary>
    PortsTaken,

    /// <summary>A new HSM can't serve at the requested address.</summary>
    AddressUnusable,

    /// <summary>A newer version wrote the file.</summary>
    NewerFormat,

    /// <summary>The HSM can't be removed, because it is the only one that the cluster has on this machine. Subject: the cluster.</summary>
    LastHsm,

    /// <summary>The HSM can't be removed, because no other HSM serves. Subject: the cluster.</summary>
    NoOtherHsmServes,

    /// <summary>A restored KMS can't be moved to its place, because there is already another KMS or endpoint. Subject: the folder in DIR.</summary>
    KmsInTheWay,

    /// <summary>A file was damaged or replaced on its way from another machine.</summary>
    WrongFile,

    /// <summary>The program etcd is not installed.</summary>
    EtcdMissing,

    /// <summary>Only a person can create this HSM, because it needs a passphrase. Subject: the command to run on the HSM's machine.</summary>
    PassphraseNeeded,

    /// <summary>One of Strongroom's own programs is missing.</summary>
    ProgramMissing,

    /// <summary>The KMS does not serve until admins enrol its server.</summary>
    KmsNotEnrolled,

    /// <summary>The KMS does not serve until admins accept its older records.</summary>
    KmsRecordsOlder,

    /// <summary>The HSMs lack keys that the KMS's records need.</summary>
    KmsKeysMissing,

    /// <summary>The cluster enforces mTLS, and this machine has no certificate that it accepts.</summary>
    ClientCertificateNeeded,

    /// <summary>A setting of all machines was not committed, or it is not known whether it was. The change can be repeated.</summary>
    NotCommitted,

    /// <summary>The change waits for the admins' approvals. The message names the request.</summary>
    ApprovalNeeded,

    /// <summary>A process or machine can't answer now. The same request may succeed later.</summary>
    Unavailable,

    /// <summary>Another machine has refused the request, and would do so again.</summary>
    Rejected,

    /// <summary>Somebody must enter a passphrase or shares on this machine, and there is no terminal.</summary>
    NeedsPerson,

    /// <summary>A backup is written and verified, but it has not reached the backup repository.</summary>
    BackupNotStored,
}
