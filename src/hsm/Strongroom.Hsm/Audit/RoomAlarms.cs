using System.Globalization;
using Strongroom.Audit;

namespace Strongroom.Hsm.Audit;

// Reports a nearly full log, and how many operations were refused or not logged. Only for the log's background loop.
internal sealed class RoomAlarms(AuditOptions options, LogWriter writer)
{
    // `strongroom evidence create` recognises this alarm. The count of such operations is lost if the HSM stops before there is space again.
    private const string Unlogged = "the log is full; operations continue without being logged";

    private static readonly (double Fraction, string Text)[] Alarms = [(0.80, "80 % of its space is used"), (0.95, "95 % of its space is used")];

    private static readonly TimeSpan SummaryInterval = TimeSpan.FromMinutes(10);

    private long _lastSummary = options.Clock.GetTimestamp();
    private int _raisedAlarms;
    private DateTimeOffset _fullSince; // default while the log is not full
    private bool _isDroppingEvents;
    private long _refusedReported;
    private long _unloggedReported;

    /// <summary>Raises an alarm for each threshold that is exceeded.</summary>
    public void RaiseDueAlarms()
    {
        var usage = writer.ReadUsage();
        // An alarm ends only 2 % below its threshold, so that small changes don't raise it repeatedly.
        var mayStayRaised = Alarms.Count(alarm => usage.Fraction >= alarm.Fraction - 0.02);
        _raisedAlarms = Math.Min(_raisedAlarms, mayStayRaised);
        while (_raisedAlarms < Alarms.Length && usage.Fraction >= Alarms[_raisedAlarms].Fraction)
        {
            var text = Alarms[_raisedAlarms++].Text;
            LogAlarm(text);
            options.Notice($"audit: {text}; {options.Directory}");
        }

        writer.SetNearlyFull(_raisedAlarms > 0);
        if (usage.IsFull && _fullSince == default)
        {
            _fullSince = options.Clock.GetUtcNow();
            _isDroppingEvents = options.WhenFull == AuditFull.Continue;
            if (_isDroppingEvents)
            {
                LogAlarm(Unlogged);
            }

            options.Notice(_isDroppingEvents ? $"audit: {Unlogged}" : "audit: the log is full; operations are refused");
        }
    }

    /// <summary>Unless the log is full, logs the counts of events that were refused, lost or only counted.</summary>
    /// <param name="refused">Number of operations that were refused since the start.</param>
    public void LogRefusals(long refused)
    {
        var usage = writer.ReadUsage();
        if (usage.IsFull)
        {
            return;
        }

        bool wasFull = _fullSince != default;
        if (wasFull || options.Clock.GetElapsedTime(_lastSummary) >= SummaryInterval)
        {
            _lastSummary = options.Clock.GetTimestamp();
            writer.AppendSummary();
        }

        if (_isDroppingEvents || refused > _refusedReported || usage.Unlogged > _unloggedReported)
        {
            string detail = string.Create(
                CultureInfo.InvariantCulture,
                $"while the log was full: {refused - _refusedReported} operations refused, {usage.Unlogged - _unloggedReported} not logged, since {_fullSince:yyyy-MM-ddTHH:mm:ssZ}"
            );
            writer.Append(AuditEvent.OfHsm(AuditOperation.AuditRefusals, detail));
            _refusedReported = refused;
            _unloggedReported = usage.Unlogged;
        }

        _fullSince = default;
        _isDroppingEvents = false;
    }

    private void LogAlarm(string text) => writer.Append(AuditEvent.OfHsm(AuditOperation.AuditAlarm, text));
}
