namespace Strongroom.Deployment.Health.Findings;

// All kinds of findings. Causes.Table.cs says which of them explain others.
public sealed partial record FindingKind
{
    // Each row below adds itself, so this field must be the first.
    private static readonly List<FindingKind> Rows = [];

    public static IReadOnlyList<FindingKind> All => Rows;

    public static FindingKind Passed { get; } = new("ok", Severity.Ok, "A check has passed.", "");

    // ---- This machine ----
    public static FindingKind NoHsm { get; } =
        Fault("no-hsm", "The deployment has no HSM.", "Run `strongroom quickstart` or `strongroom init`.", stops: Calls.Hsm);
    public static FindingKind NotRunning { get; } =
        Fault("not-running", "Strongroom is not running.", "Start its service, or run `strongroom up`.", stops: Calls.All);
    public static FindingKind AddressChanged { get; } =
        Fault(
            "address-changed",
            "The machine's address has changed.",
            "Give the machine its previous address again, or run `strongroom machine set-address`.",
            stops: Calls.All
        );
    public static FindingKind DiskFull { get; } = Fault("disk-full", "A disk is full.", "Free some space. Strongroom then continues by itself.", "HsmDiskFull");
    public static FindingKind DiskNearlyFull { get; } =
        Warning(
            "disk-nearly-full",
            "Less than 1 GiB is free on a disk.",
            "Free some space. When the disk is full, changes fail first. Later, keys can't be used either.",
            "HsmDiskNearlyFull"
        );
    public static FindingKind OldDataKept { get; } =
        Note(
            "old-data-kept",
            "A folder with replaced records is kept. It still contains deleted keys, and may have the only copy of a key.",
            "Check that no key is missing. Then delete the folder: docs/operate/old-disks.md"
        );
    public static FindingKind FolderReadOnly { get; } =
        Fault("folder-read-only", "The deployment's folder can't be written.", "Run strongroom as the user who owns it. If the disk is read-only, repair it.");
    public static FindingKind ClockWrong { get; } =
        Fault("clock-wrong", "The machine's clock is wrong.", "Correct the wrong clock, for example with NTP.", stops: Calls.Aws | Calls.Xks);
    public static FindingKind DeletionsDelayed { get; } =
        Note(
            "deletions-delayed",
            "Keys, backups and logs will be deleted later than scheduled.",
            "If the clock is wrong, correct it. Otherwise, there is nothing to do."
        );
    public static FindingKind NoSupervisor { get; } =
        Fault("no-supervisor", "No supervisor runs, so a failed HSM would stay down.", "Start the service, or run `strongroom up`.");
    public static FindingKind SupervisorSilent { get; } =
        Warning(
            "supervisor-silent",
            "The supervisor has not answered.",
            "Wait if the machine is overloaded. If not, kill the supervisor and run `strongroom up`. HSMs keep running."
        );
    public static FindingKind OlderProgram { get; } =
        Warning(
            "older-program",
            "A process runs an older version than the others, or still runs code that an update has replaced.",
            "Install the newest version on each machine, and run `strongroom upgrade`."
        );
    public static FindingKind OlderUnit { get; } =
        Warning(
            "older-unit",
            "A process lacks a change of its systemd unit, or runs outside the service's sandbox.",
            "Run `strongroom machine restart`. An HSM that needs a passphrase or shares needs `systemctl restart`."
        );
    public static FindingKind NoStartAtBoot { get; } =
        Fault("no-start-at-boot", "Strongroom would not start after a reboot.", "Run it as a service: docs/operate/hosts.md");

    public static FindingKind ProgramMissing { get; } =
        Warning("program-missing", "The deployment points to programs that no longer exist.", "Run `strongroom up`.");
    public static FindingKind HostUnfit { get; } =
        Fault(
            "host-unfit",
            "An HSM would fail to start on this machine.",
            "Raise the limit for locked memory, or free the ports, as `strongroom doctor` says."
        );
    public static FindingKind HostAdvice { get; } =
        Advice("host-advice", "The machine lacks a tool, a time service or a safer setting.", "Follow the printed advice.");
    public static FindingKind DevelopmentMode { get; } =
        Note("development-mode", "The deployment is in development mode.", "For production, run `strongroom init` with another --dir.");
    public static FindingKind KeyFileMissing { get; } =
        Fault(
            "key-file-missing",
            "A file that the next start needs is missing or invalid.",
            "Don't restart this machine. Correct the file, put back a copy, or replace the machine: docs/operate/machines.md"
        );
    public static FindingKind ProcedureUnfinished { get; } =
        Warning("procedure-unfinished", "A set-up, join or restore has stopped halfway.", "Repeat the command, as `strongroom status` prints it.");

