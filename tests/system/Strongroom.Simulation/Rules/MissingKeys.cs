using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Status;
using Strongroom.Kms;
using Strongroom.Kms.Maintenance;
using Strongroom.Pkcs11;
using Strongroom.Store.Sealing;

namespace Strongroom.Simulation.Rules;

/// <summary>An old copy may need keys that were destroyed, or may lack newer ones. No other cause excuses its refusal.</summary>
internal static class MissingKeys
{
    public static async Task<bool> ExplainAsync(Site site, Exception failed) =>
        failed switch
        {
            RefusalException { Problem: Problem.KmsKeysMissing } => true,

            // An HSM gives these answers for other causes too.
            RefusalException { Problem: Problem.Other }
            or HsmRefusedException { Rv: Ckr.ActionProhibited }
            or BrokenRuleException { Rule: Operator.NoRecovery } => await AreMissingForKmsAsync(site) || await AreMissingForClusterAsync(site),
            _ => false,
        };

    private static async Task<bool> AreMissingForKmsAsync(Site site)
    {
        var status = await new StatusReader(site.Layout).ReadAsync(CancellationToken.None);
        return status.Kms?.Text == KmsServer.KeyMissing
            || new KeyCheck(new KmsFiles(site.Layout).Folder).Unusable.Count > 0
            || status.Hsms.All(hsm => hsm.Report.Module.LacksKmsKeys);
    }

    private static async Task<bool> AreMissingForClusterAsync(Site site)
    {
        foreach (var hsm in site.Hsms)
        {
            using var keys = await HsmKeys.ReadAsync(site, hsm);
            if ((await HsmKeys.ReadStoreAsync(keys.Store, "")).Any(record => !keys.Cluster.Has(Sealer.EpochOf(record.Value))))
            {
                return true;
            }
        }

        return false;
    }
}
