using System.Globalization;
using System.Security.Cryptography;
using Strongroom.Audit.Records;
using Strongroom.Faults;
using Strongroom.Files;
using Strongroom.Hsm.Audit;

namespace Strongroom.Audit.Tests.Audit;

public sealed class FullLogTests
{
    private const int AtOnce = 100;
    private static readonly TimeSpan Quick = TimeSpan.FromMilliseconds(10);

    [Fact]
    public async Task Alarms_are_raised_once_at_80_and_95_percent_and_a_full_log_refuses_only_key_use()
    {
        await using var test = Small(AuditFull.Refuse);
        await test.OpenAsync();
        await Fill(test);
        Assert.False(test.Log.AdmitsOperations);
        Assert.True(test.Log.ReadStatus().IsFull);
        await test.Log.RecordAsync(
            new AuditEvent
            {
                Operation = AuditOperation.Login,
                Subject = test.Alice,
                TargetUser = "admin",
            }
        );
        var alarms = test.Entries().Where(e => e.Event.Operation == AuditOperation.AuditAlarm).Select(e => e.Event.Detail);
        Assert.Equal(["80 % of its space is used", "95 % of its space is used"], alarms);
        Assert.Contains(test.Notices, n => n.Contains("operations are refused", StringComparison.Ordinal));
        Assert.InRange(
            Directory.EnumerateFiles(test.Options.Directory, "segment-*").Sum(f => new FileInfo(f).Length),
            test.Options.Capacity * 9 / 10,
            test.Options.Capacity
        );
    }

    [Fact]
    public async Task HSM_with_a_full_log_starts_and_admits_only_admins()
    {
        await using var test = Small(AuditFull.Refuse);
        await test.OpenAsync();
        await Fill(test);
        for (var restart = 0; restart < 3; restart++)
        {
            await test.Log.DisposeAsync();
            await test.OpenAsync();
            Assert.False(test.Log.AdmitsOperations);
            await test.Log.RecordAsync(
                new AuditEvent
                {
                    Operation = AuditOperation.Login,
                    Subject = test.Alice,
                    TargetUser = "admin",
                }
            );
        }

        await test.Log.DisposeAsync();
        test.Options = test.Options with { WhenFull = AuditFull.RemoveOldest };
        await test.OpenAsync();
        await Waiting.UntilAsync(() => test.Log.AdmitsOperations);
        Assert.True(test.Verify().IsIntact, test.Verify().ToString());
    }

    [Fact]
    public async Task Refusals_because_of_a_full_log_are_counted_and_logged_later()
    {
        var clock = new TestClock();
        await using var test = Small(AuditFull.Refuse, clock, keep: TimeSpan.FromDays(30));
        await test.OpenAsync();
        await Fill(test);
        for (var i = 0; i < 17; i++)
        {
            Assert.Null(test.Log.Reserve(RoomClaim.Ordinary));
        }

        Assert.Equal(17, test.Log.ReadStatus().Refused);
        clock.Advance(TimeSpan.FromDays(31));
        await Waiting.UntilAsync(() => test.Log.AdmitsOperations);
        await Waiting.UntilAsync(() => test.Entries().Any(e => e.Event.Operation == AuditOperation.AuditRefusals));
        Assert.StartsWith(
            "while the log was full: 17 operations refused, 0 not logged",
            test.Entries().Single(e => e.Event.Operation == AuditOperation.AuditRefusals).Event.Detail,
            StringComparison.Ordinal
        );

        // The manual advises keepDays for a full log, so the log must verify afterwards.
        await test.Log.DisposeAsync();
        var report = test.Verify();
        Assert.True(report.IsIntact, report.ToString());
    }

