using Microsoft.Win32.SafeHandles;
using Strongroom.Audit;
using Strongroom.Files;
using Strongroom.HsmHost.Hardening;

namespace Strongroom.HsmHost.Lifecycle;

/// <summary>
/// A planned restart, in which the HSM hands its root key to the installed program. Anybody who can use the control socket may ask for it. So the caller
/// chooses nothing: not the program, not its environment, and not the files that it loads.
/// </summary>
internal sealed class RestartSteps(StateDirectory state, RunningHsm running, TrustInUse trust, StepRunner steps)
{
    private readonly TaskCompletionSource _planned = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // The descriptor of the next program. It is set once, before the restart is planned.
    private int _nextProgram;

    private InstalledProgram Program { get; } = new(Environment.ProcessPath!);

    private bool StartsWithoutPerson => !trust.Current.Kind.HasPassphrase() && trust.Current.Kind != RootOfTrustKind.Shares && !trust.IsRecovered;

    /// <summary>Completes when the HSM must stop for the restart.</summary>
    public Task Planned => _planned.Task;

    /// <summary>The pipe with the root key. Null until the HSM has stopped serving for a restart.</summary>
    public SafeFileHandle? Pipe { get; private set; }

    /// <summary>Plans a restart that keeps the HSM unsealed. Returns why that is not possible, or null.</summary>
    /// <exception cref="NotNowException">The HSM would not start again, even with its root of trust.</exception>
    public async Task<string?> PlanAsync(RestartRequest request, CancellationToken cancel)
    {
        // Keep the program file open, so that the file that is checked is also the one that runs. Otherwise the HSM's
        // user could pause this process until root has installed another file.
        using var pinned = Program.Pin();
        if (FindObstacle(request.Program) is { } obstacle)
        {
            await CheckProgramStartsAsync(request, cancel);
            return ProtocolText.Cut(obstacle);
        }

        // This runs outside of a step, so that a slow start delays no other request.
        var version = await TryStartAsync(cancel);
        if (version < Version.Parse(Product.Version))
        {
            return $"the installed version {version} is older than the running {Product.Version}";
        }

        if (Program.DescribeHash() is not { } hash)
        {
            return ProtocolText.Cut($"{Program.Path}.sha256 is missing or older than the program. As root, write it with sha256sum");
        }

        var eventText = $"handed over to version {version}, {hash}";
        return request.CheckOnly ? null : await steps.RunAsync(() => LogAndPlanAsync(request.Program, pinned, eventText), cancel);
    }

    /// <summary>Puts the root key in a pipe for a planned restart. Call it after the cluster's last commit.</summary>
    public void SendKeyIfPlanned()
    {
        if (Planned.IsCompleted && !steps.Failed.IsCompleted)
        {
            Pipe = HandedKey.Send(running.Root!, state.Hsm, trust, running.Cluster!.Anchor.Newest, _nextProgram);
        }
    }

    /// <summary>Runs the next program with the root key. Returns only if that has failed, and says why.</summary>
    public string ExecNextProgram(string[] arguments)
    {
        Directory.SetCurrentDirectory("/");
        var keyDescriptor = KeyPipe.KeepOpenAcrossExec((int)Pipe!.DangerousGetHandle());
        var programDescriptor = KeyPipe.KeepOpenAcrossExec(_nextProgram);
        string[] command = [Program.Path, .. arguments, "--key-from", $"{keyDescriptor}"];
        return ProcessImage.Replace($"/proc/self/fd/{programDescriptor}", command, ClosedStart.ListCleanVariables());
    }

    private async Task<string?> LogAndPlanAsync(string requestedProgram, SafeFileHandle pinned, string eventText)
    {
        if (FindObstacle(requestedProgram) is { } obstacle)
        {
            return ProtocolText.Cut(obstacle);
        }

        if (!Program.IsStillInstalled(pinned) || Planned.IsCompleted)
        {
            throw new NotNowException("the program is being replaced, or the HSM restarts already. Try again");
        }

        await running.RecordAsync(AuditOperation.Unseal, eventText);
        _nextProgram = (int)pinned.DangerousGetHandle();
        pinned.SetHandleAsInvalid(); // Keeps the descriptor open when the caller disposes the handle.
        _planned.SetResult();
        return null;
    }

    // If the root key can't be handed over, the caller may stop and start the HSM instead. Checks that it would start.
    private async Task CheckProgramStartsAsync(RestartRequest request, CancellationToken cancel)
    {
        var restartsWithoutKey = running.State == HsmState.Active && (StartsWithoutPerson || !running.Cluster!.Module.Cluster.AllowsUnsealedRestart);
        var checksOwnProgram = request.CheckOnly && request.Program == Program.Path;
        if (restartsWithoutKey && checksOwnProgram && HandedKey.HasSameHsmAndModule(state.Hsm, state.ReadSettingsAgain()))
        {
            await TryStartAsync(cancel);
        }
    }

    private async Task<Version> TryStartAsync(CancellationToken cancel)
    {
        try
        {
            return await Program.TryStartAsync(state.Path, state.Hsm.Fips, cancel);
        }
        catch (StartRefusedException refused)
        {
            throw new NotNowException(refused.Message);
        }
    }

    // Returns why the HSM can't hand its root key to this program in a restart, or null if it can.
    private string? FindObstacle(string requestedProgram)
    {
        if (running is not { State: HsmState.Active or HsmState.Initialized, Cluster: { } cluster })
        {
            return "it does not serve";
        }

        if (StartsWithoutPerson)
        {
            return "it starts without a person";
        }

        if (!cluster.Module.Cluster.AllowsUnsealedRestart)
        {
            return "the cluster's setting restart-unsealed is off";
        }

        if (requestedProgram != Program.Path)
        {
            return $"it runs {Program.Path}, and hands its key to no other path";
        }

        if (cluster.Anchor.IsLost || state.Used.FindLost() is not [])
        {
            throw new NotNowException("files in its folder were deleted or changed. `strongroom status` says how to repair them");
        }

        return HandedKey.HasSameHsmAndModule(state.Hsm, state.ReadSettingsAgain())
            ? Program.FindExposure(state.Hsm.Fips)
            : "hsm.json names another FIPS module";
    }
}
