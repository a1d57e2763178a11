using Strongroom.Deployment.Backups.Restore;
using Strongroom.Deployment.Backups.Uploads;
using Strongroom.Deployment.Clusters.Deleting;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Servers.Endpoint;

namespace Strongroom.Simulation.Acts;

/// <summary>The way back after the loss of all HSMs: docs/operate/restore.md. A restored deployment has one machine.</summary>
internal static class RestoreActs
{
    public static Act[] All =>
        [
            new("restore-elsewhere", 2, 800, (site, number) => Act.On(site.Backups.Restorable, number, backup => Elsewhere(site, backup))) { RunsAlone = true },
            new("restore-in-place", 2, 800, (site, number) =>
                site.Machine.Etcd is null ? Act.On(site.Backups.Restorable, number, backup => InPlace(site, backup)) : null
            )
            {
                RunsAlone = true,
            },
        ];

    /// <summary>Plans the restore of the last complete backup on an empty machine, which has the lost one's address.</summary>
    public static Plan Restore(Site site) => Restore(site, site.Backups.Last!, "on a new machine", null, () => ReplaceMachinesAsync(site));

    public static async Task AcceptAsync(Site site, CancellationToken cancel)
    {
        site.Operator.MayEnrolKms = site.Operator.HasOldFiles = true;
        var refusal = await TryAsync();
        await (refusal is null ? Task.CompletedTask : MtlsActs.ConfigureAsync(site));
        refusal = refusal?.Problem == Problem.ClientCertificateNeeded ? await TryAsync() : refusal;

        // The operator enrols the server or renews the certificates next.
        if (refusal is { Problem: not Problem.KmsNotEnrolled } && !(refusal.Problem == Problem.Other && await site.Operator.SeesInvalidCertificateAsync()))
        {
            throw refusal;
        }

        async Task<RefusalException?> TryAsync()
        {
            try
            {
                await new StoreAcceptance(site.Layout, site.Cluster, () => site.Admins.Credentials, Transcript.Commands, TimeProvider.System).RunAsync(cancel);
                return null;
            }
            catch (RefusalException refused)
            {
                Transcript.Add(refused.Message);
                return refused;
            }
        }
    }

    private static Plan Elsewhere(Site site, BackupRules.Backup backup)
    {
        var address = HsmAddress.Choose(new HashSet<string>(), EndpointRecord.DefaultPort, EndpointRecord.MetricsPort);
        return Restore(site, backup, "at another address", address, () => ReplaceMachinesAsync(site));
    }

    private static Plan InPlace(Site site, BackupRules.Backup backup) => Restore(site, backup, "into the same DIR", null, async () =>
        {
            await DestroyAsync(site, site.Hosts.Except([site.Here]));
            await site.ReconnectAsync();
            using (await HsmChanges.BeginAsync(site.Layout, Transcript.Commands, TimeProvider.System, CancellationToken.None))
            {
                await new ClusterDeletion(site.Layout).RunAsync(site.Cluster, CancellationToken.None);
            }

            if (site.HasSharedStores)
            {
                SharedStores.Delete(site.ClusterId);

                // The servers close the port for other machines.
                await site.Machine.PassAsync(TimeSpan.FromSeconds(5));
            }
        });

    private static Plan Restore(Site site, BackupRules.Backup backup, string where, System.Net.IPAddress? address, Func<Task> loseAsync)
    {
        var (model, command) = (site.Model, site.Model.NewName("restore"));
        return new($"all HSMs are lost; restore {backup.Id} {where}", async cancel =>
        {
            await site.OnceAsync(command, () => RestoreAsync(site, site.Backups.FileOf(backup), address, cancel));
            await AcceptAsync(site, cancel);
        })
        {
            BeforeAsync = async () =>
            {
                model.Removed.UnionWith(site.Hosts.SelectMany(host => DeploymentFile.Read(host.Layout).Hsms).Select(hsm => hsm.Hsm));
                await loseAsync();
                BackupActs.Mount(site);
                site.Copies.Clear();
                site.Backups.NoteRestore(backup);
                model.LeftSealed.Clear();
                (model.Facts, model.MayLackLogs) = (backup.Facts, true);

                // An older state may lack a cancellation, so every waiting period begins again: docs/operate/kms-servers.md.
                Array.ForEach(WaitingPeriods.Subjects(model), key => model.Scheduled[key] = Clock.Passed);
            },
            CheckAsync = EvidenceRules.ExpectAcceptance(site),
        };
    }

    private static async Task ReplaceMachinesAsync(Site site)
    {
        await DestroyAsync(site, site.Hosts);
        Folders.Delete(EtcdServer.Data);
        site.Hosts.Add(site.NewHost());
        await site.StartAsync();
    }

    private static async Task DestroyAsync(Site site, IEnumerable<Host> hosts)
    {
        foreach (var host in hosts.ToArray())
        {
            await MachineActs.DestroyAsync(site, host);
        }
    }

    private static async Task<string> RestoreAsync(Site site, string file, System.Net.IPAddress? address, CancellationToken cancel)
    {
        var backup = BackupFile.Read(file);
        var options = new RestoreOptions(FindRootKey(file, backup), address, false, false, false);
        var wanted = new NewHsm(null, "a", Site.Safe, Store: site.Etcd?.StoreOf(ClusterId.Parse(backup.Cluster)));
        if (site.HasSharedStores)
        {
            // Other machines can join only if Strongroom runs the etcd.
            options = options with { Machine = site.Here.Name, Address = site.Here.Address };
            wanted = wanted with { Address = site.Here.Address };
        }

        var restore = new ClusterRestore(site.Layout, new(file, backup, wanted, options), site.Passphrases, Transcript.Commands, TimeProvider.System);
        return await restore.RunAsync(cancel) is [var missing, ..] ? throw missing : file;
    }

    // The backup's manifest in the store has the root key.
    private static string? FindRootKey(string file, BackupFile backup)
    {
        var regionKey = Convert.FromHexString(File.ReadAllText(Path.Combine(Disk.Root, "backups.key")).Trim());
        var copy = Path.Combine(Site.Safe, $"{backup.Hsm}.root.key");
        if (
            BackupManifest
                .Parse(File.ReadAllBytes(Path.ChangeExtension(file, BackupManifest.Ending)), Path.GetFileNameWithoutExtension(file))
                .OpenRootKey(regionKey) is
            { } key
        )
        {
            Files.DurableFile.Replace(copy, key, PrivateFile.OwnerOnly);
        }

        return backup.RootOfTrust == RootsOfTrust.InFile ? copy : null;
    }
}
