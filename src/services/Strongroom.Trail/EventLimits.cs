using System.Text;
using System.Text.Json.Nodes;

namespace Strongroom.Trail;

/// <summary>Keeps large or refused calls from pushing other events out of the log. Thread-safe.</summary>
/// <remarks>All APIs' events pass through here. A call that may have changed something is never left out.</remarks>
public sealed class EventLimits(TimeProvider time)
{
    /// <summary>Longer events are cut.</summary>
    public const int MaxBytes = 4096;

    /// <summary>The limit for a call that may have changed something. It does not include the text of a policy.</summary>
    public const int MaxChangeBytes = 32 << 10;

    /// <summary>After this many refusals of a user or role, one is logged each second. A refusal counts once for each whole KiB, and at least once.</summary>
    public const int MaxRefusals = 10_000;

    /// <summary>The same limit for all callers without an identity together.</summary>
    public const int MaxAnonymousRefusals = 100;

    // After an error with one of these words, a change may be stored.
    private static readonly string[] UncertainErrorWords = ["Internal", "Unavailable", "Timeout", "OutcomeUnknown"];

    // An action of the console can fail after some of its steps. These errors come before the first one.
    private static readonly string[] RefusedByConsole = ["AccessDenied", "LoginRefused", "Validation"];

    // Guards the dictionary and its values.
    private readonly Lock _lock = new();
    private readonly Dictionary<string, Refusals> _callers = [];

    private long CurrentSecond => time.GetTimestamp() / time.TimestampFrequency;

    /// <summary>Returns the event to log, cut if it is too long.</summary>
    /// <remarks>Refusals are rate-limited. For a refusal, the result can be empty, or be an earlier refusal.</remarks>
    public ReadOnlySpan<byte> Apply(ReadOnlySpan<byte> json)
    {
        if (json.Length <= MaxBytes && json.IndexOf("\"errorCode\":"u8) < 0)
        {
            return json;
        }

        var logged = JsonNode.Parse(json)!.AsObject();
        if (MayHaveChanged(logged))
        {
            if (json.Length <= MaxChangeBytes || !EventCut.ApplyToChange(logged, MaxChangeBytes))
            {
                return json;
            }

            AddOriginalLength(logged, json.Length);
            return BytesOf(logged);
        }

        if (json.Length > MaxBytes)
        {
            AddOriginalLength(logged, json.Length);
            EventCut.Apply(logged, MaxBytes);
        }

        return logged["errorCode"] is null ? BytesOf(logged) : LogOrCount(logged);
    }

    /// <summary>Takes the waiting refusals that the rate limit now allows.</summary>
    /// <param name="isLast">Whether the server is stopping. Then all waiting refusals are taken.</param>
    /// <remarks>Without this, they would wait until the same caller is refused again.</remarks>
    internal List<byte[]> TakeCounted(bool isLast)
    {
        lock (_lock)
        {
            var now = CurrentSecond;
            var events = new List<byte[]>();
            foreach (var (caller, refusals) in _callers)
            {
                while (refusals.IsWaiting && (isLast || refusals.HasAllowance(now)))
                {
                    events.Add(refusals.Take(now));
                }

                if (refusals.HasFullAllowance(now))
                {
                    _callers.Remove(caller);
                }
            }

            return events;
        }
    }

    private static bool MayHaveChanged(JsonObject logged)
    {
        if ((bool?)logged["readOnly"] == true)
        {
            return false;
        }

        if ((string?)logged["errorCode"] is not { } error)
        {
            return true;
        }

        return (string?)logged["eventType"] switch
        {
            "AwsApiCall" => Array.Exists(UncertainErrorWords, word => error.Contains(word, StringComparison.Ordinal)),
            "AwsConsoleAction" => !Array.Exists(RefusedByConsole, word => error.StartsWith(word, StringComparison.Ordinal)),
            _ => true,
        };
    }

    // Returns the name for the rate limit. It omits what callers choose: session names, token subjects, XKS principals.
    private static string? CallerOf(JsonNode? identity)
    {
        if ((string?)identity?["type"] == "AWSAccount")
        {
            return "AWSAccount";
        }

        return (string?)(identity?["sessionContext"]?["sessionIssuer"]?["arn"] ?? identity?["identityProvider"] ?? identity?["arn"]);
    }

    private static void AddOriginalLength(JsonObject logged, long fullLength)
    {
        var extraData = logged["additionalEventData"] ??= new JsonObject();
        extraData["cutFromBytes"] = fullLength;
    }

    private static byte[] BytesOf(JsonObject logged) => Encoding.UTF8.GetBytes(logged.ToJsonString());

    // Queues a refusal. Returns the caller's next event to log, or nothing if the caller is over its rate limit.
    private byte[] LogOrCount(JsonObject refused)
    {
        var caller = CallerOf(refused["userIdentity"]);

        // Each type of event has its own limit, so that a flood of refused uses can't hide refused changes or logins.
        var limitKey = $"{refused["eventType"]} {refused["readOnly"]} {caller}";
        lock (_lock)
        {
            if (!_callers.TryGetValue(limitKey, out var refusals))
            {
                refusals = new(caller is null ? MaxAnonymousRefusals : MaxRefusals);
                _callers[limitKey] = refusals;
            }

            var now = CurrentSecond;
            refusals.Add(refused);
            return refusals.HasAllowance(now) ? refusals.Take(now) : [];
        }
    }

    /// <summary>The refusals of one caller. Times are in seconds.</summary>
    private sealed class Refusals(int max)
    {
        // Each logged refusal moves this time ahead.
        private long _fullAllowanceAt = long.MinValue;
        private readonly CountedRefusals _counted = new();

        public bool IsWaiting => !_counted.IsEmpty;

        public bool HasAllowance(long now) => _fullAllowanceAt < now + max;

        public bool HasFullAllowance(long now) => _fullAllowanceAt <= now;

        public void Add(JsonObject refused) => _counted.Add(refused);

        public byte[] Take(long now)
        {
            var bytes = BytesOf(_counted.TakeNextEvent());
            _fullAllowanceAt = Math.Max(_fullAllowanceAt, now) + Math.Max(1, bytes.Length / 1024); // One second for each KiB.
            return bytes;
        }
    }
}
