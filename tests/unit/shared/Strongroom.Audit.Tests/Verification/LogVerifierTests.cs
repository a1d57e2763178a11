using System.Buffers.Binary;
using Strongroom.Audit.Records;
using Strongroom.Audit.Verification;
using Strongroom.Audit.Writer;

namespace Strongroom.Audit.Tests.Verification;

/// <summary>An attacker changes the log's files in many ways. The verifier has the HSM's certificate and must detect each change.</summary>
public sealed class LogVerifierTests : IAsyncLifetime
{
    private readonly TestLog _test = new(o => o with { Compress = false });
    private AuditHead _middle = null!;

    // Events 1 to 1002 are in one segment, because at the end of a segment the log's loop would sign another head at an unpredictable time.
    // There are heads after the events 301, 601 and 901, and at the end.
    public async ValueTask InitializeAsync()
    {
        await _test.OpenAsync();
        for (var i = 0; i < 10; i++)
        {
            _test.Sign((ulong)(i * 100), count: 100);
            await _test.Log.SettleAsync();
            if (i % 3 == 2)
            {
                var head = await _test.Log.SignHeadAsync(TestContext.Current.CancellationToken);
                _middle = i == 5 ? head! : _middle;
            }
        }

        await _test.Log.DisposeAsync();
    }

    public ValueTask DisposeAsync() => _test.DisposeAsync();

