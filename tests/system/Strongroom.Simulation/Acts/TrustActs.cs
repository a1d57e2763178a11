using System.Security.Cryptography.X509Certificates;
using Strongroom.Audit;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Deployment.Clusters.Certificates;
using Strongroom.Deployment.Clusters.KeyRotation;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Hsms.ChangingRootOfTrust;
using Strongroom.Deployment.Servers.Endpoint.Changing;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Deployment.Servers.Kms.Enrolling;
using Strongroom.Deployment.Setup.Ceremony;

namespace Strongroom.Simulation.Acts;

/// <summary>The replacement of certificates, roots of trust, identities and the keys that protect other keys.</summary>
internal static class TrustActs
{
    private const string Withdrawn = $"{Model.Cluster}/withdrawn";

    public static Act[] All =>
        [
            new("renew-certificates", 1, 150, (site, _) =>
                new("renew all certificates", cancel => RenewAsync(site, cancel)) { BeforeAsync = () => HsmActs.UnsealAllAsync(site) }
            )
            {
                RunsAlone = true,
                NeedsApprovals = true,
            },
            new("install-certificate", 3, 60, (site, _) => new("install a certificate over the network", cancel => InstallAsync(site, cancel)))
            {
                NeedsApprovals = true,
            },
            new("change-root", 5, 200, (site, number) =>
                Act.On(site.UnsealedHsms, number, hsm => new($"give {hsm.Hsm} a new passphrase", cancel => ChangeRootAsync(site, hsm.Hsm, cancel)))
            ),
            new("rotate-cluster-key", 4, 200, (site, _) => RotateClusterKey(site)) { NeedsApprovals = true },
            new("rotate-metadata-key", 4, 200, (site, _) => RotateMetadataKey(site)) { NeedsApprovals = true },
            new("schedule-rotation", 3, 30, Schedule) { NeedsApprovals = true },
            new("withdraw-kms-server", 3, 30, (site, _) => Withdraw(site)) { NeedsApprovals = true },
        ];

    /// <summary>Checks that the HSMs still refuse the identity that was withdrawn last.</summary>
    public static Task CheckAsync(Site site) => site.Model.TryAsync(Withdrawn, identity => IsRefusedAsync(site, Convert.FromBase64String(identity)));

    public static async Task RenewAsync(Site site, CancellationToken cancel)
    {
        var (renewal, roots, authority, now) = (
            new ClusterRenewal(site.Layout, site.Cluster),
            new CeremonyRoots(Site.Safe),
            new CustomerAuthority(Site.Safe),
            DateTimeOffset.UtcNow
        );
        using var old = X509Certificate2.CreateFromPemFile(authority.CertificateFile, authority.KeyFile);
        var anchor = RootRenewal.Extend(old, now.AddYears(3));
        PrivateFile.Write(authority.CertificateFile, anchor);
        await renewal.RenewCertificateAsync(authority.SignCluster(await renewal.RequestAsync(cancel), [], now), anchor, site.Admins.Credentials, cancel);
        roots.Renew([], now);
        foreach (var hsm in renewal.FindHsms(null))
        {
            await renewal.RenewIdentityAsync(hsm, roots, default, now, cancel);
        }

        await new EndpointChanges(site.Layout, Transcript.Commands, TimeProvider.System).CertifyAsync([], false, cancel);
    }

    /// <summary>Enrols the KMS server again, as docs/operate/kms-servers.md says.</summary>
    public static async Task EnrolKmsAsync(Site site, CancellationToken cancel)
    {
        var isEnrolled = (await WithdrawLostServersAsync(site, cancel)).Contains(new KmsFiles(site.Layout).Require().Server);
        try
        {
            await (isEnrolled ? KmsAsync(site, rotation => rotation.BeginAsync(cancel)) : EnrolmentOf(site).RunAsync(null, cancel));
        }
        catch (RefusalException next) when (next.Problem == Problem.KmsRecordsOlder)
        {
            Transcript.Add(next.Message);
        }
    }

    public static KmsEnrolment EnrolmentOf(Site site) =>
        new(site.Layout, site.Admins.LoginAsync, site.Admins.ApproveAsync, Transcript.Commands, TimeProvider.System);

    /// <summary>Withdraws the enrolled servers that no machine has, and returns the others.</summary>
    public static async Task<string[]> WithdrawLostServersAsync(Site site, CancellationToken cancel)
    {
        await using var admin = await site.Admins.LoginAsync();
        string[] enrolled = [.. (await admin.ListKmsServersAsync(cancel)).Select(server => server.Name)];
        string[] present = [.. enrolled.Intersect(site.Hosts.Select(host => new KmsFiles(host.Layout).Require().Server))];
        foreach (var lost in enrolled.Except(present))
        {
            await site.Admins.ApproveAsync(admin, new(ApprovedOperation.WithdrawKmsServer, lost), () => admin.WithdrawKmsServerAsync(lost, cancel));
        }

        return present;
    }

