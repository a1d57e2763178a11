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
    private bool _isUnlogged;
    private long _refusedLogged;
    private long _unloggedLogged;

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
            _isUnlogged = options.WhenFull == AuditFull.Continue;
            if (_isUnlogged)
            {
                LogAlarm(Unlogged);
            }

            options.Notice(_isUnlogged ? $"audit: {Unlogged}" : "audit: the log is full; operations are refused");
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

        if (_isUnlogged || refused > _refusedLogged || usage.Unlogged > _unloggedLogged)
        {
            string detail = string.Create(
                CultureInfo.InvariantCulture,
                $"while the log was full: {refused - _refusedLogged} operations refused, {usage.Unlogged - _unloggedLogged} not logged, since {_fullSince:yyyy-MM-ddTHH:mm:ssZ}"
            );
            writer.Append(AuditEvent.OfHsm(AuditOperation.AuditRefusals, detail));
            _refusedLogged = refused;
            _unloggedLogged = usage.Unlogged;
        }

        _fullSince = default;
        _isUnlogged = false;
    }

    private void LogAlarm(string text) => writer.Append(AuditEvent.OfHsm(AuditOperation.AuditAlarm, text));
}
