namespace Strongroom.Simulation.Acts;

/// <summary>
/// After a rotation and the retention, an old copy must open no key. That includes the keys that still exist, because a copy can't show which ones are deleted
/// later: docs/operate/cluster-key.md and docs/use/kms.md.
/// </summary>
internal static class ThiefActs
{
    // The cluster key is kept for two periods. The third is for work that becomes due just after a period, because each timer fires only once in it.
    private const int Periods = 3;

    // A day more than the longest retention in the stories.
    private static readonly TimeSpan Period = TimeSpan.FromDays(31);

    public static Act[] All => [new("thief", 2, 0, (site, _) => HasKeys(site) ? new("a thief's copy gets old", cancel => RobAsync(site, cancel)) : null)];

    private static bool HasKeys(Site site) =>
        site.AreAllHsmsServing
        && site.Model.Facts.In(ClusterKeyActs.Keys).Length > 0
        && site.Model.Facts.In(KmsKeyActs.Keys).Any(key => site.Model.Is(key, Model.Enabled));

    private static async Task RobAsync(Site site, CancellationToken cancel)
    {
        var thief = new Thief(site);
        await thief.CopyAsync();
        BrokenRuleException.ThrowIf(await thief.CountAsync(site.Hsms[0]) is not (> 0, > 0), "the thief can't open a new copy", "so the check shows nothing");

        await TrustActs.WithdrawLostServersAsync(site, cancel);
        await TrustActs.ClusterAsync(site, rotation => rotation.RunAsync(cancel));
        for (var periods = Periods + Math.Ceiling(WaitingPeriods.Uncounted(site) / Period); periods > 0; periods--)
        {
            await site.ReconnectAsync();
            await TimeActs.SettleAsync(site, Period);
            await site.Operator.RepairAsync();
            await TimeActs.SettleAsync(site, TimeSpan.FromMinutes(1));
        }

        await site.AtAsync(site.Hosts, () => Task.WhenAll(site.Hsms.Select(hsm => RequireNothingOpensAsync(thief, hsm))));
    }

    private static async Task RequireNothingOpensAsync(Thief thief, HsmRecord hsm)
    {
        var (ofCluster, ofKms) = await thief.CountAsync(hsm);
        BrokenRuleException.ThrowIf(ofCluster > 0, "an old copy opens keys of the cluster after the retention", $"{hsm.Hsm} opens {ofCluster}");
        BrokenRuleException.ThrowIf(ofKms > 0, "an old copy opens KMS keys after the retention", $"{hsm.Hsm} opens {ofKms}");
    }
}
