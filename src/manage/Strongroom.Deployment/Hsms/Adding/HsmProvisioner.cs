using Strongroom.Client;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Setup.Ceremony;
using Strongroom.Wire;

namespace Strongroom.Deployment.Hsms.Adding;

/// <summary>
/// Creates, starts and certifies HSMs, and joins them to their cluster. Each step can be repeated after an interruption. The caller must have the deployment's
/// lock (<see cref="HsmChanges"/>).
/// </summary>
/// <remarks>
/// <c>again</c> is the command with which a person continues if the HSM stays sealed. <c>passphrase</c> opens the keys
/// of the roots in the folder <c>ceremony</c>, and is empty if they are not encrypted.
/// </remarks>
public sealed class HsmProvisioner(Layout layout, IHsmCommands commands, IProgress<ProgressReport> progress, TimeProvider time)
{
    // A later command is a new job, whose success must mean that it has added an HSM.
    private static readonly TimeSpan MaxMarkAge = TimeSpan.FromHours(1);

    private readonly ClusterControl _clusters = new(layout);
    private readonly HsmStateFolders _folders = new(layout);

    /// <summary>Whether the supervisor runs the caller. Such a caller must not start a supervisor, and other HSMs that don't start must not delay it.</summary>
    public bool IsInServer { get; init; }

    /// <summary>Creates an HSM without starting it.</summary>
    public Task<HsmRecord> CreateAsync(DeployedCluster cluster, NewHsm wanted, CancellationToken cancel) =>
        new HsmCreation(layout, commands).RunAsync(cluster, wanted, cancel);

    /// <summary>Returns an HSM that was created for the cluster but has not joined it. Returns null if there is none.</summary>
    public async Task<HsmRecord?> FindUnjoinedAsync(DeployedCluster cluster, CancellationToken cancel)
    {
        var status = await new StatusReader(layout, time).ReadAsync(cancel);
        var unjoinedIds = status
            .Hsms.Where(hsm => hsm.State == HsmRunState.Blank || (hsm.State == HsmRunState.Sealed && !layout.HasJoined(hsm.Id)))
            .Select(hsm => hsm.Hsm)
            .ToHashSet();
        return _clusters.Hsms(cluster).FirstOrDefault(hsm => unjoinedIds.Contains(hsm.Hsm));
    }

    /// <summary>Starts the HSM, and unseals it if its passphrase or shares are available.</summary>
    /// <exception cref="RefusalException">The HSM does not run, or is still sealed.</exception>
    /// <param name="unsealsFromPipe">Whether secrets from a pipe may unseal it. Existing scripts for
    /// <c>cluster create</c> and <c>hsm enroll</c> expect the HSM to stay sealed.</param>
    public async Task<HsmRunState> StartAsync(HsmRecord hsm, string again, CancellationToken cancel, bool unsealsFromPipe = false)
    {
        try
        {
            return await StartAndKeepSecretsAsync(hsm, again, unsealsFromPipe, cancel);
        }
        finally
        {
            commands.ForgetSecrets();
        }
    }

    /// <summary>Like <see cref="StartAsync"/>, but keeps the piped secrets, so that a restore can use them.</summary>
    internal async Task<HsmRunState> StartAndKeepSecretsAsync(HsmRecord hsm, string again, bool unsealsFromPipe, CancellationToken cancel)
    {
        // The HSM may still be marked as a draft, if a run was killed just after adding it to strongroom.json.
        HsmStateFolders.MarkFinished(layout.Hsm(hsm.Id));
        var state = RequireRunning(await StartProcessAsync(hsm, cancel));
        var secretName = RootsOfTrust.HasPassphrase(hsm.RootOfTrust) ? "passphrase" : "shares";

        var canUnseal = commands.Source is SecretSource.Terminal or SecretSource.File || unsealsFromPipe;
        if (state == HsmRunState.Sealed && canUnseal)
        {
            if (commands.Source == SecretSource.Terminal)
            {
                progress.Note($"{hsm.Hsm} runs. After every start it waits for its {secretName}, also now:");
            }

            // Ignore the exit code: the command also fails if the service has unsealed the HSM meanwhile.
            _ = await commands.ProvisionAsync(["unseal", "--state", layout.Hsm(hsm.Id)], takesPassphrase: true, cancel);
            state = RequireRunning(await StartProcessAsync(hsm, cancel));
        }

        if (state == HsmRunState.Sealed)
        {
            throw new RefusalException(
                $"{hsm.Hsm} of {hsm.Cluster} is made and waits, sealed, for its {secretName}. Next:",
                $"{OwnCommand.In(layout, "unseal")}\n{again}"
            );
        }

        return state;
    }

