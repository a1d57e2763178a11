using Strongroom.Audit.Records;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Outcomes;

namespace Strongroom.Audit.Tests.Audit;

public sealed class AuditLogTests
{
    [Fact]
    public async Task Reader_skips_the_reserved_segment_when_the_HSM_stops_meanwhile()
    {
        await using var test = new TestLog();
        await test.OpenAsync();
        await test.Log.SettleAsync();
        var reserved = test.Segments()[1].Path;
        using var entries = SegmentEntries.Of(test.Options.Directory).GetEnumerator();
        Assert.True(entries.MoveNext()); // it has listed both segments
        await test.Log.DisposeAsync();
        Assert.False(File.Exists(reserved));
        Assert.Null(Record.Exception(() => Enumerable.Range(0, 10).All(_ => entries.MoveNext())));
        Assert.False(entries.MoveNext());
    }

    [Fact]
    public async Task Log_contains_all_events_in_order_with_all_fields()
    {
        await using var test = new TestLog();
        await test.OpenAsync();
        test.Sign(key: 100, count: 500);
        await test.Log.RecordAsync(
            new AuditEvent
            {
                Operation = AuditOperation.CreateUser,
                Subject = test.Alice,
                TargetUser = "bob",
                TargetRole = Role.Admin,
                Result = Rv.SessionReadOnly,
            }
        );
        await test.Log.SettleAsync();
        var entries = test.Entries();
        Assert.Equal(Enumerable.Range(1, 502).Select(i => (ulong)i), entries.Select(e => e.Event.Sequence));
        Assert.Equal(AuditOperation.Start, entries[0].Event.Operation);
        var signature = entries[1];
        Assert.Equal(
            (AuditOperation.Sign, 100UL, 0x1041u, 3UL, 0u),
            (signature.Event.Operation, signature.Event.Key, signature.Event.Mechanism!.Value, signature.Event.Session, signature.Event.Result)
        );
        Assert.Equal(AuditDigest.From(System.Security.Cryptography.SHA256.HashData(BitConverter.GetBytes(100UL))), signature.Event.Digest);
        Assert.Equal(
            ("alice", 2, "127.0.0.9", "hsm-test", 1u),
            (signature.Subject.User, signature.Subject.Role, signature.Subject.Address, signature.Log.Hsm, signature.Log.Reboot)
        );
        Assert.Equal((new TargetUser(1, "bob"), (uint)Rv.SessionReadOnly), (entries[^1].Event.Target, entries[^1].Event.Result));
    }

    [Fact]
    public async Task Settled_events_survive_a_killed_process()
    {
        await using var test = new TestLog();
        await test.OpenAsync();
        for (var i = 1UL; i <= 20; i++)
        {
            test.Sign(i);
            await test.Log.SettleAsync();
            Assert.Equal(i, test.Entries()[^1].Event.Key); // read from the file, as another process would
        }
    }

    // Earlier releases did not log their version, and used an IV of zeros without replacing it.
    [Fact]
    public async Task Keys_that_an_earlier_release_used_with_GCM_are_found()
    {
        await using var test = new TestLog(options => options with { Version = "" });
        await test.OpenAsync();
        Use(AuditOperation.Encrypt, 0x1087, 1);
        Use(AuditOperation.Encrypt, 0x1087, 1);
        Use(AuditOperation.WrapKey, 0x1087, 2);
        Use(AuditOperation.Decrypt, 0x1087, 3);
        Use(AuditOperation.Encrypt, 0x1085, 4);
        Use(AuditOperation.Encrypt, 0x1087, 5, Rv.KeyFunctionNotPermitted);
        await test.Log.DisposeAsync();
        test.Options = test.Options with { Version = "1.2.3" };
        await test.OpenAsync();
        Use(AuditOperation.Encrypt, 0x1087, 6);
        await test.Log.SettleAsync();
        Assert.Equal([1UL, 2], (await test.Log.FindEarlierGcmKeysAsync()).Keys.Order().ToArray());
        Assert.Equal("version 1.2.3", test.Entries().Last(entry => entry.Event.Operation == AuditOperation.Start).Event.Detail);

        void Use(AuditOperation operation, ulong mechanism, ulong key, Rv result = Rv.Ok) =>
            test.Log.Append(
                new AuditEvent
                {
                    Operation = operation,
                    Subject = test.Alice,
                    Mechanism = mechanism,
                    Key = new ObjectHandle(key),
                    Result = result,
                }
            );
    }

