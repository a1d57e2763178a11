using System.Security.Cryptography.X509Certificates;
using static Strongroom.Audit.Verification.FindingText;

namespace Strongroom.Audit.Verification;

/// <summary>
/// Verifies a log or an export of it. This needs only the HSM's certificates and no connection. It computes hashes with .NET's SHA-256
/// instead of the HSM's own code, so that an error in one of them would be noticed.
/// If a record was changed without recomputing the hash chain, the report names it exactly. If the following hash chain was recomputed, the
/// next signed head does not match. Then the change is between two heads, which are about one second apart.
/// Missing events at the end can only be noticed by comparison with a head from another place, an anchor.
/// </summary>
public sealed class LogVerifier
{
    /// <summary>Maximum number of findings. The first one is the most important.</summary>
    public const int MaxFindings = 20;

    private readonly VerifierState _state = new();
    private readonly SegmentOrder _order;
    private readonly GapCheck _gaps;
    private readonly HeadCheck _heads;
    private readonly AnchorCheck _anchors;

    private LogVerifier(IReadOnlyList<X509Certificate2> certificates, IReadOnlyList<AuditHead> anchors)
    {
        _gaps = new GapCheck(_state);
        _order = new SegmentOrder(_state, certificates, _gaps);
        _heads = new HeadCheck(_state);
        _anchors = new AnchorCheck(certificates, anchors);
    }

    /// <summary>Verifies the segments of an HSM's log.</summary>
    /// <param name="certificates">Identity certificates. One must have the key that the log names, and that key must sign all heads.</param>
    /// <param name="anchors">Heads from other places. Each must itself be signed.</param>
    public static VerificationReport Verify(string directory, IReadOnlyList<X509Certificate2> certificates, params IReadOnlyList<AuditHead> anchors)
    {
        var strict = new LogVerifier(certificates, anchors);
        var report = strict.Run(directory);
        if (report.IsIntact || !strict._state.Cuts.HasAny)
        {
            return report;
        }

        // The log has signed records of segments that the HSM deleted (cuts). Verify again, and allow missing segments
        // (holes). That result counts only if the cuts show that every missing segment is in the backup repository.
        var lenient = new LogVerifier(certificates, anchors);
        lenient._state.AllowsHoles = true;
        var withHoles = lenient.Run(directory);
        return withHoles.Holes.All(lenient._state.Cuts.IsInRepository) ? withHoles : report;
    }

    /// <summary>Like <see cref="Verify"/>, but the folder may lack any segments. The caller must tell its user where the log begins.</summary>
    public static VerificationReport VerifyFromAnySegment(string directory, IReadOnlyList<X509Certificate2> certificates, IReadOnlyList<AuditHead> anchors)
    {
        var verifier = new LogVerifier(certificates, anchors);
        verifier._state.IsMissingExplained = true;
        verifier._state.AllowsHoles = true;
        return verifier.Run(directory);
    }

    private VerificationReport Run(string directory)
    {
        var files = LogFiles.Segments(directory);
        for (var i = 0; i < files.Count; i++)
        {
            // The HSM creates the file of the next segment in advance, and deletes it when it stops. So the last file can be empty or gone.
            var mayBeReserved = i > 0 && i == files.Count - 1;
            var isUnused = mayBeReserved && new FileInfo(files[i].Path) is not { Exists: true, Length: > 0 };
            if (!isUnused)
            {
                CheckSegment(files[i]);
            }
        }

        return Finish();
    }

    private void CheckSegment(SegmentFile file)
    {
        _state.Segment = file.Number;
        _state.Offset = 0;
        using var reader = LogFiles.Open(file);
        var step = reader.Next();
        if (step != SegmentStep.Record)
        {
            _state.AddFinding("this segment is empty or not part of an audit log");
            return;
        }

        var isFirst = true;
        while (step == SegmentStep.Record)
        {
            _state.Offset = reader.Offset;
            var record = reader.Record.ToArray();
            step = reader.Next();
            var nextRecord = step == SegmentStep.Record ? reader.Record : default;
            CheckRecord(record, nextRecord, isFirst);
            isFirst = false;
        }

        _state.Offset = reader.Offset;
        if (step == SegmentStep.Broken)
        {
            _state.MarkBreak();
            var noRecord = Invariant($"the bytes after event {_state.NextSequence - 1} are not a record");
            _state.AddFinding(_state.IsSegmentClosed ? "there are bytes after the end of a finished segment" : noRecord);
            _state.IsChainKnown = false;
        }

        if (_state.Break is not null)
        {
            var isPlainFile = !file.Compressed && File.Exists(file.Path);
            var end = isPlainFile ? new FileInfo(file.Path).Length : reader.Offset;
            _state.Break = _state.Break with { SegmentEnd = end };
        }
    }