    /// <summary>Certifies the hardware identity of a running HSM, unless it is already certified.</summary>
    public Task CertifyAsync(HsmRecord hsm, string ceremony, ReadOnlyMemory<byte> passphrase, CancellationToken cancel) =>
        HsmCertification.RunAsync(_clusters.ControlSocket(hsm), new CeremonyRoots(ceremony), passphrase, time, cancel);

    /// <summary>Adds an HSM to an active cluster. If an interrupted run has already created one, this continues with that HSM.</summary>
    /// <param name="credentials">The admins who approve this. Empty if the cluster's setting auto-join is on.</param>
    public async Task AddAsync(
        DeployedCluster cluster,
        NewHsm wanted,
        ReadOnlyMemory<byte> passphrase,
        WireAdminWord[] credentials,
        string again,
        CancellationToken cancel
    )
    {
        if (wanted.RootOfTrust == RootsOfTrust.InFile && _clusters.RootOfTrust(cluster) != RootsOfTrust.InFile)
        {
            throw new RefusalException(
                $"No HSM was added. The others have the root of trust {_clusters.RootOfTrust(cluster)}, but this one would keep its key in a file, where anyone who copies its folder gets the cluster's keys.",
                "Choose another root of trust, or leave it out."
            );
        }

        var hsm = await FindInterruptedHsmAsync(cluster, wanted, cancel) ?? await FindUnjoinedAsync(cluster, cancel);
        if (hsm is not null)
        {
            var remove = OwnCommand.In(layout, "hsm delete", "--cluster", cluster.Cluster, hsm.Hsm);
            new EarlierChoices(layout, cluster, hsm).RefuseConflicts(wanted.Given, $"To begin again, first run: {remove}");
            FipsFiles.RequireSameOptions(layout, hsm, wanted.Options);
            if (wanted.Mark is { } mark)
            {
                HsmStateFolders.Mark(layout.Hsm(hsm.Id), mark); // Another command may have created the HSM.
            }
        }

        hsm ??= await CreateAsync(cluster, wanted, cancel);
        var state = await StartAsync(hsm, again, cancel, unsealsFromPipe: true);
        if (state != HsmRunState.Blank && layout.HasJoined(hsm.Id))
        {
            progress.Note($"{hsm.Hsm} joined in a run that did not finish. This run finishes it, and adds no HSM.");
            await new HsmApplicant(layout, time).FinishAsync(cluster, hsm, cancel);
            progress.Done($"finished the interrupted run for {hsm.Hsm}, and added no further HSM. To add one, repeat the command");
        }
        else
        {
            await JoinAsync(cluster, hsm, wanted.Ceremony, passphrase, credentials, cancel);
        }

        _folders.Unmark(hsm.Id, UnfinishedCommand.HsmCreate);
    }

    /// <summary>Certifies a running, blank HSM and joins it to its cluster.</summary>
    public Task JoinAsync(
        DeployedCluster cluster,
        HsmRecord hsm,
        string ceremony,
        ReadOnlyMemory<byte> passphrase,
        WireAdminWord[] credentials,
        CancellationToken cancel
    ) =>
        progress.StepAsync(
            time,
            $"{hsm.Hsm} joins {cluster.Cluster}",
            async () =>
            {
                await CertifyAsync(hsm, ceremony, passphrase, cancel);
                var applicant = new HsmApplicant(layout, time);
                var certificates = await ReadCertificatesAsync(hsm, new CeremonyRoots(ceremony), cancel);
                var application = await applicant.ApplyAsync(hsm, cancel);
                var admission = await new HsmAdmission(layout, cluster).AdmitAsync(application, certificates, credentials, cancel);
                await applicant.JoinAsync(hsm, admission, cancel);
                return hsm;
            },
            joined => $"{joined.Hsm} has joined {cluster.Cluster}; it runs on {joined.Address} in zone {joined.Zone}"
        );

