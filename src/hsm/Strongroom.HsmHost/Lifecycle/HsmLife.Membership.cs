using System.Formats.Cbor;
using Strongroom.Audit;
using Strongroom.Crypto;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Authentication;
using Strongroom.Hsm.Membership;
using Strongroom.Hsm.Outcomes;
using Strongroom.HsmHost.Backups;
using Strongroom.HsmHost.Identity;
using Strongroom.HsmHost.Membership;
using Strongroom.HsmHost.State;
using Strongroom.HsmHost.Trust;
using Strongroom.Store;
using Strongroom.Store.Sealing;

namespace Strongroom.HsmHost.Lifecycle;

// How another HSM joins the cluster, and how an HSM leaves it.
internal sealed partial class HsmLife
{
    private const int ReceiptFormat = 1;
    private const string WasErased = "this HSM was erased: delete it";
    private const string ReceiptItem = "erased.receipt";
    private const string LeavesByAnother = "an HSM must be removed from its cluster by another member";
    private const string ErasingItem = "erasing.receipt";

    /// <summary>Returns the application with which this blank HSM can join a cluster.</summary>
    public Task<byte[]> ApplyAsync(string cluster, CancellationToken cancel) =>
        StepAsync(
            () =>
            {
                var identity = Unjoined();
                return Task.FromResult(MemberApplication.Write(_state, _root!, identity, cluster, _state.Hsm.Zone));
            },
            cancel
        );

    /// <summary>Lets HSMs join without an admin's approval, as long as the cluster has no admin.</summary>
    public Task<Outcome> LetHsmsJoinAsync(CancellationToken cancel) =>
        StepAsync(async () => await (_cluster ?? throw new NotNowException("this HSM has no cluster yet")).Module.Cluster.LetHsmsJoinAsync(cancel), cancel);

    /// <summary>Admits another HSM to this HSM's cluster, and gives it the cluster's keys.</summary>
    /// <param name="bytes">The application of the other HSM.</param>
    /// <param name="issued">The hardware certificates of the other HSM in PEM, if they were issued after it applied. Null: they are in the
    /// application.</param>
    /// <param name="roots">The two roots of the hardware ceremony in PEM.</param>
    /// <param name="words">The names, passwords and signatures of admins. Empty if the setting auto-join is on.</param>
    public Task<Outcome<byte[]>> AdmitAsync(
        ReadOnlyMemory<byte> bytes,
        (string Owner, string Manufacturer)? issued,
        (string Owner, string Manufacturer) roots,
        IReadOnlyList<AdminWord> words,
        CancellationToken cancel
    ) =>
        StepAsync(
            async () =>
            {
                var (identity, cluster) = Serving();
                var (application, key) = MemberApplication.Read(bytes, issued, identity, roots, _clock.GetUtcNow());
                if (application.Cluster != cluster.Identity.Cluster.Value)
                {
                    throw new BirthException($"{application.Hsm} wants to join {application.Cluster}; this is {cluster.Identity.Cluster}");
                }

                var member = application.ToMember(key, _state.Hsm.Hsm, _clock.GetUtcNow());
                member = member with { Endorsement = identity.AuditSigner.Sign(member.Statement(application.Cluster)) };
                var admitted = await cluster.Module.Membership.AdmitAsync(member, words, cancel);
                if (!admitted.IsOk)
                {
                    return admitted.Cause;
                }

                Log.Admitted(_logger, member.Hsm);
                return (Outcome<byte[]>)MemberAdmission.Write(identity, cluster.Identity, member, cluster.Module.Newest, roots);
            },
            cancel
        );

    /// <summary>Takes the keys from a member's admission, opens the cluster's store, and starts to serve.</summary>
    public Task JoinAsync(ReadOnlyMemory<byte> admission, CancellationToken cancel) =>
        StepAsync(
            async () =>
            {
                var identity = Blank();
                _state.ReadInheritedSettings();
                var given = MemberAdmission.Read(admission, identity, _clock.GetUtcNow());
                if (given.Hsm != _state.Hsm.Hsm)
                {
                    throw new BirthException($"that admission is for {given.Hsm}");
                }

                using var wrapping = MemberKey.Open(_state, _root!);
                using var keys = KeyEnvelope.TryOpen(wrapping, MemberAdmission.Purpose(given.Cluster, given.Hsm), given.Envelope)
                    ?? throw new BirthException("the keys in the admission are not for this HSM");
                var cluster = new StoreClusterId(given.Cluster);
                var certificate = await RefuseIfAwayAsync(ReadCertificateAsync(cluster, keys, cancel));

                ClusterIdentity.Discard(_state);

                // Write this first. Otherwise an interrupted join would look like a damaged cluster.
                _state.WriteText(ClusterIdentity.JoiningItem, given.Cluster);
                using (var joined = ClusterIdentity.Import(_state, _root!, identity, cluster, Item, _clock.GetUtcNow()))
                {
                    OpenCluster.RememberHead(_state, _root!, cluster, given.Position, given.Head);
                    new KnownMembers(_state, _root!).Keep(certificate.Members); // one of them may begin an epoch before the store is open
                    joined.Complete();
                }

                _state.Remove(ClusterIdentity.JoiningItem);
                await WhenPossibleAsync(() => OpenClusterAsync(_root!, cancel), cancel);
                Log.Reached(_logger, _state.Hsm.Hsm, State.ToString());

                SecretBuffer Item(string item) =>
                    item switch
                    {
                        BackupReader.TlsKey => SecretBuffer.CopyOf(certificate.TlsKey.Span),
                        BackupReader.ClusterKey => SecretBuffer.CopyOf(keys.Span),
                        BackupReader.Certificate => SecretBuffer.CopyOf(System.Text.Encoding.UTF8.GetBytes(certificate.Certificate.Certificate)),
                        _ => SecretBuffer.CopyOf(System.Text.Encoding.UTF8.GetBytes(certificate.Certificate.CustomerCa)),
                    };
            },
            cancel
        );

