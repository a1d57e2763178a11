using System.Numerics;

namespace Strongroom.HsmHost.Consistency;

/// <summary>
/// Searches for an order of one key's calls that explains every outcome, as Wing and Gong do for linearizability. The search repeatedly takes one of the calls
/// that may come next, if its outcome fits the key's state. Calls that change nothing are taken as soon as they fit, so that only changes are tried in several
/// orders.
/// </summary>
internal sealed class KeyHistory
{
    private const int NotYetMade = -1;
    private const int Deleted = -2;

    private readonly Call[] _calls;

    // Sets of calls are numbers with a bit for each.
    private readonly BigInteger[] _before;
    private readonly BigInteger _answered;
    private readonly HashSet<(BigInteger Taken, int State)> _tried = [];
    private BigInteger _most;

    /// <param name="calls">In the order of their beginnings.</param>
    /// <param name="since">For each call the earliest moment whose state it may show.</param>
    public KeyHistory(Call[] calls, IReadOnlyDictionary<Call, TimeSpan> since)
    {
        _calls = calls;
        _before = [.. calls.Select(call => SetOf(other => IsBefore(other, call, since[call])))];
        _answered = SetOf(call => call.Ending != Ending.Unknown);
    }

    /// <returns>Null if there is such an order, else what is wrong.</returns>
    public string? Judge()
    {
        if (Explains(BigInteger.Zero, NotYetMade))
        {
            return null;
        }

        var left = _calls.Where((call, i) => call.Ending != Ending.Unknown && !Has(_most, i)).MinBy(call => call.Ended);
        return $"No order of the calls explains what they answered. The first that does not fit is marked.\n{string.Join('\n', _calls.Select(call => $"{(call == left ? "->" : "  ")} {call}"))}";
    }

    private static bool Has(BigInteger set, int call) => !((set >> call) & 1).IsZero;

    // Whether one call took effect before the other. One without an answer may take effect at any time after its beginning.
    private static bool IsBefore(Call one, Call other, TimeSpan since) =>
        one.Ending != Ending.Unknown && (one.Ended < since || (one.Client == other.Client && one.Began < other.Began));

    private static int? StateAfter(Call call, int state) =>
        call switch
        {
            { Ending: Ending.NoKey } => state < 0 ? state : null,
            { Deed: Deed.Create } => state == NotYetMade ? call.Value : null,
            { Deed: Deed.Read } => state == call.Value ? state : null,
            _ when state < 0 => null,
            { Deed: Deed.Change } => call.Value,
            { Deed: Deed.Delete } => Deleted,
            _ => state,
        };

    private bool Explains(BigInteger taken, int state)
    {
        for (var i = 0; i < _calls.Length; i++)
        {
            if (!_calls[i].Writes && MayTake(i, taken) && StateAfter(_calls[i], state) is not null)
            {
                taken |= BigInteger.One << i;
                i = -1; // others may have waited for this one
            }
        }

        if ((taken & _answered) == _answered)
        {
            return true;
        }

        _most = BigInteger.PopCount(taken & _answered) > BigInteger.PopCount(_most) ? taken & _answered : _most;
        if (!_tried.Add((taken, state)))
        {
            return false;
        }

        for (var i = 0; i < _calls.Length; i++)
        {
            if (_calls[i].Writes && MayTake(i, taken) && StateAfter(_calls[i], state) is { } next && Explains(taken | (BigInteger.One << i), next))
            {
                return true;
            }
        }

        return false;
    }

    private bool MayTake(int call, BigInteger taken) => !Has(taken, call) && (_before[call] & taken) == _before[call];

    private BigInteger SetOf(Func<Call, bool> belongs)
    {
        var set = BigInteger.Zero;
        for (var i = 0; i < _calls.Length; i++)
        {
            set |= belongs(_calls[i]) ? BigInteger.One << i : BigInteger.Zero;
        }

        return set;
    }
}
