using Strongroom.Client;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Deployment.Clusters.Approvals;

/// <summary>Refuses wrong passwords before a procedure changes anything.</summary>
/// <remarks>The HSM checks them again when it makes the change.</remarks>
public sealed class AdminPasswordCheck(Layout layout, IProgress<ProgressReport> progress)
{
    private readonly ClusterControl _clusters = new(layout);

    /// <summary>Checks the passwords at a serving HSM. Fewer admins than the quorum are fine: a request can follow.</summary>
    public async Task CheckForChangeAsync(DeployedCluster cluster, WireAdminWord[] credentials, CancellationToken cancel)
    {
        var named = Array.FindAll(credentials, credential => credential.User is not "");
        if (named is [] || _clusters.Hsms(cluster) is [])
        {
            return;
        }

        var hsm = await _clusters.ServingHsmAsync(cluster, except: null, cancel);
        if (await CheckAtHsmAsync(hsm, named, copy: "", needsQuorum: false, cancel) is { } obstacle)
        {
            progress.Note($"{obstacle} If a later step refuses them, repeat the command. A wrong password loses nothing.");
        }
    }

    /// <summary>Checks the passwords before the admins accept a store. Also refuses too few admins.</summary>
    /// <param name="copy">A SQLite copy of that store. Empty if the HSM already waits for the acceptance.</param>
    /// <returns>Why the HSM can't check them now. Null if they are right.</returns>
    public Task<string?> CheckForAcceptanceAsync(HsmRecord hsm, WireAdminWord[] credentials, string copy, CancellationToken cancel) =>
        CheckAtHsmAsync(hsm, credentials, copy, needsQuorum: true, cancel);

    private async Task<string?> CheckAtHsmAsync(HsmRecord hsm, WireAdminWord[] credentials, string copy, bool needsQuorum, CancellationToken cancel)
    {
        try
        {
            await using var control = new ControlClient(_clusters.ControlSocket(hsm));
            await control.CheckAdminsAsync(credentials, copy, cancel);
            return null;
        }
        catch (HsmRefusedException refused) when (!IsAboutAdmins(refused))
        {
            return DescribeObstacle(refused.Cause);
        }
        catch (HsmUnreachableException)
        {
            return DescribeObstacle("it does not answer");
        }

        bool IsAboutAdmins(HsmRefusedException refused) =>
            refused.Rv is Ckr.PinIncorrect or Ckr.PinLocked || (needsQuorum && refused.Reason == RefusalReason.TooFewAdmins);

        string DescribeObstacle(string cause) => $"{hsm.Hsm} can't check the passwords yet: {cause.TrimEnd('.')}.";
    }
}
