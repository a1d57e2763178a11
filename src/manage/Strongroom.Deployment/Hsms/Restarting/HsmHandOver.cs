using Strongroom.Client;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Procedures;
using Strongroom.Pkcs11;

namespace Strongroom.Deployment.Hsms.Restarting;

/// <summary>Asks an HSM to restart without being sealed. The HSM itself decides whether that is safe.</summary>
internal sealed class HsmHandOver(Layout layout, TimeProvider time)
{
    private static readonly TimeSpan StartsWithin = TimeSpan.FromMinutes(1);

    /// <summary>Returns why a restart would seal the HSM, or null.</summary>
    /// <exception cref="RefusalException">The HSM would not start again at all.</exception>
    public Task<string?> FindObstacleAsync(HsmRecord hsm, CancellationToken cancel) => RequestRestartAsync(hsm, checkOnly: true, cancel);

    /// <summary>Returns null when the installed program has begun to start. Otherwise returns why the HSM has not restarted.</summary>
    /// <inheritdoc cref="FindObstacleAsync" path="/exception"/>
    public async Task<string?> TryRestartAsync(HsmRecord hsm, CancellationToken cancel)
    {
        var files = new HsmClusterFiles(layout, hsm.Id);
        var previousStart = files.LastStart;
        if (await RequestRestartAsync(hsm, checkOnly: false, cancel) is { } obstacle)
        {
            return obstacle;
        }

        var hasStarted = await new PollTimer(StartsWithin, time).WaitUntilAsync(() => files.LastStart != previousStart, cancel);
        return hasStarted ? null : "it has not ended";
    }

    // Returns why the HSM can't restart itself and stay unsealed, or null if it can.
    private async Task<string?> RequestRestartAsync(HsmRecord hsm, bool checkOnly, CancellationToken cancel)
    {
        try
        {
            await using var control = new ControlClient(layout.ControlSocket(hsm.Id));
            return await control.RestartAsync(InstalledPrograms.Hsm, checkOnly, cancel);
        }
        catch (HsmRefusedException refused) when (refused.Rv is Ckr.ActionProhibited or Ckr.ArgumentsBad)
        {
            throw new RefusalException($"{hsm.Hsm} is not restarted, because it would not start again: {refused.Cause}", inner: refused);
        }
        catch (HsmRefusedException refused)
        {
            return refused.Cause;
        }
        catch (HsmUnreachableException)
        {
            return "it does not answer";
        }
    }
}
