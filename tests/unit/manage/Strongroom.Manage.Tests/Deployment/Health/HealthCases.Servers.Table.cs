using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Deployment.Backups.Checks;
using Strongroom.Deployment.Clusters.Certificates;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Servers.Trail.Delivering;

namespace Strongroom.Manage.Tests.Deployment.Health;

// The servers, certificates and backups.
internal static partial class HealthCases
{
    private const string KmsTests = "unit/services/Strongroom.Kms.Tests";

    private static HealthCase[] OfServers() =>
        [
            Row(FindingKind.ServersDown, ChildState.Waiting, ChildState.Running, WithSilentServers) with
            {
                Instead = FindingKind.ServersSilent,
            },
            Row(FindingKind.ServersSilent, WithSilentServers(ChildState.Running)),
            Row(FindingKind.EndpointFailing, false, true, serves => Of(Healthy.Status with { Endpoint = new("", "", serves, "") })),
            Row(FindingKind.EndpointOnLoopback, WithHost(new() { ToMoveEndpoint = "strongroom endpoint enable" })),
            Row(FindingKind.KmsFailing, false, true, serves => Of(Healthy.Status with { Kms = new(Healthy.Hsm.Cluster, serves, "") })),
            Row(FindingKind.ServerFailing, false, true, serves => Of(Healthy.Status with { Servers = [new("KMIP clients", serves, "")] })),
            Row(FindingKind.TrailJobFailing, true, false, AfterFailedTrailJob),
            // These cases begin with the servers' report.
            OfServer(FindingKind.KmsKeysUnusable) with
            {
                CausedIn = ($"{KmsTests}/BackgroundWork/EpochTests.cs", "TroubleOfKeys"),
            },
            OfServer(FindingKind.DatabaseKeyUnusable) with
            {
                CausedIn = ("system/lab/checks/faults.py", "\"database-key-unusable\""),
            },
            OfServer(FindingKind.KeyStoreFailing) with
            {
                CausedIn = ($"{KmsTests}/CustomKeyStores/ClusterStoreTests.Connecting.cs", "FindStoreTroublesAsync"),
            },
            OfServer(FindingKind.BackgroundWorkFailing) with
            {
                CausedIn = ($"{KmsTests}/Machines/RecordSyncTests.cs", "TroubleOfImport"),
            },
            OfLoop(FindingKind.IssuerFailing) with
            {
                CausedIn = ("unit/services/Strongroom.Aws.Tests/Iam/WebIdentityTests.cs", "ListFailures"),
            },
            OfLoop(FindingKind.PolicyChangeUndone) with
            {
                CausedIn = ($"{KmsTests}/Machines/WithdrawalsTests.cs", "UndonePolicies"),
            },
            OfLoop(FindingKind.TrailCut) with
            {
                CausedIn = ("system/Strongroom.EndToEnd.Tests/Monitoring/MonitoringTests.cs", "[trail-cut]"),
            },
            OfLoop(FindingKind.RecordsAtRisk) with
            {
                CausedIn = ("unit/manage/Strongroom.Manage.Tests/Deployment/Servers/Trail/LogForecastTests.cs", "FindDaysUntilLoss"),
            },
        ];

    private static HealthCase[] OfCertificates() =>
        [
            OfExpiry(FindingKind.EndpointCertificateInvalid, CertificateKind.Endpoint),
            OfExpiry(FindingKind.XksCertificateInvalid, CertificateKind.Xks),
            OfExpiry(FindingKind.CertificateInvalid, CertificateKind.KmipClient),
            Row(FindingKind.CertificateInvalid, Now.AddSeconds(1), Now, begins =>
                Well with
                {
                    Certificates = [new(CertificateKind.KmipClient, "app", "file", Now.AddYears(1)) { Begins = begins }],
                }
            ),
            Row(FindingKind.CertificateExpiring, Now.AddDays(90).AddSeconds(-1), Now.AddDays(90), end => WithCertificate(CertificateKind.KmipClient, end)),
        ];

    // Strongroom.CloudHsmApi.Tests tests when a repository has these problems.
    private static HealthCase[] OfBackups() =>
        [
            Row(FindingKind.BackupsNotStored, WithBackups(BackupProblemKind.NotStored, isFault: true)),
            Row(FindingKind.BackupLost, true, false, isFault => WithBackups(BackupProblemKind.Missing, isFault)) with
            {
                Instead = FindingKind.OlderBackupsLost,
            },
            Row(FindingKind.OlderBackupsLost, WithBackups(BackupProblemKind.Damaged, isFault: false)),
            Row(FindingKind.BackupIncomplete, true, false, isFault => WithBackups(BackupProblemKind.Overdue, isFault)) with
            {
                Instead = FindingKind.BackupDue,
            },
            Row(FindingKind.BackupDue, WithBackups(BackupProblemKind.WithoutKms, isFault: false)),
            Row(FindingKind.BackupOutranked, WithBackups(BackupProblemKind.Outranked, isFault: true)),
            Row(FindingKind.KmsNotRestored, WithBackups(BackupProblemKind.KmsNotRestored, isFault: true)),
            Row(FindingKind.BackupsDeletedEarly, WithBackups(BackupProblemKind.Scheduled, isFault: false)),
        ];

    private static HealthCase OfServer(FindingKind kind) =>
        Row(kind, false, true, serves => Of(Healthy.Status with { Servers = [new("server", serves, "cause") { Code = kind.Code }] }));

    private static HealthCase OfLoop(FindingKind kind) => Row(kind, Reported([new ReportedFinding(kind.Code, "loop", "cause").ToFinding()]));

    private static HealthCase OfExpiry(FindingKind kind, CertificateKind certificate) =>
        Row(kind, Now.AddSeconds(-1), Now, end => WithCertificate(certificate, end)) with
        {
            Instead = FindingKind.CertificateExpiring,
        };

    private static HealthFacts WithCertificate(CertificateKind kind, DateTimeOffset end) => Well with { Certificates = [new(kind, "owner", "file", end)] };

    private static HealthFacts WithBackups(BackupProblemKind problem, bool isFault) =>
        Of(Healthy.Status with { Backups = [new(Healthy.Hsm.Cluster, "xx-central-1", "/repository", Now, [new(problem, "cause", isFault)])] });

    private static HealthFacts WithSilentServers(ChildState state) =>
        Of(
            Healthy.Status with
            {
                AreServersSilent = true,
                Endpoint = new("", "", false, ""),
                Processes = new Dictionary<string, ChildReport> { ["servers"] = new("servers", state, 2, 1, "has ended") },
            }
        );

    private static HealthFacts AfterFailedTrailJob(bool failsAgain)
    {
        var jobs = new TrailJobs(NullLogger.Instance);
        var failure = Task.FromException(new IOException("the disk is full"));
        foreach (var step in new[] { failure, failsAgain ? failure : Task.CompletedTask })
        {
            Assert.True(jobs.TryAsync("signing the trail", _ => step, CancellationToken.None).IsCompletedSuccessfully);
        }

        return Reported(jobs.Failures.Select(reported => reported.ToFinding()));
    }
}
