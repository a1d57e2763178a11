using Strongroom.Pkcs11;
using Strongroom.Simulation.Acts;

namespace Strongroom.Simulation.Stories;

/// <summary>Runs acts with their faults, records acknowledged changes in the model, and checks the rules afterwards.</summary>
internal sealed class StepRunner(Site site)
{
    // The default of the setting revocation-within.
    private static readonly TimeSpan KnownEverywhere = TimeSpan.FromSeconds(1.1);

    private readonly Model _model = site.Model;

    // Every state that a backup may have seen since the last check.
    private Facts _possible = site.Model.Facts;

    public async Task RunAsync(Step step, Plan plan)
    {
        try
        {
            await (plan.BeforeAsync?.Invoke() ?? Task.CompletedTask);
            if (step.Fault == Fault.TooFewAdmins)
            {
                await RequireRefusalAsync(plan);
                await CheckAsync();
            }
            else if (step.Fault == Fault.WrongClock ? await TryWithWrongClockAsync(step, plan) : step.Write > 0 && await TryWithFaultAsync(step, plan))
            {
                await CheckAsync(plan);
            }
            else
            {
                await FinishAsync(plan, isRepeated: step.Fault is not (Fault.None or Fault.TogetherWithNext));
            }
        }
        catch (Exception failed) when (plan.MayNeedRestore)
        {
            Transcript.Add(failed.Message);
            if (!await MissingKeys.ExplainAsync(site, failed))
            {
                throw;
            }

            await RunAsync(step with { Fault = Fault.None, Write = 0 }, RestoreActs.Restore(site));
        }

        site.Operator.MayEnrolKms = site.Operator.HasOldFiles = false;
    }

    /// <summary>Each act may fail because of the other. If both change one subject, either may be the last.</summary>
    public async Task RunTogetherAsync(Plan one, Plan other)
    {
        var (began, plans) = (DateTimeOffset.UtcNow, new[] { one, other });
        var results = await Task.WhenAll(
            plans.Select(plan => TryAsync(plan, failed => FaultRules.IsRefusal(failed, CancellationToken.None), CancellationToken.None))
        );
        var isConflict = one.Change is { } change && change.Subject == other.Change?.Subject;
        Plan[] acknowledged = [.. plans.Where((_, index) => results[index] && !isConflict).OrderBy(plan => plan.Change?.State == Facts.Absent)];
        Array.ForEach(acknowledged, plan => Acknowledge(plan, began));
        await CheckAsync(acknowledged);
    }

    public async Task CheckAsync(params Plan[] acknowledged)
    {
        await (acknowledged is [{ ChangesNothing: true }] ? Task.CompletedTask : site.Machine.PassAsync(KnownEverywhere));
        await site.AtAsync(site.Hosts.Where(host => host.IsCutOff), () => MachineActs.CheckCutOffAsync(site));
        var statuses = await site.Operator.RepairAsync();
        var epoch = statuses.SelectMany(status => status.Hsms).Max(hsm => hsm.Epoch);
        BrokenRuleException.ThrowIf(
            acknowledged.Any(plan => plan.BeginsEpoch) && epoch <= _model.Epoch,
            "the cluster keeps a key that it must replace",
            $"epoch {epoch}"
        );
        _model.Epoch = epoch;
        await RestartProgramsIfNeededAsync();
        await site.AtAsync(site.Serving, async () =>
        {
            await ObserveAsync();
            await (acknowledged is [{ ChangesNothing: true }] ? Task.CompletedTask : TrustActs.CheckAsync(site));
        });
        site.Backups.Follow(_possible.Or(_model.Facts));
        statuses.ForEach(site.Backups.Check);
        foreach (var plan in acknowledged)
        {
            await (plan.CheckAsync?.Invoke() ?? Task.CompletedTask);
        }

        if (_model.MayLackLogs)
        {
            _model.ExcuseLogsUntil(DateTimeOffset.UtcNow);
        }

        (_possible, _model.MayLackLogs) = (_model.Facts, false);
    }

    private async Task RestartProgramsIfNeededAsync()
    {
        if (_model.MustRestartPrograms)
        {
            _model.MustRestartPrograms = false;
            await site.ReconnectAsync();
        }
    }

    private async Task ObserveAsync()
    {
        await site.Programs.ConnectAsync();
        await site.Programs.RequireLoginsAsync();
        await ClusterKeyActs.CheckAsync(site);
        await KmsKeyActs.CheckAsync(site);
        await KmipActs.CheckAsync(site);
        await UserActs.CheckAsync(site);
        await HsmActs.CheckAsync(site);
        await SessionActs.CheckAsync(site);
        await VaultActs.CheckAsync(site);
        await MtlsActs.CheckAsync(site);
    }

    private async Task FinishAsync(Plan plan, bool isRepeated)
    {
        // Programs look before they repeat a change. People just repeat a command.
        if (isRepeated && plan.Change is var (subject, state))
        {
            await CheckAsync();
            if (_model.Facts[subject].Contains(state))
            {
                return;
            }
        }

        var began = DateTimeOffset.UtcNow;
        await plan.RunAsync(CancellationToken.None);
        Acknowledge(plan, began);
        await CheckAsync(plan);
    }