    public static FindingKind JobOpen { get; } =
        Warning("job-open", "A job waits for a machine or for a person.", "Get all machines working, or follow the printed step: docs/operate/jobs.md");
    public static FindingKind JobFailed { get; } =
        Fault("job-failed", "A job has stopped, because it failed on one machine.", "Remove the cause, and run `strongroom job resume`.");

    public static FindingKind CheckFailed { get; } =
        Warning("check-failed", "A check could not run, so some findings may be missing.", "Remove the cause that `strongroom status` prints.");

    // ---- HSMs ----
    public static FindingKind HsmSealed { get; } =
        Fault("hsm-sealed", "An HSM is sealed.", "Run `strongroom unseal` on its machine.", "HsmSealed", stops: Calls.Hsm);
    public static FindingKind HsmStarting { get; } =
        Fault(
            "hsm-starting",
            "An HSM is starting.",
            "Wait. The HSM finishes starting when it can reach its store and its root of trust.",
            "HsmSealed",
            stops: Calls.Hsm
        );
    public static FindingKind HsmDown { get; } =
        Fault(
            "hsm-down",
            "An HSM's process has ended.",
            "Find the cause with `strongroom logs`, and fix it. The supervisor keeps restarting the HSM.",
            "HsmNotReached",
            stops: Calls.Hsm
        );
    public static FindingKind HsmSilent { get; } =
        Fault(
            "hsm-silent",
            "An HSM has not answered.",
            "Wait if the machine is overloaded. Otherwise, run `strongroom hsm restart`.",
            "HsmNotReached",
            stops: Calls.Hsm
        );
    public static FindingKind HsmFailed { get; } =
        Fault("hsm-failed", "An HSM has stopped itself.", "Read the cause with `strongroom logs`.", "HsmFailed", stops: Calls.Hsm);
    public static FindingKind HsmNotSetUp { get; } =
        Fault("hsm-not-set-up", "The set-up of an HSM is not finished.", "Run the command that `strongroom status` prints.", "HsmUnhealthy", stops: Calls.Hsm);
    public static FindingKind HsmUnaccepted { get; } =
        Fault(
            "hsm-unaccepted",
            "An HSM refuses a store that is restored, older or damaged.",
            "Follow the steps that `strongroom status` prints.",
            stops: Calls.Hsm
        );
    public static FindingKind HsmWithoutStore { get; } =
        Fault(
            "hsm-without-store",
            "An HSM can't read the cluster's store.",
            "Repair the store, or the network to it. The HSM then continues by itself.",
            "HsmStoreAway",
            stops: Calls.Hsm
        );
    public static FindingKind HsmProbeFailed { get; } =
        Fault("hsm-probe-failed", "An HSM failed a test call that uses a key.", "Check the firewall and the HSM's log.", stops: Calls.Hsm);
    public static FindingKind HsmNotProbed { get; } =
        Note(
            "hsm-not-probed",
            "An HSM reports that it works, but this machine could not test it with a key operation.",
            "If the cluster enforces mTLS, give this machine a client certificate."
        );
    public static FindingKind HsmPortClosed { get; } =
        Fault("hsm-port-closed", "No other machine reaches the HSM's port 2223.", "Open that port in the firewall.", stops: Calls.Hsm);
    public static FindingKind HsmPortFiltered { get; } =
        Warning("hsm-port-filtered", "Some machines don't reach the HSM's port 2223.", "Open that port in the firewall.");
    public static FindingKind HsmNeedsRestart { get; } =
        Warning("hsm-needs-restart", "An HSM does not use its new address or FIPS module yet.", "Run `strongroom hsm restart`.");
    public static FindingKind HsmLacksKmsKeys { get; } =
        Warning(
            "hsm-lacks-kms-keys",
            "An HSM lacks the KMS's domain keys.",
            "Start and unseal an HSM that has them. If no such HSM is left, restore a backup."
        );
    public static FindingKind OtherHsmSealed { get; } =
        Warning("other-hsm-sealed", "An HSM on another machine is sealed.", "Run `strongroom unseal` there.", "HsmSealed", isShared: true);
    public static FindingKind OtherHsmFailing { get; } =
        Fault("other-hsm-failing", "An HSM on another machine does not serve.", "Run `strongroom status` there.", "HsmNotReached", isShared: true);
    public static FindingKind LimitNear { get; } =
        Warning(
            "limit-near",
            "A limit on connections or sessions is nearly reached.",
            "Add a machine, or find the program that opens too many of them: docs/operate/monitoring.md",
            "LimitNearlyReached"
        );
    public static FindingKind UsersNearLimit { get; } =
        Warning(
            "users-near-limit",
            "The cluster has room for fewer than 20 more users.",
            "Delete the users that you no longer need.",
            "HsmUsersNearlyFull",
            isShared: true
        );

