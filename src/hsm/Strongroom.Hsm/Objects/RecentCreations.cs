using System.Collections.Concurrent;

namespace Strongroom.Hsm.Objects;

/// <summary>
/// The results of creations, changes and destructions in the last ten minutes, by the number of the request. With them, a repeated request
/// gets the same answer. Results for token objects come from the store: every created object contains the number of its request, and every
/// change or destruction leaves a record with it (<see cref="DoneRequest"/>). So every HSM of the cluster knows them.
/// </summary>
internal sealed class RecentCreations(TimeSpan kept, int limit)
{
    // How long a result is kept.
    public static readonly TimeSpan Kept = TimeSpan.FromMinutes(10);

    private readonly ConcurrentDictionary<CreationId, Result> _results = new();

    // In the order of arrival. It is also the lock that guards itself.
    private readonly Queue<(CreationId Id, TimeSpan Until)> _order = new();

    /// <summary>Adds a result. The two keys of a key pair are added one after the other, and combined to one result.</summary>
    /// <param name="part">1 for the private key of a key pair, else 0.</param>
    /// <param name="age">How long ago the request was carried out.</param>
    /// <param name="now">The time of the boot clock, so that a change of the wall clock does not expire results.</param>
    public void Add(CreationId id, int part, ObjectHandle handle, TimeSpan age, TimeSpan now)
    {
        if (age > kept)
        {
            return;
        }

        _results.AddOrUpdate(id, _ => Result.Of(part, handle), (_, old) => old.With(part, handle));
        lock (_order)
        {
            TimeSpan timeLeft = age > TimeSpan.Zero ? kept - age : kept;
            _order.Enqueue((id, now + timeLeft));
            while (_order.TryPeek(out (CreationId Id, TimeSpan Until) oldest) && (now > oldest.Until || _order.Count > limit))
            {
                _order.Dequeue();
                _results.TryRemove(oldest.Id, out _);
            }
        }
    }

    public bool TryGet(CreationId id, out Result result) => _results.TryGetValue(id, out result);

    /// <summary>The handles that a request returned: one, or the public and the private key of a pair.</summary>
    internal readonly record struct Result(ObjectHandle First, ObjectHandle Second)
    {
        /// <summary>Whether the client cancelled the request before it created anything.</summary>
        public bool IsCancelled => this == default;

        /// <summary>False if an earlier attempt has created the objects. Then only the handles of token objects are known.</summary>
        public bool IsNew { get; init; }

        /// <summary>The only object, or the private key of a pair.</summary>
        public ObjectHandle Last => Second == ObjectHandle.None ? First : Second;

        public static Result Of(int part, ObjectHandle handle) => default(Result).With(part, handle);

        public Result With(int part, ObjectHandle handle) => part == 0 ? this with { First = handle } : this with { Second = handle };
    }
}
