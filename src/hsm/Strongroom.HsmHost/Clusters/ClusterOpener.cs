using Microsoft.Extensions.Logging;
using Strongroom.Hsm;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Cluster;
using Strongroom.Hsm.Membership;
using Strongroom.HsmHost.AuditForwarding;
using Strongroom.HsmHost.Backups;
using Strongroom.HsmHost.Lifecycle;
using Strongroom.HsmHost.Membership;
using Strongroom.Store;
using Strongroom.Store.Anchors;
using Strongroom.Store.Commits;
using Strongroom.Store.Heads;
using Strongroom.Store.Sealing;

namespace Strongroom.HsmHost.Clusters;

/// <summary>Creates a cluster, or opens an existing one.</summary>
internal sealed class ClusterOpener(StateDirectory state, RootKey root, HardwareIdentity hardware, TimeProvider clock, ILogger logger)
{
    /// <summary>The refusal's text. A FIPS module needs FIPS mode, because the other mode offers algorithms that the module does not have.</summary>
    public const string OnlyForFipsMode = "this HSM has a FIPS module, which is only for clusters in FIPS mode";

    /// <summary>Why an HSM stops or does not start.</summary>
    public const string LacksFipsProvider =
        "the cluster requires a FIPS provider, and this HSM has none. Run `strongroom fips enable` on its machine, and restart the HSM";

    private const string TimeItem = "time.json";
    private const int Attempts = 3;

    /// <summary>
    /// Whether this program writes no audit log. This is true only in builds that measure the cost of the log. It is a switch in their
    /// runtime configuration, which no setting and no environment variable can change.
    /// </summary>
    public static bool KeepsNoLog => AppContext.TryGetSwitch("Strongroom.NoAuditLog", out var off) && off;

    /// <inheritdoc cref="Lifecycle.RunningHsm.HandedAnchor"/>
    public HeadId? HandedAnchor { get; init; }

    /// <summary>Creates a new cluster with its first records, head and anchor.</summary>
    /// <returns>The cluster, and the one-time code that activates it.</returns>
    public async Task<(OpenCluster Cluster, string Code)> CreateAsync(ClusterIdentity identity, ClusterMode mode, CancellationToken cancel)
    {
        state.Remove(AnchoredStore.AnchorItem); // It may exist if an earlier creation was interrupted.
        SealedStore? opened = null; // set when Module.CreateAsync calls OpenNewAsync
        var created = await Module.CreateAsync(CreateModuleOptions(identity), mode, OpenNewAsync, identity.Keys, cancel);
        var cluster = new OpenCluster(state, root, hardware, identity, opened!, created.Module, clock);
        await cluster.RegisterSelfAsync();
        return (cluster, created.Code);

        async Task<SealedStore> OpenNewAsync(IRecordConsumer consumer, CancellationToken token) =>
            opened = await AnchoredStore.CreateAsync(state, root, identity, consumer, token);
    }

    /// <summary>Opens an existing cluster. All records are read and verified against the head and the anchor.</summary>
    /// <exception cref="StoreException">The store is not what this HSM remembers, or it can't be read.</exception>
    public async Task<OpenCluster> OpenAsync(ReportedBackups backups, CancellationToken cancel)
    {
        var acceptance = new StoreAcceptance(state, root);
        for (var attempt = 1; ; attempt++)
        {
            var decision = acceptance.Read();
            var identity = ClusterIdentity.Open(state, root);
            try
            {
                return await OpenOnceAsync(identity, decision, backups, cancel);
            }
            catch (UnacceptedStoreException) when (decision is not null)
            {
                // The store is not the one that was accepted.
                identity.Dispose();
                acceptance.Forget();
                throw;
            }
            catch (StoreException e) when (attempt < Attempts && MayLackEpochKey(e, decision))
            {
                // Another HSM may have just begun an epoch. If so, this HSM gets the key of that epoch and tries again.
                identity.Dispose();
                if (!await acceptance.HasNewEpochAsync(cancel))
                {
                    throw;
                }
            }
            catch
            {
                identity.Dispose();
                throw;
            }
        }
    }

