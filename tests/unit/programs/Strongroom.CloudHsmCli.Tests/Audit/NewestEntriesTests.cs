using Strongroom.Audit;
using Strongroom.AuditClient;

namespace Strongroom.CloudHsmCli.Tests.Audit;

public sealed class NewestEntriesTests
{
    private readonly List<int> _read = [];

    [Theory]
    [InlineData(2, "8 9", "2")]
    [InlineData(3, "7 8 9", "2")]
    [InlineData(4, "6 7 8 9", "2 1")]
    [InlineData(20, "1 2 3 4 5 6 7 8 9", "2 1 0")]
    public async Task Only_the_segments_that_have_the_newest_entries_are_read(int count, string entries, string segments)
    {
        Assert.Equal(entries, await FindAsync(_ => true, count));
        Assert.Equal(segments, string.Join(' ', _read));
    }

    [Fact]
    public async Task Entries_that_do_not_match_are_not_counted()
    {
        Assert.Equal("6 8", await FindAsync(entry => entry.Event.Sequence % 2 == 0, 2));
        Assert.Equal("2 1", string.Join(' ', _read));
    }

    // Three segments with three entries each.
    private async Task<string> FindAsync(Func<AuditEntry, bool> takes, int count) =>
        string.Join(' ', (await NewestEntries.FindAsync([0, 1, 2], Read, takes, count)).Select(entry => entry.Event.Sequence));

    private IAsyncEnumerable<AuditEntry> Read(int segment)
    {
        _read.Add(segment);
        return Enumerable.Range((segment * 3) + 1, 3).Select(number => Events.Of("hsm-a", (ulong)number, number)).ToAsyncEnumerable();
    }
}