    [Fact]
    public async Task Event_numbers_continue_after_restarts_and_the_reboot_counter_increases()
    {
        await using var test = new TestLog();
        for (var start = 1; start <= 4; start++)
        {
            await test.OpenAsync();
            test.Sign(1, count: 10);
            await test.Log.DisposeAsync();
        }

        var entries = test.Entries();
        Assert.Equal(Enumerable.Range(1, 4 * 12).Select(i => (ulong)i), entries.Select(e => e.Event.Sequence));
        Assert.Equal([1u, 2u, 3u, 4u], entries.Select(e => e.Log.Reboot).Distinct());
        var report = test.Verify();
        Assert.True(report.IsIntact, report.ToString());
        Assert.Empty(report.Notes);
        Assert.Equal(48UL, report.CompleteUpTo!.Sequence);
    }

    [Fact]
    public async Task Threads_that_append_and_settle_lose_no_event_and_keep_one_chain()
    {
        await using var test = new TestLog(o => o with { SegmentBytes = 256 << 10 });
        await test.OpenAsync();
        await Task.WhenAll(
            Enumerable
                .Range(0, 8)
                .Select(thread =>
                    Task.Run(async () =>
                    {
                        var subject = new AuditSubject("user" + thread, Role.CryptoUser, default, "127.0.0.1");
                        for (var i = 1UL; i <= 4000; i++)
                        {
                            test.Log.Append(
                                new AuditEvent
                                {
                                    Operation = AuditOperation.Decrypt,
                                    Subject = subject,
                                    Key = new ObjectHandle(i),
                                }
                            );
                            if (i % 3 == 0)
                            {
                                await test.Log.SettleAsync();
                            }
                        }
                    })
                )
        );
        await test.Log.DisposeAsync();
        var entries = test.Entries();
        Assert.Equal(Enumerable.Range(1, 32_002).Select(i => (ulong)i), entries.Select(e => e.Event.Sequence));
        foreach (var user in entries.Where(e => e.Event.Operation == AuditOperation.Decrypt).GroupBy(e => e.Subject.User))
        {
            Assert.Equal(Enumerable.Range(1, 4000).Select(i => (ulong?)i), user.Select(e => e.Event.Key));
        }

        Assert.True(test.Segments().Count > 5);
        var report = test.Verify(test.Newest!);
        Assert.True(report.IsIntact, report.ToString());
    }

    [Fact]
    public async Task Append_and_settle_allocate_no_memory()
    {
        await using var test = new TestLog(o => o with { SegmentBytes = 8 << 20 });
        await test.OpenAsync();
        test.Sign(1, count: 2000);
        await test.Log.SettleAsync();
        var before = GC.GetAllocatedBytesForCurrentThread();
        var waited = SignAndSettle(test, 5000);
        Assert.Equal((0, 0), (GC.GetAllocatedBytesForCurrentThread() - before, waited));
    }

    private static int SignAndSettle(TestLog test, int count)
    {
        Span<byte> digest = stackalloc byte[32];
        var waited = 0;
        for (var i = 0; i < count; i++)
        {
            AuditLog.ComputeDigest("data"u8, digest);
            test.Log.Append(
                new AuditEvent
                {
                    Operation = AuditOperation.Sign,
                    Subject = test.Alice,
                    Key = new ObjectHandle(1),
                    Digest = digest,
                }
            );
            var settled = test.Log.SettleAsync();
            waited += settled.IsCompletedSuccessfully ? 0 : 1;
            settled.GetAwaiter().GetResult();
        }

        return waited;
    }