    private async Task<OpenCluster> OpenOnceAsync(
        ClusterIdentity identity,
        StoreAcceptance.Decision? decision,
        ReportedBackups backups,
        CancellationToken cancel
    )
    {
        SealedStore? opened = null; // Set by OpenStoreAsync, which Module.OpenAsync calls.
        Module? module = null;
        SecretBuffer? epochKey = null; // Set by BeginEpoch, if it begins one.
        var forkFiles = new ForkFiles(state.Path);
        var witnesses = new Witnesses(state, root, hardware, identity);
        try
        {
            // The members in a backup don't use the restored store, and a restore drill must not contact them.
            var options = CreateModuleOptions(identity);
            if (decision is not { Accepted.IsOfBackup: true })
            {
                options = options with { RunsOldProgram = (member, certificate, token) => PeerCall.IsTooOldAsync(identity, member, certificate, token) };
            }

            module = await Module.OpenAsync(options, OpenStoreAsync, identity.Keys, cancel, BeginEpoch);
            forkFiles.RecordOpened(opened!);
            if (module.Mode != ClusterMode.Fips && state.Hsm.Fips is not null)
            {
                throw new StateException($"{OnlyForFipsMode}. Remove \"fips\" from {state.File(StateDirectory.HsmFileName)}");
            }

            if (epochKey is not null)
            {
                identity.TryStoreKeysFrom(oldest: 0); // BeginEpoch has added a key, so store all keys.
            }

            if (decision is { WaivesFipsProvider: true } && module.Cluster.RequiresFipsProvider)
            {
                var waived = await module.Cluster.WaiveFipsProviderAsync(cancel);
                if (!waived.IsOk)
                {
                    throw new StoreAwayException($"The setting require-fips-provider was not turned off: {waived.Cause}");
                }
            }

            if (module.Cluster.LacksFipsProvider)
            {
                throw new StateException(LacksFipsProvider);
            }

            var cluster = new OpenCluster(state, root, hardware, identity, opened!, module, clock);
            if (decision is not null)
            {
                await new StoreAcceptance(state, root).RecordAsync(module, decision.Accepted, decision.Admins);
                if (decision.Accepted.IsOfBackup)
                {
                    module.SharedRecords.NoteAcceptedBackup();
                }
            }

            await cluster.RegisterSelfAsync();
            return cluster;
        }
        catch
        {
            if (module is not null)
            {
                await module.DisposeAsync();
            }

            if (opened is not null)
            {
                await opened.DisposeAsync();
            }

            throw;
        }
        finally
        {
            epochKey?.Dispose();
        }

        // Begins the new epoch that an acceptance needs, and returns its key and members. Admins may accept the store on
        // several HSMs at once, and the commit decides whose key wins. So the key is stored only after the commit.
        (EpochKey, IReadOnlyList<Member>)? BeginEpoch(IReadOnlyList<Member> stored)
        {
            if (decision?.Accepted is not { } accepted)
            {
                return null;
            }

            if (!accepted.AppliesTo(opened!.Position) && opened.Damaged.Count == 0)
            {
                return null; // The epoch has already begun, or somebody has restored another store, which needs no acceptance.
            }

            epochKey = SecretBuffer.Random(ClusterKeys.KeyLength);
            ulong[] usedEpochs =
            [
                identity.Keys.CurrentEpoch,
                StoreAcceptance.LastEpochBefore(accepted),
                new StoreAcceptance(state, root).LastSkippedEpoch,
                .. witnesses.RememberedHeads.Select(witnessed => Math.Min(witnessed.Head.Position.Epoch, StoreAcceptance.MaxSkippedEpoch)),
            ];
            var epoch = usedEpochs.Max() + 1;
            identity.Keys.Add(epoch, SecretBuffer.CopyOf(epochKey.Span));

            // After a restore, this HSM is the only member, because the backup's members don't have the restored store.
            // Otherwise prefer the members that this HSM saw last. An older store lacks new members, and lists removed ones.
            var members = accepted.IsOfBackup ? [] : (new LastMembers(state, root).ReadIfNewer(accepted.Head) ?? stored);
            if (!members.Any(member => member.Hsm == state.Hsm.Hsm))
            {
                members = [.. members, OpenCluster.CreateOwnMember(state, root, hardware, identity.Cluster, clock.GetUtcNow())];
            }

            var memberIds = members.Select(member => member.Hsm);
            var removesHsms = !accepted.IsOfBackup && stored.Any(member => !memberIds.Contains(member.Hsm));
            return (new EpochKeys(state, root, hardware, identity).SealForMembers(epoch, epochKey.Span, members, endsTickets: removesHsms), members);
        }

        async Task<SealedStore> OpenStoreAsync(IRecordConsumer consumer, CancellationToken token)
        {
            HeadId ownHead = default; // Set by PrepareAsync, when the anchor is open.
            try
            {
                return opened = await AnchoredStore.OpenAsync(state, root, identity, consumer, decision?.Accepted, PrepareAsync, token);
            }
            catch (RollbackException fork)
            {
                forkFiles.SaveMissing(fork.Missing);
                throw;
            }
            catch (StoreDamagedException) when (ownHead.IsRealCommit && decision is null)
            {
                await witnesses.DetectAndRecordForkAsync(ownHead, token);
                throw;
            }

            async Task<WitnessedHead[]> PrepareAsync(IStore store, Anchor anchor)
            {
                ownHead = anchor.Newest;

                // This comes before any commit, so that repeated attempts can't move an old anchor forward.
                if (HandedAnchor is { } handed && (decision is not null || IsOlderOrForked(ownHead, handed)))
                {
                    throw new StateException("the HSM's files were put back during its restart. Unseal it only if you know why");
                }

                await new EpochKeys(state, root, hardware, identity).CatchUpAsync(store, token);

                // If admins have accepted the store, their decision applies, even if other HSMs have seen newer records since.
                return decision is null ? await witnesses.CollectAsync(store, ownHead, backups, token) : witnesses.RememberedHeads;
            }
        }
    }

