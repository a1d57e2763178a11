using System.Diagnostics;
using System.Net;
using Strongroom.Client;
using Strongroom.Deployment.Api.Records;
using Strongroom.Deployment.Backups;
using Strongroom.Deployment.Ceremony;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Kms;
using Strongroom.Deployment.Supervision;
using Strongroom.Files;
using Strongroom.Wire;

namespace Strongroom.Deployment.Api.Hsms;

// Creates HSMs. An interrupted step is repeated with the same HSM id. It keeps what it can use, and removes the rest first.
internal sealed partial class LocalFleet
{
    // An HSM with one million keys is ready within 30 s. A busy machine is given twice that time.
    private static readonly TimeSpan StartWithin = TimeSpan.FromSeconds(60);

    public async Task<string> BearAsync(ClusterEntry cluster, HsmTask wanted, CancellationToken cancel)
    {
        using var turn = await ChangeTurn.TakeAsync(layout, cancel);

        // Anything that already exists is from an interrupted creation. Nobody has received its activation code, so nobody has used the cluster.
        await RemoveInTurnAsync(cluster, wanted.Hsm, cancel);
        var hsm = await MakeAsync(cluster, wanted, cancel);
        var code = (await _clusters.BearAsync(Deployed(cluster), cancel)).ActivationCode;
        await using var control = Control(hsm.Hsm);
        await control.LetHsmsJoinAsync(cancel);
        return code;
    }

    public async Task RestoreAsync(ClusterEntry cluster, HsmTask wanted, BackupEntry backup, CancellationToken cancel)
    {
        using var turn = await ChangeTurn.TakeAsync(layout, cancel);
        if (Hsms(cluster.Cluster) is not [var hsm] || await StartAsync(hsm, cancel) == HsmState.Blank)
        {
            await UseAsync(backup, file => RestoreAsync(cluster, wanted, file, cancel), cancel);
        }

        _clusters.KeepTrust(Deployed(cluster), (await _clusters.GetCertificatesAsync(Deployed(cluster), cancel)).TrustAnchor);
    }

    public async Task JoinAsync(ClusterEntry cluster, HsmTask wanted, CancellationToken cancel)
    {
        using var turn = await ChangeTurn.TakeAsync(layout, cancel);
        if (IsInEtcd(cluster) && _pool.Choose(wanted.Hsm, cluster.Cluster, wanted.Zone) is { } host)
        {
            await _pool.JoinAsync(
                host,
                Deployed(cluster),
                wanted.Hsm,
                new ClusterStore(layout, Deployed(cluster)).EtcdMembers,
                Ceremony(Hsms(cluster.Cluster)),
                cancel
            );
            return;
        }

        var hsm = Hsms(cluster.Cluster).FirstOrDefault(known => known.Hsm == wanted.Hsm) ?? await MakeAsync(cluster, wanted, cancel);
        if (await StartAsync(hsm, cancel) == HsmState.Blank)
        {
            await CertifyAsync(hsm, cancel);
            await _membership.JoinAsync(Deployed(cluster), hsm, hsm.Ceremony ?? layout.Ceremony, [], cancel);
        }
    }

    private async Task<HsmRecord> RestoreAsync(ClusterEntry cluster, HsmTask wanted, string file, CancellationToken cancel)
    {
        var backup = BackupFile.Read(file);
        if (backup.RootOfTrust != RootOfTrust)
        {
            throw new DeploymentException(
                $"The API can't ask for the {backup.RootOfTrust} of the backup. Delete this HSM and its cluster, and use the command strongroom restore."
            );
        }

        // A blank HSM has no keys. So if an interrupted restore has left a store, nothing can open that store any more.
        await RemoveInTurnAsync(cluster, wanted.Hsm, cancel);
        var hsm = await MakeAsync(cluster, wanted, cancel);

        // The backup's KMS has its own accounts, which would replace those of the API's callers. So it waits until an administrator decides that.
        var kms = new KmsInBackups(layout);
        await using var control = Control(hsm.Hsm);
        await (
            backup.HasKms && kms.TryReserve(Deployed(cluster))
                ? control.RestoreAsync(file, default, BackupKey(backup.Hsm), kms.StoreFor(Deployed(cluster)), kms.Arrival, cancel)
                : control.RestoreAsync(file, default, BackupKey(backup.Hsm), cancel)
        );
        return hsm;
    }

    // Creates an HSM and returns it when it is running, blank and certified.
    private async Task<HsmRecord> MakeAsync(ClusterEntry cluster, HsmTask wanted, CancellationToken cancel)
    {
        var id = HsmId.Parse(wanted.Hsm);
        if (Directory.Exists(layout.Hsm(id)))
        {
            Directory.Delete(layout.Hsm(id), recursive: true); // from an interrupted creation: strongroom.json does not list it
        }

        var ceremony = Ceremony(Hsms(cluster.Cluster));
        var roots = new CeremonyRoots(ceremony);
        if (!roots.Exist && Read().Hsms.Length == 0)
        {
            roots.Create("Strongroom development", [], TimeProvider.System.GetUtcNow());
        }

        var choice = new NewHsm(RootOfTrust, wanted.Zone, ceremony, wanted.Address is null ? null : IPAddress.Parse(wanted.Address)) { Id = id };
        var hsm = await new HsmCreation(layout, RunAsync).RunAsync(Deployed(cluster), choice, cancel);
        await StartAsync(hsm, cancel);
        await CertifyAsync(hsm, cancel);
        return hsm;
    }

    private Task<bool> CertifyAsync(HsmRecord hsm, CancellationToken cancel) =>
        HsmCertification.RunAsync(_clusters.ControlSocket(hsm), new CeremonyRoots(hsm.Ceremony ?? layout.Ceremony), default, cancel);

    // Waits only for this HSM. Another HSM that does not start must not delay it.
    private async Task<HsmState> StartAsync(HsmRecord hsm, CancellationToken cancel)
    {
        await new SupervisorControl(layout).ReloadAsync(cancel);
        for (var poll = new PollTimer(StartWithin); ; await poll.PauseAsync(cancel))
        {
            var seen = await LookAsync(hsm, cancel);
            if (seen.State is { } state and not (HsmState.Sealed or HsmState.Failed))
            {
                return state;
            }

            if (seen.State == HsmState.Failed || poll.IsOver)
            {
                throw new DeploymentException($"{hsm.Hsm} does not start: {seen.Cause}");
            }
        }
    }

    private static async Task RunAsync(IReadOnlyList<string> arguments, bool takesPassphrase, CancellationToken cancel)
    {
        var start = HsmProgram.StartInfo(arguments);
        (start.RedirectStandardInput, start.RedirectStandardOutput, start.RedirectStandardError) = (true, true, true);
        using var process = Process.Start(start) ?? throw new DeploymentException($"{start.FileName} could not be started.");
        process.StandardInput.Close();
        var output = process.StandardOutput.ReadToEndAsync(cancel);
        var errors = await process.StandardError.ReadToEndAsync(cancel);
        await output;
        await process.WaitForExitAsync(cancel);
        if (process.ExitCode != 0)
        {
            throw new DeploymentException($"No HSM was made: {errors.Trim()}");
        }
    }
}
