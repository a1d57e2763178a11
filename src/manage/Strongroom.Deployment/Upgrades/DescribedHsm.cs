using System.Globalization;
using System.Text.RegularExpressions;
using Strongroom.Metrics;
using Strongroom.Wire;

namespace Strongroom.Deployment.Upgrades;

/// <summary>Builds the report of an HSM up to release 0.10.0, which answers only with metrics and sentences.</summary>
internal sealed partial class DescribedHsm(DescribeHsmReply reply)
{
    private const string Prefix = "strongroom_";
    private const string ClientCa = "client-ca-";

    private readonly Dictionary<string, ulong> _counters = reply
        .Counters.GroupBy(counter => counter.Name)
        .ToDictionary(same => same.Key, same => same.Last().Value);

    public HsmReport ToReport() =>
        new()
        {
            Version = Named("info").FirstOrDefault() ?? InstalledPrograms.UnreportedVersion,
            State = reply.State,
            Cause = reply.Cause,
            SealedReason = (HsmState)reply.State == HsmState.Sealed ? ReasonIn(reply.Cause) : SealedReason.None,
            IsRestarting = Get("restarting") == 1,
            RootOfTrust = reply.RootOfTrust,
            Address = reply.Address,
            Epoch = reply.Epoch,
            Sequence = reply.Sequence,
            UptimeSeconds = reply.Uptime,
            Anchor = Get("anchor_epoch") is { } epoch ? new(epoch, Get("anchor_sequence") ?? 0) : AnchorIn(reply.Cause),
            IsTpmUnused = Flag("tpm_unused"),
            FormerRootOpensStore = Get("former_root_opens_store") == 1,
            FipsMark = Get("fips_module_mark"),
            CopiedRecords = Get("copied_records") ?? 0,
            UnusableKeys = Get("backup_unusable_keys") ?? 0,
            FullDisks = Named("disk_full"),
            LostFiles = Named("file_lost"),
            ReplacedFiles = Named("code_replaced"),
            FailingReceivers = Named("audit_forward_failing"),
            RejectingReceivers = Named("audit_forward_rejecting"),
            Limits = [.. LimitUse.FindIn(_counters)],
            TrustAnchors = Labelled("certificate_expiry_timestamp_seconds")
                .Where(one => one.Labels[0].StartsWith(ClientCa, StringComparison.Ordinal))
                .ToDictionary(one => one.Labels[0][ClientCa.Length..], one => DateTimeOffset.FromUnixTimeSeconds((long)one.Value)),
            Module = ReadModule(),
            Counters = _counters,
        };

    private ModuleReport ReadModule() =>
        new()
        {
            Users = Get("users"),
            MaxUsers = Get("users_max"),
            Keys = Get("keys"),
            Sessions = Get("sessions"),
            Operations = CountOperations("ok"),
            Signatures = CountOperations("ok", "sign"),
            LastChange = Get("last_change") ?? 0,
            LacksKmsKeys = Get("kms_keys_missing") == 1,
            HasKmsServers = Get("kms_servers") > 0,
            KmsLagSeconds = Labelled("kms_server_lag_seconds").ToDictionary(one => one.Labels[0], one => one.Value),
            OlderTrustedKeys = Named("older_trusted_key"),
            StoreMembers = [.. Labelled("store_member_up").Select(one => new StoreMemberReport(one.Labels[0], one.Labels[1], one.Value == 1))],
            Audit = new(
                Get("audit_used_bytes") ?? 0,
                Get("audit_capacity_bytes") ?? 0,
                IsSkipping: Get("audit_full") == 1 || Get("audit_failing") == 1,
                IsRefusing: Get("audit_refusing") == 1
            ),
            Approvals = new(Get("approvals_needed") ?? 0, Get("approvers"), Flag("named_approvals"), Named("shared_approval_key")),
            Rotation = new(
                Get("rotation_records_left") ?? 0,
                Get("rotation_old_keys") ?? 0,
                Get("rotation_destruction_timestamp_seconds") ?? 0,
                Get("rotation_next_timestamp_seconds") ?? 0,
                Named("rotation_waits_for")
            ),
            Fips = Flag("fips_strict") is { } isStrict ? new FipsReport(isStrict, Get("fips_provider") == 1, Get("fips_provider_required") == 1) : null,
        };

    private static SealedReason ReasonIn(string cause) =>
        cause switch
        {
            "starts" => SealedReason.Starting,
            _ when cause.Contains("recovery shares", StringComparison.Ordinal) => SealedReason.RecoveryShares,
            _ when cause.StartsWith("waits for shares", StringComparison.Ordinal) => SealedReason.Shares,
            _ when cause.StartsWith("waits for its passphrase", StringComparison.Ordinal) => SealedReason.Passphrase,
            _ => SealedReason.Opening,
        };

    // Release 0.1 has no metrics for the anchor.
    private static AnchorReport? AnchorIn(string cause)
    {
        var match = AnchorPosition().Match(cause);
        return match.Success ? new AnchorReport(Number(1), Number(2)) : null;

        ulong Number(int group) => ulong.Parse(match.Groups[group].Value, CultureInfo.InvariantCulture);
    }

    private ulong? Get(string metric) => _counters.TryGetValue(Prefix + metric, out var value) ? value : null;

    private bool? Flag(string metric) => Get(metric) is { } value ? value == 1 : null;

    // Returns the first label of each line whose value is 1.
    private string[] Named(string metric) => [.. from one in Labelled(metric) where one.Value == 1 select one.Labels[0]];

    private ulong CountOperations(params string[] labels) =>
        Labelled("operations_total").Where(one => labels.All(label => one.Labels.Contains(label))).Aggregate(0UL, (sum, one) => sum + one.Value);

    // The values of the labels are in quotes.
    private IEnumerable<(string[] Labels, ulong Value)> Labelled(string metric) =>
        from counter in _counters
        where counter.Key.StartsWith(Prefix + metric + "{", StringComparison.Ordinal)
        select (counter.Key.Split('"').Where((_, index) => index % 2 == 1).ToArray(), counter.Value);

    [GeneratedRegex(@"anchor is at epoch (\d{1,19}), sequence (\d{1,19})")]
    private static partial Regex AnchorPosition();
}