    private async Task RequireRefusalAsync(Plan plan)
    {
        site.Admins.AreTooFew = true;
        try
        {
            await plan.RunAsync(CancellationToken.None);
        }
        catch (Exception refusal) when (refusal.GetBaseException() is HsmRefusedException { Rv: Ckr.FunctionRejected })
        {
            site.Admins.AreTooFew = false;
            return;
        }

        throw new BrokenRuleException("an act happened without its approvals", plan.Text);
    }

    private async Task<bool> TryWithWrongClockAsync(Step step, Plan plan)
    {
        var error = TimeSpan.FromDays(step.Number % 2 == 0 ? step.Number + 1 : -step.Number);
        _model.ExcuseLogsUntil(DateTimeOffset.MaxValue);
        Clock.Jump(error);
        var isAcknowledged = await TryAsync(plan, failed => FaultRules.IsRefusal(failed, CancellationToken.None), CancellationToken.None);
        await site.Machine.PassAsync(TimeSpan.FromMinutes(1));
        Clock.Jump(-error);
        await site.ReconnectAsync();
        await site.Machine.PassAsync(TimeSpan.FromMinutes(1));
        if (isAcknowledged)
        {
            // The log has the wrong date, so the evidence of a period may lack the act.
            Acknowledge(plan with { Logs = null }, default);
        }

        return isAcknowledged;
    }

    // Returns whether the act was acknowledged.
    private async Task<bool> TryWithFaultAsync(Step step, Plan plan)
    {
        using var ending = new CancellationTokenSource();
        var (began, crashes) = (DateTimeOffset.UtcNow, step.Fault is Fault.Kill or Fault.PowerLoss && site.Machine is OneProcess);
        var fault = step.Fault switch
        {
            Fault.FullDisk => MachineState.DiskFull,
            Fault.StoreFails => MachineState.StoreFails,
            Fault.CtrlC => MachineState.NoFault,
            _ => MachineState.Kill,
        };
        _model.MayLackLogs |= step.Fault != Fault.CtrlC;
        Disk.FailAt(step.Write, fault, () =>
        {
            Transcript.Add($"{step.Fault} begins");
            _ = crashes || step.Fault == Fault.CtrlC ? ending.CancelAsync() : null;
            if (crashes)
            {
                Disk.Crash(losesUnsynced: step.Fault == Fault.PowerLoss);
            }
        });
        (step.Fault == Fault.StoreFails ? site.Machine.Etcd : null)?.Kill();

        // Some commands wait until the fault has ended.
        var running = TryAsync(
            plan,
            failed => (crashes && ending.IsCancellationRequested) || (HasBegun() && FaultRules.IsRefusal(failed, ending.Token)),
            ending.Token
        );
        await ((Task)running).WaitAsync(TimeSpan.FromSeconds(20)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var isBeforeCrash = running.IsCompleted && !ending.IsCancellationRequested;
        if (step.Fault is Fault.FullDisk or Fault.StoreFails && running.IsCompleted && HasBegun())
        {
            await RestartProgramsIfNeededAsync();
            await site.AtAsync(site.Serving, () => FaultRules.CompareStatusWithCallsAsync(site));
        }

        Disk.EndFault();
        await (site.Machine.Etcd?.StartAsync() ?? Task.CompletedTask);
        var isAcknowledged = await running && (isBeforeCrash || !crashes);
        if (isAcknowledged)
        {
            Acknowledge(plan, began);
        }

        if (crashes)
        {
            await RestartAsync(step.Fault);
        }

        await site.Machine.PassAsync(TimeSpan.FromSeconds(5));
        await site.Operator.UnsealAsync();
        await site.Machine.PassAsync(TimeSpan.FromSeconds(5));
        return isAcknowledged;

        bool HasBegun() => MachineState.Shared.WritesLeft <= 0 || (step.Fault == Fault.StoreFails && site.Machine.Etcd is not null);
    }

    private async Task RestartAsync(Fault crash)
    {
        await site.StopAsync();
        Bounds.RequireClosedDatabases();
        Disk.ReturnToCrash();
        if (crash == Fault.PowerLoss)
        {
            Clock.Reboot();
        }

        Transcript.Add("the programs start with the disk as the crash has left it");
        await site.StartAsync();
    }

    // Returns whether the act was acknowledged. A failure that is not excused ends the story.
    private async Task<bool> TryAsync(Plan plan, Func<Exception, bool> isExcused, CancellationToken cancel)
    {
        _model.Facts = plan.Change is var (subject, state) ? _model.Facts.Allowing(subject, state) : _model.Facts;
        try
        {
            await Task.Run(() => plan.RunAsync(cancel), CancellationToken.None);
            return true;
        }
        catch (Exception failed) when (failed is not BrokenRuleException && isExcused(failed))
        {
            Transcript.Add($"the act has failed: {failed.Message}");
            return false;
        }
    }

    private void Acknowledge(Plan plan, DateTimeOffset began)
    {
        _model.Facts = plan.Change is var (subject, state) ? _model.Facts.With(subject, state) : _model.Facts;
        _model.Logged.AddRange(plan.Logs is { } operation ? [(operation, began)] : []);
        plan.Acknowledged?.Invoke();
    }
}
