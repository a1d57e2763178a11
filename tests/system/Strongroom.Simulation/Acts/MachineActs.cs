using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Hsms.Adding;

namespace Strongroom.Simulation.Acts;

/// <summary>Machines join, stop, lose their store, return, or are lost. At most one is away at a time.</summary>
internal static class MachineActs
{
    public const int MaxHosts = 3;

    public static Act[] All =>
        [
            new("add-machine", 25, 400, (site, _) => site.HasSharedStores && site.Hosts.Count < MaxHosts ? Add(site) : null) { RunsAlone = true },
            new("stop-machine", 5, 0, (site, _) => Leave(site, "stops", StopAsync)),
            new("cut-off-machine", 5, 0, (site, _) => Leave(site, "is cut off from the store", host => Task.FromResult(host.IsCutOff = true))),
            new("machine-returns", 12, 0, (site, _) => Act.On(site.Hosts.Except(site.Serving), 0, Return)),
            new("lose-machine", 2, 800, (site, _) => site.Hosts.Count == 1 ? RestoreActs.Restore(site)
                : site.Serving.Length > 1 ? Lose(site)
                : null) { RunsAlone = true },
        ];

    /// <summary>Checks that a machine without its store serves nobody, because it can't know which rights were withdrawn.</summary>
    public static async Task CheckCutOffAsync(Site site)
    {
        var status = await new StatusReader(site.Layout).ReadHsmsAsync(CancellationToken.None);
        BrokenRuleException.ThrowIf(status.Hsms.Any(hsm => hsm.IsServing), "an HSM without its store serves", site.Here.Name);
        Task call = site.Aws.CallAsync("ListKeys", new());
        await call.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        BrokenRuleException.ThrowIf(call.IsCompletedSuccessfully, "a server without its store authenticates a caller", site.Here.Name);
    }

    public static Plan Add(Site site)
    {
        var (member, host) = (site.Here, site.NewHost());
        return new($"{host.Name} joins", cancel => site.AtAsync([host], () => JoinAsync(site, member, cancel)))
        {
            BeforeAsync = () =>
            {
                site.Hosts.Add(host);
                return host.Machine.StartAsync();
            },
        };
    }

    /// <summary>Ends a machine's programs, and deletes its disk.</summary>
    public static async Task DestroyAsync(Site site, Host host)
    {
        await StopAsync(host);
        Folders.Delete(host.Layout.Root);
        site.Hosts.Remove(host);
        site.Model.MayLackLogs = true;
    }

    private static Task StopAsync(Host host)
    {
        host.IsStopped = true;
        return Task.WhenAll(host.DisconnectAsync(), host.Machine.StopAsync());
    }

    private static Plan? Leave(Site site, string text, Func<Host, Task> leave) =>
        site.Hosts.Count > 1 && !site.IsAnyAway && site.Here is var host ? Plan.Event($"{host.Name} {text}", () => leave(host)) : null;

    private static Plan Return(Host host) => Plan.Event($"{host.Name} is back", async () =>
        {
            await (host.IsStopped ? host.Machine.StartAsync() : host.DisconnectAsync());
            host.IsStopped = host.IsCutOff = false;
        });

    // docs/operate/incidents.md, "A machine is lost".
    private static Plan Lose(Site site)
    {
        var (host, hsms) = (site.Here, site.Hsms.Select(hsm => hsm.Hsm).ToArray());
        return new($"{host.Name} is lost; remove it", async cancel =>
        {
            foreach (var hsm in hsms)
            {
                await HsmActs.RemoveAsync(site, hsm, cancel);
            }

            await TrustActs.WithdrawLostServersAsync(site, cancel);
        })
        {
            BeforeAsync = () =>
            {
                site.Model.LeftSealed.ExceptWith(hsms);
                return DestroyAsync(site, host);
            },
            Acknowledged = () => site.Model.Removed.UnionWith(hsms),
            BeginsEpoch = true,
        };
    }

    // As in `strongroom join`, admins approve one request for the HSM and the servers. After a fault, a person repeats only the command that has failed.
    private static async Task JoinAsync(Site site, Host member, CancellationToken cancel)
    {
        var (cluster, time) = (ClusterId.Parse(site.ClusterId), TimeProvider.System);
        var (application, admission) = (Path.Combine(site.Layout.Root, "application"), Path.Combine(site.Layout.Root, "admission"));
        var wanted = new NewHsm(RootsOfTrust.InFile, "b", Site.Safe, Store: site.Etcd!.StoreOf(cluster));
        var addition = new HsmAddition(site.Layout, site.Passphrases, Transcript.Commands, time);
        var applied = await site.OnceAsync("enroll", async () =>
            (await addition.EnrollAsync(cluster, wanted.RootOfTrust, () => wanted, application, cancel, withServers: true)).Sha256
        );
        var admitted = await site.OnceAsync("admit", () => AdmitAsync(site, member, HostAdmission.Read(application, applied), admission, cancel));
        await site.OnceAsync("join", async () => (await new HsmApplicant(site.Layout, time).JoinAsync(admission, admitted, cancel)).Hsm.Hsm);
        await MtlsActs.ConfigureAsync(site);
    }

    private static async Task<string> AdmitAsync(Site site, Host member, SentApplication application, string file, CancellationToken cancel)
    {
        var admission = new HostAdmission(member.Layout, Transcript.Commands, TimeProvider.System) { Waits = false };
        try
        {
            return await admission.RunAsync(application, file, cancel);
        }
        catch (RefusalException waiting)
        {
            Transcript.Add(waiting.Message);
            await site.AtAsync([member], () => site.Admins.ApproveRequestsAsync(cancel));
            return await admission.RunAsync(application, file, cancel);
        }
    }
}
