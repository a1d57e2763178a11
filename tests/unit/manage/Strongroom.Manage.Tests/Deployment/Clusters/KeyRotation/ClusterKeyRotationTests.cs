using Strongroom.Deployment;
using Strongroom.Deployment.Clusters.KeyRotation;
using Strongroom.Deployment.Procedures;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Clusters.KeyRotation;

public sealed class ClusterKeyRotationTests : IAsyncDisposable
{
    private readonly ScriptedServingHsm _site = new();

    public ClusterKeyRotationTests()
    {
        _site.Note((RotateClusterKeyRequest _) => "rotate", new RotateClusterKeyReply(7));
        _site.Note((EndLoginsRequest _) => "end logins", new EndLoginsReply(7));
        _site.Note((ScheduleClusterRotationRequest request) => $"schedule {request.Days}", new ScheduleClusterRotationReply());
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private static GetClusterRotationReply Idle => new(7, 0, 0, 0, "", false, 0);

    [Theory]
    [InlineData(false, "approve RotateClusterKey c; rotate", "Login tickets of the old key end")]
    [InlineData(true, "approve EndLogins c; end logins", "All logins have ended")]
    public async Task Rotation_waits_for_the_records_the_domain_key_and_the_HSMs(bool endsLogins, string calls, string advice)
    {
        var left = Idle with { RecordsLeft = 5 };
        Answer(TimeSpan.Zero, left, left, Idle with { WaitsForTokenEpoch = true }, Idle, Idle, Idle, Idle with { KeptUntil = 86400 });

        await Rotation(endsLogins).RunAsync(Cancel);

        Assert.Equal(calls, _site.Calls);
        Assert.StartsWith(
            $"""
            epoch 7 has begun
            5 records are left to encrypt
            the KMS's new domain key has not reached every HSM
            all records of c are encrypted under the new cluster key
            c: the old cluster keys are kept until 1970-01-02, for older copies of the store.
            {advice}
            """,
            _site.Printed
        );
        Assert.Contains("Earlier backups still contain", _site.Printed);
    }

    [Fact]
    public async Task Rotation_finishes_while_another_command_changes_the_deployment()
    {
        Answer(TimeSpan.Zero, Idle with { KeptUntil = 86400 });
        using var otherCommand = await HsmChanges.BeginAsync(_site.Layout, _site.Folder, _site.Time, Cancel);

        await Rotation().RunAsync(Cancel).WaitAsync(Waiting.Limit, Cancel);

        Assert.Equal("approve RotateClusterKey c; rotate", _site.Calls);
        Assert.DoesNotContain("Another command", _site.Printed);
    }

    [Fact]
    public async Task Rotation_gives_up_only_after_a_minute_without_progress()
    {
        var unread = Answer(TimeSpan.FromSeconds(25), [.. "876555555".Select(digit => Idle with { RecordsLeft = (ulong)(digit - '0') })]);

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => Rotation().RunAsync(Cancel));

        Assert.StartsWith("The rotation is not finished: 5 records", refusal.Message);
        Assert.Equal(2, unread.Count);
    }

    [Fact]
    public async Task Rotation_names_the_HSMs_that_do_not_confirm()
    {
        Answer(TimeSpan.FromSeconds(3), Idle with { Lacking = "hsm-b" });

        await Rotation().RunAsync(Cancel);

        Assert.Contains("until these HSMs serve or are removed: hsm-b.", _site.Printed);
    }

    [Theory]
    [InlineData(30, "the HSMs replace the key of c every 30 days\nc: the next rotation of the cluster key is due on 1970-01-31.")]
    [InlineData(null, "c has no schedule for rotations")]
    public async Task Schedule_sends_the_days_that_the_admins_approve(int? days, string printed)
    {
        Answer(TimeSpan.Zero, Idle with { Next = (ulong)(days ?? 0) * 86400 });

        await Rotation().ScheduleAsync(days, Cancel);

        Assert.Equal($"approve ScheduleClusterRotation {days ?? 0}; schedule {days ?? 0}", _site.Calls);
        Assert.Equal(printed, _site.Printed);
    }

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    private ClusterKeyRotation Rotation(bool endsLogins = false) =>
        new(_site.Layout, "c", _site.Admin, _site.ApproveAsync, _site.Folder, _site.Time) { EndsLogins = endsLogins };

    // The last answer is repeated.
    private Queue<GetClusterRotationReply> Answer(TimeSpan each, params GetClusterRotationReply[] answers)
    {
        var unread = new Queue<GetClusterRotationReply>(answers);
        _site.Hsm.On<GetClusterRotationRequest, GetClusterRotationReply>(_ =>
        {
            _site.Time.Pass(each);
            return unread.Count > 1 ? unread.Dequeue() : unread.Peek();
        });
        return unread;
    }
}
