using System.Globalization;
using Strongroom.Audit;
using Strongroom.Audit.Following;
using Strongroom.AuditReceivers;

namespace Strongroom.HsmHost.AuditForwarding;

/// <summary>The events and heads of the audit log for one receiver, from the first segment on.</summary>
internal sealed class ForwardedAuditLog : IForwardedLog
{
    private readonly string _positionFile;
    private readonly string _to;
    private readonly IAuditFeed _feed;
    private AuditFollower? _follower;
    private AuditEntry? _newestEntry;
    private ForwardPosition _savedPosition;
    private ulong _readEvents;

    // The metrics read these two from other threads.
    private volatile ForwardPosition _reached;
    private ulong _sent;

    public ForwardedAuditLog(IAuditFeed feed, string positionFile, string to)
    {
        _positionFile = positionFile;
        _to = to;
        _savedPosition = ForwardPosition.Read(positionFile, to);
        _reached = _savedPosition;
        _feed = feed;
    }

    public bool IsAtEnd { get; private set; }

    /// <summary>The number of the last acknowledged event.</summary>
    public ulong Reached => _reached.Sequence;

    /// <summary>How many events were acknowledged since the start.</summary>
    public ulong Sent => Volatile.Read(ref _sent);

    public async ValueTask<IReadOnlyList<ForwardedMessage>> ReadAsync(int most, CancellationToken cancel)
    {
        if (_follower is null)
        {
            var continuesFromSaved = await _savedPosition.IsValidInAsync(_feed, cancel);
            _reached = continuesFromSaved ? _savedPosition : ForwardPosition.Start;
            _follower = new AuditFollower(_feed, _reached.Segment, _reached.Sequence);
        }

        var lastSequence = _follower.Last;
        var items = await _follower.NextAsync(most, cancel);
        IsAtEnd = items.Count < most;
        List<ForwardedMessage> messages = [];
        foreach (var item in items)
        {
            var message = ForwardedMessage.Of(item);
            if (item.Entry?.Event.Sequence is { } number)
            {
                // A gap in the numbers means that events were deleted or damaged before they were read.
                if (lastSequence > 0 && number > lastSequence + 1)
                {
                    var json = string.Create(CultureInfo.InvariantCulture, $$"""{"first":{{lastSequence + 1}},"last":{{number - 1}}}""");
                    messages.Add(message with { Severity = Severity.Critical, Operation = "MissingEvents", Json = json });
                }

                lastSequence = number;
                _newestEntry = item.Entry;
                _readEvents++;
            }

            messages.Add(message);
        }

        return messages;
    }

    public void Acknowledge()
    {
        if (_newestEntry is { } entry)
        {
            _reached = new ForwardPosition(entry.Log.Segment, entry.Event.Sequence, Opened: entry.Log.Time, _to);
        }

        Volatile.Write(ref _sent, _readEvents);
    }

    public void SavePosition()
    {
        if (_savedPosition == _reached)
        {
            return;
        }

        try
        {
            _reached.Write(_positionFile);
            _savedPosition = _reached;
        }
        catch (StateException failed)
        {
            throw new IOException(failed.Message, failed);
        }
    }

    public void Dispose() => _follower?.Dispose();
}
