using Microsoft.Extensions.Logging;
using Strongroom.Hsm.Authentication;
using Strongroom.Hsm.Membership;
using Strongroom.HsmHost.Backups;
using Strongroom.HsmHost.Clusters;
using Strongroom.HsmHost.Membership;
using Strongroom.Store;

namespace Strongroom.HsmHost.Lifecycle;

/// <summary>Adds HSMs to a cluster and removes them.</summary>
internal sealed class MembershipSteps(StateDirectory state, RunningHsm running, StepRunner steps, TimeProvider clock, ILogger logger)
{
    private const string CannotRemoveItself = "an HSM must be removed from its cluster by another member";

    /// <summary>Returns the application with which this blank HSM can join a cluster.</summary>
    public Task<byte[]> CreateApplicationAsync(string cluster, CancellationToken cancel) =>
        steps.RunAsync(async () => MemberApplication.Write(state, running.Root!, running.RequireNoCluster(), cluster), cancel);

    /// <summary>Lets HSMs join without an admin's approval, as long as the cluster has no admin.</summary>
    public Task<Outcome> LetHsmsJoinAsync(CancellationToken cancel) =>
        steps.RunAsync(
            async () =>
            {
                var cluster = running.Cluster ?? throw new NotNowException("this HSM has no cluster yet");
                return await cluster.Module.Cluster.LetHsmsJoinAsync(cancel);
            },
            cancel
        );

    /// <summary>Admits another HSM to this HSM's cluster, and gives it the cluster's keys.</summary>
    /// <param name="issued">Its hardware certificates in PEM. Null if they are in the application.</param>
    /// <param name="roots">The two roots of the hardware ceremony in PEM.</param>
    /// <param name="credentials">The names, passwords and signatures of admins. Empty if the setting auto-join is on.</param>
    public Task<Outcome<byte[]>> AdmitAsync(
        ReadOnlyMemory<byte> encodedApplication,
        (string Owner, string Manufacturer)? issued,
        (string Owner, string Manufacturer) roots,
        IReadOnlyList<AdminCredential> credentials,
        CancellationToken cancel
    ) =>
        steps.RunAsync(
            async () =>
            {
                var (identity, cluster) = running.RequireServing();
                var (application, key) = MemberApplication.Read(encodedApplication, issued, identity, roots, clock.GetUtcNow());
                if (application.Cluster != cluster.Identity.Cluster.Value)
                {
                    throw new IdentityException($"{application.Hsm} wants to join {application.Cluster}; this is {cluster.Identity.Cluster}");
                }

                if (cluster.Module.Cluster.RequiresFipsProvider && !HardwareIdentity.NamesFipsModule(issued?.Owner ?? application.OwnerCertificate))
                {
                    throw new IdentityException(
                        $"{cluster.Identity.Cluster} requires a FIPS provider, and {application.Hsm} was created without one. On its machine, run `strongroom cluster delete`, and create it again with --fips-module and --fips-config"
                    );
                }

                var member = application.ToMember(key, state.Hsm.Hsm, clock.GetUtcNow());
                member = member with { Endorsement = identity.AuditSigner.Sign(member.Statement(application.Cluster)) };
                var admitted = await cluster.Module.Membership.AdmitAsync(member, credentials, cancel);
                if (!admitted.IsOk)
                {
                    return admitted.Cause;
                }

                Log.Admitted(logger, member.Hsm);
                return (Outcome<byte[]>)MemberAdmission.Write(identity, cluster.Identity, member, cluster.Module.Newest, roots);
            },
            cancel
        );

    /// <summary>Takes the keys from a member's admission, opens the cluster's store, and starts to serve.</summary>
    public Task JoinAsync(ReadOnlyMemory<byte> admission, CancellationToken cancel) =>
        steps.RunAsync(
            async () =>
            {
                var identity = running.RequireNoCluster();
                identity.RequireCertified();
                state.ReadInheritedSettings();
                var admitted = MemberAdmission.Read(admission, identity, clock.GetUtcNow());
                if (admitted.Hsm != state.Hsm.Hsm)
                {
                    throw new IdentityException($"that admission is for {admitted.Hsm}");
                }

                using var memberKey = MemberKey.Open(state, running.Root!);
                using var keys = KeyEnvelope.TryOpen(memberKey, MemberAdmission.Purpose(admitted.Cluster, admitted.Hsm), admitted.Envelope)
                    ?? throw new IdentityException("the keys in the admission are not for this HSM");
                var cluster = new StoreClusterId(admitted.Cluster);
                var stored = await StoreLocation.RefuseIfUnreachableAsync(ReadCertificateAsync(cluster, keys, cancel));
                using var tlsKey = stored.TlsKey;

                ClusterIdentity.Discard(state);

                // Write this first. Otherwise an interrupted join would look like a damaged cluster.
                state.WriteText(ClusterIdentity.JoiningItem, admitted.Cluster);
                using (var joined = ClusterIdentity.Import(state, running.Root!, identity, cluster, CopyItem, clock.GetUtcNow()))
                {
                    AnchoredStore.RememberHead(state, running.Root!, cluster, admitted.Position, admitted.Head);
                    // Store the members now, because one of them may begin an epoch before the store is open.
                    new KnownMembers(state, running.Root!).Save(stored.Members);
                    joined.WriteCreationItem();
                }

                state.Remove(ClusterIdentity.JoiningItem);
                await running.RetryUntilPossibleAsync(() => running.OpenClusterAsync(running.Root!, cancel), cancel);
                running.LogState();

                SecretBuffer CopyItem(string item) =>
                    item switch
                    {
                        BackupReader.TlsKey => SecretBuffer.CopyOf(tlsKey.Span),
                        BackupReader.ClusterKey => SecretBuffer.CopyOf(keys.Span),
                        BackupReader.Certificate => SecretBuffer.CopyOf(System.Text.Encoding.UTF8.GetBytes(stored.Certificate.Certificate)),
                        _ => SecretBuffer.CopyOf(System.Text.Encoding.UTF8.GetBytes(stored.Certificate.CustomerCa)),
                    };
            },
            cancel
        );