    /// <summary>Starts the HSM's process, and waits until it answers or keeps failing.</summary>
    internal async Task<HsmStatus> StartProcessAsync(HsmRecord hsm, CancellationToken cancel)
    {
        var readiness = new Readiness(layout, time);
        if (IsInServer)
        {
            return await readiness.StartOneAsync(hsm.Hsm, cancel);
        }

        return (await readiness.StartAsync(cancel)).Hsms.Single(status => status.Hsm == hsm.Hsm);
    }

    // A command marks its new HSM's folder until it has finished. This finds the HSM of a recent, interrupted run of
    // the same command, and removes outdated marks. Callers that set no mark count the HSMs themselves, and get null.
    internal async Task<HsmRecord?> FindInterruptedHsmAsync(DeployedCluster cluster, NewHsm wanted, CancellationToken cancel)
    {
        if (wanted.Mark is not { } mark)
        {
            return null;
        }

        // Skip the oldest HSM. Any mark on it is outdated, because the HSM that admitted it has been removed since.
        foreach (var hsm in _clusters.Hsms(cluster).Skip(1).Where(listed => _folders.IsMarked(listed.Id, mark)))
        {
            if (IsRecent(_folders.MarkedAt(hsm.Id, mark)) && !await IsDeadAsync(hsm, cancel))
            {
                return hsm;
            }

            _folders.Unmark(hsm.Id, mark);
        }

        return null;
    }

    // A time in the future does not count as recent: the clock has been set back, so the real age is unknown.
    private bool IsRecent(DateTimeOffset markedAt)
    {
        var age = time.GetUtcNow() - markedAt;
        return age >= TimeSpan.Zero && age <= MaxMarkAge;
    }

    // A dead HSM must not block its own replacement.
    private async Task<bool> IsDeadAsync(HsmRecord hsm, CancellationToken cancel)
    {
        if (RootOfTrustFiles.IsZeroized(layout.Hsm(hsm.Id)))
        {
            return true;
        }

        if (!layout.HasJoined(hsm.Id))
        {
            return false;
        }

        // Start it first, because a healthy HSM is also down after a restart of the machine.
        var status = await StartProcessAsync(hsm, cancel);
        return status.State is HsmRunState.Down or HsmRunState.Failed;
    }

    // Returns the HSM's state, or throws if it has failed to start.
    // With IsInServer, API callers see the message. It must then not name this machine's processes and sockets.
    private HsmRunState RequireRunning(HsmStatus hsm) =>
        hsm.State switch
        {
            HsmRunState.Down when IsInServer => throw new RefusalException($"{hsm.Hsm} does not start: The HSM does not answer."),
            HsmRunState.Failed or HsmRunState.Starting or HsmRunState.Sealed when IsInServer => throw new RefusalException(
                $"{hsm.Hsm} does not start: {hsm.Cause}"
            ),
            HsmRunState.Down or HsmRunState.Failed => throw new RefusalException(
                $"{hsm.Hsm} is {hsm.State.ToText()}: {hsm.Cause}",
                NextCommand.For(layout.Root, hsm)
            ),
            HsmRunState.Sealed when RootsOfTrust.IsExternal(hsm.RootOfTrust) => throw new RefusalException(
                $"{hsm.Hsm} is sealed: {hsm.Cause}",
                "Remove the cause, and repeat the command."
            ),
            _ => hsm.State,
        };

    private async Task<HsmCertificates> ReadCertificatesAsync(HsmRecord hsm, CeremonyRoots roots, CancellationToken cancel)
    {
        await using var control = new ControlClient(_clusters.ControlSocket(hsm));
        var own = await control.GetCertificatesAsync(cancel);
        var ownerRoot = roots.Certificate(RootKind.Owner);
        var manufacturerRoot = roots.Certificate(RootKind.Manufacturer);
        return new(own.OwnerHardwareCertificate, own.ManufacturerHardwareCertificate, ownerRoot, manufacturerRoot);
    }
}
