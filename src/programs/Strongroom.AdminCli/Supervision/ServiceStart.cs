using System.Collections.Concurrent;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Processes;

namespace Strongroom.AdminCli.Supervision;

/// <summary>
/// Does for an unattended service what people do after <c>strongroom up</c>. After every start of an HSM, it unseals the HSM with the stored passphrase.
/// It also reports to systemd when the service is ready, and the state of each HSM.
/// </summary>
internal sealed partial class ServiceStart(Layout layout, Systemd systemd, ILogger log)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    // The pause after the first refusal, which may have a temporary cause. Later pauses are longer, because a wrong passphrase stays wrong until
    // somebody replaces the file. The HSM never gets a wrong one, so these attempts don't count towards zeroizing.
    private static readonly RetryPause FirstPause = new(TimeSpan.FromSeconds(5), TimeSpan.FromMinutes(10));

    // After this time, the service reports that it is ready in any case. The unit's TimeoutStartSec is much longer.
    private static readonly TimeSpan ReadyTimeout = TimeSpan.FromMinutes(1);

    // If an HSM has ended this often since the service started, waiting does not help.
    private const int HopelessStarts = 3;
    private const int MaxCauseLength = 200;

    // The exit code of `strongroom-hsm unseal --detailed-exit-code`.
    private const int WrongPassphraseCode = 3;

    // The last attempt to unseal each HSM. Only RunAsync uses this field.
    private readonly Dictionary<string, Attempt> _attempts = [];

    // The result of each HSM's last attempt that has ended.
    private readonly ConcurrentDictionary<string, (int ExitCode, string Cause)> _results = new();

    // Replaced as a whole, so that other threads can read it without a lock.
    private volatile Dictionary<string, string?> _faults = [];

    /// <summary>Returns why the stored passphrase does not unseal an HSM. Null if nothing has failed. Thread-safe.</summary>
    public string? FindFault(string hsm) => _faults.GetValueOrDefault(hsm);

    /// <summary>Runs until it is cancelled. Without systemd there is nothing to do.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        await WatchAsync(stop);

        // Wait for the unseal processes, because systemd would leave them running (KillMode=process).
        IEnumerable<Task> unsealing = _attempts.Values.Select(attempt => attempt.Unsealed);
        await Task.WhenAll(unsealing).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // Report "ready" now. systemd restarts a service that never did so, even after `strongroom stop`.
        try
        {
            systemd.NotifyReady("stopping");
        }
        catch (SocketException error)
        {
            LookFailed(log, error.Message);
        }
    }

    private async Task WatchAsync(CancellationToken stop)
    {
        var reader = new StatusReader(layout);
        var passphraseFile = systemd.PassphraseFile;
        var began = Environment.TickCount64;
        string? reportedText = null;
        if (systemd.Listens || systemd.HasCredentialFolder)
        {
            // Every exception is only logged, because the supervisor must keep the HSMs running.
            await Background.RepeatAsync(Interval, TimeProvider.System, CheckAsync, _ => true, cause => LookFailed(log, cause), stop);
        }

        async Task CheckAsync(CancellationToken cancel)
        {
            // Kubernetes can deliver a secret after the start.
            passphraseFile = systemd.PassphraseFile;
            if (passphraseFile is null && !systemd.Listens)
            {
                return;
            }

            var status = await reader.ReadHsmsAsync(cancel);
            if (passphraseFile is not null)
            {
                StartAttempts(status.Hsms, passphraseFile, cancel);
            }

            _faults = status.Hsms.DistinctBy(hsm => hsm.Hsm).ToDictionary(hsm => hsm.Hsm, FaultOf);

            // Call WasRefused once per HSM. Its result can change, but the text and the readiness must agree.
            var hsms = status.Hsms.Select(hsm => (Status: hsm, IsRefused: WasRefused(hsm))).ToArray();

            // Report "ready" even if an HSM has failed. Otherwise systemd would end the other HSMs.
            var statusText = string.Join(", ", hsms.Select(hsm => Describe(hsm.Status, hsm.IsRefused)));
            var isOverdue = Environment.TickCount64 - began > ReadyTimeout.TotalMilliseconds;
            var areAllTried = hsms.All(hsm => IsDoneWaiting(hsm.Status, passphraseFile is not null, hsm.IsRefused));
            var wasReady = reportedText is not null;
            var isReady = wasReady || areAllTried || isOverdue;
            if (isReady && statusText != reportedText)
            {
                systemd.NotifyReady(statusText);
                reportedText = statusText;
            }
        }

        string? FaultOf(HsmStatus hsm)
        {
            if (passphraseFile is null)
            {
                return RootsOfTrust.NeedsPerson(hsm.RootOfTrust) ? systemd.PassphraseFault : null;
            }

            // A wrong passphrase is still wrong after a person has unsealed the HSM.
            var (exitCode, cause) = _results.GetValueOrDefault(hsm.Hsm);
            return IsFault(exitCode, hsm.State) ? cause : null;
        }
    }

    // Starts to unseal each HSM that needs it. Does not wait: one HSM's TPM or store must not delay the others.
    private void StartAttempts(IEnumerable<HsmStatus> hsms, string passphraseFile, CancellationToken cancel)
    {
        foreach (var hsm in hsms.Where(IsAttemptDue))
        {
            var rootVersion = RootOfTrustFiles.VersionOf(layout.Hsm(hsm.Id));
            var previous = _attempts.GetValueOrDefault(hsm.Hsm);
            var lastExitCode = _results.GetValueOrDefault(hsm.Hsm).ExitCode;
            if (!NeedsAttempt(hsm, hasNewRoot: rootVersion != previous?.RootVersion, lastExitCode))
            {
                continue;
            }

            // Each further attempt at the same HSM process doubles the pause twice.
            var pause = previous is not null && previous.Pid == hsm.Pid ? previous.Pause.Next.Next : FirstPause;
            var unsealed = UnsealAsync(hsm, passphraseFile, cancel);
            _attempts[hsm.Hsm] = new Attempt(unsealed, hsm.Pid, pause, Environment.TickCount64, WasRefused(hsm)) { RootVersion = rootVersion };
        }
    }

    // Whether to try the stored passphrase. Trying it on an active HSM reveals an outdated passphrase early.
    internal static bool NeedsAttempt(HsmStatus hsm, bool hasNewRoot, int lastExitCode)
    {
        var mayBeOutdated = RootsOfTrust.HasPassphrase(hsm.RootOfTrust) && (hasNewRoot || lastExitCode == WrongPassphraseCode);
        return hsm.State == HsmRunState.Sealed || (hsm.State == HsmRunState.Active && mayBeOutdated);
    }

    // A wrong passphrase is always a fault. Another failure to unseal is a fault only while the HSM is sealed.
    internal static bool IsFault(int exitCode, HsmRunState state) => exitCode == WrongPassphraseCode || (exitCode != 0 && state == HsmRunState.Sealed);

    // Whether the service has done all that it can for this HSM, so that waiting longer would not help.
    internal static bool IsDoneWaiting(HsmStatus hsm, bool hasPassphrase, bool wasRefused) =>
        hsm.State switch
        {
            HsmRunState.Down => hsm.Starts >= HopelessStarts,
            HsmRunState.Starting => false,
            HsmRunState.Sealed => !hasPassphrase || wasRefused,
            _ => true,
        };

    private bool IsAttemptDue(HsmStatus hsm) => !_attempts.TryGetValue(hsm.Hsm, out var last) || last.AllowsNext(hsm.Pid, Environment.TickCount64);

    private bool WasRefused(HsmStatus hsm) => _attempts.TryGetValue(hsm.Hsm, out var last) && last.WasRefusedBy(hsm.Pid);

    private static string Shorten(string text) => text.Length > MaxCauseLength ? text[..MaxCauseLength] + "…" : text;

    internal static string Describe(HsmStatus hsm, bool wasRefused) =>
        hsm switch
        {
            { State: HsmRunState.Sealed } when wasRefused => $"{hsm.Hsm} is sealed and refused the service's passphrase",
            { State: HsmRunState.Down or HsmRunState.Failed, Cause.Length: > 0 } => $"{hsm.Hsm} is {hsm.State.ToText()}: {Shorten(hsm.Cause)}",
            _ => $"{hsm.Hsm} is {hsm.State.ToText()}",
        };

    // Returns false if the attempt counts as a fault.
    private async Task<bool> UnsealAsync(HsmStatus hsm, string file, CancellationToken cancel)
    {
        var start = TerminalHsmCommands.StartInfoWithPassphrase(["unseal", "--detailed-exit-code", "--state", layout.Hsm(hsm.Id)], file);
        var (exitCode, _, errors) = await ChildProcess.CaptureAsync(start, input: default, cancel);
        var cause = errors.Trim().ReplaceLineEndings(" ");

        // Somebody may have unsealed the HSM meanwhile. It then refuses the right passphrase, which is not a fault.
        var hasFailed = IsFault(exitCode, hsm.State) && (exitCode == WrongPassphraseCode || !await IsUnsealedAsync(hsm.Hsm, cancel));
        if (hasFailed)
        {
            NotUnsealed(log, hsm.Hsm, cause);
        }

        _results[hsm.Hsm] = (hasFailed ? exitCode : 0, cause);
        return !hasFailed;
    }

    private async Task<bool> IsUnsealedAsync(string name, CancellationToken cancel)
    {
        var status = await new StatusReader(layout).ReadHsmsAsync(cancel);
        return status.Hsms.Any(hsm => hsm.Hsm == name && hsm.State.IsUnsealed());
    }

    [LoggerMessage(1020, LogLevel.Error, "{Hsm} was not unsealed with the passphrase of the service's credential: {Cause}")]
    private static partial void NotUnsealed(ILogger log, string hsm, string cause);

    [LoggerMessage(1021, LogLevel.Warning, "the HSMs' state could not be read, or not be told to systemd: {Cause}")]
    private static partial void LookFailed(ILogger log, string cause);

    /// <param name="Unsealed">Whether the HSM accepted the passphrase.</param>
    /// <param name="Pause">The time until the next attempt.</param>
    /// <param name="Began">When the attempt began, from Environment.TickCount64.</param>
    /// <param name="IsRepeated">Whether the HSM refused an earlier attempt.</param>
    internal sealed record Attempt(Task<bool> Unsealed, int Pid, RetryPause Pause, long Began, bool IsRepeated)
    {
        /// <inheritdoc cref="RootOfTrustFiles.VersionOf"/>
        public string? RootVersion { get; init; }

        // If an HSM was restarted after the last attempt, it can be tried again immediately.
        public bool AllowsNext(int pid, long now) => Unsealed.IsCompleted && (Pid != pid || now - Began > Pause.Length.TotalMilliseconds);

        // Whether the HSM process with this id has refused this attempt or an earlier one.
        public bool WasRefusedBy(int pid) => Pid == pid && (IsRepeated || Unsealed is { IsCompletedSuccessfully: true, Result: false });
    }
}
