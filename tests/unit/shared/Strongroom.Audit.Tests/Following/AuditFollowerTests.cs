using Strongroom.Audit.Following;
using Strongroom.Audit.Records;
using Strongroom.Hsm.Audit;

namespace Strongroom.Audit.Tests.Following;

public sealed class AuditFollowerTests
{
    [Fact]
    public async Task Damage_is_reported_once_between_the_earlier_events_and_the_next_segment()
    {
        var cancel = TestContext.Current.CancellationToken;
        await using var test = new TestLog(options => options with { Compress = false });
        await (await test.OpenAsync()).DisposeAsync();
        await File.AppendAllBytesAsync(test.Segments()[0].Path, new byte[] { 0xff, 0xff }, cancel);
        using var follower = new AuditFollower(new Feed(await test.OpenAsync()), 1, 0);

        Assert.Contains(await follower.NextAsync(100, cancel), item => item.Entry?.Event.Operation == AuditOperation.Stop);
        await Assert.ThrowsAsync<AuditFormatException>(() => follower.NextAsync(100, cancel).AsTask());
        Assert.Contains(await follower.NextAsync(100, cancel), item => item.Entry?.Log.Segment == 2);
    }

    private sealed class Feed(AuditLog log) : IAuditFeed
    {
        public ValueTask<AuditPart?> ReadAsync(uint segment, long offset, CancellationToken cancel) => new(log.Read(segment, compressed: false, offset));

        public ValueTask<SegmentReader?> OpenAsync(uint segment, CancellationToken cancel) => default;

        public ValueTask<uint?> NextAsync(uint segment, CancellationToken cancel) => new(segment + 1);
    }
}