    /// <summary>Lets another HSM leave the cluster. It can then destroy its keys.</summary>
    public Task<Outcome> ReleaseAsync(string hsm, IReadOnlyList<AdminCredential> credentials, CancellationToken cancel) =>
        steps.RunAsync(
            async () =>
                hsm == state.Hsm.Hsm
                    ? throw new NotNowException(CannotRemoveItself)
                    : await running.RequireServing().Cluster.Module.Membership.ReleaseAsync(hsm, credentials, cancel),
            cancel
        );

    /// <summary>Lets admins approve a repair of the KMS. Returns the proof of that approval for the KMS.</summary>
    public Task<Outcome<ReadOnlyMemory<byte>>> ApproveRepairAsync(string statement, IReadOnlyList<AdminCredential> credentials, CancellationToken cancel) =>
        steps.RunAsync(async () => await running.RequireServing().Cluster.Module.KmsServers.ApproveRepairAsync(statement, credentials, cancel), cancel);

    /// <summary>Removes another HSM from the cluster.</summary>
    /// <param name="receipt">The HSM's proof that it was erased. Null: it may still have its keys, so earlier login tickets end.</param>
    /// <returns>The cluster's epoch after the removal.</returns>
    public Task<Outcome<ulong>> WithdrawAsync(
        string hsm,
        ReadOnlyMemory<byte>? receipt,
        IReadOnlyList<AdminCredential> credentials,
        CancellationToken cancel
    ) =>
        steps.RunAsync(
            async () =>
            {
                var (_, cluster) = running.RequireServing();
                var membership = cluster.Module.Membership;
                if (hsm == state.Hsm.Hsm)
                {
                    throw new NotNowException(CannotRemoveItself);
                }

                if (receipt is { } proof && membership.Members.FirstOrDefault(member => member.Hsm == hsm) is { } leaving)
                {
                    ErasureSteps.RequireReceipt(proof, leaving, cluster.Identity.Cluster.Value);
                }

                EpochKey NextEpoch(IEnumerable<Member> staying) =>
                    cluster.EpochKeys.Generate(cluster.Identity.Keys.CurrentEpoch + 1, staying, endsTickets: receipt is null);

                var withdrawn = await membership.WithdrawAsync(hsm, isErased: receipt is not null, credentials, NextEpoch, cancel);
                if (!withdrawn.IsOk)
                {
                    return withdrawn.Cause;
                }

                var epoch = cluster.Module.Position.Epoch;
                Log.Withdrawn(logger, hsm, epoch);
                return (Outcome<ulong>)epoch;
            },
            cancel
        );

    private async Task<JoinedCertificate> ReadCertificateAsync(StoreClusterId cluster, SecretBuffer keys, CancellationToken cancel)
    {
        using var clusterKeys = EpochKeyItem.Read(SecretBuffer.CopyOf(keys.Span), cluster, "the admission");
        await using var store = await new StoreLocation(state).OpenAsync(cancel);
        var stored = await StoredMembership.ReadAsync(store, clusterKeys, cancel);
        if (stored.Epochs.Any(epoch => !clusterKeys.Has(epoch.Epoch)))
        {
            throw new IdentityException($"{cluster} has begun a new epoch since this HSM was admitted. Admit it again, and join with the new admission");
        }

        return stored.Certificate is { Certificate.Length: > 0 } certificate
            ? new JoinedCertificate(certificate, ClusterTlsKey.Open(clusterKeys, certificate.SealedKey), stored.Members)
            : throw new IdentityException($"the store at {state.Hsm.Store} is not the one of {cluster}, or the cluster is not initialized yet");
    }

    private sealed record JoinedCertificate(ClusterCertificate Certificate, SecretBuffer TlsKey, IReadOnlyList<Member> Members);
}
