using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Joining;
using Strongroom.Deployment.Machines.Removing;

namespace Strongroom.Simulation.Acts;

/// <summary>Machines join, stop, lose their store, return, or are lost. At most one is away at a time.</summary>
internal static class MachineActs
{
    public const int MaxHosts = 3;

    public static Act[] All =>
        [
            new("add-machine", 25, 900, (site, _) => CanJoin(site) ? Add(site) : null) { RunsAlone = true },
            new("stop-machine", 5, 0, (site, _) => Leave(site, "stops", StopAsync)),
            new("cut-off-machine", 5, 0, (site, _) => Leave(site, "is cut off from the store", host => Task.FromResult(host.IsCutOff = true))),
            new("machine-returns", 12, 0, (site, _) => Act.On(site.Hosts.Except(site.Serving), 0, Return)),
            new("lose-machine", 2, 800, (site, _) => site.Hosts.Count == 1 ? RestoreActs.Restore(site)
                : HasSpareMachine(site) && site.AreAllHsmsServing ? Lose(site)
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

    // The admission waits until all machines work.
    private static bool CanJoin(Site site) => site.HasSharedStores && site.Hosts.Count < MaxHosts && site.AreAllHsmsServing;

    // With fewer machines, etcd can lose its majority.
    private static bool HasSpareMachine(Site site) => site.Serving.Length == MaxHosts;

    private static Task StopAsync(Host host)
    {
        host.IsStopped = true;
        return Task.WhenAll(host.DisconnectAsync(), host.Machine.StopAsync());
    }

    private static Plan? Leave(Site site, string text, Func<Host, Task> leave) =>
        HasSpareMachine(site) && site.Here is var host ? Plan.Event($"{host.Name} {text}", () => leave(host)) : null;

    private static Plan Return(Host host) => Plan.Event($"{host.Name} is back", async () =>
        {
            await (host.IsStopped ? host.Machine.StartAsync() : host.DisconnectAsync());
            host.IsStopped = host.IsCutOff = false;
        });

    // docs/operate/incidents.md, "A machine is lost".
    private static Plan Lose(Site site)
    {
        var (host, hsms) = (site.Here, site.Hsms.Select(hsm => hsm.Hsm).ToArray());
        return new($"{host.Name} is lost; remove it", cancel => RemoveAsync(site, host, cancel))
        {
            BeforeAsync = () =>
            {
                site.Model.LeftSealed.ExceptWith(hsms);

                // A machine that can't prove its erasure ends all login tickets.
                site.Model.MustRestartPrograms = true;
                return DestroyAsync(site, host);
            },
            Acknowledged = () =>
            {
                site.Model.Removed.UnionWith(hsms);
                SessionActs.NoteEnd(site);
            },
            BeginsEpoch = true,
        };
    }

    private static async Task RemoveAsync(Site site, Host lost, CancellationToken cancel)
    {
        // After a fault at the very end, nothing is left to remove.
        if (MachineList.Require(site.Layout).Read().Any(machine => machine.Name == lost.Name))
        {
            await site.Admins.RunApprovedAsync(site.Here, RunAsync, cancel);
        }

        Task RunAsync() => new MachineRemoval(site.Layout, [lost.Name], Transcript.Commands, TimeProvider.System) { Waits = false }.RunAsync(cancel);
    }

    // After a fault, a person gets a new token, and repeats the command.
    private static async Task JoinAsync(Site site, Host inviter, CancellationToken cancel)
    {
        var (host, time) = (site.Here, TimeProvider.System);
        var invitation = new Invitation(inviter.Layout, MachineList.Require(inviter.Layout), time);
        var line = await invitation.CreateAsync(TimeSpan.FromHours(Invitation.DefaultValidHours), cancel);
        var token = JoinToken.Parse(line.Split(' ')[^1]);
        var wanted = new NewHsm(RootsOfTrust.InFile, "b", "", host.Address);
        var joining = site.Admins.RunApprovedAsync(inviter, RunAsync, cancel);
        await Task.WhenAll(joining, ConfigureClientAsync(site, joining, cancel));

        Task RunAsync() =>
            new MachineJoin(host.Layout, inviter.Address, token, host.Name, wanted, site.Passphrases, Transcript.Commands, time) { Waits = false }.RunAsync(
                cancel
            );
    }

    // With mTLS, the new servers need a client certificate while the join waits for them. So a person sets it in a second terminal.
    private static async Task ConfigureClientAsync(Site site, Task joining, CancellationToken cancel)
    {
        while (!new EndpointFiles(site.Layout).Exist)
        {
            if (joining.IsCompleted)
            {
                return;
            }

            await Task.Delay(TimeSpan.FromSeconds(1), cancel);
        }

        await MtlsActs.ConfigureAsync(site);
    }
}
