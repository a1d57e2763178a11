using System.Globalization;
using Strongroom.Audit;
using Strongroom.Audit.Records;

namespace Strongroom.Hsm.Audit;

/// <summary>Logs the <see cref="ChangeEvents"/> of a segment again, before its only copy is deleted. Only for the log's background loop.</summary>
internal sealed class KeptChanges(AuditOptions options, IAuditSigner signer, LogWriter writer)
{
    /// <summary>Returns the fraction of a segment's events that must be kept.</summary>
    public static double ReadShareOfChanges(SegmentFile file)
    {
        using var reader = LogFiles.Open(file);
        long events = 0;
        long changes = 0;
        while (reader.Next() == SegmentStep.Record)
        {
            if (RecordReader.TryRead(reader.Record) is EventRecord e)
            {
                events++;
                changes += ChangeEvents.IsChange(e) ? 1 : 0;
            }
        }

        return (double)changes / Math.Max(1, events);
    }

    /// <summary>Appends the changes of the one segment that a cut deletes. A head must already cover that segment.</summary>
    /// <param name="isExpired">Whether the retention of an event with this time has ended.</param>
    /// <exception cref="AuditFailedException">The disk has no space for them. The segment must not be deleted.</exception>
    public void Append(CutRecord cut, Predicate<DateTimeOffset> isExpired)
    {
        var (changes, isWhole) = ReadSignedChanges(cut);
        Dictionary<SubjectRecord, AuditSubject> subjects = [];
        foreach (var (change, actor, _) in changes)
        {
            EventRecord original = ChangeEvents.FindOriginal(change) ?? change;
            if (!isExpired(original.Time))
            {
                writer.RequireRoomBeyondCapacity();
                Append(original, subjects[actor] = subjects.GetValueOrDefault(actor) ?? SubjectOf(actor));
            }
        }

        if (!isWhole)
        {
            string text = string.Create(CultureInfo.InvariantCulture, $"segment {cut.Segment} was damaged or edited, so not all of its changes are kept");
            writer.Append(AuditEvent.OfHsm(AuditOperation.AuditAlarm, text));
            options.Notice($"audit: {text}");
        }
    }

    private static AuditSubject SubjectOf(SubjectRecord actor) =>
        actor is { Role: 0, Address: "" } ? AuditSubject.Hsm : new(actor.User, (Role)actor.Role, new InstanceKey(actor.Instance.ToArray()), actor.Address);

    private void Append(EventRecord original, AuditSubject subject)
    {
        AuditDigest origin = ChangeEvents.DescribeOriginal(original);
        writer.Append(
            new AuditEvent
            {
                Operation = AuditOperation.AuditKept,
                Subject = subject,
                Result = (Rv)original.Result,
                Session = new(original.Session),
                Mechanism = original.Mechanism,
                Key = new(original.Key ?? 0),
                SecondKey = new(original.SecondKey ?? 0),
                Digest = origin,
                TargetUser = original.Target?.Name,
                TargetRole = (Role)(original.Target?.Role ?? 0),
                Detail = original.Detail,
            }
        );
    }

    // Returns only changes that a head covers. Otherwise the HSM would sign what somebody has written into the file.
    // The head for the last events of a segment is in a later segment.
    private (List<AuditEntry> Changes, bool IsWhole) ReadSignedChanges(CutRecord cut)
    {
        List<AuditEntry> changes = [];
        (AuditDigest Chain, int Changes) marked = default;
        int signed = 0;
        foreach (var (record, entry, opening, chainBefore) in ReadChainFrom(cut.Segment))
        {
            if (entry is not null && opening.Segment == cut.Segment && ChangeEvents.IsChange(entry.Event))
            {
                changes.Add(entry);
            }
            else if (record is MarkRecord)
            {
                marked = (chainBefore, changes.Count);
            }
            else if (record is HeadRecord head && marked.Chain != default && (marked.Changes > signed || head.Sequence >= cut.Through))
            {
                if (!Signs(head, opening.Reboot, marked.Chain))
                {
                    break; // A later head proves nothing: after a restart, the HSM continues the chain that it finds.
                }

                signed = marked.Changes;
                if (head.Sequence >= cut.Through)
                {
                    return (changes[..signed], IsWhole: true);
                }
            }
        }

        return (changes[..signed], IsWhole: false);
    }

    private bool Signs(HeadRecord head, uint reboot, AuditDigest chain) =>
        signer.Verify(AuditHead.SignedBytes(options.Cluster, options.Hsm, reboot, head.Sequence, chain, head.Time), head.Signature.Span);

    // A segment ends at the first record that does not continue the chain. After a crash, the next segment continues there.
    private IEnumerable<(AuditRecord Record, AuditEntry? Entry, OpeningRecord Opening, AuditDigest ChainBefore)> ReadChainFrom(uint segment)
    {
        LogChain? chain = null;
        foreach (var file in LogFiles.Segments(options.Directory).Where(file => file.Number >= segment))
        {
            using var reader = LogFiles.Open(file);
            if (reader.Next() != SegmentStep.Record || RecordReader.TryRead(reader.Record) is not OpeningRecord opening || opening.Segment != file.Number)
            {
                yield break;
            }

            chain ??= new LogChain(opening.Before);
            Dictionary<uint, SubjectRecord> subjects = [];
            do
            {
                AuditDigest before = chain.Value;
                if (!chain.TryFollow(reader.Record) || RecordReader.TryRead(reader.Record) is not { } record)
                {
                    break;
                }

                if (record is SubjectRecord subject)
                {
                    subjects[subject.Number] = subject;
                }

                var entry = record is EventRecord e && subjects.TryGetValue(e.Subject, out var actor) ? new AuditEntry(e, actor, opening) : null;
                yield return (record, entry, opening, before);
            } while (reader.Next() == SegmentStep.Record);
        }
    }
}
