using System.Collections.Concurrent;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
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
    private static readonly TimeSpan TriedWithin = TimeSpan.FromMinutes(1);

    // If an HSM has ended this often since the service started, waiting does not help.
    private const int HopelessStarts = 3;
    private const int MaxCauseLength = 200;

    // The exit code of `strongroom-hsm unseal --detailed-exit-code`.
    private const int WrongPassphrase = 3;

    // The last attempt to unseal each HSM. Only RunAsync uses this field.
    private readonly Dictionary<string, Attempt> _attempts = [];

    // The result of each HSM's last attempt that has ended.
    private readonly ConcurrentDictionary<string, (int ExitCode, string Cause)> _results = new();

    // Replaced as a whole.
    private volatile Dictionary<string, string?> _faults = [];

    /// <summary>Returns why the stored passphrase does not unseal an HSM. Null if nothing has failed. Thread-safe.</summary>
    public string? FindFault(string hsm) => _faults.GetValueOrDefault(hsm);

    /// <summary>Runs until it is cancelled. Without systemd there is nothing to do.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        await WatchAsync(stop);

        // systemd ends only the supervisor itself (KillMode=process), so the processes of all attempts must end first.
        await Task.WhenAll(_attempts.Values.Select(Task (attempt) => attempt.Unsealed)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // If a service ends before it has reported that it is ready, systemd starts it again, even if `strongroom stop` ended it. So it reports this now.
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
        var credential = systemd.PassphraseFile;
        var began = Environment.TickCount64;
        var told = (string?)null;
        if (systemd.Listens || systemd.HasCredentialFolder)
        {
            // The supervisor must keep the HSMs running, whatever fails here.
            await Background.RepeatAsync(Interval, TimeProvider.System, CheckAsync, _ => true, cause => LookFailed(log, cause), stop);
        }

        async Task CheckAsync(CancellationToken cancel)
        {
            // Kubernetes can deliver a secret after the start.
            credential = systemd.PassphraseFile;
            if (credential is null && !systemd.Listens)
            {
                return;
            }

            var status = await reader.ReadHsmsAsync(cancel);
            foreach (var hsm in status.Hsms.Where(hsm => credential is not null && hsm.State == HsmRunState.Sealed && MayTry(hsm)))
            {
                // Not awaited: an attempt can wait for the TPM or the store, and the other HSMs need their passphrases meanwhile.
                var pause = _attempts.TryGetValue(hsm.Hsm, out var last) && last.Pid == hsm.Pid ? last.Pause.Next.Next : FirstPause;
                _attempts[hsm.Hsm] = new Attempt(UnsealAsync(hsm.Hsm, credential!, cancel), hsm.Pid, pause, Environment.TickCount64, WasRefused(hsm));
            }

            _faults = status.Hsms.DistinctBy(hsm => hsm.Hsm).ToDictionary(hsm => hsm.Hsm, FaultOf);

            // The service is ready after it has tried to start each HSM. If one HSM can't start, systemd must not end the others.
            var text = string.Join(", ", status.Hsms.Select(Describe));
            if (text != told && (told is not null || status.Hsms.All(IsTried) || Environment.TickCount64 - began > TriedWithin.TotalMilliseconds))
            {
                systemd.NotifyReady(text);
                told = text;
            }
        }

        string? FaultOf(HsmStatus hsm)
        {
            if (credential is null)
            {
                return RootsOfTrust.NeedsPerson(hsm.RootOfTrust) ? systemd.PassphraseFault : null;
            }

            // A wrong passphrase is still wrong after a person has unsealed the HSM.
            var (exitCode, cause) = _results.GetValueOrDefault(hsm.Hsm);
            return exitCode == WrongPassphrase || (exitCode != 0 && hsm.State == HsmRunState.Sealed) ? cause : null;
        }

        bool IsTried(HsmStatus hsm) =>
            hsm.State switch
            {
                HsmRunState.Down => hsm.Starts >= HopelessStarts,
                HsmRunState.Starting => false,
                HsmRunState.Sealed => credential is null || WasRefused(hsm),
                _ => true,
            };
    }

    // If an HSM was restarted after the last attempt, it can be tried again immediately.
    private bool MayTry(HsmStatus hsm) =>
        !_attempts.TryGetValue(hsm.Hsm, out var last)
        || (last.Unsealed.IsCompleted && (last.Pid != hsm.Pid || Environment.TickCount64 - last.Began > last.Pause.Length.TotalMilliseconds));

    private bool WasRefused(HsmStatus hsm) =>
        _attempts.TryGetValue(hsm.Hsm, out var last)
        && last.Pid == hsm.Pid
        && (last.IsRepeated || last.Unsealed is { IsCompletedSuccessfully: true, Result: false });

    private string Describe(HsmStatus hsm) =>
        hsm switch
        {
            { State: HsmRunState.Sealed } when WasRefused(hsm) => $"{hsm.Hsm} is sealed and refused the service's passphrase",
            { State: HsmRunState.Down or HsmRunState.Failed, Cause.Length: > 0 } =>
                $"{hsm.Hsm} is {hsm.State.ToText()}: {(hsm.Cause.Length > MaxCauseLength ? hsm.Cause[..MaxCauseLength] + "…" : hsm.Cause)}",
            _ => $"{hsm.Hsm} is {hsm.State.ToText()}",
        };

    private async Task<bool> UnsealAsync(string hsm, string file, CancellationToken cancel)
    {
        var start = TerminalHsmCommands.FromFile(["unseal", "--detailed-exit-code", "--state", layout.Hsm(HsmId.Parse(hsm))], file);
        var (exitCode, said) = await ChildProcess.CaptureErrorsAsync(start, cancel);
        var cause = said.Trim().ReplaceLineEndings(" ");
        _results[hsm] = (exitCode, cause);
        if (exitCode != 0)
        {
            NotUnsealed(log, hsm, cause);
        }

        return exitCode == 0;
    }

    [LoggerMessage(1020, LogLevel.Error, "{Hsm} was not unsealed with the passphrase of the service's credential: {Cause}")]
    private static partial void NotUnsealed(ILogger log, string hsm, string cause);

    [LoggerMessage(1021, LogLevel.Warning, "the HSMs' state could not be read, or not be told to systemd: {Cause}")]
    private static partial void LookFailed(ILogger log, string cause);

    /// <param name="Unsealed">Whether the HSM accepted the passphrase.</param>
    /// <param name="Pause">The time until the next attempt.</param>
    /// <param name="Began">When the attempt began, from Environment.TickCount64.</param>
    /// <param name="IsRepeated">Whether the HSM refused an earlier attempt.</param>
    private sealed record Attempt(Task<bool> Unsealed, int Pid, RetryPause Pause, long Began, bool IsRepeated);
}
