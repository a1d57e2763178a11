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
        _heads = new HeadCheck(_state, certificates);
        _anchors = new AnchorCheck(certificates, anchors);
    }

    /// <summary>Verifies the segments of an HSM's log.</summary>
    /// <param name="certificates">The HSM's identity certificates. A head is valid if one of them has signed it.</param>
    /// <param name="anchors">Heads from other places. Each must itself be signed.</param>
    public static VerificationReport Verify(string directory, IReadOnlyList<X509Certificate2> certificates, params IReadOnlyList<AuditHead> anchors)
    {
        var strict = new LogVerifier(certificates, anchors);
        var report = Run(strict, directory);
        if (report.IsIntact || !strict._state.Cuts.HasAny)
        {
            return report;
        }

        // A repeated export lacks the segments that the HSM has moved to the repository in between. Only later records show that.
        var lenient = new LogVerifier(certificates, anchors);
        lenient._state.AllowsHoles = true;
        var withHoles = Run(lenient, directory);
        return withHoles.Holes.All(lenient._state.Cuts.IsInRepository) ? withHoles : report;
    }

    /// <summary>Like <see cref="Verify"/>, but the folder may lack any segments. The caller must tell its user where the log begins.</summary>
    public static VerificationReport VerifyFromAnySegment(string directory, IReadOnlyList<X509Certificate2> certificates, IReadOnlyList<AuditHead> anchors)
    {
        var verifier = new LogVerifier(certificates, anchors);
        verifier._state.CutMet = true;
        verifier._state.AllowsHoles = true;
        return Run(verifier, directory);
    }

    private static VerificationReport Run(LogVerifier verifier, string directory)
    {
        var files = LogFiles.Segments(directory);
        for (var i = 0; i < files.Count; i++)
        {
            // The HSM creates the file of the next segment in advance, and deletes it when it stops. So the last file can be empty or gone.
            if (i < files.Count - 1 || i == 0 || new FileInfo(files[i].Path) is { Exists: true, Length: > 0 })
            {
                verifier.Segment(files[i]);
            }
        }

        return verifier.Finish();
    }

    // ---- segments ----

    private void Segment(SegmentFile file)
    {
        _state.Segment = file.Number;
        _state.Offset = 0;
        using var reader = LogFiles.Open(file);
        var step = reader.Next();
        if (step != SegmentStep.Record)
        {
            _state.Fault("this segment is empty or not part of an audit log");
            return;
        }

        for (var first = true; step == SegmentStep.Record; first = false)
        {
            _state.Offset = reader.Offset;
            var record = reader.Record.ToArray();
            step = reader.Next();
            Record(record, step == SegmentStep.Record ? reader.Record : default, first);
        }

        _state.Offset = reader.Offset;
        if (step == SegmentStep.Broken)
        {
            _state.MarkBreak();
            _state.Fault(
                _state.Closed
                    ? "there are bytes after the end of a finished segment"
                    : Invariant($"the bytes after event {_state.Expected - 1} are not a record")
            );
            _state.ChainKnown = false;
        }

        _state.Break = _state.Break is null
            ? null
            : _state.Break with
            {
                SegmentEnd = file.Compressed || !File.Exists(file.Path) ? reader.Offset : new FileInfo(file.Path).Length,
            };
    }

    // ---- records ----

    private void Record(byte[] record, ReadOnlySpan<byte> following, bool first)
    {
        var read = Read(record);
        if (first)
        {
            _order.Begin(read as OpeningRecord);
        }
        else if (_state.GapFrom is not null && read is not RecoveryRecord)
        {
            _gaps.Unexplained();
        }

        var before = _state.Chain;
        if (_state.ChainKnown && RecordChain.Follows(before, record, out var after))
        {
            _state.Chain = after;
        }
        else if (_state.ChainKnown && RecordChain.Follows(before, following, out _))
        {
            _state.Fault(
                Invariant(
                    $"a record was inserted before event {_state.Expected}{(read is EventRecord e ? Invariant($"; it claims to be event {e.Sequence}") : "")}"
                )
            );
            return;
        }
        else if (_state.ChainKnown)
        {
            Mismatch(read);
        }

        if (_state.Log is not null)
        {
            Take(read, before, record);
        }

        if (_state.ChainKnown)
        {
            _anchors.Meet(_state.Chain);
        }
    }

    private static AuditRecord? Read(byte[] record)
    {
        try
        {
            return RecordReader.Read(record);
        }
        catch (AuditFormatException)
        {
            return null; // its tag will not match either, unless the HSM itself has written this record
        }
    }

    private void Mismatch(AuditRecord? read)
    {
        _state.MarkBreak();
        _state.Fault(
            read switch
            {
                EventRecord e when e.Sequence > _state.Expected => Removal(_state.Expected, e.Sequence - 1),
                EventRecord => Invariant($"event {_state.Expected} was changed, or a record before it removed"),
                null => Invariant($"the record after event {_state.Expected - 1} was changed: it is unreadable"),
                _ => Invariant($"the {Name(read)} after event {_state.Expected - 1} was changed, or a record before it removed"),
            }
        );
        _state.ChainKnown = false;
    }

    private void Take(AuditRecord? read, AuditDigest before, byte[] record)
    {
        if (_state.Closed && read is not OpeningRecord)
        {
            _state.Fault("there is a record after the end of its segment");
        }

        switch (read)
        {
            case EventRecord e:
                Event(e);
                break;
            case MarkRecord mark:
                _heads.Take(mark, before, record);
                break;
            case HeadRecord head:
                _heads.Take(head);
                break;
            case CutRecord cut:
                _state.Cuts.Take(cut);
                _state.CutMet |=
                    _state.Missing is not null
                    && (cut.Segment, cut.Through, cut.Chain) == (_state.Missing.Segment, _state.Missing.Through, _state.Missing.Chain);
                _state.Notes.Add(Invariant($"events up to {cut.Through} were removed on purpose at {cut.Time:yyyy-MM-ddTHH:mm:ssZ}: {cut.Reason}"));
                break;
            case RecoveryRecord recovery:
                _gaps.Explain(recovery);
                break;
            case ClosingRecord:
                _state.Closed = true;
                break;
            case null when _state.ChainKnown:
                _state.Fault(Invariant($"the record after event {_state.Expected - 1} can't be read by this version"));
                break;
        }
    }

    private void Event(EventRecord e)
    {
        if (e.Sequence > _state.Expected && _state.ChainKnown)
        {
            _state.Fault(Removal(_state.Expected, e.Sequence - 1));
        }
        else if (e.Sequence < _state.Expected && _state.ChainKnown)
        {
            _state.Fault(Invariant($"event {e.Sequence} is at the place of event {_state.Expected}: a record was inserted"));
        }

        _state.Expected = Math.Max(_state.Expected, e.Sequence) + 1;
    }

    // ---- the end ----

    private VerificationReport Finish()
    {
        if (_state.Log is null)
        {
            _state.Fault("this folder contains no segments of an audit log");
        }

        if (_state.GapFrom is not null)
        {
            _gaps.Unexplained();
        }

        if (_state.Missing is not null && !_state.CutMet && !_state.Cuts.IsDeleted(_state.Missing.Segment))
        {
            _state.Findings.Insert(
                0,
                new Finding(
                    1,
                    1,
                    0,
                    Invariant($"events up to {_state.Missing.Through} (segments up to {_state.Missing.Segment}) are missing, and no cut record explains this")
                )
            );
            _state.Good = null;
        }

        _anchors.Judge(_state);
        return new VerificationReport(_state.Good, _state.Expected - 1, _state.Findings, _state.Notes)
        {
            HasLostEvents = _state.Lost.Count > 0,
            Holes = _state.Holes,
            Gaps = [.. new[] { _state.MissingStart }.OfType<LogHole>().Concat(_state.Holes).Select(hole => hole.ToGap())],
        };
    }

    private static string Name(AuditRecord read) => read.GetType().Name.Replace("Record", " record", StringComparison.Ordinal).ToLowerInvariant();
}
