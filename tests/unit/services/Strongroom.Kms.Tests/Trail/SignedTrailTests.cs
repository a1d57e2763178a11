using System.IO.Compression;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Strongroom.Audit;
using Strongroom.Trail;

namespace Strongroom.Kms.Tests.Trail;

/// <summary>Verification, retention and search of a signed trail. Every tenth event is a management event.</summary>
public sealed class SignedTrailTests : IDisposable
{
    private const int PerDay = 30;

    private readonly TemporaryDirectory _folder = new();
    private readonly TestClock _time = new(new DateTimeOffset(2026, 3, 1, 12, 0, 0, TimeSpan.Zero));
    private readonly X509Certificate2 _hsm = NewSigner();
    private MarkSignature? _anchor;
    private int _written;
    private bool _isSilent;

    private TrailPart[] Parts => TrailPart.ListIn(_folder.Path);

    public void Dispose()
    {
        _hsm.Dispose();
        _folder.Dispose();
    }

    [Theory]
    [InlineData("nothing", null)]
    [InlineData("the last line", "shortened")]
    [InlineData("the last line and its mark", "shortened")]
    [InlineData("the last part", "before their retention")]
    [InlineData("the last part and its marks", "shortened|missing")]
    [InlineData("the first part", "before their retention")]
    [InlineData("the first part and its marks", "before their retention")]
    [InlineData("a middle part", "before their retention")]
    [InlineData("a middle part and its marks", "removed")]
    [InlineData("the first marks", "before their retention|without a mark")]
    [InlineData("the middle marks", "removed")]
    [InlineData("all marks", "shortened")]
    [InlineData("the certificate", "missing")]
    [InlineData("everything", "shortened")]
    [InlineData("the compression", "can't be read")]
    public async Task Removal_is_found(string removed, string? fault)
    {
        await WriteDaysAsync(3);
        var (first, middle, last) = (Parts[0], Parts[1], Parts[2]);
        void Cut(string file, int lines) => File.WriteAllLines(file, File.ReadAllLines(file)[..^lines]);
        var part =
            removed.Contains("first", StringComparison.Ordinal) ? first
            : removed.Contains("middle", StringComparison.Ordinal) ? middle
            : last;
        string[] files = removed switch
        {
            "the certificate" => [_folder["hsm-a.crt"]],
            "all marks" => [first.Marks, middle.Marks, last.Marks],
            "everything" => Directory.GetFiles(_folder.Path),
            _ when removed.EndsWith("part", StringComparison.Ordinal) => [part.File],
            _ when removed.EndsWith("its marks", StringComparison.Ordinal) => [part.File, part.Marks],
            _ when removed.EndsWith("marks", StringComparison.Ordinal) => [part.Marks],
            _ => [],
        };
        Array.ForEach(files, File.Delete);
        if (removed.StartsWith("the last line", StringComparison.Ordinal))
        {
            Cut(last.File, 1);
            Cut(last.Marks, removed.EndsWith("mark", StringComparison.Ordinal) ? 2 : 0);
        }

        if (removed == "the compression")
        {
            File.Move(first.File, first.File + ".gz");
        }

        AssertFault(fault);
    }

    [Theory]
    [InlineData(false, "not those that were signed")]
    [InlineData(true, "not signed by an HSM under the cluster's root")]
    public async Task Log_that_was_written_again_is_found(bool withOwnSigner, string fault)
    {
        await WriteDaysAsync(1);
        var (anchor, marks) = (_anchor, File.ReadAllText(Parts[0].Marks));
        Array.ForEach(Directory.GetFiles(_folder.Path), File.Delete);
        _time.Jump(TimeSpan.FromDays(-1));
        using var forger = NewSigner();
        _anchor = null;
        await WriteDaysAsync(1, withOwnSigner ? forger : null);
        if (!withOwnSigner)
        {
            File.WriteAllText(Parts[0].Marks, marks);
        }

        _anchor = anchor;
        AssertFault(fault);
    }

    [Fact]
    public async Task Calls_are_signed_as_soon_as_an_HSM_answers()
    {
        _isSilent = true;
        await WriteDaysAsync(2);
        Assert.Equal((2 * PerDay, 2 * PerDay, null), Verify() is var waiting ? (waiting.Calls, waiting.Unsigned, waiting.Break) : default);
        _isSilent = false;
        await WriteDaysAsync(1);
        Assert.Equal((3 * PerDay, 0, null), Verify() is var signed ? (signed.Calls, signed.Unsigned, signed.Break) : default);
    }

