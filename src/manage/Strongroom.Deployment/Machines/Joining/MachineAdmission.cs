using System.Net;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Health.Status.OfMachines;
using Strongroom.Deployment.Hsms.Adding;
using Strongroom.Deployment.Machines.Etcd;
using Strongroom.Wire;

namespace Strongroom.Deployment.Machines.Joining;

/// <summary>
/// On a machine of the cluster: takes the next step for a <see cref="JoinRequest"/>. All state is in the cluster, so a join survives a restart. The HSM is
/// admitted last, because only admins can undo that.
/// </summary>
internal sealed class MachineAdmission(Layout layout, MachineList list, TimeProvider time)
{
    private readonly ClusterControl _clusters = new(layout);
    private readonly PendingRequests _requests = new(layout, list.Cluster);

    /// <summary>Advances the join. Returns the admission, or what the new machine must wait for.</summary>
    public async Task<JoinAnswer> ContinueAsync(JoinRequest request, CancellationToken cancel)
    {
        var isTokenCurrent = new Invitation(layout, list, time).VerifyTokenIsCurrent(request.Token);
        var joining = BuildCheckedRecord(request);
        var machines = list.Read();
        var listed = Array.Find(machines, machine => machine.Certificate == joining.Certificate);
        if (listed is null)
        {
            Invitation.RequireFreeNameAndAddress(machines, joining.Name, joining.Address);
        }

        var openRequest = await _requests.FindAsync(request.Acts, cancel);
        if (openRequest is null && request.IsOpen)
        {
            throw new RefusalException("The request to join was rejected, or has expired.", PendingRequests.OpenAgain);
        }

        if (openRequest is null && !isTokenCurrent)
        {
            throw Invitation.Expired();
        }

        var question = IdentityQuestion.Of(request.Hsm.IdentityRequest, IdentityCaId.OfCluster(layout, list.Cluster.Cluster));
        var pending = openRequest ?? await _requests.OpenAsync(request.Acts, question, QuorumService.Cluster, cancel);
        if (WasRemoved(joining, listed, pending.Used, list.ReadFormer))
        {
            throw new RefusalException($"{joining.Name} was removed from the cluster.", MachineList.HowToBeginAgain);
        }

        if (PendingRequests.DescribeWait(pending) is { } waitForAdmins)
        {
            return new(waitForAdmins) { NeedsAdmins = true };
        }

        if (listed is null)
        {
            var approved = HsmCertificates.Parse(pending.Answer);
            if (!approved.HaveRootsOf(await _clusters.FindCertificatesAsync(list.Cluster, cancel)))
            {
                throw new RefusalException(
                    $"Request {pending.Number} was approved with the identity CAs of another cluster, so {joining.Name} has not joined.",
                    MachineList.HowToBeginAgain
                );
            }

            var obstacle = await TryAddToListAsync(joining, machines, cancel);
            if (obstacle is not null)
            {
                return new(obstacle);
            }
        }

        machines = list.Read();
        if (listed?.Stage != MachineStage.Member)
        {
            var trust = MemberFiles.HashOf(MachineList.CertificatesOf(machines));
            bool HasRestarted(MachineState? state) => state is { IsBusy: false } && state.Trust == trust;
            if (await FindFailingMemberAsync(machines, (_, state) => HasRestarted(state), cancel) is { } notRestarted)
            {
                return new($"{notRestarted.Name} restarts its member of etcd");
            }

            using var etcd = MemberView.Connect(list.Files);
            var view = await MemberView.ReadAsync(etcd, machines, cancel);
            if (!view.HasCaughtUp(joining))
            {
                return new("this machine's member of etcd copies the store") { Machines = machines, CopyTime = view.CopyTime };
            }
        }

        return new(WaitsFor: "") { Admission = await AdmitAsync(request, pending, cancel) };
    }

    /// <summary>Removes a machine that gives up joining. The machine that leads etcd then removes its member.</summary>
    public async Task<JoinAnswer> UndoAsync(JoinRequest request, CancellationToken cancel)
    {
        // This throws for a forged token. Ignore its result, because the token may have expired since the approval.
        new Invitation(layout, list, time).VerifyTokenIsCurrent(request.Token);
        _ = await _requests.FindAsync(request.Acts, cancel) ?? throw new RefusalException("There is no such request to join.");
        var certificate = request.Machine.Certificate;
        bool IsGivingUp(Machine machine) => machine.Stage == MachineStage.Joining && machine.Certificate == certificate;
        list.Change(all => all.Where(machine => !IsGivingUp(machine)));
        return new(WaitsFor: "");
    }