    /// <summary>Lets another HSM leave the cluster. It can then destroy its keys.</summary>
    public Task<Outcome> ReleaseAsync(string hsm, IReadOnlyList<AdminWord> words, CancellationToken cancel) =>
        StepAsync(
            async () =>
                hsm == _state.Hsm.Hsm ? throw new NotNowException(LeavesByAnother) : await Serving().Cluster.Module.Membership.ReleaseAsync(hsm, words, cancel),
            cancel
        );

    /// <summary>Lets admins approve a repair of the KMS.</summary>
    /// <returns>The proof of the approval for the KMS.</returns>
    public Task<Outcome<ReadOnlyMemory<byte>>> ApproveRepairAsync(string statement, IReadOnlyList<AdminWord> words, CancellationToken cancel) =>
        StepAsync(async () => await Serving().Cluster.Module.KmsServers.ApproveRepairAsync(statement, words, cancel), cancel);

    /// <summary>Removes another HSM from the cluster.</summary>
    /// <param name="hsm">The id of the HSM to remove.</param>
    /// <param name="receipt">The HSM's proof that it was erased. Null: it may still have its keys, so earlier login tickets end.</param>
    /// <param name="words">The names, passwords and signatures of admins.</param>
    /// <returns>The cluster's epoch after the removal.</returns>
    public Task<Outcome<ulong>> WithdrawAsync(string hsm, ReadOnlyMemory<byte>? receipt, IReadOnlyList<AdminWord> words, CancellationToken cancel) =>
        StepAsync(
            async () =>
            {
                var (_, cluster) = Serving();
                var membership = cluster.Module.Membership;
                if (hsm == _state.Hsm.Hsm)
                {
                    throw new NotNowException(LeavesByAnother);
                }

                if (receipt is { } proof && membership.Members.FirstOrDefault(member => member.Hsm == hsm) is { } leaving)
                {
                    RequireReceipt(proof, leaving, cluster.Identity.Cluster.Value);
                }

                EpochKey NextEpoch(IEnumerable<Member> staying)
                {
                    using var key = SecretBuffer.Random(ClusterKeys.KeyLength);
                    return cluster.EpochKeys.Write(cluster.Identity.Keys.CurrentEpoch + 1, key.Span, staying, endsTickets: receipt is null);
                }

                var withdrawn = await membership.WithdrawAsync(hsm, isErased: receipt is not null, words, NextEpoch, cancel);
                if (!withdrawn.IsOk)
                {
                    return withdrawn.Cause;
                }

                var epoch = cluster.Module.Position.Epoch;
                Log.Withdrawn(_logger, hsm, epoch);
                return (Outcome<ulong>)epoch;
            },
            cancel
        );

    /// <summary>Destroys the keys of this HSM.</summary>
    /// <param name="hsm">The id of this HSM, to confirm the erasure.</param>
    /// <param name="cancel">Cancels the call before anything is destroyed.</param>
    /// <returns>The proof for <see cref="WithdrawAsync"/>.</returns>
    public Task<Outcome<byte[]>> EraseAsync(string hsm, CancellationToken cancel) =>
        StepAsync(
            async () =>
            {
                var identity = Unsealed();
                if (hsm != _state.Hsm.Hsm)
                {
                    throw new NotNowException($"this is {_state.Hsm.Hsm}, not {hsm}; nothing was erased");
                }

                if (_unaccepted is not null)
                {
                    throw new NotNowException(
                        "this HSM's store waits for an admin to accept it, so nobody can tell whether another HSM has the cluster's keys; nothing was erased"
                    );
                }

                if (
                    _cluster is { } leaving
                    && await new Leaving(_state.Hsm.Hsm, identity, leaving.Identity, leaving.Module).BeginAsync(cancel) is { IsOk: false } refusal
                )
                {
                    return refusal.Cause;
                }

                var receipt = await BeginErasureAsync(identity, hsm, cancel);
                _steps.TryFail(WasErased);
                if (_service is { } service)
                {
                    await service.StopListeningAsync();
                }

                FinishErasure();
                Log.Erased(_logger);
                return (Outcome<byte[]>)receipt;
            },
            cancel
        );

