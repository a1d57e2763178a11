using System.Text.RegularExpressions;

namespace Strongroom.Architecture.Tests;

/// <summary>
/// A file is lost with its machine. So a fact about the whole deployment must be one of the deployment's records. Before you add a class here, check that
/// its file belongs to one of these groups.
/// </summary>
public sealed partial class FileWriterTests
{
    private static readonly string[] Permitted =
    [
        // This machine's identity, root of trust, addresses and certificates.
        "ActivationCode ClusterFiles ConsoleFiles DeploymentFile DevelopmentFolder DevelopmentRecord EndpointFiles",
        "EtcdCertificates RootOfTrustFiles HsmSettings KmsFiles RefusedPassword HsmApplicant SealedFile ServerRoot PodVolume",
        "FolderMove LentFiles ClusterFolder ErasureReceiptFile FipsFiles HsmClusterFiles HsmStateFolders JoinFiles PoolFile MemberFiles NextIdentity ServersFolders",
        // This machine's logs, counters and processes.
        "AccessKeyUses ChangeLock ChildLog ChildStarts FileLog InstalledPrograms PidFile TrailExcerpt TrailKeeping ForwardingFiles ReceiverJob Journal LogCopy TrailCertificates TrailLog",
        "AuditReceiptFile CommandEvents TrailMarker TrailVerification UsageFile UsageMeter",
        // Copies of records, and anchors.
        "FirstReleaseFiles HsmSetting InheritedSettings KmipCertificateDates KmsSetting RecordFile RecordOpening RegionFiles SettingFile",
        "ScopeFile ApiRecordFile MergeFiles PriceList WholeFileSetting",
        // This machine's copies of the store, and what it knows of a fork.
        "MemberData MemberVolume MachineNotes SyncProbe SideBackupFiles Withdrawals SeenKmsServers",
        // Backups, and the steps of a restore.
        "BackupPosition ExpiryRequest BackupFile DownloadFolder FormerLogFiles FormerRepositoryFiles IdentityCaInBackups RecoveryFiles RegionKeyFile FailedBackupTest FolderRepository",
        "LostKmsServersFile",
        "RootKeyCopies RestoredKmsFolder ServerFolders TrialHsmFolder SettingsInBackups RepositoriesInBackups Transfers",
        // Files for people and for clients.
        "AdminApprovals ApplicationEnvironment Applications ApprovalKeyFile CeremonyRoots ClientConfiguration ClusterAdmins",
        "CustomerAuthority EndpointEnvironment InitAnswers KmipClientFolder MachineDefault NewAdminFiles SentFile ShellEnvironment UnfinishedRoots",
        "HostAdmission AuthorityKeyFile BundleFiles ClientFolder CustomerFolder ExampleFolder SeededKeysFile CeremonyFolder CeremonyPreparation",
        // Repairs and checks that this machine's KMS server has begun. Commands use its socket.
        "DamagedRecords KeyCheck OlderRecords SetAsideRecords",
        // The ways to write a file.
        "ApplicationFile DurableCopy PrivateFile",
    ];

    [Fact]
    public void Only_listed_classes_of_the_servers_and_of_the_deployment_write_files()
    {
        var writers =
            from folder in (string[])["services", "manage/Strongroom.Deployment"]
            from source in Directory.EnumerateFiles(Path.Combine(Repository.Folder, "src", folder), "*.cs", SearchOption.AllDirectories)
            where Writing().IsMatch(File.ReadAllText(source))
            select Path.GetFileNameWithoutExtension(source);

        Assert.Equal(Permitted.SelectMany(names => names.Split(' ')).Order(StringComparer.Ordinal), writers.Order(StringComparer.Ordinal));
    }

    [GeneratedRegex(@"File\.(Write|Create|Append|Move|Copy|OpenWrite)|DurableFile\.|FileAccess\.(Read)?Write")]
    private static partial Regex Writing();
}