    // ---- Logs ----
    public static FindingKind AuditLogFull { get; } =
        Fault(
            "audit-log-full",
            "An HSM refuses to use keys, because its audit log is full or can't be written.",
            "Check the log's disk. If it has space, raise capacityMiB, or make room as docs/operate/audit.md describes.",
            "AuditLogStopped",
            stops: Calls.Hsm
        );
    public static FindingKind AuditLogSkipping { get; } =
        Warning(
            "audit-log-skipping",
            "An HSM uses keys, but does not log these operations.",
            "Check the log's disk. If it has space, raise capacityMiB, or make room as docs/operate/audit.md describes.",
            "AuditLogStopped"
        );
    public static FindingKind AuditLogFilling { get; } =
        Warning(
            "audit-log-filling",
            "An audit log has used over 80 % of its space.",
            "Raise capacityMiB, or make room as docs/operate/audit.md describes.",
            "AuditLogFilling"
        );
    public static FindingKind ReceiverFailing { get; } =
        Warning("receiver-failing", "An HSM can't forward its audit log to a receiver.", "Read the cause with `strongroom logs`. The HSM keeps trying.");
    public static FindingKind ReceiverRejecting { get; } =
        Warning(
            "receiver-rejecting",
            "A receiver has rejected log records, which will not be sent again.",
            "Read the cause with `strongroom logs`, and correct the receiver's settings. The warning ends after a day, or at a restart."
        );
    public static FindingKind TrailJobFailing { get; } =
        Warning("trail-job-failing", "The trail can't be signed, stored or forwarded.", "Remove the cause. The servers then continue by themselves.");
    public static FindingKind RecordsAtRisk { get; } =
        Warning(
            "records-at-risk",
            "A log has lost records, or will run out of space within four weeks.",
            "Choose, repair or enlarge the backup repository, or raise the log's limit. See docs/reference/log-retention.md."
        );
    public static FindingKind TrailCut { get; } =
        Warning(
            "trail-cut",
            "Somebody has deleted or shortened the newest file of the trail.",
            "Run `strongroom trail verify`, and find out who did it. The warning ends after a day, or when the servers restart."
        );

