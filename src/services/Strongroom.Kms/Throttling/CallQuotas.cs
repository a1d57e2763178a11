using System.Collections.Concurrent;

namespace Strongroom.Kms.Throttling;

/// <summary>Limits the calls of each account and operation, with a token bucket that holds one second's calls.</summary>
/// <param name="perSecond">By operation. * gives each other operation its own limit. No entry means no limit.</param>
internal sealed class CallQuotas(IReadOnlyDictionary<string, double> perSecond, TimeProvider time)
{
    private readonly ConcurrentDictionary<(string Account, string Operation), Bucket> _buckets = new();

    /// <exception cref="AwsException">ThrottlingException: the account calls too often. Clients retry by themselves, more slowly.</exception>
    public void Count(AwsCall call)
    {
        if (!perSecond.TryGetValue(call.Operation, out var rate) && !perSecond.TryGetValue("*", out rate))
        {
            return;
        }

        var bucket = _buckets.GetOrAdd((call.Caller.AccountId, call.Operation), _ => new Bucket(time.GetTimestamp()));
        if (!bucket.Take(rate, time))
        {
            throw new AwsException("ThrottlingException", "You have exceeded the rate at which you may call KMS. Reduce the frequency of your calls.");
        }
    }

    private sealed class Bucket(long createdAt)
    {
        private readonly Lock _lock = new();
        private long _filledAt = createdAt;
        private double? _callsLeft;

        public bool Take(double rate, TimeProvider time)
        {
            lock (_lock)
            {
                var now = time.GetTimestamp();
                var capacity = Math.Max(1, rate);
                var refill = time.GetElapsedTime(_filledAt, now).TotalSeconds * rate;
                _callsLeft = Math.Min(capacity, (_callsLeft ?? capacity) + refill); // A new bucket is full.
                _filledAt = now;
                if (_callsLeft < 1)
                {
                    return false;
                }

                _callsLeft--;
                return true;
            }
        }
    }
}
