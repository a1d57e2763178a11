using Strongroom.Audit;
using Strongroom.Client;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Machines;
using Strongroom.Trail;
using Strongroom.Wire;

namespace Strongroom.Deployment.Servers.Trail;

/// <summary>Asks this machine's HSMs about the anchors of the logs of calls. They are in the KMS's cluster, or else in the first one.</summary>
internal sealed class TrailAnchoring(Layout layout)
{
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(5);

    /// <summary>Why the last question got no answer.</summary>
    public string Cause { get; private set; } = "this machine has no HSM";

    public DeployedCluster? Cluster
    {
        get
        {
            var all = DeploymentFile.Read(layout).Clusters;
            return new KmsFiles(layout).Read() is { } kms ? Array.Find(all, cluster => cluster.Cluster == kms.Cluster) : all.FirstOrDefault();
        }
    }

    public TrailCertificates Certificates => new(layout, Hsms);

    public bool HasOtherMachines => KnownCluster.FindRemoteHsms(layout, Hsms) is not [];

    /// <summary>Empty unless Strongroom runs the cluster's etcd.</summary>
    public Machine[] OtherMachines =>
        Cluster is { Member: { } own } cluster ? Array.FindAll(new MachineList(layout, cluster).Known, machine => machine.Name != own.Name) : [];

    private HsmRecord[] Hsms => Cluster is { } cluster ? new ClusterControl(layout).Hsms(cluster) : [];

    /// <summary>Returns the HSMs on other machines if none of them has signed a log. Otherwise the result is empty:
    /// the HSMs may all be on one machine, and a machine's log needs only one signer.</summary>
    public IEnumerable<string> FindHsmsWithoutAnchor(WireTrailAnchor[]? anchors)
    {
        var others = KnownCluster.FindRemoteHsms(layout, Hsms).Select(place => place.Hsm).ToArray();
        return anchors is null || anchors.Any(anchor => others.Contains(anchor.Hsm)) ? [] : others;
    }

    /// <summary>Returns the remote HSMs that don't answer in time, or whose machine's servers are down.</summary>
    public async Task<string[]> FindDownAsync(TimeSpan patience, CancellationToken cancel)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(patience);
        var places = KnownCluster.FindRemoteHsms(layout, Hsms);
        var hsmsWithoutServers = Task.WhenAll(OtherMachines.Select(machine => FindWithoutServersAsync(machine, limit.Token)));
        var hasAnswered = await Task.WhenAll(places.Select(AnswersAsync));
        var silentHsms = places.Where((_, index) => !hasAnswered[index]).Select(place => place.Hsm);
        return [.. silentHsms.Union((await hsmsWithoutServers).SelectMany(hsms => hsms))];

        async Task<bool> AnswersAsync(HsmPlace place)
        {
            try
            {
                var remote = new RemoteHsms(await new ClusterControl(layout).ClientOptionsAsync(Cluster!, limit.Token));
                return await remote.AnswersAsync(place, limit.Token);
            }
            catch (Exception failed)
                when (failed is RefusalException or IOException or HsmRefusedException or HsmUnreachableException or OperationCanceledException
                    && !cancel.IsCancellationRequested
                )
            {
                return false;
            }
        }
    }

    /// <returns>Null if no HSM can sign now.</returns>
    public Task<MarkSignature?> SignAsync(string folder, TrailMark mark, CancellationToken cancel) =>
        AskAnyHsmAsync(
            async (hsm, control, limit) =>
            {
                Certificates.AddTo(folder, hsm);

                var reply = await control.AnchorTrailAsync(new(mark.Log, mark.Machine, mark.Hash().ToArray()), limit);
                var signature = reply.Cause is "" ? new MarkSignature(AuditDigest.From(reply.Previous.Span), hsm.Hsm, AuditHead.FromJson(reply.Head)) : null;
                return (reply.Cause, signature);
            },
            cancel
        );

    /// <returns>Null if no HSM can tell.</returns>
    public Task<WireTrailAnchor[]?> ListAnchorsAsync(CancellationToken cancel) =>
        AskAnyHsmAsync(
            async (_, control, limit) =>
            {
                var reply = await control.ListTrailsAsync(limit);
                return (reply.Cause, reply.Cause is "" ? reply.Anchors : null);
            },
            cancel
        );

    /// <returns>Empty if no HSM can tell.</returns>
    public async Task<WireFormerHsm[]> ListDeparturesAsync(CancellationToken cancel) =>
        await AskAnyHsmAsync<WireFormerHsm[]>(
            async (_, control, limit) =>
            {
                var reply = await control.ListDeparturesAsync(limit);
                return ("it knows no former HSMs", reply.Hsms is [] ? null : reply.Hsms);
            },
            cancel
        ) ?? [];

    // Returns the machine's HSMs if its servers have certainly failed. A slow answer does not count, because a busy machine must not cause a gap.
    private static async Task<string[]> FindWithoutServersAsync(Machine machine, CancellationToken limit)
    {
        try
        {
            var hasFailed =
                await MachinePort.KnockAsync(machine.Address, MachinePort.Port, limit) == PortState.Closed
                || await MachinePort.FindStateAsync(machine, limit) is { Apis: MachineState.Failing, Faults: [_, ..] };
            return hasFailed ? machine.Hsms : [];
        }
        catch (OperationCanceledException)
        {
            return [];
        }
    }

    // Returns the first answer that is not null. If there is none, it sets Cause to the reasons of all HSMs.
    private async Task<T?> AskAnyHsmAsync<T>(Func<HsmRecord, ControlClient, CancellationToken, Task<(string Cause, T? Answer)>> ask, CancellationToken cancel)
        where T : class
    {
        List<string> causes = [];
        foreach (var hsm in Hsms.Where(hsm => layout.HasJoined(hsm.Id)))
        {
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
            limit.CancelAfter(AnswerWithin);
            try
            {
                await using var control = new ControlClient(layout.ControlSocket(hsm.Id));
                var (cause, answer) = await ask(hsm, control, limit.Token);
                if (answer is not null)
                {
                    return answer;
                }

                causes.Add($"{hsm.Hsm}: {cause}");
            }
            catch (HsmRefusedException refused)
            {
                causes.Add($"{hsm.Hsm}: {refused.Cause}");
            }
            catch (Exception failed) when (failed is HsmUnreachableException or OperationCanceledException && !cancel.IsCancellationRequested)
            {
                causes.Add($"{hsm.Hsm} does not answer");
            }
        }

        Cause = causes is [] ? "this machine has no HSM" : string.Join("; ", causes);
        return null;
    }
}