    // ---- Servers ----
    public static FindingKind ServersDown { get; } =
        Fault(
            "servers-down",
            "The process that runs the API servers has ended.",
            "Find the cause with `strongroom logs`, and fix it. The supervisor keeps restarting the servers.",
            "ServersNotReached",
            stops: Calls.ToServers
        );
    public static FindingKind ServersSilent { get; } =
        Fault(
            "servers-silent",
            "The servers have not answered.",
            "If the servers are starting or the machine is overloaded, wait. Otherwise, kill their process.",
            "ServersNotReached",
            stops: Calls.ToServers
        );
    public static FindingKind EndpointFailing { get; } =
        Fault(
            "endpoint-failing",
            "The endpoint does not answer.",
            "Remove the cause. The servers then continue by themselves.",
            "ServerNotWorking",
            stops: Calls.Aws
        );
    public static FindingKind EndpointOnLoopback { get; } =
        Fault(
            "endpoint-on-loopback",
            "The endpoint has a loopback address, so the load balancer can't reach it.",
            "Change the address with the commands that `strongroom status` prints."
        );
    public static FindingKind KmsFailing { get; } =
        Fault(
            "kms-failing",
            "The KMS does not serve.",
            "Remove the cause, which docs/reference/messages.md explains. The KMS then continues by itself.",
            "ServerNotWorking",
            stops: Calls.ThroughKms
        );
    public static FindingKind ServerFailing { get; } =
        Fault(
            "server-failing",
            "The server for Vault's clients, KMIP or XKS does not work.",
            "Remove the cause. The server then continues by itself.",
            "ServerNotWorking"
        );
    public static FindingKind KmsKeysUnusable { get; } =
        Fault(
            "kms-keys-unusable",
            "The HSMs can't use some KMS keys.",
            "Start and unseal all HSMs. If the keys stay unusable, see docs/operate/repair.md.",
            isShared: true
        );
    public static FindingKind DatabaseKeyUnusable { get; } =
        Fault(
            "database-key-unusable",
            "A database would fail to get its key at its next start.",
            "Make the key usable again, or correct the policy. Until then, don't restart the database.",
            isShared: true
        );
    public static FindingKind KeyStoreFailing { get; } =
        Fault(
            "key-store-failing",
            "The keys of a custom key store can't be used.",
            "Repair the key store's cluster or proxy. If the key store has failed, connect it again.",
            "KeyStoreNotWorking",
            isShared: true
        );
    public static FindingKind BackgroundWorkFailing { get; } =
        Fault(
            "background-work-failing",
            "Some background work of the servers has failed.",
            "Remove the cause. The servers repeat the work, and the finding ends two minutes after the last failure."
        );
    public static FindingKind KmsServerLagging { get; } =
        Warning(
            "kms-server-lagging",
            "A KMS server has not confirmed the new domain key, so deleted keys can't be destroyed.",
            "Start it. If it is lost, run `strongroom kms server delete`.",
            "KmsServerLagging",
            isShared: true
        );
    public static FindingKind KmsServerWithoutMachine { get; } =
        Warning(
            "kms-server-without-machine",
            "A KMS server is enrolled, but its machine is not in the cluster.",
            "If the machine is lost, run `strongroom kms server delete`.",
            isShared: true
        );
    public static FindingKind SettingPending { get; } =
        Warning("setting-pending", "A setting is not the same on all machines.", "Run the command that `strongroom status` prints.");
    public static FindingKind SettingUnapproved { get; } =
        Warning(
            "setting-unapproved",
            "Admins have not approved an edited setting that would keep fewer logs or backups.",
            "Undo the edit, or approve the request that `strongroom status` names."
        );
    public static FindingKind SettingConflict { get; } =
        Fault("setting-conflict", "Machines disagree about an essential setting.", "Choose one value, as `strongroom status` says.");

    // ---- Several machines ----
    public static FindingKind MachineKeyDamaged { get; } =
        Fault(
            "machine-key-damaged",
            "This machine can't prove its identity to the others.",
            "Don't restart this machine. Correct the file, put back a copy, or replace the machine: docs/operate/machines.md"
        );
    public static FindingKind StoreForked { get; } =
        Fault("store-forked", "The store lacks acknowledged changes.", "Keep all disks, and follow the steps that `strongroom status` prints.", isShared: true);
    public static FindingKind StoreMayBeOld { get; } =
        Warning("store-may-be-old", "The store may be older than a backup.", "If a disk or a snapshot was put back, see docs/operate/old-disks.md.");
    public static FindingKind CommandUnfinished { get; } =
        Fault("command-unfinished", "A change of address, or a move or recovery of the store, has not finished.", "Repeat the command.");
    public static FindingKind NoMajority { get; } =
        Fault(
            "no-majority",
            "Most members of etcd don't answer.",
            "Start them with `strongroom up`, or repair the network. Only if they are lost for good, run `strongroom machine recover`.",
            "HsmStoreAway"
        );
    public static FindingKind NoLeader { get; } =
        Fault(
            "no-leader",
            "Most members of etcd run, but no leader has answered.",
            "Wait if the machines are overloaded. Otherwise, repair the network between their ports 2380.",
            "HsmStoreAway"
        );
    public static FindingKind RestoredElsewhere { get; } =
        Fault(
            "restored-elsewhere",
            "The cluster may have been restored on other machines.",
            "If nobody restored it, unseal these machines. Otherwise, stop them without unsealing, because two copies of a cluster lose each other's writes."
        );
    public static FindingKind StoreRefusesWrites { get; } =
        Fault(
            "store-refuses-writes",
            "The store refuses writes.",
            "Wait for one minute, because a damaged etcd member is replaced automatically. If the fault remains, see \"Limits\" in docs/operate/machines.md.",
            isShared: true
        );
    public static FindingKind MachineUnreachable { get; } =
        Fault(
            "machine-unreachable",
            "A machine can't be reached.",
            "Repair it or its network. If it is lost for good, run `strongroom machine delete`.",
            "ServersNotReached"
        );
    public static FindingKind LinkCut { get; } =
        Fault("link-cut", "Two machines don't reach each other, but a third reaches both.", "Repair the network between them.");

