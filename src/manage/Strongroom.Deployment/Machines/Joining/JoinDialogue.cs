using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Machines.Etcd;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Store;

namespace Strongroom.Deployment.Machines.Joining;

/// <summary>On a new machine: repeats its request until <see cref="MachineAdmission"/> admits it, and starts its member of etcd when the others trust it.</summary>
internal sealed class JoinDialogue(Layout layout, MachinePort inviter, IProgress<ProgressReport> progress, TimeProvider time)
{
    // The cluster undoes a join after three minutes, and it can be repeated then.
    private static readonly TimeSpan MaxStandstill = TimeSpan.FromMinutes(2);

    /// <summary>Repeats the request until it is admitted. If the join stalls, this undoes it and throws.</summary>
    /// <param name="waits">Whether to wait for the admins. Otherwise this fails until they have approved.</param>
    public async Task<JoinAnswer> RunAsync(JoinRequest request, bool waits, CancellationToken cancel)
    {
        var stallTimer = new PollTimer(MaxStandstill, time);
        var lastWaitsFor = ""; // Empty before the first answer.
        var waitsForMember = false;
        var poll = new PollTimer(TimeSpan.MaxValue, time) { Interval = TimeSpan.FromSeconds(0.5) };
        while (!stallTimer.IsOver)
        {
            var answer = await StepAsync(request, cancel);
            if (answer.Admission is not null)
            {
                return answer;
            }

            if (answer.NeedsAdmins && !waits)
            {
                throw PendingRequests.WaitingError(answer.WaitsFor);
            }

            waitsForMember = answer.Machines is not null;
            var isNewWait = answer.WaitsFor != lastWaitsFor;
            if (isNewWait)
            {
                ShowWait(answer, isFirst: lastWaitsFor is "");
                lastWaitsFor = answer.WaitsFor;
            }

            // Restart the time limit while admins must approve, and whenever the local etcd member reaches a new step.
            if (answer.NeedsAdmins || (isNewWait && waitsForMember))
            {
                stallTimer = new(MaxStandstill + answer.CopyTime, time);
            }

            request = request with { IsOpen = request.IsOpen || answer.NeedsAdmins };
            await poll.PauseAsync(cancel);
        }

        // Read etcd's log before the join is undone, because that adds unrelated errors to it.
        string[] ReadEtcdLog() => LogTail.Read(MachineList.Require(layout).Files.Log, 100);
        var stall = waitsForMember ? JoinStall.OfMember(ReadEtcdLog()) : JoinStall.OfCluster(lastWaitsFor);
        await ((Task)AskAsync("undo", request, cancel)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        throw new RefusalException(
            $"{request.Machine.Name} has not joined: {stall.Cause}",
            $"{stall.Step} Then repeat the command. The approvals stay valid for a day."
        );
    }

    private void ShowWait(JoinAnswer answer, bool isFirst)
    {
        var advice = isFirst ? $" {PendingRequests.HowToApprove}" : "";
        progress.Line(answer.NeedsAdmins ? $"The {answer.WaitsFor}.{advice}" : $"Waiting: {answer.WaitsFor.TrimEnd('.')}.");
    }

    // Sends the request once. If the answer lists the machines, it also starts this machine's etcd member.
    // A temporary failure does not throw. It becomes an answer that says what to wait for.
    private async Task<JoinAnswer> StepAsync(JoinRequest request, CancellationToken cancel)
    {
        try
        {
            var answer = await AskAsync("join", request, cancel);
            if (answer.Machines is { } machines)
            {
                var list = MachineList.Require(layout);
                list.SaveAndTrust(machines);
                using var etcd = MemberView.Connect(list.Files);
                var view = await MemberView.ReadAsync(etcd, machines, cancel);
                bool IsConfigured() => list.Member.Peers is not null && list.Files.IsTrustLoaded;
                if (view.Voter is not null && (view.Find(request.Machine) is null || !IsConfigured()))
                {
                    await new OwnMember(layout, list, time).JoinAsync(etcd, request.Machine, machines, cancel);
                }
            }

            return answer;
        }
        catch (Exception transient) when (transient is RefusalException { Problem: not Problem.Rejected } or StoreAwayException)
        {
            // etcd takes one learner at a time, and only when all members have been connected for some seconds.
            var isEtcdNotReady =
                transient.Message.Contains("too many learner", StringComparison.Ordinal)
                || transient.Message.Contains("unhealthy cluster", StringComparison.Ordinal);
            return new(isEtcdNotReady ? "etcd is not ready for another member" : transient.Message);
        }
    }

    private Task<JoinAnswer> AskAsync(string path, JoinRequest request, CancellationToken cancel) =>
        inviter.AskAsync(path, request, JoinJson.Default.JoinRequest, JoinJson.Default.JoinAnswer, cancel);
}
