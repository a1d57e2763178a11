using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Files;
using Strongroom.Manage.Tests.Deployment.Clusters;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Servers.Kms;

public sealed class KmsRotationTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(5UL, 5UL, true)]
    [InlineData(6UL, 6UL, true)]
    [InlineData(4UL, 5UL, false)]
    [InlineData(5UL, 4UL, false)]
    public void New_key_is_in_use_when_the_hsms_and_the_server_have_reached_its_epoch(ulong ofHsms, ulong ofServer, bool isInUse) =>
        Assert.Equal(isInUse, KmsRotation.UsesNewKey(new(Wanted: 5, Reached: ofHsms, Days: 0), new(Epoch: ofServer)));

    [Theory]
    [InlineData(0, null)]
    [InlineData(1, "the KMS to re-encrypt 1 record")]
    [InlineData(70, "the KMS to re-encrypt 70 records")]
    public void Rotation_is_finished_only_when_no_record_has_the_old_key(int left, string? remaining)
    {
        var found = KmsRotation.DescribeRecordsLeft(new(Epoch: 5, Left: left));

        Assert.Equal(remaining, found);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Run_enrols_the_approved_identity_and_reports_the_result(bool hasOthersAndSchedule)
    {
        await using var kms = new RotatingKms { State = new(5, 6, hasOthersAndSchedule ? 30UL : 0UL) };
        var first = kms.Enrolled[0];
        if (hasOthersAndSchedule)
        {
            kms.Enrolled.AddRange([new("kms-b", new byte[] { 1 }), new("kms-c", new byte[] { 2 })]);
        }

        await kms.Rotation.RunAsync(Cancel);

        string[] further = ["These servers keep their identities, and also get the new key: kms-b, kms-c.", "The schedule repeats this in 30 days."];
        string[] expected =
        [
            "wait until all records have the new key",
            "all records of the KMS are encrypted under metadata key 5",
            "kms-a has a new identity, and the HSMs refuse the old one",
            .. further.Where(_ => hasOthersAndSchedule),
            "To see when the HSMs destroy the older keys:",
            OwnCommand.In(kms.Machine.Layout, "kms domain-key list", "--cluster", TestHsm.Cluster),
        ];
        Assert.Equal(expected, kms.Lines);
        Assert.Equal("approve RotateKmsKey kms-a; rotate kms-a", kms.Site.Calls);
        Assert.Equal(kms.ApprovedKey, kms.Enrolled[0].PublicKey.ToArray());
        Assert.Equal((false, true), (kms.Files.IsServerEnrolledIn([first]), kms.Files.IsServerEnrolledIn(kms.Enrolled)));
    }

    [Fact]
    public async Task Run_refuses_a_withdrawn_server_before_any_approval()
    {
        await using var kms = new RotatingKms();
        kms.Enrolled[0] = kms.Enrolled[0] with { Name = "kms-b" };

        var withdrawn = await Assert.ThrowsAsync<RefusalException>(() => kms.Rotation.RunAsync(Cancel));

        Assert.StartsWith($"kms-a is not enrolled in {TestHsm.Cluster}.", withdrawn.Message, StringComparison.Ordinal);
        Assert.Equal(OwnCommand.In(kms.Machine.Layout, "kms enable", "--cluster", TestHsm.Cluster), withdrawn.Remedy);
        Assert.Empty(kms.Site.Calls);
    }

    [Theory]
    [InlineData(false, 63L)]
    [InlineData(true, 7L)]
    public async Task Run_gives_up_after_a_minute_without_progress_and_at_once_for_older_records(bool areOlder, long seconds)
    {
        await using var kms = new RotatingKms();
        kms.Machine.AnswerKms = _ => ScriptedMachine.Healthy with { Rotation = new(5, 70), Older = areOlder ? new byte[1] : null };

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => kms.Rotation.RunAsync(Cancel));

        Assert.Contains("it waits for the KMS to re-encrypt 70 records.", refusal.Message, StringComparison.Ordinal);
        Assert.Equal((OwnCommand.In(kms.Machine.Layout, "status"), seconds), (refusal.Remedy!, kms.Time.GetTimestamp()));
    }

    [Fact]
    public async Task Run_waits_as_long_as_it_makes_progress_and_reports_each_state_once()
    {
        await using var kms = new RotatingKms();
        kms.Machine.AnswerKms = _ => ScriptedMachine.Healthy with { Rotation = new(5, 30 - (10 * ((int)kms.Time.GetTimestamp() / 28))) };

        await kms.Rotation.RunAsync(Cancel);

        int[] left = [30, 20, 10];
        Assert.Equal(left.Select(count => $"waiting for the KMS to re-encrypt {count} records"), kms.Lines.Skip(1).Take(3));
        Assert.Equal(84L, kms.Time.GetTimestamp());
    }

    [Fact]
    public async Task Remaining_work_names_who_is_awaited()
    {
        await using var kms = new RotatingKms { State = new(5, 4, 0) };
        (WireTokenEpoch Newest, string Text)[] cases =
        [
            (new(5, 0, 0, "hsm-b"), "hsm-b to receive the new key"),
            (new(5, 9, 0, "hsm-b"), "the KMS server to use the new key"),
            (new(5, 0, 0, ""), "the KMS server to use the new key"),
        ];
        foreach (var (newest, text) in cases)
        {
            kms.Site.Hsm.On((ListTokenEpochsRequest _) => new ListTokenEpochsReply([new(4, 0, 0, "hsm-a"), newest]));
            Assert.Equal(text, await kms.Rotation.FindRemainingAsync(Cancel));
        }

        kms.Enrolled[0] = new("kms-a", new byte[] { 1 });

        Assert.Equal("the KMS server to confirm its new identity", await kms.Rotation.FindRemainingAsync(Cancel));
    }

    [Theory]
    [InlineData("kms-a", true)]
    [InlineData("kms-b", false)]
    public async Task Begin_keeps_the_identity_of_an_earlier_run_only_when_an_open_request_names_it(string server, bool isKept)
    {
        await using var kms = new RotatingKms();
        var earlier = kms.Files.PrepareNextIdentity();
        var request = new WirePendingRequest(1, "id", 0, $"rotate {OperationTexts.Target(server, earlier)}", "", "", "", 1, false);
        kms.Site.Hsm.On((ListRequestsRequest _) => new ListRequestsReply([request with { Acts = "another operation" }, request]));

        await kms.Rotation.BeginAsync(Cancel);

        Assert.Equal(isKept, kms.Files.IsServerEnrolledIn([new("kms-a", earlier)]));
    }

    [Fact]
    public async Task Begin_keeps_the_present_identity_when_the_HSM_refuses()
    {
        await using var kms = new RotatingKms();
        kms.Site.Hsm.Refuse(Function.RotateKmsKey, Ckr.FunctionRejected, "not now");

        await Assert.ThrowsAnyAsync<HsmRefusedException>(() => kms.Rotation.BeginAsync(Cancel));

        Assert.True(kms.Files.IsServerEnrolledIn(kms.Enrolled));
    }

    [Theory]
    [InlineData(30, "30", "each KMS server replaces its identity and the metadata key every 30 days")]
    [InlineData(null, "0", "the KMS has no schedule for rotations")]
    public async Task Schedule_is_approved_and_sent_with_the_same_days(int? days, string sent, string printed)
    {
        await using var kms = new RotatingKms();
        kms.Site.Note((ScheduleKmsRotationRequest asked) => $"schedule {asked.Days}", new ScheduleKmsRotationReply());

        await kms.Rotation.ScheduleAsync(days, Cancel);

        Assert.Equal($"approve ScheduleKmsRotation {sent}; schedule {sent}", kms.Site.Calls);
        Assert.Equal(printed, Assert.Single(kms.Lines));
    }

    [Fact]
    public async Task Run_locks_the_identity_only_after_the_approval_and_does_not_wait_for_other_commands()
    {
        await using var kms = new RotatingKms();
        using var held = await ChangeLock.TakeAsync(kms.Machine.Layout, TimeProvider.System, Cancel);
        kms.Site.Meanwhile = () =>
        {
            kms.Site.Note(DescribeLock());
            kms.Files.RenewNextIdentity(_ => false);
        };
        kms.Site.Hsm.On<RotateKmsKeyRequest, RotateKmsKeyReply>(asked =>
        {
            kms.Site.Note(DescribeLock());
            kms.Enrolled[0] = new(asked.Name, asked.PublicKey.ToArray());
            return new();
        });

        await kms.Rotation.RunAsync(Cancel);

        Assert.Equal("approve RotateKmsKey kms-a; free; locked", kms.Site.Calls);
        Assert.True(kms.Files.IsServerEnrolledIn(kms.Enrolled));

        string DescribeLock() => kms.Machine.IsIdentityLocked ? "locked" : "free";
    }

    [Theory]
    [InlineData(Function.GetKmsRotation)]
    [InlineData(Function.ListRequests)]
    public async Task Run_ends_when_the_HSM_refuses(Function function)
    {
        await using var kms = new RotatingKms();
        kms.Site.Hsm.Refuse(function, Ckr.FunctionRejected, "not now");

        var failure = await Assert.ThrowsAnyAsync<Exception>(() => kms.Rotation.RunAsync(Cancel));

        Assert.Contains("not now", failure.Message, StringComparison.Ordinal);
        Assert.Empty(kms.Site.Calls);
    }

    /// <summary>The enrolled server kms-a. By default, the HSMs and the server have already reached the wanted epoch.</summary>
    private sealed class RotatingKms : IAsyncDisposable
    {
        public RotatingKms()
        {
            Machine.AddKms();
            Machine.AnswerKms = _ => ScriptedMachine.Healthy with { Rotation = new(5, 0) };
            Enrolled.Add(new("kms-a", Files.PrepareIdentity()));
            Site.Hsm.On((ListKmsServersRequest _) => new ListKmsServersReply([.. Enrolled]));
            Site.Hsm.On((GetKmsRotationRequest _) => State);
            Site.Hsm.On((ListRequestsRequest _) => new ListRequestsReply([]));
            Site.Hsm.On<RotateKmsKeyRequest, RotateKmsKeyReply>(asked =>
            {
                Site.Note($"rotate {asked.Name}");
                Enrolled[0] = new(asked.Name, asked.PublicKey.ToArray());
                return new();
            });
        }

        public ScriptedMachine Machine { get; } = new();

        public ScriptedServingHsm Site { get; } = new();

        public HurriedTime Time { get; } = new();

        public List<WireKmsServer> Enrolled { get; } = [];

        public GetKmsRotationReply State { get; init; } = new(5, 5, 0);

        public byte[] ApprovedKey { get; private set; } = [];

        public KmsFiles Files => new(Machine.Layout);

        public KmsRotation Rotation => new(Machine.Layout, Site.Admin, ApproveAsync, Machine, Time);

        /// <summary>The reports, without the durations of steps.</summary>
        public string[] Lines => [.. Machine.Printed.TrimEnd().Split('\n').Select(line => line.Split(" (")[0])];

        public async ValueTask DisposeAsync()
        {
            await Site.DisposeAsync();
            await Machine.DisposeAsync();
        }

        private Task ApproveAsync(ApprovedChange change, Func<Task> run)
        {
            ApprovedKey = change.Key.ToArray();
            return Site.ApproveAsync(change, run);
        }
    }
}