    // Whether the failure may be due to a new epoch: another HSM has begun one, and this HSM lacks its key.
    private static bool MayLackEpochKey(StoreException failed, StoreAcceptance.Decision? decision) =>
        (decision is not null || StoreAcceptance.IsOfUnknownEpoch(failed)) && !PassingFault.IsTemporary(failed);

    private static bool IsOlderOrForked(HeadId head, HeadId other) =>
        head.Position < other.Position || (head.Position == other.Position && head.Hash != other.Hash);

    private void Notice(string text) => Log.Audit(logger, text);

    private ModuleOptions CreateModuleOptions(ClusterIdentity identity)
    {
        if (MemoryLock.IsOptional && !Files.DevelopmentCluster.HasId(identity.Cluster.Value))
        {
            throw new StateException($"{identity.Cluster.Value} is not in development mode. Start the HSM without --development");
        }

        var folder = state.File(OpenCluster.AuditItem);
        Directory.CreateDirectory(folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        hardware.CopyCertificatesTo(folder);

        var passed = new Files.PassedTime(state.File(TimeItem), clock, Files.BootClock.System);
        var options = state.Hsm.Audit.ToOptions(
            folder,
            identity.Cluster.Value,
            state.Hsm.Hsm,
            clock,
            receiver => ForwardPosition.Read(ForwardPosition.FileOf(state, receiver), receiver.To).Sequence,
            Notice
        );
        var epochKeys = new EpochKeys(state, root, hardware, identity);
        var hasRootInFile = state.Hsm.RootOfTrust == RootOfTrustKind.File && !state.Has(RootFile.Item);
        return new(identity.Cluster.Value, state.Hsm.Hsm)
        {
            Clock = clock,
            IsProduction = !hasRootInFile,
            Passwords = hasRootInFile ? PasswordCost.DevelopmentLogin : PasswordCost.Login,
            FipsProvider = SelfTests.FipsProvider,
            Notice = Notice,
            Passed = passed,
            Audit = KeepsNoLog ? null : new AuditSetup(options with { Passed = passed, Version = DescribeVersion(options.Version) }, hardware.AuditSigner),
            TokenKeys = new TokenKeyItem(state, root),
            KeepClusterKeys = identity.TryStoreKeysFrom,
            DrawEpochKey = (epoch, members) => epochKeys.Generate(epoch, members, endsTickets: false),
            FetchEpochKeys = epochKeys.CatchUpAsync,
            TakeEpochKey = (key, members) => epochKeys.VerifyAndAdopt(key, members),
        };
    }

    private string DescribeVersion(string version)
    {
        var trust = RootOfTrust.Of(state.Hsm.RootOfTrust, state.Path, state.Hsm.Hsm);
        return trust.AppendToVersion(state.Hsm.Fips is { } fips ? $"{version} with {fips.Describe()}" : version);
    }
}
