using System.Text;
using Microsoft.Extensions.Logging;
using Strongroom.Aws.Logging;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Servers.ControlPlane;
using Strongroom.Deployment.Servers.Trail.Reading;
using Strongroom.Trail;

namespace Strongroom.Deployment.Servers.Trail.Delivering;

/// <summary>The servers' background work for this machine's trail: they mark, compress and delete its parts.</summary>
/// <param name="time">The clock of the log. Pauses use the real one.</param>
public sealed class TrailService(Layout layout, CallLog calls, ControlPlaneClient control, ILogger log, TimeProvider time)
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private readonly TrailFolders _folders = new(layout);
    private readonly TrailJobs _jobs = new(log);

    // Until when a cut of the log is reported, by Environment.TickCount64.
    private long _cutUntil;

    // Until when the log must stay closed, by the same clock.
    private long _closedUntil;
    private volatile bool _isClosed;

    /// <summary>Whether calls are refused, because the machine leaves its cluster.</summary>
    public bool IsClosed => _isClosed;

    /// <summary>The loops, for <see cref="Aws.Serving.WatchedLoops"/>.</summary>
    public (string Name, Func<CancellationToken, Task> Run)[] Loops => [("signing the trail", SignAsync), ("compressing the trail", CompressAndExpireAsync)];

    /// <summary>The jobs that fail now, and a cut of the log within the last day.</summary>
    public ReportedFinding[] Findings =>
        Environment.TickCount64 < Volatile.Read(ref _cutUntil)
            ? [.. _jobs.Failures, new(FindingKind.TrailCut.Code, "trail", FindingKind.TrailCut.Clause)]
            : _jobs.Failures;

    /// <summary>Closes the log for the erasure of this machine's HSM. If an HSM still signs after a minute, the log opens again.</summary>
    public void Close() => Volatile.Write(ref _closedUntil, Environment.TickCount64 + TimeSpan.MillisecondsPerMinute);

    private async Task SignAsync(CancellationToken stop)
    {
        var commands = new CommandEvents(layout);
        TrailMarker? marker = null;
        DateTimeOffset? commandsMovedAt = null;
        await _jobs.RepeatAsync("signing the trail", Second / 2, cancel => StepAsync(isLast: false, cancel), stop);

        // The servers are stopping, so sign a last time.
        using var limit = new CancellationTokenSource(Second);
        await _jobs.TryAsync("signing the trail", cancel => StepAsync(isLast: true, cancel), limit.Token);
        await _jobs.TryAsync("ending the trail", cancel => control.AskAsync(ControlRequests.EndTrail, cancel), CancellationToken.None);

        async Task StepAsync(bool isLast, CancellationToken cancel)
        {
            if (!_folders.HasDeployment)
            {
                return; // Opening the log would create the folder of a deployment that was just removed.
            }

            marker ??= new(calls.Open(), SignMarkAsync, TimeProvider.System)
            {
                ReportTruncation = () => Volatile.Write(ref _cutUntil, Environment.TickCount64 + TimeSpan.MillisecondsPerDay),
                Writer = () => (control.Ask(ControlRequests.DescribeMachine).Name, new KmsFiles(layout).Read()?.Server ?? ""),
            };
            var mustStayClosed = Environment.TickCount64 < Volatile.Read(ref _closedUntil);
            _isClosed = mustStayClosed || calls.Open().IsClosed;
            if (_isClosed)
            {
                await new TrailClosure(calls.Open(), marker, EncodeServiceEvent).RunAsync(mustStayClosed, cancel);
                return;
            }

            var now = time.GetUtcNow();
            var since = commandsMovedAt ?? DeploymentLogs.FindSignedMark(_folders.LocalLog)?.Signature!.Head.Time;
            commands.MoveTo(calls, since ?? DateTimeOffset.MinValue, now);
            commandsMovedAt = now;
            await marker.RunAsync(isLast, cancel);
        }
    }

    private async Task<MarkSignature?> SignMarkAsync(TrailMark mark, CancellationToken cancel) =>
        await control.AskAsync(ControlRequests.SignMark, mark, cancel) is { } signature ? MarkSignature.Parse(Encoding.UTF8.GetBytes(signature)) : null;

    private byte[] EncodeServiceEvent(string name) =>
        Encoding.UTF8.GetBytes(CallLog.CreateInternalEvent("Strongroom", "AwsServiceEvent", name, [], time.GetUtcNow()).ToJsonString());

    private Task CompressAndExpireAsync(CancellationToken stop)
    {
        var keeping = new TrailKeeping(_folders.LocalLog, IsExpired, ReportDeletion)
        {
            IsTooLarge = bytes => control.Ask(ControlRequests.IsTrailTooLarge, bytes),
            ListStored = () => control.Ask(ControlRequests.ListStoredParts),
        };
        return _jobs.RepeatAsync("compressing the trail", 3 * Second, cancel => Task.Run(() => keeping.Run(_folders.MaxBytes, cancel), cancel), stop);
    }

    // Checks the local retention first. The control plane then checks the approved one, and that the time has passed.
    private bool IsExpired(DateTimeOffset written) => written + _folders.Retention <= time.GetUtcNow() && control.Ask(ControlRequests.IsExpired, written);

    private void ReportDeletion(TrailPart part)
    {
        var name = part.Form == PartForm.Gone ? "DeleteExpiredCalls" : "DeleteUsesOfKeys";
        calls.Append(CallLog.CreateInternalEvent("Strongroom", "AwsServiceEvent", name, new() { ["part"] = part.Name }, time.GetUtcNow()));
    }
}
