using Strongroom.Audit;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.ClusterKeyRotation;
using Strongroom.Hsm.KmsState;
using Strongroom.Hsm.Membership;
using Strongroom.Hsm.Mtls;
using Strongroom.Hsm.Quorum;
using Strongroom.Hsm.Settings;
using Strongroom.Hsm.Time;
using Strongroom.Hsm.Users;
using Strongroom.Store;
using Strongroom.Store.Commits;
using Strongroom.Store.Heads;

namespace Strongroom.Hsm;

/// <summary>
/// Decodes the cluster's records into this HSM's memory. The store passes every record once when it is opened. After that it passes every
/// commit in order, also those of other HSMs.
/// </summary>
internal sealed class RecordFollower(ClusterView view, LiveKeys live, Clock clock, Func<IStore, CancellationToken, Task>? fetchKeys = null) : IRecordConsumer
{
    // The records that a store may lose. Records that control permissions or record deletions are not among them:
    // for example, a cluster without its quorum settings would require no approvals.
    private static readonly string[] LosablePrefixes =
    [
        ObjectRecord.Prefix,
        UserRecord.Prefix,
        DoneRequest.Prefix,
        AuditHeadRecord.Prefix,
        TrustAnchorRecord.Prefix,
        SharedRecord.Prefix,
        RequestRecord.Prefix,
        ApprovalRequests.NewestRequestPath,
        SharedRecords.JobRules.MarkPrefix,
        FormerPassword.Prefix,
        GcmUnwrapRecord.Path,
        TrailAnchors.Prefix,
        KmsRecords.PathOfServer(name: ""),
        KmsRecords.PathOfPartner(name: ""),
    ];

    public object? Prepare(string path, ReadOnlyMemory<byte> content) =>
        PrefixOf(path) switch
        {
            ObjectRecord.Prefix => ObjectRecord.Read(path, content), // the version is set later, in Put
            UserRecord.Prefix => UserRecord.Read(path, content),
            DoneRequest.Prefix => DoneRequest.Read(path, content),
            AuditHeadRecord.Prefix => AuditHeadRecord.Read(path, content),
            TrustAnchorRecord.Prefix => TrustAnchorRecord.Read(path, content),
            SharedRecord.Prefix => SharedRecord.Read(path, content),
            ModuleRecord.Prefix => new ModuleRecord(path, content.ToArray()),
            KmsRecords.Prefix => KmsRecords.Read(path, content),
            MemberRecord.Prefix => MemberRecord.Read(path, content),
            EpochRecord.Prefix => EpochRecord.Read(path, content),
            WithdrawnRecord.Prefix => WithdrawnRecord.Read(path, content),
            EnforcementRecord.Path => EnforcementRecord.Read(content),
            QuorumRecord.Path => QuorumRecord.Read(content),
            CreationRecord.Path => CreationRecord.Read(content),
            ClusterSettings.Path => ClusterSettings.Read(content),
            CertificateRecord.Path => CertificateRecord.Read(content),
            RotationRecord.Path => RotationRecord.Read(content),
            FormRecord.Path => FormRecord.Read(content),
            NextKeyRecord.Path => NextKeyRecord.Read(content),
            _ => throw new FormatException($"{path} is a record that this version does not know."),
        };

    public bool CanLose(string path) => LosablePrefixes.Any(prefix => path.StartsWith(prefix, StringComparison.Ordinal));

    public ulong EpochNeededBy(object? prepared, ulong sealedUnder) => InnerSecrets.EpochNeededBy(prepared, sealedUnder);

    public Task FetchKeysAsync(IStore store, CancellationToken cancel) => fetchKeys?.Invoke(store, cancel) ?? Task.CompletedTask;

    public void Apply(IReadOnlyList<RecordChange> changes, HeadPosition position)
    {
        foreach (RecordChange change in changes)
        {
            if (!RecordsOnlyActivity(change))
            {
                view.LastChange = position.Sequence;
            }

            if (change.Content is null)
            {
                Remove(change.Path);
            }
            else
            {
                Put(change);
            }
        }
    }

    // Returns the path up to and including its first slash, or the whole path if it has none.
    private static ReadOnlySpan<char> PrefixOf(string path)
    {
        int slash = path.IndexOf('/', StringComparison.Ordinal);
        return path.AsSpan(0, slash < 0 ? path.Length : slash + 1);
    }