    [Fact]
    public async Task Setting_continue_allows_unlogged_operations_and_counts_them()
    {
        var clock = new TestClock();
        await using var test = Small(AuditFull.Continue, clock, keep: TimeSpan.FromDays(30));
        await test.OpenAsync();
        await Fill(test);
        Assert.True(test.Log.AdmitsOperations);
        var before = test.Log.ReadStatus();
        test.Sign(1, count: 50);
        await test.Log.SettleAsync();
        Assert.Equal((before.Sequence, before.Unlogged + 50), (test.Log.ReadStatus().Sequence, test.Log.ReadStatus().Unlogged));
        clock.Advance(TimeSpan.FromDays(31));

        // An older count can still be in a segment that is about to be deleted.
        var count = string.Create(CultureInfo.InvariantCulture, $"{before.Unlogged + 50} not logged");
        await Waiting.UntilAsync(() =>
            test.Entries().Any(e => e.Event.Operation == AuditOperation.AuditRefusals && e.Event.Detail?.Contains(count, StringComparison.Ordinal) == true)
        );
        await test.Log.DisposeAsync();
        Assert.Contains(count, test.Entries().Last(e => e.Event.Operation == AuditOperation.AuditRefusals).Event.Detail, StringComparison.Ordinal);
        Assert.True(test.Verify().IsIntact, test.Verify().ToString());
    }

    [Fact]
    public async Task Nothing_is_acknowledged_when_the_reserved_space_is_full()
    {
        await using var test = Small(AuditFull.Refuse);
        await test.OpenAsync();
        Assert.Throws<AuditFailedException>(() =>
        {
            for (var i = 0; i < 100_000; i++)
            {
                test.Sign(1); // without the check by Admits
            }
        });
    }

    [Fact]
    public async Task Expired_events_are_deleted_and_a_signed_record_remains()
    {
        var clock = new TestClock();
        await using var test = Small(AuditFull.Refuse, clock, keep: TimeSpan.FromDays(30), capacity: 64 << 20);
        await test.OpenAsync();
        await SignSlowly(test, 3000);
        var first = await test.Log.SignHeadAsync(TestContext.Current.CancellationToken);
        clock.Advance(TimeSpan.FromDays(31));
        await SignSlowly(test, 1000);
        await Waiting.UntilAsync(() => test.Segments()[0].Number > 2);
        await test.Log.DisposeAsync();
        var report = test.Verify(test.Newest!);
        Assert.True(report.IsIntact, report.ToString());
        Assert.Contains(report.Notes, n => n.Contains("were removed on purpose", StringComparison.Ordinal));
        Assert.Contains(test.Verify(first!).Notes, n =>
            n.Contains("older than the first event in the log", StringComparison.Ordinal) || n.Contains("matches this log", StringComparison.Ordinal)
        );

        // An attacker removes one segment more than the record of the removal says.
        File.Delete(test.Segments()[0].Path);
        Assert.Contains("no cut record explains this", test.Verify().Findings[0].Text, StringComparison.Ordinal);
        Assert.Null(test.Verify().CompleteUpTo);
    }

    [Theory]
    [InlineData(null, true)]
    [InlineData(AuditFull.RemoveOldest, false)]
    public async Task Oldest_events_are_deleted_to_free_space_and_a_signed_record_remains(AuditFull? whenFull, bool servesKms)
    {
        await using var test = Small(whenFull, servesKms: servesKms);
        await test.OpenAsync();
        while (test.Segments()[0].Number < 4)
        {
            await SignSlowly(test, AtOnce);
            Assert.True(test.Log.AdmitsOperations);
        }

        await test.Log.DisposeAsync();
        var report = test.Verify(test.Newest!);
        Assert.True(report.IsIntact, report.ToString());
        Assert.Contains(report.Notes, n => n.Contains("were removed on purpose", StringComparison.Ordinal));
        Assert.Contains(test.Entries(), e => e.Event.Detail?.EndsWith("newer events needed the space", StringComparison.Ordinal) == true);
        Assert.Empty(test.Notices);
    }

