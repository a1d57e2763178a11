using System.Text;
using Strongroom.Deployment.Upgrades;
using Strongroom.Manage.Tests.Deployment.Disk;
using Strongroom.Metrics;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Upgrades;

public sealed class DescribedHsmTests : EmptyDeployment
{
    [Theory]
    [InlineData("restarting")]
    [InlineData("tpm_unused")]
    [InlineData("former_root_opens_store")]
    [InlineData("kms_keys_missing")]
    [InlineData("kms_servers")]
    [InlineData("audit_full")]
    [InlineData("audit_failing")]
    [InlineData("audit_refusing")]
    [InlineData("named_approvals")]
    public void Each_flag_comes_from_its_own_metric(string metric)
    {
        Assert.True(IsSet(Report(new WireCounter(metric, 1))));
        Assert.False(IsSet(Report(new WireCounter(metric, 0))));

        bool IsSet(HsmReport report) =>
            metric switch
            {
                "restarting" => report.IsRestarting,
                "tpm_unused" => report.IsTpmUnused == true,
                "former_root_opens_store" => report.FormerRootOpensStore,
                "kms_keys_missing" => report.Module.LacksKmsKeys,
                "kms_servers" => report.Module.HasKmsServers,
                "audit_refusing" => report.Module.Audit.IsRefusing,
                "named_approvals" => report.Module.Approvals.AreNamed == true,
                _ => report.Module.Audit.IsSkipping,
            };
    }

    [Fact]
    public void Labels_name_the_affected_parts()
    {
        var report = Report(
            new WireCounter("disk_full{disk=\"audit\"}", 1),
            new WireCounter("disk_full{disk=\"store\"}", 0),
            new WireCounter("audit_forward_failing{to=\"siem\"}", 1),
            new WireCounter("store_member_up{name=\"one\",address=\"a\"}", 0),
            new WireCounter("certificate_expiry_timestamp_seconds{of=\"client-ca-apps\"}", 0),
            new WireCounter("certificate_expiry_timestamp_seconds{of=\"cluster\"}", 0),
            new WireCounter("operations_total{kind=\"sign\",result=\"ok\"}", 1),
            new WireCounter("operations_total{kind=\"encrypt\",result=\"ok\"}", 2),
            new WireCounter("operations_total{kind=\"sign\",result=\"failed\"}", 4)
        );

        Assert.Equal("audit", Assert.Single(report.FullDisks));
        Assert.Equal("siem", Assert.Single(report.FailingReceivers));
        Assert.Equal("apps", Assert.Single(report.TrustAnchors).Key);
        Assert.Equal(new StoreMemberReport("one", "a", false), Assert.Single(report.Module.StoreMembers));
        Assert.Equal((3UL, 1UL), (report.Module.Operations, report.Module.Signatures));
    }

    [Fact]
    public void Each_number_and_list_comes_from_its_own_metric()
    {
        var numbers = """
            anchor_epoch anchor_sequence fips_module_mark copied_records backup_unusable_keys users users_max keys sessions last_change
            audit_used_bytes audit_capacity_bytes approvals_needed approvers rotation_records_left rotation_old_keys
            rotation_destruction_timestamp_seconds rotation_next_timestamp_seconds kms_server_lag_seconds{server="lag"}
            certificate_expiry_timestamp_seconds{of="client-ca-apps"}
            """;
        var lists = "info file_lost code_replaced audit_forward_rejecting older_trusted_key shared_approval_key rotation_waits_for".Split(' ');
        WireCounter[] counters =
        [
            .. numbers.ReplaceLineEndings(" ").Split(' ').Select((name, index) => new WireCounter(name, (ulong)index + 11)),
            .. lists.Select(name => new WireCounter($"{name}{{label=\"{name}\"}}", 1)),
        ];

        var report = Report(counters);

        var expected = new HsmReport
        {
            Version = "info",
            State = (ulong)HsmState.Active,
            RootOfTrust = "file",
            Epoch = 1,
            Sequence = 2,
            UptimeSeconds = 3,
            Anchor = new(11, 12),
            FipsMark = 13,
            CopiedRecords = 14,
            UnusableKeys = 15,
            LostFiles = ["file_lost"],
            ReplacedFiles = ["code_replaced"],
            RejectingReceivers = ["audit_forward_rejecting"],
            TrustAnchors = new() { ["apps"] = DateTimeOffset.FromUnixTimeSeconds(30) },
            Counters = counters.ToDictionary(counter => $"strongroom_{counter.Name}", counter => counter.Value),
            Module = new()
            {
                Users = 16,
                MaxUsers = 17,
                Keys = 18,
                Sessions = 19,
                LastChange = 20,
                Audit = new(21, 22, false, false),
                Approvals = new(23, 24, null, ["shared_approval_key"]),
                Rotation = new(25, 26, 27, 28, ["rotation_waits_for"]),
                KmsLagSeconds = new() { ["lag"] = 29 },
                OlderTrustedKeys = ["older_trusted_key"],
            },
        };
        Assert.Equal(Encoding.UTF8.GetString(expected.Encode()), Encoding.UTF8.GetString(report.Encode()));
    }

