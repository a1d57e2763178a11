using System.Text;
using System.Text.Json.Nodes;
using Strongroom.AuditReceivers;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Trail.Reading;
using Strongroom.Trail;

namespace Strongroom.Deployment.Servers.Trail.Delivering;

/// <summary>The trail for one receiver, with its signed heads. If calls can't be read, the receiver gets a record that reports the gap.</summary>
internal sealed class ForwardedTrail(string folder, string machine, ForwardingFiles files, TimeProvider time) : IForwardedLog
{
    private const int MaxBatchBytes = 1 << 20;

    // A line ends with its value of the hash chain, so this many bytes identify it.
    private const int EndingBytes = 16;

    private readonly List<ForwardedMessage> _batch = [];

    // The part that is being read stays open between batches, because a compressed file can only be read from its start.
    private IEnumerator<ForwardedMessage>? _records;
    private Position? _readPosition;
    private Position? _acknowledged;
    private Position? _saved;
    private ulong _lastHeadSequence;

    public bool IsAtEnd => _records is null;

    public ValueTask<IReadOnlyList<ForwardedMessage>> ReadAsync(int most, CancellationToken cancel)
    {
        // _records keeps the enumerator only if it stops at a full batch. If it ends or throws, it closes its files,
        // and the next call creates a new one. After an exception, _batch keeps its records for that call.
        var records = _records ?? ReadToEnd().GetEnumerator();
        _records = null;
        var bytes = 0;
        while (records.MoveNext())
        {
            _batch.Add(records.Current);
            bytes += records.Current.Json.Length;
            if (_batch.Count >= most || bytes >= MaxBatchBytes)
            {
                _records = records;
                break;
            }
        }

        ForwardedMessage[] batch = [.. _batch];
        _batch.Clear();
        return new(batch);
    }

    public void Acknowledge() => _acknowledged = _readPosition;

    public void SavePosition()
    {
        if (_acknowledged is not { } position || position == _saved)
        {
            return;
        }

        // Flush the part first. Otherwise the saved position could be beyond its end after a power failure.
        Array.Find(TrailPart.ListIn(folder), part => part.Name == position.Part.Name)?.Sync();
        files.WritePosition(position.Part.Name, position.Bytes, position.Ending);
        _saved = position;
    }

    public void Dispose() => _records?.Dispose();

    private IEnumerable<ForwardedMessage> ReadToEnd()
    {
        if (_readPosition is null)
        {
            _saved = ReadSavedPosition();
            _readPosition = _saved;
        }

        var parts = TrailPart.ListIn(folder);
        if (_readPosition is { } read && parts is [.., { Form: PartForm.Plain } newest] && !IsStillInLog(read, parts))
        {
            // The log was truncated or restored. Its new calls can be in any part of that day, so start there again.
            var firstOfDay = Array.Find(parts, part => part.Day >= read.Part.Day && part.Form <= PartForm.Compressed);
            _readPosition = new Position(firstOfDay ?? newest, Bytes: 0);
        }

        foreach (var message in parts.Where(HasUnreadLines).SelectMany(ReadPart))
        {
            yield return message;
        }

        if (MarkFile.FindSigned(folder) is { Signature.Head: var head } && head.Sequence != _lastHeadSequence)
        {
            _lastHeadSequence = head.Sequence;
            yield return new(head.Time, Severity.Informational, machine, Reboot: 0, "Head", head.ToJson());
        }
    }

    private Position? ReadSavedPosition()
    {
        var (name, bytes, ending) = files.ReadPosition();
        return TrailPart.Parse(Path.Combine(folder, $"{name}.jsonl")) is { } part ? new(part, bytes, ending) : null;
    }

    private static int Compare(TrailPart one, TrailPart other) => (one.Day, one.Number).CompareTo((other.Day, other.Number));

