using System.Net;
using Strongroom.Aws.Identities;
using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Contents;
using Strongroom.Deployment.Backups.Retention;
using Strongroom.Deployment.Clients.Credentials;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Machines.Etcd.Configuration;
using Strongroom.Deployment.Machines.Forks;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Files;

namespace Strongroom.Manage.Tests.Deployment.Health;

// The checks that read files. Each function writes the files, and runs the check.
internal static partial class HealthCases
{
    private static HealthCase[] OfFiles() =>
        [
            OnDisk(FindingKind.CheckFailed, "{", """{"format":1,"procedures":[]}""", CheckJournalText),
            OnDisk(FindingKind.ProcedureUnfinished, "killed", ProcessMark.Current, CheckProcedure),
            OnDisk(FindingKind.ProgramMissing, "removed", "installed", CheckProgramLink),
            OnDisk(FindingKind.SecretLeft, false, true, CheckBackupTest),
            OnDisk(FindingKind.OldDataKept, "before-restore-1", "other", CheckFolder),
            OnDisk(FindingKind.DeletionsDelayed, 61, 59, CheckClockJump),
            OnDisk(FindingKind.KeyFileMissing, true, false, CheckEndpointKey),
            OnDisk(FindingKind.MachineKeyDamaged, true, false, CheckMachineKey),
            OnDisk(FindingKind.CertificateLacksAddress, "127.0.0.2", "127.0.0.1", CheckEndpointAddress),
            OnDisk(FindingKind.ReplacedKeyInUse, 9, 11, CheckReplacedKey),
            OnDisk(FindingKind.StoreMayBeOld, "a backup is newer", "", CheckBackupWarning),
            OnDisk(FindingKind.RestoredElsewhere, SecondId, Healthy.Hsm.Hsm, CheckNewestBackup),
            OnDisk(FindingKind.EtcdUnsafe, new Version(3, 5, 5), new Version(3, 5, 6), FileChecks.CheckEtcdVersion),
            OnDisk(FindingKind.EtcdVersionSkipped, new Version(3, 5, 25), new Version(3, 5, 26), CheckEtcdUpgrade),
            OnDisk(FindingKind.BackupsNotExpiring, 92, 91, CheckBackupAge),
            OnDisk(FindingKind.FileNotBackedUp, "proxy.p12", "proxy.pem", CheckServerFile),
            OnDisk(FindingKind.SeededKey, "signing-key\n", "\n", CheckSeededKeys),
            OnDisk(FindingKind.IdleStatement, "kms:Decript", "kms:Decrypt", (layout, action) => CheckPolicy(layout, action, "StringEquals")),
            OnDisk(FindingKind.OutdatedPolicy, "ForAllValues:StringEquals", "StringEquals", (layout, comparison) =>
                CheckPolicy(layout, "kms:Decrypt", comparison)
            ),
        ];

    private static Finding[] CheckFiles(Layout layout, DateTimeOffset? now = null)
    {
        var endpoint = new EndpointFiles(layout).Exist ? Healthy.Status.Endpoint : null;
        var status = new DeploymentStatus(layout.Root, 1, []) { Endpoint = endpoint };
        return FileChecks.Run(layout, status, new TestClock(now));
    }

    private static Finding[] CheckFolder(Layout layout, string name)
    {
        Directory.CreateDirectory(Path.Combine(layout.Root, name));
        return CheckFiles(layout);
    }

    private static EndpointFiles CreateEndpoint(Layout layout)
    {
        new EndpointSetup(layout, TimeProvider.System).CreateIfMissing(IPAddress.Loopback);
        return new(layout);
    }

    private static HsmClusterFiles CreateHsm(Layout layout)
    {
        var hsm = new HsmRecord(Healthy.Hsm.Hsm, Healthy.Hsm.Cluster, "127.0.0.1", "file", "a");
        DeploymentFile.Change(layout, record => record with { Clusters = [new(Healthy.Hsm.Cluster, "FIPS", default)], Hsms = [hsm] });
        Directory.CreateDirectory(layout.Hsm(hsm.Id));
        return new(layout, hsm.Id);
    }

    private static MemberFiles CreateMember(Layout layout)
    {
        var id = ClusterId.New();
        var cluster = new DeployedCluster(id.Value, "FIPS", default) { Member = new("a", "127.0.0.1", "store") };
        DeploymentFile.Change(layout, record => record with { Clusters = [cluster] });
        var files = new MemberFiles(layout, id);
        files.CreateIdentity("a", IPAddress.Loopback);
        return files;
    }

    private static Finding[] CheckJournalText(Layout layout, string text)
    {
        File.WriteAllText(Path.Combine(layout.Root, "journal.json"), text);
        return CheckFiles(layout);
    }

    private static Finding[] CheckProcedure(Layout layout, string? process)
    {
        var entry = new JournalEntry("restore", Healthy.Hsm.Cluster, [], "load the backup") { Process = process };
        new Journal(layout).Change(entry.Command, entry.Cluster, _ => entry);
        return CheckFiles(layout);
    }

