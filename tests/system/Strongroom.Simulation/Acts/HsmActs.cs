using System.Text.Json.Nodes;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Hsms.Adding;
using Strongroom.Deployment.Hsms.Removing;
using Strongroom.Deployment.Hsms.Restarting;
using Strongroom.Deployment.Processes.Supervision;

namespace Strongroom.Simulation.Acts;

/// <summary>The life of the cluster's HSMs.</summary>
internal static class HsmActs
{
    private const string DurableAudit = $"{Model.Host}/durable-audit";

    public static Act[] All =>
        [
            new("add-hsm", 8, 250, (site, _) => HasRoom(site) ? new("add an HSM", cancel => AddAsync(site, cancel)) : null) { NeedsApprovals = true },
            new("remove-hsm", 5, 200, (site, number) => Act.On(Removable(site), number, hsm => Remove(site, hsm.Hsm))) { NeedsApprovals = true },
            new("restart-hsm", 4, 40, (site, number) =>
                Act.On(site is { Hsms.Length: 1, IsAnyAway: false } ? site.Hsms : Spare(site), number, hsm => Restart(site, hsm.Hsm))
            ),
            new("seal-hsm", 4, 0, (site, number) =>
                Act.On(Spare(site).Where(hsm => RootsOfTrust.NeedsPerson(hsm.RootOfTrust)), number, hsm => Seal(site, hsm.Hsm))
            ),
            new("unseal-hsms", 12, 40, (site, _) => site.Model.LeftSealed.Count > 0 ? new("unseal all HSMs", _ => UnsealAllAsync(site)) : null),
            new("zeroize-hsm", 2, 20, (site, number) => Act.On(Removable(site), number, hsm => Zeroize(site, hsm.Hsm))) { RunsAlone = true },
            new("replace-hsms", 1, 0, (site, _) => CanReplaceAll(site) ? ReplaceAll(site) : null),
            new("make-audit-durable", 3, 0, (site, _) => !site.HasSharedStores && site.Model.Is(DurableAudit, Facts.Absent) ? MakeAuditDurable(site) : null),
        ];

    public static async Task CheckAsync(Site site)
    {
        var members = (await site.Programs.Owner.Client.CallAsync<ListHsmsRequest, ListHsmsReply>(new())).Hsms.Select(member => member.Hsm).ToArray();
        BrokenRuleException.ThrowIf(
            site.Model.Removed.Overlaps(members),
            "a removed HSM is a member again",
            string.Join(", ", site.Model.Removed.Intersect(members))
        );
        foreach (var hsm in site.Hsms)
        {
            var mode = (string?)JsonNode.Parse(await File.ReadAllTextAsync(site.Layout.HsmSettings(HsmId.Parse(hsm.Hsm))))!["audit"]!["mode"];
            site.Model.See(DurableAudit, mode == "durable" ? Model.Present : Facts.Absent);
        }
    }

    public static Task AddAsync(Site site, CancellationToken cancel) =>
        new HsmAddition(site.Layout, site.Passphrases, Transcript.Commands, TimeProvider.System) { MayOnlyFinish = true }.AddAsync(
            null,
            new NewHsm(null, "a", Site.Safe),
            default,
            site.Admins.Credentials,
            [],
            cancel
        );

    public static async Task RemoveAsync(Site site, string hsm, CancellationToken cancel)
    {
        // Two removals can run at the same time.
        lock (site.Model)
        {
            // An HSM that can't prove its erasure ends all login tickets. With several machines, a program stays with the HSMs that it was given.
            site.Model.MustRestartPrograms |= site.HasSharedStores || site.Model.Expendable.Contains(hsm) || site.Model.LeftSealed.Contains(hsm);
            site.Model.Expendable.UnionWith(site.Admins.AreTooFew ? [] : [hsm]);
        }

        await new HsmRemoval(site.Layout, Transcript.Commands, TimeProvider.System).RunAsync(null, hsm, null, site.Admins.Credentials, cancel);
        lock (site.Model)
        {
            site.Model.LeftSealed.Remove(hsm);

            // An HSM that is down while all HSMs that it knows are replaced can't start: docs/reference/clusters.md.
            site.Model.Expendable.UnionWith(site.Model.LeftSealed);
        }
    }