    [Theory]
    [InlineData(1UL, 0UL, 0UL)]
    [InlineData(0UL, 1UL, 0UL)]
    [InlineData(0UL, 0UL, 1UL)]
    public void Each_fact_about_fips_comes_from_its_own_metric(ulong strict, ulong provider, ulong required)
    {
        var report = Report(new("fips_strict", strict), new("fips_provider", provider), new("fips_provider_required", required));

        Assert.Equal(new FipsReport(strict == 1, provider == 1, required == 1), report.Module.Fips);
    }

    [Theory]
    [InlineData(HsmState.Sealed, "starts", SealedReason.Starting)]
    [InlineData(HsmState.Sealed, "waits for shares: 2 recovery shares", SealedReason.RecoveryShares)]
    [InlineData(HsmState.Sealed, "waits for shares: 1 of 2", SealedReason.Shares)]
    [InlineData(HsmState.Sealed, "waits for its passphrase", SealedReason.Passphrase)]
    [InlineData(HsmState.Sealed, "asks its TPM", SealedReason.Opening)]
    [InlineData(HsmState.Failed, "starts", SealedReason.None)]
    public void Reason_and_anchor_come_from_the_cause_when_there_are_no_metrics(HsmState state, string cause, SealedReason reason)
    {
        var reply = new DescribeHsmReply(HsmA, ClusterA, (ulong)state, cause, "file", "127.0.0.2", 1, 2, 3, []);

        var report = EarlierReleases.ReportIn(reply);

        Assert.Equal((reason, cause, "127.0.0.2", "0.1.0"), (report.SealedReason, report.Cause, report.Address, report.Version!));
        Assert.Null(report.Anchor);
        Assert.Equal(new AnchorReport(4, 56), EarlierReleases.ReportIn(reply with { Cause = "its anchor is at epoch 4, sequence 56." }).Anchor);
    }

    [Fact]
    public void Missing_metrics_give_no_numbers_and_a_member_can_be_up()
    {
        var report = Report(new WireCounter("store_member_up{name=\"one\",address=\"a\"}", 1));

        var module = report.Module;
        Assert.Equal(new StoreMemberReport("one", "a", true), Assert.Single(module.StoreMembers));
        ulong?[] unknown = [report.FipsMark, module.Users, module.MaxUsers, module.Keys, module.Approvals.Approvers];
        Assert.All(unknown, number => Assert.Null(number));
        Assert.Equal((0UL, 0UL), (report.UnusableKeys, module.Approvals.Needed));
    }

    private static HsmReport Report(params WireCounter[] counters) =>
        EarlierReleases.ReportIn(
            new(HsmA, ClusterA, (ulong)HsmState.Active, "", "file", "", 1, 2, 3, [.. counters.Select(one => one with { Name = $"strongroom_{one.Name}" })])
        );
}
