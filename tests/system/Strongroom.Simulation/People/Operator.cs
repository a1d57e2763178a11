using Strongroom.Deployment.Backups.Checks;
using Strongroom.Deployment.Clusters.Certificates;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Health.Status.OfMachines;
using Strongroom.Deployment.Hsms;
using Strongroom.Kms;
using Strongroom.Simulation.Acts;

namespace Strongroom.Simulation.People;

/// <summary>Reads <c>strongroom status</c>, and does what the manual says. A repair that no fault explains counts as a defect.</summary>
internal sealed class Operator(Site site)
{
    public const string NoRecovery = "the deployment does not recover";

    private static readonly TimeSpan MaxPause = TimeSpan.FromMinutes(10);

    private readonly Dictionary<Host, DateTimeOffset> _withoutWarning = [];
    private readonly Dictionary<Host, (string Files, DatedCertificate[] Table)> _certificates = [];

    /// <summary>Whether the present step may have left the KMS server without an enrolment.</summary>
    public bool MayEnrolKms { get; set; }

    /// <summary>Whether the present step has put old files back.</summary>
    public bool HasOldFiles { get; set; }

    /// <summary>Waits until every HSM has started, and unseals those that need it.</summary>
    public Task UnsealAsync() => site.AtAsync(site.Serving, UnsealHereAsync);

    /// <summary>Returns when status reports no other problems than those that the story maintains, on all machines that are not away.</summary>
    public async Task<List<DeploymentStatus>> RepairAsync()
    {
        for (var pause = TimeSpan.FromSeconds(1); ; pause *= 2)
        {
            var healthy = new List<DeploymentStatus>();
            await site.AtAsync(site.Serving, async () => healthy.AddRange(await LookAsync(isLast: pause > MaxPause) is { } status ? [status] : []));
            if (healthy.Count == site.Serving.Length)
            {
                return healthy;
            }

            await site.Machine.PassAsync(pause);
        }
    }

    public async Task<bool> SeesInvalidCertificateAsync() =>
        (await ReadCertificatesAsync(await new StatusReader(site.Layout).ReadHsmsAsync(CancellationToken.None))).Any(one =>
            one.IsInvalid(DateTimeOffset.UtcNow)
        );

    private async Task UnsealHereAsync()
    {
        for (var attempt = 0; attempt < 10; attempt++)
        {
            var hsms = Wanted(await new StatusReader(site.Layout).ReadHsmsAsync(CancellationToken.None));
            if (!hsms.Any(hsm => hsm.State is HsmRunState.Down or HsmRunState.Starting or HsmRunState.Sealed or HsmRunState.Failed))
            {
                return;
            }

            foreach (var hsm in hsms.Where(hsm => hsm.State == HsmRunState.Sealed))
            {
                await site.Passphrases.RunAsync(["unseal", "--state", site.FolderOf(hsm.Hsm)], takesPassphrase: true, CancellationToken.None);
            }

            await site.Machine.PassAsync(TimeSpan.FromSeconds(2));
        }
    }

    // Returns the status if this machine is healthy. Otherwise takes the next step.
    private async Task<DeploymentStatus?> LookAsync(bool isLast)
    {
        var (status, now) = (await new StatusReader(site.Layout).ReadAsync(CancellationToken.None), DateTimeOffset.UtcNow);
        var certificates = await ReadCertificatesAsync(status);

        // Stories disable the databases' key on purpose, and put back records that lack it. KmipActs and VaultActs check the effect.
        status = status with
        {
            Servers =
            [
                .. status.Servers.Where(server =>
                    !server.Text.EndsWith($" {KmipActs.ClientName} is Disabled", StringComparison.Ordinal) && !VaultActs.IsAboutKey(server.Text)
                ),
            ],
            Elsewhere = [.. status.Elsewhere.Where(hsm => !IsAway(hsm))],
            Machines = status.Machines is { IsRemoved: false } machines ? WithoutExpectedFaults(machines) : status.Machines,
        };
        if (
            !new HealthFacts(status with { Hsms = Wanted(status), Backups = site.IsRegionAway ? [] : status.Backups }, now) { Certificates = certificates }
                .Diagnose()
                .HasFault
        )
        {
            _withoutWarning[site.Here] = certificates.Any(one => one.NeedsAttention(now)) ? default : now;
            return status;
        }

        var expired = certificates.Where(one => one.IsInvalid(now)).Select(one => one.Describe(now)).ToArray();
        var problems = $"{site.Here.Name}: {string.Join("; ", Problems(status).Concat(expired))}";
        Transcript.Add($"status of {problems}");
        BrokenRuleException.ThrowIf(isLast, NoRecovery, problems);
        var hadNoWarning = _withoutWarning.GetValueOrDefault(site.Here).AddDays(89) > now;
        BrokenRuleException.ThrowIf(certificates.Any(one => one.Expires < now) && !HasOldFiles && hadNoWarning, "a certificate expires unannounced", problems);
        await TakeNextStepAsync(status, expired.Length > 0);
        return null;
    }

