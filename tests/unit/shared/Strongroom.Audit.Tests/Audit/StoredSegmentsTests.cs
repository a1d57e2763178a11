using Strongroom.Hsm.Audit;

namespace Strongroom.Audit.Tests.Audit;

/// <summary>The local log is a cache of the backup repository.</summary>
public sealed class StoredSegmentsTests
{
    private ulong _key = 1;

    [Theory]
    [InlineData(null)]
    [InlineData(AuditFull.Refuse)]
    [InlineData(AuditFull.Continue)]
    [InlineData(AuditFull.RemoveOldest)]
    public async Task Stored_segments_make_room_with_every_setting(AuditFull? whenFull)
    {
        await using var test = await OpenAsync(whenFull);
        while (test.Segments()[0].Number < 3)
        {
            Confirm(test, _ => true);
            await SignAsync(test);
            Assert.False(test.Log.ReadStatus().IsFull);
        }

        await test.Log.DisposeAsync();
        Assert.True(test.Verify(test.Newest!).IsIntact);
        Assert.All(CutsOf(test), cut => Assert.EndsWith(StoredReceipt.CutReason, cut, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Outage_of_the_repository_loses_events_only_at_the_limit_and_after_an_alarm()
    {
        await using var test = await OpenAsync(AuditFull.RemoveOldest);
        Confirm(test, _ => false);
        while (test.Segments()[0].Number == 1)
        {
            await SignAsync(test);
            Assert.True(test.Log.AdmitsOperations);
        }

        await test.Log.DisposeAsync();
        Assert.Contains(test.Notices, notice => notice.Contains("80 %", StringComparison.Ordinal));
        Assert.EndsWith("newer events needed the space", CutsOf(test)[0], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Full_log_keeps_a_segment_that_was_not_read_back_and_serves_again_when_it_is()
    {
        await using var test = await OpenAsync(AuditFull.Refuse);
        while (test.Log.AdmitsOperations)
        {
            Confirm(test, path => Path.GetFileName(path) != LogFiles.NameOf(2, compressed: true));
            await SignAsync(test);
        }

        Assert.Equal(2u, test.Segments()[0].Number);
        Confirm(test, _ => true);
        await Waiting.UntilAsync(() => test.Log.AdmitsOperations && test.Segments()[0].Number > 2);
    }

    [Theory]
    [InlineData("segment-00000007.log.gz 3", 7u)]
    [InlineData("segment-00000007.log.gz 4", 0u)]
    [InlineData("segment-00000009.log.gz 3", 0u)]
    [InlineData("", 0u)]
    public async Task Receipt_counts_only_for_the_file_that_it_describes(string receipt, uint stored)
    {
        await using var test = new TestLog();
        Write(test.Folder, LogFiles.NameOf(7, compressed: true), "abc");
        Assert.Null(StoredReceipt.Read(test.Folder));

        Write(test.Folder, StoredReceipt.FileName, receipt);
        Assert.Equal(stored, StoredReceipt.Read(test.Folder));
    }

    private static async Task<TestLog> OpenAsync(AuditFull? whenFull)
    {
        var test = new TestLog(options =>
            options with
            {
                SegmentBytes = 64 << 10,
                Capacity = 1 << 20,
                WhenFull = whenFull,
                HeadInterval = TimeSpan.FromMilliseconds(2),
            }
        );
        await test.OpenAsync();
        return test;
    }

    private static void Write(string folder, string name, string text)
    {
        File.WriteAllText(Path.Combine(folder, "draft"), text);
        File.Move(Path.Combine(folder, "draft"), Path.Combine(folder, name), overwrite: true);
    }

    private static void Confirm(TestLog test, Func<string, bool> isReadBack) =>
        Write(test.Options.Directory, StoredReceipt.FileName, StoredReceipt.Describe(test.Options.Directory, isReadBack));

    private static string[] CutsOf(TestLog test) =>
        [.. test.Entries().Where(entry => entry.Event.Operation == AuditOperation.AuditCut).Select(entry => entry.Event.Detail)];

    // Waits for a round of the log's own loop, which frees the space.
    private async Task SignAsync(TestLog test)
    {
        for (var i = 0; i < 200 && test.Log.AdmitsOperations; i++)
        {
            test.Sign(_key++);
        }

        var last = test.Log.LastSequence;
        await Waiting.UntilAsync(() => test.Log.ReadStatus().Newest?.Sequence >= last);
    }
}