    [Fact]
    public void Unchanged_log_is_valid_up_to_its_last_event()
    {
        var report = _test.Verify(_middle, _test.Newest!);
        Assert.True(report.IsIntact, report.ToString());
        Assert.Equal((1002UL, 1002UL), (report.CompleteUpTo!.Sequence, report.LastSequence));
        Assert.StartsWith("OK: complete up to 1002, signed at 20", report.ToString(), StringComparison.Ordinal);
        Assert.Equal(2, report.Notes.Count(n => n.Contains("matches this log", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(2)]
    [InlineData(77)]
    [InlineData(602)]
    [InlineData(1002)]
    public void Changed_event_is_named(ulong sequence)
    {
        // A mark between two events is not an event, so find the event's position first.
        foreach (var at in new[] { 11, 20, 25, 40, 60, 100 })
        {
            using var copy = new LogCopy(_test);
            copy.Edit(sequence, (records, i) => records[i][Math.Min(at, records[i].Length - 1)] ^= 0x40);
            var report = copy.Verify();
            Assert.False(report.IsIntact);
            Assert.Equal(sequence, report.Findings[0].Sequence);
            Assert.StartsWith($"event {sequence} was changed", report.Findings[0].Text, StringComparison.Ordinal);
            Assert.True((report.CompleteUpTo?.Sequence ?? 0) < sequence);
        }
    }

    [Fact]
    public void Removed_event_is_named()
    {
        foreach (var (sequence, count, text) in new (ulong, int, string)[] { (77, 1, "event 77 was removed"), (200, 5, "events 200 to 204 were removed") })
        {
            using var copy = new LogCopy(_test);
            copy.Edit(sequence, (records, i) => records.RemoveRange(i, count));
            Assert.Equal(text, copy.Verify().Findings[0].Text);
        }
    }

    [Fact]
    public void Inserted_event_is_named()
    {
        using var copy = new LogCopy(_test);
        copy.Edit(77, (records, i) => records.Insert(i, records[i - 5]));
        Assert.Equal("a record was inserted before event 77; it claims to be event 72", copy.Verify().Findings[0].Text);
        Assert.Single(copy.Verify().Findings);
    }

    [Fact]
    public void Exchanged_events_are_named()
    {
        using var copy = new LogCopy(_test);
        copy.Edit(77, (records, i) => (records[i], records[i + 1]) = (records[i + 1], records[i]));
        Assert.Equal(77UL, copy.Verify().Findings[0].Sequence);
    }

    [Fact]
    public void Verification_continues_at_the_next_head_after_a_fault()
    {
        using var copy = new LogCopy(_test);
        copy.Edit(77, (records, i) => records[i][30] ^= 1);
        copy.Edit(802, (records, i) => records[i][30] ^= 1);
        Assert.Equal([77UL, 802UL], copy.Verify().Findings.Select(f => f.Sequence));
    }

    [Theory]
    [InlineData(77UL, 1UL, 301UL, 0UL)]
    [InlineData(402UL, 302UL, 601UL, 301UL)]
    public void Recomputed_chain_is_detected_at_the_next_signed_head(ulong changed, ulong from, ulong to, ulong complete)
    {
        using var copy = new LogCopy(_test);
        copy.Edit(changed, (records, i) => records[i][30] ^= 1, rewriteChain: true);
        var report = copy.Verify();
        Assert.StartsWith($"events {from} to {to} are not those that the HSM has signed", report.Findings[0].Text, StringComparison.Ordinal);
        Assert.Equal(complete, report.CompleteUpTo?.Sequence ?? 0);
    }

    [Fact]
    public void Removed_event_is_detected_at_the_next_signed_head_after_renumbering()
    {
        using var copy = new LogCopy(_test);
        copy.Edit(
            402,
            (records, i) =>
            {
                records.RemoveAt(i);
                for (var j = i; j < records.Count; j++)
                {
                    if (RecordReader.KindOf(records[j]) == RecordKind.Event)
                    {
                        var field = records[j].AsSpan(RecordLayout.PrefixSize);
                        BinaryPrimitives.WriteUInt64LittleEndian(field, BinaryPrimitives.ReadUInt64LittleEndian(field) - 1);
                    }
                }
            },
            rewriteChain: true
        );
        Assert.False(copy.Verify().IsIntact);
        Assert.Equal(301UL, copy.Verify().CompleteUpTo!.Sequence);
    }

    [Fact]
    public void Missing_events_at_the_end_are_detected_only_with_an_anchor()
    {
        using var copy = new LogCopy(_test);
        copy.CutTail(after: 650);
        var blind = copy.Verify();
        Assert.True(blind.IsIntact, blind.ToString());
        Assert.Equal((601UL, 650UL), (blind.CompleteUpTo!.Sequence, blind.LastSequence));
        Assert.Contains("events 602 to 650 are part of the hash chain but not signed yet", blind.ToString(), StringComparison.Ordinal);
        Assert.StartsWith(
            "the end of the log was removed: events 651 to 1002 are missing",
            copy.Verify(_test.Newest!).Findings[0].Text,
            StringComparison.Ordinal
        );
        Assert.True(copy.Verify(_middle).IsIntact);
    }

    [Fact]
    public void Rewritten_log_is_detected_with_an_anchor()
    {
        using var copy = new LogCopy(_test);
        copy.Edit(700, (records, i) => records[i][30] ^= 1, rewriteChain: true, dropHeads: true);
        Assert.True(copy.Verify().CompleteUpTo!.Sequence < 700);
        Assert.Contains(copy.Verify(_test.Newest!).Findings, f => f.Text.Contains("the anchor was signed for another log", StringComparison.Ordinal));
    }

    [Fact]
    public void Anchor_that_the_HSM_did_not_sign_is_ignored()
    {
        using var other = KeySigner.Create();
        var forged = _middle with
        {
            Signature = other.Sign(AuditHead.SignedBytes(_middle.Cluster, _middle.Hsm, _middle.Reboot, _middle.Sequence, _middle.Chain, _middle.Time)),
        };
        Assert.Equal("the anchor was not signed by this HSM", _test.Verify(forged).Findings[0].Text);
        var withBoth = LogVerifier.Verify(_test.Options.Directory, [_test.Signer.Certificate, other.Certificate], forged);
        Assert.Equal("the anchor was not signed by this HSM", withBoth.Findings[0].Text);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Report_names_the_signer_among_several_certificates(bool isSignerFirst)
    {
        using var other = KeySigner.Create();
        var own = _test.Signer.Certificate;
        var report = LogVerifier.Verify(_test.Options.Directory, isSignerFirst ? [own, other.Certificate] : [other.Certificate, own]);
        Assert.True(report.IsIntact, report.ToString());
        Assert.Equal(own, report.Signer);
    }

    [Theory]
    [InlineData("HSM:hsm-test", true)]
    [InlineData("HSM:hsm-other", false)]
    public async Task Key_that_is_certified_for_an_HSM_signs_only_its_log(string certifiedName, bool isIntact)
    {
        await using var test = new TestLog { Signer = KeySigner.Create(certifiedName) };
        await test.OpenAsync();
        await test.Log.DisposeAsync();

        Assert.Equal(isIntact, test.Verify().IsIntact);
    }

    [Fact]
    public async Task Another_given_key_cannot_continue_the_log()
    {
        using var first = _test.Signer;
        _test.Signer = KeySigner.Create();
        _test.Newest = null;
        await _test.OpenAsync();
        _test.Sign(5000);
        await _test.Log.DisposeAsync();

        var report = LogVerifier.Verify(_test.Options.Directory, [first.Certificate, _test.Signer.Certificate]);
        Assert.Contains(report.Findings, finding => finding.Text.EndsWith("was not signed by this HSM", StringComparison.Ordinal));
    }

    [Fact]
    public void Certificate_of_another_HSM_verifies_nothing()
    {
        using var other = KeySigner.Create();
        var report = LogVerifier.Verify(_test.Options.Directory, [other.Certificate]);
        Assert.False(report.IsIntact);
        Assert.Null(report.CompleteUpTo);
    }

    [Fact]
    [SystemTest(Needs.Computing)]
    public void Every_changed_bit_is_detected()
    {
        var segments = _test.Segments();
        var state = 7u;
        for (var round = 0; round < 300; round++)
        {
            state = (state * 1_664_525) + 1_013_904_223;
            using var copy = new LogCopy(_test);
            var (segment, bit) = copy.Flip(segments[(int)((state >> 16) % (uint)segments.Count)].Number, state >> 3);
            Assert.False(copy.Verify().IsIntact, $"segment {segment}, bit {bit}");
        }
    }
}