    private async Task TakeNextStepAsync(DeploymentStatus status, bool hasExpired)
    {
        var hsms = Wanted(status);
        if (hsms.Any(hsm => hsm.State == HsmRunState.Sealed))
        {
            await UnsealHereAsync();
        }
        else if (hsms.Any(hsm => hsm.IsServing) && hsms.FirstOrDefault(hsm => !hsm.IsServing && site.Model.Expendable.Contains(hsm.Hsm)) is { } dead)
        {
            await HsmActs.RemoveAsync(site, dead.Hsm, CancellationToken.None);
        }
        else if (hasExpired && site.Model.LeftSealed.Count > 0)
        {
            site.Model.LeftSealed.Clear();
        }
        else if (hasExpired && status.IsServing)
        {
            await TrustActs.RenewAsync(site, CancellationToken.None);
        }
        else if (hsms.Any(hsm => hsm.JoinsHere))
        {
            await HsmActs.AddAsync(site, CancellationToken.None);
        }
        else if (MayEnrolKms && status.Kms?.Text == KmsServer.NotEnrolled)
        {
            await TrustActs.EnrolKmsAsync(site, CancellationToken.None);
        }
        else if (HasOldFiles && new Kms.Records.OlderRecords(new Deployment.Disk.Servers.KmsFiles(site.Layout).Folder).Found is not null)
        {
            await RestoreActs.AcceptAsync(site, CancellationToken.None);
        }
        else if (
            !site.IsRegionAway
            && status
                .Backups.SelectMany(backups => backups.Problems)
                .Any(problem => problem is { Kind: BackupProblemKind.Missing or BackupProblemKind.Damaged, IsFault: true })
        )
        {
            await BackupActs.BackUpAsync(site, CancellationToken.None);
        }
    }

    // Parsing the certificates takes longer than most acts, so it is done only when one has changed.
    private async Task<DatedCertificate[]> ReadCertificatesAsync(DeploymentStatus status)
    {
        string[] folders = [site.Layout.Client, new EndpointFiles(site.Layout).Folder, .. status.Hsms.Select(hsm => site.FolderOf(hsm.Hsm))];
        var files = string.Join(' ', folders.SelectMany(folder => Directory.GetFiles(folder, "*.crt")).Select(file => File.GetLastWriteTimeUtc(file).Ticks));
        if (files != _certificates.GetValueOrDefault(site.Here).Files)
        {
            _certificates[site.Here] = (files, await new CertificateTable(site.Layout, () => []).ReadAsync(status.Hsms, CancellationToken.None));
        }

        return _certificates[site.Here].Table;
    }

    // Status reports the HSMs of other machines that don't serve. That is expected while the story keeps their machine away.
    private bool IsAway(HsmDescription hsm) => site.Hosts.Except(site.Serving).Any(host => Directory.Exists(host.Layout.Hsm(HsmId.Parse(hsm.Hsm))));

    // A machine that is away may fail. The others also report the faults that the story maintains, so the operator reads their own status instead.
    private MachinesStatus WithoutExpectedFaults(MachinesStatus machines)
    {
        var away = site.Hosts.Except(site.Serving).Select(host => host.Name);
        var present =
            from seen in machines.Observed
            where !away.Contains(seen.Machine.Name)
            select seen with
            {
                State = seen.State is { } state ? state with { Faults = [] } : null,
            };
        return MachinesStatus.Of([.. present], spareVoters: machines.HasLeader ? 0 : -1, machines.Alarm);
    }

    private HsmStatus[] Wanted(DeploymentStatus status) => [.. status.Hsms.Where(hsm => !site.Model.LeftSealed.Contains(hsm.Hsm))];

    private IEnumerable<string> Problems(DeploymentStatus status) =>
        [.. new HealthFacts(status with { Hsms = Wanted(status) }, DateTimeOffset.UtcNow).Diagnose().AtLeast(Severity.Fault).Select(finding => finding.Text)];
}
