using Strongroom.Client;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Deployment.Hsms.Adding;

/// <summary>Adds an HSM on this machine to an existing cluster.</summary>
public sealed class HsmAddition(Layout layout, IHsmCommands commands, IProgress<ProgressReport> progress, TimeProvider time)
{
    private readonly HsmProvisioner _provisioner = new(layout, commands, progress, time);

    /// <summary>Whether success may mean only that an interrupted run is finished, whose HSM had already joined.</summary>
    public bool MayOnlyFinish { get; init; }

    /// <summary>Creates an HSM, which another HSM on this machine admits.</summary>
    /// <param name="passphrase">The passphrase of the roots' keys.</param>
    /// <param name="rootsOptions">The options that name the roots, for the command that continues this one.</param>
    public async Task AddAsync(
        string? clusterId,
        NewHsm wanted,
        ReadOnlyMemory<byte> passphrase,
        WireAdminWord[] credentials,
        string[] rootsOptions,
        CancellationToken cancel
    )
    {
        using var heldLock = await HsmChanges.BeginAsync(layout, progress, time, cancel);
        var clusters = new ClusterControl(layout);
        var cluster = clusters.Find(clusterId);
        IdentityCaId.Require(wanted.Ceremony, IdentityCaId.OfCluster(layout, cluster.Cluster));
        await new AdminPasswordCheck(layout, progress).CheckForChangeAsync(cluster, credentials, cancel);
        var commandToContinue = OwnCommand.In(layout, "hsm create", ["--cluster", cluster.Cluster, .. rootsOptions]);
        var marked = wanted with { Mark = UnfinishedCommand.HsmCreate };
        if (
            !MayOnlyFinish
            && await _provisioner.FindInterruptedHsmAsync(cluster, marked, cancel) is { } earlier
            && await HasJoinedAsync(cluster, earlier, cancel)
        )
        {
            throw new RefusalException(
                $"No HSM was added, because {earlier.Hsm} has joined in a run that did not finish.",
                "To finish that run, repeat this command with --resume. After that, you can add another HSM."
            );
        }

        try
        {
            await _provisioner.AddAsync(cluster, marked, passphrase, credentials, commandToContinue, cancel);
        }
        catch (HsmRefusedException refusal) when (credentials.Length == 0 && refusal.Rv == Ckr.FunctionRejected)
        {
            throw new RefusalException(
                $"The new HSM waits to be admitted: {refusal.Cause}. Name each approving admin with --as.",
                OwnCommand.In(layout, "hsm create", ["--cluster", cluster.Cluster, "--as", "admin", .. rootsOptions])
            );
        }
    }

    // An interrupted join can leave the cluster's file at an HSM that is still blank.
    private async Task<bool> HasJoinedAsync(DeployedCluster cluster, HsmRecord hsm, CancellationToken cancel) =>
        layout.HasJoined(hsm.Id) && await _provisioner.FindUnjoinedAsync(cluster, cancel) != hsm;

    /// <summary>Creates an HSM for a cluster on other machines, and writes its request to join.</summary>
    /// <param name="root">The root of trust, if the user has chosen one.</param>
    /// <param name="wanted">Called only if no earlier run has created the HSM.</param>
    /// <param name="given">See <see cref="NewHsm.Given"/>.</param>
    /// <param name="file">The file for the request. Null: it is named after the HSM.</param>
    public async Task<(HsmRecord Hsm, string File, string Sha256)> EnrollAsync(
        ClusterId id,
        string? root,
        Func<NewHsm> wanted,
        string? file,
        CancellationToken cancel,
        IReadOnlyList<string>? options = null,
        bool withServers = false,
        IEnumerable<(string Name, string Value)>? given = null
    )
    {
        using var heldLock = await HsmChanges.BeginAsync(layout, progress, time, cancel);
        if (withServers && new EndpointFiles(layout).Exist)
        {
            throw new RefusalException($"{layout.Root} already has servers.", "Choose an empty --dir, or leave out --with-servers.");
        }

        var clusters = new ClusterControl(layout);
        var cluster = clusters.Adopt(id.Value, DeployedCluster.UnknownMode, time);

        // Look for an earlier run's HSM. Check the files first, because FindUnjoinedAsync misses an HSM that is down.
        var isNewHere = cluster.Mode == DeployedCluster.UnknownMode;
        var earlierHsm = isNewHere ? Array.Find(clusters.Hsms(cluster), candidate => !layout.HasJoined(candidate.Id)) : null;
        earlierHsm ??= await _provisioner.FindUnjoinedAsync(cluster, cancel);
        var hsm = earlierHsm ?? await _provisioner.CreateAsync(cluster, wanted(), cancel);
        // A cluster that is not new here has other local HSMs, so only the new HSM may be deleted.
        var deleteCluster = OwnCommand.In(layout, "cluster delete", id.Value);
        var undo = isNewHere ? deleteCluster : OwnCommand.In(layout, "hsm delete", "--cluster", id.Value, hsm.Hsm);
        FipsFiles.RequireSameOptions(layout, hsm, options ?? [], undo);
        if (root is not null && root != hsm.RootOfTrust)
        {
            throw new RefusalException($"{hsm.Hsm} already exists, and its root of trust is {hsm.RootOfTrust}. To create another one, first delete it:", undo);
        }

        if (earlierHsm is not null)
        {
            new EarlierChoices(layout, cluster, earlierHsm).RefuseConflicts(given ?? [], $"To begin again, first run: {undo}");
        }

        string[] rootOption = root is null ? [] : ["--root-of-trust", root];
        string[] fileOption = file is null ? [] : ["--out", Path.GetFullPath(file)];
        string[] serversOption = withServers ? ["--with-servers"] : [];
        var commandToContinue = OwnCommand.In(layout, "hsm enroll", ["--cluster", id.Value, .. rootOption, .. fileOption, .. serversOption]);
        await _provisioner.StartAsync(hsm, commandToContinue, cancel, unsealsFromPipe: withServers);
        file ??= $"{hsm.Hsm}.application";
        var applicant = new HsmApplicant(layout, time);
        var sha256 = await applicant.ApplyAsync(hsm, isRootChosen: root is not null, Path.GetFullPath(file), cancel, withServers);
        return (hsm, file, sha256);
    }
}