    private void CheckRecord(byte[] record, ReadOnlySpan<byte> nextRecord, bool isFirst)
    {
        // Null if unreadable. Such a record also fails the chain check below, unless the HSM wrote it like this.
        var decoded = RecordReader.TryRead(record);
        if (isFirst)
        {
            _order.BeginSegment(decoded as OpeningRecord);
        }
        else if (_state.GapFrom is not null && decoded is not RecoveryRecord)
        {
            _gaps.ReportUnexplained();
        }

        var before = _state.Chain;
        if (_state.IsChainKnown && RecordChain.TryExtend(before, record, out var after))
        {
            _state.Chain = after;
        }
        else if (_state.IsChainKnown && RecordChain.TryExtend(before, nextRecord, out _))
        {
            // The chain is valid without this record.
            var claim = decoded is EventRecord e ? Invariant($"; it claims to be event {e.Sequence}") : "";
            _state.AddFinding(Invariant($"a record was inserted before event {_state.NextSequence}{claim}"));
            return;
        }
        else if (_state.IsChainKnown)
        {
            ReportMismatch(decoded);
        }

        if (_state.Opening is not null)
        {
            CheckContent(decoded, before, record);
        }

        if (_state.IsChainKnown)
        {
            _anchors.RecordMatches(_state.Chain);
        }
    }

    private static bool EndsAtSamePlace(CutRecord one, CutRecord other) =>
        one.Segment == other.Segment && one.Through == other.Through && one.Chain == other.Chain;

    private void ReportMismatch(AuditRecord? decoded)
    {
        _state.MarkBreak();
        _state.AddFinding(
            decoded switch
            {
                EventRecord e when e.Sequence > _state.NextSequence => DescribeRemoval(_state.NextSequence, e.Sequence - 1),
                EventRecord => Invariant($"event {_state.NextSequence} was changed, or a record before it removed"),
                null => Invariant($"the record after event {_state.NextSequence - 1} was changed: it is unreadable"),
                _ => Invariant($"the {DescribeKind(decoded)} after event {_state.NextSequence - 1} was changed, or a record before it removed"),
            }
        );
        _state.IsChainKnown = false;
    }

    private void CheckContent(AuditRecord? decoded, AuditDigest before, byte[] record)
    {
        if (_state.IsSegmentClosed && decoded is not OpeningRecord)
        {
            _state.AddFinding("there is a record after the end of its segment");
        }

        switch (decoded)
        {
            case EventRecord e:
                CheckSequence(e);
                break;
            case MarkRecord mark:
                _heads.Check(mark, before, record);
                break;
            case HeadRecord head:
                _heads.Check(head);
                break;
            case CutRecord cut:
                _state.Cuts.AddCut(cut);
                _state.IsMissingExplained |= _state.RequiredCut is { } requiredCut && EndsAtSamePlace(cut, requiredCut);
                _state.Notes.Add(Invariant($"events up to {cut.Through} were removed on purpose at {cut.Time:yyyy-MM-ddTHH:mm:ssZ}: {cut.Reason}"));
                break;
            case RecoveryRecord recovery:
                _gaps.CheckRecovery(recovery);
                break;
            case ClosingRecord:
                _state.IsSegmentClosed = true;
                break;
            case null when _state.IsChainKnown:
                _state.AddFinding(Invariant($"the record after event {_state.NextSequence - 1} can't be read by this version"));
                break;
        }
    }

    private void CheckSequence(EventRecord e)
    {
        if (e.Sequence > _state.NextSequence && _state.IsChainKnown)
        {
            _state.AddFinding(DescribeRemoval(_state.NextSequence, e.Sequence - 1));
        }
        else if (e.Sequence < _state.NextSequence && _state.IsChainKnown)
        {
            _state.AddFinding(Invariant($"event {e.Sequence} is at the place of event {_state.NextSequence}: a record was inserted"));
        }

        _state.NextSequence = Math.Max(_state.NextSequence, e.Sequence) + 1;
    }

    private VerificationReport Finish()
    {
        if (_state.Opening is null)
        {
            _state.AddFinding("this folder contains no segments of an audit log");
        }

        if (_state.GapFrom is not null)
        {
            _gaps.ReportUnexplained();
        }

        if (_state.RequiredCut is { } missing && !_state.IsMissingExplained && !_state.Cuts.IsDeleted(missing.Segment))
        {
            var text = Invariant($"events up to {missing.Through} (segments up to {missing.Segment}) are missing, and no cut record explains this");
            _state.Findings.Insert(0, new Finding(Sequence: 1, Segment: 1, Offset: 0, text));
            _state.LastGoodHead = null;
        }

        _anchors.Report(_state);
        var missingParts = _state.Holes.Prepend(_state.MissingStart).OfType<LogHole>(); // MissingStart may be null.
        return new VerificationReport(_state.LastGoodHead, _state.NextSequence - 1, _state.Findings, _state.Notes)
        {
            HasLostEvents = _state.Lost.Count > 0,
            Signer = _state.Signer,
            Holes = _state.Holes,
            Gaps = [.. missingParts.Select(hole => hole.ToGap())],
        };
    }

    private static string DescribeKind(AuditRecord decoded) => decoded.GetType().Name.Replace("Record", " record", StringComparison.Ordinal).ToLowerInvariant();
}