    // A rotation ends only when all HSMs serve.
    private static Plan RotateClusterKey(Site site) =>
        new("rotate the cluster key", cancel =>
            ClusterAsync(site, rotation => !site.AreAllHsmsServing ? rotation.BeginAsync(cancel) : rotation.RunAsync(cancel))
        )
        {
            Logs = AuditOperation.AdvanceEpoch,
            BeginsEpoch = true,
        };

    private static Plan RotateMetadataKey(Site site)
    {
        var identity = new KmsFiles(site.Layout).InstanceKey();
        return !site.AreAllHsmsServing
            ? new("begin to rotate the KMS's metadata key", cancel => KmsAsync(site, rotation => rotation.BeginAsync(cancel)))
            : new("rotate the KMS's metadata key", cancel => KmsAsync(site, rotation => rotation.RunAsync(cancel)))
            {
                CheckAsync = async () => BrokenRuleException.ThrowIf(!await IsRefusedAsync(site, identity), "the old identity of a KMS server still works", ""),
            };
    }

    private static Plan Schedule(Site site, int number)
    {
        int? days = number < 6 ? null : number;
        return number % 2 == 0
            ? new($"rotate the cluster key every {days ?? 0} days", cancel => ClusterAsync(site, rotation => rotation.ScheduleAsync(days, cancel)))
            : new($"rotate the metadata key every {days ?? 0} days", cancel => KmsAsync(site, rotation => rotation.ScheduleAsync(days, cancel)));
    }

    public static async Task ClusterAsync(Site site, Func<ClusterKeyRotation, Task> act)
    {
        await using var admin = await site.Admins.LoginAsync();
        await act(
            new(
                site.Layout,
                site.Cluster.Cluster,
                admin,
                (change, run) => site.Admins.ApproveAsync(admin, change, run),
                Transcript.Commands,
                TimeProvider.System
            )
        );
    }

    private static async Task KmsAsync(Site site, Func<KmsRotation, Task> act)
    {
        await using var admin = await site.Admins.LoginAsync();
        await act(new(site.Layout, admin, (change, run) => site.Admins.ApproveAsync(admin, change, run), Transcript.Commands, TimeProvider.System));
    }

    private static async Task InstallAsync(Site site, CancellationToken cancel)
    {
        var authority = new CustomerAuthority(Site.Safe);
        var certificate = authority.SignCluster(await new ClusterRenewal(site.Layout, site.Cluster).RequestAsync(cancel), [], DateTimeOffset.UtcNow);
        var request = new InstallCertificateRequest(certificate, await File.ReadAllTextAsync(authority.CertificateFile, cancel));
        await site.Admins.ChangeAsync(QuorumService.Cluster, admin => admin.CallAsync<InstallCertificateRequest, InstallCertificateReply>(request, cancel));
    }

    private static Task ChangeRootAsync(Site site, string hsm, CancellationToken cancel) =>
        new RootOfTrustChange(site.Layout, site.Passphrases, Transcript.Commands, TimeProvider.System).RunAsync(
            null,
            hsm,
            ["--root-of-trust", RootsOfTrust.Passphrase],
            cancel
        );

    // The operator then enrols the server with a new identity.
    private static Plan Withdraw(Site site)
    {
        var files = new KmsFiles(site.Layout);
        var (name, identity) = (files.Require().Server, files.InstanceKey());
        site.Operator.MayEnrolKms = true;
        site.Model.Set(Withdrawn, Facts.Absent);
        return new($"withdraw {name}", cancel =>
            site.Admins.ChangeAsync(new ApprovedChange(ApprovedOperation.WithdrawKmsServer, name), admin => admin.WithdrawKmsServerAsync(name, cancel))
        )
        {
            Change = (Withdrawn, Convert.ToBase64String(identity)),
            Logs = AuditOperation.WithdrawKmsServer,
        };
    }

    private static async Task<bool> IsRefusedAsync(Site site, byte[] identity)
    {
        await using var server = new HsmClient(await site.Programs.OptionsAsync() with { InstanceKey = identity });
        try
        {
            await server.CallAsync<KeepTokensFromRequest, KeepTokensFromReply>(new(0));
            return false;
        }
        catch (HsmRefusedException)
        {
            return true;
        }
    }
}
