namespace Strongroom.Deployment.Disk;

/// <summary>The paths of all files of a deployment. DIR stands for the deployment's directory. All paths are absolute.</summary>
public sealed class Layout(string directory)
{
    public string Root { get; } = Path.TrimEndingDirectorySeparator(Path.GetFullPath(directory));

    /// <summary>The name or id of the user that gets access to etcd's files. Null or empty if it names none.</summary>
    public string? EtcdUserName { get; init; }

    /// <summary>The temporary folder into which <c>strongroom backup verify</c> restores.</summary>
    internal Layout BackupTest => new(Path.Combine(Root, "backup-test"));

    /// <summary>The folder that contains a backup's KMS until it is put into use.</summary>
    internal Layout RestoredKms => new(Path.Combine(Root, "restored-kms"));

    /// <summary>The audit logs of the HSMs on which a backup has passed its test.</summary>
    public string TestedBackups => Path.Combine(Root, "tested-backups");

    public string EnvironmentFile => Path.Combine(Root, "env");

    public string DeploymentFile => Path.Combine(Root, "strongroom.json");

    internal string DevelopmentFile => Path.Combine(Root, "development.json");

    public string PidFile => Path.Combine(Root, "supervisor.pid");

    public string SupervisorLog => Path.Combine(Root, "supervisor.log");

    /// <summary>All commands that <c>strongroom quickstart</c> has run, and their results.</summary>
    public string QuickstartLog => Path.Combine(Root, "quickstart.log");

    public string SupervisorSocket => Path.Combine(Root, "supervisor.sock");

    /// <summary>The log of <c>strongroom serve</c>.</summary>
    public string ServersLog => Path.Combine(Root, "servers.log");

    public string ServersSocket => Path.Combine(ServerFilesFolder, "servers.sock");

    /// <summary>Where <c>strongroom serve</c> takes changes of the deployment's records.</summary>
    public string RecordsSocket => Path.Combine(ServerFilesFolder, "records.sock");

    /// <summary>Where <c>strongroom serve</c> takes repairs and checks of the KMS.</summary>
    public string KmsSocket => Path.Combine(ServerFilesFolder, "kms.sock");

    /// <summary>Where the servers and the console send their requests to the control plane.</summary>
    public string ControlPlaneSocket => Path.Combine(ServerFilesFolder, "control-plane.sock");

    /// <summary>Where servers with a user of their own reach the KMS's records in etcd.</summary>
    internal string EtcdGateSocket => Path.Combine(Servers, "etcd.sock");

    /// <summary>The folder for the sockets of etcd's own user.</summary>
    internal string EtcdUserFolder => Path.Combine(Root, "etcd-user");

    /// <summary>Where the control plane takes the calls that have arrived on the port for other machines.</summary>
    internal string MachinesSocket => Path.Combine(EtcdUserFolder, "machines.sock");

    /// <summary>Exists since the servers first ran as a user of their own. That user can write there, but not in DIR.</summary>
    public string Servers => Path.Combine(Root, "servers");

    public bool HasServersUser => Directory.Exists(Servers);

    /// <summary>The folder for the servers' sockets and single files.</summary>
    public string ServerFilesFolder => HasServersUser ? Servers : Root;

    public string Programs => Path.Combine(Root, "bin");

    public string Ceremony => Path.Combine(Root, "ceremony");

    public string Customer => Path.Combine(Root, "customer");

    public string Client => Path.Combine(Root, "client");

    public string Clusters => Path.Combine(Root, "clusters");

    public string Backups => Path.Combine(Root, "backups");

    public string Hsms => Path.Combine(Root, "hsms");

    /// <summary>The records of the CloudHSM API.</summary>
    public string ApiFile => Path.Combine(Root, "cloudhsm-api.json");

    /// <summary>Records how much time has passed, for the deletion of backups.</summary>
    public string TimeFile => Path.Combine(Root, "time.json");

    /// <summary>Copies of the root keys that open the API's backups, including keys of HSMs that no longer exist.</summary>
    public string BackupKeys => Path.Combine(Root, "backup-keys");

    public string RootKeyCopy(string hsm) => Path.Combine(BackupKeys, $"{hsm}.root.key");

    /// <summary>Lists the accounts of an endpoint that a restored one has replaced, until the CloudHSM API has reassigned their clusters.</summary>
    internal string ReplacedAccountsFile => Path.Combine(Root, "replaced-accounts");

    /// <summary>This file of the KMS is written last. So if it exists, all other files exist too.</summary>
    internal string KmsFile => Path.Combine(Root, "kms", "kms.json");

    public string Regions => Path.Combine(Root, "regions");

    public string RegionBackups(string region) => Path.Combine(Regions, region, "backups");

    public string RootKey(HsmId hsm) => Path.Combine(Hsm(hsm), "root.key");

    public string Cluster(ClusterId cluster) => Path.Combine(Clusters, cluster.Value);

    public string Store(ClusterId cluster) => Path.Combine(Cluster(cluster), "store.db");

    public string Etcd(ClusterId cluster) => Path.Combine(Cluster(cluster), "etcd");

    public string Hsm(HsmId hsm) => Path.Combine(Hsms, hsm.Value);

    /// <summary>Whether an HSM has the keys of a cluster. This is also known while the HSM is sealed.</summary>
    public bool HasJoined(HsmId hsm) => File.Exists(Path.Combine(Hsm(hsm), "cluster.sealed"));

    internal string LostAudits => Path.Combine(Root, "audit-of-lost-hsms");

    /// <summary>The audit log of an HSM that was removed from its cluster.</summary>
    public string LostAudit(HsmId hsm) => Path.Combine(LostAudits, hsm.Value);

    /// <summary>The path of hsm.json, which the HSM reads when it starts.</summary>
    public string HsmSettings(HsmId hsm) => Path.Combine(Hsm(hsm), "hsm.json");

    public string HsmLog(HsmId hsm) => Path.Combine(Hsm(hsm), "hsm.log");

    public string ControlSocket(HsmId hsm) => Path.Combine(Hsm(hsm), "control.sock");

    /// <summary>Creates DIR and its folders. Applications of other users can read DIR/client. Only the owner can read the folders with keys and data.</summary>
    public void Create()
    {
        Directory.CreateDirectory(Root);
        Directory.CreateDirectory(Client, PrivateFile.EveryoneExecutes);
        Directory.CreateDirectory(Programs);
        foreach (var folder in (string[])[Ceremony, Customer, Clusters, Hsms])
        {
            Directory.CreateDirectory(folder, PrivateFile.OwnerOnlyDirectory);
        }
    }
}