    // Whether a change only records activity, such as a login. Such a change needs no new backup.
    // A new head of an audit log must count as activity. Otherwise logging one backup would trigger the next.
    private bool RecordsOnlyActivity(in RecordChange change)
    {
        if (change.Prepared is UserRecord user)
        {
            return view.Users.Find(user.Id) is { } before && before.WriteWithoutLogins().AsSpan().SequenceEqual(user.WriteWithoutLogins());
        }

        return change.Path.StartsWith(AuditHeadRecord.Prefix, StringComparison.Ordinal)
            || change.Path.StartsWith(TrailAnchors.Prefix, StringComparison.Ordinal)
            || change.Path.StartsWith(DoneRequest.Prefix, StringComparison.Ordinal);
    }

    private void Put(in RecordChange change)
    {
        Moment now = clock.Now;
        switch (change.Prepared)
        {
            case HsmObject item:
                if (!view.Objects.TryGet(item.Handle, out _)) // a new object: a repeated request must find it
                {
                    TimeSpan age = view.IsOpen ? TimeSpan.Zero : now.Wall - item.Created;
                    view.Recent.Add(item.Creation, item.CreationPart, item.Handle, age, now.SinceBoot);
                }

                live.Forget(item.Handle);
                view.Objects.Put(item with { Version = change.Version });
                break;
            case UserRecord user:
                view.Users.Put(user);
                break;
            case DoneRequest request:
                view.DoneRequests[change.Path] = now.SinceBoot;
                view.Recent.Add(request.Request, part: 0, request.Handle, age: TimeSpan.Zero, now.SinceBoot);
                break;
            case AuditHead head:
                view.AuditHeads[change.Path] = head;
                break;
            case ClientTrustAnchor anchor:
                view.Anchors[anchor.Reference] = anchor;
                view.RaiseMtlsChanged();
                break;
            case EnforcementRecord mtls:
                view.IsMtlsEnforced = mtls.IsEnforced;
                view.RaiseMtlsChanged();
                break;
            case QuorumSettings quorum:
                view.Quorum = quorum;
                break;
            case CreationRecord cluster:
                view.Cluster = cluster;
                break;
            case ClusterSettings settings:
                // Keep TrustedGcmUnwrap, because it has its own record (the next case).
                view.Settings = settings with { TrustedGcmUnwrap = view.Settings.TrustedGcmUnwrap };
                break;
            case ModuleRecord { Path: GcmUnwrapRecord.Path } gcm:
                view.Settings = view.Settings with { TrustedGcmUnwrap = GcmUnwrapRecord.IsOn(gcm) };
                break;
            case SharedRecord shared:
                view.Shared = view.Shared.With(shared, now.SinceBoot);
                break;
            case ModuleRecord other:
                view.ModuleRecords = view.ModuleRecords.SetItem(other.Path, other);
                break;
            default:
                if (!view.Membership.TryPut(change.Prepared) && !view.Kms.TryPut(change.Prepared))
                {
                    throw new FormatException($"{change.Path} was not prepared.");
                }

                break;
        }
    }

    private void Remove(string path)
    {
        switch (PrefixOf(path))
        {
            case ObjectRecord.Prefix:
                ObjectHandle handle = ObjectRecord.HandleOf(path);
                view.Objects.Remove(handle);
                live.Forget(handle);
                break;
            case UserRecord.Prefix:
                view.Users.Remove(path);
                break;
            case TrustAnchorRecord.Prefix:
                view.Anchors.TryRemove(TrustAnchorRecord.ReferenceOf(path), out _);
                view.RaiseMtlsChanged();
                break;
            case AuditHeadRecord.Prefix:
                view.AuditHeads.TryRemove(path, out _);
                break;
            case KmsRecords.Prefix:
                view.Kms.Remove(path);
                break;
            case SharedRecord.Prefix:
                var deleted = new SharedRecord(path[SharedRecord.Prefix.Length..], Content: default);
                view.Shared = view.Shared.With(deleted, clock.Now.SinceBoot);
                break;
            case ModuleRecord.Prefix when path == GcmUnwrapRecord.Path:
                view.Settings = view.Settings with { TrustedGcmUnwrap = false };
                break;
            case ModuleRecord.Prefix:
                view.ModuleRecords = view.ModuleRecords.Remove(path);
                break;
            case DoneRequest.Prefix:
                view.DoneRequests.TryRemove(path, out _);
                break;
            default:
                view.Membership.Remove(path);
                break;
        }
    }
}