    public static FindingKind DiskSlow { get; } =
        Fault(
            "disk-slow",
            "The machine's disk is slow.",
            "Find what loads the disk, or replace it. The machine then recovers by itself. A restart does not help."
        );
    public static FindingKind LinkSlow { get; } =
        Fault(
            "link-slow",
            "The machine's network is slow, or loses packets.",
            "Repair the machine's network. The machine then recovers by itself. A restart does not help."
        );
    public static FindingKind OneLinkSlow { get; } =
        Fault(
            "one-link-slow",
            "The link to one other machine is slow, or loses packets.",
            "Repair the network between the two machines. A restart does not help."
        );
    public static FindingKind TooSlow { get; } =
        Fault(
            "too-slow",
            "The machine is slow, so a faster machine handles its calls.",
            "Repair its disk or its network. If no faster machine is available, the slow one accepts calls again.",
            stops: Calls.ToServers
        );
    public static FindingKind ClusterSlow { get; } =
        Warning("cluster-slow", "A disk or a link is slow, and no machine is faster.", "Compare the printed times with the limits in docs/start/planning.md.");

    public static FindingKind MachinePortClosed { get; } =
        Fault("machine-port-closed", "No other machine reaches port 2227, 2379 or 2380.", "Open these ports in the firewall.");

    public static FindingKind ClientPortClosed { get; } =
        Warning(
            "client-port-closed",
            "A firewall blocks a client port on one machine, but not on the others.",
            "Check that the load balancer reaches that port, and give all machines the same firewall."
        );

    public static FindingKind MachineSilent { get; } =
        Fault(
            "machine-silent",
            "A machine runs, but its servers have not answered.",
            "Wait if it is overloaded. Otherwise, run `strongroom status` there.",
            "ServersNotReached"
        );
    public static FindingKind MachineFailing { get; } = Fault("machine-failing", "A part of the machine does not work.", "Run `strongroom status` there.");
    public static FindingKind MachineJoining { get; } =
        Fault("machine-joining", "A machine is joining.", "Wait. A join that does not finish is undone after three minutes.");
    public static FindingKind MachineLeaving { get; } =
        Fault("machine-leaving", "The removal of a machine is not finished.", "Repeat `strongroom machine delete` on another machine.");
    public static FindingKind MachineRemoved { get; } =
        Fault("machine-removed", "The machine was removed from the cluster.", "Run `strongroom stop`, and move the deployment's folder away.");
    public static FindingKind MemberSilent { get; } =
        Fault("member-silent", "A machine's member of etcd does not answer.", "Run `strongroom status` there.", "EtcdMemberDown");
    public static FindingKind MemberCutOff { get; } =
        Fault("member-cut-off", "A machine's member of etcd does not reach a majority.", "Start the other machines, or repair the network.", "EtcdMemberDown");
    public static FindingKind MemberDamaged { get; } =
        Fault(
            "member-damaged",
            "A machine's member of etcd has an old or damaged database.",
            "Wait. When this machine's HSM and KMS are working, the member fetches a new copy of the store.",
            "EtcdMemberDown"
        );
    public static FindingKind EtcdMemberDown { get; } =
        Warning(
            "etcd-member-down",
            "A member of a separate etcd does not serve.",
            "Start it, or replace it as docs/operate/etcd.md describes.",
            "EtcdMemberDown",
            isShared: true
        );
    public static FindingKind EtcdWithoutSpare { get; } =
        Note("etcd-without-spare", "If one more member fails, etcd stops.", "Run three members: docs/operate/etcd.md");
    public static FindingKind NoSpareMachine { get; } =
        Advice("no-spare-machine", "Losing one machine can stop the cluster.", "Add machines until there are three.");
    public static FindingKind EtcdUnsafe { get; } = Advice("etcd-unsafe", "The installed etcd can lose writes in a crash.", "Install a later version.");
    public static FindingKind EtcdVersionSkipped { get; } =
        Advice(
            "etcd-version-skipped",
            "The upgrade of etcd skipped a required version, so this machine's etcd member will not start.",
            "Run the skipped version on all machines first."
        );