    // Writes the receipt before anything is destroyed, because the answer may be lost and no other receipt can be signed afterwards. If it
    // can't be written, other HSMs can rely on this one again.
    private async Task<byte[]> BeginErasureAsync(HardwareIdentity identity, string hsm, CancellationToken cancel)
    {
        var receipt = SignedStatement.Write(identity, "receipt", Receipt(_cluster?.Identity.Cluster.Value ?? "", hsm));
        var path = _state.File(ErasingItem);
        try
        {
            if (_cluster is { } open)
            {
                await open.Module.Audit.RecordAsync(AuditOperation.EraseHsm, hsm);
            }

            StateFile.Write(path, receipt);
            return receipt;
        }
        catch (Exception failed) when (failed is StateException or AuditFailedException)
        {
            if (File.Exists(path))
            {
                File.Delete(path); // If this file remained, the next start would erase this HSM.
                Files.DiskSync.DirectoryOf(path);
            }

            var isBack = _cluster is null || (await _cluster.Module.Membership.StayAsync(cancel)).IsOk;
            var consequence = isBack ? "and this HSM serves as before" : "but the other HSMs do not rely on this one until it is erased";
            throw new NotNowException($"{PassingFault.Describe(failed)}. Nothing was erased, {consequence}. When the cause is removed, erase it again");
        }
    }

    // Also runs at the next start if the process ended before it was complete. The receipt gets its final name only when everything is
    // destroyed, so that it never confirms an incomplete erasure.
    private void FinishErasure()
    {
        if (Zeroization.DestroyRootKey(_state.Path) is { } trouble)
        {
            Log.Banner(_logger, trouble);
        }

        ClusterIdentity.Discard(_state);
        OpenCluster.Forget(_state);
        File.Move(_state.File(ErasingItem), _state.File(ReceiptItem), overwrite: true);
        Files.DiskSync.DirectoryOf(_state.File(ReceiptItem));
    }

    private static byte[] Receipt(string cluster, string hsm)
    {
        var writer = new CborWriter(CborConformanceMode.Canonical);
        writer.WriteStartArray(3);
        writer.WriteInt32(ReceiptFormat);
        writer.WriteTextString(cluster);
        writer.WriteTextString(hsm);
        writer.WriteEndArray();
        return writer.Encode();
    }

    private static void RequireReceipt(ReadOnlyMemory<byte> receipt, Member leaving, string cluster)
    {
        var (content, signature) = SignedStatement.Read(receipt);
        SignedStatement.Require(leaving.IdentityKey.Span, "receipt", content, signature);
        if (!content.AsSpan().SequenceEqual(Receipt(cluster, leaving.Hsm)))
        {
            throw new BirthException($"that is not a receipt of {leaving.Hsm} in {cluster}");
        }
    }

    private async Task<JoinedCertificate> ReadCertificateAsync(StoreClusterId cluster, SecretBuffer keys, CancellationToken cancel)
    {
        using var opened = EpochKeyItem.Read(SecretBuffer.CopyOf(keys.Span), cluster, "the admission");
        await using var store = await _store.OpenAsync(cancel);
        var stored = await StoredMembership.ReadAsync(store, opened, cancel);
        if (stored.Epochs.Any(epoch => !opened.Has(epoch.Epoch)))
        {
            throw new BirthException($"{cluster} has begun a new epoch since this HSM was admitted. Admit it again, and join with the new admission");
        }

        return stored.Certificate is { Certificate.Length: > 0 } certificate
            ? new JoinedCertificate(certificate, ClusterTlsKey.Open(opened, certificate.SealedKey), stored.Members)
            : throw new BirthException($"the store at {_state.Hsm.Store} is not the one of {cluster}, or the cluster is not initialized yet");
    }

    private HardwareIdentity Blank() =>
        Unjoined() is { IsCertified: true } identity
            ? identity
            : throw new BirthException("this HSM has no hardware certificates yet; hold the ceremony first");

    private HardwareIdentity Unjoined()
    {
        var identity = Unsealed();
        return _cluster is null && _unaccepted is null
            ? identity
            : throw new NotNowException($"this HSM is a member of {_cluster?.Identity.Cluster.ToString() ?? "a cluster"} already");
    }

    private (HardwareIdentity Identity, OpenCluster Cluster) Serving() =>
        (
            Unsealed(),
            _cluster is { Identity.IsInitialized: true } cluster
                ? cluster
                : throw new NotNowException("this HSM has no initialized cluster, which others could join or leave")
        );

    private sealed record JoinedCertificate(ClusterCertificate Certificate, SecretBuffer TlsKey, IReadOnlyList<Member> Members);
}
