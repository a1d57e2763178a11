using System.Globalization;
using Strongroom.Audit;

namespace Strongroom.CloudHsmCli.Audit;

/// <summary>
/// The position of a listing in each HSM's log. Its text is the token for the next page: the number of an event, or HSM=NUMBER for each of
/// several HSMs.
/// </summary>
internal sealed class ListPosition
{
    // The number of the next event of each HSM. The key is the HSM's id.
    private readonly SortedDictionary<string, ulong> _next = new(StringComparer.Ordinal);

    /// <param name="token">From the previous page: HSM=NUMBER,… or, for one HSM, NUMBER. Null at first.</param>
    /// <exception cref="CommandRefusedException">The text is not such a token.</exception>
    public ListPosition(string? token, IReadOnlyList<string> hsms)
    {
        foreach (var hsm in hsms)
        {
            _next[hsm] = 0;
        }

        foreach (var part in token?.Split(',') ?? [])
        {
            var (hsm, number) = part.Split('=') switch
            {
                [var only] when hsms.Count == 1 => (hsms[0], only),
                [var id, var sequence] => (id, sequence),
                _ => ("", ""), // refused below
            };
            if (!ulong.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var next))
            {
                var hint = hsms.Count > 1 ? "; for an event's number, also give --hsm" : "";
                throw new CommandRefusedException($"--starting-token: {token} is not the next_token of a page{hint}");
            }

            if (_next.ContainsKey(hsm))
            {
                _next[hsm] = next;
            }
        }
    }

    public ulong NextSequenceOf(string hsm) => _next.GetValueOrDefault(hsm);

    /// <summary>Makes this event the next one of its log to be listed.</summary>
    public void StopAt(AuditEntry entry) => _next[entry.Log.Hsm] = entry.Event.Sequence;

    /// <summary>Continues after this event, which was listed.</summary>
    public void MoveAfter(AuditEntry entry) => _next[entry.Log.Hsm] = entry.Event.Sequence + 1;

    public override string ToString() =>
        _next.Count == 1
            ? _next.Values.Single().ToString(CultureInfo.InvariantCulture)
            : string.Join(',', _next.Select(next => string.Create(CultureInfo.InvariantCulture, $"{next.Key}={next.Value}")));
}