    // Whether the log still has the last line that was read.
    private static bool IsStillInLog(Position read, TrailPart[] parts)
    {
        if (Array.Find(parts, part => part.Name == read.Part.Name) is not { } listed)
        {
            return Compare(read.Part, parts[0]) < 0; // A part before the oldest one has merely expired.
        }

        try
        {
            // A part that has lost its lines to the size limit or the retention can't be compared, so it passes.
            return read.Bytes == 0 || read.IsFinished || listed.UseCurrentForm(part => part.Form > PartForm.Compressed || HasEnding(part, read));
        }
        catch (Exception truncated) when (truncated is InvalidDataException or EndOfStreamException)
        {
            return false;
        }
    }

    // Whether the line that ends at the position still has the ending that was read there.
    private static bool HasEnding(TrailPart part, Position read)
    {
        var ending = new byte[(read.Ending.Length / 2) + 1]; // Ending is hexadecimal, and lacks the line feed.
        using var content = part.Open(Math.Max(0, read.Bytes - ending.Length));
        content.ReadExactly(ending);
        return ending[^1] == '\n' && EndingOf(ending.AsSpan(..^1)) == read.Ending;
    }

    private static string EndingOf(ReadOnlySpan<byte> line) => Convert.ToHexString(line[Math.Max(0, line.Length - EndingBytes)..]);

    private bool HasUnreadLines(TrailPart part)
    {
        if (_readPosition is null)
        {
            return part.Form != PartForm.Gone;
        }

        var order = Compare(part, _readPosition.Part);
        return order > 0 || (order == 0 && !_readPosition.IsFinished);
    }

    private IEnumerable<ForwardedMessage> ReadPart(TrailPart listed)
    {
        var (part, opened) = listed.UseCurrentForm(present => (present, present.Open(OffsetIn(present))));
        using var content = opened;
        using var lines = TrailLines.Read(content).GetEnumerator();
        var continuesPart = OffsetIn(part) > 0;
        _readPosition = continuesPart ? _readPosition! : new(part, Bytes: 0);
        bool? hasLine; // null: the rest of the part is damaged
        while ((hasLine = TryMoveNext(lines)) == true)
        {
            _readPosition = _readPosition with { Bytes = _readPosition.Bytes + lines.Current.Length + 1, Ending = EndingOf(lines.Current.Span) };
            if (TrailLines.IsEvent(lines.Current.Span))
            {
                yield return ToMessage(Encoding.UTF8.GetString(lines.Current.Span));
            }
        }

        var isDamaged = hasLine is null;
        if (isDamaged || part.Form is PartForm.Changes or PartForm.Gone)
        {
            _readPosition = _readPosition with { IsFinished = true };
            yield return CreateCriticalNotice("MissingCalls", new() { ["part"] = part.Name, ["cause"] = isDamaged ? "damaged" : "deleted from this machine" });
        }
    }

    // Returns null if the rest of the part is damaged. Later parts must still be sent.
    private static bool? TryMoveNext(IEnumerator<ReadOnlyMemory<byte>> lines)
    {
        try
        {
            return lines.MoveNext();
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }

    // Returns where to continue reading. A part that was reduced to its changes has other offsets, so it starts at 0.
    private long OffsetIn(TrailPart part) => _readPosition is { } read && read.Part.Name == part.Name && part.Form <= PartForm.Compressed ? read.Bytes : 0;

    private ForwardedMessage ToMessage(string line)
    {
        try
        {
            var call = LoggedCall.Parse(line);
            var id = string.Concat(call.Operation.Where(char.IsAsciiLetterOrDigit).Take(32)); // RFC 5424, MSGID
            var severity = call.Error is "" ? Severity.Informational : Severity.Warning;
            return new(call.Time, severity, machine, Reboot: 0, id is "" ? "-" : id, line);
        }
        catch (RefusalException)
        {
            return CreateCriticalNotice("DamagedEvent", new() { ["line"] = line });
        }
    }

    private ForwardedMessage CreateCriticalNotice(string operation, JsonObject members) =>
        new(time.GetUtcNow(), Severity.Critical, machine, Reboot: 0, operation, members.ToJsonString());

    private sealed record Position(TrailPart Part, long Bytes, string Ending = "", bool IsFinished = false);
}