    private static Finding[] CheckProgramLink(Layout layout, string target)
    {
        Directory.CreateDirectory(layout.Programs);
        File.WriteAllText(Path.Combine(layout.Root, "installed"), "");
        File.CreateSymbolicLink(Path.Combine(layout.Programs, "strongroom"), Path.Combine(layout.Root, target));
        return CheckFiles(layout);
    }

    private static Finding[] CheckBackupTest(Layout layout, bool isRunning)
    {
        var folder = new TrialHsmFolder(layout);
        folder.Create();
        using var turn = isRunning ? folder.TryLock() : null;
        return CheckFiles(layout);
    }

    private static Finding[] CheckClockJump(Layout layout, int minutes)
    {
        var clock = new TestClock();
        var passed = new PassedTime(layout.TimeFile, clock, clock.Boot);
        clock.Jump(TimeSpan.FromMinutes(minutes));
        passed.Look();
        return CheckFiles(layout);
    }

    private static Finding[] CheckEndpointKey(Layout layout, bool isLost)
    {
        var files = CreateEndpoint(layout);
        if (isLost)
        {
            File.Delete(files.Key);
        }

        return CheckFiles(layout);
    }

    private static Finding[] CheckMachineKey(Layout layout, bool isLost)
    {
        var files = CreateMember(layout);
        if (isLost)
        {
            File.Delete(files.Key);
        }

        return CheckFiles(layout);
    }

    private static Finding[] CheckEndpointAddress(Layout layout, string address)
    {
        var files = CreateEndpoint(layout);
        files.Write(files.Read()! with { Address = address });
        return CheckFiles(layout);
    }

    private static Finding[] CheckReplacedKey(Layout layout, int minutesSinceUse)
    {
        var files = CreateEndpoint(layout);
        var old = new AccessKey("AKIAOLD".PadRight(20, 'A'), new('s', 40), Now.AddDays(-1));
        var next = new AccessKey("AKIANEW".PadRight(20, 'A'), new('s', 40), Now.AddHours(-1));
        files.Identities.Change(record => ApplicationPolicy.WithUser(record, "web", Now.AddDays(-1)));
        files.Identities.Change(record => record.WithKey(ApplicationPolicy.FindUser(record, "web")!, old));
        files.Identities.Change(record => record.WithKey(ApplicationPolicy.FindUser(record, "web")!, next));
        new ReplacedKeys(layout, new TestClock(Now)).ScheduleDeletion(old.Id, Now.AddDays(1));
        using (var uses = new AccessKeyUses(files.Folder, new TestClock(Now)))
        {
            uses.RecordUse(old.Id, "kms", "xx-central-1");
        }

        return CheckFiles(layout, Now.AddMinutes(minutesSinceUse));
    }

    private static Finding[] CheckBackupWarning(Layout layout, string text)
    {
        CreateHsm(layout).WriteBackupWarning(text);
        return [.. RepositoryCheck.FindWarnings(layout, [Healthy.Hsm.Id])];
    }

    private static Finding[] CheckNewestBackup(Layout layout, string author)
    {
        CreateHsm(layout).WriteUnknownHsms(["backup-aaaaaaaaaaa", author]);
        return CheckFiles(layout);
    }

    private static Finding[] CheckEtcdUpgrade(Layout layout, Version lastRun)
    {
        new MemberUpgrade(CreateMember(layout), "store").RecordRunningVersion(lastRun);
        return FileChecks.CheckEtcdVersion(layout, new Version(3, 6, 0));
    }

    private static Finding[] CheckBackupAge(Layout layout, int days)
    {
        var backup = new BackupEntry(
            "backup-aaaaaaaaaaa",
            "111122223333",
            "xx-central-1",
            Healthy.Hsm.Cluster,
            "hsm2m.medium",
            "FIPS",
            BackupState.Ready,
            Now.AddDays(-days)
        );
        new ApiRecordFile(layout).Write(ApiRecord.Empty with { Backups = [backup] });
        return UnexpiringBackups.Find(layout, Now);
    }

    private static Finding[] CheckServerFile(Layout layout, string name)
    {
        var folder = Directory.CreateDirectory(Path.Combine(layout.Root, "xks"));
        File.WriteAllText(Path.Combine(folder.FullName, name), "");
        return [.. ServerPart.FindOmitted(layout)];
    }

    private static Finding[] CheckSeededKeys(Layout layout, string labels)
    {
        File.WriteAllText(SeededKeysFile.PathIn(layout), labels);
        return [.. KmsSeeding.FindSeededKeys(layout, null)];
    }

    // WithPolicies does not check the policy, like an earlier release.
    private static Finding[] CheckPolicy(Layout layout, string action, string comparison)
    {
        var document = $$"""
            { "Version": "2012-10-17", "Statement": [{ "Effect": "Allow", "Action": "{{action}}", "Resource": "*",
              "Condition": { "{{comparison}}": { "kms:EncryptionContext:team": "a" } } }] }
            """;
        CreateEndpoint(layout).Identities.Change(record => record.WithPolicies(record.Users[0], [new UserPolicy("keys", document)]));
        return [.. PolicyChecks.Find(layout, null)];
    }
}