    [Fact]
    [SystemTest(Needs.Root)]
    public async Task Full_disk_deletes_no_event()
    {
        await WriteDaysAsync(4);
        using var disk = new Faults.SmallDisk(_folder.Path, mebibytes: 8);
        disk.Fill();

        // The parts are over the limit only because they can't be compressed.
        var limit = Parts.Sum(part => new FileInfo(part.File).Length) - 1;
        Assert.ThrowsAny<IOException>(() => new TrailKeeping(_folder.Path, _ => false, _ => { }).Run(limit, CancellationToken.None));
        Assert.Equal(Enumerable.Range(0, _written), Numbers(TrailSearch.All));
        AssertFault(null);
    }

    [Fact]
    public async Task Uses_make_room_and_management_events_stay_until_their_retention_ends()
    {
        await WriteDaysAsync(4);
        List<PartForm> reported = [];
        new TrailKeeping(_folder.Path, _ => false, part => reported.Add(part.Form)).Run(maxBytes: 1, CancellationToken.None);
        Assert.Equal([PartForm.Changes, PartForm.Changes, PartForm.Changes], reported);
        Assert.Equal(Enumerable.Range(0, _written).Where(number => number % 10 == 0 || number >= 3 * PerDay), Numbers(TrailSearch.All));
        Assert.NotNull(Verify().UsesDeletedUntil);
        AssertFault(null);

        var ended = _time.Now.AddDays(-2.5);
        new TrailKeeping(_folder.Path, signed => signed < ended, _ => { }).Run(maxBytes: 1, CancellationToken.None);
        Assert.Equal(2 * PerDay, Numbers(TrailSearch.All).First());
        Assert.Equal((false, null), Verify(ended) is var verdict ? (verdict.HasStart, verdict.Break) : default);
        AssertFault("before their retention");
    }

    [Fact]
    public async Task Management_event_cannot_be_deleted_with_the_uses()
    {
        await WriteDaysAsync(2);
        new TrailKeeping(_folder.Path, _ => false, _ => { }).Run(maxBytes: 1, CancellationToken.None);
        File.Delete(Parts[0].Index);
        using var kept = new StreamReader(new GZipStream(new MemoryStream(File.ReadAllBytes(Parts[0].File)), CompressionMode.Decompress));
        using (var gzip = new StreamWriter(new GZipStream(File.Create(Parts[0].File), CompressionMode.Compress)))
        {
            gzip.Write(string.Join('\n', kept.ReadToEnd().Split('\n')[2..]));
        }

        AssertFault("management events were removed");
    }

    [Theory]
    [InlineData("""{"requestParameters":{},"readOnly":false}""", true)]
    [InlineData("""{"requestParameters":{},"readOnly":true}""", false)]
    [InlineData("""{"errorCode":"AccessDeniedException","errorMessage":"Internal","requestParameters":{},"readOnly":false}""", false)]
    [InlineData("""{"errorCode":"KMSInternalException","requestParameters":{},"readOnly":false}""", true)]
    [InlineData("""{"requestParameters":{"errorCode":"hide me"},"readOnly":false}""", true)]
    public void Only_calls_that_may_have_changed_something_stay(string line, bool stays) =>
        Assert.Equal(stays, TrailLines.IsChange(Encoding.UTF8.GetBytes(line)));

    [Fact]
    public async Task Part_that_expires_during_a_read_is_not_reported_as_damage()
    {
        await WriteDaysAsync(3);

        // A dangling link simulates a file that is listed but is deleted before it is opened.
        var first = Parts[0].File;
        File.Delete(first);
        File.CreateSymbolicLink(first, _folder["nowhere"]);

        Assert.Null(Verify(expired: _time.Start.AddHours(1)).Break);
        Assert.Equal(Enumerable.Range(PerDay, 2 * PerDay), Numbers(TrailSearch.All));
        AssertFault("before their retention");
    }