    // ---- Certificates ----
    public static FindingKind EndpointCertificateInvalid { get; } =
        Fault(
            "endpoint-certificate-invalid",
            "The endpoint's certificate has expired, or is not valid yet.",
            "Renew it: docs/operate/certificates.md",
            "HsmCertificateEndsNow",
            stops: Calls.ThroughKms
        );
    public static FindingKind XksCertificateInvalid { get; } =
        Fault(
            "xks-certificate-invalid",
            "The XKS proxy's certificate has expired, or is not valid yet.",
            "Renew it: docs/operate/certificates.md",
            "HsmCertificateEndsNow",
            stops: Calls.Xks
        );
    public static FindingKind CertificateInvalid { get; } =
        Fault(
            "certificate-invalid",
            "A certificate has expired, or is not valid yet.",
            "Renew it: docs/operate/certificates.md",
            "HsmCertificateEndsNow",
            isShared: true
        );
    public static FindingKind CertificateLacksAddress { get; } =
        Warning("certificate-lacks-address", "The endpoint's certificate is not for this machine's address.", "Renew it: docs/operate/certificates.md");
    public static FindingKind CertificateExpiring { get; } =
        Warning(
            "certificate-expiring",
            "A certificate expires within 90 days, or can't be read.",
            "Renew it: docs/operate/certificates.md",
            "HsmCertificateEnds"
        );

    // ---- Backups ----
    public static FindingKind BackupsNotStored { get; } =
        Fault("backups-not-stored", "Backups do not reach the repository.", "Repair the repository, and make a backup.", "BackupFailing", isShared: true);
    public static FindingKind BackupLost { get; } =
        Fault(
            "backup-lost",
            "The newest backup is missing or damaged.",
            "Find out what has changed the files, and make a backup.",
            "BackupFailing",
            isShared: true
        );
    public static FindingKind BackupIncomplete { get; } =
        Fault(
            "backup-incomplete",
            "There is no recent backup with all keys.",
            "Run `strongroom backup create --region REGION`. It makes one, or says what is wrong.",
            "BackupFailing",
            isShared: true
        );
    public static FindingKind BackupOutranked { get; } =
        Fault(
            "backup-outranked",
            "A restore would not choose the newest backup.",
            "Keep all disks, and follow docs/operate/old-disks.md.",
            "BackupFailing",
            isShared: true
        );
    public static FindingKind KmsNotRestored { get; } =
        Fault(
            "kms-not-restored",
            "The KMS from a restored backup is not being served yet.",
            "Run `strongroom restore --replace-endpoint`, or restore into another folder.",
            "BackupFailing"
        );
    public static FindingKind BackupDue { get; } =
        Warning(
            "backup-due",
            "A complete backup is due.",
            "Wait for the servers to make it, or run `strongroom backup create --region REGION`.",
            "HsmBackupMissed",
            isShared: true
        );
    public static FindingKind OlderBackupsLost { get; } =
        Warning("older-backups-lost", "Older backups are missing or damaged.", "Find out what has changed the files.", isShared: true);
    public static FindingKind BackupsDeletedEarly { get; } =
        Warning(
            "backups-deleted-early",
            "Backups will be deleted before their retention time is over.",
            "If the deletion is a mistake, run `aws cloudhsmv2 restore-backup`.",
            isShared: true
        );
    public static FindingKind BackupsNotExpiring { get; } =
        Advice("backups-not-expiring", "Some old backups have not expired, and may contain deleted keys.", "Delete them, as `strongroom doctor` says.");
    public static FindingKind FileNotBackedUp { get; } =
        Advice(
            "file-not-backed-up",
            "A server's folder has a file that backups don't contain.",
            "If you need it after a restore, keep a copy elsewhere. Otherwise delete it."
        );

    // ---- Restarts, approvals and secrets ----
    public static FindingKind ExternalKeyFailing { get; } =
        Fault(
            "external-key-failing",
            "An HSM's external key would fail to unseal it at its next start.",
            "Remove the cause. If the key is lost, choose another one while the HSM is unsealed."
        );
    public static FindingKind StoredPassphraseFailing { get; } =
        Warning(
            "stored-passphrase-failing",
            "The service can't unseal an HSM with its stored passphrase.",
            "Store the passphrase again: docs/start/installing.md"
        );