    /// <summary>Whether a machine is leaving, or has joined before and is no longer listed.</summary>
    /// <param name="known">Its record in the present list; null if there is none.</param>
    internal static bool WasRemoved(Machine wanted, Machine? known, bool isRequestUsed, Func<Machine[]> readFormer)
    {
        bool HasJoinedBefore() => isRequestUsed || readFormer().Any(former => former.Certificate == wanted.Certificate);
        return known is null ? HasJoinedBefore() : known.Stage == MachineStage.Leaving;
    }

    // Asks all members for their state, and returns the first that fails the test. Null if all pass.
    private static async Task<Machine?> FindFailingMemberAsync(Machine[] machines, Func<Machine, MachineState?, bool> passes, CancellationToken cancel)
    {
        var members = Array.FindAll(machines, machine => machine.Stage == MachineStage.Member);
        var states = await Task.WhenAll(members.Select(machine => MachinePort.FindStateAsync(machine, cancel)));
        return members.Where((machine, index) => !passes(machine, states[index])).FirstOrDefault();
    }

    // Builds the machine's record from only the checked parts of the request.
    // The PEM text must be exactly one certificate. A second one would be trusted although no admin has seen it.
    internal Machine BuildCheckedRecord(JoinRequest request)
    {
        new HsmAdmission(layout, list.Cluster).Check(request.Application);
        var given = request.Machine;
        using var certificate = X509Certificate2.CreateFromPem(given.Certificate);
        var isOneLeaf =
            given.Certificate == certificate.ExportCertificatePem() + "\n"
            && certificate.Extensions.OfType<X509BasicConstraintsExtension>().ToArray() is [{ CertificateAuthority: false }];
        if (!isOneLeaf || !IPAddress.TryParse(given.Address, out var address) || address.ToString() != given.Address)
        {
            throw new RefusalException("The request to join is not valid.");
        }

        return new(Machine.CheckName(given.Name), Machine.CheckName(given.Zone), given.Address, given.Certificate, list.Member.Store)
        {
            Hsms = [request.Hsm.Hsm],
            KmsServer = given.KmsServer,
            Stage = MachineStage.Joining,
        };
    }

    // Adds the machine to the list. Returns null on success, or else what the machine must wait for.
    private async Task<string?> TryAddToListAsync(Machine wanted, Machine[] machines, CancellationToken cancel)
    {
        using var etcd = MemberView.Connect(list.Files);
        var view = await MemberView.ReadAsync(etcd, machines, cancel);
        if (Array.Find(machines, machine => machine.Stage != MachineStage.Member) is { } other)
        {
            return $"{other.Name} is {(other.Stage == MachineStage.Joining ? "joining" : "being removed")}, and machines change one at a time";
        }

        await MachinesReader.RequireDiskRoomAsync(machines, cancel);

        // A join restarts the members in turn, which could stop etcd while one is away.
        static bool IsReady(MachineState? state) => state is { Hsm: MachineState.Active, IsBusy: false };
        var away = await FindFailingMemberAsync(machines, (peer, state) => IsReady(state) && view.HasCaughtUp(peer), cancel);
        if (away is not null)
        {
            return $"{away.Name} does not work. Start and unseal it, or remove it with `strongroom machine delete {away.Name}`";
        }

        // Add the machine only if the list is still the one that was checked above.
        var expected = Array.ConvertAll(machines, machine => (machine.Certificate, machine.Stage));
        var after = list.Change(all =>
        {
            var isUnchanged = all.Select(machine => (machine.Certificate, machine.Stage)).SequenceEqual(expected);
            return isUnchanged ? [.. all, wanted with { IsSecond = all.Length == 1 }] : all;
        });
        return after.Any(machine => machine.Certificate == wanted.Certificate) ? null : "another machine came first";
    }

    private async Task<SentAdmission> AdmitAsync(JoinRequest request, WirePendingRequest approved, CancellationToken cancel)
    {
        // Once the machine is a member, a stalled join no longer removes it.
        var machines = list.Change(request.Machine, machine => machine with { Stage = MachineStage.Member });
        if (!machines.Any(machine => machine.Certificate == request.Machine.Certificate))
        {
            throw new RefusalException("The join was undone just now.", Problem.Unavailable);
        }

        var admission = new HsmAdmission(layout, list.Cluster);
        var certificates = HsmCertificates.Parse(approved.Answer);
        return await admission.AdmitAsync(request.Application, certificates, PendingRequests.Credentials, cancel);
    }
}
