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
            Version = FlaggedLabels("info").FirstOrDefault() ?? InstalledPrograms.UnreportedVersion,
            State = reply.State,
            Cause = reply.Cause,
            SealedReason = (HsmState)reply.State == HsmState.Sealed ? ParseSealedReason(reply.Cause) : SealedReason.None,
            IsRestarting = Metric("restarting") == 1,
            RootOfTrust = reply.RootOfTrust,
            Address = reply.Address,
            Epoch = reply.Epoch,
            Sequence = reply.Sequence,
            UptimeSeconds = reply.Uptime,
            Anchor = Metric("anchor_epoch") is { } epoch ? new(epoch, Metric("anchor_sequence") ?? 0) : ParseAnchor(reply.Cause),
            IsTpmUnused = Flag("tpm_unused"),
            FormerRootOpensStore = Metric("former_root_opens_store") == 1,
            FipsMark = Metric("fips_module_mark"),
            CopiedRecords = Metric("copied_records") ?? 0,
            UnusableKeys = Metric("backup_unusable_keys") ?? 0,
            FullDisks = FlaggedLabels("disk_full"),
            LostFiles = FlaggedLabels("file_lost"),
            ReplacedFiles = FlaggedLabels("code_replaced"),
            FailingReceivers = FlaggedLabels("audit_forward_failing"),
            RejectingReceivers = FlaggedLabels("audit_forward_rejecting"),
            Limits = [.. LimitUse.FindIn(_counters)],
            TrustAnchors = ListSeries("certificate_expiry_timestamp_seconds")
                .Where(series => series.Labels[0].StartsWith(ClientCa, StringComparison.Ordinal))
                .ToDictionary(series => series.Labels[0][ClientCa.Length..], series => DateTimeOffset.FromUnixTimeSeconds((long)series.Value)),
            Module = ReadModule(),
            Counters = _counters,
        };

    private ModuleReport ReadModule() =>
        new()
        {
            Users = Metric("users"),
            MaxUsers = Metric("users_max"),
            Keys = Metric("keys"),
            Sessions = Metric("sessions"),
            Operations = CountOperations("ok"),
            Signatures = CountOperations("ok", "sign"),
            LastChange = Metric("last_change") ?? 0,
            LacksKmsKeys = Metric("kms_keys_missing") == 1,
            HasKmsServers = Metric("kms_servers") > 0,
            KmsLagSeconds = ListSeries("kms_server_lag_seconds").ToDictionary(series => series.Labels[0], series => series.Value),
            OlderTrustedKeys = FlaggedLabels("older_trusted_key"),
            StoreMembers = [.. ListSeries("store_member_up").Select(series => new StoreMemberReport(series.Labels[0], series.Labels[1], series.Value == 1))],
            Audit = new(
                Metric("audit_used_bytes") ?? 0,
                Metric("audit_capacity_bytes") ?? 0,
                IsSkipping: Metric("audit_full") == 1 || Metric("audit_failing") == 1,
                IsRefusing: Metric("audit_refusing") == 1
            ),
            Approvals = new(Metric("approvals_needed") ?? 0, Metric("approvers"), Flag("named_approvals"), FlaggedLabels("shared_approval_key")),
            Rotation = new(
                Metric("rotation_records_left") ?? 0,
                Metric("rotation_old_keys") ?? 0,
                Metric("rotation_destruction_timestamp_seconds") ?? 0,
                Metric("rotation_next_timestamp_seconds") ?? 0,
                FlaggedLabels("rotation_waits_for")
            ),
            Fips = Flag("fips_strict") is { } isStrict ? new FipsReport(isStrict, Metric("fips_provider") == 1, Metric("fips_provider_required") == 1) : null,
        };

    private static SealedReason ParseSealedReason(string cause) =>
        cause switch
        {
            "starts" => SealedReason.Starting,
            _ when cause.Contains("recovery shares", StringComparison.Ordinal) => SealedReason.RecoveryShares,
            _ when cause.StartsWith("waits for shares", StringComparison.Ordinal) => SealedReason.Shares,
            _ when cause.StartsWith("waits for its passphrase", StringComparison.Ordinal) => SealedReason.Passphrase,
            _ => SealedReason.Opening,
        };

    // Reads the anchor's epoch and sequence from a message, because release 0.1 has no metrics for them.
    private static AnchorReport? ParseAnchor(string cause)
    {
        var match = AnchorPosition().Match(cause);
        return match.Success ? new AnchorReport(Number(1), Number(2)) : null;

        ulong Number(int group) => ulong.Parse(match.Groups[group].Value, CultureInfo.InvariantCulture);
    }

    private ulong? Metric(string metric) => _counters.TryGetValue(Prefix + metric, out var value) ? value : null;

    private bool? Flag(string metric) => Metric(metric) is { } value ? value == 1 : null;

    // Returns the first label of each line whose value is 1.
    private string[] FlaggedLabels(string metric) => [.. from series in ListSeries(metric) where series.Value == 1 select series.Labels[0]];

    // Sums the series of operations_total that have all these label values.
    private ulong CountOperations(params string[] labels) =>
        ListSeries("operations_total").Where(series => labels.All(series.Labels.Contains)).Aggregate(0UL, (sum, series) => sum + series.Value);

    // Lists the series of a metric. For name{a="x",b="y"}, the labels are x and y: every second part between quotes.
    private IEnumerable<(string[] Labels, ulong Value)> ListSeries(string metric) =>
        from counter in _counters
        where counter.Key.StartsWith(Prefix + metric + "{", StringComparison.Ordinal)
        select (counter.Key.Split('"').Where((_, index) => index % 2 == 1).ToArray(), counter.Value);

    [GeneratedRegex(@"anchor is at epoch (\d{1,19}), sequence (\d{1,19})")]
    private static partial Regex AnchorPosition();
}