    [Fact]
    public async Task Events_that_are_settled_together_share_one_write()
    {
        await using var test = new TestLog();
        await test.OpenAsync();
        var before = test.Log.ReadStatus().Writes;
        test.Sign(1, count: 100);
        await test.Log.SettleAsync();
        Assert.Equal(1, test.Log.ReadStatus().Writes - before);
    }

    [Fact]
    public async Task Finished_segments_are_compressed_and_stay_readable()
    {
        await using var test = new TestLog(o => o with { SegmentBytes = 64 << 10, HeadInterval = TimeSpan.FromMilliseconds(20) });
        await test.OpenAsync();
        for (var i = 0; i < 20; i++)
        {
            test.Sign(1, count: 300);
            await test.Log.SettleAsync();
            await Waiting.UntilAsync(() => test.Log.ReadStatus() is var log && log.Newest?.Sequence == log.Sequence);
        }

        await Waiting.UntilAsync(() => test.Segments().Count(s => s.Compressed) >= 6);
        await test.Log.DisposeAsync();
        Assert.Equal(6002, test.Entries().Count);
        Assert.True(test.Verify(test.Newest!).IsIntact, test.Verify().ToString());
    }

    [Fact]
    public async Task Two_processes_cannot_write_to_the_same_log()
    {
        await using var test = new TestLog();
        await test.OpenAsync();
        await Assert.ThrowsAsync<AuditFailedException>(() => AuditLog.OpenAsync(test.Options, test.Signer, test));
    }

    [Fact]
    public async Task Only_durable_mode_waits_for_an_fsync()
    {
        foreach (var mode in new[] { AuditMode.Durable, AuditMode.Kernel })
        {
            await using var test = new TestLog(o => o with { Mode = mode });
            await test.OpenAsync();
            var before = test.Log.ReadStatus().Syncs;
            for (var i = 1UL; i <= 5; i++)
            {
                test.Sign(i);
                await test.Log.SettleAsync();
            }

            Assert.Equal(mode == AuditMode.Durable ? 5 : 0, test.Log.ReadStatus().Syncs - before);
        }
    }

    [Fact]
    public async Task Newest_head_is_stored_within_the_interval()
    {
        await using var test = new TestLog(o => o with { HeadInterval = TimeSpan.FromMilliseconds(50) });
        await test.OpenAsync();
        test.Sign(1, count: 7);
        await test.Log.SettleAsync();
        await Waiting.UntilAsync(() => test.Newest?.Sequence == 8);
        Assert.True(test.Newest!.IsSignedBy(test.Signer.Certificate));
        Assert.True(test.Verify(test.Newest).IsIntact, test.Verify(test.Newest).ToString());
    }

    [Fact]
    public async Task Heads_are_signed_again_after_an_unexpected_failure()
    {
        await using var test = new TestLog(o => o with { HeadInterval = TimeSpan.FromMilliseconds(20) });
        var signer = new FailingSigner(test.Signer);
        await using var log = await AuditLog.OpenAsync(test.Options, signer, test);
        await Waiting.UntilAsync(() => test.Newest is not null);
        var before = test.Newest!.Sequence;
        signer.Fails = true;
        await log.RecordAsync(new AuditEvent { Operation = AuditOperation.CreateUser, Subject = test.Alice });
        await Waiting.UntilAsync(() => test.Notices.Any(notice => notice.Contains("no signature", StringComparison.Ordinal)));
        signer.Fails = false;
        await Waiting.UntilAsync(() => test.Newest!.Sequence > before);
    }

    private sealed class FailingSigner(IAuditSigner inner) : IAuditSigner
    {
        public bool Fails { get; set; }

        public AuditDigest PublicKeySha256 => inner.PublicKeySha256;

        public byte[] Sign(ReadOnlySpan<byte> data) => Fails ? throw new InvalidOperationException("no signature") : inner.Sign(data);

        public bool Verify(ReadOnlySpan<byte> data, ReadOnlySpan<byte> signature) => inner.Verify(data, signature);
    }
}
