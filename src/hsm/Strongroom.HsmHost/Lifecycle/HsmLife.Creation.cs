using Strongroom.Audit;
using Strongroom.Hsm.Cluster;
using Strongroom.HsmHost.Identity;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Lifecycle;

// The steps from a blank HSM to an initialized cluster.
internal sealed partial class HsmLife
{
    /// <summary>Returns the certificate request of the hardware identity in PEM.</summary>
    public Task<string> GetIdentityRequestAsync(CancellationToken cancel) => StepAsync(() => Task.FromResult(Unsealed().Request), cancel);

    /// <summary>Installs the certificates from the hardware ceremony.</summary>
    public Task InstallIdentityAsync(string owner, string manufacturer, CancellationToken cancel) =>
        StepAsync(
            () =>
            {
                Unsealed().Install(owner, manufacturer, _clock.GetUtcNow());
                return Task.CompletedTask;
            },
            cancel
        );

    /// <summary>Creates a cluster.</summary>
    /// <returns>The one-time activation code.</returns>
    public Task<string> CreateClusterAsync(string cluster, string mode, CancellationToken cancel) =>
        StepAsync(
            async () =>
            {
                var identity = Unsealed();
                var root = _root!;
                if (_cluster is not null || _unaccepted is not null)
                {
                    throw new NotNowException($"this HSM is a member of {_cluster?.Identity.Cluster.ToString() ?? "a cluster"} already");
                }

                var clusterMode = mode switch
                {
                    "FIPS" => ClusterMode.Fips,
                    "NON_FIPS" when _state.Hsm.Fips is not null => throw new BirthException(
                        $"{OpenCluster.OnlyForFipsMode}. Delete this cluster, and create one with --mode FIPS"
                    ),
                    "NON_FIPS" => ClusterMode.NonFips,
                    _ => throw new BirthException($"{mode} is not a mode: FIPS or NON_FIPS"),
                };
                await RequireNoStoreAsync("the cluster's creation was interrupted before it showed the activation code", cancel);

                ClusterIdentity.Discard(_state);
                var drawn = ClusterIdentity.Draw(_state, root, identity, cluster, mode, _clock.GetUtcNow());
                var (born, code) = await OpenCluster.CreateAsync(_state, root, identity, drawn, clusterMode, _clock, NoticeAudit, cancel);
                drawn.Complete();
                Keep(born);
                Log.Born(_logger, cluster, mode);
                return code;
            },
            cancel
        );

    /// <summary>Returns all certificates that already exist.</summary>
    public Task<GetCertificatesReply> GetCertificatesAsync(CancellationToken cancel) =>
        StepAsync(
            () =>
            {
                var identity = Unsealed();
                return Task.FromResult(
                    _cluster is { Identity: var cluster }
                        ? new GetCertificatesReply(
                            cluster.Csr,
                            cluster.HsmCertificate,
                            identity.OwnerCertificate,
                            identity.ManufacturerCertificate,
                            cluster.Certificate,
                            cluster.Anchor
                        )
                        : new GetCertificatesReply(
                            "",
                            "",
                            identity.OwnerCertificate,
                            identity.ManufacturerCertificate,
                            "",
                            _state.ReadText(ClusterIdentity.AnchorItem)
                        )
                );
            },
            cancel
        );

    /// <summary>Renews a certificate of this HSM or of its cluster.</summary>
    public Task<T> RenewAsync<T>(Func<Renewals, Task<T>> renew, CancellationToken cancel) =>
        StepAsync(
            () =>
            {
                var identity = Unsealed();
                return _cluster is { Identity.IsInitialized: true } cluster
                    ? renew(
                        new Renewals(identity, cluster, new Vouching(identity, cluster.Identity, cluster.Module, _clock, _service!.PresentCertificate), _clock)
                    )
                    : throw new NotNowException(
                        _unaccepted is null ? "this HSM has no initialized cluster" : "admins must first accept this HSM's store: strongroom store accept"
                    );
            },
            cancel
        );

    /// <summary>Installs the cluster's certificate and the customer's CA. From then on, the HSM serves applications.</summary>
    public Task InitializeAsync(string signedCert, string trustAnchor, CancellationToken cancel) =>
        StepAsync(
            async () =>
            {
                _ = Unsealed();
                var cluster = _cluster ?? throw new NotNowException("this HSM has no cluster yet");
                if (cluster.Identity.IsInitialized)
                {
                    throw new BirthException("this cluster is already initialized. To renew its certificate, run `strongroom certificate renew-cluster`");
                }

                var installed = await cluster.Identity.InstallAsync(signedCert, trustAnchor, null, _identity!, _clock.GetUtcNow(), (certificate, anchor, _) =>
                    cluster.Module.Membership.ReplaceCertificateAsync(null, certificate, anchor, null, cancel)
                );
                if (!installed.IsOk)
                {
                    throw new NotNowException(installed.Cause.ToString());
                }

                await cluster.Module.Audit.RecordAsync(AuditOperation.InitializeCluster, null);
                await ServeAsync(cluster);
            },
            cancel
        );
}
