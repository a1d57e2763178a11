using Microsoft.Extensions.Logging;
using Strongroom.Audit;
using Strongroom.Hsm.Cluster;
using Strongroom.HsmHost.Clusters;

namespace Strongroom.HsmHost.Lifecycle;

/// <summary>The steps from a blank HSM to an initialized cluster, and the renewal of their certificates.</summary>
internal sealed class CreationSteps(StateDirectory state, RunningHsm running, StepRunner steps, TimeProvider clock, ILogger logger)
{
    /// <summary>Returns the certificate request of the hardware identity in PEM.</summary>
    public Task<string> GetIdentityRequestAsync(CancellationToken cancel) => steps.RunAsync(() => Task.FromResult(running.RequireUnsealed().Request), cancel);

    public Task InstallIdentityAsync(string owner, string manufacturer, CancellationToken cancel) =>
        steps.RunAsync(async () => running.RequireUnsealed().Install(owner, manufacturer, clock.GetUtcNow()), cancel);

    /// <summary>Creates a cluster's keys and store on this blank HSM. Returns the one-time activation code.</summary>
    public Task<string> CreateClusterAsync(string cluster, string mode, CancellationToken cancel) =>
        steps.RunAsync(
            async () =>
            {
                var identity = running.RequireNoCluster();
                var root = running.Root!;
                var clusterMode = mode switch
                {
                    "FIPS" => ClusterMode.Fips,
                    "NON_FIPS" when state.Hsm.Fips is not null => throw new IdentityException(
                        $"{ClusterOpener.OnlyForFipsMode}. Delete this cluster, and create one with --mode FIPS"
                    ),
                    "NON_FIPS" => ClusterMode.NonFips,
                    _ => throw new IdentityException($"{mode} is not a mode: FIPS or NON_FIPS"),
                };
                var clearing = new InterruptedCreation(state, root).TryClearAsync(new(cluster), cancel);
                var isStoreClear = await StoreLocation.RefuseIfUnreachableAsync(clearing);
                if (!isStoreClear)
                {
                    await new StoreLocation(state).RequireAbsentAsync("a creation on another HSM was interrupted before it showed the activation code", cancel);
                }

                ClusterIdentity.Discard(state);
                var clusterIdentity = ClusterIdentity.Generate(state, root, identity, cluster, mode, clock.GetUtcNow());
                var (created, code) = await new ClusterOpener(state, root, identity, clock, logger).CreateAsync(clusterIdentity, clusterMode, cancel);
                clusterIdentity.WriteCreationItem();
                running.SetCluster(created);
                Log.ClusterCreated(logger, cluster, mode);
                return code;
            },
            cancel
        );

    public Task<GetCertificatesReply> GetCertificatesAsync(CancellationToken cancel) =>
        steps.RunAsync(
            async () =>
            {
                var identity = running.RequireUnsealed();
                var cluster = running.Cluster?.Identity;
                return new GetCertificatesReply(
                    cluster?.Csr ?? "",
                    cluster?.HsmCertificate ?? "",
                    identity.OwnerCertificate,
                    identity.ManufacturerCertificate,
                    cluster?.Certificate ?? "",
                    state.ReadText(ClusterIdentity.AnchorItem)
                );
            },
            cancel
        );

    /// <summary>Runs a certificate renewal as a step. Refuses if the HSM has no initialized cluster.</summary>
    public Task<T> RenewAsync<T>(Func<Renewals, Task<T>> renew, CancellationToken cancel) =>
        steps.RunAsync(
            () =>
            {
                var identity = running.RequireUnsealed();
                if (running.Cluster is not { Identity.IsInitialized: true } cluster)
                {
                    throw new NotNowException(
                        running.Unaccepted is null
                            ? "this HSM has no initialized cluster"
                            : "admins must first accept this HSM's store: strongroom store accept"
                    );
                }

                var vouching = new Vouching(identity, cluster.Identity, cluster.Module, clock, running.Service!.PresentCertificate);
                return renew(new Renewals(identity, cluster, vouching, clock));
            },
            cancel
        );

    /// <summary>Installs the cluster's certificate and the customer's CA. From then on, the HSM serves applications.</summary>
    public Task InitializeAsync(string signedCert, string trustAnchor, CancellationToken cancel) =>
        steps.RunAsync(
            async () =>
            {
                _ = running.RequireUnsealed();
                var cluster = running.Cluster ?? throw new NotNowException("this HSM has no cluster yet");
                if (cluster.Identity.IsInitialized)
                {
                    throw new IdentityException("this cluster is already initialized. To renew its certificate, run `strongroom cluster certificate renew`");
                }

                var installed = await cluster.Identity.InstallAsync(
                    signedCert,
                    trustAnchor,
                    nextKey: null,
                    running.Identity!,
                    clock.GetUtcNow(),
                    publish: (certificate, anchor, _) =>
                        cluster.Module.Membership.ReplaceCertificateAsync(mandate: null, certificate, anchor, nextKey: null, cancel)
                );
                if (!installed.IsOk)
                {
                    throw new NotNowException(installed.Cause.ToString()) { Code = installed.Cause.Code };
                }

                await cluster.Module.Audit.RecordAsync(AuditOperation.InitializeCluster, detail: null);
                running.StartServing(cluster, running.Root!);
            },
            cancel
        );
}
