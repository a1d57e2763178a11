using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Processes;

namespace Strongroom.Deployment.Hsms;

/// <summary>Tries the FIPS modules of HSMs. A running HSM has loaded its module, so a changed file would otherwise show only at the next start.</summary>
public static class FipsTrial
{
    private static readonly TimeSpan TrialWithin = TimeSpan.FromSeconds(60);

    /// <summary>Returns why the HSM would fail at its next start because of its FIPS provider, or null.</summary>
    public static async Task<string?> FindObstacleAsync(Layout layout, HsmStatus hsm, CancellationToken cancel)
    {
        if (FipsFiles.Of(layout, hsm.Id) is { } fips)
        {
            return await fips.FindFaultAsync(layout, cancel);
        }

        return hsm.Report.Module.Fips is { RequiresProvider: true } ? "its cluster requires a FIPS provider, and its hsm.json names none" : null;
    }

    public static string HowToRepair(Layout layout) => $"Repair the module, or name another one:\n    {FipsFiles.FormatEnableCommand(layout)}";

    /// <summary>Loads the module in a new process, as the start of an HSM does. Returns why that fails, or null.</summary>
    public static async Task<string?> FindFaultAsync(this FipsFiles fips, Layout layout, CancellationToken cancel)
    {
        // The systemd service can't read all folders that this process can.
        string? ExplainUnreadableFile() => FipsFiles.ExplainUnreadable(fips.Module) ?? FipsFiles.ExplainUnreadable(fips.Config);
        if (ServiceUnit.FindInstalled(layout) is not null && ExplainUnreadableFile() is { } cause)
        {
            return cause;
        }

        var start = HsmProgram.StartInfo(["try-fips", "--fips-module", fips.Module, "--fips-config", fips.Config]);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(TrialWithin);
        try
        {
            var (exitCode, _, errors) = await ChildProcess.CaptureAsync(start, input: default, limit.Token);
            return exitCode switch
            {
                0 => null,
                2 => errors.Replace("strongroom-hsm: ", "", StringComparison.Ordinal).Trim().TrimEnd('.'),
                _ => $"the FIPS module {fips.Module} ends the process with the status {exitCode}",
            };
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            return $"the FIPS module {fips.Module} does not load within {TrialWithin.TotalSeconds:0} s";
        }
    }
}
