using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Strongroom.Aws.Logging;
using Strongroom.Deployment.Kms;
using Strongroom.Forwarding;
using Strongroom.Trail;

namespace Strongroom.Deployment.Trail;

/// <summary>The background work for this machine's log of calls. Each job has its own loop, so that a slow store or receiver does not delay the others.</summary>
/// <param name="time">The clock of the log. Pauses use the real one.</param>
public sealed class TrailService(Layout layout, CallLog calls, ILogger log, TimeProvider time)
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1),
        ShipEvery = TimeSpan.FromSeconds(20),
        FetchEvery = TimeSpan.FromMinutes(5);

    private readonly TrailFolders _folders = new(layout);

    // The last failure of each job that fails now.
    private readonly ConcurrentDictionary<string, string> _failures = [];

    private readonly TaskCompletionSource _lastMark = new();

    // Counts the signatures, so that each is sent on at once.
    private long _signed;

    /// <summary>The loops, for <see cref="Aws.Serving.WatchedLoops"/>.</summary>
    public (string Name, Func<CancellationToken, Task> Run)[] Loops =>
        [
            ("signing the log of calls", SignAsync),
            ("compressing the log of calls", KeepAsync),
            ("sending logs to the store", ShipAsync),
            ("fetching other logs", FetchAsync),
            ("forwarding calls", ForwardAsync),
        ];

    /// <summary>The jobs that fail now, each with its cause.</summary>
    public string[] Failures => [.. _failures.Select(job => $"{job.Key} fails: {job.Value}").Order(StringComparer.Ordinal)];

    private string Machine =>
        string.Concat(
            (DeploymentFile.Read(layout).Clusters.Select(cluster => cluster.Member?.Name).FirstOrDefault(name => name is not null) ?? Environment.MachineName)
                .Where(letter => letter is > ' ' and <= '~')
                .Take(64)
        );

    private async Task SignAsync(CancellationToken stop)
    {
        var (anchoring, commands, marker) = (new TrailAnchoring(layout), new CommandEvents(layout), default(TrailMarker));
        var (silence, looked) = (default(PollTimer?), default(DateTimeOffset?));
        await RepeatAsync("signing the log of calls", Second / 2, cancel => StepAsync(isLast: false, cancel), stop);
        using var limit = new CancellationTokenSource(Second);
        await TryAsync("signing the log of calls", cancel => StepAsync(isLast: true, cancel), limit.Token);
        _lastMark.TrySetResult();

        async Task StepAsync(bool isLast, CancellationToken cancel)
        {
            // Creating the log would bring back a DIR that was just removed.
            if (File.Exists(layout.DeploymentFile))
            {
                marker ??= new(calls.Open(), SignMarkAsync, TimeProvider.System) { Writer = () => (Machine, new KmsFiles(layout).Read()?.Server ?? "") };
                _folders.Link();
                var now = time.GetUtcNow();
                commands.MoveTo(calls, looked ?? DeploymentLogs.FindSigned(_folders.Own)?.Signature!.Head.Time ?? DateTimeOffset.MinValue, now);
                looked = now;
                await marker.RunAsync(isLast, cancel);
            }
        }

        async Task<MarkSignature?> SignMarkAsync(TrailMark mark, CancellationToken cancel)
        {
            var signature = await anchoring.SignAsync(calls.Open().Folder, mark, cancel);
            Interlocked.Add(ref _signed, signature is null ? 0 : 1);
            silence = signature is null ? silence ?? new PollTimer(TimeSpan.FromMinutes(1)) : null;
            return silence is { IsOver: true } ? throw new IOException(anchoring.Cause) : signature;
        }
    }

    private Task KeepAsync(CancellationToken stop)
    {
        var keeping = new TrailKeeping(_folders.Present, IsExpired, ReportDeletion);
        return RepeatAsync("compressing the log of calls", 3 * Second, cancel => Task.Run(() => keeping.Run(_folders.MaxBytes, cancel), cancel), stop);
    }

    private bool IsExpired(DateTimeOffset written) =>
        _folders.Retention is var retention
        && written + retention <= time.GetUtcNow()
        && PassedTime.Read(layout.TimeFile)?.IsOver(written + retention, retention) == true;

    private void ReportDeletion(TrailPart part) =>
        calls.Append(
            CallLog.EventOf(
                "Strongroom",
                "AwsServiceEvent",
                part.Form == PartForm.Gone ? "DeleteExpiredCalls" : "DeleteUsesOfKeys",
                new() { ["part"] = part.Name },
                time.GetUtcNow()
            )
        );

    private async Task ShipAsync(CancellationToken stop)
    {
        const string Job = "sending logs to the store for backups";
        var (shipping, sent, timer) = (new LogShipping(layout, IsExpired), 0L, new PollTimer(TimeSpan.Zero));
        await Background.RepeatAsync(Second / 2, TimeProvider.System, StepAsync, stop);

        // The machine may stop for good.
        using var last = new CancellationTokenSource(4 * Second);
        await _lastMark.Task.WaitAsync(last.Token);
        await TryAsync(Job, limit => SendAsync(withAuditLogs: true, limit), last.Token);

        // After a failure, only the timer starts the next attempt.
        Task StepAsync(CancellationToken cancel)
        {
            var (signed, isDue) = (Interlocked.Read(ref _signed), timer.IsOver);
            var isNew = signed != sent && !_failures.ContainsKey(Job);
            (timer, sent) = (isDue ? new PollTimer(ShipEvery) : timer, signed);
            return isDue || isNew ? TryAsync(Job, limit => SendAsync(isDue, limit), cancel) : Task.CompletedTask;
        }

        async Task SendAsync(bool withAuditLogs, CancellationToken cancel)
        {
            await shipping.SendCallsAsync(cancel);
            await (withAuditLogs ? shipping.SendAuditLogsAsync(cancel) : Task.CompletedTask);
        }
    }

    // Commands fetch too. This keeps them quick, and gives each log more copies.
    private Task FetchAsync(CancellationToken stop) =>
        Background.RepeatAfterPauseAsync(
            FetchEvery,
            TimeProvider.System,
            async cancel =>
            {
                if (DeploymentLogs.FindSigned(_folders.Own) is { Mark.Log: var own })
                {
                    await DeploymentLogs.TryFetchAsync(layout, own, cancel);
                    await TryAsync("deleting old copies of logs", _ => Task.Run(() => LogFetcher.Expire(_folders.Copies, IsExpired), cancel), cancel);
                }
            },
            stop
        );

    private async Task ForwardAsync(CancellationToken stop)
    {
        Dictionary<ForwardSettings, (TrailForwarder Forwarder, Task Sending)> running = [];
        await RepeatAsync("forwarding calls", Second, StepAsync, stop);
        foreach (var (forwarder, sending) in running.Values)
        {
            await sending;
            await forwarder.DisposeAsync();
        }

        async Task StepAsync(CancellationToken cancel)
        {
            ForwardSettings[] wanted =
            [
                .. DeploymentFile.Read(layout).Hsms.SelectMany(hsm => TrailForwarder.SettingsOf(layout, hsm)).DistinctBy(one => one.Name),
            ];
            foreach (var (settings, (forwarder, _)) in running.Where(one => one.Value.Sending.IsCompleted && !wanted.Contains(one.Key)).ToArray())
            {
                running.Remove(settings);
                await forwarder.DisposeAsync();
            }

            foreach (var settings in wanted.Where(one => running.All(other => other.Key.Name != one.Name || other.Value.Sending.IsCompleted)))
            {
                var forwarder = running.TryGetValue(settings, out var known) ? known.Forwarder : new(_folders.Own, Machine, settings);
                running[settings] = (
                    forwarder,
                    Task.Run(() => TryAsync($"forwarding calls to {settings.Name}", forwarder.SendAsync, cancel), CancellationToken.None)
                );
            }
        }
    }

    private Task RepeatAsync(string job, TimeSpan interval, Func<CancellationToken, Task> step, CancellationToken stop) =>
        Background.RepeatAsync(interval, TimeProvider.System, cancel => TryAsync(job, step, cancel), stop);

    private async Task TryAsync(string job, Func<CancellationToken, Task> step, CancellationToken cancel)
    {
        try
        {
            await step(cancel);
            _failures.TryRemove(job, out _);
        }
        catch (OperationCanceledException) when (cancel.IsCancellationRequested)
        {
            // The next start continues here.
        }
        catch (Exception failed)
            when (failed
                    is IOException
                        or UnauthorizedAccessException
                        or InvalidDataException
                        or DeploymentException
                        or System.Text.Json.JsonException
                        or InvalidOperationException
                        or ArgumentException
            )
        {
            if (_failures.GetValueOrDefault(job) != failed.Message)
            {
                log.TrailJobFailed(job, failed.Message);
            }

            _failures[job] = failed.Message;
        }
    }
}
