using System.Text.Json.Nodes;
using Strongroom.Audit;
using Strongroom.Audit.Records;
using Strongroom.Client;
using Strongroom.Deployment.Clusters.KeyRules;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Metrics;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Deployment.Servers.Trail.Reading;

/// <summary>
/// Collects the logged calls that the <see cref="Protections"/> would have refused. Events don't have their keys' attributes, so this uses
/// the present ones. A key that no longer exists counts as sensitive and untrusted.
/// </summary>
/// <param name="trusted">The handles of the trusted keys.</param>
/// <param name="insensitive">The handles of the keys that are not sensitive.</param>
public sealed class UnprotectedCalls(IReadOnlySet<ulong> trusted, IReadOnlySet<ulong> insensitive)
{
    private const string GiveRights = "GiveRights";

    // The text of a right can contain whole policies. The trail has all of it.
    private const int MaxRightsLength = 120;

    private static readonly ulong[] SafeWrapping =
    [
        Ckm.AesKeyWrap,
        Ckm.AesKeyWrapPad,
        Ckm.AesKeyWrapKwp,
        Ckm.CloudhsmAesKeyWrapNoPad,
        Ckm.CloudhsmAesKeyWrapPkcs5Pad,
        Ckm.CloudhsmAesKeyWrapZeroPad,
        Ckm.RsaAesKeyWrap,
        Ckm.RsaPkcsOaep,
    ];

    private readonly Dictionary<(string Protection, string User, string Call), (long Count, DateTimeOffset Last)> _calls = [];
    private readonly HashSet<ulong> _keysWithQuorum = [];

    public static async Task<UnprotectedCalls> CreateAsync(HsmClient admin, CancellationToken cancel) =>
        new(await ClusterKeyList.FindByFlagAsync(admin, Cka.Trusted, true, cancel), await ClusterKeyList.FindByFlagAsync(admin, Cka.Sensitive, false, cancel));

    /// <summary>Returns the calls that some protections would have refused, oldest first for each protection.</summary>
    public UnprotectedCall[] List(IEnumerable<string> protections) =>
        [
            .. from protection in protections
            from call in _calls.OrderBy(call => call.Value.Last)
            where call.Key.Protection == protection
            select new UnprotectedCall(protection, call.Key.User, call.Key.Call, call.Value.Count, call.Value.Last),
        ];

    /// <summary>Adds the next event of the audit logs, if a protection would have refused it.</summary>
    public void Add(AuditEntry entry)
    {
        var logged = entry.Event;
        if (logged.Result != Ckr.Ok)
        {
            return;
        }

        if (logged.Key is { } key && (logged.Operation == AuditOperation.GetToken || logged.Detail.Contains(", management quorum ", StringComparison.Ordinal)))
        {
            _keysWithQuorum.Add(key);
        }

        Count(Protections.WrapWithTrusted, entry.Subject.User, DescribeUntrustedUse(logged), logged.Time);
        Count(Protections.NamedApprovals, entry.Subject.User, DescribeUnnamedApproval(logged), logged.Time);
    }

    /// <summary>Adds the rights that the cluster's KMS has given. Returns the gaps of the trail.</summary>
    public async Task<LogGap[]> AddTrailAsync(Layout layout, string cluster, DateTimeOffset since, CancellationToken cancel)
    {
        if (new KmsFiles(layout).Read()?.Cluster != cluster)
        {
            return [];
        }

        var logs = await DeploymentLogs.FetchAsync(layout, patience: TimeSpan.FromSeconds(3), cancel);
        foreach (var line in logs.Read(new CallFilter { Operation = GiveRights, Since = since }.ToSearch()))
        {
            var rights = (string?)JsonNode.Parse(line)?["requestParameters"]?["rights"] ?? GiveRights;
            Count(Protections.ApproveRights, "-", rights.Length > MaxRightsLength ? $"{rights[..MaxRightsLength]}..." : rights, DeploymentLogs.TimeOf(line));
        }

        return logs.GapsIn(since, DateTimeOffset.MaxValue);
    }

    // Session keys are not named, because a program can create one for each call.
    private static string NameOf(ulong? key) =>
        key is { } handle && !ChangeEvents.IsSessionObject(handle) ? $"key {ClusterKeyList.Reference(handle)}" : "a session key";

    private string? DescribeUntrustedUse(EventRecord logged)
    {
        var isTrusted = logged.Key is { } key && trusted.Contains(key);
        var wrapped = logged.SecondKey.GetValueOrDefault();
        return logged.Operation switch
        {
            AuditOperation.WrapKey when trusted.Contains(wrapped) => $"exported the trusted {NameOf(wrapped)}",
            AuditOperation.WrapKey when !isTrusted && !insensitive.Contains(wrapped) => $"exported {NameOf(wrapped)} under an untrusted key",
            AuditOperation.WrapKey when isTrusted && IsUnsafe(logged) => $"wrapped with the trusted {NameOf(logged.Key)}, but not with key wrap",
            AuditOperation.UnwrapKey when trusted.Contains(wrapped) && IsUnsafe(logged) =>
                $"unwrapped with the trusted {NameOf(wrapped)}, but not with key wrap",
            AuditOperation.UnwrapKey when insensitive.Contains(logged.Key.GetValueOrDefault()) => $"unwrapped {NameOf(logged.Key)}, which is not sensitive",
            AuditOperation.Encrypt or AuditOperation.Decrypt or AuditOperation.Sign or AuditOperation.Verify when isTrusted =>
                $"used the trusted {NameOf(logged.Key)} for {logged.Operation}",
            AuditOperation.Digest when logged.Key is { } digested && !insensitive.Contains(digested) => $"digested {NameOf(digested)}",
            _ => null,
        };

        static bool IsUnsafe(EventRecord logged) => !SafeWrapping.Contains(logged.Mechanism.GetValueOrDefault());
    }

    // The event of a token without an operation has only the name of its service.
    private string? DescribeUnnamedApproval(EventRecord logged) =>
        logged switch
        {
            { Operation: AuditOperation.GetToken, Detail: nameof(QuorumService.User) or nameof(QuorumService.Quorum) or nameof(QuorumService.Cluster) } =>
                $"generated a quorum token for any change of the service {logged.Detail}",
            { Operation: AuditOperation.DestroyObject, Key: { } key } when _keysWithQuorum.Contains(key) => $"deleted {NameOf(key)}, which has a quorum",
            _ => null,
        };

    private void Count(string protection, string user, string? call, DateTimeOffset time)
    {
        if (call is not null)
        {
            var (count, last) = _calls.GetValueOrDefault((protection, user, call));
            _calls[(protection, user, call)] = (count + 1, time > last ? time : last);
        }
    }
}
