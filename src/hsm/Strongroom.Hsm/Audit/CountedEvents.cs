using System.Globalization;
using Strongroom.Audit;

namespace Strongroom.Hsm.Audit;

// Decides which events are only counted, so that they can't use up the log. These events change no key, user or
// setting. Guarded by the gate of the log's writer.
internal sealed class CountedEvents(AuditOptions options, SegmentRoom room)
{
    private const long MaxPerDay = 10_000;
    private const long CapacityPerEvent = 16 << 10;

    // Each kind has its own allowance, so that a flood of one kind does not hide the others.
    private readonly Allowance _wrongPasswords = new(options);
    private readonly Allowance _refusedLogins = new(options);
    private readonly Allowance _others = new(options);
    private readonly SortedDictionary<AuditOperation, long> _counts = [];

    // Keyed by user name, because a user can open any number of connections. Only admins create users, so callers can't make these grow.
    private readonly Dictionary<(string User, bool IsUse), Allowance> _refusals = [];
    private readonly Dictionary<(string User, AuditOperation Operation), long> _refusalCounts = [];

    /// <summary>Whether the log has reached its first alarm.</summary>
    public bool IsNearlyFull { get; set; }

    /// <summary>Returns true if the event was counted, and must not be written.</summary>
    public bool TryCount(in AuditEvent e)
    {
        bool isLoggedIn = e.Subject.Role != Role.None;
        bool isCounted = isLoggedIn ? (room.IsFull && ShouldCountWhenFull(e)) : ShouldCountAnonymous(e);
        if (isCounted)
        {
            _counts[e.Operation] = _counts.GetValueOrDefault(e.Operation) + 1;
            return true;
        }

        return isLoggedIn && HadNoEffect(e.Result) && TryCountRefusal(e.Subject.User, e.Operation);
    }

    /// <summary>Returns the counts since the last call. Empty if nothing was counted.</summary>
    public string TakeSummary()
    {
        var byOperation = _counts.Select(count => string.Create(CultureInfo.InvariantCulture, $"{count.Key}={count.Value}"));
        var byUser = _refusalCounts.Select(count => string.Create(CultureInfo.InvariantCulture, $"{count.Key.User}:{count.Key.Operation}={count.Value}"));
        string summary = string.Join(' ', byOperation.Concat(byUser.Order(StringComparer.Ordinal)));
        _counts.Clear();
        _refusalCounts.Clear();
        return summary;
    }

    private static bool OpensOrClosesSession(AuditOperation operation) => operation is AuditOperation.OpenSession or AuditOperation.CloseSession;

    // Whether the HSM refused before it did anything. The results below can follow the use of a key or password,
    // or a change.
    private static bool HadNoEffect(Rv result) =>
        result
            is not (
                Rv.Ok
                or Rv.SignatureInvalid
                or Rv.EncryptedDataInvalid
                or Rv.AeadDecryptFailed
                or Rv.WrappedKeyInvalid
                or Rv.PinIncorrect
                or Rv.DeviceError
                or Rv.GeneralError
            );

    // Counts a refusal if its user has used up the daily allowance. Returns false if it must be logged.
    private bool TryCountRefusal(string user, AuditOperation operation)
    {
        bool isKmsUse = operation is AuditOperation.SealData or AuditOperation.OpenData or AuditOperation.UseKeyToken;
        var allowanceKey = (user, IsUse: RecordQueue.IsKeyUse(operation) || isKmsUse);
        if (!_refusals.TryGetValue(allowanceKey, out Allowance? allowance))
        {
            allowance = new(options);
            _refusals[allowanceKey] = allowance;
        }

        if (allowance.TryTake())
        {
            return false;
        }

        _refusalCounts[(user, operation)] = _refusalCounts.GetValueOrDefault((user, operation)) + 1;
        return true;
    }

    // Whether to only count an event that has no login. Most are logged only while room and a daily allowance last.
    private bool ShouldCountAnonymous(in AuditEvent e)
    {
        bool needsNoKey =
            OpensOrClosesSession(e.Operation) || e.Operation is AuditOperation.Digest or AuditOperation.GenerateRandom or AuditOperation.SeedRandom;
        bool isAlwaysLogged = e.Subject == AuditSubject.Hsm || (e.Result == Rv.Ok && !needsNoKey);
        if (isAlwaysLogged)
        {
            return false;
        }

        // Wrong passwords have their own allowance, because they can lock an existing user.
        if (e.Result == Rv.PinIncorrect && !string.IsNullOrEmpty(e.TargetUser))
        {
            return !room.HasRoomForLogin(isAdmin: false) || !_wrongPasswords.TryTake();
        }

        Allowance allowance = e.Operation == AuditOperation.Login ? _refusedLogins : _others;
        return IsNearlyFull || room.IsFull || !allowance.TryTake();
    }

    // For a full log: whether the event is only counted, to save the reserve.
    private bool ShouldCountWhenFull(in AuditEvent e)
    {
        if (e.Operation is AuditOperation.Login or AuditOperation.Logout or AuditOperation.ResumeLogin or AuditOperation.AuditRead)
        {
            return !room.HasRoomForLogin(isAdmin: e.Subject.Role == Role.Admin);
        }

        // Any user can send a wrong approval, and admins need the reserve for the right ones.
        bool isUseOrApproval = RecordQueue.IsKeyUse(e.Operation) || e.Operation is AuditOperation.ApproveRequest or AuditOperation.RejectRequest;
        return OpensOrClosesSession(e.Operation) || (e.Result != Rv.Ok && isUseOrApproval);
    }

    // A token bucket that refills in a day.
    private sealed class Allowance(AuditOptions options)
    {
        private readonly long _perDay = Math.Min(MaxPerDay, options.Capacity / CapacityPerEvent);
        private long _last = options.Clock.GetTimestamp();
        private double _used;

        public bool TryTake()
        {
            long now = options.Clock.GetTimestamp();
            _used = Math.Max(0, _used - (options.Clock.GetElapsedTime(_last, now).TotalDays * _perDay));
            _last = now;
            if (_used + 1 > _perDay)
            {
                return false;
            }

            _used++;
            return true;
        }
    }
}