    [Theory]
    [InlineData(3, false)]
    [InlineData(1500, false)] // whole segments of changes
    [InlineData(1500, true)]
    public async Task Uses_of_ten_times_the_capacity_push_out_no_change(int changes, bool hasFailingRepository)
    {
        const int Capacity = 512 << 10;
        await using var test = Small(null, servesKms: true, capacity: Capacity);
        await test.OpenAsync();
        if (hasFailingRepository)
        {
            await File.WriteAllTextAsync(Path.Combine(test.Options.Directory, StoredReceipt.FileName), "", TestContext.Current.CancellationToken);
        }

        await ExportAsync(test, changes);
        var exports = ExportsIn(test);
        while (test.Segments()[0].Number < 10 * Capacity / test.Options.SegmentBytes)
        {
            // Like the HSM, this uses no key while the log's loop lags behind.
            await Waiting.UntilAsync(() => test.Log.AdmitsOperations);
            for (var i = 0; i < AtOnce && test.Log.AdmitsOperations; i++)
            {
                test.Sign(1);
            }

            await Waiting.UntilAsync(() => test.Log.ReadStatus() is var log && log.Newest?.Sequence == log.Sequence);
        }

        await test.Log.DisposeAsync();
        Assert.Equal(changes, exports.Length);
        Assert.Equal(exports, ExportsIn(test));
        Assert.True(test.Verify(test.Newest!).IsIntact, test.Verify().ToString());
        Assert.InRange(test.Segments().Sum(file => new FileInfo(file.Path).Length), 0, Capacity + test.Options.SegmentBytes);
    }

    [Fact]
    public async Task Log_that_is_full_of_changes_refuses_operations()
    {
        await using var test = Small(null, servesKms: true);
        await test.OpenAsync();
        var changes = 0;
        for (; test.Log.AdmitsOperations; changes += 10)
        {
            await ExportAsync(test, 10);
        }

        await Waiting.UntilAsync(() => test.Notices.Any(n => n.Contains("operations are refused", StringComparison.Ordinal)));
        Assert.Equal(changes, ExportsIn(test).Length);
    }

    [Fact]
    public async Task Edited_segment_is_not_signed_again()
    {
        await using var test = Small(null, servesKms: true);
        await test.OpenAsync();
        await ExportAsync(test, 1);
        await test.Log.DisposeAsync();

        // The attacker changes the label, and repairs the hash chain of the segment.
        var bytes = await File.ReadAllBytesAsync(test.Segments()[0].Path, TestContext.Current.CancellationToken);
        "forged"u8.CopyTo(bytes.AsSpan(bytes.AsSpan().IndexOf("secret"u8)));
        var chain = new byte[AuditDigest.Size];
        for (int start = RecordLayout.Magic.Length, end; start < bytes.Length; start = end)
        {
            end = start + BitConverter.ToUInt16(bytes, start);
            chain = SHA256.HashData([.. chain, .. bytes[start..(end - RecordLayout.TagSize)]]);
            Array.Copy(chain, 0, bytes, end - RecordLayout.TagSize, RecordLayout.TagSize);
        }

        await File.WriteAllBytesAsync(test.Segments()[0].Path, bytes, TestContext.Current.CancellationToken);
        await test.OpenAsync();
        while (test.Segments()[0].Number == 1)
        {
            await SignSlowly(test, AtOnce);
        }

        Assert.Empty(ExportsIn(test));
        Assert.Contains(test.Entries(), e => e.Event.Detail.StartsWith("segment 1 was damaged or edited", StringComparison.Ordinal));
    }

    [Theory]
    [SystemTest(Needs.Root)]
    [InlineData(null)]
    [InlineData(AuditFull.RemoveOldest)]
    public async Task Full_disk_deletes_no_event(AuditFull? whenFull)
    {
        await using var test = Small(whenFull, servesKms: true);
        using var disk = new SmallDisk(test.Folder, mebibytes: 1);
        await using var log = await test.OpenAsync();
        disk.Fill();
        await Fill(test);
        disk.MakeRoom();
        await Waiting.UntilAsync(() => log.AdmitsOperations);

        Assert.Equal(1u, test.Segments()[0].Number);
        Assert.DoesNotContain(test.Entries(), e => e.Event.Operation == AuditOperation.AuditCut);
    }

