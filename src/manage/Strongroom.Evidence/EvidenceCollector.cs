using Strongroom.Audit.Reading;
using Strongroom.Aws.Clients;
using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Servers.Trail.Reading;
using Strongroom.Deployment.Servers.Trail.Remote;
using Strongroom.Evidence.Output;
using Strongroom.Evidence.Sections;

namespace Strongroom.Evidence;

/// <summary>Collects the evidence of one cluster, and writes it to a signed folder.</summary>
/// <param name="layout">Null on a computer without the deployment. A machine behind <see cref="Endpoint"/> then sends its part.</param>
public sealed class EvidenceCollector(Layout? layout, string cluster, TimeProvider time)
{
    private const string WithoutMachine = "The trails, the machines' health and the deployment's own rules for keys were not read.";

    /// <summary>The start of the <see cref="Period"/>, as the user wrote it. Null: the beginning of the logs.</summary>
    public string? Since { get; init; }

    /// <summary>The end of the <see cref="Period"/>, as the user wrote it. Null: now.</summary>
    public string? Until { get; init; }

    /// <summary>Null: the rules that the machine behind <see cref="Endpoint"/> sends.</summary>
    public required KeyRuleFile? Rules { get; init; }

    /// <summary>The deployment's endpoint and its CAs in PEM. It is used only on a computer without the deployment.</summary>
    public (Uri Url, string? Authorities)? Endpoint { get; init; }

    public required HealthReader? Health { get; init; }

    /// <summary>The KMS whose keys are also checked.</summary>
    public KmsAccess? Kms { get; init; }

    /// <summary>Folders with earlier exports of the cluster's audit logs.</summary>
    public IReadOnlyList<string> Exports { get; init; } = [];

    /// <summary>Folders with the exported audit logs of clusters that were restored as a test.</summary>
    public IReadOnlyList<string> RestoreTests { get; init; } = [];

    /// <summary>Creates the folder. Returns its report and its full path.</summary>
    /// <param name="logIn">Logs an admin in. It is called after all folders are checked, because it may ask for a password.</param>
    public async Task<(EvidenceReport Report, string Folder)> WriteAsync(string path, Func<Task<HsmClient>> logIn, CancellationToken cancel)
    {
        StoredLog[] stored =
        [
            .. Exports.SelectMany(export => StoredLog.ReadExport(export, cluster, isRestoreTest: false)),
            .. RestoreTests.SelectMany(export => StoredLog.ReadExport(export, cluster, isRestoreTest: true)),
            .. layout is null ? [] : StoredLog.OfRemovedHsms(layout, cluster).Concat(StoredLog.OfBackupTests(layout, cluster)),
        ];
        using var folder = new EvidenceFolder(path);
        await using var admin = await logIn();
        using var remote = layout is null && Endpoint is { } endpoint ? new RemoteControlPlane(endpoint.Url, endpoint.Authorities, admin) : null;

        // The logs are copied last, so that they contain the creation of every key and user that was seen.
        List<string> gaps = [];
        var state = await PresentState.ReadAsync(admin, cluster, Kms, gaps, time, cancel);
        var period = Period.Parse(Since, Until, state.Time);
        var (machine, archive, sentRules) = layout is null
            ? await AskMachineAsync(remote, period, folder.Draft, gaps, cancel)
            : (
                await new MachineCollector(layout, cluster, Health, time).CollectAsync(period, folder.Draft, cancel),
                await ArchivedAuditLogs.ListAsync(layout, cluster, cancel),
                null
            );
        string[] receipts = [.. remote?.Receipts ?? []];
        var sentTests = StoredLog.ReadSubfolders(Path.Combine(folder.Draft, SentEvidence.RestoreTests), cluster, isRestoreTest: true);
        var backfill = new LogBackfill(archive, period.Since);
        var logs = await LogCopies.GatherAsync(admin, state.Hsms, [.. stored, .. sentTests], backfill, folder.Draft, gaps, cancel);
        var seal = EvidenceSeal.Find(admin, logs);
        if (seal is null)
        {
            gaps.Add("No audit log proves the login of this command, so the folder is not signed.");
        }

        var history = new LogHistory(logs, period) { UnreadCopies = backfill.Failures.FirstOrDefault(), ExpiredBefore = archive.ExpiredBefore };
        if (!history.Receipts.IsSupersetOf(receipts))
        {
            gaps.Add(
                "No audit log confirms the answer from the endpoint, so the trails' statements may be forged. Run the command on a machine of the cluster."
            );
        }

        var report = ReportBuilder.Build(state, history, machine, Rules ?? sentRules ?? KeyRuleFile.None, gaps);
        Write(folder, report, admin, seal);
        return (report, folder.Path);
    }

    // Fetches a machine's evidence through the endpoint. On failure, it adds a gap and returns no evidence.
    private async Task<(MachineEvidence?, AuditArchive, KeyRuleFile?)> AskMachineAsync(
        RemoteControlPlane? remote,
        Period period,
        string folder,
        List<string> gaps,
        CancellationToken cancel
    )
    {
        if (remote is null)
        {
            gaps.Add($"{WithoutMachine} Give a bundle that names an endpoint, without --address. Or run the command on a machine of the cluster.");
            return (null, AuditArchive.OfClient(), null);
        }

        try
        {
            var sent = await SentEvidence.FetchAsync(remote, new(cluster, period.Since, period.Until, WithRules: Rules is null), folder, cancel);
            gaps.AddRange(sent.Gaps);
            return (sent.Machine, await sent.ListArchiveAsync(remote, cluster, cancel), sent.Rules);
        }
        catch (RefusalException failed)
        {
            gaps.Add($"{WithoutMachine} {failed.Message} Repeat the command, or run it on a machine of the cluster.");
            return (null, AuditArchive.OfClient(), null);
        }
    }

    private void Write(EvidenceFolder folder, EvidenceReport report, HsmClient admin, EvidenceSeal? seal)
    {
        folder.Write("evidence.json", to => EvidenceJson.Write(to, report));
        folder.Write("evidence.html", to => EvidencePage.Write(to, report));
        folder.AddVerifiers(layout, report.Cluster);
        var checksums = folder.AddChecksums();
        if (seal is not null)
        {
            folder.Write("seal.json", to => seal.Write(to, admin.SignStatement(checksums)));
        }

        folder.Commit();
    }
}
