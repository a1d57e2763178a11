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
        "ActivationCode ClusterControl ClusterFiles ConsoleFiles DeploymentFile DevelopmentFolder DevelopmentRecord EndpointAuthority EndpointFiles",
        "EtcdCertificates HsmDraft HsmMembership HsmSettings KmsFiles OwnCluster PoolHosts RefusedPassword HsmApplicant SealedFile ServerRoot",
        "FipsChoice LentFiles MachineJoin MemberFiles ServersFolders",
        // This machine's logs, counters and processes.
        "AccessKeyUses ChangeTurn ChildLog FileLog InstalledPrograms HostFacts PidFile ServiceSandbox TrailKeeping TrailLog",
        "CommandEvents LogFetcher MarkFile TrailAnchoring TrailForwarder TrailMarker TrailVerification UsageFile UsageMeter",
        // Copies of records, and anchors.
        "ApiFile DeploymentPlan EarlierFiles HsmSetting InheritedSettings KmipCertificateDates KmsSetting Ownership RecordFile RecordOpening RegionFiles RegionStoreChange SettingFile",
        "MachineList ScopeFile SettingMerge WholeFileSetting",
        // This machine's copies of the store, and what it knows of a fork.
        "ForkReport ForkSides MemberData RepositoryCheck Withdrawals",
        // Backups, and the steps of a restore.
        "BackupPosition BegunRestore ExpiryRequest FailedBackupTest FolderRegionStore FormerStores KmsInBackups LocalBackupFiles ManualBackups",
        "MachineRecovery NewestBackup RootKeyCopies SettingsInBackups StoreRestore StoreRound StoresInBackups Transfers TrialHsm",
        // Files for people and for clients.
        "AdminApprovals ApplicationAccess ApplicationEnvironment Applications ApprovalKeyFile CeremonyRoots ClientConfiguration ClientFiles ClusterAdmins",
        "CustomerAuthority EndpointEnvironment InitAnswers KmipClientFolder KmipEnrolment ProductionSetup SentFile ShellEnvironment UnfinishedRoots",
        "AppCredentials Bundle BundleInstallation HostAdmission KmsSeeding",
        // Repairs and checks that this machine's KMS server has begun. Commands use its socket.
        "DamagedRecords KeyCheck OlderRecords SetAsideRecords",
        // The settings that the console has loaded. Use a socket for new messages between processes.
        "ConsoleServer",
        // The ways to write a file.
        "DurableCopy PrivateFile",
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