    [Fact]
    public async Task Events_that_a_receiver_has_not_read_are_deleted_last()
    {
        await using var test = Small(AuditFull.RemoveOldest, forwarded: () => 100);
        await test.OpenAsync();
        while (test.Segments()[0].Number == 1)
        {
            await SignSlowly(test, AtOnce);
        }

        Assert.InRange(test.Log.ReadStatus().Fraction, 0.8, 1);
        Assert.Contains(test.Notices, n => n.Contains("80 % of its space is used", StringComparison.Ordinal));
        Assert.DoesNotContain(test.Notices, n => n.Contains("full", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Space_of_removed_segments_is_free()
    {
        await using var test = Small(null);
        await test.OpenAsync();
        await Fill(test);
        foreach (var segment in test.Segments().SkipLast(2))
        {
            File.Delete(segment.Path);
        }

        await Waiting.UntilAsync(() => test.Log.AdmitsOperations && test.Log.ReadStatus().Fraction < 0.5);
    }

    private static TestLog Small(
        AuditFull? whenFull,
        TimeProvider? clock = null,
        TimeSpan? keep = null,
        long capacity = 1 << 20,
        bool servesKms = false,
        Func<ulong>? forwarded = null
    ) =>
        new(o =>
            o with
            {
                SegmentBytes = 64 << 10,
                Capacity = capacity,
                WhenFull = whenFull,
                ServesKms = () => servesKms,
                Forwarded = forwarded ?? (() => ulong.MaxValue),
                HeadInterval = Quick,
                Compress = false,
                Keep = keep,
                Clock = clock ?? TimeProvider.System,
                Passed = clock is TestClock fake ? new PassedTime(null, fake, fake.Boot) : null,
            }
        );

    private static async Task ExportAsync(TestLog test, int count)
    {
        for (var i = 0; i < count; i++)
        {
            test.Log.Append(
                new AuditEvent
                {
                    Operation = AuditOperation.WrapKey,
                    Subject = test.Alice,
                    Mechanism = 0x2109,
                    Key = new(1),
                    SecondKey = new(2),
                    Detail = "label \"secret\"",
                }
            );
        }

        await test.Log.SettleAsync();
    }

    // The number of a subject differs between segments.
    private static (EventRecord, string, string)[] ExportsIn(TestLog test) =>
        [
            .. from entry in test.Entries()
            let original = ChangeEvents.FindOriginal(entry.Event) ?? entry.Event
            where original.Operation == AuditOperation.WrapKey
            orderby original.Sequence
            select (original with { Subject = 0 }, entry.Subject.User, entry.Subject.Address),
        ];

    private static async Task Fill(TestLog test)
    {
        for (var i = 0; i < 10_000 && test.Log.AdmitsOperations && !test.Log.ReadStatus().IsFull; i++)
        {
            test.Sign(1, count: 40);
            await test.Log.SettleAsync();
        }

        // The alarms and the notice appear in the next round of the log's loop.
        await Waiting.UntilAsync(() => test.Notices.ToArray().Any(n => n.Contains("log is full", StringComparison.Ordinal)));
    }

    // Does not sign faster than the log's own loop frees space and signs heads. On a busy disk this takes time.
    private static async Task SignSlowly(TestLog test, int count)
    {
        for (var i = 0; i < count; i += AtOnce)
        {
            test.Sign(1, count: AtOnce);
            await test.Log.SettleAsync();
            await Waiting.UntilAsync(() => test.Log.ReadStatus() is var log && log.Newest?.Sequence == log.Sequence);
        }
    }
}