    public static FindingKind FipsModuleFailing { get; } =
        Fault(
            "fips-module-failing",
            "The FIPS module would not load at an HSM's next start.",
            "Repair the module, or name another one with `strongroom fips enable`."
        );
    public static FindingKind FipsLenient { get; } =
        Advice(
            "fips-lenient",
            "A cluster in FIPS mode allows what FIPS does not approve.",
            "Turn on strict-fips and require-fips-provider: docs/security/fips.md"
        );
    public static FindingKind OlderTrustedKey { get; } =
        Warning("older-trusted-key", "A trusted key might be unsafe for wrapping other keys.", "Replace the key: docs/operate/settings.md", isShared: true);
    public static FindingKind ProtectionsUndecided { get; } =
        Warning(
            "protections-undecided",
            "A production cluster lacks protections that its admins have neither accepted nor declined.",
            "Run `strongroom cluster protect`: docs/operate/settings.md",
            isShared: true
        );
    public static FindingKind KeysWithoutId { get; } =
        Advice(
            "keys-without-id",
            "Several key pairs of one user have an empty id, so a program can sign with the wrong key.",
            "Give each pair its own id: docs/use/keys.md"
        );
    public static FindingKind SharedApprovalKey { get; } =
        Warning(
            "shared-approval-key",
            "Several users have the same approval key, so one person can approve twice.",
            "Keep one of these users, and replace the others: docs/operate/approvals.md",
            isShared: true
        );
    public static FindingKind ShareSetsDiffer { get; } =
        Warning(
            "share-sets-differ",
            "The HSMs of a cluster have different sets of shares.",
            "Keep all shares. Run `strongroom shares rotate FOLDER` on a machine that has the old set.",
            isShared: true
        );
    public static FindingKind FewApprovers { get; } =
        Warning(
            "few-approvers",
            "Losing one admin would block approvals.",
            "Let another admin register an approval key: docs/operate/approvals.md",
            isShared: true
        );
    public static FindingKind TpmUnused { get; } =
        Warning("tpm-unused", "An HSM runs without its TPM.", "If you trust the machine, run `strongroom root-of-trust set`.");
    public static FindingKind OldRootStillOpens { get; } =
        Fault(
            "old-root-still-opens",
            "An HSM has not finished changing its root of trust.",
            "The HSM finishes by itself when it can write to the store and all HSMs are upgraded."
        );
    public static FindingKind WeakRoot { get; } =
        Warning("weak-root", "An HSM's root of trust is weaker than the others, or is set up unsafely.", "Run the command that `strongroom status` prints.");
    public static FindingKind RootInFile { get; } =
        Note("root-in-file", "An HSM's root of trust is a file.", "For production, choose another one: docs/operate/roots-of-trust.md");
    public static FindingKind SecretLeft { get; } =
        Warning(
            "secret-left",
            "A file on this machine lets anyone decrypt backups without a passphrase or shares.",
            "Move the file to another medium, or delete it, as `strongroom status` says."
        );
    public static FindingKind OldClusterKeysKept { get; } =
        Warning("old-cluster-keys-kept", "Old cluster keys can't be destroyed while an HSM is unavailable.", "Start and unseal that HSM.", isShared: true);
    public static FindingKind ReplacedKeyInUse { get; } =
        Warning("replaced-key-in-use", "A program still uses a replaced access key that will expire.", "Give that program the new bundle.");
    public static FindingKind SeededKey { get; } =
        Advice(
            "seeded-key",
            "A key comes from a seed file, so it is not secret.",
            "Use seeded keys only for tests. Before production, re-encrypt under new keys and delete the seeded ones."
        );
    public static FindingKind IssuerFailing { get; } =
        Warning(
            "issuer-failing",
            "An OpenID Connect issuer's keys can't be fetched.",
            "Check that the issuer runs, and that IAM has its URL and CA. See docs/use/web-identity.md."
        );
    public static FindingKind PolicyChangeUndone { get; } =
        Warning(
            "policy-change-undone",
            "Going back to older KMS records undid a change of an IAM policy.",
            "Repeat the lost change. See docs/reference/clusters.md."
        );
    public static FindingKind OutdatedPolicy { get; } =
        Advice(
            "outdated-policy",
            "A stored policy is no longer valid, or had a different meaning in an earlier release.",
            "Check that it means what you want. Correct it if necessary, and store it again."
        );
    public static FindingKind IdleStatement { get; } =
        Advice(
            "idle-statement",
            "A statement of a policy, or a part of it, never applies.",
            "Correct or delete the statement. If it is a Deny, check who can perform the actions that it should deny."
        );
}