    [Fact]
    public async Task Damaged_part_stays_as_it_is_and_stops_nothing()
    {
        await WriteDaysAsync(3);
        File.WriteAllLines(Parts[0].File, File.ReadAllLines(Parts[0].File)[..5]);
        new TrailKeeping(_folder.Path, _ => false, _ => { }).Run(maxBytes: 1, CancellationToken.None);
        Assert.Equal([PartForm.Plain, PartForm.Changes, PartForm.Plain], Parts.Select(part => part.Form));
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, true)]
    [InlineData(3, false)]
    public async Task Verification_of_a_period_finds_days_that_are_missing_in_it(int firstDay, bool isBroken)
    {
        await WriteDaysAsync(4);
        Array.ForEach(Parts[1..3], part => Array.ForEach([part.File, part.Marks], File.Delete));
        Assert.Equal(isBroken, TrailVerifier.Run(_folder.Path, new([_hsm]) { Since = _time.Start.AddDays(firstDay) }).Break is not null);
    }

    [Fact]
    public async Task Search_finds_the_same_in_each_form_and_reads_only_what_can_match()
    {
        await WriteDaysAsync(3);
        var start = _time.Now.AddDays(-3);
        (TrailSearch Search, Func<int, bool> Wanted)[] table =
        [
            (
                new(_ => true)
                {
                    Terms =
                    [
                        [TrailTerms.Of("arn:aws:kms:r:1:key/KEY-3")],
                    ],
                },
                number => number % 7 == 3
            ),
            (
                new(_ => true)
                {
                    Terms =
                    [
                        [TrailTerms.Of("request-41")],
                    ],
                },
                number => number == 41
            ),
            (
                new(_ => true)
                {
                    Terms =
                    [
                        [TrailTerms.Failure],
                        [TrailTerms.Of("key-1"), TrailTerms.Of("key-2")],
                    ],
                },
                number => number % 4 == 0 && number % 7 is 1 or 2
            ),
            (
                new(_ => true)
                {
                    Terms =
                    [
                        [TrailTerms.Change],
                    ],
                },
                number => number % 10 == 0
            ),
            (new(line => line.Contains("03-02T", StringComparison.Ordinal)) { Since = start.AddDays(1), Until = start.AddDays(1.1) }, number =>
                number / PerDay == 1
            ),
        ];
        void AssertTable() => Assert.All(table, row => Assert.Equal(Enumerable.Range(0, _written).Where(row.Wanted), Numbers(row.Search)));

        AssertTable();
        new TrailKeeping(_folder.Path, _ => false, _ => { }).Run(long.MaxValue, CancellationToken.None);
        AssertTable();

        // The first part's content no longer matters to this search.
        var content = File.ReadAllBytes(Parts[0].File);
        File.WriteAllBytes(Parts[0].File, new byte[content.Length]);
        Assert.Equal([41], Numbers(table[1].Search));
        File.WriteAllBytes(Parts[0].File, content);

        var index = File.ReadAllBytes(Parts[0].Index);
        File.WriteAllBytes(Parts[0].Index, [.. index[..25], .. new byte[index.Length - 25]]);
        AssertFault("does not describe its part");
        File.Delete(Parts[0].Index);
        AssertTable();
        AssertFault(null);
    }

    private static X509Certificate2 NewSigner()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP384);
        return new CertificateRequest("CN=hsm-a", key, HashAlgorithmName.SHA384).CreateSelfSigned(
            DateTimeOffset.UnixEpoch,
            DateTimeOffset.UnixEpoch.AddDays(1)
        );
    }

    private IEnumerable<int> Numbers(TrailSearch search) =>
        search.Read(_folder.Path).Select(line => (int)System.Text.Json.Nodes.JsonNode.Parse(line)!["number"]!);

    private TrailVerdict Verify(DateTimeOffset expired = default) =>
        TrailVerifier.Run(_folder.Path, new([_hsm]) { Anchor = _anchor is { Head: var head } ? (head.Sequence, head.Chain) : null, ExpiredBefore = expired });

    private void AssertFault(string? fault) => Assert.Matches(fault ?? "^$", Verify().Break ?? "");

    // Each day has a restart, and a mark after each ten events.
    private async Task WriteDaysAsync(int days, X509Certificate2? signer = null)
    {
        signer ??= _hsm;
        File.WriteAllText(_folder["hsm-a.crt"], signer.ExportCertificatePem());
        for (; days > 0; days--, _time.Advance(TimeSpan.FromDays(1)))
        {
            using var log = new TrailLog(_folder.Path, long.MaxValue, _time);
            var marker = new TrailMarker(log, (mark, _) => Task.FromResult(_isSilent ? null : Sign(mark, signer)), _time) { Writer = () => ("a", "kms-a") };
            foreach (var number in Enumerable.Range(_written, PerDay))
            {
                var line = Encoding.UTF8.GetBytes(
                    $$"""{"eventTime":"{{_time.Now:O}}","requestID":"request-{{number}}","keyId":"key-{{number % 7}}",{{(number % 4 == 0 ? "\"errorCode\":\"No\"," : "")}}"number":{{number}},"readOnly":{{(number % 10 == 0 ? "false" : "true")}}}"""
                );
                log.Append(line, [line.Length]);
                await (++_written % 10 == 0 ? marker.RunAsync(isLast: true, CancellationToken.None) : Task.CompletedTask);
            }
        }
    }

    private MarkSignature Sign(TrailMark mark, X509Certificate2 signer)
    {
        var previous = _anchor?.Head.Chain ?? default;
        var (sequence, chain) = ((_anchor?.Head.Sequence ?? 0) + 1, TrailLink.Next(previous, mark.Hash()));
        using var key = signer.GetECDsaPrivateKey()!;
        var signature = key.SignData(
            AuditHead.SignedBytes("cluster", mark.Log, 0, sequence, chain, _time.Now),
            HashAlgorithmName.SHA384,
            DSASignatureFormat.Rfc3279DerSequence
        );
        return _anchor = new(previous, "hsm-a", new("cluster", mark.Log, 0, sequence, chain, _time.Now, signature));
    }
}