    public static Task UnsealAllAsync(Site site)
    {
        site.Model.LeftSealed.Clear();
        return site.Operator.UnsealAsync();
    }

    private static bool HasRoom(Site site) => site.Hsms.Length < (site.HasSharedStores ? 2 : 3);

    // After an unfinished addition, the next one only finishes it, so no new HSM would remain.
    private static bool CanReplaceAll(Site site)
    {
        var folders = new HsmStateFolders(site.Layout);
        var isAdding = site.Hsms.Any(hsm => folders.IsMarked(hsm.Id, UnfinishedCommand.HsmCreate));
        return HasRoom(site) && !site.IsAnyAway && !isAdding;
    }

    // The HSMs without which another one of this machine still serves.
    private static IEnumerable<HsmRecord> Spare(Site site) => site.Hsms.Where(hsm => site.UnsealedHsms.Any(other => other.Hsm != hsm.Hsm));

    // An HSM can't return if all HSMs that it knows were replaced while it was away: docs/reference/clusters.md.
    private static IEnumerable<HsmRecord> Removable(Site site) => site.IsAnyAway ? [] : Spare(site);

    private static Plan Remove(Site site, string hsm)
    {
        site.Model.MayLackLogs |= site.Model.LeftSealed.Contains(hsm);
        return new($"remove {hsm}", cancel => RemoveAsync(site, hsm, cancel)) { Acknowledged = () => site.Model.Removed.Add(hsm), BeginsEpoch = true };
    }

    private static Plan? Restart(Site site, string hsm) =>
        site.Model.LeftSealed.Contains(hsm)
            ? null
            : new($"restart {hsm}", cancel =>
                new HsmRestart(site.Layout, site.Passphrases, Transcript.Commands, TimeProvider.System, _ => { }).RunAsync(null, hsm, cancel)
            );

    private static Plan Seal(Site site, string hsm) => Plan.Event($"{hsm} restarts, and stays sealed", () =>
        {
            site.Model.LeftSealed.Add(hsm);
            return new SupervisorControl(site.Layout).RestartAsync(hsm, CancellationToken.None);
        });

    private static Plan Zeroize(Site site, string hsm) =>
        new($"zeroize {hsm}", async cancel =>
            _ = await site.Passphrases.RunAsync(["zeroize", "--state", site.FolderOf(hsm), "--hsm", hsm], takesPassphrase: false, cancel)
                ? 0
                : throw new RefusalException("not zeroized")
        )
        {
            BeforeAsync = () =>
            {
                site.Model.MayLackLogs = true;
                site.Model.Expendable.Add(hsm);
                site.Model.LeftSealed.Remove(hsm);
                return Task.CompletedTask;
            },
            Acknowledged = () => site.Model.Removed.Add(hsm),
        };

    // No time passes in between, so the new HSM must have all keys when its addition is acknowledged.
    private static Plan ReplaceAll(Site site)
    {
        Plan[] erasures = [.. site.Hsms.Select(hsm => Zeroize(site, hsm.Hsm))];
        return new("add an HSM, and zeroize all others", async cancel =>
        {
            await AddAsync(site, cancel);
            foreach (var erasure in erasures)
            {
                await erasure.BeforeAsync!();
                await erasure.RunAsync(cancel);
                erasure.Acknowledged!();
            }
        });
    }

    private static Plan MakeAuditDurable(Site site) => Plan.Event("set the audit mode of all HSMs to durable", async () =>
        {
            foreach (var file in site.Hsms.Select(hsm => site.Layout.HsmSettings(HsmId.Parse(hsm.Hsm))))
            {
                var settings = JsonNode.Parse(await File.ReadAllTextAsync(file))!;
                settings["audit"]!["mode"] = "durable";
                PrivateFile.Write(file, settings.ToJsonString());
            }

            site.Model.Set(DurableAudit, Model.Present);
        });
}
